--- Explains a run that needs more memory than the machine has.
--
-- Memory runs out in two ways. Under `ulimit -v`, an allocation fails and Lua raises an error.
-- Otherwise Linux grants every allocation and later kills the process, so a watchdog ends the
-- process with a message just before that happens.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local limits = require "sim.options.limits"
local machine = require "hearsay.machine"
local system = require "sim.base.system"

local SHARE = 0.9 -- the share of the available memory that a run may use
-- We assume that at least this many bytes are free, so that small runs are not refused on a machine
-- that is nearly full. The operating system then decides whether they can run.
local SMALLEST = 512 << 20
-- The bytes that a node of a Lua script needs at least. The estimate is low on purpose, so that
-- only runs that are certainly too large are refused.
local NODE_BYTES = 80000

local memory = {}

-- Returns the smallest memory limit of this process's cgroup and its ancestors, in bytes.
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
function memory.available(read)
  read = read or system.read
  local info = read("/proc/meminfo") or ""
  local free_kb = tonumber(info:match("MemAvailable: *(%d+)"))
  if not free_kb then
    return nil
  end
  free_kb = free_kb + (tonumber(info:match("SwapFree: *(%d+)")) or 0)
  return math.floor(math.min(math.max(free_kb * 1024, SMALLEST), group_limit(read)))
end

--- Returns why the nodes of a run cannot fit in memory, or nil if they may fit.
---@param run sim.Description
---@param bytes integer the available memory
---@return string?
function memory.why_too_large(run, bytes)
  local is_script = run.engine and run.engine.is_script -- --merge has no program
  local needed = is_script and #run.nodes * NODE_BYTES or 0
  if needed <= SHARE * bytes then
    return nil
  end
  return ("%s need at least %.1f GB of memory, and %.1f GB are available; lower --node-count to "
    .. "under %s"):format(format.count(#run.nodes, "node"), needed / 1e9, SHARE * bytes / 1e9,
    format.whole(SHARE * bytes // NODE_BYTES))
end

---@param bytes integer the available memory
---@param needed number
---@param what string
---@return string?
local function why_over(bytes, needed, what)
  return needed > SHARE * bytes and ("%s need at least %.1f GB of memory, and %.1f GB are "
    .. "available; lower --node-count"):format(what, needed / 1e9, SHARE * bytes / 1e9) or nil
end

local function explain(opts, text)
  local has_threads = opts.seeds ~= nil and not opts.several
  return opts.run and text .. ". " .. limits.advice(opts.run, has_threads) or text
end

--- Calls a command's main function, unless the command certainly needs too much memory. If memory
--- runs out later, the error names the options that make the run large.
---@param main fun(opts: table): integer?, string?, integer?
---@param opts sim.CommandLine
---@param needs? fun(opts: table): number, string for a command without a run: returns the minimum
---   number of bytes that it needs, and a phrase that says what needs them
---@return integer? status
---@return string? message
---@return integer? failed_status
function memory.call(main, opts, needs)
  local bytes = (opts.run or needs) and memory.available()
  if bytes then
    local why = opts.run and memory.why_too_large(opts.run, bytes)
      or needs and why_over(bytes, needs(opts))
    failure.need(not why, why, failure.BAD_OPTIONS)
    local text = ("out of memory at %s MB"):format(format.whole(SHARE * bytes / 1e6))
    machine.watch_memory(math.floor(SHARE * bytes), "hearsay: " .. explain(opts, text) .. "\n")
  end
  local ok, status, message, failed_status = xpcall(main, debug.traceback, opts)
  if ok then
    return status, message, failed_status
  elseif system.is_out_of_memory(status) then
    collectgarbage()
    failure.raise(explain(opts, "out of memory"))
  end
  error(status, 0)
end

return memory
