-- When a link repairs, and how. The invariants are those of hearsay.gossip.link.

local link_lab = dofile("tests/lua/hearsay/gossip/link_lab.lua")
local lists = require "hearsay.internal.lists"

local lab, peer

local function start(mode)
  lab = link_lab(mode)
  peer = lab.peer
end

before_each(function() start() end)

local function first(values, count)
  return table.move(values, 1, count, 1, {})
end

-- Gives the repair 30 values. Returns the first request of its attempt, and the values.
local function begin(size)
  local values = lab.recover(lab.texts(30))
  return lab.ack(lab.send()[1], { size = size }), values
end

-- Acks each part. Returns the values of all, and the next other message.
local function ack_parts(messages)
  local values = {}
  while messages[1] and messages[1].link_repair do
    lists.append(values, messages[1].values)
    lists.append(messages, lab.ack(table.remove(messages, 1)))
  end
  return values, messages[1]
end

-- Runs the next attempt for a peer with these values. Returns as ack_parts.
local function attempt(values)
  return ack_parts(lab.compare(lab.ack(lab.send()[1], { size = #(values or {}) }), values))
end

describe("a repair", function()
  it("goes through its states, and sends only the difference", function()
    local values, states = lab.texts(30), {}
    local function note()
      table.insert(states, { peer.repair.state, peer:is_due(1), peer:is_behind() })
    end
    lab.send()
    lab.recover(values)
    note()
    local offer = lab.send()[1]
    note()
    local request = lab.ack(offer, { size = 20 })
    note()
    request = lab.answer(request[1], first(values, 20))
    note()
    local parts = lab.compare(request, first(values, 20))
    note()
    local sent, done = ack_parts(parts)
    lab.run(1)
    note()
    assert.same({ { "wanted", true, true }, { "offered", false, true }, { "waiting", false, true },
      { "comparing", false, true }, { "sending", false, true }, { "idle", false, false } }, states)
    assert.same({ {}, true, true }, { offer.values, offer.link_ask, offer.link_owes })
    assert.same({ table.move(values, 21, 30, 1, {}), "link_done" }, { sent, done.type })
  end)

  it("begins one attempt for two acks in one turn", function()
    lab.recover(lab.texts(30))
    local offer = lab.send()[1]
    local try, attempts = peer.repair.try, 0
    function peer.repair.try(...)
      attempts = attempts + 1
      return try(...)
    end
    peer.repair:begin(0)
    peer.repair:begin(0)
    assert.equal(1, #lab.ack(offer))
    assert.equal(1, attempts)
  end)

  it("does not begin for an ack that came before its offer", function()
    lab.send()
    lab.recover(lab.texts(30))
    peer.repair:begin(0)
    peer.repair:offer()
    lab.run(0)
    assert.equal("offered", peer.repair.state)
  end)

  it("is offered again after an error in an attempt", function()
    lab.recover(lab.texts(30))
    lab.send()
    peer.repair.try = error
    assert.is_false((pcall(peer.repair.run, peer.repair, 0, 0)))
    assert.equal("offered", peer.repair.state)
  end)

  it("does not compare with a peer that lacks nearly all", function()
    local request, values = begin()
    assert.same(values, (ack_parts(lab.answer(request[1], { "other" }, { summaries = false }))))
  end)

  it("does not count confirmed values among those that the peer may have", function()
    local confirmed = lab.texts(9, 8)
    lab.ack(lab.send(confirmed)[1])
    local request, values = begin()
    assert.same(values, (ack_parts(lab.answer(request[1], confirmed, { summaries = false }))))
  end)

  it("invariant 2: holds `confirmed` back until it ends", function()
    local request = begin()
    assert.same({ 30, 0 }, { peer.sent, peer.confirmed })
    ack_parts(lab.compare(request))
    assert.equal(30, peer.confirmed)
  end)

  it("invariant 5: sends nothing more once the peer has restarted", function()
    for _, step in ipairs({ "filling", "asking", "sending" }) do
      start()
      local request = begin(step == "filling" and 99 or 0)
      local parts = step == "sending" and lab.compare(request)
      lab.news({ session = 30 })
      assert.same({}, step == "asking" and lab.answer(request[1], {}, { session = 30 }) or {})
      assert.same({}, parts and lab.ack(parts[1], { session = 30 }) or {})
      lab.run(20)
      assert.same({}, lab.sent())
    end
  end)

  it("invariant 6: puts back the values of an attempt whose comparison fails", function()
    local request, values = begin()
    assert.equal("link_compare", lab.answer(request[1], first(values, 20))[1].type)
    lab.run(10)
    lab.sent()
    assert.same({ false, true }, { peer:has_news(), peer:is_due(1) })
    assert.same(values, (attempt()))
  end)

  it("invariant 6: tries again after a missing, foreign or malformed reply", function()
    for _, fields in ipairs({ { session = 30 }, { size = false }, { summaries = false }, false }) do
      start()
      local request, values = begin()
      assert.same({}, fields and lab.answer(request[1], first(values, 20), fields) or {})
      lab.run(2)
      assert.same(values, (attempt()))
    end
  end)

  it("invariant 6: puts back the unconfirmed values when it must stop", function()
    local request, values = begin()
    local part = lab.compare(request)[1]
    assert.same({}, lab.ack(part, { must_stop = true }))
    lab.run(5)
    assert.same({ {}, true }, { lab.sent(), peer:has_news() })
    assert.same(table.move(values, #part.values + 1, 30, 1, {}), (attempt()))
  end)

  it("ends as usual if it must stop after its last part", function()
    local parts = lab.compare((begin()))
    parts = lab.ack(parts[#parts])
    assert.equal("link_done", lab.ack(parts[#parts], { got = 30, must_stop = true })[1].type)
  end)

  it("invariant 7: ignores the ack of an earlier attempt", function()
    local old = lab.compare((begin()))[1]
    lab.ack(old, { must_stop = true })
    assert.same({}, lab.ack(old, { got = 30 }))
    lab.compare(lab.ack(lab.send()[1]))
    assert.same({}, lab.ack(old, { got = 30 }))
    assert.equal(0, peer.confirmed)
  end)

  it("invariant 8: lets news pass, and leaves them out of its parts", function()
    local request, values = begin()
    local fresh = lab.send({ "fresh" })[1]
    assert.same({ { "fresh" }, 31 }, { fresh.values, fresh.version })
    assert.is_nil(fresh.link_ask)
    assert.same({}, lab.ack(fresh))
    local parts = lab.compare(request)
    assert.same({ 31, 31 }, { parts[1].from, parts[1].version })
    assert.same(values, (ack_parts(parts)))
  end)

  it("leaves no field of a part in a table that the policy uses again", function()
    local fields = { mine = true }
    lab.recover(lab.texts(30))
    peer:send("news", fields)
    local part = lab.compare(lab.ack(lab.sent()[1]))[1]
    peer:send("news", fields)
    assert.same({ true }, { part.mine, part.link_ask, lab.sent()[1].link_repair })
  end)

  it("takes values that are wanted meanwhile in another attempt", function()
    local parts = lab.compare((begin()))
    local more = lab.recover(lab.texts(2))
    lists.append(more, lab.recover(lab.texts(2)))
    assert.is_false(peer:has_news())
    ack_parts(parts)
    assert.same({ true, more }, { peer:has_news(), (attempt()) })
  end)

  it("starts an attempt with the wider window of the news and the previous attempt", function()
    ack_parts(lab.compare((begin())))
    assert.equal(30, #lab.compare((begin()))[1].values)
    start()
    local lost = lab.compare((begin()))[1]
    lab.run(0.25)
    lab.ack(lab.sent()[1], { got = 0, must_stop = true })
    assert.same(lost.values, lab.compare(lab.ack(lab.send()[1]))[1].values)
  end)

  it("probes without values until all is acked", function()
    lab.send()
    lab.recover({ 1 })
    lab.compare(lab.ack(lab.send()[1]))
    lab.run(3)
    local probes = lab.sent()
    assert.same({ 3, {} }, { #probes, probes[3].values })
    assert.same({ 1 }, lab.ack(probes[3], { got = 0 })[1].values)
  end)

  it("puts no values into a probe, even if there is room by then", function()
    local flow = lab.require "hearsay.flow"
    flow.set_limit(100)
    lab.compare((begin()))
    flow.set_limit(1000)
    lab.run(0.25)
    assert.same({}, lab.sent()[1].values)
  end)

  it("asks again for a turn, with a longer wait", function()
    local request, waits = begin()[1], {}
    for i = 1, 4 do
      waits[i] = request.patience
      request = lab.answer(request, {}, { is_busy = true, size = false })[1]
    end
    assert.same({ 1, 2, 4, 4 }, waits)
  end)

  it("waits while a peer with a larger set may be filling this node", function()
    assert.same({}, (begin(32)))
    lab.run(1.5)
    lab.news({ values = { "a" }, link_repair = { 1, 0, 1, true } })
    lab.run(1.5)
    assert.same({}, lab.sent())
    lab.news({ values = { "a" }, link_repair = { 1, 0, 1, true } })
    lab.run(1)
    assert.equal("link_compare", lab.sent()[1].type)
  end)

  it("makes a request pause while nothing else is to be sent", function()
    local function is_sent()
      local call = lab.call(peer.request, peer, "news", 1)
      local message = lab.sent()[1]
      assert.is_nil(call.is_done)
      return message ~= nil, message
    end
    lab.recover(lab.texts(30))
    is_sent()
    local _, offer = is_sent()
    lab.ack(offer)
    assert.is_false(is_sent())
    peer:greet(true)
    assert.is_true(is_sent())
    lab.news()
    lab.set:add(1)
    assert.is_true(is_sent())
  end)

  it("begins again after a late message of the peer's earlier session", function()
    local _, values = begin()
    lab.news({ session = 10 })
    lab.news({ got = 30 })
    assert.same({ 0, values }, { peer.confirmed, (attempt()) })
  end)

  it("invariant 6: sends all values that it was given, in whatever order", function()
    local values = lab.texts(10)
    lab.send()
    lab.set:merge(values)
    lists.append(values, lab.recover(lab.texts(20)))
    peer.sender:drop(0, 10)
    peer.repair:want(0, 10, true)
    assert.same(values, (attempt()))
  end)
end)

describe("a link hands over to its repair", function()
  local function repairs(link)
    (link or peer):send("news")
    return lab.sent()[1].link_owes == true
  end

  it("more than 4 KiB of values from before it was made", function()
    lab.set:merge(lab.texts(10))
    assert.is_false(repairs(lab.links.n2))
    lab.set:merge(lab.texts(1))
    assert.same({ true, false }, { repairs(lab.links.n3), repairs(peer) })
  end)

  it("a single large value only if another node may have it", function()
    lab.set:merge(lab.texts(1, 5000))
    assert.is_false(repairs(lab.links.n2))
    lab.news()
    lab.news({ session = 30 })
    assert.is_true(repairs())
    start()
    lab.recover(lab.texts(1, 5000))
    assert.is_true(repairs())
  end)

  it("no few values, and no fresh one, after a restart", function()
    lab.news()
    lab.news({ session = 30 })
    lab.set:merge(lab.texts(1, 5000))
    assert.is_false(repairs())
    start()
    lab.recover({ 1 })
    assert.same({ false, false }, { repairs(), repairs(lab.links.n2) })
  end)

  it("recovered values, unless the policy compares by itself", function()
    lab.send()
    lab.recover({})
    assert.is_false(repairs())
    peer:compare({ 1 }, "")
    lab.recover({ 1 })
    assert.is_false(repairs())
  end)

  it("nothing that was recovered into another set", function()
    lab.send({ 1 })
    lab.require("hearsay.gossip.link.group").note_recovered(require("hearsay.seen").new({ 1 }), 0)
    assert.is_false(repairs())
  end)

  it("many old values that it was not asked to send", function()
    lab.ack(lab.send({ 1 })[1])
    local values = lab.texts(30)
    lab.set:merge(values)
    for _ = 1, 2 do
      lab.run(2)
      repairs(lab.links.n2)
    end
    assert.same(values, (attempt({ 1 })))
  end)

  it("many old values for a peer that is silent for 4 s", function()
    lab.send(lab.texts(40))
    lab.run(3)
    lab.sent()
    assert.is_false(repairs())
    lab.run(1)
    assert.is_true(repairs())
  end)

  -- Each second the policy sends, and the peer acks the oldest message with that RTT. Returns the
  -- seconds until the link repairs, and the message that says so.
  local function trickle(rtt, seconds)
    local under_way = lab.send(lab.texts(400))
    for second = 1, seconds do
      lab.run(1)
      lab.sent()
      local message = lab.send()[1]
      if message.link_owes then
        return second, message
      end
      local oldest = table.remove(under_way, 1)
      lists.append(under_way, #message.values > 0 and { message } or {})
      lists.append(under_way, lab.ack(oldest, { stamp = rtt and oldest.link_stamp or false }))
    end
  end

  it("many old values that wait 10 s on a congested link, without a turn", function()
    lab.ack(lab.send({ 0 })[1])
    lab.set:add(1)
    for _ = 1, 2 do -- the time for which this value waits does not count
      lab.run(2)
      repairs(lab.links.n2)
    end
    lab.ack(lab.send()[1])
    local seconds, offer = trickle(true, 20)
    assert.equal(15, seconds)
    local request = lab.ack(offer, { size = 999 })
    request = lists.find(request, function(message) return message.type == "link_compare" end)
    assert.is_nil(request.patience)
    assert.is_nil((select(2, ack_parts(lab.answer(request, {}, { is_busy = true })))))
  end)

  it("nothing on a link that is full but not congested", function()
    assert.is_nil((trickle(false, 15)))
  end)

  it("nothing in the mode no_repair", function()
    start("no_repair")
    lab.news()
    lab.set:merge(lab.texts(100))
    lab.news({ session = 30 })
    lab.send()
    lab.recover({ 1 })
    peer:compare({ 1 }, require("hearsay.backlog").summarize(
      require("hearsay.seen").new(lab.texts(50)), { 1 }))
    assert.is_false(repairs())
  end)
end)

describe("a link with two sets repairs the whole set", function()
  before_each(function() start("two_sets") end)

  it("after a restart of the peer, unless it is empty", function()
    lab.news({ session = 5 })
    lab.news({ session = 10 })
    lab.ack(lab.send()[1], { session = 10 })
    assert.is_false(peer:is_behind())
    lab.whole:merge({ "a", "b" })
    lab.set:add("id of b")
    lab.news()
    local offer = lab.send()[1]
    assert.same({ {}, { "a", "b" } }, { offer.values, (ack_parts(lab.compare(lab.ack(offer)))) })
  end)

  it("in place of many old news", function()
    lab.whole:merge({ "a", "b" })
    lab.set:merge(lab.texts(30))
    lab.peer = lab.links.n2
    assert.same({ "a", "b" }, (attempt()))
  end)

  it("in place of old news, although the whole set has more values than the news", function()
    local values = lab.texts(40, 4)
    lab.whole:merge(values)
    lab.set:merge(lab.texts(30))
    lab.peer = lab.links.n2
    assert.same(values, (attempt()))
  end)

  it("as far as it was recovered, also on a link that is made later", function()
    assert.is_false(peer:is_behind())
    lab.recover({ "a" })
    assert.same({ true, true }, { peer:is_behind(), lab.links.n2:is_behind() })
    lab.whole:add("later")
    assert.same({ "a" }, (attempt()))
  end)
end)

describe("a link that is repaired", function()
  local function part(number, from, version, fields)
    fields = fields or {}
    fields.link_repair = { number, from, version, fields.has_turn }
    return lab.news(fields)[1]
  end

  it("invariant 7: counts the parts of the latest attempt only", function()
    local ack = part(2, 0, 3, { values = { "a" } })
    assert.same({ 3, 2, 1 }, { ack.got, ack.repair, ack.size })
    assert.equal(5, part(2, 3, 5).got)
    assert.is_nil(part(1, 5, 9))
    assert.equal(1, part(3, 0, 1).got)
    assert.equal(2, part(1, 0, 2, { session = 30 }).got)
  end)

  it("invariant 4: keeps the values of a part for an earlier session, but acks none", function()
    assert.same({ 0, 1 }, { part(1, 0, 3, { values = { "a" }, of = 99 }).got, #lab.set })
  end)

  it("refuses a malformed part", function()
    for _, bad in ipairs({ true, { "x", 0, 0 }, { 1, "x", 0 }, { 1, 0, "x" } }) do
      local is_ok, why = pcall(lab.dispatch.handlers.news, { src = "n1", body = { type = "news",
        session = 20, values = {}, got = 0, link_repair = bad } })
      assert.same({ false, 12 }, { is_ok, why.code })
    end
  end)

  it("passes the values on as news, or by a repair if they came in a turn", function()
    local other = lab.links.n2
    other:send("news")
    lab.send()
    part(1, 0, 1, { values = { "a" } })
    assert.same({ true, false }, { other:has_news(), other:is_repairing() })
    part(1, 1, 2, { values = { "b" }, has_turn = true })
    assert.same({ true, false }, { other:is_repairing(), peer:is_behind() })
  end)

  it("passes them on by a repair if it has two sets", function()
    start("two_sets")
    lab.set:add("id")
    part(1, 0, 1, { values = { "a" } })
    assert.same({ 1, true, true }, { #lab.whole, lab.links.n2:is_repairing(), peer:has_news() })
  end)
end)
