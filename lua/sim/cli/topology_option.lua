--- Refuses --topology if the script's own parameter leaves it without any effect, and prints the
--- command that sets that parameter. sim.run.topology_argument checks the opposite mistake.

local declared = require "sim.graph.declared"
local description = require "sim.options.description"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local graph = require "sim.graph"
local idle_topology = require "sim.options.idle_topology"
local lists = require "sim.base.lists"
local program = require "cli.program"
local scripts = require "sim.options.scripts"

local MAX_NODES = 25 -- in the cluster that shows what the script does with a topology message

-- Returns whether a script keeps its own graph once it has handled a topology message. Its handler
-- may set other neighbours. If the script fails before that, the run itself reports why.
---@param run sim.Description
---@return boolean
local function keeps_graph(run)
  local words = assert(scripts.words(run))
  local ids = { table.unpack(run.nodes, 1, math.min(#run.nodes, MAX_NODES)) }
  local has_started, nodes = pcall(function()
    return require("hearsay.testing").start(words[1], { nodes = ids, strict = false,
      args = { table.unpack(words, 2) },
      topology = graph.build(run.topology, ids, run.seed).neighbours })
  end)
  if not has_started then
    return false
  end
  ---@diagnostic disable-next-line: undefined-field -- it is private, so the types leave it out
  local world <close> = nodes.world
  return not declared.is_set_aside(declared.of(world))
end

-- Returns a command's words with a parameter in place of the first --topology, and without any
-- other choice of a topology.
---@param words string[]
---@param parameter string
---@return string[]
local function with_parameter(words, parameter)
  local kept = {}
  for i, word in ipairs(words) do
    local is_option = word == "--topology" or word:find("^%-%-topology=")
    if is_option and not lists.contains(kept, parameter) then
      table.insert(kept, parameter)
    elseif not (is_option or words[i - 1] == "--topology" or word:find("^topology=")) then
      table.insert(kept, word)
    end
  end
  return kept
end

--- Raises a failure if the only program would run another graph than that of --topology. Commands
--- that repeat an earlier run are exempt: a search chooses --topology for every program, and prints
--- its commands with --strict.
---@param opts sim.CommandLine
return function(opts)
  if not opts.run or opts.help or opts.merge or opts.recorded or opts.run.strict then
    return
  elseif not opts.several and (opts.parameter_count or opts.run.program.words[2] or opts.run.mix)
  then -- `compare` checks each of its programs
    lists.append(opts.notes, require("sim.run.topology_argument").check(opts.run, opts))
  end
  local several = opts.several or { bin = {}, topology = { opts.run.topology } }
  if several.bin[2] or not lists.contains(opts.typed, "topology") then
    return
  end
  for _, name in ipairs(several.topology) do
    local run = description.vary(opts.run, { topology = name })
    local own = idle_topology(run)
    if own and keeps_graph(run) then
      local parameter = "topology=" .. table.concat(several.topology, ",")
      failure.raise(("--topology has no effect, since the script chooses its own graph, %s.\n"
        .. "Set its parameter instead:\n  %s %s"):format(own, program.sim,
        escape.command(with_parameter(opts.words, parameter))), failure.BAD_OPTIONS)
    end
  end
end
