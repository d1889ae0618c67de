--- Turns the options of a run into a description that is ready to run: it finds the program,
--- chooses the engine, and checks the options.

local c_modules = require "sim.options.c_modules"
local description = require "sim.options.description"
local engines = require "sim.engines"
local failure = require "sim.base.failure"
local file_latencies = require "sim.options.file_latencies"
local from = require "sim.options.from"
local graph = require "sim.graph"
local groups = require "sim.options.groups"
local layouts = require "sim.options.layout"
local limits = require "sim.options.limits"
local lists = require "sim.base.lists"
local locate = require "sim.options.locate"
local mix = require "sim.options.mix"
local nemesis = require "sim.nemesis"
local network = require "sim.network"
local node_ids = require "sim.options.node_ids"
local parser = require "sim.options.parser"
local probe = require "sim.program.probe"
local replaced_latencies = require "sim.options.replaced_latencies"
local script_files = require "hearsay.internal.script_files"
local scripts = require "sim.options.scripts"
local spec_files = require "sim.program.spec_files"
local system = require "sim.base.system"

local options = {}

--- Reads the current contents of the files that a run names, and checks the run. Raises a failure
--- if the run is not possible.
---@param opts sim.Description a description whose program has been located
---@return sim.Layout
function options.check(opts)
  from.check(opts)
  limits.check_named_nodes(opts)
  local layout = layouts.read(opts)
  limits.check(opts, layout)
  for _, name in ipairs(nemesis.names(opts)) do
    local why = engines.why_not(opts, name)
    failure.need(not why, why, failure.BAD_OPTIONS)
  end
  return layout
end

-- Whether every node that --faults, --network or --mix names exists in the run.
---@param opts sim.Description
---@return boolean
local function has_named_nodes(opts)
  local _, why = failure.catch(function()
    limits.check_named_nodes(opts)
    local net = opts.network and network.build(opts.network, opts.nodes)
    return opts.mix and mix.assign(opts, net or nil)
  end)
  return not why
end

-- Returns the option that gives a run the nodes that its graphs name, if they name any.
---@param opts sim.Description a description whose program has been located
---@return sim.Changes?
local function nodes_of_graphs(opts)
  local ids = node_ids.of_graphs(opts.topology, scripts.graph(opts))
  if ids and graph.nodes_option(ids) == "node-count" then
    return { ["node-count"] = #ids }
  end
  return ids and { nodes = ids, ["node-count"] = false }
end

--- Finds the program of a run that has no nodes yet, and returns the option with the nodes that its
--- graphs name. Returns false if a server file has chosen the nodes, and nil if nothing has.
---@param opts sim.Description
---@return sim.Changes|false|nil
function options.own_nodes(opts)
  local located, why = failure.catch(opts.mix and groups.locate or locate, opts, parser.RUN, {})
  located = failure.need(located, why, failure.BAD_OPTIONS)
  return not (located.given.nodes or located.given["node-count"]) and nodes_of_graphs(located)
end

-- Chooses the nodes of a run for which the user has not. They are those that a graph names. Failing
-- that, they are numbered from n0 if an option such as --faults names n0. The default nodes are n1
-- to n5, but --node-count begins at n0, and so do most examples.
---@param opts sim.Description a description whose program has been located
---@param command sim.Command
---@param notes string[]
---@return sim.Description
local function with_nodes(opts, command, notes)
  local named = nodes_of_graphs(opts)
    or command.shared_nodes and not has_named_nodes(opts) and command.shared_nodes()
  if named then
    return description.vary(opts, named)
  end
  local counted = description.vary(opts, { ["node-count"] = #opts.nodes })
  if has_named_nodes(opts) or not has_named_nodes(counted) then
    return opts
  end
  table.insert(notes,
    "the options mention n0, so the nodes are numbered from n0, as with --node-count")
  return counted
end

--- Returns a warning if a script gets arguments that it never reads.
---@param opts sim.Description a description whose program has been located
---@return string?
function options.unread_arguments(opts)
  local args = scripts.words(opts) or {}
  local script = table.remove(args, 1)
  local why = script and script_files.why_unread(script, args, system.read)
  local node = why and probe({ script }) -- the arguments of a spec are for busted
  return node and "warning: " .. why or nil
end

---@param opts sim.Description
---@param command sim.Command
---@param notes string[]
---@return sim.Description
local function resolve(opts, command, notes)
  failure.need(not (opts.virtual_time and (opts.real_time or opts.live)),
    ("--virtual-time and %s cannot be combined"):format(opts.live and "--live" or "--real-time"))
  local find = opts.mix and groups.locate or locate
  local located = find(opts, command, notes)
  from.check(located)
  if not (opts.given.nodes or opts.given["node-count"] or opts.live) then
    located = with_nodes(located, command, notes)
  end
  lists.append(notes, { options.unread_arguments(located) })
  lists.append(notes, { opts.from and options.unread_arguments(from.old_alone(located)) or nil })
  if located.engine.warning then
    table.insert(notes, "warning: " .. located.engine.warning)
  end
  located = file_latencies.for_challenge(located, opts, command)
  lists.append(notes, replaced_latencies(options.check(located), command.typed or {}))
  local late = limits.late_fault(located)
  if late then
    table.insert(notes, "warning: --faults: " .. late)
  end
  failure.need(located.engine.is_virtual or not command.in_virtual_time,
    command.name .. " runs in virtual time only, since a run in real time does not repeat")
  return located
end

-- Raises a failure with advice if a script fails to load because it requires a C module. Specs
-- are skipped, since they are not nodes.
---@param opts sim.Description a description whose program has been located
---@param command sim.Command
local function check_modules(opts, command)
  for _, one in ipairs(groups.programs(opts)) do
    if one.engine.is_script and not spec_files.is_likely(one.program.words[1]) then
      local _, failed = probe(description.command(one), opts.program.limits)
      local name = (command.name == "explore" or command.name == "shrink") and command.name or nil
      local reason, advice = c_modules(failed and failed.missing or {}, opts, name)
      if failed and reason then
        failure.raise(("%s\n%s\n  %s"):format(failed.why:gsub("( not found):.*", "%1"), reason,
          advice))
      end
    end
  end
end

--- Finds the program of a run, builds it if necessary, chooses its engine, and checks the run.
--- Raises a failure if something is wrong.
---@param opts sim.Description
---@param command sim.Command? the command that makes the run; by default `test`
---@return sim.Description opts # the description with `program` and `engine` set
---@return string[] notes # sentences that tell the user what was chosen
function options.resolve(opts, command)
  local notes = {}
  local resolved, why = failure.catch(resolve, opts, command or parser.RUN, notes)
  resolved = failure.need(resolved, why, failure.BAD_OPTIONS)
  check_modules(resolved, command or parser.RUN)
  if resolved.from then
    from.check_scripts(resolved)
  end
  return resolved, notes
end

--- Parses the options of a run, and resolves them. Raises a failure if something is wrong.
---@param args string[]
---@return sim.Description opts
---@return string[] notes
function options.describe(args)
  local parsed, why = parser.parse(args, parser.RUN)
  parsed = failure.need(parsed, why, failure.BAD_OPTIONS)
  local opts, notes = options.resolve(parsed.run)
  return opts, lists.append(parsed.notes, notes)
end

return options
