--- Decides which disk calls fail or hang while disk faults are on. The engines only look up those
--- decisions (core/sim/disk/disk_rules.h).
---
--- A node may give up after a disk error or damaged data: a program exits, or a script raises an
--- error. When the fault has ended, the damage is repaired and the node is restarted. A script that
--- has raised an error keeps running until then, as it would on a real machine.

local files = require "sim.nemesis.files"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local stops = require "sim.nemesis.stops"

---@alias sim.DiskCall "overwrite"|"append"|"truncate"|"sync"|"rename"
---@alias sim.DiskOutcome "hangs"|"fails"|"full"|"watched"

--- Says which disk calls a fault affects while it is on, and what happens to those calls.
---@class sim.DiskRule
---@field calls sim.DiskCall[]
---@field outcome sim.DiskOutcome?
---@field file string? a pattern for the affected files, such as "*.sst"; by default all files
---@field excuses boolean? whether the nodes may exit or raise errors without failing the run
---@field on_call? fun(id: string) a callback that runs after each call with the outcome "watched",
---   and may also run at other times

---@class sim.DiskWindow
---@field cluster table
---@field ids string[]
---@field rule sim.DiskRule
---@field absences sim.Absence[]
---@field package began_us integer
---@field package before table<string, table<string, integer>> the counts of calls when the window
---   began, by node and path
local Window = {}
Window.__index = Window

---@class sim.Disk
---@field cluster table
---@field id string
---@field windows sim.DiskWindow[] the faults that are now on for this disk
---@field blamed sim.DiskWindow? the latest fault that excuses the node if it exits or raises an
---   error
---@field revive function? the function that restarts the node; set while the node is down after
---   giving up
---@field was_damaged boolean?
---@field has_lost_data boolean? whether new-disk has replaced the disk
local Disk = {}
Disk.__index = Disk

local disks = {}

-- If overlapping faults affect the same call, the earliest outcome in this list wins.
local PRECEDENCE = { "hangs", "fails", "full", "watched" }
local RESTART_DELAY = 0.1 -- seconds until a node restarts, if it gives up after the fault has ended

--- Updates the simulated disk after a fault with this rule has begun or ended. Other faults that
--- are still on may decide the outcome of the rule's calls.
---@param rule sim.DiskRule
function Disk:decide(rule)
  for _, call in ipairs(rule.calls) do
    local outcome = lists.find(PRECEDENCE, function(wanted)
      return lists.find(self.windows, function(window)
        local other = window.rule
        return other.outcome == wanted and other.file == rule.file
          and lists.contains(other.calls, call)
      end)
    end)
    self.cluster.world:disk_rule(self.id, call, outcome or "works", rule.file)
  end
end

---@return boolean
function Disk:is_faulty()
  return lists.find(self.windows, function(window) return window.rule.excuses end) ~= nil
end

--- Kills the node if it has exited or raised an error after a disk fault. Returns whether it killed
--- the node.
---@return boolean
function Disk:stop_if_given_up()
  local world, id = self.cluster.world, self.id
  local status = world:disk_status(id)
  if not (self.blamed and status.has_given_up and world:is_running(id)) then
    return false
  end
  local restart, absence = self.blamed:take_away(id,
    status.has_failed and "stopped after an error of its disk" or "refused its damaged data")
  function self.revive()
    local is_repaired = self.was_damaged and world:damage_disk(id, "repair")
    if is_repaired or status.has_failed then
      restart()
    else
      absence.is_final = true
      self.cluster.warn("damaged nodes", id,
        "it stopped, and its damage could not be undone; it stays down, and is not checked")
    end
  end
  return true
end

function Disk:revive_if_healed()
  local revive = self.revive
  if revive and not self:is_faulty() then
    self.revive = nil
    revive()
  end
end

--- Returns when a disk call of the running node last failed; nil if none has since the node
--- started.
---@return integer?
function Disk:failed_us()
  local world, id, last_us = self.cluster.world, self.id, 0
  if not (self.blamed and world:is_running(id) and world:disk_status(id).has_failed) then
    return nil
  end
  for _, call in ipairs({ "overwrite", "append", "sync" }) do
    local failed = lists.append(world:disk_files(id, call, "fails"),
      world:disk_files(id, call, "full"))
    for _, file in ipairs(failed) do
      last_us = math.max(last_us, file.last_us)
    end
  end
  return last_us
end

--- Restarts a node that is still running after one of its disk calls failed.
function Disk:restart()
  local restart = self.blamed:take_away(self.id, "killed, since its disk had failed")
  restart()
end

function Disk:watch()
  local world = self.cluster.world
  world:watch_disk(self.id, function()
    self:watch()
    for _, window in ipairs(self.windows) do
      if window.rule.on_call then
        window.rule.on_call(self.id)
      end
    end
    local runs_on = self.cluster.is_script(self.id) and self:is_faulty()
    if not runs_on and self:stop_if_given_up() then
      world:after(RESTART_DELAY, function() self:revive_if_healed() end)
    end
  end)
end

--- The disk of a node.
---@param cluster table
---@param id string
---@return sim.Disk
function disks.of(cluster, id)
  cluster.disks = cluster.disks or {}
  if not cluster.disks[id] then
    cluster.disks[id] = setmetatable({ cluster = cluster.whole or cluster, id = id, windows = {} },
      Disk)
    cluster.disks[id]:watch()
  end
  return cluster.disks[id]
end

-- Counts, for each file, a node's disk calls that have matched a rule so far, such as its failed
-- syncs. Also returns the paths of those files, in a fixed order.
---@param world table
---@param id string
---@param rule sim.DiskRule
---@return table<string, integer>
---@return string[]
local function count_by_path(world, id, rule)
  local counts, paths = {}, {}
  for _, call in ipairs(rule.calls) do
    for _, file in ipairs(world:disk_files(id, call, rule.outcome, rule.file)) do
      if not counts[file.path] then
        table.insert(paths, file.path)
      end
      counts[file.path] = (counts[file.path] or 0) + file.count
    end
  end
  return counts, paths
end

--- Returns how many disk calls of a node this fault has affected, and the paths of their files.
---@param id string
---@return integer
---@return string[] paths
function Window:count(id)
  local counts, paths = count_by_path(self.cluster.world, id, self.rule)
  local sum, affected = 0, {}
  for _, path in ipairs(paths) do
    local count = counts[path] - (self.before[id][path] or 0)
    if count > 0 then
      sum = sum + count
      table.insert(affected, path)
    end
  end
  return sum, affected
end

--- Kills a node unless it is down, and keeps it down.
---@param id string
---@param text string describes what happened to the node, for the story
---@return fun() restart
---@return sim.Absence
function Window:take_away(id, text)
  local world, restart = self.cluster.world, stops.take_away(self.cluster, id)
  local absence = { node = id, from_us = world:now_us() - self.began_us, text = format.clean(text) }
  table.insert(self.absences, absence)
  return function()
    absence.to_us = world:now_us() - self.began_us
    restart()
  end, absence
end

function Window:close()
  for _, id in ipairs(self.ids) do
    local disk = disks.of(self.cluster, id)
    disk.windows = lists.filter(disk.windows, function(window) return window ~= self end)
    disk:decide(self.rule)
    if not disk:is_faulty() then
      disk:stop_if_given_up()
      disk:revive_if_healed()
    end
  end
end

--- Returns the affected nodes, their downtimes and a counter of effects, in the table that a
--- fault's `begin` returns as its fifth result.
---@param effects? fun(): integer a function that counts the effects; by default it counts the
---   affected disk calls
---@return table
function Window:details(effects)
  local function count_calls()
    local count = 0
    for _, id in ipairs(self.ids) do
      count = count + self:count(id)
    end
    return count
  end
  return { struck = self.ids, absences = self.absences, effects = effects or count_calls }
end

--- Returns the values that a disk fault's `begin` should return. When the fault ends, its
--- description is updated to name the files that it affected.
---@param describe fun(files: string?): string
---@return string, function, nil, nil, table
function Window:results(describe)
  local details = self:details()
  local function finish()
    self:close()
    local paths = {}
    for _, id in ipairs(self.ids) do
      lists.append(paths, select(2, self:count(id)))
    end
    details.text = describe(files.describe(paths) or self.rule.file)
  end
  return describe(self.rule.file), finish, nil, nil, details
end

--- Starts a disk fault on some nodes. The rule applies until the caller closes the returned window.
---@param cluster table
---@param ids string[]
---@param rule sim.DiskRule
---@return sim.DiskWindow
function disks.open(cluster, ids, rule)
  local window = setmetatable({ cluster = cluster, ids = ids, rule = rule, before = {},
    absences = json.array(), began_us = cluster.world:now_us() }, Window)
  for _, id in ipairs(ids) do
    local disk = disks.of(cluster, id)
    window.before[id] = count_by_path(cluster.world, id, rule)
    table.insert(disk.windows, window)
    if rule.excuses then
      disk.blamed = window
    end
    disk:decide(rule)
  end
  return window
end

--- Returns the nodes whose disks a fault affected, so that the shrinker can name them in --faults.
---@param window sim.Window
---@return string[]?
function disks.nodes_of(window)
  return window.struck
end

return disks
