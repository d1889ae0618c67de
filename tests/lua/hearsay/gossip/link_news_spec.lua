-- How a link sends and receives news. The invariants are those of hearsay.gossip.link.

local backlog = require "hearsay.backlog"
local link_lab = dofile("tests/lua/hearsay/gossip/link_lab.lua")
local seen = require "hearsay.seen"

local lab, peer

before_each(function()
  lab = link_lab()
  peer = lab.peer
end)

it("a link that has sent nothing ignores an ack", function()
  lab.set:add(1)
  lab.links.n2:send("news")
  assert.equal(1, #lab.sent())
  assert.same({}, lab.ack({ dest = "n1", version = 1 }))
  assert.same({ 0 }, { peer.confirmed, peer.theirs })
end)

it("the arguments of link.all choose the mode", function()
  local function mode(...)
    return lab.link.all(...).n1.group.mode
  end
  local a, b = seen.new(), seen.new()
  assert.same({ "one_set", "one_set", "one_set", "two_sets", "no_repair" },
    { mode(a), mode(a, a, b), mode(a, b, a), mode(a, b, b), mode(a, b) })
end)

it("a link has no sender while its policy only looks at it", function()
  assert.same({ false, false }, { peer:is_due(1), peer:owes() })
  assert.same({ lab.session, nil, 0 }, { peer:receipt() })
  lab.set:add(1)
  peer:greet()
  assert.same({ true, true }, { peer:can_send(), peer:is_overdue(1) })
  assert.is_nil(peer.sender)
  peer:confirm(20, lab.session, 1)
  lab.links.n2:meet(20)
  lab.links.n2:skip(0)
  assert.same({ 1, 1 }, { peer.confirmed, lab.links.n2.confirmed })
end)

describe("new values", function()
  it("invariant 1: are sent once, and never back", function()
    assert.same({ 1, 2 }, lab.send({ 1, 2 })[1].values)
    lab.news({ values = { 3 }, version = 1 })
    assert.is_false(peer:has_news())
    local message = lab.send({ 4 })[1]
    message.link_stamp = nil
    assert.same({ type = "news", dest = "n1", values = { 4 }, from = 2, version = 4,
      session = lab.session, got = 1, of = 20 }, message)
  end)

  it("invariant 1: are sent again when the ack of a probe shows a loss", function()
    lab.send({ 1 })
    lab.run(1)
    local probe = lab.send()[1]
    assert.same({ {}, true }, { probe.values, probe.link_ask })
    assert.same({ 1 }, lab.ack(probe, { got = 0 })[1].values)
  end)

  it("invariant 2: are confirmed only as far as the peer has all", function()
    local message = lab.send({ 1, 2 })[1]
    lab.news({ values = { 3 }, version = 1 })
    lab.news({ got = 1 })
    assert.same({ 1, 1, true }, { peer.confirmed, peer:has(), peer:is_behind() })
    lab.ack(message, { got = 99 })
    lab.set:add(4)
    assert.same({ 3, 3, true }, { peer.confirmed, peer.sent, peer:has_news() })
    assert.equal(3, lab.send()[1].from)
  end)

  it("invariant 2: skip a value that no message can carry, with a warning", function()
    lab.cluster.max_line = 2048
    local large, too_large = lab.texts(1, 1000)[1], lab.texts(1, 2000)[1]
    local messages = lab.send({ too_large, large, lab.texts(1, 2000)[1] })
    assert.same({ { large }, {}, 2 }, { messages[1].values, messages[2].values, #lab.logged })
    lab.ack(messages[1])
    assert.equal(3, peer.confirmed)
  end)

  it("invariant 3: count in `got` without gaps, and without what a repair owes", function()
    local ack = lab.news({ values = { "b" }, from = 1, version = 2, link_stamp = 7 })[1]
    assert.same({ "link_ack", 0, 7, 0, true }, { ack.type, ack.got, ack.stamp, peer.got,
      peer.is_asked })
    assert.same({}, lab.news({ values = { "a" }, version = 1 }))
    assert.equal(2, peer.got)
    lab.news({ from = 2, version = 9, link_owes = true })
    assert.same({ 2, true, 9 }, { peer.got, peer:owes(), lab.send()[1].got })
    lab.news({ from = 9, version = 9 })
    assert.same({ 9, false }, { peer.got, peer:owes() })
  end)

  it("invariant 4: ignore the ack and the versions of an earlier session", function()
    local message = lab.send({ 1 })[1]
    local ack = lab.news({ of = 99, got = 1, values = { 2 }, version = 1 })[1]
    lab.ack(message, { of = 99 })
    assert.same({ 0, 0, 0, 2 }, { peer.confirmed, peer.got, ack.got, #lab.set })
  end)

  it("invariant 4: keep the values of an earlier session, and never send them back", function()
    lab.news({ of = 99, values = { 1, 2 }, version = 2 })
    assert.same({ 2, 0, false }, { #lab.set, peer.got, peer:has_news() })
  end)

  it("invariant 5: begin again for the next session of the peer", function()
    lab.news({ values = { 1 }, version = 1 })
    lab.send({ 2 })
    lab.news({ got = 2 })
    local message = lab.send(lab.texts(30))[1]
    lab.run(0.1)
    assert.same({}, lab.ack(message, { session = 30 }))
    assert.same({ 0, 0, 0, 30 }, { peer.got, peer.sent, peer.confirmed, peer.theirs })
    assert.equal(0, lab.send()[1].from)
  end)

  it("go on by themselves with each ack, with the policy's fields", function()
    lab.set:merge(lab.texts(40))
    local fields = { mine = true }
    peer:send("news", fields)
    local first = lab.sent()
    assert.same({ 2, true }, { #first, first[2].link_ask })
    assert.same({ true, false }, { peer:has_news(), peer:can_send() })
    assert.same({}, lab.send()[1].values)
    peer:send("news", fields)
    lab.sent()
    local rest = lab.news({ got = first[2].version })
    assert.same({ true, first[2].version }, { rest[1].mine, rest[1].from })
    local last = lab.ack(rest[#rest])
    assert.equal(40, last[#last].version)
  end)

  it("ask for an ack if more of them wait, or much is in flight", function()
    assert.is_true(lab.send(lab.texts(1, 5000))[1].link_ask)
    lab.news({ got = 1 })
    lab.require("hearsay.flow").set_limit(500)
    local messages = lab.send(lab.texts(2))
    assert.same({ 2, true }, { #messages, messages[1].link_ask, messages[2].link_ask })
  end)

  it("probe once while they wait for room, but not for an earlier session", function()
    lab.news()
    lab.send(lab.texts(40))
    lab.run(1)
    assert.equal(1, #lab.sent())
    lab.news({ got = peer.sent })
    lab.news({ session = 30 })
    lab.run(1)
    assert.same({}, lab.sent())
  end)

  it("are acked at once if they ask for it", function()
    assert.same({ { type = "link_ack", dest = "n1", kind = "news", session = lab.session, of = 20,
      got = 1, size = 1 } }, lab.news({ values = { 1 }, version = 1, link_ask = true }))
  end)

  it("go back to a peer whose session is unknown, since it may restart unnoticed", function()
    lab.set:add(1)
    peer:skip(0)
    assert.is_true(peer:has_news())
  end)

  it("leave the set alone if they go into another one", function()
    lab = link_lab("no_repair")
    lab.set:add("ours")
    lab.news({ values = { "theirs" }, version = 1 })
    assert.same({ { "ours" }, 1 }, { lab.send()[1].values, #lab.into })
  end)
end)

describe("the rule that no value is stranded", function()
  local function count_values(messages)
    local count = 0
    for _, message in ipairs(messages) do
      count = count + #message.values
    end
    return count
  end

  it("holds for values that come while the window is full", function()
    local messages = lab.send(lab.texts(3, 3000))
    lab.set:merge(lab.texts(7, 3000))
    peer:wake()
    local count = count_values(messages)
    while messages[1] do
      messages = lab.news({ got = messages[#messages].version })
      count = count + count_values(messages)
    end
    assert.same({ 10, false }, { count, peer:has_news() })
  end)

  it("holds if a late ack ends the wait for room", function()
    lab.send(lab.texts(3, 3000))
    lab.set:add("new")
    assert.is_false(peer:can_send())
    assert.same({ "new" }, lab.news({ got = 3 })[1].values) -- as for messages that seemed lost
  end)

  it("leaves a new value to the policy if the window has room", function()
    lab.send({ 1 })
    lab.set:add(2)
    assert.same({ {}, true }, { lab.news({ got = 1 }), peer:can_send() })
  end)

  it("holds if a resend has carried a newer value, and is lost", function()
    lab.send({ 1 })
    lab.run(1)
    local probe = lab.send()[1]
    lab.set:add(2)
    assert.same({ 1, 2 }, lab.ack(probe, { got = 0 })[1].values)
    lab.news({ got = 1 }) -- the first message was only late
    lab.run(1)
    assert.is_true(peer:is_overdue(1))
  end)

  it("holds if the peer has not noticed our restart, and our answer is lost", function()
    peer:greet()
    lab.news({ of = lab.session + 1 })
    lab.send()
    lab.run(1)
    peer:greet()
    assert.is_true(peer:is_overdue(1))
    lab.news()
    assert.is_false(peer:is_overdue(1))
  end)

  it("does not hold for a message of a peer that has not heard of us yet", function()
    peer:confirm(20, nil, 0)
    lab.run(1)
    assert.is_false(peer:is_due(1))
  end)

  it("holds if an ack shows that the peer has restarted", function()
    local message = lab.send({ 1 })[1]
    lab.news({ got = 1 })
    assert.is_false(peer.is_asked)
    lab.ack(message, { session = 30, got = 0 })
    assert.is_true(peer.is_asked)
  end)
end)

describe("a message is due", function()
  it("for news, and again after a timeout without an ack", function()
    assert.is_false(peer:is_due(2))
    lab.set:add(1)
    assert.is_true(peer:is_due(2))
    lab.send()
    lab.run(1.5)
    assert.same({ false, 1.5 }, { peer:is_due(2), peer:silence() })
    assert.is_nil(lab.send()[1].link_ask)
    peer:forget_silence()
    lab.run(2)
    assert.same({ true, 0 }, { peer:is_due(2), peer:silence() })
    lab.news({ got = 1 })
    assert.same({ false, lab.now }, { peer:is_due(2), peer.heard_at })
  end)

  it("until the peer's policy has acked, although its link has", function()
    lab.ack(lab.send({ 1 })[1])
    lab.run(1)
    assert.same({ false, true, 1 }, { peer:is_behind(), peer:is_due(1), peer:silence() })
    lab.news({ got = 1 })
    assert.is_false(peer:is_due(1))
  end)

  it("once after `wake`, and for a greeting of the peer", function()
    peer:wake()
    assert.is_true(peer:is_due(1))
    lab.send()
    lab.news()
    lab.news({ of = false, values = { 1 }, version = 1 })
    assert.is_false(peer.is_asked)
    lab.news({ of = false })
    assert.is_true(peer.is_asked)
  end)

  it("for a greeting, from the start of all nodes until the peer has answered", function()
    lab.has_started = false
    peer:greet()
    assert.same({ false, false }, { peer:is_due(1), peer:is_behind() })
    lab.has_started = true
    assert.same({ true, true }, { peer:is_due(1), peer:is_behind() })
    assert.is_nil(lab.send()[1].link_ask)
    lab.news()
    peer:greet()
    assert.is_false(peer:is_behind())
    peer:greet(true)
    assert.is_true(peer:is_behind())
  end)

  it("for a greeting that a message of the peer has crossed", function()
    peer:greet()
    lab.send()
    lab.news({ of = false })
    assert.is_true(peer:is_behind())
    lab.news()
    assert.is_false(peer:is_behind())
  end)

  it("for no greeting if the peer has sent something first", function()
    peer:greet()
    lab.news({ of = false })
    assert.is_false(peer:is_behind())
    lab.send()
    lab.news({ of = false })
    assert.is_false(peer:is_behind())
  end)

  it("for a repeated greeting until its ack, since an earlier session may have answered", function()
    peer:greet()
    local first, second = lab.send()[1], lab.send()[1]
    assert.same({ nil, true }, { first.link_ask, second.link_ask })
    lab.news()
    assert.is_true(peer:is_behind())
    lab.ack(second)
    assert.is_false(peer:is_behind())
  end)

  it("invariant 5: after a change of session, until the peer acks a later message", function()
    lab.news({ session = 10 })
    local earlier = lab.send()[1]
    lab.run(1)
    lab.news()
    lab.news()
    lab.ack(earlier)
    lab.ack(earlier, { stamp = false })
    assert.is_true(peer:is_behind())
    local later = lab.send()[1]
    assert.is_true(later.link_ask)
    lab.ack(later)
    assert.is_false(peer:is_behind())
  end)

  it("only once after a change of session, if the script receives the messages itself", function()
    lab.news({ session = 10 })
    lab.news()
    peer:send("unpaced")
    assert.is_false(peer:is_behind())
    peer:greet(true)
    peer:send("unpaced")
    assert.is_true(peer:is_behind())
  end)

  it("after a change of session, until the reply to a request", function()
    lab.news({ session = 10 })
    lab.news()
    lab.require("hearsay").spawn(peer.request, peer, "news", 1)
    lab.run(0)
    lab.reply(lab.sent()[1], { session = 20, got = 0 })
    assert.is_false(peer:is_behind())
  end)

  it("for a probe of a known session, until any message confirms the values", function()
    lab.news()
    lab.send({ 1 })
    lab.run(1)
    assert.is_true(lab.send()[1].link_ask)
    lab.news({ got = 1 })
    assert.is_false(peer:is_behind())
  end)

  it("after `expect_answer`, until the peer's policy has answered", function()
    lab.send()
    lab.news()
    peer:expect_answer()
    assert.is_true(peer:is_due(1))
    lab.run(1)
    peer:expect_answer()
    local probe = lab.send()[1]
    lab.ack(probe)
    lab.run(1)
    assert.same({ true, true, 2 }, { probe.link_ask, peer:is_due(1), peer:silence() })
    lab.news()
    assert.same({ false, 0 }, { peer:is_due(1), peer:silence() })
  end)

  it("for greetings from 2 s after all nodes have started", function()
    assert.is_false(lab.link.is_time_to_greet())
    lab.run(2)
    assert.is_true(lab.link.is_time_to_greet())
  end)
end)

describe("a link's silence", function()
  it("does not begin with a message without values", function()
    lab.cluster.max_line = 2048
    lab.send()
    lab.send(lab.texts(1, 2000))
    lab.run(1)
    assert.equal(0, peer:silence())
  end)

  it("ends with a repeated ack if the lost values need not be sent again", function()
    lab.send({ 1 })
    peer:compare({ 1 }, backlog.summarize(lab.set, { 1 }))
    lab.run(1)
    assert.same({}, lab.ack(lab.send()[1], { got = 0 }))
    assert.equal(1, peer:silence())
    lab.news({ got = 0 })
    assert.equal(0, peer:silence())
  end)

  it("ends with a message of the peer's next session, but not with its link's ack", function()
    lab.news()
    local message = lab.send({ 1 })[1]
    lab.run(1)
    lab.ack(message, { session = 30, got = 0 })
    assert.near(1, peer:silence(), 1e-6)
    lab.news({ session = 40, of = false })
    assert.equal(0, peer:silence())
  end)

  it("ends with each new ack", function()
    lab.send({ 1, 2 })
    lab.run(1)
    lab.news({ got = 1 })
    assert.equal(0, peer:silence())
    lab.send({ 3 })
    lab.run(1)
    lab.news({ got = 1 })
    assert.equal(1, peer:silence())
  end)
end)

describe("a receipt", function()
  it("pays what the link owes", function()
    lab.news({ values = { 1 }, version = 1 })
    assert.same({ lab.session, 20, 1 }, { peer:receipt() })
    assert.is_false(peer:owes())
  end)

  it("counts only for the session that the link knows", function()
    lab.send({ 1, 2 })
    peer:confirm(20, lab.session, 1)
    peer:confirm(30, lab.session, 2)
    assert.equal(1, peer.confirmed)
  end)
end)

describe("a request", function()
  local function request(values)
    lab.set:merge(values)
    return lab.call(peer.request, peer, "news", 0.5), lab.sent()[1]
  end

  it("takes its reply as an ack, and as a sample of the RTT", function()
    local call, message = request({ 1 })
    lab.run(0.4)
    lab.reply(message, { session = 20, got = 1 })
    assert.same({ true, 1, 0 }, { call.result, peer.confirmed, peer:silence() })
    assert.is_nil(message.link_stamp)
    assert.near(0.9, select(2, request({ 2 })).timeout, 1e-6)
  end)

  it("fails without a valid reply, and then probes", function()
    local call = request({ 1 })
    lab.run(0.5)
    local again, probe = request({})
    lab.reply(probe, { session = 20 })
    assert.same({ false, false, true }, { call.result, again.result, probe.link_ask })
    assert.is_number(probe.link_stamp)
  end)

  it("takes no ack from the reply of a restarted peer", function()
    lab.news()
    local call, message = request({ 1, 2 })
    lab.reply(message, { session = 30, got = 1 })
    assert.same({ true, 0 }, { call.result, peer.confirmed })
  end)

  it("sends on, and pauses, while values are left", function()
    local call, message = request(lab.texts(20))
    lab.reply(message, { session = 20, got = message.version })
    assert.same({ nil, message.version }, { call.is_done, lab.sent()[1].from })
    lab.run(0.1)
    assert.is_true(call.result)
  end)

  it("gets a reply from link.on, which other messages do not", function()
    local body = { type = "news", session = 20, values = { 1 }, from = 0, version = 1, got = 0 }
    assert.is_nil(lab.deliver("n1", body).result)
    body.msg_id = 1
    assert.same({ type = "news_ok", session = lab.session, got = 1 },
      lab.deliver("n1", body).result)
    assert.is_nil(lab.deliver("stranger", body).result)
  end)
end)

describe("the handlers of links", function()
  it("run the policy's function, and declare its fields", function()
    local node, calls, declared = lab.require "hearsay", {}, nil
    local on = node.on
    function node.on(kind, fields, fn)
      declared = fields
      on(kind, fields, fn)
    end
    lab.link.on(lab.links, "other", function(link, _, count) calls = { link.id, count } end,
      { mine = "integer" })
    lab.news({ type = "other", values = { 1, 2 } })
    assert.same({ { "n1", 2 }, "integer" }, { calls, declared.mine })
  end)

  it("give way to a script's type of the same name, with link.on_own", function()
    local set = seen.new({ 1 })
    local links = lab.link.all(set)
    lab.link.on_own(links, "news")
    lab.link.on_own(links, "more")
    links.n1:send("news")
    links.n1:send("more")
    local messages = lab.sent()
    assert.same({ "hearsay.news", "more", {} },
      { messages[1].type, messages[2].type, messages[2].values })
  end)

  it("ignore an ack for a link that has sent nothing", function()
    local message = lab.send({ 1 })[1]
    lab.ack(message, { kind = "other" })
    message.dest = "n2"
    lab.ack(message)
    local other = lab.links.n2
    lab.ack(message)
    assert.same({ 0, 0 }, { peer.confirmed, other.confirmed })
  end)
end)

describe("a comparison by the policy", function()
  local function compare(values)
    return peer:compare({ 1 }, backlog.summarize(seen.new(values), { 1 }))
  end

  it("drops the values that the peer has", function()
    lab.set:merge({ 1, 2, 3 })
    assert.same({ false, 0 }, { peer:compare({ 1 }, "malformed"), peer.confirmed })
    assert.same({ true, 1 }, { compare({ 1, 3 }), peer.confirmed })
    assert.same({ 2 }, lab.send()[1].values)
  end)

  it("leaves more than 32 KiB to a repair if it does not settle them", function()
    local values = lab.texts(50)
    lab.set:merge(values)
    compare(table.move(values, 1, 25, 1, {}))
    assert.same({ 0, false }, { peer.sent, peer:is_repairing() })
    lab.set:merge(lab.texts(50))
    compare(values)
    assert.is_true(lab.send()[1].link_owes)
  end)
end)

describe("a link whose messages the script receives itself", function()
  local function send(values)
    lab.set:merge(values)
    peer:send("own")
    local messages = lab.sent()
    assert.equal(1, #messages)
    return messages[1]
  end

  it("sends all unconfirmed values in each message, and never repairs", function()
    lab.recover(lab.texts(20))
    send({})
    peer:confirm(20, lab.session, 5)
    local message = send(lab.texts(20))
    assert.same({ 5, 40, 35, 40 }, { message.from, message.version, #message.values, peer.sent })
    peer:confirm(20, lab.session, 40)
    message = send({})
    assert.same({ 40, 40, {} }, { message.from, message.version, message.values })
  end)

  it("sends what the transport can carry, and skips a larger value", function()
    lab.cluster.max_line = 2048
    lab.set:merge(lab.texts(1, 2000))
    assert.same({ 4, 1 }, { send(lab.texts(5)).version, #lab.logged })
    peer:confirm(20, lab.session, 4)
    assert.equal(6, send({}).version)
  end)
end)
