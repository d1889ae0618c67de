--- Finds the operations of the history that a case of a checker names.
---
--- A checker names an operation by its process, and by the index or the time of its beginning or
--- end, or gives the operation itself. A case may list its `witness`; otherwise all operations that
--- it names anywhere are that.

local sorted = require "hearsay.sorted"

local witness = {}

--- The case that names one operation.
---@param op sim.Operation
---@return table
function witness.case(op)
  return { op = { process = op.process, time = op.invoke_us * 1000 } }
end

--- Returns a function from a part of a case to the place in the history of the operation that it
--- names, or to nil.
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

--- The places in the history of the witness of a case, in order.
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
