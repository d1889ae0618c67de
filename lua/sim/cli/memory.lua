--- Explains a run that needs more memory than the machine has.
--
-- Memory runs out in two ways. An allocation fails, as under `ulimit -v`, and Lua raises an error.
-- Or Linux grants every allocation and later kills the program; a watch ends it just before that.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local limits = require "sim.options.limits"
local machine = require "hearsay.machine"
local system = require "sim.base.system"

local SHARE = 0.9 -- of the memory that is there, which a run may take
local SMALLEST = 512 << 20 -- bytes; on a machine that is already full, let the system decide
local NODE_BYTES = 80000 -- less than the shortest script takes, so no run that fits is refused

local memory = {}

-- The smallest limit of this process's control group and the groups around it, in bytes.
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

--- The bytes that this program can get; nil if the system does not say.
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

--- Says why the nodes of a run cannot fit in memory, or returns nil if they may.
---@param run sim.Description
---@param bytes integer that are available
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

---@param bytes integer that are available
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

--- Calls a command's main function. If memory runs out, names the options that make the run large.
---@param main fun(opts: table): integer?, string?, integer?
---@param opts sim.CommandLine
---@param needs? fun(opts: table): number, string the bytes that a command without a run needs at
--- least, and what for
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
