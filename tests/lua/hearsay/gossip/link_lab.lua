-- The links of a node n0 on a fake host. The test writes the messages of its peers.

local backlog = require "hearsay.backlog"
local fake_node = dofile("tests/lua/hearsay/fake_node.lua")
local json = require "hearsay.json"
local seen = require "hearsay.seen"

local SESSION = 20 -- of each peer

local function with(fields, defaults)
  for name, value in pairs(fields or {}) do
    defaults[name] = value or nil
  end
  return defaults
end

-- The mode is that of hearsay.gossip.link. `whole` is the set that its repairs would use.
return function(mode)
  local lab = fake_node()
  lab.link, lab.set = lab.require "hearsay.gossip.link", seen.new()
  lab.into = (mode or "one_set") ~= "one_set" and seen.new() or lab.set
  lab.whole = mode == "two_sets" and seen.new() or lab.into
  lab.links = lab.link.all(lab.set, lab.into, mode == "two_sets" and lab.whole or nil)
  lab.link.on(lab.links, "news")
  lab.session, lab.peer = lab.link.session(), lab.links.n1
  local count = 0

  -- New values, of 400 bytes by default.
  function lab.texts(length, bytes)
    local list = json.array()
    for i = 1, length do
      count = count + 1
      list[i] = ("%04d"):format(count):rep((bytes or 400) // 4)
    end
    return list
  end

  -- Adds values, and lets the policy send to n1. This and the next functions return what n0 sent.
  function lab.send(values)
    lab.set:merge(values or {})
    lab.peer:send("news")
    return lab.sent()
  end

  -- By default the message is from n1, and says nothing. A field that is false is left out.
  function lab.news(fields, src)
    lab.deliver(src or "n1", with(fields, { type = "news", session = SESSION, of = lab.session,
      values = json.array(), from = 0, version = 0, got = 0 }))
    return lab.sent()
  end

  -- By default it acks all of the message, for a peer with an empty set.
  function lab.ack(message, fields)
    local part = message.link_repair or {}
    lab.deliver(message.dest, with(fields, { type = "link_ack", kind = "news", session = SESSION,
      of = lab.session, got = part[3] or message.version, size = 0, stamp = message.link_stamp,
      repair = part[1] }))
    return lab.sent()
  end

  -- Answers one `link_compare`, for a peer with these values.
  function lab.answer(request, values, fields)
    assert(request.type == "link_compare", "expected a comparison")
    local theirs = seen.new(values or {})
    lab.reply(request, with(fields, { session = SESSION, size = #theirs,
      summaries = backlog.summarize(theirs, request.ranges) }))
    return lab.sent()
  end

  -- Answers until n0 sends something else.
  function lab.compare(messages, values)
    repeat
      messages = lab.answer(messages[1], values)
    until not messages[1] or messages[1].type ~= "link_compare"
    return messages
  end

  -- Notes that n0 has got values from its disk.
  function lab.recover(values)
    local before = #lab.whole
    lab.whole:merge(values)
    lab.require("hearsay.gossip.link.group").note_recovered(lab.whole, before)
    return values
  end

  return lab
end
