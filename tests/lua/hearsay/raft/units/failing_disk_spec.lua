-- A server that cannot write its log.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

describe("a Raft server whose disk fails", function()
  -- Lets time pass while some followers ack. Returns the requests to take over.
  local function serve(host, seconds, ids)
    for _ = 1, math.ceil(seconds / 0.02) do
      host:run(0.02)
      for _, id in ipairs(ids) do
        for _, append in ipairs(host:take("raft_append", id)) do
          if host.repliers[append] then
            host:ack(append)
          end
        end
      end
    end
    return host:take("raft_take_over")
  end

  local function leader(ids)
    local host = bench.start({ durable = true })
    host:elect()
    assert.same({}, serve(host, 1, ids))
    host.disk.failures.sync = "full"
    host:forward(1, "change")
    return host
  end

  it("hands over if it leads, and says why at once", function()
    local host = leader({ "n1", "n2" })
    local requests = serve(host, 0.1, { "n1", "n2" })
    assert.same({ 1, "n1" }, { #requests, requests[1].to })
    assert.matches("cannot write its log: full", host.not_serving)
    host.disk.failures.sync = "even fuller" -- a new reason would be a new line in the log
    serve(host, 2, { "n1", "n2" })
    assert.matches("cannot write its log: full", host.not_serving)
  end)

  it("asks each follower, and asks them again after a pause", function()
    local host = leader({ "n1", "n2" })
    assert.equal(2, #serve(host, 2, { "n1", "n2" }))
    assert.equal(2, #serve(host, 2, { "n1", "n2" }))
    host.disk.failures.sync = nil
    serve(host, 1, { "n1", "n2" })
    assert.same({ {}, true }, { serve(host, 5, { "n1", "n2" }), host.server:is_leader() })
    host.disk.failures.sync = "full again"
    host:forward(2, "change")
    assert.equal(1, #serve(host, 0.1, { "n1", "n2" }))
  end)

  it("keeps the lead if the others could not elect a leader without its vote", function()
    local host = leader({ "n1" })
    assert.same({ {}, true }, { serve(host, 3, { "n1" }), host.server:is_leader() })
  end)

  it("stops asking once the others can no longer elect a leader", function()
    local host = leader({ "n1", "n2" })
    assert.equal(2, #serve(host, 1, { "n1", "n2" }))
    assert.same({ {}, true }, { serve(host, 5, { "n1" }), host.server:is_leader() })
  end)

  it("asks one follower at a time if it is also told to stop, earlier or later", function()
    for _, delay in ipairs({ 0, 0.06 }) do
      local host = leader({ "n1", "n2" })
      local asked = #serve(host, delay, { "n1", "n2" })
      host:deliver("live", "live_stop", {})
      assert.equal(1, asked + #serve(host, 0.1, { "n1", "n2" }))
      assert.is_true(host.server.replication.is_giving_up)
      assert.equal("n2", serve(host, 0.3, { "n1", "n2" })[1].to)
    end
  end)

  it("looks for a successor in one task, which ends when it no longer leads", function()
    local host = leader({ "n1", "n2" })
    local spawn, running = host.node.spawn, 0
    assert.is_false(host.server.status:try_sync())
    function host.node.spawn(fn, ...)
      running = running + 1
      spawn(function(...)
        fn(...)
        running = running - 1
      end, ...)
    end
    for _ = 1, 2 do -- Two rounds fail before the first task runs.
      host:require("hearsay.raft.protocol.handover").give_up(host.server.replication)
    end
    host.node.spawn = spawn
    local request = serve(host, 0.1, { "n1", "n2" })[1]
    host:reply(request, { is_willing = true })
    assert.equal(1, running)
    host.server:see_term(2)
    host:run(0.01)
    assert.equal(0, running)
  end)

  local function follower()
    local host = bench.follower({ durable = true })
    host.disk.failures.sync = "full"
    host:append({ entries = bench.entries(1, 1, 1) })
    return host
  end

  it("does not take over", function()
    assert.is_false(follower():deliver("n1", "raft_take_over", { term = 1 }).result.is_willing)
  end)

  it("answers votes and surveys with an error, and raises none", function()
    local host = follower()
    local vote = host:deliver("n2", "raft_vote", { term = 2, is_trial = false, last_index = 5,
      last_term = 1 })
    for _, call in ipairs({ vote, host:deliver("n2", "raft_survey", {}) }) do
      assert.is_nil(call.result)
      assert.matches("full", tostring(call.err))
    end
  end)
end)
