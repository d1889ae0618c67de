--- Refuses the argument topology=NAME for a program that does not take it, and prints the command
--- with --topology.
---
--- A script of our library declares the graph that it takes. Any other program may read the
--- argument too, so a few short runs show whether its values travel along other links with it. If
--- they cannot show that, the user gets a warning.

local description = require "sim.options.description"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local groups = require "sim.options.groups"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local program = require "cli.program"
local runs = require "sim.run"
local scripts = require "sim.options.scripts"
local workload_of = require "sim.options.workload_of"
local workloads = require "sim.workloads"

local topology_argument = {}

local ARGUMENT = "^topology=(.*)$"
local CONTRASTS = { "line", "star" } -- at least one of them differs from the user's graph
local KEPT = { "bin", "workload", "real-time", "no-sandbox", "virtual-time", "native", "wasm",
  "warm-up" }
local OF_MIX = "Remove it from --mix. --topology chooses one graph for all nodes."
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
  local made = runs.make(description.vary(description.only(run, KEPT), TRIAL))
  local _ <close> = made and made.world
  local links = made and made.history[1] and made.picture and made.picture.links
  return links and json.encode(links) or nil
end

---@param run sim.Description
---@param at integer the position of the argument in the node's command
---@return boolean
---@return string? doubt # why the short runs do not show the answer
local function is_ignored(run, at)
  local name, workload = description.command(run)[at]:match(ARGUMENT), workload_of(run)
  if not (workload and workloads.get(workload).spreads) or run.engine.server or run.live then
    return false
  end
  local is_declared = not lists.find(CONTRASTS, function(other)
    local found = scripts.graph(with_graph(run, at, other))
    return not (found and found.declared.name == other)
  end)
  local links = not is_declared and links_of(run)
  if not links then
    return false
  end
  local has_effect = lists.find(CONTRASTS, function(other)
    return other ~= name and links_of(with_graph(run, at, other)) ~= links
  end)
  if has_effect and not run.engine.is_virtual and links_of(run) ~= links then
    return false, "its links differ from run to run. Try --virtual-time"
  end
  return not has_effect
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

-- Returns the position of the last argument `topology` among the words of a node's command.
---@param run sim.Description
---@param from integer the first word to look at
---@param skipped integer how many words at the end go to the program without a check
---@return integer?
local function place_of(run, from, skipped)
  local command, at = description.command(run), nil
  for place = from, #command - skipped do
    at = command[place]:find(ARGUMENT) and place or at
  end
  return at
end

--- Checks the argument `topology` of a single program. Raises a failure if the program ignores it.
---@param run sim.Description
---@param how {advice: string, from: integer?, skipped: integer?} `advice` ends the failure. The
---   others limit the search for the argument to some words of the node's command
---@return string? warning # if it remains unknown whether the program takes the argument
function topology_argument.check_program(run, how)
  local at = place_of(run, how.from or 2, how.skipped or 0)
  if not at then
    return nil
  end
  local name, ignores, doubt = run.program.name:gsub(" topology=%S*", ""), is_ignored(run, at)
  failure.need(not ignores, ("%s does not take topology=: its values use the same links anyway.\n")
    :format(name) .. how.advice, failure.BAD_OPTIONS)
  return doubt and format.clean(("warning: cannot check whether %s takes topology=, since %s")
    :format(name, doubt))
end

--- Returns how many arguments of a command line came after "--". Those get no check.
---@param line sim.CommandLine
---@return integer
function topology_argument.unchecked(line)
  return #line.args - (line.parameter_count or 0)
end

--- Checks the main program of a run, and each group of --mix. Raises a failure if one ignores its
--- argument `topology`.
---@param run sim.Description
---@param line sim.CommandLine
---@param checked? table<integer, true> the groups that earlier calls have checked for this
---   program, where 0 is the main one. This call adds to them
---@return string[] warnings
function topology_argument.check(run, line, checked)
  checked = checked or {}
  local better = not (line.several and line.several.bin[2]) and with_option(line.words)
  local advice = better and ("Choose the graph of the topology message instead:\n  %s %s")
    :format(program.sim, escape.command(better))
    or "--topology chooses the graph of the topology message. To give topology= to\n"
    .. 'one program only, write it as in --bin "mine.lua topology=ring".'
  local warnings = {}
  for i, one in ipairs(groups.all(run)) do
    local part = (run.mix or {})[i - 1]
    local how = part and { advice = OF_MIX, from = #description.command(one) - #part.words + 1 }
      or { advice = advice, skipped = topology_argument.unchecked(line) }
    if not checked[i - 1] then
      checked[i - 1] = true
      lists.append(warnings, { topology_argument.check_program(one, how) })
    end
  end
  return warnings
end

return topology_argument
