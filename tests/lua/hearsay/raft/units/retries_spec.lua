local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

-- Returns a function that counts the tasks which have since ended without host.will_retry.
local function watch_tasks(host)
  local resume, is_retried, count = host.resume, {}, 0
  function host.calls.will_retry() is_retried[coroutine.running()] = true end
  function host:resume(task, ...)
    resume(self, task, ...)
    if coroutine.status(task) == "dead" and not is_retried[task] then
      count = count + 1
    end
  end
  return function() return count end
end

describe("a Raft server that may lack memory", function()
  it("tells the host that it retries the work of a leader", function()
    local host = bench.start({ snapshot = 1 })
    local others = watch_tasks(host)
    host:elect()
    host:forward(1, 1)
    host:serve(2, "n1", "n2")
    assert.same({ { 1 }, 0 }, { host.list, others() })
  end)

  it("tells the host that it retries a handover after a disk failure", function()
    local host, server = bench.leader({ durable = true })
    host.disk.failures.sync = "full"
    host:forward(1, 1)
    local others = watch_tasks(host)
    host:serve(0.1, "n1", "n2")
    assert.is_true(server.replication.is_giving_up)
    host.disk.failures.sync = nil
    host:serve(3, "n1", "n2")
    assert.same({ false, 0 }, { server.replication.is_giving_up, others() })
  end)

  it("tells the host that it retries the work of a follower, but not a script's task", function()
    local host, server = bench.follower()
    local others = watch_tasks(host)
    server.machine.step = 1
    host:deliver("n1", "raft_compare", { term = 1, number = 1, index = 0, ids = { "n0", "n1" } })
    host:change(9)
    host:run(0.05)
    host:append({ entries = { host:own_entry(1, 1, 9), bench.entry(1, 1) }, commit = 2 })
    host:run(0.05)
    host:part(5, bench.snapshot_text({ 7 }))
    host:run(0.05)
    assert.same({ { 7 }, 1 }, { host.list, others() })
  end)

  it("reports a problem only while it both lags and meets a limit", function()
    local host, server = bench.follower()
    local function has_problem(new_shortages)
      host.shortages = host.shortages + new_shortages
      server.status:poll()
      return server.status.problem:find("lags at a limit") ~= nil
    end
    assert.is_false(has_problem(1))
    server.follower.leader_commit = 5
    server.status:poll()
    assert.same({ true, false }, { has_problem(1), has_problem(0) })
    server.machine:stop("not enough memory", 1) -- that has its own report
    assert.is_false(has_problem(1))
  end)
end)
