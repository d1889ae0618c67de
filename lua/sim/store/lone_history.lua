--- Builds a run from a history that has no run.json: a history.edn from Maelstrom or Jepsen, or a
--- history.jsonl. The messages and faults of such a run are unknown.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local jepsen_reader = require "sim.store.jepsen_reader"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local maelstrom_run = require "sim.store.maelstrom_run"
local parser = require "sim.options.parser"
local sorted = require "hearsay.sorted"
local store = require "sim.store"
local system = require "sim.base.system"
local user_text = require "hearsay.internal.user_text"
local value = require "sim.base.value"
local workloads = require "sim.workloads"

local lone_history = {}

local NAMES = { "history.jsonl", "history.edn" }
local NOTHING_TO_JUDGE = 2 -- exit status

-- Maps each operation name that only one workload uses to that workload.
local BY_OPERATION = { echo = "echo", generate = "unique-ids", broadcast = "broadcast",
  write = "lin-kv", cas = "lin-kv", send = "kafka", poll = "kafka" }
local BY_STEP = { append = "txn-list-append", w = "txn-rw-register" }

--- Finds a history file. The path may name the file itself, the folder that contains it, or a store
--- whose `latest` run contains it.
---@param path string
---@return string? file
function lone_history.find(path)
  if system.is_file(path) then
    return path
  end
  for _, folder in ipairs({ path, path .. "/latest" }) do
    for _, name in ipairs(NAMES) do
      if system.is_file(folder .. "/" .. name) then
        return folder .. "/" .. name
      end
    end
  end
  return nil
end

---@param op table
---@param history table[]
---@return string?
local function workload_of(op, history)
  if op.f == "txn" then
    for _, step in ipairs(type(op.value) == "table" and op.value or {}) do
      if type(step) == "table" and BY_STEP[step[1]] then
        return BY_STEP[step[1]]
      end
    end
  elseif op.f == "read" and op.outcome == "ok" then
    local adds = lists.filter(history, function(other) return other.f == "add" end)
    local is_down = lists.filter(adds, function(add) return (tonumber(add.value) or 0) < 0 end)[1]
    return adds[1] and (type(op.result) ~= "number" and "g-set" or is_down and "pn-counter"
      or "g-counter")
  end
  return nil
end

-- Infers the workload from a history's operations. Raises a failure if they do not identify it.
---@param history table[]
---@return string
local function infer(history)
  local kinds, has_read = {}, false
  for _, op in ipairs(history) do
    kinds[op.f] = true
    if BY_OPERATION[op.f] then
      return BY_OPERATION[op.f]
    end
  end
  for _, op in ipairs(history) do
    local is_read = op.f == "read" and op.outcome == "ok"
    local found = not (is_read and has_read) and workload_of(op, history)
    has_read = has_read or is_read
    if found then
      return found
    end
  end
  local names = format.list(sorted.keys(kinds), 8, function(f) return format.cut(f, 40) end)
  return failure.raise(("cannot tell the workload from its operations (%s); name it with -w")
    :format(format.clean(names))) --[[@as string]]
end

---@param text string
---@return table[]
local function lines_of(text)
  return lists.map(lists.matches(text, "[^\n]+"), function(line)
    local op = value.decode(line)
    return type(op) == "table" and type(op.f) == "string" and op or nil
  end)
end

--- Reads a history in Jepsen's format or in our own. Raises a failure if the history is invalid.
---@param text string
---@param name string? the workload; inferred if nil
---@param folder string? the folder of the history file, with a trailing slash
---@return sim.Operation[] history
---@return string workload
---@return boolean has_times
function lone_history.read(text, name, folder)
  local history, has_times
  text = failure.need(user_text.decode(text))
  if text:find('^%s*{%s*"') and not jepsen_reader.is_json(text) then
    name = name or infer(lines_of(text))
    local found, why = store.history(text, name)
    history, has_times = failure.need(found, why and why:gsub("^history%.jsonl[,:] ", "")), true
  else
    history, has_times = jepsen_reader.read(text)
    failure.need(history[1], "it has no operations", NOTHING_TO_JUDGE)
    name = name or infer(history)
    if name == "kafka" and folder then
      jepsen_reader.complete_polls(history, system.read_text(folder .. "history.txt") or "")
    end
    jepsen_reader.convert(history, name)
  end
  failure.need(name ~= "membership",
    "membership needs the faults of its run; give the run's folder")
  return history, name, has_times
end

-- Reads the options that affect the verdict from the command line in jepsen.log. It includes --bin,
-- because only Maelstrom has that option and its runs are judged by Maelstrom's rules.
---@param folder string
---@return table<string, string>? # nil without such a log
local function logged_options(folder)
  local line = maelstrom_run.command_line(folder .. ".")
  return line and { bin = line:match("%-%-bin[ =]+(%S+)"),
    workload = line:match("%s%-w%s+(%S+)") or line:match("%s%-%-workload[ =]+(%S+)"),
    availability = line:match("%-%-availability[ =]+([%w.]+)"),
    ["consistency-models"] = line:match("%-%-consistency%-models[ =]+[\"']*([%w,.+-]+)") }
end

-- Returns the workload that Maelstrom ran. Other tests of Jepsen may give the same names another
-- meaning, so their workload is inferred.
---@param logged table<string, string>? see logged_options
---@return string?
local function logged_workload(logged)
  return logged and logged.bin and lists.contains(workloads.names, logged.workload)
    and logged.workload or nil
end

-- Returns the nodes that were sent final operations, such as the last read of a set, or all nodes
-- if there are none. The verdict uses this list to name the nodes whose final operations failed.
---@param history sim.Operation[]
---@return string[]
local function nodes_of(history)
  local all, final = {}, {}
  for _, op in ipairs(history) do
    all[op.node], final[op.node] = true, op.final and not op.planned or final[op.node]
  end
  return sorted.keys(next(final) and final or all)
end

--- Reads the history in a file as a run that can be judged. Raises a failure if it cannot.
---@param path string
---@param given table<string, string|true> the options of `check`, as the user typed them
---@return sim.Run run
---@return string note # a line for the user that says what was read, and how it is judged
function lone_history.open(path, given)
  local text, why = system.read(path)
  local folder = path:match("^.*/") or ""
  local logged = logged_options(folder)
  local name, has_times = given.workload --[[@as string?]] or logged_workload(logged), nil
  local history, wrong, status = failure.catch(function()
    local found
    found, name, has_times = lone_history.read(failure.need(text, why), name, folder)
    return found
  end)
  history = failure.need(history, ("%s: %s"):format(path, wrong), status)
  local words = { "--bin", "history", "-w", name }
  for _, option in ipairs({ "consistency-models", "availability" }) do
    local chosen = given[option] or logged and logged[option]
    lists.append(words, chosen and { "--" .. option, chosen } or {})
  end
  local opts, end_us = description.copy(failure.need(parser.parse_run(words))), 0
  -- A required availability makes a history invalid even if no operation succeeded.
  failure.need(opts.availability or lists.find(history, function(op) return op.outcome == "ok" end),
    path .. ": no operation succeeded, so there is nothing to judge", NOTHING_TO_JUDGE)
  for _, op in ipairs(history) do
    end_us = math.max(end_us, op.complete_us or op.invoke_us)
  end
  opts.nodes, opts.time_limit = nodes_of(history), end_us / 1e6
  if given["initial-value"] then
    failure.need(name == "lin-kv", "--initial-value is only for registers, and this is " .. name,
      failure.BAD_OPTIONS)
    local typed = given["initial-value"] --[[@as string]]
    local decoded = value.decode(typed)
    opts.initial_value = decoded == nil and typed:gsub("^:", "") or decoded
  end
  opts.no_strict = given["no-strict"] ~= nil
  opts.strict = given.strict ~= nil and not opts.no_strict
  local none = { sent = 0, received = 0 }
  local run = { opts = opts, workload = name, script = path, history = history, faults = {},
    problems = json.array(), warnings = json.array(), counts = { clients = none, servers = none },
    assumes_models = not (given["consistency-models"] or logged) or nil,
    start_us = 0, duration_us = end_us, has_unknown_faults = true,
    policy = logged and logged.bin and "maelstrom" or "jepsen" }
  local models = assert(name):find("^txn%-") and table.concat(opts.consistency_models, ", ")
  return run, ("%s: %s of %s%s%s"):format(path, format.count(#history, "operation"), name,
    models and ", judged as " .. models or "",
    has_times and "" or "; it has no times, so each line counts as 1 ms")
end

return lone_history
