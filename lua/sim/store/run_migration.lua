--- Brings the files of a stored run into today's form when sim.store opens them. No other module
--- knows what earlier releases wrote.
---
--- Format 1 had fewer fields in run.json, some under other names, and results.json held the rest.
--- Format 2 has gained fields since, so its steps look for a missing field and not for a number.

local description = require "sim.options.description"
local finding = require "sim.verdict.finding"
local incidents = require "sim.record.incidents"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local system = require "sim.base.system"
local verdicts = require "sim.show.verdict"
local warnings = require "sim.base.warnings"

local any, integer = schema.any, schema.integer

local SIGSEGV = 11

local COUNTS = schema.object({ ["send-count"] = integer, ["recv-count"] = integer }, nil, any)
local META_1 = schema.object({ ["duration-us"] = integer,
  faults = schema.list(schema.object({ ["from-us"] = integer, ["to-us"] = integer }, nil, any)),
}, nil, any)
local RESULTS_1 = schema.object({
  ["start-us"] = integer,
  net = schema.object({ clients = COUNTS, servers = COUNTS }, nil, any),
  exceptions = schema.object({ exceptions = schema.list(any) }, nil, any),
}, nil, any)

-- Format 1 also listed the options of `test` that do not affect a run. This table gives the number
-- of words that each of them takes up.
local NEUTRAL_OPTIONS = { ["--test-count"] = 2, ["--store"] = 2, ["--json"] = 1,
  ["--log-stderr"] = 1, ["--log-net-send"] = 1, ["--log-net-recv"] = 1, ["--no-report"] = 1,
  ["--edn"] = 1, ["--open"] = 1 }

local RULE_CODES = { stuck = "stuck", ["script errors"] = "script error" }

local migration = {}

---@param net table the entry net.clients or net.servers of results.json
---@return {sent: integer, received: integer}
local function counts_of(net)
  return { sent = net["send-count"], received = net["recv-count"] }
end

---@param words string[]
---@return string[]
local function without_neutral_options(words)
  local kept, i = {}, 1
  while words[i] and words[i] ~= "--" do
    if NEUTRAL_OPTIONS[words[i]] then
      i = i + NEUTRAL_OPTIONS[words[i]]
    elseif NEUTRAL_OPTIONS[words[i]:match("^(.-)=")] then
      i = i + 1
    else
      kept[#kept + 1], i = words[i], i + 1
    end
  end
  return table.move(words, i, #words, #kept + 1, kept)
end

-- Format 1 has the words that the user typed. If they repeat --faults, the run had only the last.
---@param words string[]
---@return string[]
local function with_last_faults(words)
  local kept, i, faults = {}, 1, nil
  while words[i] and words[i] ~= "--" do
    if words[i] == "--faults" then
      faults, i = words[i + 1], i + 2
    elseif words[i]:find("^%-%-faults=") then
      faults, i = words[i]:match("=(.*)"), i + 1
    else
      kept[#kept + 1], i = words[i], i + 1
    end
  end
  if faults then
    table.move({ "--faults", faults }, 1, 2, #kept + 1, kept)
  end
  return table.move(words, i, #words, #kept + 1, kept)
end

---@param run table the content of run.json
---@param results table the content of results.json
---@return string? # an error message that names the damaged file; nil on success
local function from_format_1(run, results)
  local why = META_1(run)
  if why then
    return "run.json: " .. why
  end
  why = RESULTS_1(results)
  if why then
    return "results.json: " .. why
  end
  local net = results.net
  run.arguments = with_last_faults(without_neutral_options(run.arguments))
  run.counts = { clients = counts_of(net.clients), servers = counts_of(net.servers),
    longest = net.servers["longest-line"] }
  run.start_us, run.duration_us = results["start-us"], run["duration-us"]
  run.problems, run.warnings = results.exceptions.exceptions, json.array({})
  run.fingerprint, run.interrupted = results.fingerprint, results.interrupted
  for _, fault in ipairs(run.faults) do
    fault.from_us, fault.to_us = fault["from-us"], fault["to-us"]
    fault["from-us"], fault["to-us"] = nil, nil
  end
  return nil
end

--- Changes the content of run.json in place, so that today's schema accepts it.
---@param run table the content of run.json, of which only `format` and `arguments` are checked
---@param read_results fun(): table returns the content of results.json
---@return string? # an error message that names the damaged file; nil on success
function migration.reshape(run, read_results)
  if run.format == 1 then
    return from_format_1(run, read_results())
  end
  -- 0.6.0 wrote the field `struck` of a fault as {} when it was an empty list.
  for _, window in ipairs(type(run.faults) == "table" and run.faults or {}) do
    if type(window) == "table" and type(window.struck) == "table" and not next(window.struck) then
      window.struck = json.array()
    end
  end
  return nil
end

-- Rebuilds the events of the nodes. 0.7.0 kept only the worst exit, as a warning with its cause.
---@param run sim.Run
---@return sim.NodeEvent[]
local function events_of(run)
  local events, warning = json.array(), warnings.find(run.warnings, "restarts")
  if not (warning and warning.cause) then
    return events
  end
  local node, time_us = warning.node, run.start_us + (warning.time or -1) // 1000
  if warning.cause ~= "start" then
    table.insert(events, { kind = "set up", node = node, time_us = time_us })
  end
  if warning.cause == "disk" then
    table.insert(events, { kind = "disk failed", node = node, time_us = time_us })
  end
  local how, quote = warning.text:match("^a program (.-), and was started again(.*)$")
  table.insert(events, { kind = "exited", node = node, time_us = time_us, is_restarted = true,
    signal = warning.cause == "memory" and SIGSEGV or nil,
    how = ((how or "exited"):gsub(" before the load$", "")),
    last_error = quote and quote:match("^: (.+)") })
  return events
end

-- Rebuilds the incidents, such as malformed replies. Releases up to 0.8.0 stored them only as
-- warnings.
---@param run sim.Run
---@return sim.Incident[]
local function incidents_of(run)
  local kinds = {}
  for kind, label in pairs(incidents.LABELS) do
    kinds[label] = kind
  end
  return lists.map(run.warnings, function(warning)
    local excuses = warning["our-limit"]
    local kind = excuses and "limit" or kinds[warning.kind]
    return kind and { kind = kind, node = warning.node, text = warning.text, time = warning.time,
      count = warning.count, summary = warning.summary, rule = warning.rule,
      name = excuses and warning.kind or nil, excuses = excuses }
  end)
end

---@param run table the content of run.json
---@return boolean
local function is_live(run)
  return lists.find(run.arguments, function(word)
    return word == "--live" or word:find("^%-%-live=")
  end) ~= nil
end

-- Returns the ids of a real cluster. Before run.json had them, they were n0, n1, .., each with a
-- log.
---@param folder string
---@return string[]
local function logged_nodes(folder)
  local ids = { "n0" }
  while system.exists(("%s/node-logs/n%d.log"):format(folder, #ids)) do
    ids[#ids + 1] = "n" .. #ids
  end
  return ids
end

--- Adds the fields that a run lacks because an earlier release stored it.
---@param run table the content of run.json, which today's schema has accepted
---@param folder string the folder of the run
function migration.complete(run, folder)
  run.events = run.events or events_of(run)
  run.incidents = run.incidents or incidents_of(run)
  for _, incident in ipairs(run.incidents) do
    if incident.kind == "script error" then
      incident.node_count = incident.node_count or 1
    end
  end
  for _, problem in ipairs(run.problems) do
    if problem.rule and not finding.is_code(problem.code) then -- up to 0.4.0 there were no codes
      problem.code = RULE_CODES[problem.rule] or "broken fact"
    end
  end
  if not run.nodes and is_live(run) then
    run.nodes = logged_nodes(folder)
  end
end

--- Adds --wasm to the options of a run that used WebAssembly without saying so. Up to 0.3.0, source
--- code was built for WebAssembly by default. Every other run in virtual time has an option or a
--- file extension that identifies its engine.
---@param run table the content of run.json
---@param opts sim.Description the run's parsed arguments
---@return sim.Description
function migration.options(run, opts)
  local words = lists.append(lists.append({}, opts.bin or {}), opts.args)
  local names_engine = opts.native or opts.virtual_time or opts.real_time or opts.live
    or lists.find(words, function(word) return word:find("%.lua$") or word:find("%.wasm$") end)
  if run.fingerprint and not names_engine then
    return description.vary(opts, { wasm = true })
  end
  return opts
end

--- Adds the headline of the verdict record to results.json. Releases up to 0.4.0 stored only a line
--- such as "INVALID: 3 values lost", in run.json.
---@param results table the content of results.json, not checked
---@param run table the content of run.json, not checked
function migration.results(results, run)
  if type(results[verdicts.KEY]) ~= "table" then
    local line = type(run.verdict) == "string" and run.verdict or ""
    results[verdicts.KEY] = { headline = (line:gsub("^%u+: ", "")) }
  end
end

--- Repairs a line of messages.jsonl that is not JSON. Up to 0.8.0, a server's segment could be cut
--- behind the end of its data.
---@param line string
---@return string
function migration.message(line)
  return (line:gsub('"}?","is_cut":true}}}$', '"}}}'))
end

return migration
