-- Entries that raise while the script may still set itself up.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

describe("Raft's wait for a script's setup", function()
  local host, server, machine, setup, loads, checks

  -- The disk shows that entry 2 was applied. The test's own task is an unfinished on_init.
  local function start(term)
    host, loads, checks = bench.host(), 0, 0
    machine = { can_retry = function() return true end }
    function machine:stop(why, index)
      self.failure, self.failed_at, self.phase = why, index, "stopped"
    end
    function machine:begin_load()
      self.phase, loads = "loading", loads + 1
    end
    server = { term = term or 1, machine = machine, follower = { leader_commit = 1 },
      status = { progress = {}, check_service = function() checks = checks + 1 end } }
    setup = host:require("hearsay.raft.guards.setup").new(server, { applied = 2, errors = {} })
    host.startup.unfinished_inits[coroutine.running()] = true
  end
  before_each(function() start() end)

  it("lasts 10 s for a new entry or version, and all of on_init for an old entry", function()
    assert.same({ true, true }, { setup:may_explain(2), setup:may_explain(3) })
    assert.is_false(setup:is_ready())
    host:run(10)
    assert.same({ true, false }, { setup:may_explain(2), setup:may_explain(3) })
    assert.is_true(setup:is_ready())
  end)

  it("lasts 10 s for other tasks, and only for an old entry", function()
    host.startup.unfinished_inits = {}
    function host.calls.pending() return 5 end
    assert.same({ true, false }, { setup:may_explain(2), setup:may_explain(3) })
    host:run(10)
    assert.is_false(setup:may_explain(2))
  end)

  it("is for a server that joins later, and not for one that founds its group", function()
    start(0)
    setup.history = nil
    assert.is_false(setup:may_explain(3))
    server.follower.leader_commit = 2
    assert.is_true(setup:may_explain(3))
  end)

  it("needs a machine that can begin again", function()
    setup:hold(3, 1, "no table")
    function machine.can_retry() return false end
    setup:poll()
    assert.same({ false, 0 }, { setup:may_explain(3), loads })
  end)

  it("stops the service only at a new error", function()
    setup.history.errors[2] = 1
    assert.same({ false, 0 }, { setup:hold(2, 1, "old"), checks })
    assert.same({ true, 1 }, { setup:hold(2, 2, "new"), checks })
  end)

  it("begins again once, when the setup has ended", function()
    setup:hold(3, 1, "no table")
    setup:poll()
    assert.equal(0, loads)
    host.startup.unfinished_inits = {}
    setup:poll()
    setup:poll()
    assert.equal(1, loads)
  end)

  it("ends for a new entry if on_init calls the group in those 10 s", function()
    assert.is_false(setup:note_request())
    assert.is_false(setup:may_explain(3))
    start()
    host:run(10)
    setup:note_request()
    assert.same({}, setup.askers)
  end)

  it("lets only a request of on_init wait, and only for its own stop", function()
    setup:hold(3, 1, "no table")
    assert.is_false(host:call(setup.note_request, setup).result)
    assert.same({ true, 1 }, { setup:note_request(), loads })
    machine.failure = nil
    assert.is_false(setup:note_request())
    machine:stop("not enough memory", 4)
    assert.is_false(setup:note_request())
  end)

  it("is polled by a real machine, which keeps such a request", function()
    host, server = bench.follower()
    local polls = 0
    function server.machine.guards.setup.poll() polls = polls + 1 end
    host:call(server.machine.poll, server.machine)
    assert.equal(1, polls)
    server.machine:stop("no table", 1)
    assert.is_true(host:read().is_done)
    function server.machine.guards.setup.note_request() return true end
    assert.is_nil(host:read().is_done)
  end)
end)
