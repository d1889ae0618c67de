--- Finds the nodes that leave their clients' requests of a type without an answer, because the
--- handler returns nothing, while others get one. A typical case is a follower that forwards a
--- request and drops the leader's reply. sim.diagnosis.unanswered has the types that no node
--- answers. That is never a finding, so it changes no mark.

local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local undisturbed = require "sim.diagnosis.undisturbed"
local workloads = require "sim.workloads"

---@class (exact) sim.MuteNodes the nodes at which one handler has left clients without a reply
---@field place string the file and line of the handler, such as "mine.lua:8"
---@field types string[] the types of the requests
---@field nodes string[]
---@field count integer? the number of such requests, if these nodes have answered other requests

---@class (exact) sim.MuteTally the operations of one type at one node
---@field count integer
---@field unanswered integer those that got no answer, not even a faulty answer
---@field undisturbed integer those that timed out while no fault was in effect

local mute_nodes = {}

mute_nodes.schema = schema.list(schema.object({ place = schema.text,
  types = schema.list(schema.text), nodes = schema.list(schema.text) },
  { count = schema.integer }))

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
    local counts = by_type[name][op.node] or { count = 0, unanswered = 0, undisturbed = 0 }
    by_type[name][op.node] = counts
    counts.count = counts.count + 1
    if got_nothing(op) then
      counts.unanswered = counts.unanswered + 1
      counts.undisturbed = counts.undisturbed
        + (undisturbed(run, op.invoke_us, op.complete_us) and 1 or 0)
    end
  end
  return by_type
end

-- Returns the entry for the requests of one type, or nil. It has the nodes that answered none. If
-- there are no such nodes, it has those at which the requests without an answer are exactly as many
-- as the handler's empty returns, and no fault can explain any of them.
---@param run sim.Driver
---@param name string
---@param by_node table<string, sim.MuteTally>
---@return sim.MuteNodes?
local function entry_of(run, name, by_node)
  local mute, partly_mute, count = {}, {}, 0
  for _, id in ipairs(run.opts.nodes) do
    local counts, empty = by_node[id], run.world:empty_returns(id, name)
    if counts and counts.undisturbed > 0 then
      if counts.unanswered == counts.count and empty >= counts.count then
        table.insert(mute, id)
      elseif counts.undisturbed == counts.unanswered and empty == counts.unanswered then
        table.insert(partly_mute, id)
        count = count + empty
      end
    end
  end
  local nodes = mute[1] and mute or partly_mute
  local place = nodes[1] and select(2, run.world:empty_returns(nodes[1], name)) or ""
  return place ~= "" and { place = format.clean(place), types = { name }, nodes = nodes,
    count = not mute[1] and count or nil } or nil
end

-- Returns whether the nodes of `a` are as mute for the types of `b`, or got no such requests.
---@param a sim.MuteNodes
---@param b sim.MuteNodes
---@param by_type table<string, table<string, sim.MuteTally>>
---@return boolean
local function extends_to(a, b, by_type)
  return not lists.find(a.nodes, function(id)
    return not lists.contains(b.nodes, id)
      and lists.find(b.types, function(name) return by_type[name][id] end)
  end)
end

--- Types that share a handler's line share an entry, if one sentence is true of them all.
---@param run sim.Driver a run whose world has not been closed yet, and that has its `unanswered`
---@return sim.MuteNodes[]? # nil if there is no such node
function mute_nodes.read(run)
  local found, by_type = {}, tally(run)
  for _, of in ipairs(run.unanswered or {}) do
    by_type[of.type] = nil
  end
  for _, name in ipairs(sorted.keys(by_type)) do
    local new = entry_of(run, name, by_type[name])
    local same = new and not new.count and lists.find(found, function(old)
      return old.place == new.place and not old.count and extends_to(old, new, by_type)
        and extends_to(new, old, by_type)
    end)
    if new and same then
      table.insert(same.types, name)
      same.nodes = lists.filter(run.opts.nodes, function(id)
        return lists.contains(same.nodes, id) or lists.contains(new.nodes, id)
      end)
    else
      lists.append(found, { new })
    end
  end
  return found[1] and found or nil
end

---@param of sim.MuteNodes
---@return string
function mute_nodes.describe(of)
  return ("%s %s of the %s requests of %s clients. The handler at %s returned nothing for %s.")
    :format(format.nodes(of.nodes),
      of.count and "did not answer " .. format.whole(of.count) or "answered none",
      format.join(lists.map(of.types, format.short), " and "), of.nodes[2] and "their" or "its",
      of.place, of.count == 1 and "it" or "them")
end

return mute_nodes
