local messages = require "sim.show.story.messages"

describe("what a node sends back without in_reply_to", function()
  it("is found without a pass over a long journal", function()
    local SECOND, reads = 1000000, 0
    local all = setmetatable({}, { __len = function() return 10000 end, __index = function(_, at)
      reads = reads + 1
      return at <= 10000 and { src = "n" .. at % 2, dest = "n" .. (at + 1) % 2, sent_at = at,
        sent_us = at * SECOND, received_us = (at + 1) * SECOND } or nil
    end })
    local writer = messages.new({ messages = all }, error)
    reads = 0
    assert.equal(5001, writer:sent_back(all[5000]).sent_at)
    local unanswered = all[20]
    unanswered.received_us = unanswered.sent_us + 1
    assert.is_nil(writer:sent_back(unanswered))
    assert.is_true(reads < 100)
  end)
end)
