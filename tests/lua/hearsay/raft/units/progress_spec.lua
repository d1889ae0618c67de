-- Whether a server that is behind its group counts as healthy.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

describe("a Raft server's health", function()
  local function problem(host)
    return host.problems["raft data"]
  end

  local function send(host, last, commit)
    host:append({ entries = bench.entries(1, 1, last), commit = commit })
    host:run(0.4)
    return problem(host)
  end

  it("waits for the data that the group had when the server started", function()
    local host = bench.start()
    assert.matches("does not have the group's data", problem(host))
    assert.matches("does not have the group's data", send(host, 2, 3))
    assert.is_nil(send(host, 3, 9))
    assert.is_nil(problem((bench.leader())))
  end)

  it("leaves clients to the others until it has applied all that is committed, once", function()
    local host = bench.start()
    assert.is_true(host.latest("lag").is_behind)
    send(host, 2, 3)
    send(host, 3, 9)
    assert.is_true(host.latest("lag").is_behind)
    send(host, 9, 9)
    assert.is_false(host.latest("lag").is_behind)
    send(host, 10, 20)
    host:run(1)
    assert.is_false(host.latest("lag").is_behind)
    assert.is_false(bench.leader().latest("lag").is_behind)
    host = bench.start()
    send(host, 9, 3)
    assert.is_false(host.latest("lag").is_behind)
  end)

  it("waits for an entry of a new leader, whose commit index may be old", function()
    local host = bench.start()
    host:append({ term = 2, entries = bench.entries(1, 1, 2), commit = 1 })
    assert.is_string(problem(host))
  end)

  it("is good during a long load, and bad if a leader does not apply", function()
    local host
    host = bench.commit(bench.start({ load = function() host.node.sleep(9) end,
      election = 0.1 }), 1)
    host:part(5, bench.snapshot_text({}))
    host:run(2.5)
    assert.is_nil(problem(host))
    host = bench.leader()
    host.server.machine.advance = function() end
    host:change(1)
    host:serve(5, "n1")
    assert.matches("stuck", problem(host))
    host.server.machine:halt("has its own reason")
    assert.matches("own reason", host.not_serving)
    host:run(1)
    assert.is_nil(problem(host))
  end)

  it("does not let a leader wait for what an earlier one had named", function()
    local host = bench.start()
    send(host, 1, 9)
    host:elect()
    host:ack("n1")
    assert.is_nil(problem(host))
  end)

  it("waits until a new disk counts", function()
    assert.is_string(send(bench.start({ durable = true }, bench.NEW_DISK), 3, 3))
  end)

  it("is good while the server idles or lags, and bad while it is stuck", function()
    local host = bench.start()
    for _ = 1, 12 do
      assert.is_nil(send(host, 1, 1))
    end
    for last = 1, 12 do
      assert.is_nil(send(host, last, 100 * last))
    end
    for _ = 1, 12 do
      send(host, 12, 1200)
    end
    assert.matches("stuck at entry 12", problem(host))
    send(host, 13, 1200)
    host:run(1)
    assert.is_nil(problem(host))
  end)
end)
