--- Reads the folder of a run that Maelstrom stored: its log, its results and its faults.
--- sim.store.lone_history reads the operations. The messages are in a binary format that we skip.

local crashes = require "sim.program.crashes"
local edn_reader = require "sim.store.edn_reader"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

---@class sim.MaelstromRun the facts in Maelstrom's files; an aborted run lacks some of them
---@field arguments string? the arguments of `maelstrom test`
---@field script string? the value of --bin, followed by the node's arguments
---@field time_limit number? the time limit in seconds
---@field verdict string? a word such as "VALID" or "INVALID"
---@field lost number? the number of lost values, for a broadcast or set workload
---@field counts table? the numbers of messages sent and received, for clients and for servers
---@field figures table the key figures that Maelstrom reports, such as messages per operation

---@class sim.LoggedProblem
---@field label string
---@field text string describes the problem, and names the node if there is one
---@field excerpt string[] the lines to quote below the text, such as a script's source lines

local maelstrom_run = {}

--- Whether a folder has the files of Maelstrom, and not ours.
---@param folder string
---@return boolean
function maelstrom_run.is_in(folder)
  local function has(name) return system.exists(folder .. "/" .. name) end
  return not lists.find({ "run.json", "results.json", "history.jsonl" }, has)
    and lists.find({ "history.edn", "results.edn", "jepsen.log" }, has) ~= nil
end

--- The command line in jepsen.log.
---@param folder string
---@return string?
function maelstrom_run.command_line(folder)
  local file <close> = io.open(folder .. "/jepsen.log")
  return (file and file:read(20000) or ""):match("Command line:%s*([^\n]*)")
end

---@param text string
---@return table # the EDN map in the text, or an empty table if there is none
local function map_in(text)
  local found
  failure.catch(edn_reader.each, text, function(v) found = v end)
  return type(found) == "table" and found or {}
end

---@param v any
---@param ... string keys, the outermost first
---@return number?
local function number_at(v, ...)
  for _, key in ipairs({ ... }) do
    v = type(v) == "table" and v[key]
  end
  return type(v) == "number" and v or nil
end

---@param results table
---@return table?
local function counts_of(results)
  local counts = {}
  for _, kind in ipairs({ "clients", "servers" }) do
    local sent = number_at(results, "net", kind, "send-count")
    local received = number_at(results, "net", kind, "recv-count")
    if not (sent and received) then
      return nil
    end
    counts[kind] = { sent = sent, received = received }
  end
  return counts
end

--- Reads the log and the results.
---@param folder string
---@return sim.MaelstromRun
function maelstrom_run.read(folder)
  local text = system.read_text(folder .. "/results.edn") or ""
  local results = map_in(text)
  local ending = map_in("{" .. (text:sub(-100):match(":valid%? :?%l+}%s*$") or "}"))
  local line = format.clean(maelstrom_run.command_line(folder) or "")
  local bin = line:match('%-%-bin[ =]+"(.-)"') or line:match("%-%-bin[ =]+(%S+)")
  return {
    arguments = line:match("%f[%w]test (.*)"),
    script = bin and bin .. (line:match(" %-%-( .*)") or ""),
    time_limit = tonumber(line:match("%-%-time%-limit[ =]+(%d+)") or ""),
    -- Clojure prints some values that are not valid EDN, so parsing the whole file can fail. We
    -- then take the verdict from the end of the file.
    verdict = marks.word(results["valid?"]) or marks.word(ending["valid?"]),
    counts = counts_of(results), lost = number_at(results, "workload", "lost-count"),
    figures = { servers = number_at(results, "net", "servers", "msgs-per-op"),
      median = number_at(results, "workload", "stable-latencies", "0.5"),
      most = number_at(results, "workload", "stable-latencies", "1"), unit = "stable everywhere",
      ok = number_at(results, "availability", "ok-fraction") },
  }
end

-- Removes the timestamp and node id from a line of a script's log.
---@param line string
---@return string
local function unstamped(line)
  return (line:gsub("^%s*%d+%.%d%d%d %S+ ", ""))
end

--- Returns the problems in a run's logs: a program that could not start, the nodes that jepsen.log
--- reports as crashed, and then the errors in the other nodes' logs.
---@param folder string
---@return sim.LoggedProblem[]
function maelstrom_run.logged_problems(folder)
  local problems, has_crashed = {}, {}
  local function add(label, text, log)
    table.insert(problems, { label = label, text = format.clean(text),
      excerpt = lists.map(crashes.excerpt(log) or {}, format.clean) })
  end
  local jepsen_log = system.read(folder .. "/jepsen.log") or ""
  local bin, why = jepsen_log:match('Cannot run program "([^\n]-)"[^\n]-error[=:] ?%d+,? ([^\n]*)')
  if bin then
    why = why:match("^%((.*)%)%s*$") or why -- as after "Exec failed, error: 2"
    add("Maelstrom's command", ('Maelstrom could not start "%s": %s%s'):format(bin, why,
      bin:find(" ") and ". It takes --bin as one path, so put arguments after --" or ""), "")
  end
  for id, status in jepsen_log:gmatch("Node ([^%s/]+) crashed with exit status (%d+)") do
    if not has_crashed[id] then
      local log = system.read(("%s/node-logs/%s.log"):format(folder, id)) or ""
      local words = crashes.last_words((log:gsub("\n\t> [^\n]*", ""))) -- without excerpts
      has_crashed[id] = true
      add("Crashed nodes", ("%s crashed with exit status %s%s"):format(id, status,
        words and "; it logged: " .. unstamped(words) or ""), log)
    end
  end
  for _, path in ipairs(tree.glob(folder, { "node-logs/*.log" })) do
    local id, log = tree.stem(tree.name(path)), system.read(path) or ""
    local count, first = crashes.find(log)
    if first and not has_crashed[id] then
      add("Errors in the logs", ("%s logged %s: %s"):format(id,
        count == 1 and "an error" or format.count(count, "error") .. ", first", unstamped(first)),
        log)
    end
  end
  return problems
end

--- Says why a run has ended before Maelstrom stored a history.
---@param folder string
---@return string
function maelstrom_run.why_aborted(folder)
  local exception = (system.read_text(folder .. "/jepsen.log") or ""):match(
    "Test crashed!%s*([^\r\n]+)")
  if not exception then
    return "Maelstrom was stopped before the test had ended"
  end
  return "Maelstrom's test crashed: " .. format.clean((exception:gsub("^[%w.$]+: ", "")))
end

-- Our name of the fault that each operation of Maelstrom's nemesis begins or ends.
local BEGINS = { ["start-partition"] = "partition", kill = "kill", pause = "pause" }
local ENDS = { ["stop-partition"] = "partition", start = "kill", resume = "pause" }

-- Describes the result of a kill or a pause, such as {"n1" :killed, "n2" :not-running}.
---@param statuses table<string, any> by node
---@return string
local function describe_victims(statuses)
  local ids = lists.filter(sorted.keys(statuses), function(id)
    return statuses[id] == "killed" or statuses[id] == "paused"
  end)
  return ids[1] and format.clean(("%s %s"):format(table.concat(ids, " "), statuses[ids[1]]))
    or "no running node"
end

--- Reads the partitions, kills and pauses from history.edn, as fault windows with the fields that
--- the report draws. Each operation of the nemesis has two lines: its request and its result.
---@param folder string
---@param end_us integer the time at which the run ended
---@return table[]
function maelstrom_run.faults(folder, end_us)
  local windows, open = {}, {}
  for line in io.lines(folder .. "/history.edn") do
    local entry = line:find(":process :nemesis", 1, true) and map_in(line) or {}
    local time_us = math.min(end_us, (number_at(entry, "time") or 0) // 1000)
    local begun, ended = BEGINS[entry.f], ENDS[entry.f]
    if begun and not open[begun] then
      open[begun] = { number = #windows + 1, fault = begun, from_us = time_us, to_us = end_us,
        text = type(entry.value) == "string" and entry.value or begun }
      table.insert(windows, open[begun])
    elseif begun and begun ~= "partition" and type(entry.value) == "table" then
      open[begun].text = describe_victims(entry.value)
    elseif open[ended] then
      open[ended].to_us = time_us
      open[ended] = nil
    end
  end
  return windows
end

return maelstrom_run
