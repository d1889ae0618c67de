--- Finds the operations of the history that prove a failure. A case is a part of a checker's result
--- that describes one failure, and its witness is the operations that prove it.
---
--- A checker names an operation by its process, together with the index or the time of its start or
--- end. It may also give the operation itself. A case may list these operations under `witness`;
--- otherwise all operations that it names anywhere are its witness.

local sorted = require "hearsay.sorted"

local witness = {}

--- Returns a case that names a single operation.
---@param op sim.Operation
---@return table
function witness.case(op)
  return { op = { process = op.process, time = op.invoke_us * 1000 } }
end

--- Returns a function that takes a part of a case, and returns the index in the history of the
--- operation that this part names, or nil.
---@param history sim.Operation[]
---@return fun(event: table): integer?
function witness.finder(history)
  local by_index, by_time = {}, {}
  for i, op in ipairs(history) do
    by_index[op.invoke_index], by_index[op.complete_index or -1] = i, i
    by_time[("%d %d"):format(op.process, op.invoke_us)] = i
    by_time[("%d %d"):format(op.process, op.complete_us or -1)] = i
  end
  return function(event)
    local ns = event.time or event["invoke-time"]
    return math.type(event.process) == "integer" and (by_index[event.index or event.invoke_index]
      or math.type(ns) == "integer" and by_time[("%d %d"):format(event.process, ns // 1000)]) or nil
  end
end

--- Returns the indexes in the history of the operations that prove a case, in ascending order.
---@param case any
---@param find fun(event: table): integer? see witness.finder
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

return witness
