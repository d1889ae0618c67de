--- The description of a run: everything that decides what happens in the run, as typed values.
---
--- sim.options.parser turns the command line into a description, which is immutable. Commands that
--- need other runs make variations of it. sim.options.printer prints any description as a command.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local node_ids = require "sim.options.node_ids"
local option_table = require "sim.options.table"
local roles = require "sim.server.roles"
local sources = require "sim.nemesis.sources"

--- Each option of sim.options.table has a field, with its default if it was not given.
---@class sim.Description
---@field workload string? the workload's name or file; if nil, it is inferred from the script
---@field bin string[]? the words of --bin
---@field initial_value any what each register starts as; only `check` sets this
---@field args string[] the arguments of the node
---@field mix sim.Mixed[]?
---@field from string[]? the old script and its arguments, or only its parameters
---@field nodes string[] the ids of the nodes
---@field client_nodes string[] the nodes that get the workload's requests
---@field skips_reloads true? an internal setting for sim.diagnosis.reloads, without an option
---@field roles sim.RoleNodes[]? the roles that a server file declares, with their nodes
---@field node_count integer
---@field live {place: string, nodes: string[]}?
---@field real_time boolean whether --real-time was requested. Like the next four flags, it records
---   only the request, whereas `engine` says what really runs the nodes
---@field virtual_time boolean
---@field native boolean
---@field sandbox boolean
---@field wasm boolean
---@field topology string
---@field rate number operations per second
---@field time_limit number seconds
---@field warm_up number seconds
---@field fast_start boolean
---@field quiet_time number? seconds
---@field payload integer? bytes
---@field concurrency integer the total number of clients
---@field key_count integer?
---@field max_txn_length integer
---@field max_writes_per_key integer
---@field load_style string?
---@field leave_out string?
---@field contention number? a probability
---@field read_back number? a probability
---@field idle sim.IdleTime[]?
---@field load sim.Request[]?
---@field latency number milliseconds
---@field latency_dist "constant"|"uniform"|"exponential"|"exact"
---@field client_latency number? milliseconds
---@field network string?
---@field no_file_latencies boolean
---@field loss number? a probability
---@field head_of_line boolean
---@field max_line integer? bytes
---@field disk boolean whether a script sees `node.has_disk`
---@field sync_time number milliseconds
---@field batch_time number milliseconds
---@field nemesis string[]
---@field nemesis_interval number seconds
---@field churn_rate number?
---@field faults sim.Scheduled[]
---@field ambush string[]
---@field adversary string[]
---@field fault_scale number
---@field strict boolean
---@field no_strict boolean
---@field recovery number? seconds
---@field may_refuse boolean
---@field outlast_timers boolean
---@field availability number|"total"|nil
---@field consistency_models string[]
---@field converge boolean
---@field seed integer
---@field fault_windows table<integer, true>?
---@field operations integer?
---@field given table<string, string|true> the text of each option that was set, by name
---@field program sim.Located the program that `bin` names; set by sim.options.locate
---@field engine sim.Engine the mechanism that runs the nodes; set together with `program`

--- Changes to a description, by the name of each option. A value is the option's parsed value, true
--- to set a flag, or false to unset the option. The keys may also be `args`, `program`, `engine`,
--- and the `roles` of a stored run.
---@alias sim.Changes table<string, any>

---@class sim.Chosen the inputs of description.new, which are kept for description.vary
---@field values sim.Changes the options that are set; no value is false
---@field given table<string, string|true>

local description = {}

local RECOVERY = 60 -- seconds in which the nodes must serve again after a deployment
local OTHER_FIELDS = { "args", "program", "engine", "roles", "skips_reloads" }

local options = {} -- by name
for _, option in ipairs(option_table.of_run) do
  options[option.name] = option
end

---@param t table
---@return table
local function copy(t)
  local new = {}
  for key, value in pairs(t) do
    new[key] = value
  end
  return new
end

local function refuse_change(_, key)
  error(("cannot set %s: a description does not change; see description.vary"):format(key), 2)
end

---@param fields table
---@param chosen sim.Chosen?
---@return table
local function read_only(fields, chosen)
  return setmetatable({}, { __index = fields, __newindex = refuse_change, chosen = chosen,
    __pairs = function() return next, fields end })
end

-- Whether the run has a Lua script, and a fault that restarts nodes.
---@param fields table
---@return boolean
local function restarts_scripts(fields)
  local engine, program = fields.engine, fields.program
  if not (engine and program and (engine.is_script or program.flags_at)) then
    return false
  end
  return lists.find(sources.names(fields), function(name)
    local fault = faults.traits(name)
    return fault.erases_memory and not fault.is_permanent
  end) ~= nil
end

--- Makes a description. It keeps both tables, so the caller must not change them afterwards.
---@param values sim.Changes the options that are set; no value may be false
---@param given table<string, string|true> the command-line text of each of those options
---@return sim.Description
function description.new(values, given)
  local fields = { given = read_only(given), args = values.args or {}, program = values.program,
    engine = values.engine, skips_reloads = values.skips_reloads }
  for name, option in pairs(options) do
    local value = values[name]
    if value == nil then
      value = option_table.default(option)
    elseif not option.takes then
      value = not option.default
    end
    fields[option_table.key(option)] = value
  end
  if fields.live then
    fields.nodes = fields.live.nodes
  elseif fields.node_count then
    fields.nodes = node_ids.numbered(fields.node_count)
  end
  fields.node_count = #fields.nodes
  fields.roles = values.roles or roles.list(values.engine and values.engine.server, fields.nodes)
  fields.client_nodes = roles.with_clients(fields.roles, fields.nodes)
  -- Setting the option itself keeps it in the printed command, and in a run without that fault.
  if not fields.disk and restarts_scripts(fields) then
    fields.disk, values.disk, given.disk = true, true, true
  end
  if fields.from and not (fields.recovery or fields.load) then -- a shrunk run lists its checks
    fields.recovery = RECOVERY
  end
  if fields.no_strict then
    fields.strict, values.strict, given.strict = false, nil, nil
  end
  local clients = fields.concurrency
  fields.concurrency = clients.count * (clients.per_node and #fields.client_nodes or 1)
  return read_only(fields, { values = values, given = given })
end

--- Returns a copy of a description with some options changed, as in `vary(opts, { seed = 2 })`.
---@param opts sim.Description
---@param changes sim.Changes
---@return sim.Description
function description.vary(opts, changes)
  local chosen = getmetatable(opts).chosen
  local values, given = copy(chosen.values), copy(chosen.given)
  for name, value in pairs(changes) do
    values[name] = value or nil
    if options[name] then
      given[name] = value and option_table.text(options[name], value) or nil
    elseif not lists.contains(OTHER_FIELDS, name) then
      error("a run has no option " .. name, 2)
    end
  end
  return description.new(values, given)
end

--- Returns a copy of a description that keeps only the named options. All others return to their
--- defaults.
---@param opts sim.Description
---@param names string[]
---@return sim.Description
function description.only(opts, names)
  local changes = {}
  for name in pairs(options) do
    if not lists.contains(names, name) then
      changes[name] = false
    end
  end
  return description.vary(opts, changes)
end

--- Returns the fields in a plain table, for code that may write to it, such as a custom workload.
---@param opts sim.Description
---@return table
function description.copy(opts)
  local fields = copy(opts)
  fields.given = copy(opts.given)
  return fields
end

--- Returns a writable copy of the options for a workload. Its `nodes` lists only the nodes that get
--- client requests, since a server file may have roles that serve no clients.
---@param opts sim.Description
---@return table
function description.for_workload(opts)
  local fields = description.copy(opts)
  if opts.roles then
    fields.nodes, fields.node_count = opts.client_nodes, #opts.client_nodes
  end
  return fields
end

--- Returns the command that each node runs, without the launcher that its engine puts in front.
---@param opts sim.Description
---@return string[]
function description.command(opts)
  return table.move(opts.args, opts.program.taken + 1, #opts.args, #opts.program.words + 1,
    lists.append({}, opts.program.words))
end

--- Returns the program's name and arguments, for use in titles. Those of --from follow them.
---@param opts sim.Description
---@return string
function description.title(opts)
  local words = { opts.program.name, table.unpack(opts.args, opts.program.taken + 1) }
  return table.concat(words, " ") .. (opts.from and " from " .. table.concat(opts.from, " ") or "")
end

return description
