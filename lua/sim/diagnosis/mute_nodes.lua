--- Finds the nodes that answer none of their clients' requests of a type, because the handler
--- returns nothing there, while other nodes do answer. A typical case is a follower that forwards a
--- request and drops the leader's reply. sim.diagnosis.unanswered has the types that no node
--- answers. That is never a finding, so it changes no mark.

local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local undisturbed = require "sim.diagnosis.undisturbed"
local workloads = require "sim.workloads"

---@class (exact) sim.MuteNodes the nodes at which one handler has left all clients without a reply
---@field place string the file and line of the handler, such as "mine.lua:8"
---@field types string[] the types of the requests
---@field nodes string[]

---@class (exact) sim.MuteTally the operations of one type at one node
---@field count integer
---@field has_reply boolean? true if any of them got an answer, even a faulty answer
---@field is_undisturbed boolean? true if any of them timed out while no fault was in effect

local mute_nodes = {}

mute_nodes.schema = schema.list(schema.object({ place = schema.text,
  types = schema.list(schema.text), nodes = schema.list(schema.text) }))

---@param op sim.Operation
---@return boolean
local function got_nothing(op)
  local cause = op.error and op.error.cause
  return cause ~= nil and (cause.kind == "silent" or cause.kind == "unanswered")
end

---@param run sim.Driver
---@return table<string, table<string, sim.MuteTally>> # by the type of the request, and by node
local function tally(run)
  local by_type, history = {}, frozen.original(run.history)
  for _, op in ipairs(lists.find(history, got_nothing) and history or {}) do
    local name = workloads.message(run.workload, op.f)
    by_type[name] = by_type[name] or {}
    local counts = by_type[name][op.node] or { count = 0 }
    by_type[name][op.node] = counts
    counts.count = counts.count + 1
    if not got_nothing(op) then
      counts.has_reply = true
    elseif undisturbed(run, op.invoke_us, op.complete_us) then
      counts.is_undisturbed = true
    end
  end
  return by_type
end

--- Types that share a handler's line and their nodes share an entry.
---@param run sim.Driver a run whose world has not been closed yet, and that has its `unanswered`
---@return sim.MuteNodes[]? # nil if there is no such node
function mute_nodes.read(run)
  local found, by_key, by_type = {}, {}, tally(run)
  for _, of in ipairs(run.unanswered or {}) do
    by_type[of.type] = nil
  end
  for _, name in ipairs(sorted.keys(by_type)) do
    local nodes = lists.filter(run.opts.nodes, function(id)
      local counts = by_type[name][id]
      return counts ~= nil and counts.is_undisturbed == true and not counts.has_reply
        and run.world:empty_returns(id, name) >= counts.count
    end)
    local place = nodes[1] and select(2, run.world:empty_returns(nodes[1], name)) or ""
    if place ~= "" then
      local key = place .. " " .. table.concat(nodes, " ")
      if not by_key[key] then
        by_key[key] = { place = format.clean(place), types = {}, nodes = nodes }
        table.insert(found, by_key[key])
      end
      table.insert(by_key[key].types, name)
    end
  end
  return found[1] and found or nil
end

---@param of sim.MuteNodes
---@return string
function mute_nodes.describe(of)
  return ("%s answered none of the %s requests of %s clients. The handler at %s returned nothing "
    .. "there each time."):format(format.nodes(of.nodes),
    format.join(lists.map(of.types, format.short), " and "), of.nodes[2] and "their" or "its",
    of.place)
end

return mute_nodes
