local json = require "hearsay.json"
local worlds = dofile("tests/live/units/world.lua")

describe("a host of live", function()
  local world, host, input

  before_each(function()
    world, input = worlds.new(), {}
    world.modules["live.core"].start = function()
      return { feed = function(_, line)
        table.insert(input, json.decode(line).body.type)
        return 0
      end }
    end
    world:folder("n0", { disk = "d1" })
    local claim = world:claim("n0")
    host = world:require("live.host").new({ claim = claim, log = world.log,
      folder = world:require("live.folders").of({ path = "store" }, "n0"), ids = { "n0", "n1" },
      command = { "mine" }, opts = {}, history = world:require("live.history").new(claim.bucket) })
    host.lease:update(world.now, 1)
    host.hold:tick(world.now)
  end)

  local function line(src, dest, body)
    return json.encode({ src = src, dest = dest, body = body })
  end

  local function greet(body)
    host.relay:take_private(line("n1", "n0", body))
    host:tend_program(world.now)
  end

  it("invariant 7: starts its program only when the cluster has formed", function()
    host:tend_program(world.now)
    assert.same({}, input)
    host.peers:receive_greeting("n1", { release = "1.0.0" })
    host.peers:tick(world.now, 1, host.folder)
    host:tend_program(world.now)
    assert.same({ "init" }, input)
  end)

  it("invariant 10: names the origin in its claim file once the services are used", function()
    local function stored_origin()
      host.folder:write_claim("d1", "today", host:origin())
      return world:require("live.folders").of({ path = "store" }, "n0").origin or false
    end
    for _, case in ipairs({ {}, { uses = true, is_test = true }, { uses = true, origin = "today" },
      { has_served = true, origin = "today" } }) do
      host.folder:unlock()
      host.folder:give_up()
      host.folder = world:require("live.folders").of({ path = "store" }, "n0")
      host.folder:lock()
      host.history:follow()
      host.program.uses_services, host.opts.allow_faults = case.uses, case.is_test
      host.services_state = { has_served = case.has_served }
      assert.equal(case.origin or false, stored_origin())
      host.program.uses_services, host.services_state = false, nil
      assert.equal(case.origin or false, stored_origin())
    end
  end)

  it("waits for a script that loads its data, but not for another silent program", function()
    local program = host.program
    program:start()
    function program.child.process.progress() return 0, 0 end
    assert.equal("did not answer init within 10 s", program:watch(world.now + 100))
    program.child.command = { "hearsay", "node", "mine.lua" }
    assert.is_nil(program:watch(world.now + 100))
  end)

  it("invariant 3: carries no message in either direction without a lease", function()
    host.program:start()
    host.program:take_answer('{"type":"init_ok"}')
    local function exchange()
      world.sent, input = {}, {}
      host.relay:take_private(line("n1", "n0", { type = "gossip" }))
      host.relay:take_public(line("c1", "n0", { type = "read" }))
      host.relay:take_line(line("n0", "n1", { type = "gossip" }))
      return { #input, #world.sent }
    end
    assert.same({ 2, 1 }, exchange())
    host.lease:update(world.now, nil)
    assert.same({ 0, 0 }, exchange())
  end)

  describe("that waits", function()
    local lane

    before_each(function()
      host.program:start()
      host.program:take_answer('{"type":"init_ok"}')
      function host.cluster.connection.carry(_, opened)
        lane = opened
        lane.unanswered, lane.has_other_traffic = lane.unanswered + 2, true
      end
    end)

    local function opens_lane(next_tick)
      lane = nil
      host.relay:wait(next_tick or world.now + 1)
      return lane ~= nil
    end

    it("invariant 3: opens the lane until the next tick, or the end of its lease", function()
      assert.is_true(opens_lane())
      assert.equal(world.now + 1, lane.ends_at)
      assert.is_true(opens_lane(math.huge))
      assert.same({ host.lease.ends_at, host.lease.ends_by, 1 },
        { lane.ends_at, lane.ends_by, lane.epoch })
    end)

    it("keeps what a drain needs to know about the lane's messages", function()
      opens_lane()
      opens_lane()
      assert.same({ 4, true }, { host.relay.unanswered, host.program.has_other_traffic })
    end)

    for state, enter in pairs({
      ["without a lease"] = function() host.lease:update(world.now, nil) end,
      ["in a drain"] = function() host.drain = {} end,
      ["while NATS is congested"] = function() host.relay.is_congested = true end,
      ["while its program is down"] = function() host.program.child.process = nil end,
      ["while its program starts"] = function() host.program:start() end,
      ["while its program awaits the topology"] = function() host.program.setup.held = {} end,
      ["while its program's input is full"] = function() host.program.unread = 16 << 20 end,
      ["while a link is cut"] = function() host.cuts.n1 = 1 end,
      ["while a peer may be a stranger"] = function()
        host.program.strangers:note_refusal(world.now, "n1", '"gossip"')
      end,
    }) do
      it("keeps the lane closed " .. state, function()
        enter()
        assert.is_false(opens_lane())
      end)
    end
  end)

  describe("whose program starts", function()
    local function start(topology)
      host.program.topology = topology
      host.program:start()
      function host.program.child.process.progress() return 0, 0 end
      host.relay:take_public(line("c1", "n0", { type = "read" }))
      host.relay:take_private(line("n1", "n0", { type = "gossip" }))
      host.relay:take_private(line("lin-kv", "n0", { type = "cas_ok", in_reply_to = 1 }))
    end

    local function answer(body)
      local take = host.program.has_answered and host.relay.take_line or host.relay.take_early_line
      take(host.relay, line("n0", "live", body))
      return table.concat(input, " ")
    end

    it("holds clients until init is answered, and sends no topology unasked", function()
      start()
      assert.equal("init gossip cas_ok read", answer({ type = "init_ok" }))
    end)

    it("holds clients until a program that asks for the topology has taken it", function()
      start()
      assert.equal("init gossip cas_ok topology",
        answer({ type = "init_ok", takes_topology = true }))
      assert.equal("starting", host.program:state())
      assert.equal("init gossip cas_ok topology read",
        answer({ type = "topology_ok", in_reply_to = 4 }))
      assert.same({ "ready" }, { host.program:state(), host.program:problem() })
    end)

    it("holds the peers' requests too with --topology, but no reply", function()
      start("line")
      answer({ type = "init_ok" })
      assert.equal("init cas_ok topology read gossip",
        answer({ type = "topology_ok", in_reply_to = 4 }))
    end)

    it("lets the requests in, and reports a problem, if the topology gets no answer", function()
      start("line")
      answer({ type = "init_ok" })
      world:pass(11)
      assert.is_nil(host.program:watch(world.now))
      assert.equal("gossip", input[#input])
      assert.matches("does not answer `topology`", host.program:problem())
      answer({ type = "topology_ok", in_reply_to = 4 })
      assert.is_nil(host.program:problem())
    end)
  end)

  -- Runs a program that has answered init, and has reported these facts.
  local function state(...)
    local values = { ... }
    if not host.program.child.process then
      host.peers.is_formed = true
      host.program:start()
      host.program.has_answered = true
    end
    function host.program.child.process.err() return table.remove(values, 1) end
    world.modules["live.core"].diagnostic = function(fact) return nil, fact end
    host.program:take_diagnostics()
  end

  it("is overloaded while its program refuses requests, and counts those", function()
    state({ kind = "takes live_drain" })
    assert.equal("ready", host.program:state())
    state({ kind = "overload", refused = 7 }, { kind = "overload", refused = 5 })
    assert.same({ "overloaded", 12 }, { host.program:state(), host.program.refused })
    state({ kind = "end of overload" })
    assert.same({ "ready", 12 }, { host.program:state(), host.program.refused })
  end)

  it("tells a program that has a queue of requests once that a drain has begun", function()
    state({ kind = "takes live_drain" })
    host.program:announce_stop()
    host.program:announce_stop()
    assert.same({ "init", "live_drain" }, input)
  end)

  describe("whose program is catching up", function()
    local function takes_any(seconds, answer)
      world.now = world.now + seconds
      host.lease.is_valid = true
      if answer then
        host.relay.standby:take_answer(world.now, json.encode(answer))
      end
      host.relay:follow_state()
      return host.relay.takes_any
    end

    before_each(function()
      function host.cluster.connection.unsubscribe() end
      state({ kind = "lag", part = "raft", is_behind = true })
      world.sent = {}
      assert.is_false(takes_any(0))
    end)

    it("leaves `any` to a node that serves, until it has caught up", function()
      assert.same({ { subject = "hearsay.demo.n1", text = '{"type":"live_status"}' } }, world.sent)
      assert.is_false(takes_any(0.1, { state = "ready", is_ready = true }))
      assert.is_false(takes_any(0.9, { state = "overloaded" }))
      assert.equal(2, #world.sent)
      state({ kind = "lag", part = "raft", is_behind = false })
      assert.is_true(takes_any(0))
    end)

    it("takes `any` if no other node has caught up", function()
      assert.is_true(takes_any(0.01, { is_ready = true, is_catching_up = true }))
      assert.is_true(takes_any(1, { state = "unavailable" }))
    end)

    it("takes `any` while no other node answers", function()
      assert.is_true(takes_any(0.3))
      assert.is_false(takes_any(0.3, { is_ready = true }))
      assert.is_true(takes_any(1.1))
    end)
  end)

  describe("that drains", function()
    local function drain(takes_stop)
      host.program:start()
      host.program:take_answer('{"type":"init_ok"}')
      host.program.takes_stop = takes_stop
      function host.program.child.process.close_input() table.insert(input, "end") end
      host.relay:take_public(line("c1", "n0", { type = "read" }))
      host.drain = world:require("live.drain").new(world.now, 9)
      host:tend_drain(world.now)
    end

    local function send(dest, body)
      host.relay:take_line(line("n0", dest, body))
      host:tend_drain(world.now)
      return table.concat(input, " ")
    end

    it("gives a program that takes live_stop a second after Ctrl-C, and no other", function()
      world.modules["live.core"].signals = function() return false, true end
      host.opts.drain, host.program.takes_stop = 9, true
      host:take_signals(world.now)
      assert.is_falsy(host.is_over)
      assert.equal(world.now + 1, host.drain.ends_at)
      host:take_signals(world.now)
      assert.is_true(host.is_over)
      host.is_over, host.drain, host.program.takes_stop = false, nil, nil
      host:take_signals(world.now)
      assert.is_true(host.is_over)
    end)

    it("sends no new message to a program that has not asked for it", function()
      drain(false)
      assert.equal("init read", send("c1", { type = "read_ok" }))
    end)

    it("ends once Raft has handed over, and the clients have their replies", function()
      drain(true)
      send("n1", { type = "raft_append" })
      assert.equal("init read live_stop", send("live", { type = "live_stop_ok" }))
      assert.equal("init read live_stop end", send("c1", { type = "read_ok" }))
    end)

    it("leaves its subject before the last flush, so that NATS answers for it", function()
      drain(false)
      local connection, calls = host.cluster.connection, {}
      function connection.unsubscribe(_, subject) table.insert(calls, subject) end
      function connection.unsent() return #calls == 1 and 1 or 0 end
      function connection.wait() table.insert(calls, "flush") end
      function connection.server() end
      function host.program.child.process.kill() end
      host:finish()
      assert.same({ host.cluster:subject("n0"), "flush" }, calls)
    end)

    it("goes on if the script may have more to send", function()
      drain(true)
      send("c1", { type = "read_ok" })
      send("live", { type = "live_stop_ok", needs_drain = true })
      send("n1", { type = "gossip" })
      assert.equal("init read live_stop", send("live", { type = "live_stop_ok" }))
    end)
  end)

  it("writes its claim file once a host that wanted the same id has unlocked it", function()
    local function nothing() end
    host.watch_server, host.take_signals, host.tend_services = nothing, nothing, nothing
    host.relay.watch = nothing
    world.files["store/n0.claim"], world.locks["store/n0.claim"] = "", "another host"
    host.folder.disk = nil
    host:tick(world.now)
    assert.equal("", world.files["store/n0.claim"])
    world.files["store/n0.claim"], world.locks["store/n0.claim"] = nil, nil
    host:tick(world.now)
    assert.equal(host.claim.disk, json.decode(world.files["store/n0.claim"]).disk)
  end)

  it("invariant 6: records in each bucket that its program has written a file", function()
    local function record(seconds)
      host.keeper:tick(world.now + seconds, host.folder)
      return world.values["data.n0"]
    end
    assert.is_nil(record(0))
    world.files["store/n0/log"], world.failures["put data.n0"] = "", "timeout"
    assert.is_nil(record(0))
    world.failures["put data.n0"] = nil
    assert.equal("d1", record(5))
    world.values["data.n0"] = nil
    assert.is_nil(record(5))
    host.claim.bucket.id = "another"
    assert.equal("d1", record(5))
  end)

  it("invariant 9: records the files of a replacement only once it has caught up", function()
    world.files["store/n0/log"], host.folder.replaces = "", "other"
    host.keeper:tick(world.now, host.folder, false)
    assert.is_nil(world.values["data.n0"])
    host.keeper:tick(world.now, host.folder, true)
    assert.equal("d1", world.values["data.n0"])
  end)

  it("needs the services only once a node has used them", function()
    host.services_state = { write_refusal = "no mark" }
    assert.is_nil(host:services_problem())
    host.services_state.is_needed = true
    assert.equal("writes: no mark", host:services_problem())
    host.services_state, host.program.uses_services = { is_lost = true }, true
    assert.matches("^all requests, since NATS has lost", host:services_problem())
  end)

  it("invariant 6: gives up a provisional id if the cluster has run before", function()
    host.folder.is_provisional = true
    greet({ type = "live_here", release = "1.0.0", formed = 2, is_forgotten = true })
    assert.matches("has run before, as the data of n1 shows", host.failure)
    assert.same({ {}, {}, {} }, { input, world.files, world.folders })
  end)
end)
