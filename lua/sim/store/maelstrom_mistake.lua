--- Explains a Maelstrom run that failed because of its command line. Either the node does not
--- implement the workload, or the workload is lin-kv and has too few clients. Omitting -w can cause
--- both, since lin-kv is Maelstrom's default.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local maelstrom_run = require "sim.store.maelstrom_run"
local probe = require "sim.program.probe"
local program = require "cli.program"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"
local tree = require "sim.program.tree"
local workloads = require "sim.workloads"
local worlds = require "hearsay.world"

local DEFAULT = "lin-kv"
local REFUSAL = 'no handler for message type "[^"\n]*"; this script handles: [^\n]*'
local TOO_FEW_CLIENTS = "Assert failed: ([^\n]-concurrent%-generator[^\n]-%.)%f[%s\0]"

local maelstrom_mistake = {}

--- Returns the error message for a folder without a run. For store/latest it adds a hint, because
--- Maelstrom 0.2.3 crashes before it stores anything if -w is missing.
---@param folder string
---@return string
function maelstrom_mistake.no_run(folder)
  local text = ("there is no run in %s; %s test SCRIPT makes one"):format(folder, program.sim)
  return folder ~= "store/latest" and text or text .. ".\nIf Maelstrom ended with a Java trace, it "
    .. "may have stored nothing. It needs -w, as in -w broadcast.\nGive the same options to "
    .. program.sim .. " test, which prints a command that works."
end

---@param arguments string the arguments of `maelstrom test`
---@return string? workload # the value of -w; nil if the arguments name no workload
---@return string rest # the other arguments
local function split_workload(arguments)
  local options, tail = (" " .. arguments):match("^(.-)( %-%- .*)$")
  options = options or (" " .. arguments)
  for _, flag in ipairs({ " %-%-workload[ =]+", " %-w *" }) do
    local before, name, after = options:match("^(.-)" .. flag .. "([%w-]+)(.*)$")
    if name then
      return name, before .. after .. (tail or "")
    end
  end
  return nil, " " .. arguments
end

-- Returns the first log line in which a script reported a request without a handler, and the
-- message types that the script does handle.
---@param folder string
---@return string? quote
---@return string[]? types
local function logged_refusal(folder)
  for _, path in ipairs(tree.glob(folder, { "node-logs/*.log" })) do
    local line = (system.read(path) or ""):match(REFUSAL)
    if line then
      return ("node-logs/%s: %s"):format(tree.name(path), line),
        lists.matches(line:match("handles: (.*)"), " ?([^,]+)")
    end
  end
  return nil, nil
end

-- Loads the node's script to find the message types that it handles. The logs cannot show them if
-- Maelstrom sent no request.
---@param command string? the value of --bin, followed by the node's arguments
---@return string[]?
local function types_of_script(command)
  local words = lists.matches(command or "", "%S+")
  for at, word in ipairs(words) do
    if word:find("%.lua$") then
      local path = worlds.find_script(word)
      local script = path and probe({ path, table.unpack(words, at + 1) })
      return script and script.types
    end
  end
  return nil
end

---@param workload string
---@param types string[]
---@return string[] # the request types of the workload that are missing from `types`
local function unhandled(workload, types)
  local operations = workloads.get(workload).operations
  return lists.filter(sorted.keys(operations), function(f)
    return operations[f].reply and not lists.contains(types, f)
  end)
end

-- Returns the workloads that a node's message handlers suggest, if the node lacks a handler for the
-- workload that ran. Otherwise returns nil.
---@param ran string
---@param types string[]
---@return string[]? workloads
local function fitting_instead(ran, types)
  local name, _, fit = workloads.infer(types)
  fit = lists.filter(name and { name } or fit, workloads.is_maelstroms)
  return fit[1] and not lists.contains(fit, ran) and unhandled(ran, types)[1] and fit or nil
end

--- Looks in a run's logs for a wrong workload or too few clients. Returns nil if it finds neither.
---@param folder string the folder of a run that Maelstrom stored
---@return sim.LoggedProblem?
function maelstrom_mistake.find(folder)
  local stored = maelstrom_run.read(folder)
  local named, rest = split_workload(stored.arguments or "")
  local ran = named or DEFAULT
  local refusal, types = logged_refusal(folder)
  local crash = (system.read(folder .. "/jepsen.log") or ""):match(TOO_FEW_CLIENTS)
  if not (stored.arguments and (refusal or crash) and workloads.is_maelstroms(ran)) then
    return nil
  end
  types = types or types_of_script(stored.script)
  local fit = types and fitting_instead(ran, types)
  local lines = { refusal or ("jepsen.log: " .. crash) }
  local text = ("Maelstrom ran the workload %s%s"):format(ran, named and "" or ", its default")
  if types and fit then
    text = ("%s, and the node has no handler for its %s; use -w %s"):format(text,
      format.join(unhandled(ran, types), " and "), format.join(fit, " or "))
    for _, name in ipairs(fit) do
      table.insert(lines, ("maelstrom test -w %s%s"):format(name, rest))
    end
  elseif crash then
    text = text .. ", which needs --concurrency 2n or a multiple of that"
      .. ((named or types) and "" or ". For another workload add -w, as in -w broadcast")
  else
    return nil
  end
  return { label = "Maelstrom's command", text = format.clean(text),
    excerpt = lists.map(lines, format.clean) }
end

--- Formats a problem and its quoted lines as one error message. Commands use it when the run has
--- nothing to judge.
---@param problem sim.LoggedProblem
---@return string
function maelstrom_mistake.message(problem)
  return table.concat({ problem.text, table.unpack(problem.excerpt) }, "\n  ")
end

return maelstrom_mistake
