local library = require "sim.show.story.library"
local lists = require "sim.base.lists"
local messages = require "sim.show.story.messages"

describe("the library's messages in a story", function()
  -- Returns the types of the messages that stay, and the lines that are added.
  local function fold(bodies)
    local journal, events, lines = { messages = {} }, {}, {}
    for at, body in ipairs(bodies) do
      journal.messages[at] = { src = body.src or "n0", dest = body.dest or "n1", body = body,
        kind = body.kind or body.type, sent_us = at,
        received_us = not body.is_lost and at + 1 or nil }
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

  it("become SWIM's news, each told once", function()
    local news = { { id = "n2", state = "suspect", incarnation = 0 } }
    assert.same({ {}, { "n0 says that n2 is suspect" } }, fold({
      { type = "swim_ping_for", is_lost = true }, { type = "swim_ping", news = news },
      { type = "swim_ack", news = news }, { type = "swim_ack", news = { 7, { state = "dead" } } },
    }))
  end)

  it("say when a node sees another one alive again", function()
    local function ack(is_lost)
      return { type = "swim_ack", src = "n1", dest = "n0", is_lost = is_lost,
        news = { { id = "n1", state = "alive", incarnation = 1 } } }
    end
    local ping = { type = "swim_ping", news = { { id = "n1", state = "dead", incarnation = 0 } } }
    assert.same({ "n0 says that n1 is dead" }, fold({ ping, ack(true) })[2])
    assert.same({ "n0 says that n1 is dead", "n0 sees that n1 is alive again" },
      fold({ ping, ack(), ack() })[2])
  end)

  it("are not counted in a line of their own", function()
    local function is_folded(type)
      local event, journal = {}, { messages = {
        { body = { type = "raft_append" }, sent_us = 1 }, { body = { type = type }, sent_us = 2 },
      } }
      library.mark({ broken = {} }, journal)
      messages.new({ messages = {} }, function() return event end):left_out(journal.messages)
      return event["is-folded"] == true
    end
    assert.same({ true, false }, { is_folded("raft_vote"), is_folded("mine") })
  end)

  it("become a link's last acknowledgement, while its values stay", function()
    assert.same({ { "batch" }, { "n0 has acknowledged the values that came from n1" } }, fold({
      { type = "batch" }, { type = "link_ack", kind = "batch" },
      { type = "link_ack", kind = "batch" },
    }))
  end)
end)
