local excuses = require "sim.checkers.kafka.excuses"

describe("an unseen message", function()
  local function excuse_after(outcome)
    return excuses.find({
      { f = "poll", final = true, worker = 0, process = 0, outcome = "ok", commit = { a = 1 } },
      { f = "poll", final = true, worker = 0, process = 0, outcome = outcome },
    }, { "unseen" }, { unseen = { { at = { result = 2 }, fields = { key = "a" } } } })
  end

  it("is put down to a lack of time if the last poll got no answer", function()
    assert.equal("out of time", excuse_after("info"))
  end)

  it("has no such excuse if the node refused the last poll", function()
    assert.is_nil(excuse_after("fail"))
  end)
end)
