-- What the messages of a storm suggest.

local storms = require "sim.diagnosis.storms"

describe("a storm", function()
  local function explain(value, timeouts)
    local line = ('{"body":{"type":"gossip","in_reply_to":%s}}'):format(value)
    return storms.explain({ opts = { nodes = { "n0", "n1" } }, world = {
      samples = function() return { line } end,
      activity = function() return { timeouts = timeouts or 0 } end } })
  end

  it("is one of replies only if in_reply_to has a value", function()
    assert.matches("All are replies", explain(" 7"))
    assert.equal("By type, the latest messages are 100% gossip.", explain("null"))
    assert.equal("By type, the latest messages are 100% gossip.", explain(" null"))
  end)

  it("may be a burst of replies to requests that have timed out", function()
    assert.equal("By type, the latest messages are 100% gossip. 6 requests of the nodes timed out.",
      explain("7", 3))
  end)
end)
