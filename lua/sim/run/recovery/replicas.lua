--- Compares the objects that the library replicates, by looking into the nodes. So it needs nothing
--- from the workload, and sends no message.
---
--- Nodes that agree cost one look. Otherwise the run goes on until they agree, or until the object
--- has not changed on any node for so long that nothing can be on its way. An object that the
--- script only stores may be a shard or a cache, so it is compared only under --converge.

local convergence = require "sim.checkers.convergence"
local ending = require "sim.diagnosis.ending"
local extension = require "sim.base.extension"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local timers = require "sim.run.recovery.timers"
local timing = require "sim.record.timing"
local value = require "sim.base.value"
local warnings = require "sim.base.warnings"

--- What one node says about one object; see hearsay.internal.inspection.
---@class sim.ReplicaSummary
---@field name string
---@field window number? set if the library shares the object: the seconds between its messages
---@field summary string its value, which may be a view that depends on the node
---@field version string its state. Nodes agree if either of the two is equal

---@class sim.ReplicaItems
---@field noun string what an item is called
---@field items any[][] {name, value} pairs; nodes may differ in an item without a value
---@field is_own true? true unless the object is one of the library's collections
---@field neighbours string[]? the nodes to which this node sends the object; default: all

--- An object in which the nodes differ.
---@class sim.ReplicaDifference
---@field place integer its place in the nodes' lists
---@field name string
---@field window number?
---@field versions string its versions on all nodes

local replicas = {}

local SAMPLE = 25 -- nodes of a large cluster that are compared
local MIN_HOLD, WINDOWS = 60, 40 -- a difference must last this many seconds, and this many windows
local MIN_WORK = 200000 -- the wait may cost this much, or twice the work of the run

local NEVER_SHARED = 'The script stores "%s", but does not give it to gossip.start. If the '
  .. "nodes are meant to differ, leave out --converge."
local OWN_CLASS = "The result of `merge` must not depend on the order of the states. Objects "
  .. "agree if their `state` is equal, or their `value`."

---@param world table
---@param id string
---@param question string
---@return table[]?
local function ask(world, id, question)
  local answer = world:ask_library(id, question)
  return answer and json.decode(answer)
end

--- Whether a script has any object that this module can compare.
---@param world table
---@param id string
---@return boolean
function replicas.exist(world, id)
  return (ask(world, id, "summaries") or {})[1] ~= nil
end

--- Returns the name of an object that only --converge would compare, if the workload's reads do not
--- show the nodes' data either.
---@param run sim.Run a run whose world is open
---@return string?
function replicas.unshared(run)
  if run.rules.final or run.rules.contents or not run.opts.nodes[2] then
    return nil
  end
  local found = lists.find(ask(run.world, run.opts.nodes[1], "summaries") or {}, function(object)
    return not object.window
  end)
  return found and found.name
end

---@param run sim.Driver
---@return string[]
local function sample_of(run)
  local nodes, sample = run.opts.nodes, {}
  for at = 1, math.min(SAMPLE, #nodes) do
    sample[at] = nodes[(at - 1) * #nodes // math.min(SAMPLE, #nodes) + 1]
  end
  return sample
end

-- Returns the objects in which the nodes differ. Returns nil if the nodes cannot be compared.
---@param run sim.Driver
---@return sim.ReplicaDifference[]?
local function look(run)
  local ids, answers = sample_of(run), {}
  for at, id in ipairs(ids) do
    answers[at] = ask(run.world, id, "summaries") --[[@as sim.ReplicaSummary[]?]]
    if not answers[at] then
      return nil
    end
  end
  local differences = {}
  for place, first in ipairs(answers[1]) do
    local alike = lists.map(answers, function(answer)
      return answer[place] and answer[place].name == first.name and answer[place] or nil
    end)
    local is_compared = #alike == #ids
      and (first.window or run.opts.converge and not run.rules.contents)
    local function differ_in(field)
      return lists.find(alike, function(one) return one[field] ~= first[field] end)
    end
    if is_compared and differ_in("summary") and differ_in("version") then
      table.insert(differences, { place = place, name = first.name, window = first.window,
        versions = table.concat(lists.map(alike, function(one) return one.version end), "\n") })
    end
  end
  return differences
end

-- Returns the pace of the wait for nodes that differ. A difference is final once it has held for
-- long enough, which is also longer than the firings of the nodes' timers.
---@param run sim.Driver
---@param on_final fun(difference: sim.ReplicaDifference)
---@return sim.Pace
local function until_final(run, on_final)
  local world, began_us, since_us = run.world, run:time_us(), {}
  local max_work = world:node_work() + math.max(MIN_WORK, 2 * world:node_work())
  local timer = timers.longest_of(run, timers.MAX_AWAITED) -- the window of a script's own gossip
  local for_nodes = math.max(MIN_HOLD, 2 * timing.outage(run), run.opts.recovery or 0,
    timers.FIRINGS * timer)
  return function(round)
    if not (round.replicas or {})[1] then
      return "answered"
    end
    local now_us, may_settle = run:time_us(), false
    for _, difference in ipairs(round.replicas) do
      local key = difference.place .. " " .. difference.versions
      local hold_us = 1e6 * math.max(for_nodes, WINDOWS * (difference.window or timer))
      since_us[key] = since_us[key] or now_us
      if now_us - since_us[key] >= hold_us then
        on_final(difference)
        return "steady"
      end
      may_settle = may_settle or since_us[key] - began_us <= hold_us
    end
    if not may_settle or world:node_work() >= max_work then
      return may_settle and "bound" or "deadline"
    end
    return { seconds = math.max(0.5, (now_us - began_us) / 2e6), max_work = max_work }
  end
end

-- Whether each node's messages can reach all the others. A script may choose neighbours that divide
-- the cluster into shards.
---@param ids string[]
---@param by_node table<string, sim.ReplicaItems>
---@return boolean
local function is_connected(ids, by_node)
  local forward, backward = {}, {}
  for _, id in ipairs(ids) do
    for _, neighbour in ipairs(by_node[id].neighbours or { ids[1] }) do
      lists.add(forward, id, neighbour)
      lists.add(backward, neighbour, id)
    end
    if not by_node[id].neighbours then
      lists.add(forward, ids[1], id)
      lists.add(backward, id, ids[1])
    end
  end
  return not lists.find({ forward, backward }, function(links)
    local reached, is_reached = { ids[1] }, { [ids[1]] = true }
    for _, id in ipairs(reached) do
      for _, other in ipairs(links[id] or {}) do
        lists.append(reached, { not is_reached[other] and other or nil })
        is_reached[other] = true
      end
    end
    return #reached < #ids
  end)
end

-- Returns the nodes' items in the form of sim.checkers.convergence, without those that may differ.
---@param ids string[]
---@param by_node table<string, sim.ReplicaItems>
---@return sim.Contents[]
local function contents_of(ids, by_node)
  local may_differ = {}
  for _, id in ipairs(ids) do
    for _, item in ipairs(by_node[id].items) do
      may_differ[value.text(item[1])] = may_differ[value.text(item[1])] or item[2] == nil
    end
  end
  return lists.map(ids, function(id)
    return { node = id, values = lists.filter(by_node[id].items, function(item)
      return not may_differ[value.text(item[1])]
    end) }
  end)
end

-- Records a final difference as an incident.
---@param run sim.Driver
---@param difference sim.ReplicaDifference
---@return string? why # the reason why the difference proves nothing
local function report(run, difference)
  if difference.window and (run.opts.loss or 0) > 0 then
    return "they differ, but --loss may have dropped every repair"
  end
  local by_node = {}
  for _, id in ipairs(run.opts.nodes) do
    by_node[id] = (ask(run.world, id, "items") or {})[difference.place]
    if not by_node[id] then
      return id .. " could not show its objects"
    end
  end
  if not is_connected(run.opts.nodes, by_node) then
    return "the nodes' neighbours do not connect them all"
  end
  local ids, name = sample_of(run), format.clean(difference.name)
  local result = convergence.check(contents_of(ids, by_node), by_node[ids[1]].noun)
  local first = result.different[1]
  if first then
    local node = lists.find(ids, function(id)
      return not value.equal(first.shown[id], first.shown[ids[1]])
    end)
    local is_silent = not difference.window and run.world:counts().servers.sent == 0
    incidents.add(run, { kind = "replicas differ", node = node or ids[1],
      summary = (is_silent and 'the nodes differ in "%s", which is stored but never shared'
        or 'the replicas of "%s" differ in the end'):format(name),
      text = convergence.describe(result, first),
      advice = not difference.window and NEVER_SHARED:format(name)
        or by_node[ids[1]].is_own and OWN_CLASS or nil })
  end
  return nil
end

---@param run sim.Driver
---@param has_failed fun(): boolean
---@return string? why # the reason why there is no answer
local function wait_and_report(run, has_failed)
  local pace, final
  local last = loop.run(run, { look = function(round)
    round.replicas = look(run)
    return not (round.replicas or {})[1]
  end }, function(round, previous)
    if not previous and (round.is_good or has_failed()) then
      return "answered"
    end
    pace = pace or until_final(run, function(difference) final = difference end)
    return pace(round, previous)
  end)
  if not last.replicas then
    return "some node is no running script, or could not show its objects"
  elseif last.ending == "bound" then
    return "the nodes are too busy to wait until they are quiet"
  elseif last.ending == "deadline" then
    return ('the nodes keep changing "%s" without any client'):format(last.replicas[1].name)
  end
  return final and report(run, final)
end

--- Compares the objects, if the run has any, and records an incident if they differ for good.
---@param run sim.Driver
---@param checked fun(): sim.CheckedWorkload
---@param contents sim.Contents[]? the data that --converge has read
---@return true? has_answer
function replicas.compare(run, checked, contents)
  local function has_failed() -- such a run keeps its time for the wait for late values
    return checked().result["valid?"] == false
      or contents ~= nil and not convergence.check(contents, "")["valid?"]
  end
  local opts = run.opts
  local why ---@type string?
  if run.is_control or not opts.nodes[2] or not (run.world:declarations("shared replica")[1]
    or opts.converge and not run.rules.contents) then
    return nil
  elseif opts.engine.is_script and #ending.live_nodes(run, opts.nodes) == #opts.nodes then
    why = wait_and_report(run, has_failed)
  elseif not extension.is_file(run.workload) and (run.rules.final or contents) then
    return nil -- the workload's own reads compare the nodes
  else
    why = opts.engine.is_script and "nodes that stay down may cut the others apart"
      or "Hearsay looks only into scripts in its sandbox"
  end
  if why then
    warnings.add(run.warnings, "checks off", "whether the replicas agree", nil, why)
  end
  return not why or nil
end

return replicas
