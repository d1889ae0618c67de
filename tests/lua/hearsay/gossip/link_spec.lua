-- One link, from a real node n0 to a node n1 whose messages the tests write.

local backlog = require "hearsay.backlog"
local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local seen = require "hearsay.seen"
local testing = require "hearsay.testing"

local SCRIPT = [[
  local link, node = require "hearsay.gossip.link", require "hearsay"
  local values = require("hearsay.seen").new()
  local links = link.all(values)
  link.on(links, "news")
  node.on("do", function(msg)
    local peer = links.n1
    values:merge(msg.body.add or {})
    if msg.body.send then peer:send(msg.body.send) end
    return { type = "done", session = link.session(), size = #values, got = peer.got,
      sent = peer.sent, confirmed = peer.confirmed, is_behind = peer:is_behind(),
      is_due = peer:is_due(1) == true, owes = peer:owes() }
  end)
]]
local RUN, EARLIER_RUN, NEXT_RUN = 20, 10, 30 -- sessions of n1

local nodes, inbox, session

local function look(body)
  body = body or {}
  body.type = "do"
  return assert(nodes:ask("n0", body))
end

-- The messages that n1 has got since the last call.
local function arrived()
  nodes:run(0.01)
  local messages = inbox
  inbox = {}
  return messages
end

local function send(...)
  look({ add = json.array({ ... }), send = "news" })
  return arrived()
end

local function tell(src, body)
  nodes.world:send(src, "n0", body)
  return arrived()
end

-- Sends a message of the link. By default it is from RUN, for this run of n0, and says nothing.
local function news(fields, src)
  local body = { type = "news", session = RUN, of = session, values = json.array(), from = 0,
    version = 0, got = 0 }
  for name, value in pairs(fields) do
    body[name] = value
  end
  return tell(src or "n1", body)
end

local function ack(message, got, size)
  return tell("n1", { type = "link_ack", kind = "news", session = RUN, of = session, got = got,
    size = size or got, stamp = message.link_stamp, repair = (message.link_repair or {})[1] })
end

local function texts(count)
  local list = json.array()
  for i = 1, count do
    list[i] = ("%04d"):format(i):rep(100)
  end
  return list
end

before_each(function()
  nodes, inbox = testing.start(SCRIPT, { init = false, strict = true }), {}
  for _, id in ipairs({ "n1", "n2" }) do
    nodes.world:add(id, "service", function(body) table.insert(inbox, body) end)
  end
  nodes:ask("n0", { type = "init", node_id = "n0", node_ids = { "n0", "n1", "n2" } })
  session = look().session
end)

describe("a link that sends", function()
  it("sends each value once, and none back", function()
    assert.same({ 1, 2 }, send(1, 2)[1].values)
    news({ values = { 3 }, version = 1 })
    local message = send(4)[1]
    assert.same({ { 4 }, 2, 4, 1, RUN },
      { message.values, message.from, message.version, message.got, message.of })
  end)

  it("probes after a time-out, and repeats what the answer shows to be lost", function()
    news({})
    send(1)
    assert.is_false(look().is_due)
    nodes:run(1)
    assert.is_true(look().is_due)
    local probe = send()[1]
    assert.same({ {}, true }, { probe.values, probe.link_ask })
    assert.same({ 1 }, ack(probe, 0)[1].values)
  end)

  it("takes no confirmation that is about its own earlier run", function()
    send(1, 2)
    news({ of = session + 1, got = 2 })
    tell("n1", { type = "link_ack", kind = "news", session = RUN, of = session + 1, got = 2,
      size = 2 })
    assert.equal(0, look().confirmed)
    news({ got = 2 })
    assert.same({ 2, false }, { look().confirmed, look().is_behind })
  end)

  it("begins again for the next run of the peer", function()
    news({ values = { 1 }, version = 1 })
    send(2)
    news({ from = 1, version = 1, got = 2 })
    news({ session = NEXT_RUN })
    assert.same({ 0, 0, true }, { look().got, look().confirmed, look().is_due })
    assert.same({ 1, 2 }, send()[1].values)
  end)

  it("sends all unconfirmed values in a message that the script takes itself", function()
    look({ add = { 1 }, send = "own" })
    look({ add = texts(500), send = "own" })
    local messages = arrived()
    assert.same({ 2, 0, 501, 501 },
      { #messages, messages[2].from, messages[2].version, #messages[2].values })
  end)
end)

describe("a link that receives", function()
  it("counts messages in any order, and answers a gap at once", function()
    local answer = news({ values = { "b" }, from = 1, version = 2, link_stamp = 7 })[1]
    assert.same({ "link_ack", 0, 7 }, { answer.type, answer.got, answer.stamp })
    assert.same({}, news({ values = { "a" }, version = 1 }))
    news({ values = { "a" }, version = 1 })
    assert.same({ 2, 2, true }, { look().size, look().got, look().owes })
  end)

  it("does not count a message that was meant for its earlier run", function()
    local answer = news({ of = session + 1, values = { "b" }, version = 2 })[1]
    assert.same({ 1, 0, 0 }, { look().size, look().got, answer.got })
    answer = news({ of = session + 1, values = { "c" }, link_repair = { 1, 0, 3 } })[1]
    assert.same({ 2, 0, 1 }, { look().size, answer.got, answer.repair })
  end)

  it("does not claim the values that a repair still owes it", function()
    news({ values = { "z" }, version = 9, link_owes = true })
    assert.same({ 0, 9 }, { look().got, send()[1].got })
    news({ from = 9, version = 9 })
    assert.equal(9, look().got)
  end)

  it("lets one peer at a time repair it", function()
    local function ask(src)
      news({}, src)
      return tell(src, { type = "link_compare", kind = "news", ranges = { 1 }, patience = 1,
        msg_id = 1 })[1]
    end
    assert.equal(0, ask("n1").size)
    assert.is_nil(ask("n2"))
    nodes:run(1)
    assert.is_true(arrived()[1].is_busy)
    assert.is_nil(ask("n2"))
    assert.equal(0, tell("n1", { type = "link_done", kind = "news" })[1].size)
    assert.is_nil(ask("n1"))
    nodes:run(5)
    assert.is_true(arrived()[1].is_busy)
    assert.equal(0, ask("n1").size) -- n2 has fallen silent
  end)

  it("refuses a malformed part of a repair", function()
    local reply = news({ link_repair = { 1, "x" }, msg_id = 1 })[1]
    assert.equal(12, reply.code)
  end)
end)

describe("a link that repairs", function()
  -- Answers n0's comparison for a peer with these values. Returns the first other message.
  local function compare(messages, values)
    local theirs = seen.new(values)
    while messages[1].type == "link_compare" do
      messages = tell("n1", { type = "link_compare_ok", in_reply_to = messages[1].msg_id,
        session = RUN, size = #theirs, summaries = backlog.summarize(theirs, messages[1].ranges) })
    end
    return messages[1]
  end

  local function offer()
    look({ add = texts(100) })
    news({ session = EARLIER_RUN })
    news({})
    local first = send()[1]
    assert.same({ {}, true, true }, { first.values, first.link_ask, first.link_owes })
    return first
  end

  it("sends only the difference, and new values meanwhile", function()
    local request = ack(offer(), 0, 99)
    local fresh = send("fresh")[1]
    assert.same({ { "fresh" }, 101 }, { fresh.values, fresh.version })
    news({ got = 101 })
    assert.same({ 0, true }, { look().confirmed, look().is_behind })
    local part = compare(request, lists.filter(texts(100), function(text)
      return not text:find("^0050")
    end))
    assert.same({ texts(50)[50] }, part.values)
    assert.equal("link_done", ack(part, part.link_repair[3])[1].type)
    assert.same({ 101, false }, { look().confirmed, look().is_behind })
  end)

  it("tries again if the peer does not answer", function()
    ack(offer(), 0)
    nodes:run(10)
    arrived()
    assert.is_true(look().is_due)
    assert.is_table(compare(ack(send()[1], 0), {}).link_repair)
  end)

  it("still owes the values after a late message of the peer's earlier run", function()
    offer()
    send("fresh")
    news({ session = EARLIER_RUN })
    news({ got = 101 })
    assert.same({ 0, true }, { look().confirmed, look().is_behind })
    assert.equal(texts(1)[1], compare(ack(send()[1], 101, 1), { "fresh" }).values[1])
  end)

  it("stops for a peer that has restarted", function()
    assert.is_table(compare(ack(offer(), 0), {}).link_repair)
    news({ session = NEXT_RUN })
    nodes:run(20)
    assert.same({}, arrived())
  end)
end)
