-- #slow
-- A node's work grows with its links and its messages, and not with the size of its cluster. The
-- policy direct and the map are left out, since each of their nodes has a link to every other node.

local broadcast = require "sim.workloads.broadcast"
local clusters = require "sim.run.cluster"
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local topology = require "hearsay.topology"

local sh = shell.open(teardown)

local SAMPLE = 1000 -- the profile misses up to this many instructions of a node

local SCRIPT = [[
local gossip, node = require "hearsay.gossip", require "hearsay"
local function crdt(name)
  local it = require("hearsay.crdt." .. name).new()
  require("hearsay.crdt.gossip").start(it, { window = 0.3 })
  return it
end
local it = %s
node.on("topology", function() return { type = "topology_ok" } end)
node.on("add", function() it:add(1) return { type = "add_ok" } end)
]]

local function ids_of(count)
  local ids = {}
  for i = 1, count do
    ids[i] = "n" .. i - 1
  end
  return ids
end

-- Starts a cluster as `test` does, with the topology message of a random graph.
local function start(script, count, is_large)
  local ids = ids_of(count)
  local cluster = assert(clusters.new({ command = { sh:write("node.lua", script) }, nodes = ids,
    seed = 1, latency = 10, is_large = is_large }))
  cluster.world:profile()
  assert(cluster:init())
  local topology_for = broadcast.setup({ topology = "random:4", nodes = ids, seed = 1 }, cluster)
  assert(cluster:ask_all(topology_for, 5, {}))
  return cluster
end

-- Returns the mean instructions of a node, from init until 3 s after the cluster's only value.
local function work(code, count)
  local cluster = start(SCRIPT:format(code), count, true)
  local world <close> = cluster.world
  cluster:ask("n1", { type = "add" }, 1, nil, function(wrong) assert.is_nil(wrong) end)
  world:run(3)
  local sum = 0
  for _, instructions in pairs(world:profile()) do
    sum = sum + instructions
  end
  return sum / count
end

describe("the work of a node is about the same in a cluster of four times the size, for", function()
  local cases = { "crdt('g_set')", "crdt('pn_counter')",
    "gossip.start { policy = 'hub', topology = 'star' }",
    "gossip.start { policy = 'hub', topology = 'given' }",
    "gossip.start { policy = 'push_pull', topology = 'total' }" }
  for _, policy in ipairs({ "anti_entropy", "batch", "flood", "gossipsub", "hub", "plumtree",
    "push", "rumor" }) do
    table.insert(cases, ("gossip.start { policy = %q, topology = 'random:4' }"):format(policy))
  end
  for _, code in ipairs(cases) do
    it(code, function()
      local small, large = work(code, 40), work(code, 160)
      assert(large < 1.5 * small + SAMPLE, ("%.0f and %.0f"):format(small, large))
    end)
  end
end)

it("a node of a large cluster gets its own list for each use of a graph", function()
  local cluster = start([[
    local gossip, node = require "hearsay.gossip", require "hearsay"
    local first, second = gossip.graph("ring"), gossip.graph("ring")
    node.on("topology", function() return { type = "topology_ok" } end)
    node.on("count", function()
      table.remove(first.neighbours)
      return { type = "count_ok", count = #second.neighbours }
    end)]], 10, true)
  local _ <close> = cluster.world
  assert(cluster:ask_all(function() return { type = "count" } end, 1,
    { count = function(reply) return reply.count ~= 2 and "it has lost a neighbour" end }))
end)

describe("a counter's add", function()
  for _, name in ipairs({ "g_counter", "pn_counter" }) do
    it("costs the same however many replicas have changed a " .. name, function()
      local function instructions(replicas)
        local counter, count = require("hearsay.crdt." .. name).new(), 0
        for _, id in ipairs(ids_of(replicas)) do
          counter:add(id, 1)
        end
        local task = coroutine.create(function() counter:add("n0", 1) end)
        debug.sethook(task, function() count = count + 1 end, "", 1)
        assert(coroutine.resume(task))
        assert.equal(replicas + 1, counter:value())
        return count
      end
      assert.equal(instructions(10), instructions(1000))
    end)
  end
end)

describe("a large cluster has the same graph and the same hops as its real nodes, for", function()
  for _, name in ipairs({ "small-world:4:0.1", "given" }) do
    it(name .. " #full", function()
      local function parts(is_large)
        local cluster = start(([[
          local node, spread = require "hearsay", { values = {}, add = print }
          function spread:set_hops(hops) self.hops = hops end
          function spread:set_centre(centre) self.centre = centre end
          spread.policy_without_star = "batch"
          package.loaded.mine = { start = function() return spread end }
          require("hearsay.gossip").start { policy = "mine", topology = %q }
          node.on("topology", function() return { type = "topology_ok" } end)
          node.on("show", function()
            return { type = "show_ok", part = { spread.hops, spread.neighbours, spread.centre } }
          end)]]):format(name), 301, is_large)
        local _ <close> = cluster.world
        local found = {}
        assert(cluster:ask_all(function() return { type = "show" } end, 1, { show = function(reply)
          table.insert(found, json.encode(reply.part))
        end }))
        table.sort(found)
        return found
      end
      local shared = parts(true)
      assert.equal(301, #shared)
      assert.same(parts(false), shared)
    end)
  end

  it("total", function()
    local nodes = require("hearsay.testing").start([[
      local graph = require("hearsay.gossip").graph("total")
      require("hearsay").on("show", function()
        return { type = "show_ok", neighbours = graph.neighbours }
      end)]], { nodes = 4 })
    assert.same(topology.total(nodes.ids).n2, nodes:ask("n2", { type = "show" }).neighbours)
  end)
end)
