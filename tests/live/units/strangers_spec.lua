local strangers = require "live.strangers"

describe("the peers that run another service", function()
  -- Lets n1 send a message of an unknown type each second, and then the `other` body if given.
  local function refuse_for(seconds, other)
    local found = strangers.new()
    for now = 0, seconds do
      found:note_message("n1", '{"type":"offer"}')
      found:note_refusal(now, "n1", '"offer"')
      found:note_message("n1", other or '{"type":"error","in_reply_to":1}')
    end
    return found
  end

  it("are those whose messages the script keeps refusing", function()
    assert.same({}, refuse_for(2):list(2))
    assert.same({ "n1" }, refuse_for(6):list(6))
  end)

  it("are not those whose newer script only adds a type of message", function()
    assert.same({}, refuse_for(60, '{"type":"gossip"}'):list(60))
  end)

  it("are forgotten once they fall silent, or are understood", function()
    local found = refuse_for(6)
    assert.same({}, found:list(21))
    found:note_message("n1", '{"type":"gossip"}')
    assert.same({}, found:list(6))
  end)
end)
