--- Triggers decide when a fault stops its nodes: at once, at a disk call, at random or in turn.
--- Each trigger takes a way to stop a node, such as a kill, and returns the `begin` function of a
--- fault. When the fault ends, the nodes restart, except after a `crash`.

local disks = require "sim.nemesis.disks"
local files = require "sim.nemesis.files"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lifecycle = require "sim.nemesis.lifecycle"
local lists = require "sim.base.lists"
local targets = require "sim.nemesis.targets"

local triggers = {
  --- The disk calls at which a fault can stop a node. For example, "write2" is the second write
  --- after the fault begins.
  CALLS = { "write", "write2", "write3", "sync", "sync2", "sync3", "rename" },
  ROLLING_GAP = 2, -- seconds from the restart of one node until the next is stopped
}

local WATCHED = { write = { "overwrite", "append", "truncate" }, sync = { "sync" },
  rename = { "rename" } }
local ORDINALS = { "next", "second", "third" }

local AWAY = 0.1 -- the average share of the nodes that is down under churn
local CHURN_RATE = 0.02 -- the default share of the nodes that leaves each second

---@alias sim.Choose fun(ids: string[], random: table, chosen: string[]?): string[], string

--- Returns a `begin` function that stops the nodes at once.
---@param stop sim.Stop
---@param how? {choose: sim.Choose?, counts: "effects"|"lost_writes"|nil} `choose` picks and
---   describes the nodes, and `counts` is the field of sim.Stopped to report as the effects
---@return sim.Begin
function triggers.at_once(stop, how)
  how = how or {}
  return function(cluster, random, nodes)
    local group, who = (how.choose or targets.chosen_or_drawn)(cluster.nodes, random, nodes)
    local ids = lists.filter(group, function(id)
      return cluster.world:is_running(id) or lifecycle.is_held(cluster, id)
    end)
    if not ids[1] then
      return nil
    end
    local all = lists.map(ids, function(id) return lifecycle.stop(cluster, id, stop) end)
    local details = { effects = function() return lifecycle.sum(all, how.counts or "effects") end }
    local function finish()
      for _, stopped in ipairs(all) do
        stopped:restart()
      end
      if lists.find(all, function(stopped) return stopped.was_forced end) then
        details.ending = ", and had to be killed"
      end
    end
    return ("%s %s%s"):format(who, stop.verb, lifecycle.losses(cluster.world, all)), finish, ids,
      nil, details
  end
end

--- Stops a node right after a write or a rename, or during a sync.
---@param stop sim.Stop
---@return sim.Begin
function triggers.at_disk_call(stop)
  return function(cluster, random, nodes, _, kind)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local counted, file = files.split(assert(kind))
    local call, digit = counted:match("^(%l+)(%d?)$")
    local world, nth, restarts, all = cluster.world, tonumber(digit) or 1, {}, {}
    local window
    local function on_call(id)
      local count, paths = window:count(id)
      if count < nth or not world:is_running(id) then
        return
      end
      local stopped = lifecycle.stop(cluster, id, stop)
      table.insert(all, stopped)
      -- Name the file only if all watched calls used the same one. Otherwise we cannot tell which
      -- file the last call used.
      local name = #paths == 1 and files.describe(paths)
      local damage = stopped.effects > 0 and stop.damage
      table.insert(restarts, (window:take_away(id, ("%s %s a %s%s%s%s"):format(stop.verb,
        call == "sync" and "during" or "after", call, name and " of " .. name or "",
        lifecycle.losses(world, { stopped }), damage and "; " .. damage or ""))))
    end
    window = disks.open(cluster, group,
      { calls = WATCHED[call], file = file, outcome = "watched", on_call = on_call })
    local where = file and ("%s at %s"):format(file, who) or who
    return ("waits for the %s %s of %s"):format(ORDINALS[nth], call, where), function()
      window:close()
      for i, stopped in ipairs(all) do
        restarts[i]()
        stopped:restart()
      end
    end, nil, nil, window:details(function() return lifecycle.sum(all, "effects") end)
  end
end

--- Tracks the nodes that leave and return during one window of churn or of a rolling restart.
---@class sim.Rotation
---@field absences sim.Absence[]
---@field forced string[] the nodes that had to be killed after SIGTERM
---@field is_over boolean
---@field cluster table
---@field stop sim.Stop
---@field began_us integer
---@field away table<string, {stopped: sim.Stopped, absence: sim.Absence}>
local Rotation = {}
Rotation.__index = Rotation

---@param cluster table
---@param stop sim.Stop
---@return sim.Rotation
local function new_rotation(cluster, stop)
  return setmetatable({ cluster = cluster, stop = stop, absences = json.array(), away = {},
    began_us = cluster.world:now_us(), forced = {}, is_over = false }, Rotation)
end

---@param id string
---@param on_down fun()? see lifecycle.stop
function Rotation:leave(id, on_down)
  local absence = { node = id, from_us = self.cluster.world:now_us() - self.began_us,
    text = self.stop.is_graceful and self.stop.verb or nil }
  table.insert(self.absences, absence)
  self.away[id] = { stopped = lifecycle.stop(self.cluster, id, self.stop, on_down),
    absence = absence }
end

---@param id string
function Rotation:come_back(id)
  local away = self.away[id]
  self.away[id] = nil
  if away then
    away.absence.to_us = self.cluster.world:now_us() - self.began_us
    away.stopped:restart()
    if away.stopped.was_forced then
      table.insert(self.forced, id)
    end
  end
end

-- Returns the values that the fault's `begin` should return. The second is a function that ends the
-- fault, and restarts the nodes that are still down.
---@param text string
---@param ids string[]
---@return string, function, nil, nil, table
function Rotation:window(text, ids)
  local function finish()
    self.is_over = true
    for _, id in ipairs(ids) do
      self:come_back(id)
    end
  end
  return text, finish, nil, nil,
    { absences = self.absences, effects = function() return #self.absences end }
end

---@param random hearsay.random.random
---@param mean number
---@return number seconds
local function exponential(random, mean)
  return math.min(1e9, -math.log(1 - random:unit()) * mean)
end

--- Stops nodes at random times, at --churn-rate, and restarts each after a random time.
---@param stop sim.Stop
---@return sim.Begin
function triggers.at_random(stop)
  return function(cluster, random, nodes)
    local world, ids, rotation = cluster.world, nodes or cluster.nodes, new_rotation(cluster, stop)
    local rate = cluster.opts.churn_rate or CHURN_RATE * #ids
    local mean_away = AWAY * #ids / rate
    local function leave(id)
      if not rotation.away[id] and world:is_running(id) then
        rotation:leave(id)
        world:after(exponential(random, mean_away), function() rotation:come_back(id) end)
      end
    end
    local function leave_later()
      world:after(exponential(random, 1 / rate), function()
        if not rotation.is_over then
          leave(ids[random:upto(#ids)])
          leave_later()
        end
      end)
    end
    local late = random:shuffle(lists.append({}, ids))
    for i = 1, math.ceil(AWAY * #ids) do
      leave(late[i])
    end
    leave_later()
    return rotation:window(
      ("%.3g nodes leave each second, for %.3g s on average"):format(rate, mean_away), ids)
  end
end

--- Restarts the nodes one after the other, by default all of them.
---@param stop sim.Stop a graceful stop, with SIGTERM
---@return sim.Begin
function triggers.in_turn(stop)
  return function(cluster, _, nodes)
    local ids, rotation = nodes or cluster.nodes, new_rotation(cluster, stop)
    local function restart_from(place)
      if ids[place] and not rotation.is_over then
        rotation:leave(ids[place], function()
          rotation:come_back(ids[place])
          cluster.world:after(triggers.ROLLING_GAP, function() restart_from(place + 1) end)
        end)
      end
    end
    restart_from(1)
    local who = nodes and (nodes["name"] or table.concat(nodes, ", ")) or "all nodes"
    local text, finish, _, _, details = rotation:window("a rolling restart of " .. who, ids)
    return text, function()
      finish()
      details.is_cut_short, details.ending = #rotation.absences < #ids or nil, ""
      if details.is_cut_short then
        details.ending = (", which reached only %d of %d nodes"):format(#rotation.absences, #ids)
      end
      if rotation.forced[1] then
        details.ending = ("%s; %s had to be killed"):format(details.ending,
          format.nodes(rotation.forced))
      end
    end, nil, nil, details
  end
end

--- Returns the nodes that a fault stopped, so that the shrinker can name them in --faults. If it
--- stopped none, returns the nodes whose disks it watched.
---@param window sim.Window
---@return string[]?
function triggers.nodes_of(window)
  local stopped = lists.map(window.absences or {}, function(absence) return absence.node end)
  return stopped[1] and stopped or window.silenced or window.struck
end

return triggers
