--- The layout of a run: its network, its graph, and the nodes that its scheduled faults affect. The
--- layout follows from the options, the files that they name, and the seed.

local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local graph = require "sim.graph"
local groups = require "sim.nemesis.groups"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local mixed = require "sim.options.groups"
local nemesis = require "sim.nemesis"
local network = require "sim.network"
local sources = require "sim.base.sources"
local workloads = require "sim.workloads"

---@class sim.Layout
---@field opts sim.Description
---@field net sim.network.Network?
---@field graph sim.graph.Graph? the topology. A graph file is read at once, whereas a built-in
---   graph is nil until the first call of Layout:neighbours
---@field faults sim.Scheduled[] the faults of --faults, with names such as regions replaced by node
---   ids
---@field groups sim.Group[]? the groups of --mix
---@field group_of table<string, sim.Group>? the group of each node, by id
---@field max_latency number the mean latency of the slowest link plus any jitter, in milliseconds
---@field is_large boolean
---@field has_uneven_links boolean whether the run has --network or per-link latencies. If so, a
---   message on a slow link does not hold up a message on a fast link
local Layout = {}
Layout.__index = Layout

local layout = {}

--- A cluster with more nodes than this is large. Its scripts share one copy of the node ids and of
--- the topology, and its report shows only some of the nodes.
layout.LARGE = require("hearsay.internal.graph").LARGE

-- Calls `fn` on the value of an option. If `fn` fails, this raises the failure with the option and
-- its value in front, as in "--topology ring.lua: ..".
---@generic T
---@param option string
---@param text string
---@param fn fun(text: string, ...): T
---@param ... any
---@return T
local function reading(option, text, fn, ...)
  local result, why = failure.catch(fn, text, ...)
  if not result then
    sources.reject(text)
    failure.raise(("--%s %s: %s"):format(option, kinds.quote(text), why), failure.BAD_OPTIONS)
  end
  return result
end

--- The neighbours of each node. Raises a failure if the graph cannot be built.
---@return table<string, string[]>
function Layout:neighbours()
  local opts = self.opts
  self.graph = self.graph or reading("topology", opts.topology, function(name)
    local built = graph.build(name, opts.nodes, opts.seed, self.net and self.net.region_of)
    local why = graph.is_file(name) and graph.why_apart(built.neighbours, opts.nodes)
    failure.need(not why, why)
    return built
  end)
  return self.graph.neighbours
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

---@param self sim.Layout
---@return number milliseconds
local function max_latency_of(self)
  local max = self.opts.latency
  for _, row in ipairs(self.net and self.net.latencies or {}) do
    max = math.max(max, table.unpack(row))
  end
  for _, edge in ipairs(self.graph and self.graph.latencies or {}) do
    max = math.max(max, edge.latency)
  end
  return max + (self.net and self.net.jitter or 0)
end

--- Reads the files that the options name, as they are now, and finds the nodes of each fault.
--- Raises a failure if something is wrong.
---@param opts sim.Description
---@return sim.Layout
function layout.read(opts)
  local self = setmetatable({ opts = opts, faults = {}, is_large = #opts.nodes > layout.LARGE },
    Layout)
  if opts.network then
    self.net = reading("network", opts.network, network.build, opts.nodes)
  end
  if graph.is_file(opts.topology) then
    self:neighbours()
  end
  self.max_latency = max_latency_of(self)
  self.has_uneven_links = (self.net or self.graph and self.graph.latencies[1]) ~= nil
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
