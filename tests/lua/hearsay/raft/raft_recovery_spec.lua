-- #slow
-- lin_kv.lua under a load that does not wait for replies: bursts, pauses, distance and slow disks.

local bench = dofile("tests/helpers/bench.lua")
local testing = require "hearsay.testing"

local SCRIPT = "challenges/lin_kv.lua"

local function start(latency, options)
  options = options or {}
  options.nodes, options.latency, options.strict = 3, latency, true
  options.args = options.args or { durable = true }
  local nodes = testing.start(SCRIPT, options)
  nodes:run(2)
  return nodes
end

local serial = 0

-- Writes at a rate. Returns the count of each outcome, which goes on counting: "ok", or a code.
local function load(nodes, ids, rate, seconds, bytes, keys)
  local counts = setmetatable({}, { __index = function() return 0 end })
  for i = 1, rate * seconds do
    serial = serial + 1
    local body = { type = "write", key = serial % (keys or 20), value = ("x"):rep(bytes) }
    nodes.cluster:client():request(ids[i % #ids + 1], body, 30, function(_, err)
      counts[err and err.code or "ok"] = counts[err and err.code or "ok"] + 1
    end)
    assert(nodes.world:run(1 / rate))
  end
  return counts
end

local function limit_links(nodes, bytes_a_second)
  for _, id in ipairs(nodes.ids) do
    nodes.world:uplink(id, 0, bytes_a_second)
  end
end

describe("lin_kv.lua", function()
  it("serves its steady load again right after a burst", function()
    local nodes = start(25)
    limit_links(nodes, 3e6)
    load(nodes, nodes.ids, 60, 2, 10000)
    load(nodes, nodes.ids, 400, 2, 10000)
    load(nodes, nodes.ids, 60, 3, 10000)
    local counts = load(nodes, nodes.ids, 60, 2, 10000)
    nodes:run(1)
    assert.equal(120, counts.ok)
    assert(#nodes:file("n0", "raft.log") < 10e6)
  end)

  it("keeps most of its capacity at ten times that load, and refuses the rest", function()
    local nodes = start(5)
    limit_links(nodes, 500000) -- about 100 writes a second
    load(nodes, nodes.ids, 1000, 6, 2000)
    local counts = load(nodes, nodes.ids, 1000, 4, 2000)
    nodes:run(2)
    assert(counts.ok >= 320 and counts.ok + counts[11] >= 3950,
      ("%d succeed, %d are refused"):format(counts.ok, counts[11]))
  end)

  for _, id in ipairs({ "n0", "n2" }) do
    it("recovers from a pause of 20 s at " .. id, function()
      local nodes = start(50)
      limit_links(nodes, 400000)
      nodes:pause(id)
      load(nodes, nodes.ids, 50, 20, 1000)
      nodes:resume(id)
      load(nodes, nodes.ids, 50, 8, 1000)
      local counts = load(nodes, nodes.ids, 50, 2, 1000)
      nodes:run(1)
      assert.equal(100, counts.ok)
    end)
  end

  it("gives large values the time that they need on their links", function()
    local nodes = start(50)
    limit_links(nodes, 600000)
    load(nodes, { "n1" }, 1, 4, 150000)
    local counts = load(nodes, { "n1" }, 1, 15, 150000)
    nodes:run(3)
    assert.equal(15, counts.ok)
  end)

  it("brings a far follower up to date with one snapshot, and logs that", function()
    local nodes = start(1)
    for _, id in ipairs({ "n0", "n1" }) do
      nodes.world:link_latency(id, "n2", 0.05)
      nodes.world:link_latency("n2", id, 0.05)
    end
    nodes:kill("n2")
    load(nodes, { "n0" }, 100, 8, 10000, 500)
    nodes:start("n2")
    load(nodes, { "n0" }, 100, 3, 10000, 500)
    assert(nodes:ask("n2", { type = "read", key = 1 }))
    assert.equal(1, select(2, nodes:log("n2"):gsub("installs a snapshot", "")))
    assert.matches("leads in term 1.*n2 does not answer.*n2 has caught up", nodes:log("n0"))
  end)

  -- The share of operations that the register has answered, be it with "no".
  local function answered(arguments, options)
    local run, count = bench.valid(SCRIPT .. arguments, options), 0
    for _, op in ipairs(run.history) do
      count = count + ((op.outcome == "ok" or op.error and (op.error.code or 0) >= 20) and 1 or 0)
    end
    return count / #run.history, run
  end

  it("answers most operations when a sync takes 250 ms", function()
    assert(answered(" durable=true", "--node-count 3 --rate 20 --time-limit 30 --concurrency 2n "
      .. "--latency 5 --sync-time 250 --faults kill:n0@5-6") > 0.8)
  end)

  it("answers most operations when a round trip takes 600 ms, and has measures", function()
    for _, arguments in ipairs({ "", " election=3" }) do
      local share, run = answered(arguments,
        "--node-count 5 --latency 300 --rate 5 --concurrency 10 --time-limit 30")
      assert(share > 0.85, share)
      for _, name in ipairs({ "raft role", "raft term", "raft commit", "raft lag of n4" }) do
        assert(run.results.measures[name], name)
      end
    end
  end)

  it("logs longer time-outs, and names the parameters when rounds take even longer", function()
    local nodes = start(300)
    nodes:run(3)
    assert.matches("takes 0.6 s, so `election` is 2.4 s and `deadline` 3.6 s", nodes:log("n0"))
    nodes = start(3000)
    nodes:run(40)
    assert.matches("raise `election` and `deadline` to 24 s", nodes:log("n0"))
    nodes = start(3000, { args = { election = 24, deadline = 24 } })
    nodes:run(20)
    assert(nodes:ask("n1", { type = "write", key = 1, value = 1 }, 30))
  end)
end)
