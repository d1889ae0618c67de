--- Warns if a Lua script runs behind another program, such as a shell script, and so lacks a part
--- of the run's network. The network is decided before the nodes start, from the scripts that the
--- command names, and another program may refuse the regions in its init message.

local declared = require "sim.graph.declared"
local failure = require "sim.base.failure"
local graphs = require "hearsay.internal.graph"
local lists = require "sim.base.lists"
local plan = require "sim.network.plan"
local script_files = require "hearsay.internal.script_files"
local warnings = require "sim.base.warnings"

local hidden_scripts = {
  --- The kind of the warnings.
  KIND = "hidden script",
}

local ADVICE = "since another program starts the script. Give the .lua file itself as the program"

---@param run sim.Driver
---@param id string
---@return boolean
local function is_hidden(run, id)
  local opts = (run.layout.group_of and run.layout.group_of[id] or run).opts
  return not (opts.engine.is_script or opts.program.script)
end

-- Returns a hidden script's graph file with latencies, unless the run has those of a file anyway.
---@param run sim.Driver
---@param files {name: string, script: string}[]
---@return {name: string}?
local function with_lost_latencies(run, files)
  return not run.layout:latencies()[1] and lists.find(files, function(file)
    local path = failure.catch(graphs.find, file.name, file.script, script_files.read)
    return plan.has_latencies({ name = file.name, path = path }, run.opts.nodes)
  end) or nil
end

--- Adds the warnings to a run that has ended.
---@param run sim.Driver
function hidden_scripts.check(run)
  if run.opts.engine.is_script and not run.opts.mix or not run.opts.engine.is_simulated then
    return
  end
  local function facts_of(kind)
    return lists.filter(run.world:declarations(kind), function(fact)
      return is_hidden(run, fact.node)
    end)
  end
  local files = declared.read(facts_of).files
  local lost = with_lost_latencies(run, files)
  if lost then
    warnings.add(run.warnings, hidden_scripts.KIND, lost.name, nil,
      ("its latencies do not apply, %s, or add --topology %s"):format(ADVICE, lost.name))
  end
  local needs_regions = lists.find(files, function(file) return graphs.is_script(file.name) end)
    or facts_of("missed regions")[1]
  if needs_regions and next(run.layout:regions() or {}) then
    warnings.add(run.warnings, hidden_scripts.KIND, "--network " .. run.opts.network, nil,
      "the nodes do not learn their regions, " .. ADVICE)
  end
end

return hidden_scripts
