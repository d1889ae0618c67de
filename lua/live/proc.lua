--- Reads facts about a process from Linux's /proc. On other systems, the functions return nil.
-- @module live.proc

local system = require "sim.base.system"

local proc = {}

---@param pid integer|string
---@param name string the name of a line in /proc/PID/status
---@return string?
local function field(pid, name)
  return (system.read(("/proc/%s/status"):format(pid)) or ""):match("\n" .. name .. ":%s*(%x+)")
end

--- The resident memory of a process.
---@param pid integer|string
---@return integer? bytes
function proc.memory(pid)
  local kib = math.tointeger(tonumber(field(pid, "VmRSS") or ""))
  return kib and kib * 1024
end

--- The resident memory of a process and its descendants, since a program may be a wrapper script.
---@param pid integer|string
---@return integer? bytes
function proc.tree_memory(pid)
  local bytes = proc.memory(pid)
  local children = system.read(("/proc/%s/task/%s/children"):format(pid, pid)) or ""
  for child in children:gmatch("%d+") do
    bytes = bytes and bytes + (proc.tree_memory(child) or 0)
  end
  return bytes
end

--- Whether SIGUSR1 would kill a process, since it neither catches, blocks nor ignores it.
---@param pid integer
---@return boolean?
function proc.dies_of_usr1(pid)
  local USR1 = 1 << 9 -- signal 10
  for _, name in ipairs({ "SigCgt", "SigBlk", "SigIgn" }) do
    local mask = field(pid, name)
    if not mask then
      return nil
    elseif tonumber(mask:sub(-8), 16) & USR1 ~= 0 then
      return false
    end
  end
  return true
end

return proc
