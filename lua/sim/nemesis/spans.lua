--- Lists the faults of a run in the form that a workload gets: which fault affected which nodes,
--- and when. sim.workloads.fields describes the fields, under `fault`.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local partition = require "sim.nemesis.partition"

---@class sim.FaultSpan
---@field fault string
---@field text string
---@field nodes string[]
---@field from_us integer when the fault began, measured from the start of the load
---@field to_us number when it ended; infinite if the nodes never return, or while the fault is
---   still on
---@field is_down boolean true if the nodes cannot reply during the fault
---@field erases_memory boolean? whether the nodes that are down lose their memory
---@field cut sim.Grudge?

---@class sim.FaultSpans
---@field [integer] sim.FaultSpan the faults of a run, in the order in which they began
local Spans = {}
Spans.__index = Spans

--- Returns the nodes that faults keep from replying at a given time.
---@param time_us integer
---@return table<string, integer> # for each such node, the start of the earliest fault that still
---   holds it down
function Spans:down_at(time_us)
  local since = {}
  for _, span in ipairs(self) do
    if span.is_down and span.from_us <= time_us and time_us < span.to_us then
      for _, id in ipairs(span.nodes) do
        since[id] = since[id] or span.from_us
      end
    end
  end
  return since
end

local spans = {}

---@param window sim.Window
---@param ids string[]
---@return string[]
local function nodes_of(window, ids)
  if window.silenced or window.struck then
    return window.silenced or window.struck --[[@as string[] ]]
  elseif faults.traits(window.fault).strikes == "messages" then
    return ids
  end
  local is_cut = {}
  for _, wall in ipairs(partition.walls(window.cut or {}, ids)) do
    for _, side in ipairs({ wall.receivers, wall.senders }) do
      for _, id in ipairs(side) do
        is_cut[id] = true
      end
    end
  end
  return lists.filter(ids, function(id) return is_cut[id] end)
end

--- Lists the faults that a run has had so far. If nodes leave and return during one fault, as with
--- `churn`, each absence gets its own entry.
---@param windows sim.Window[]
---@param ids string[]
---@return sim.FaultSpans
function spans.of(windows, ids)
  local list, places = {}, {}
  local function add(span)
    span.erases_memory = faults.traits(span.fault).erases_memory
    list[#list + 1], places[span] = span, #list
  end
  for _, window in ipairs(windows) do
    for _, absence in ipairs(window.absences or {}) do
      add({ fault = window.fault, text = absence.node .. " away", nodes = { absence.node },
        is_down = true, from_us = window.from_us + absence.from_us,
        to_us = window.from_us + (absence.to_us or math.huge) })
    end
    if not window.absences or window.struck then
      add({ fault = window.fault, text = window.text, cut = window.cut,
        nodes = lists.append({}, nodes_of(window, ids)), is_down = window.silenced ~= nil,
        from_us = window.from_us, to_us = faults.end_us(window) or math.huge })
    end
  end
  table.sort(list, function(a, b)
    return a.from_us < b.from_us or a.from_us == b.from_us and places[a] < places[b]
  end)
  return setmetatable(list, Spans)
end

return spans
