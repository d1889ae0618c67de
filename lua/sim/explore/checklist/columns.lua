--- The columns of the checklist: the everyday faults, and the errors of disks on request.

local lifecycle = require "sim.nemesis.lifecycle"
local lists = require "sim.base.lists"
local triggers = require "sim.nemesis.triggers"

--- One run of a column.
---@class sim.ColumnRun
---@field fault string
---@field seconds_each number? that its window lasts for each node of the role
---@field is_long boolean? it outlasts the usual time-outs
---@field start number? seconds, if not the usual time
---@field reads_disks boolean? it strikes all nodes of the role, which are then restarted
---@field file string? the pattern of the files whose syncs it strikes

---@class sim.Column
---@field name string its heading
---@field runs sim.ColumnRun[]|fun(role: sim.RoleTraits): sim.ColumnRun[]
---@field applies? fun(role: sim.RoleTraits): boolean default: to all that the fault may strike

---@param fault string
---@return sim.ColumnRun[]
local function brief_and_long(fault)
  return { { fault = fault }, { fault = fault, is_long = true } }
end

---@type sim.Column[]
return {
  { name = "restart", runs = { { fault = "kill" } } },
  { name = "long outage", runs = { { fault = "kill", is_long = true } } },
  -- Many programs sync once a second, so the two failures come at different points of that cycle.
  { name = "power",
    runs = { { fault = "power", start = 2.5 }, { fault = "power", is_long = true } } },
  { name = "cut off", runs = brief_and_long("partition"),
    applies = function(role) return role.has_traffic end },
  { name = "pause", runs = brief_and_long("pause") },
  { name = "reset", runs = brief_and_long("reset"),
    applies = function(role) return role.has_connections end },
  -- Both grant the whole grace period. In the first, a node restarts as soon as it has ended.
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
