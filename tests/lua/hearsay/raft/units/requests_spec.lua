local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

-- Lets time pass, with a heartbeat of the leader every 0.1 s. Returns the forwarded messages.
local function forwards(host, seconds, fields)
  for _ = 1, math.floor(seconds * 10 + 0.5) do
    local body = { term = host.server.term }
    for name, value in pairs(fields or {}) do
      body[name] = value
    end
    host:append(body)
    host:run(0.1)
  end
  return host:take("raft_forward")
end

local function refuse(host, term, number, session)
  host:deliver("n1", "raft_refused", { term = term, numbers = { number },
    session = session or host.server.requests.session })
end

local function confirm(host, number, commit, session)
  host:append({ commit = commit, reads = { { session or host.server.requests.session, number } } })
end

describe("a change at a Raft follower", function()
  it("invariant 7: gets the result of its own entry, and of no other", function()
    local host, server = bench.follower()
    local call, session = host:change("a"), server.requests.session
    assert.same({ { 1, math.maxinteger, "a" } }, host:take("raft_forward")[1].requests)
    host:append({ commit = 3, entries = { { 1, { "n0", 1, 1, "b", session + 1 } },
      { 1, { "n2", 1, 1, "c", session } }, { 1, false } } })
    assert.same({}, call)
    host:append({ prev_index = 3, prev_term = 1, commit = 4,
      entries = { host:own_entry(1, 1, "a") } })
    assert.equal(3, call.result)
    assert.same({ {}, 0 }, { server.requests.open, server.requests.admission.count })
  end)

  it("exempts its task, so that a full memory refuses no entry", function()
    local host, effects = bench.follower(), 0
    function host.calls.exempt() effects = effects + 1 end
    host:change("a")
    assert.equal(1, effects)
  end)

  it("tells the host that its handler can no longer be undone, unlike a read", function()
    local host, changes = bench.follower(), 0
    function host.calls.note_change() changes = changes + 1 end
    host:read()
    assert.equal(0, changes)
    host:change("a")
    assert.equal(1, changes)
  end)

  it("tells the leader the lowest number that it waits for", function()
    local host = bench.follower()
    host:change("a")
    host:change("b")
    refuse(host, 1, 1)
    host:change("c")
    local sent = host:take("raft_forward")
    assert.same({ 1, 2, 3 }, { sent[2].floor, sent[3].floor, sent[3].requests[1][1] })
    host:change("d")
    refuse(host, 1, 3)
    host:append({ term = 2 })
    assert.equal(2, #table.remove(host:take("raft_forward")).requests)
  end)

  it("is retried ever later, until its entry of this term has come", function()
    local host = bench.follower({ deadline = 5 })
    host:change("a")
    assert.equal(3, #forwards(host, 1.1))
    host:append({ term = 2, entries = { host:own_entry(1, 1, "a") } })
    assert.equal(1, #host:take("raft_forward"))
    host:append({ term = 2, entries = { host:own_entry(1, 1, "a") } })
    assert.equal(1, #forwards(host, 0.9))
    host:append({ term = 2, prev_index = 1, prev_term = 1,
      entries = { host:own_entry(2, 1, "a") } })
    assert.equal(0, #forwards(host, 2))
  end)

  it("is retried only once the leader has an ack that was sent later", function()
    local host = bench.start({ deadline = 2 })
    host:append({ stamp = 50 })
    host:append({ stamp = 40 })
    host:change("a")
    assert.equal(52000, host:take("raft_forward")[1].requests[1][2])
    assert.equal(0, #forwards(host, 0.6, { stamp = 51, echo = 50 }))
    assert.equal(1, #forwards(host, 0.1, { stamp = 52, echo = 51 }))
    host:append({ term = 2, stamp = 7 })
    assert.near(8300, host:take("raft_forward")[1].requests[1][2], 2)
  end)

  it("invariant 7: is refused only by this term's leader, and if no earlier one has it", function()
    local host = bench.follower()
    local first, second = host:change("a"), host:change("b")
    refuse(host, 1, 1, 5)
    refuse(host, 1, 9)
    refuse(host, 0, 1)
    assert.same({}, first)
    refuse(host, 1, 1)
    assert.matches("too many requests", first.err.text)
    local read = host:read()
    host:append({ term = 2 })
    refuse(host, 2, 2)
    refuse(host, 2, 3)
    assert.matches("too many requests", read.err.text)
    host.sent = {}
    assert.same({ {}, "the change may yet be made" }, { forwards(host, 1.1), second.err.text })
    assert.equal(1, host:count("gave up 1 requests"))
  end)

  it("waits beyond its deadline for the result or the refusal of its leader", function()
    local host = bench.follower()
    local made, refused, read = host:change("a"), host:change("b"), host:read()
    forwards(host, 1)
    assert.matches("no leader that a majority follows", read.err.text)
    forwards(host, 3.8)
    assert.same({ {}, {} }, { made, refused })
    refuse(host, 1, 2)
    host:append({ commit = 1, entries = { host:own_entry(1, 1, "a") } })
    assert.same({ 1, 11 }, { made.result, refused.err.code })
  end)

  it("times out 4 s after its deadline, even if its leader stays", function()
    local host = bench.follower()
    local call = host:change("a")
    host:append({ entries = { host:own_entry(1, 1, "a") } })
    forwards(host, 5)
    assert.equal("the change may yet be made", call.err.text)
  end)

  it("times out at once if its leader goes after the deadline", function()
    for _, change_leader in ipairs({
      function(host) host:append({ term = 2, from = "n2" }) end,
      function(host) host:run(1.1) end, -- the leader falls silent
    }) do
      local host = bench.follower()
      local call = host:change("a")
      host:append({ entries = { host:own_entry(1, 1, "a") } })
      forwards(host, 1)
      change_leader(host)
      assert.same({ "the change may yet be made", {} },
        { call.err.text, host:take("raft_forward") })
    end
  end)

  it("keeps its result if a refusal comes in the same turn", function()
    local host, server = bench.follower()
    local call = host:change("a")
    local request = server.requests.open[1]
    server.requests:applied("n0", server.requests.session, 1, "ok")
    request:refuse(1)
    host:run()
    assert.equal("ok", call.result)
  end)

  it("is never made if there was no leader", function()
    local host = bench.start()
    local call = host:change("a")
    host:run(0.91)
    assert.matches("there is no leader", call.err.text)
    assert.same({}, host:take("raft_forward"))
  end)

  it("names a log that cannot be written, in place of the missing leader", function()
    local host, server = bench.start()
    server.log.failure = "full"
    local call = host:change("a")
    host:run(0.91)
    assert.equal("this node cannot write its log: full", call.err.text)
  end)

  it("does not quote an error to a client of real machines", function()
    local host, server = bench.start()
    server.log.failure, host.calls.is_live = "/srv/secret: full", true
    local call = host:change("a")
    host:run(0.91)
    assert.equal("this node does not serve; see its log", call.err.text)
    server.machine:halt("has stopped, since secret")
    assert.equal("this node does not serve; see its log", host:read().err.text)
  end)

  it("is refused at once if too many wait", function()
    local host = bench.follower({ backlog = 600 })
    host:change("a")
    assert.matches("too many requests", host:change("b").err.text)
  end)

  it("is refused in a full memory only if it is large", function()
    local host, refusal = bench.follower(), {}
    function host.calls.memory_refusal() return refusal end
    assert.equal(refusal, host:change(("x"):rep(247)).err) -- 257 bytes in a message
    host:change(("x"):rep(246))
    assert.equal(1, #host:take("raft_forward"))
  end)

  it("that waits for the send window is refused at its deadline", function()
    for _, has_leader in ipairs({ true, false }) do
      local host = (has_leader and bench.follower or bench.start)()
      host:change(("x"):rep(70000))
      local call, read = host:change("b"), host:read()
      assert.equal(has_leader and 2 or 0, #host:take("raft_forward"))
      forwards(host, has_leader and 0.5 or 0)
      host:run(has_leader and 0.41 or 0.91)
      assert.matches(has_leader and "too many" or "no leader", call.err.text)
      assert.matches("no leader that a majority follows", read.err.text)
    end
  end)

  it("adapts the admission, unless it was refused or has waited for an election", function()
    local function adaptations(start, between)
      local host, server = start()
      local count = 0
      function server.requests.admission.adapt() count = count + 1 end
      host:change("a")
      between(host)
      host:append({ term = server.term, from = server.leader, commit = 1,
        entries = { host:own_entry(1, 1, "a") } })
      return count
    end
    assert.equal(1, adaptations(bench.follower, function() end))
    assert.equal(0, adaptations(bench.follower, function(host) refuse(host, 1, 1) end))
    assert.equal(0, adaptations(bench.follower, function(host) host:append({ term = 2 }) end))
    assert.equal(0, adaptations(bench.follower, function(host) host:run(0.91) end))
    assert.equal(0, adaptations(bench.start, function(host) host:run(0.91) end))
  end)

  it("frees its room in the send window, and raises the floor, when it ends", function()
    local host = bench.follower()
    host:change(("x"):rep(70000))
    refuse(host, 1, 1)
    host:change("b")
    assert.equal(2, host:take("raft_forward")[2].floor)
  end)
end)

describe("the requests of a Raft follower", function()
  local function sizes(host)
    local list = {}
    for i, body in ipairs(host:take("raft_forward")) do
      list[i] = #body.requests
    end
    return list
  end

  it("share a message while they are gathered, up to the limit", function()
    local host = bench.follower({ gather = 0.02, limit = 170 })
    for _ = 1, 4 do
      host:change("a")
      host:run(0.006)
    end
    host:change("a")
    host:run(0.02)
    host:change("a")
    host:run(0.02)
    assert.same({ 3, 2, 1 }, sizes(host))
  end)

  it("go only to the leader of the term in which they were gathered", function()
    local host = bench.follower({ gather = 0.02 })
    host:change("a")
    host:append({ term = 2, from = "n2" })
    host:run(0.02)
    local sent = host:take("raft_forward")
    assert.same({ 1, "n2" }, { #sent, sent[1].to })
  end)

  it("get a new message if the timer of the last was lost", function()
    local host = bench.follower()
    local after = host.node.after
    host.node.after = function() end
    host:change("a")
    host.node.after = after
    assert.equal(1, #forwards(host, 0.7))
  end)

  it("stay within the transport's limit", function()
    local host = bench.follower({ gather = 0.02 })
    host.cluster.max_line = 1024
    host:change("a")
    host:change("b")
    host:run(0.02)
    assert.same({ 1, 1 }, sizes(host))
  end)
end)

describe("a request at a Raft leader", function()
  it("is taken once, without a message, or refused at once", function()
    local host, server = bench.leader({ backlog = 600 })
    host:forward(1, "a")
    assert.matches("too many requests", host:change("b").err.text)
    host:serve(0.04, "n1")
    local call = host:change("c")
    host:serve(0.04, "n1")
    assert.same({ 2, {} }, { call.result, host:take("raft_forward") })
    host:read()
    host:run(0.4)
    assert.equal(1, server.replication.intake.last_read)
  end)
end)

describe("a read at a Raft follower", function()
  it("invariant 8: waits for its own confirmation, and for that commit index", function()
    local host, server = bench.follower()
    local read, change = host:read(), host:change("a")
    confirm(host, 1, 0, 5)
    confirm(host, 2, 0)
    confirm(host, 9, 0)
    confirm(host, 1, 1)
    confirm(host, 1, 2)
    refuse(host, 1, 1)
    assert.same({ {}, {} }, { read, change })
    host:append({ entries = bench.entries(1, 1, 1), commit = 1 })
    assert.same({ true, {} }, { read.result, server.requests.confirmed })
  end)

  it("is not forwarded after its confirmation, and says that this node lags", function()
    local host, server = bench.follower()
    local read = host:read()
    confirm(host, 1, 1)
    host.sent = {}
    host:append({ term = 2 })
    assert.same({}, forwards(host, 1.1))
    assert.same({ "this node is behind the leader", {} },
      { read.err.text, server.requests.confirmed })
  end)

  it("invariant 12: waits while a snapshot is loaded", function()
    local host
    host = bench.follower({ load = function(saved)
      host.node.sleep(0.1)
      host.list = saved
    end })
    local read = host:read()
    host:part(5, bench.snapshot_text({ "a" }))
    confirm(host, 1, 0)
    assert.same({}, read)
    host:run(0.1)
    assert.same({ true, { "a" } }, { read.result, host.list })
  end)
end)

describe("a deeply nested change", function()
  it("is made if an append can carry it, and else refused", function()
    local host, operation = bench.leader(), 1
    for _ = 1, 124 do
      operation = { operation }
    end
    host:change(operation)
    assert.same({ 12, operation }, { host:change({ operation }).err.code,
      host.server.requests.open[1].operation })
  end)
end)
