--- Finds out how much memory the machine can give this process.

local system = require "sim.base.system"

local SHARE = 0.9 -- the share of the available memory that a run may use
-- We assume that at least this many bytes are free, so that small runs are not refused on a machine
-- that is nearly full. The operating system then decides whether they can run.
local SMALLEST = 512 << 20

local free_memory = {}

-- Returns the smallest memory limit of this process's cgroup and its ancestors, in bytes.
---@param read fun(path: string): string?
---@return number
local function group_limit(read)
  local group = (read("/proc/self/cgroup") or ""):match("0::(/[^\n]*)") or "/"
  local least = tonumber(read("/sys/fs/cgroup/memory/memory.limit_in_bytes") or "") or math.huge
  while group do
    least = math.min(least, tonumber(read("/sys/fs/cgroup" .. group .. "/memory.max") or "")
      or math.huge)
    group = group:match("^(.*)/")
  end
  return least
end

--- Returns how many bytes this process can allocate, or nil if the system does not say.
---@param read? fun(path: string): string? reads a file; for tests
---@return integer?
function free_memory.available(read)
  read = read or system.read
  local info = read("/proc/meminfo") or ""
  local free_kb = tonumber(info:match("MemAvailable: *(%d+)"))
  if not free_kb then
    return nil
  end
  free_kb = free_kb + (tonumber(info:match("SwapFree: *(%d+)")) or 0)
  return math.floor(math.min(math.max(free_kb * 1024, SMALLEST), group_limit(read)))
end

--- Returns how many bytes a run may use, or nil if the system does not say.
---@return integer?
function free_memory.for_run()
  local bytes = free_memory.available()
  return bytes and math.floor(SHARE * bytes)
end

return free_memory
