local library = require "sim.show.story.library"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"

describe("the library's messages in a story", function()
  -- Returns the types of the messages that stay, and the lines that are added.
  local function fold(bodies)
    local journal, events, lines = { messages = {} }, {}, {}
    for at, body in ipairs(bodies) do
      journal.messages[at] = { src = "n0", dest = "n1", kind = body.kind or body.type, body = body,
        sent_us = at, received_us = not body.is_lost and at + 1 or nil }
      events[at] = { kind = "message", text = body.type,
        arrows = { messages.arrow(journal.messages[at]) } }
    end
    library.fold({ broken = {} }, events, journal, math.huge, function(_, _, text)
      table.insert(lines, text)
    end)
    return { lists.map(events, function(event)
      return not event["is-folded"] and event.text or nil
    end), lines }
  end

  it("become SWIM's news, each told once, while a lost probe stays", function()
    local news = { { id = "n2", state = "suspect", incarnation = 0 } }
    assert.same({ { "swim_ping_for" }, { "n0 says that n2 is suspect" } }, fold({
      { type = "swim_ping_for", is_lost = true }, { type = "swim_ping", news = news },
      { type = "swim_ack", news = news }, { type = "swim_ack", news = { 7, { state = "dead" } } },
    }))
  end)

  it("become a link's last acknowledgement, while its values stay", function()
    assert.same({ { "batch" }, { "n0 has acknowledged the values that came from n1" } }, fold({
      { type = "batch" }, { type = "link_ack", kind = "batch" },
      { type = "link_ack", kind = "batch" },
    }))
  end)
end)
