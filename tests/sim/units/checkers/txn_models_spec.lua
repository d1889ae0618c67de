-- sim.checkers.txn.models: what each consistency model forbids.

local models = require "sim.checkers.txn.models"
local parser = require "sim.options.parser"

local function ruled_out(...)
  return table.concat((models.ruled_out({ ... })), " ")
end

describe("consistency models", function()
  for model, case in pairs({
    ["read-uncommitted"] = { forbids = "G0 cyclic-versions duplicate-elements",
      allows = "G1a G1b G1c internal lost-update G0-process" },
    ["read-committed"] = { forbids = "G0 G1a G1b G1c dirty-update incompatible-order future-read",
      allows = "lost-update internal G-single G2-item G1c-process fractured-read" },
    ["cursor-stability"] = { forbids = "lost-update G1a", allows = "G-single" },
    ["repeatable-read"] = { forbids = "G2-item G-single G-nonadjacent lost-update",
      allows = "internal G2-item-process" },
    ["consistent-view"] = { forbids = "G-single", allows = "G-nonadjacent G2-item" },
    ["snapshot-isolation"] = {
      forbids = "G-single G-nonadjacent internal lost-update fractured-read G1b",
      allows = "G2-item G-single-process" },
    ["serializable"] = { forbids = "G2-item G-single internal",
      allows = "G0-process G-single-realtime" },
    ["strong-session-read-uncommitted"] = { forbids = "G0-process", allows = "G0-realtime" },
    ["strong-session-snapshot-isolation"] = { forbids = "G-single-process G1c-process G-causal",
      allows = "G2-item" },
    ["strong-session-serializable"] = { forbids = "G2-item-process G2-item",
      allows = "G-single-realtime G0-realtime" },
    ["strong-snapshot-isolation"] = { forbids = "G-single-realtime G-single-process",
      allows = "G2-item G2-item-realtime" },
    ["strict-serializable"] = { allows = "",
      forbids = "G2-item-realtime G2-item-process G1c-realtime G0 internal lost-update" },
    ["causal"] = { forbids = "G1c-process G-causal fractured-read internal G1a",
      allows = "G-single G-single-process lost-update G1c-realtime" },
    ["read-atomic"] = { forbids = "fractured-read non-monotonic-view internal",
      allows = "G-single lost-update G-causal" },
    ["monotonic-atomic-view"] = { forbids = "non-monotonic-view G1c",
      allows = "fractured-read internal G-single" },
  }) do
    it(("forbid what defines them, and allow the rest: %s"):format(model), function()
      local forbidden = models.forbidden({ model })
      for anomaly in case.forbids:gmatch("%S+") do
        assert.is_true(forbidden[anomaly], anomaly)
      end
      for anomaly in case.allows:gmatch("%S+") do
        assert.is_nil(forbidden[anomaly], anomaly)
      end
    end)
  end

  it("are ruled out by what they forbid: the weakest first", function()
    for anomaly, expected in pairs({
      ["G0"] = "read-uncommitted",
      ["G1a"] = "read-committed",
      ["G1c"] = "read-committed",
      ["internal"] = "read-atomic",
      ["lost-update"] = "ROLA cursor-stability",
      ["G-single"] = "consistent-view repeatable-read",
      ["G-nonadjacent"] = "repeatable-read snapshot-isolation",
      ["G2-item"] = "repeatable-read",
      ["G0-process"] = "causal strong-session-read-uncommitted",
      ["G1c-process"] = "causal strong-session-read-committed",
      ["G-single-process"] = "strong-session-snapshot-isolation",
      ["G2-item-process"] = "strong-session-serializable",
      ["G-single-realtime"] = "strong-snapshot-isolation",
      ["G2-item-realtime"] = "strict-serializable",
      ["fractured-read"] = "consistent-view read-atomic repeatable-read",
      ["non-monotonic-view"] = "consistent-view monotonic-atomic-view",
      ["G-causal"] = "causal",
    }) do
      assert.equal(expected, ruled_out(anomaly), anomaly)
    end
    assert.equal("", ruled_out())
    assert.equal("read-committed", ruled_out("G1a", "G2-item-realtime"))
    local weakest, others = models.ruled_out({ "G2-item" })
    assert.same({ "repeatable-read" }, weakest)
    assert.same({ "serializable", "strict-serializable", "strong-session-serializable" }, others)
  end)

  it("grow stronger: a model forbids all that one forbids which it implies", function()
    local strict = models.forbidden({ "strict-serializable" })
    for _, name in ipairs(models.names) do
      for anomaly in pairs(models.forbidden({ name })) do
        assert.is_true(strict[anomaly], name .. " forbids " .. anomaly)
      end
    end
  end)

  it("have other names", function()
    for name, other in pairs({ ["PL-1"] = "read-uncommitted", ["PL-2"] = "read-committed",
      ["PL-2.99"] = "repeatable-read", ["PL-SI"] = "snapshot-isolation", ["PL-3"] = "serializable",
      ["PL-SS"] = "strict-serializable", ["strong-serializable"] = "strict-serializable",
      ["conflict-serializable"] = "serializable", ["update-atomic"] = "ROLA" }) do
      assert.same(models.forbidden({ other }), models.forbidden({ name }))
    end
    assert.has_error(function() models.forbidden({ "serialisable" }) end,
      "no consistency model serialisable")
  end)

  it("that forbid nothing in Elle are known, and not checked", function()
    for _, name in ipairs({ "view-serializable", "session-serializable", "1SR" }) do
      assert.is_false(models.is_checked(name))
    end
    assert.is_true(models.is_checked("update-atomic"))
  end)

  it("of several all count", function()
    local forbidden = models.forbidden({ "read-atomic", "repeatable-read" })
    assert.is_true(forbidden["internal"] and forbidden["G2-item"])
    assert.is_nil(forbidden["G2-item-process"])
  end)

  it("are what --consistency-models takes", function()
    for _, name in ipairs(models.names) do
      local opts = assert(parser.parse_run({ "--bin", "x.lua", "--consistency-models", name }))
      assert.same({ name }, opts.consistency_models)
    end
  end)
end)
