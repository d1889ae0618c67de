--- Lists the engines, which implement the interface in sim.engines.record, and chooses among them.

local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"

local engines = {
  lua = require "sim.engines.lua",
  wasm = require "sim.engines.wasm",
  supervised = require "sim.engines.supervised",
  process = require "sim.engines.process",
  live = require "sim.engines.live",
}

--- Returns the engine of a cluster whose groups of nodes use different engines. It behaves like the
--- first engine of the list, but gives only the guarantees that all of them give.
---@param list sim.Engine[] the engines, which must all use virtual time or all use real time
---@return sim.Engine
function engines.together(list)
  local mixed = { parts = list, max_nodes = math.maxinteger, is_exact = true, is_process = false,
    cost = 1 }
  for _, engine in ipairs(list) do
    mixed.is_exact = mixed.is_exact and engine.is_exact
    mixed.is_process = mixed.is_process or engine.is_process
    mixed.warning = mixed.warning or engine.warning
    mixed.cost = math.max(mixed.cost, engine.cost)
  end
  return setmetatable(mixed, { __index = list[1] })
end

---@param engine sim.Engine
---@param name string the name of a fault
---@return sim.Engine? # the engine that does not support the fault; in a mixed cluster, the first
---   group's engine that does not
local function first_unsupporting(engine, name)
  return lists.filter(engine.parts or { engine }, function(part)
    local fault = faults.get(name)
    return not lists.contains(fault.engines, part.name) or fault.needs_servers and not part.server
  end)[1]
end

--- Returns whether an engine supports a fault.
---@param engine sim.Engine
---@param name string the name of the fault
---@return boolean
function engines.can(engine, name)
  return not first_unsupporting(engine, name)
end

--- Explains why the engine of a run does not support a fault. Returns nil if the engine supports
--- it.
---@param opts sim.Description
---@param name string the name of the fault
---@return string?
function engines.why_not(opts, name)
  local engine = first_unsupporting(opts.engine, name)
  if not engine then
    return nil
  end
  local fault = faults.get(name)
  if fault.needs_servers then
    return name .. ": only for the nodes of a server file"
  end
  return ("%s: %s"):format(name, engine.why_not(fault, opts)
    or ("only the engines %s support it; this run uses %s"):format(
      table.concat(fault.engines, ", "), engine.name))
end

--- Chooses real or virtual time for a native program. Virtual time needs the supervisor. Without
--- the supervisor, a command that merely prefers virtual time falls back to real time. Other
--- commands raise a failure if they or their options require virtual time.
---@param opts sim.Description
---@param command sim.Command
---@param is_source boolean? true if Hearsay built the program; every command then prefers virtual
---   time
---@return sim.Engine engine
---@return sim.Changes changes # the options to set so that a printed command picks the same engine
---@return string[] notes # the notes to show to the user
function engines.for_native(opts, command, is_source)
  local is_needed = opts.virtual_time or opts.native or command.in_virtual_time
  local is_wanted = is_needed or command.prefers_virtual_time
  if opts.real_time or not is_wanted and not (is_source and engines.supervised.find()) then
    return engines.process, { ["real-time"] = is_source or nil }, {}
  end
  local found, why = engines.supervised.find()
  if found then
    local is_native = opts.native or is_source == true
    return engines.supervised, { ["virtual-time"] = not is_native, native = is_native }, {}
  end
  if is_source and opts.native then
    why = why .. ". --wasm instead of --native may work, but the run will differ"
  end
  failure.need(command.prefers_virtual_time, why)
  return engines.process, { ["real-time"] = true, ["virtual-time"] = false, native = false },
    { why, "running in real time, so a finding may not repeat" }
end

return engines
