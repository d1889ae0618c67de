--- Explains a run that needs more memory than the machine has.
--
-- Memory runs out in two ways. Under `ulimit -v`, an allocation fails and Lua raises an error.
-- Otherwise Linux grants every allocation and later kills the process, so a watchdog ends the
-- process with a message just before that happens.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local footprint = require "sim.program.footprint"
local format = require "sim.base.format"
local free_memory = require "sim.base.free_memory"
local layout = require "sim.options.layout"
local limits = require "sim.options.limits"
local machine = require "hearsay.machine"
local system = require "sim.base.system"
local workload_of = require "sim.options.workload_of"
local workloads = require "sim.workloads"

local memory = {}

-- Returns why a command's run cannot fit in memory, or nil if it may fit. For `compare`, it checks
-- the run on each of its graphs. A cluster that is not large always fits, on any graph.
---@param opts sim.CommandLine
---@param bytes integer the available memory
---@return string?
local function why_too_large(opts, bytes)
  local run = opts.run
  if not run.engine or #run.nodes <= layout.LARGE then -- --merge has no program
    return nil
  end
  local topologies = opts.several and opts.several.topology or {}
  local workload = workload_of(run)
  local has_topology = workload and workloads.get(workload).has_topology
  for _, name in ipairs(topologies[1] and topologies or { run.topology }) do
    local why = footprint.why_too_large({ nodes = run.nodes, option = "--node-count",
      script = run.engine.is_script and description.command(run) or nil,
      limits = run.program.limits, topology = has_topology and name or nil,
      is_shared = true, is_mixed = run.mix ~= nil }, bytes)
    if why then
      return why
    end
  end
  return nil
end

local function explain(opts, text)
  local has_threads = opts.seeds ~= nil and not opts.several
  return opts.run and text .. ". " .. limits.advice(opts.run, has_threads) or text
end

--- Calls a command's main function, unless the command certainly needs too much memory. If memory
--- runs out later, the error names the options that make the run large.
---@param main fun(opts: table): integer?, string?, integer?
---@param opts sim.CommandLine
---@param check? fun(opts: table, bytes: integer): string? for a command without a run: returns why
---   it cannot fit in that many bytes
---@return integer? status
---@return string? message
---@return integer? failed_status
function memory.call(main, opts, check)
  check = opts.run and why_too_large or check
  local bytes = check and free_memory.for_run()
  if check and bytes then
    local why = check(opts, bytes)
    failure.need(not why, why, failure.BAD_OPTIONS)
    local text = ("out of memory at %s MB"):format(format.whole(bytes / 1e6))
    machine.watch_memory(bytes, "hearsay: " .. explain(opts, text) .. "\n")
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
