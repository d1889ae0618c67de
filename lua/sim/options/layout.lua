--- The layout of a run: its network (see sim.network.plan), its groups, and the nodes that its
--- scheduled faults affect. It follows from the options, the files that they name, and the seed.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local file_latencies = require "sim.options.file_latencies"
local groups = require "sim.nemesis.groups"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local mixed = require "sim.options.groups"
local nemesis = require "sim.nemesis"
local plan = require "sim.network.plan"
local workloads = require "sim.workloads"

---@class sim.Layout: sim.network.Plan
---@field opts sim.Description the options to run with, whose `topology` is that of the plan
---@field faults sim.Scheduled[] the faults of --faults, with names such as regions replaced by node
---   ids
---@field groups sim.Group[]? the groups of --mix
---@field group_of table<string, sim.Group>? the group of each node, by id
---@field is_large boolean
local Layout = setmetatable({}, plan.Plan)
Layout.__index = Layout

local layout = {}

--- A cluster with more nodes than this is large. Its scripts share one copy of the node ids and of
--- the topology, and its report shows only some of the nodes.
layout.LARGE = require("hearsay.internal.graph").LARGE

-- Calls `fn`, which reads an option. If `fn` fails, this raises the failure with the option and its
-- text in front, as in "--mix n9:old.lua: ..".
---@generic T
---@param option string
---@param text string
---@param fn fun(): T
---@return T
local function reading(option, text, fn)
  local result, why = failure.catch(fn)
  return failure.need(result, ("--%s %s: %s"):format(option, kinds.quote(text), why),
    failure.BAD_OPTIONS)
end

--- The engine of a node.
---@param id string
---@return sim.Engine
function Layout:engine_of(id)
  return (self.group_of and self.group_of[id] or self).opts.engine
end

--- Returns one node id for each group of --mix whose nodes are Lua scripts inside this process.
--- Without --mix, the whole cluster is one group.
---@return string[]
function Layout:scripts()
  return lists.map(self.groups or { { nodes = self.opts.nodes } }, function(group)
    return self:engine_of(group.nodes[1]).is_script and group.nodes[1] or nil
  end)
end

---@param opts sim.Description
---@return sim.network.Plan
local function plan_of(opts)
  return plan.new({ nodes = opts.nodes, seed = opts.seed, latency = opts.latency,
    topology = opts.topology, network = opts.network, script_file = file_latencies.file(opts),
    keeps_latency = opts.no_file_latencies })
end

--- Reads the files that the options name, as they are now, and finds the nodes of each fault.
--- Raises a failure if something is wrong.
---@param opts sim.Description
---@return sim.Layout
function layout.read(opts)
  local self = setmetatable(plan_of(opts), Layout) --[[@as sim.Layout]]
  if self.topology ~= opts.topology then
    opts = description.vary(opts, { topology = self.topology })
  end
  self.opts, self.faults, self.is_large = opts, {}, #opts.nodes > layout.LARGE
  failure.need(opts.engine.is_simulated or not (self.has_uneven_links or opts.loss),
    "--live: real machines have their own network", failure.BAD_OPTIONS)
  if opts.mix then
    self.group_of, self.groups = {}, reading("mix", tostring(opts.given.mix), function()
      return mixed.of(opts, self.net)
    end)
    for _, group in ipairs(self.groups) do
      for _, id in ipairs(group.nodes) do
        self.group_of[id] = group
      end
    end
  end
  if opts.faults[1] then
    self.faults = reading("faults", tostring(opts.given.faults), function()
      return groups.resolve(opts, self.net, workloads.service_names(opts.workload))
    end)
  end
  for _, name in ipairs(nemesis.names(opts)) do
    local why_not = faults.get(name).why_not
    local why = why_not and why_not(self)
    failure.need(not why, why, failure.BAD_OPTIONS)
  end
  return self
end

return layout
