--- Computes statistics for each group of nodes in a --mix cluster, such as its share of successful
--- operations. An entry of `groups` in results.json has these keys:
---
---   name, nodes        what the group runs, and its node ids
---   number             the place of the group's --mix option; 0 for the remaining nodes
---   ok-fraction        the share of the operations at its nodes that succeeded. Planned restarts
---                      of clients do not count
---   answer-ms          the mean duration of the operations that succeeded
---   messages-sent, ..  the messages and bytes that an average node of the group exchanged with
---                      nodes and services; see LOADS
---   reached-fraction   for broadcast and g-set, the share of its nodes that got a value
---   mean-ms            the mean time until they got it
---   measures           the metrics that its nodes recorded; see measures.lua

local histories = require "sim.record.history"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local planned = require "sim.record.planned"
local reads = require "sim.base.reads"
local schema = require "sim.base.schema"

local groups = {}

local LOADS = { "messages-sent", "messages-received", "bytes-sent", "bytes-received" }

---@param run sim.Run
---@param figures table<sim.Group, table>
local function add_operations(run, figures)
  local counts = {}
  local tried = lists.filter(run.history, function(op) return not planned.is_failure(op) end)
  for _, op in ipairs(tried) do
    local group = run.layout.group_of[op.node]
    local count = counts[group] or { all = 0, ok = 0, us = 0 }
    counts[group], count.all = count, count.all + 1
    if op.outcome == "ok" then
      count.ok, count.us = count.ok + 1, count.us + op.complete_us - op.invoke_us
    end
  end
  for group, count in pairs(counts) do
    figures[group]["ok-fraction"] = count.ok / count.all
    figures[group]["answer-ms"] = count.ok > 0 and count.us / count.ok / 1000 or nil
  end
end

-- Uses the final reads to compute the share of values that reached each group. This is the fallback
-- when the values cannot be traced through the messages.
---@param run sim.Run
---@param figures table<sim.Group, table>
local function add_final_reads(run, figures)
  local values, shown, wanted = run.spread["value-count"], {}, {}
  for _, op in ipairs(histories.for_checker(run.history)) do
    local count = values > 0 and op.final and op.outcome == "ok" and reads.count(op)
    if count then
      local group = run.layout.group_of[op.node]
      shown[group] = (shown[group] or 0) + math.min(count, values)
      wanted[group] = (wanted[group] or 0) + values
      figures[group]["reached-fraction"] = shown[group] / wanted[group]
    end
  end
end

---@param run sim.Run
---@param figures table<sim.Group, table>
local function add_loads(run, figures)
  for place, load in ipairs(run.world:traffic().loads) do
    local own = figures[run.layout.group_of[run.opts.nodes[place]]]
    for i, key in ipairs(LOADS) do
      own[key] = (own[key] or 0) + load[i]
    end
  end
  for _, own in pairs(figures) do
    for _, key in ipairs(LOADS) do
      own[key] = own[key] / #own.nodes
    end
  end
end

--- Returns the --mix groups of a run that has ended, each with its statistics.
---@param run sim.Run
---@param reaches table<sim.Group, table>? how the values spread to each group, if they were traced
---@param measured table<integer, table<string, sim.Measure>> the measures, by group number
---@return table[]
function groups.figures(run, reaches, measured)
  local figures = {}
  for _, group in ipairs(run.layout.groups) do
    local own = reaches and reaches[group] or {}
    own.name, own.nodes, own.measures = group.name, json.array(group.nodes), measured[group.number]
    own.number, figures[group] = group.number, own
  end
  add_operations(run, figures)
  add_loads(run, figures)
  if run.spread and not reaches then
    add_final_reads(run, figures)
  end
  return lists.map(run.layout.groups, function(group) return figures[group] end)
end

--- The schema of the groups in a stored run.
groups.schema = schema.list(schema.object({ name = schema.text, nodes = schema.list(schema.text) },
  { measures = measures.schema }, schema.number))

return groups
