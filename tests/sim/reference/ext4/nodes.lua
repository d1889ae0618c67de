-- Runs player.c as a node under the supervisor.

local clusters = require "sim.run.cluster"
local data_folder = require "sim.run.data_folder"
local options = require "sim.options"

local nodes = {}

local RULES = { F = { "append", "full" }, E = { "sync", "fails" } }

local Node = {}
Node.__index = Node

function nodes.build(path)
  assert(os.execute(("cc -O1 -o %s tests/sim/reference/ext4/player.c"):format(path)))
end

function nodes.start(path)
  local opts = options.describe({ "-w", "echo", "--node-count", "1", "--virtual-time", "--bin",
    path })
  local folder = data_folder.new()
  local cluster = assert(clusters.new(setmetatable(
    { command = folder:command(opts), lenient = true }, { __index = opts })))
  assert(cluster:init())
  return setmetatable({ cluster = cluster, world = cluster.world, folder = folder }, Node)
end

function Node:__close()
  local _ <close> = self.folder
  local _ <close> = self.world
end

--- Returns the results of some calls.
function Node:ask(calls)
  local client, results = self.cluster:client(), nil
  client:request("n0", { type = "play", steps = calls }, 100, function(reply)
    results = reply and reply.results
  end)
  self.world:run(1)
  client:close()
  return assert(results, self.world:log("n0"))
end

--- The same for a whole sequence, which begins without files.
function Node:play(steps)
  local results = ""
  self:ask("clear")
  for calls, verb, is_on in (steps .. " F0"):gmatch("(.-)([FE])([01])") do
    results = results .. self:ask(calls)
    self.world:disk_rule("n0", RULES[verb][1], is_on == "1" and RULES[verb][2] or "works")
  end
  return results
end

--- Returns the files that are left.
function Node:lose_power(leaves_zeros)
  self.world:kill("n0", true, leaves_zeros)
  self.cluster:restart("n0")
  self.world:run(1)
  return self:ask("x")
end

return nodes
