--- A scenario is an editable run: its options, and lists of its faults and operations.
--
-- A seed generates faults and operations during the run, so removing one would change all later
-- ones. A scenario lists them explicitly, for --faults and --load. Each can then be removed alone,
-- and the seed only decides details, such as latencies and the nodes' random numbers.

local description = require "sim.options.description"
local faults = require "sim.nemesis.faults"
local finding = require "sim.verdict.finding"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local sources = require "sim.nemesis.sources"
local value = require "sim.base.value"

---@class sim.TimedFault
---@field name string
---@field kind string? the kind of message that the fault targets
---@field nodes string[]?
---@field others string[]?
---@field turn integer? the number of the --nemesis window whose choice of targets this fault
---   repeats
---@field from_us integer
---@field to_us integer

---@class sim.Scenario
---@field opts sim.Description
---@field faults sim.TimedFault[]? nil if the faults come from the options
---@field load sim.Request[]? nil if the operations come from the options
---@field left_out string[]? kinds of operations that are not generated, if `load` is nil

local scenario = {}

local OPEN_US = 1000000 -- added to a fault that was still active when all faults were ended

--- A copy of a table with some fields changed.
---@generic T: table
---@param t T
---@param changes table
---@return T
local function copy(t, changes)
  local new = {}
  for _, from in ipairs({ t, changes }) do
    for key, field in pairs(from) do
      new[key] = field
    end
  end
  return new
end

scenario.with = copy

--- A scenario with some options changed.
---@param self sim.Scenario
---@param changes sim.Changes
---@return sim.Scenario
function scenario.with_options(self, changes)
  return copy(self, { opts = description.vary(self.opts, changes) })
end

--- Returns a scenario without an option. If the scenario lists its faults, this also removes the
--- options that generated them. Otherwise `--nemesis kill` would imply --disk, even if no kill is
--- left in the list.
---@param self sim.Scenario
---@param name string
---@return sim.Scenario
function scenario.without_option(self, name)
  local changes = { [name] = false }
  return scenario.with_options(self, self.faults and sources.none(changes) or changes)
end

--- A scenario without some kinds of faults.
---@param self sim.Scenario
---@param names string[]
---@return sim.Scenario
function scenario.without(self, names)
  local function stays(fault)
    return not lists.contains(names, fault.name or fault)
  end
  if self.faults then
    return copy(self, { faults = lists.filter(self.faults, stays) })
  end
  local changes = { ["fault-windows"] = false } ---@type sim.Changes
  for _, option in ipairs(sources.options) do
    local rest = lists.filter(self.opts[option], stays)
    changes[option] = #rest > 0 and rest
  end
  return scenario.with_options(self, changes)
end

---@param fault sim.TimedFault
---@return sim.Scheduled
local function scheduled(fault)
  return { name = fault.name, kind = fault.kind, nodes = fault.nodes, others = fault.others,
    turn = not fault.nodes and fault.turn or nil, from = fault.from_us / 1e6,
    to = fault.to_us / 1e6 }
end

--- Returns the description from which a scenario can be run.
---@param self sim.Scenario
---@return sim.Description
function scenario.describe(self)
  local changes = {}
  if self.faults then
    changes = sources.none({ ["nemesis-interval"] = false,
      faults = #self.faults > 0 and lists.map(self.faults, scheduled) })
  end
  if self.load then
    changes = copy(changes, { rate = false, operations = false, ["key-count"] = false,
      ["load-style"] = false, contention = false, ["read-back"] = false, idle = false,
      load = self.load })
  elseif self.left_out then
    changes["leave-out"] = table.concat(lists.append({ self.opts.leave_out }, self.left_out), ",")
  end
  if self.load and self.opts.adversary[1] and not self.faults then
    changes.rate = self.opts.rate -- the adversary derives its timing from the rate
  elseif self.faults and self.load then
    changes["fault-scale"] = false
  end
  return description.vary(self.opts, changes)
end

--- When a problem ended a run early, in microseconds; nil if none did.
---@param run sim.Run
---@return integer?
function scenario.end_us(run)
  local fatal = finding.fatal(run.findings)
  return fatal and fatal.time // 1000
end

-- When the nemesis ended all faults.
local function healed_us(run)
  local last_us = run.opts.time_limit * 1e6
  for _, op in ipairs(run.history) do
    last_us = math.max(last_us, not (op.final or op.probe) and op.complete_us or 0)
  end
  return math.min(last_us, scenario.end_us(run) or last_us)
end

--- The faults that a run had, except for those that began after its load or caught no message.
---@param run sim.Run
---@return sim.TimedFault[]
function scenario.faults_of(run)
  local end_us = healed_us(run)
  local in_time = lists.filter(run.faults, function(window)
    return window.from_us < run.opts.time_limit * 1e6
      and not run.fault_origins[window.number].is_idle
  end)
  return lists.map(in_time, function(window)
    local origin, kind = run.fault_origins[window.number], faults.get(window.fault)
    -- Copy only the node ids, without the name of their group, such as `leader`.
    local nodes = origin.nodes and lists.append({}, origin.nodes)
      or kind.shrink.nodes_of and kind.shrink.nodes_of(window, run.opts.nodes)
    return { name = window.fault, kind = origin.kind, nodes = nodes, others = origin.others,
      turn = kind.strikes ~= "messages" and origin.turn or nil, from_us = window.from_us,
      to_us = math.max(window.to_us, window.from_us + 1)
        + (window.to_us >= end_us and OPEN_US or 0) }
  end)
end

--- The operations of the load of a run.
---@param run sim.Run
---@return sim.Request[]
function scenario.load_of(run)
  return lists.map(run.history, function(op)
    return not (op.final or op.probe) and { time_us = op.invoke_us, worker = op.worker, f = op.f,
      value = op.value } or nil
  end)
end

--- Returns the operations of a run's load, with each value encoded as JSON and decoded again. The
--- values are then the same as --load would read from the printed command.
---@param run sim.Run
---@return sim.Request[]
function scenario.written_load_of(run)
  return lists.map(scenario.load_of(run), function(request)
    if request.value ~= nil then
      request.value = json.decode(value.text(request.value), false, true)
    end
    return request
  end)
end

--- A scenario with other times for its faults and operations.
---@param self sim.Scenario
---@param new_us fun(old_us: integer): integer
---@return sim.Scenario
function scenario.with_times(self, new_us)
  return copy(self, {
    faults = self.faults and lists.map(self.faults, function(fault)
      local from_us = new_us(fault.from_us)
      return copy(fault, { from_us = from_us, to_us = math.max(new_us(fault.to_us), from_us + 1) })
    end),
    load = self.load and lists.map(self.load, function(request)
      return copy(request, { time_us = new_us(request.time_us) })
    end),
  })
end

-- Renames the nodes of the faults that begin at `from_us` or later. `new_id` returns nil for a
-- removed node. A fault that loses all its targets is dropped.
local function rename_faults(list, new_id, from_us)
  return lists.map(list, function(fault)
    if fault.from_us < from_us or not fault.nodes then
      return fault
    end
    local nodes = lists.map(fault.nodes, new_id)
    local others = fault.others and lists.map(fault.others, new_id)
    if nodes[1] and (not others or others[1]) then
      return copy(fault, { nodes = nodes, others = others })
    end
  end)
end

--- Returns the value of --faults for a cluster that keeps only its first `count` nodes.
---@param list sim.Scheduled[]
---@param nodes string[]
---@param count integer the number of nodes that stay
---@return sim.Scheduled[]? nil if no fault is left
function scenario.faults_among(list, nodes, count)
  local gone = table.move(nodes, count + 1, #nodes, 1, {})
  local function staying(ids)
    local rest = lists.filter(ids or {}, function(id) return not lists.contains(gone, id) end)
    return ids and #rest < #ids and rest or ids
  end
  local left = lists.map(list, function(fault)
    local own, others = staying(fault.nodes), staying(fault.others)
    if (not own or next(own)) and (not others or next(others)) then
      return copy(fault, { nodes = own, others = others })
    end
  end)
  return left[1] and left or nil
end

--- A scenario in which two nodes change places in all faults and operations from a time on.
---@param self sim.Scenario a scenario with explicit faults
---@param nodes string[]
---@param a integer the index of one node in `nodes`
---@param b integer
---@param from_us integer
---@return sim.Scenario
function scenario.swap(self, nodes, a, b, from_us)
  local ids, shifts = { [nodes[a]] = nodes[b], [nodes[b]] = nodes[a] }, { [a] = b - a, [b] = a - b }
  return copy(self, {
    faults = rename_faults(self.faults, function(id) return ids[id] or id end, from_us),
    load = self.load and lists.map(self.load, function(request)
      local shift = request.time_us >= from_us and shifts[request.worker % #nodes + 1]
      return shift and copy(request, { worker = request.worker + shift }) or request
    end),
  })
end

--- Returns a scenario without the last node. That node's clients talk to the first node instead.
---@param self sim.Scenario
---@param nodes string[]
---@return sim.Scenario
function scenario.without_last(self, nodes)
  local count = #nodes - 1
  local new = scenario.with_options(self, self.opts.given["node-count"]
    and { ["node-count"] = count } or { nodes = table.move(nodes, 1, count, 1, {}) })
  new.faults = self.faults and rename_faults(self.faults, function(id)
    return id ~= nodes[#nodes] and id or nil
  end, 0)
  new.load = self.load and lists.map(self.load, function(request)
    return copy(request,
      { worker = request.worker // #nodes * count + request.worker % #nodes % count })
  end)
  return new
end

return scenario
