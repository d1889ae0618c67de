--- The columns of the checklist: the everyday faults, and the errors of disks on request.

local lists = require "sim.base.lists"

--- One run of a column.
---@class sim.ColumnRun
---@field fault string
---@field of_several string? the fault in its place for a role with several nodes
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
  { name = "term",
    runs = { { fault = "term" }, { fault = "term", of_several = "rolling-term",
      is_long = true } } },
  { name = "failed sync", runs = function(role)
    return lists.map(role.synced_files or {}, function(file)
      return { fault = "disk-error", file = file, is_long = true, reads_disks = true }
    end)
  end },
  { name = "full disk", runs = { { fault = "full-disk", is_long = true, reads_disks = true } },
    applies = function(role) return (role.synced_files or {})[1] ~= nil end },
}
