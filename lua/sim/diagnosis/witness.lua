--- Finds the operations of the history that prove a failure. A case is a part of a checker's result
--- that describes one failure, and its witness is the operations that prove it.
---
--- A checker names an operation by its process, together with the index or the time of its start or
--- end. It may also give the operation itself. A case may list these operations under `witness`;
--- otherwise all operations that it names anywhere are its witness.

local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local witness = {}

--- Returns a table that refers to one operation, in the form in which checkers describe a failure.
---@param op sim.Operation
---@return table
function witness.case(op)
  return { op = { process = op.process, time = op.invoke_us * 1000 } }
end

---@class sim.WitnessIndex lookup tables that give the position of an operation in the history
---@field by_event table<integer, integer> the positions, keyed by the event index of the
---   operation's start or end
---@field by_process table<integer, table<integer, integer>> the positions, keyed by process and
---   then by the operation's start or end time

---@param history sim.Operation[]
---@return sim.WitnessIndex
local function index_of(history)
  local by_event, by_process = {}, {}
  for i, op in ipairs(frozen.original(history)) do
    local by_time = by_process[op.process] or {}
    by_process[op.process] = by_time
    by_event[op.invoke_index], by_event[op.complete_index or -1] = i, i
    by_time[op.invoke_us], by_time[op.complete_us or -1] = i, i
  end
  return { by_event = by_event, by_process = by_process }
end

--- Returns a lookup function for a history. It takes a checker's reference to an operation, such as
--- {process = 1, index = 8}, and returns that operation's position in the history, or nil.
---@param history sim.Operation[]
---@return fun(event: table): integer?
function witness.finder(history)
  local index ---@type sim.WitnessIndex? built at the first use, since a valid run has no cases
  return function(event)
    if math.type(event.process) ~= "integer" then
      return nil
    end
    index = index or index_of(history)
    local ns, by_time = event.time or event["invoke-time"], index.by_process[event.process]
    return index.by_event[event.index or event.invoke_index]
      or math.type(ns) == "integer" and by_time and by_time[ns // 1000] or nil
  end
end

--- Returns the positions in the history of the operations that prove a failure, in ascending order.
---@param case any the part of a checker's result that describes the failure
---@param find fun(event: table): integer? the lookup function that witness.finder returns
---@return integer[]
function witness.places(case, find)
  local places = {}
  local function collect(part)
    local place = type(part) == "table" and find(part)
    if place then
      places[place] = true
    elseif type(part) == "table" then
      for _, inner in pairs(type(part.witness) == "table" and part.witness or part) do
        collect(inner)
      end
    end
  end
  collect(case)
  return sorted.keys(places)
end

--- Returns all operations that the result of a run's checker names.
---@param run sim.Run
---@return sim.Operation[]
function witness.operations(run)
  local history = frozen.original(run.history)
  return lists.map(witness.places(run.results.workload, witness.finder(history)), function(place)
    return history[place]
  end)
end

return witness
