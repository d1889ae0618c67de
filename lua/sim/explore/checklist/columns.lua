--- The columns of the checklist: the common faults, and the disk errors that --also can add.

local lifecycle = require "sim.nemesis.lifecycle"
local lists = require "sim.base.lists"
local triggers = require "sim.nemesis.triggers"

--- One of the runs that test a column's fault, such as the brief pause or the long pause.
---@class sim.ColumnRun
---@field fault string
---@field seconds_each number? the fault lasts this many seconds for each node of the role
---@field is_long boolean? whether the fault outlasts the usual time-outs
---@field start number? when the fault begins, in seconds, if not at the usual time
---@field reads_disks boolean? the fault affects all nodes of the role, which are then restarted so
---   that they read their disks
---@field file string? a pattern for the files whose syncs fail

---@class sim.Column
---@field name string the heading of the column
---@field runs sim.ColumnRun[]|fun(role: sim.RoleTraits): sim.ColumnRun[]
---@field applies? fun(role: sim.RoleTraits): boolean whether a role is tested in this column; by
---   default, every role that the fault may target is

---@param fault string
---@return sim.ColumnRun[]
local function brief_and_long(fault)
  return { { fault = fault }, { fault = fault, is_long = true } }
end

---@type sim.Column[]
return {
  { name = "restart", runs = { { fault = "kill" } } },
  { name = "long outage", runs = { { fault = "kill", is_long = true } } },
  -- Many programs sync once a second. So the brief power failure begins at 2.5 s, half a cycle
  -- later than the long one.
  { name = "power",
    runs = { { fault = "power", start = 2.5 }, { fault = "power", is_long = true } } },
  { name = "cut off", runs = brief_and_long("partition"),
    applies = function(role) return role.has_traffic end },
  { name = "pause", runs = brief_and_long("pause") },
  { name = "reset", runs = brief_and_long("reset"),
    applies = function(role) return role.has_connections end },
  -- Both runs give the server its whole grace period after SIGTERM. In the first run, a node
  -- restarts as soon as it has exited.
  { name = "term", runs = {
    { fault = "rolling-term", seconds_each = lifecycle.GRACE + triggers.ROLLING_GAP },
    { fault = "term", is_long = true } } },
  { name = "failed sync", runs = function(role)
    return lists.map(role.synced_files or {}, function(file)
      return { fault = "disk-error", file = file, is_long = true, reads_disks = true }
    end)
  end },
  { name = "full disk", runs = { { fault = "full-disk", is_long = true, reads_disks = true } },
    applies = function(role) return (role.synced_files or {})[1] ~= nil end },
}
