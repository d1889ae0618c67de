--- Refuses the argument topology=NAME for a program that does not take it, and prints the command
--- with --topology.
---
--- A script of our library declares the graph that it takes. Any other program may read the
--- argument too, so a few short runs show whether its values travel along other links with it.

local description = require "sim.options.description"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local groups = require "sim.options.groups"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local program = require "cli.program"
local runner = require "sim.run.runner"
local scripts = require "sim.options.scripts"
local workload_of = require "sim.options.workload_of"
local workloads = require "sim.workloads"

local ARGUMENT = "^topology=(.*)$"
local CONTRASTS = { "line", "star" } -- at least one of them differs from the user's graph
local KEPT = { "bin", "workload", "real-time", "no-sandbox", "virtual-time", "native", "wasm",
  "warm-up" }
local TRIAL = { ["node-count"] = 5, rate = 40, ["time-limit"] = 0.5, ["quiet-time"] = 2 }

-- Returns the run with another graph in the argument, which is word `at` of the node's command.
---@param run sim.Description
---@param at integer
---@param name string
---@return sim.Description
local function with_graph(run, at, name)
  local words = description.command(run)
  words[at] = "topology=" .. name
  return description.vary(run,
    { program = setmetatable({ words = words, taken = #run.args }, { __index = run.program }) })
end

-- Makes a short run, and returns its links as a text. Returns nil if the run shows nothing, since
-- the program has crashed, or since its messages do not show the values.
---@param run sim.Description
---@return string?
local function links_of(run)
  local made = runner.run(description.vary(description.only(run, KEPT), TRIAL))
  local _ <close> = made and made.world
  local links = made and made.history[1] and made.picture and made.picture.links
  return links and json.encode(links) or nil
end

---@param run sim.Description
---@param at integer the position of the argument in the node's command
---@return boolean
local function is_ignored(run, at)
  local name, workload = description.command(run)[at]:match(ARGUMENT), workload_of(run)
  if not (workload and workloads.get(workload).spreads) or run.engine.server or run.live then
    return false
  end
  local is_declared = not lists.find(CONTRASTS, function(other)
    local found = scripts.graph(with_graph(run, at, other))
    return not (found and found.declared.name == other)
  end)
  local links = not is_declared and links_of(run) or nil
  return links ~= nil and not lists.find(CONTRASTS, function(other)
    return other ~= name and links_of(with_graph(run, at, other)) ~= links
  end)
end

-- Returns a command's words with --topology in place of the argument.
---@param words string[]
---@return string[]? # nil if the argument is not a word of its own
local function with_option(words)
  local changed = {}
  for _, word in ipairs(words) do
    local names = word:match(ARGUMENT)
    lists.append(changed, names and { "--topology", names } or { word })
  end
  return #changed > #words and changed or nil
end

--- Raises a failure if the main program of a run ignores its argument `topology`. The words after
--- "--" go to the program in any case.
---@param run sim.Description
---@param line sim.CommandLine
return function(run, line)
  run = groups.all(run)[1]
  local command, at = description.command(run), nil
  for place = 2, #command - (#line.args - (line.parameter_count or 0)) do
    at = command[place]:find(ARGUMENT) and place or at
  end
  if not (at and is_ignored(run, at)) then
    return
  end
  local better = not (line.several and line.several.bin[2]) and with_option(line.words)
  local advice = better and ("Choose the graph of the topology message instead:\n  %s %s")
    :format(program.sim, escape.command(better))
    or "--topology chooses the graph of the topology message. To give topology= to\n"
    .. 'one program only, write it as in --bin "mine.lua topology=ring".'
  failure.raise(("%s does not take topology=: its values use the same links anyway.\n%s")
    :format(run.program.name:gsub(" topology=%S*", ""), advice), failure.BAD_OPTIONS)
end
