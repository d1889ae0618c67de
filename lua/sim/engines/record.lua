--- The interface of an engine: what runs the nodes of a cluster.

local retries = require "sim.services.retries"
local services = require "sim.services"

---@class sim.Engine
---@field name string as the records of faults name it
---@field is_virtual boolean it runs in virtual time, so a run has a fingerprint
---@field is_exact boolean a seed surely repeats its run
---@field warning string? about a promise that it cannot keep on this machine
---@field is_script boolean the nodes are Lua states, whose handlers and files can be looked at
---@field is_process boolean the nodes are ordinary commands
---@field is_simulated boolean the network and the services are ours
---@field server sim.ServerFile? the nodes are real servers, which this file describes
---@field parts sim.Engine[]? those of the groups of a mixed cluster
---@field world table its options of hearsay.world.new
---@field launcher fun(): string[] the words in front of a node's command
---@field max_nodes integer?
---@field cost integer of a message, in messages of a script
---@field start_time number seconds that Maelstrom needs to start a node
---@field first_delay number? seconds at most before the first node starts
---@field set_up fun(world: table, opts: table, note: sim.Note): table? prepares a new world. It
--- returns the list of stale answers, see sim.services.stale, or raises a failure
---@field target fun(cluster: table): table what the nemesis strikes in place of the cluster
---@field why_not fun(fault: sim.Fault, opts: sim.Description): string? why it cannot do a fault,
--- and what would help. It is asked only about faults whose records do not name it

local record = {}

local PIPE_TIME = 0.0002 -- seconds, on average; nodes then compete for a key as in Maelstrom

local DEFAULTS = {
  is_virtual = true, is_exact = true, is_script = false, is_process = false, is_simulated = true,
  world = {}, max_nodes = 1000, cost = 8, start_time = 0.005,
  launcher = function() return {} end,
  set_up = function(world, opts, note)
    local is_exact = opts.latency_dist == "exact" and opts.latency > 0 -- or time would stand still
    world:pipe_time(is_exact and 0 or PIPE_TIME)
    if opts.engine and opts.engine.is_process and opts.engine.is_virtual then
      retries.watch_peers(world, note) -- a script is quick enough without that
    end
    return services.add_all(world, opts.seed, note)
  end,
  target = function(cluster) return cluster end,
  why_not = function() return nil end,
}

--- Makes an engine from the fields in which it differs from a program in virtual time.
---@param fields table
---@return sim.Engine
function record.new(fields)
  return setmetatable(fields, { __index = DEFAULTS })
end

return record
