local remedies = require "sim.show.account.remedies"

describe("the hints for a value that servers have lost", function()
  local function hints(lost, ...)
    local faults = {}
    for number, id in ipairs({ ... }) do
      faults[number] = { number = number, fault = "power", silenced = { id },
        from_us = 1, to_us = 2 }
    end
    return table.concat(remedies.of_history({ code = "history" }, {
      history = { { round = 3 } }, faults = faults,
      results = { workload = { ["worst-lost"] = { lost } } },
      opts = { engine = { server = {} }, nodes = { "n0", "n1" },
        roles = { { name = "app", nodes = { "n0" } }, { name = "db", nodes = { "n1" } } } },
    }), " ")
  end

  local AT_N0 = { node = "n0" }

  it("blame no role, since its caller may have dropped the value", function()
    local text = hints({ ["last-absent"] = AT_N0 }, "n1")
    assert.not_matches("db", text)
    assert.matches("If a role may forget", text)
    assert.not_matches("may forget", hints({ ["last-absent"] = AT_N0 }))
  end)

  it("do not advise waiting for a value that the same node has shown before", function()
    assert.matches("even later", hints({ ["last-absent"] = AT_N0 }, "n1"))
    assert.not_matches("even later",
      hints({ ["last-absent"] = AT_N0, ["last-present"] = AT_N0 }, "n1"))
  end)
end)
