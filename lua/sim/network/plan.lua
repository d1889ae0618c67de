--- The one description of a cluster's network: its nodes, their graph, their regions, and the
--- latency of each link. It follows from the user's choices and files, and knows no engine. So a
--- run in any mode, a spec and the console all get the same network.

local failure = require "sim.base.failure"
local graph = require "sim.graph"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local network = require "sim.network"
local sources = require "sim.base.sources"

---@class sim.network.Wanted
---@field nodes string[]
---@field seed integer
---@field latency number the milliseconds of a link for which no file has a latency
---@field topology hearsay.internal.graph.Wanted? the graph of the topology message
---@field network string|table|nil a preset's name, a file, or the table that a file would return
---@field script_file sim.graph.NamedFile? the graph file that the nodes' script has chosen
---@field keeps_latency boolean? true if the latencies in that file must not apply
---@field blame? fun(option: string, why: string): string words the error about "topology" or
---   "network". By default the error names the option of the command line

---@class sim.network.Plan
---@field wanted sim.network.Wanted
---@field topology hearsay.internal.graph.Wanted? the graph of the topology message. That is the
---   script's file if its latencies apply, so that the message suggests the links that have them
---@field net sim.network.Network?
---@field graph sim.graph.Graph? a built-in graph is nil until the first call of Plan:neighbours
---@field max_latency number the mean latency of the slowest link plus any jitter, in milliseconds
---@field has_uneven_links boolean whether there is a network, or links have their own latencies. If
---   so, a message on a slow link does not hold up a message on a fast link
---@field ignores_latencies boolean? true if `keeps_latency` has set the script's latencies aside
local Plan = {}
Plan.__index = Plan

local plan = { Plan = Plan }

-- Calls `fn`, which reads the value of an option. If it fails, the failure names that option.
---@generic T
---@param self sim.network.Plan
---@param option "topology"|"network"
---@param value any
---@param fn fun(): T
---@return T
local function reading(self, option, value, fn)
  local result, why = failure.catch(fn)
  if not result then
    local blame = self.wanted.blame
    sources.reject(type(value) == "string" and graph.path(value) or "")
    failure.raise(blame and blame(option, why)
      or ("--%s %s: %s"):format(option, kinds.quote(value), why), failure.BAD_OPTIONS)
  end
  return result
end

--- The neighbours of each node in the topology message. Raises a failure if the graph cannot be
--- built.
---@return table<string, string[]>
function Plan:neighbours()
  local topology, nodes = assert(self.topology), self.wanted.nodes
  self.graph = self.graph or reading(self, "topology", topology, function()
    local built = graph.build(topology, nodes, self.wanted.seed, self:regions())
    local why = graph.is_file(topology) and graph.why_apart(built.neighbours, nodes)
    failure.need(not why, why)
    return built
  end)
  return self.graph.neighbours
end

--- The region of each node.
---@return table<string, string>? # nil without a network
function Plan:regions()
  return self.net and self.net.region_of
end

--- The links that have a latency of their own.
---@return sim.graph.Edge[]
function Plan:latencies()
  return self.graph and self.graph.latencies or {}
end

--- Gives a world its regions, latencies, loss and bandwidths, once its nodes have been added.
---@param world hearsay.world.world
---@param loss? number overrides the network's own loss
function Plan:apply(world, loss)
  if self.net then
    network.apply(self.net, world, self.wanted.nodes, loss)
  elseif loss then
    world:regions({}, 0, loss)
  end
  local is_listed = {} -- a link has its latency both ways, unless the other way has its own line
  for _, edge in ipairs(self:latencies()) do
    is_listed[edge.from .. "\0" .. edge.to] = true
    world:link_latency(edge.from, edge.to, edge.latency / 1000)
    if not is_listed[edge.to .. "\0" .. edge.from] then
      world:link_latency(edge.to, edge.from, edge.latency / 1000)
    end
  end
end

--- Undoes Plan:apply, so that all links are fast and lose nothing.
---@param world hearsay.world.world
function Plan:lift(world)
  world:regions({}, 0, 0)
  for _, id in ipairs(self.net and self.wanted.nodes or {}) do
    world:uplink(id, 0, 0)
  end
  for _, edge in ipairs(self:latencies()) do
    world:link_latency(edge.from, edge.to, 0)
    world:link_latency(edge.to, edge.from, 0)
  end
end

--- Whether a script's graph file has latencies. A mistake in that file is reported when the nodes
--- get their graph.
---@param file sim.graph.NamedFile
---@param nodes string[]
---@return boolean
function plan.has_latencies(file, nodes)
  local built = file.path and graph.is_edge_list(file.path)
    and failure.catch(graph.build, file.path, nodes, 1)
  return built and built.latencies[1] ~= nil or false
end

-- Returns the path of the script's graph file, if it has latencies and is not the wanted topology
-- already.
---@param wanted sim.network.Wanted
---@return string?
local function file_with_latencies(wanted)
  local file, topology = wanted.script_file, wanted.topology
  if not (file and file.path)
    or type(topology) == "string" and machine.stamp(file.path) == machine.stamp(topology) then
    return nil
  end
  return plan.has_latencies(file, wanted.nodes) and file.path or nil
end

---@param self sim.network.Plan
---@return number milliseconds
local function max_latency_of(self)
  local max = self.wanted.latency
  for _, row in ipairs(self.net and self.net.latencies or {}) do
    max = math.max(max, table.unpack(row))
  end
  for _, edge in ipairs(self:latencies()) do
    max = math.max(max, edge.latency)
  end
  return max + (self.net and self.net.jitter or 0)
end

--- Returns the nodes that the graphs name, for a cluster whose nodes the user has not chosen. The
--- graph of the topology message takes precedence over the script's.
---@param topology hearsay.internal.graph.Wanted?
---@param script sim.graph.OfScript?
---@return string[]? ids # nil if no graph names any nodes
---@return string? source # the file that names them, if it is a file
function plan.nodes(topology, script)
  local own = script and (script.nodes or script.file and script.file.path)
  for _, wanted in ipairs(lists.append({ topology }, { own })) do
    local ids = script and wanted == script.nodes and script.nodes or graph.nodes_in(wanted)
    if ids and ids[1] then
      return ids, type(wanted) == "string" and wanted or nil
    end
  end
  return nil
end

--- Reads the files that the choices name, as they are now. Raises a failure if one is wrong.
---@param wanted sim.network.Wanted
---@return sim.network.Plan
function plan.new(wanted)
  local self = setmetatable({ wanted = wanted, topology = wanted.topology }, Plan)
  self.net = wanted.network and reading(self, "network", wanted.network, function()
    return network.build(wanted.network, wanted.nodes)
  end)
  if self.topology and graph.is_file(self.topology) then
    self:neighbours()
  end
  local path = file_with_latencies(wanted)
  if path and wanted.keeps_latency then
    self.ignores_latencies = true
  elseif path then
    self.topology, self.graph = path, nil
    self:neighbours()
  end
  self.max_latency = max_latency_of(self)
  self.has_uneven_links = (self.net or self:latencies()[1]) ~= nil
  return self
end

return plan
