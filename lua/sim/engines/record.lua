--- Defines the interface of an engine. An engine runs the nodes of a cluster.

local retries = require "sim.services.retries"
local services = require "sim.services"

---@class sim.Engine
---@field name string the name by which a fault's `engines` list refers to the engine
---@field is_virtual boolean true if nodes run in virtual time, which gives a run a fingerprint
---@field is_exact boolean true if the same seed is guaranteed to give the same run
---@field warning string? describes a guarantee that the engine cannot give on this machine
---@field is_script boolean true if nodes are Lua states, whose handlers and files we can inspect
---@field is_process boolean true if nodes are operating system processes
---@field is_simulated boolean true if the simulator provides the network and the services
---@field server sim.ServerFile? the server file, if the nodes are real servers
---@field parts sim.Engine[]? in a mixed cluster, the engines of the groups
---@field world table the options that the engine passes to hearsay.world.new
---@field launcher fun(): string[] returns the arguments that go before a node's command
---@field max_nodes integer?
---@field cost integer the relative cost of simulating one message; a Lua script has cost 1
---@field start_time number the seconds that Maelstrom needs to start one node. The nodes' start
---   times are spread out accordingly
---@field first_delay number? the maximum of a random extra delay in starting the first node, in
---   seconds
---@field set_up fun(world: table, opts: table, note: sim.Note): table? adds the services to a new
---   world, or raises a failure. It returns what the stores record; see sim.services
---@field target fun(cluster: table): table returns the object that the nemesis applies faults to
---@field why_not fun(fault: sim.Fault, opts: sim.Description): string? explains why the engine does
---   not support a fault, and what would help. It is called only for unsupported faults

local record = {}

-- The mean time that a message between servers spends in pipes, in seconds. With this delay, nodes
-- race for a key in a key-value service as they do under Maelstrom.
local PIPE_TIME = 0.0002

local DEFAULTS = {
  is_virtual = true, is_exact = true, is_script = false, is_process = false, is_simulated = true,
  world = {}, max_nodes = 1000, cost = 8, start_time = 0.005,
  launcher = function() return {} end,
  set_up = function(world, opts, note)
    -- An exact latency turns the pipe delay off. A latency of zero keeps it, because time would
    -- otherwise never advance.
    local is_exact = opts.latency_dist == "exact" and opts.latency > 0
    world:pipe_time(is_exact and 0 or PIPE_TIME)
    if opts.engine and opts.engine.is_process and opts.engine.is_virtual then
      -- Each message of a program is so slow to simulate that even a few retry loops take minutes.
      retries.watch_peers(world, note)
    end
    return services.add_all(world, opts.seed, note)
  end,
  target = function(cluster) return cluster end,
  why_not = function() return nil end,
}

--- Creates an engine. Omitted fields get the defaults, which describe a program in virtual time.
---@param fields table
---@return sim.Engine
function record.new(fields)
  return setmetatable(fields, { __index = DEFAULTS })
end

return record
