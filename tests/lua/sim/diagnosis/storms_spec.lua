-- What the messages of a storm suggest.

local storms = require "sim.diagnosis.storms"

describe("a storm", function()
  local function explain(value)
    return storms.explain({ ('{"body":{"type":"gossip","in_reply_to":%s}}'):format(value) })
  end

  it("is one of replies only if in_reply_to has a value", function()
    assert.matches("All are replies", explain(" 7"))
    assert.matches("pass on what it has passed on", explain("null"))
    assert.matches("pass on what it has passed on", explain(" null"))
  end)
end)
