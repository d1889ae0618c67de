--- Finds the graph that a script chooses for itself (see hearsay.gossip), and warns if a run's
--- values did not follow that graph or the graph of --topology.

local declared = require "sim.graph.declared"
local faults = require "sim.nemesis.faults"
local find_graph_mistake = require "sim.diagnosis.graphs"
local format = require "sim.base.format"
local graphs = require "hearsay.internal.graph"
local hidden_scripts = require "sim.run.hidden_scripts"
local lists = require "sim.base.lists"
local script_graph = require "sim.program.script_graph"
local scripts = require "sim.options.scripts"
local shape = require "sim.spread.shape"
local topology = require "hearsay.topology"
local warnings = require "sim.base.warnings"

local own_topology = {
  --- The kind of the warning when the values did not follow an explicit --topology.
  UNUSED = "unused topology",
  --- The kind of the warning when the values did not follow the script's own topology.
  IGNORED = "ignored topology",
  --- The kind of the warning when a challenge ignores the latencies in the script's graph file.
  LATENCIES = "unused latencies",
}

--- Returns the built-in graph or the graph file that the nodes say they use, if any.
---@param run sim.Run
---@return sim.spread.Chosen?
function own_topology.chosen(run)
  local file, found = run.cluster.graph_files[1], declared.of(run.world)
  local name = found.name
  if declared.is_set_aside(found) then
    return nil
  elseif file then
    return { name = file.name, neighbours = file.graph.neighbours }
  elseif name then -- any program can report a name, so it may be unknown
    local is_known, built = pcall(topology.build, name, run.opts.nodes)
    return is_known and { name = name, neighbours = built } or nil
  end
  return nil
end

--- Records the graph that the script chose, so that the results can name and draw it. A --mix run
--- is skipped, because its scripts may choose different graphs.
---@param run sim.Driver
---@param chosen sim.spread.Chosen?
function own_topology.record(run, chosen)
  local found = declared.of(run.world)
  if run.opts.mix or not found.is_own or declared.is_set_aside(found) then
    return
  end
  run.spread["chosen-graph"] = chosen and chosen.name or shape.OWN
  local is_built_in = chosen and graphs.name_of(chosen.name)
  if not (is_built_in or run.layout.is_large) then
    run.picture.chosen_neighbours = chosen and chosen.neighbours or declared.neighbours(run.world)
  end
end

--- Returns a note if a run has no latency at all, although the links in its graph file have
--- weights. The user may have meant those as latencies.
---@param run sim.Run
---@return string?
function own_topology.why_no_latency(run)
  local file = run.cluster.graph_files[1]
  local used = file and file.graph or run.layout.graph
  if run.layout.max_latency > 0 or not (used and used.has_only_weights) then
    return nil
  end
  return format.clean(('the weights in %s are ignored. If they are latencies, call them "latency"')
    :format(file and file.name or run.opts.topology))
end

--- The gossip policy of a run. Nodes under --mix may have several, so such a run has none.
---@param run sim.Run
---@return sim.graph.Policy?
function own_topology.policy(run)
  return not run.opts.mix and declared.of(run.world).policy or nil
end

-- Whether the argument topology=NAME makes the script choose that graph. This loads the script.
---@param opts sim.Description
---@param name string
---@return boolean
local function takes_argument(opts, name)
  local words = not opts.mix and scripts.words(opts)
  local found = words and script_graph({ words[1], "topology=" .. name }, {})
  local chosen = found and (found.file or found.declared)
  return chosen and chosen.name == name or false
end

-- Warns that the values travelled along the graph `used`, although --topology asked for `given`.
---@param run sim.Run
---@param given string
---@param used string
local function warn(run, given, used)
  local advice = "Do the nodes ignore the topology message?"
  local argument = lists.find(scripts.words(run.opts) or {}, function(word)
    return word:find("^topology=") and word ~= "topology=given"
  end)
  if own_topology.chosen(run) and argument and not run.opts.mix then
    advice = ("The argument %s takes precedence"):format(argument)
  elseif own_topology.chosen(run) then
    advice = "The script chooses its own topology; " .. (takes_argument(run.opts, given)
      and ("write topology=%s in place of the option"):format(given) or 'set that to "given"')
  end
  warnings.add(run.warnings, own_topology.UNUSED, "--topology " .. given, nil,
    ("the values travelled along %s instead. %s"):format(
      used == "own graph" and "another graph" or used, advice))
end

--- Warns if the script's graph file has replaced an explicit --topology, or if a challenge ignores
--- the latencies in that file.
---@param run sim.Driver
---@param asked sim.Description the options that the run's layout was read from
function own_topology.check_file(run, asked)
  if run.layout.ignores_latencies then
    warnings.add(run.warnings, own_topology.LATENCIES, run.layout.wanted.script_file.name, nil,
      ("a challenge ignores its latencies, so each link takes %g ms"):format(asked.latency))
  elseif asked.given.topology and asked.topology ~= run.opts.topology then
    warn(run, asked.topology, run.opts.topology)
  end
end

--- Warns if a run's values did not travel along the graph of an explicit --topology, or along the
--- graph that the script chose. A chosen star is not checked, because faults and slow links can
--- move its hub.
---@param run sim.Run
---@param chosen sim.spread.Chosen?
function own_topology.check(run, chosen)
  local used = run.spread and run.spread.graph
  if used and chosen and used["leaves-chosen"] and not run.opts.mix
    and not graphs.centre(chosen.neighbours, run.opts.nodes)
    and not find_graph_mistake(run.cluster) then
    warnings.add(run.warnings, own_topology.IGNORED, "topology " .. chosen.name, nil,
      "the values travelled along other links. Does the policy use its neighbours?")
  end
  if not used or used["is-given"] or not (run.opts.given.topology and run.rules.has_topology) then
    return
  end
  local has_forgotten = not run.cluster.repeats_setup and lists.filter(run.faults, function(window)
    return faults.traits(window.fault).erases_memory -- a node that restarts gets no topology
  end)[1]
  if chosen or not has_forgotten then
    warn(run, run.opts.topology, used.name)
  end
end

--- Returns the run's warning about an unused --topology as a sentence, if it has that warning.
---@param run sim.Run
---@return string?
function own_topology.warning(run)
  for _, warning in ipairs(run.warnings) do
    if warning.kind == own_topology.UNUSED then
      return ("%s: %s"):format(warning.node, warning.text)
    end
  end
  return nil
end

--- Returns warnings and notes about a script's graph, its gossip options and what the nodes logged.
--- It is for commands that do not show a run's other warnings.
---@param run sim.Run
---@return string[]
function own_topology.notes(run)
  local kinds = { own_topology.IGNORED, own_topology.LATENCIES, hidden_scripts.KIND,
    "node warnings" }
  local notes, policy = lists.map(run.warnings, function(warning)
    return lists.contains(kinds, warning.kind)
      and ("warning: %s: %s"):format(warning.node, warning.text) or nil
  end), own_topology.policy(run)
  if policy and policy.unused then
    for _, option in ipairs(policy.unused) do
      table.insert(notes, ("note: the policy %s does not use %s"):format(policy.name, option))
    end
  end
  for _, note in ipairs(run.leniencies) do
    table.insert(notes, "note: " .. note)
  end
  return notes
end

return own_topology
