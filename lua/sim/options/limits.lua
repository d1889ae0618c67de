--- Checks the rules that involve several options of a run, before anything starts. Most are size
--- limits, such as the total number of operations, and are far above what a test needs. The range
--- of each single option is in sim.options.table.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local groups = require "sim.nemesis.groups"
local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local services = require "sim.services"
local sorted = require "hearsay.sorted"
local spared = require "sim.nemesis.spared"
local workloads = require "sim.workloads"

local limits = {
  CLIENTS = 200000,
  OPERATIONS = 100000000,
  FAULT_WINDOWS = 1000000, -- how often one fault may start
  WORDS = 64, -- words in a node's command, including its engine's launcher
}

local function refuse(message, ...)
  failure.raise(message:format(...), failure.BAD_OPTIONS)
end

-- Returns an option with its value for a message, such as "--rate 5". The value is the user's text,
-- or else the default.
local function shown(opts, name)
  return ("--%s %s"):format(name, opts.given[name] or opts[name:gsub("-", "_")])
end

local function planned_operations(opts)
  return math.min(opts.rate * opts.time_limit, opts.operations or math.huge)
end

--- Returns a warning if a fault of --faults would begin after the load has ended. Without the
--- warning, the run would seem to have survived that fault.
---@param opts sim.Description
---@return string?
function limits.late_fault(opts)
  local late = lists.filter(opts.faults, function(fault) return fault.from >= opts.time_limit end)
  return late[1] and ("%s at %g s never begins%s: %s ends the load and all faults first"):format(
    late[1].name, late[1].from,
    late[2] and (" (and %s)"):format(format.count(#late - 1, "other fault")) or "",
    shown(opts, "time-limit"))
end

-- Refuses a scheduled fault that cannot take effect on its nodes, since the run would seem to have
-- survived that fault.
local function check_schedule(opts, scheduled)
  for _, fault in ipairs(scheduled) do
    local why_not_on = faults.get(fault.name).why_not_on
    local why = why_not_on and fault.nodes and why_not_on(fault.nodes, opts.nodes)
    if why then
      refuse("--faults: %s", why)
    end
  end
end

-- Refuses a workload's services if the nodes are not on the simulated network of messages.
---@param opts sim.Description
local function check_services(opts)
  local is_apart = opts.engine.server or not opts.engine.is_simulated
  local service = is_apart and workloads.service_names(opts.workload)[1]
  if service then
    refuse("%s declares the service %s, which %s cannot reach. Use a workload without services",
      opts.workload, service, opts.live and "a live cluster" or "a server")
  end
end

--- Raises a failure if --faults names a node that does not exist, or a node whose role the server
--- file exempts from that fault.
---@param opts sim.Description
function limits.check_named_nodes(opts)
  local may_have_roles = not opts.engine -- roles are unknown until the program has been located
  for _, fault in ipairs(opts.faults) do
    local may_serve = faults.get(fault.name).takes_services
    local declared = workloads.service_names(opts.workload)
    local takes_all = may_serve == true
    for _, id in ipairs(lists.append(lists.append({}, fault.nodes or {}), fault.others or {})) do
      local is_service = lists.contains(services.names, id) or lists.contains(declared, id)
      local takes_it = takes_all and is_service or may_serve and lists.contains(declared, id)
      local may_be_role = may_have_roles and not is_service and not id:find("^n%d+$")
      local role = spared.role_of(opts, faults.get(fault.name), id)
      if role then
        refuse("--faults %s: the server file spares the role %s from faults", opts.given.faults,
          role.name)
      elseif not lists.contains(opts.nodes, id) and not groups.may_be(id, opts)
        and not may_be_role and not takes_it then
        refuse("--faults %s: there is no node %s; %s", opts.given.faults, id,
          groups.expected(opts.nodes, takes_all or may_serve and declared[1] ~= nil))
      end
    end
  end
end

--- Raises a failure unless all options are valid UTF-8, since they go into JSON messages and files.
---@param given table<string, string|true>
function limits.check_encoding(given)
  for _, name in ipairs(sorted.keys(given)) do
    if not utf8.len(tostring(given[name])) then
      refuse("--%s %s: expected valid UTF-8", name, given[name])
    end
  end
end

--- Raises a failure if `count` consecutive seeds, starting at the run's seed, would overflow.
---@param opts sim.Description
---@param count integer
function limits.check_seeds(opts, count)
  if opts.seed > math.maxinteger - (count - 1) then
    refuse("%s: the last of %s is above %d", shown(opts, "seed"), format.count(count, "seed"),
      math.maxinteger)
  end
end

--- Raises a failure if a run exceeds a size limit, or combines options that cannot work together.
---@param opts sim.Description
---@param layout sim.Layout
function limits.check(opts, layout)
  local command, most_words = description.command(opts), limits.WORDS - #opts.engine.launcher()
  if opts.concurrency > limits.CLIENTS then
    refuse("--concurrency %s makes %s clients for %s; the limit is %s", opts.given.concurrency,
      format.whole(opts.concurrency), format.count(#opts.nodes, "node"),
      format.whole(limits.CLIENTS))
  elseif planned_operations(opts) > limits.OPERATIONS then
    refuse("%s and %s make %s operations; the limit is %s", shown(opts, "rate"),
      shown(opts, "time-limit"), format.whole(planned_operations(opts)),
      format.whole(limits.OPERATIONS))
  elseif opts.nemesis[1] and opts.time_limit / opts.nemesis_interval / 2 > limits.FAULT_WINDOWS then
    refuse("%s and %s start each fault %s times; the limit is %s", shown(opts, "nemesis-interval"),
      shown(opts, "time-limit"), format.whole(opts.time_limit / opts.nemesis_interval / 2),
      format.whole(limits.FAULT_WINDOWS))
  elseif opts.engine.server and opts.engine.server:why_not_nodes(#opts.nodes) then
    refuse("%s", opts.engine.server:why_not_nodes(#opts.nodes))
  elseif #opts.nodes > opts.engine.max_nodes then
    refuse("%s: the limit is %s for programs, and 100,000 for Lua scripts in virtual time",
      format.count(#opts.nodes, "node"), format.whole(opts.engine.max_nodes))
  elseif #command > most_words then
    refuse("the node's command has %d words; the limit is %d", #command, most_words)
  end
  for _, group in ipairs(layout.groups or {}) do
    if #description.command(group.opts) + #group.opts.engine.launcher() > limits.WORDS then
      refuse("--mix: the command of %s has over %d words", group.nodes[1], most_words)
    end
  end
  if opts.client_latency and not opts.engine.server then
    refuse("--client-latency: only the clients of a server file have a latency")
  elseif opts.live and leader.is_named(opts, layout.faults) then
    refuse("--faults: finding the leader needs the messages, and --live does not record them")
  end
  check_schedule(opts, layout.faults)
  check_services(opts)
  for _, word in ipairs(lists.append(command, opts.args)) do
    if not utf8.len(word) then
      refuse("%s is not valid UTF-8", word)
    end
  end
  limits.check_encoding(opts.given)
end

--- Returns advice for an out-of-memory error, which names the options that make the run large.
---@param opts sim.Description
---@param has_threads boolean whether the command takes --threads
---@return string
function limits.advice(opts, has_threads)
  local sizes = {
    ("%s (--rate, --time-limit)"):format(format.count(planned_operations(opts), "operation")),
    ("%s (--node-count)"):format(format.count(#opts.nodes, "node")),
    ("%s (--concurrency)"):format(format.count(opts.concurrency, "client")),
  }
  if opts.given["max-txn-length"] or opts.given["max-writes-per-key"] or opts.key_count then
    sizes[#sizes + 1] = "large transactions (--max-txn-length, --max-writes-per-key, --key-count)"
  end
  return ("The run has %s; lower one of these%s"):format(table.concat(sizes, ", "),
    has_threads and ", or --threads" or "")
end

return limits
