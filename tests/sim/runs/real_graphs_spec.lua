-- #slow
-- Each form of graph and each policy gives the same neighbours and final values in the simulator
-- and on real processes. The processes do not know that they are tested.

local lists = require "sim.base.lists"
local policies = require "hearsay.gossip.policies"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"
local topology = require "hearsay.topology"
local worlds = require "hearsay.world"

local IDS, VALUES = testing.ids(5), { 1, 2, 3, 4, 5 }
local PATIENCE, STEP = 60, 0.02 -- seconds; only a failing test waits that long

local SCRIPT = [[
local node = require "hearsay"
local spread = require("hearsay.gossip").start { topology = %s, policy = %q, %s }
node.on("topology", function() return { type = "topology_ok" } end)
node.on("add", function(msg) return { type = "add_ok", is_new = spread:add(msg.body.value) } end)
node.on("read", function()
  return { type = "read_ok", values = spread.values, neighbours = spread.neighbours }
end)
]]
local TREE = [[function(ids, random)
  local graph = {}
  random:shuffle(ids)
  for i, id in ipairs(ids) do graph[id] = { ids[i // 2], ids[2 * i], ids[2 * i + 1] } end
  return graph
end]]
local TABLE = '{ a = { "e" }, e = { "b", "c" }, c = { "d" } }'

local FORMS = {
  { "a name", '"star"' }, { "a random name", '"random:2"' }, { "the given one", '"given"' },
  { "a table", TABLE }, { "a function", TREE },
  { "function.lua", text = "return " .. TREE }, { "table.lua", text = "return " .. TABLE },
  { "edges.csv", text = "source,target\nn0,n3\nn3,n1\nn1,n4\nn4,n2\n" },
  { "arrows.txt", text = "n2 -> n0, n1\nn1 -> n3 -> n4\n" },
  { "lists.txt", text = "a: b c\nb: d e\n" },
  { "matrix.txt", text = "0 1 0 0 1\n1 0 1 0 0\n0 1 0 1 0\n0 0 1 0 0\n1 0 0 0 0\n" },
  { "message.json", text = '{"n4": ["n0", "n1"], "n1": ["n2", "n3"]}' },
}

-- Short times; and the policies that may give a value up keep trying.
local OPTIONS = { flood = "", push = "", rumor = "period = 0.05, k = 1000",
  gossipsub = "heartbeat = 0.05, windows = 1000" }

local sh = shell.open(teardown)
for _, form in ipairs(FORMS) do
  if form.text then
    sh:write(form[1], form.text)
    form[2] = ("%q"):format(form[1])
  end
end

-- Returns a function that sends each node a request, and returns the replies by id.
local function client_of(world)
  local replies, count
  world:add("c-test", "client", function(body, src)
    replies[src], count = body, count + 1
    if count == #IDS then
      world:stop()
    end
  end)
  return function(body_for)
    replies, count = {}, 0
    for place, id in ipairs(IDS) do
      local body = body_for(id, place)
      body.msg_id = 1
      world:send("c-test", id, body)
    end
    assert(world:run(PATIENCE))
    return replies
  end
end

-- Gives each node a value. Returns what they read once all have all values, or in the end.
local function final_reads(world, ask_all)
  ask_all(function() return { type = "topology", topology = topology.line(IDS) } end)
  ask_all(function(_, place) return { type = "add", value = VALUES[place] } end)
  local reads
  for _ = 1, PATIENCE / STEP do
    assert(world:run(STEP))
    reads = ask_all(function() return { type = "read" } end)
    if not lists.find(IDS, function(id) return #reads[id].values < #VALUES end) then
      break
    end
  end
  for _, read in pairs(reads) do
    table.sort(read.values)
  end
  return reads
end

local function simulated(script)
  local world <close> = testing.start(script, { nodes = IDS, strict = false }).world
  return final_reads(world, client_of(world))
end

local function real(script)
  local world <close> = worlds.new({ seed = 1, real_time = true })
  for _, id in ipairs(IDS) do
    assert(world:add_node(id,
      { "/usr/bin/env", "-u", "HEARSAY_FACTS", sh.root .. "/node", script }))
  end
  local ask_all = client_of(world)
  ask_all(function(id) return { type = "init", node_id = id, node_ids = IDS } end)
  return final_reads(world, ask_all)
end

-- The short form has each graph and each policy at least once.
for i, form in ipairs(FORMS) do
  for k, policy in ipairs(policies.names) do
    local tag = (i - k) % #policies.names == 0 and "#slow" or "#full"
    it(("%s on %s %s"):format(policy, form[1], tag), function()
      local script = sh:write("node.lua",
        SCRIPT:format(form[2], policy, OPTIONS[policy] or "window = 0.05"))
      local reads = simulated(script)
      for _, id in ipairs(IDS) do
        assert.same(VALUES, reads[id].values)
        assert.is_string(reads[id].neighbours[1])
      end
      assert.same(reads, real(script))
    end)
  end
end
