--- Runs the checkers and the detectors, and computes the figures of results.json with Maelstrom's
-- structure and key names. sim.store.keys adds the keys that repeat the verdict.
-- @module sim.run.results

local challenges = require "sim.options.challenges"
local checkers = require "sim.checkers"
local convergence = require "sim.checkers.convergence"
local decide = require "sim.verdict.decide"
local deployment = require "sim.nemesis.deployment"
local description = require "sim.options.description"
local detect = require "sim.verdict.detect"
local detect_timing = require "sim.verdict.detect.timing"
local escape = require "sim.base.escape"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local frozen = require "sim.record.frozen"
local histories = require "sim.record.history"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local mistakes = require "sim.workloads.mistakes"
local operations = require "sim.checkers.stats"
local patience = require "sim.checkers.patience"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local records = require "sim.record"
local segments = require "sim.server.segments"
local sorted = require "hearsay.sorted"
local stats = require "sim.base.stats"
local spans = require "sim.nemesis.spans"
local value = require "sim.base.value"
local warnings = require "sim.base.warnings"
local workloads = require "sim.workloads"

local results = {}

-- Message counts, in total and per operation, with Maelstrom's keys.
local function describe_net(counts, operation_count)
  local clients, servers = counts.clients, counts.servers
  local net = { ["valid?"] = true }
  for kind, c in pairs({ clients = clients, servers = servers, all = {
    sent = clients.sent + servers.sent, received = clients.received + servers.received,
  } }) do
    net[kind] = { ["send-count"] = c.sent, ["recv-count"] = c.received, ["msg-count"] = c.sent,
      ["msgs-per-op"] = operation_count > 0 and c.sent / operation_count or nil }
  end
  net.servers["longest-line"] = counts.longest
  return net
end

-- The figures by which runs are compared. The latency is the stable latency or the lag of polls if
-- the workload has one. Otherwise it is the reply time of the slowest kind of operation.
local function figures_of(built)
  local latencies = built.perf.latencies
  local stable = built.workload["stable-latencies"]
  local points = stable or built.workload["realtime-lag"]
  local unit = stable and "stable everywhere" or points and "lag of polls" or "answer"
  points = points or { ["0.5"] = 0, ["0.99"] = 0, ["1"] = 0 }
  for _, by_f in pairs(unit == "answer" and latencies or {}) do
    for point, key in pairs({ ["0.5"] = "median", ["0.99"] = "p99", ["1"] = "max" }) do
      points[point] = math.max(points[point], by_f[key])
    end
  end
  return {
    valid = built["valid?"], servers = built.net.servers["msgs-per-op"] or 0,
    all = built.net.all["msgs-per-op"] or 0, ok = built.availability["ok-fraction"],
    median = points["0.5"], high = points["0.99"], most = points["1"], unit = unit,
    spread = built.spread, ["has-link-latencies"] = built["has-link-latencies"],
    is_empty = built.stats["ok-count"] == 0 or nil,
  }
end

--- The figures of stored results, see results.build.
results.figures = figures_of

-- A copy in which invalid UTF-8 is escaped. `copies` has the tables that are already copied.
local function escaped(v, copies)
  if type(v) == "string" and not utf8.len(v) then
    return escape.terminal(v)
  elseif type(v) ~= "table" or value.is_wide(v) then
    return v
  elseif not copies[v] then
    copies[v] = value.is_array(v) and value.array({}) or {}
    for key, inner in pairs(v) do
      copies[v][escaped(key, copies)] = escaped(inner, copies)
    end
  end
  return copies[v]
end

-- Describes a cycle in a value, as in "a.next.prev is a again". `paths` has the path of each table
-- that is being searched, and false for the tables without a cycle.
local function find_cycle(v, path, paths)
  if type(v) ~= "table" or paths[v] ~= nil then
    return paths[v] and ("%s is %s again"):format(path, paths[v]) or nil
  end
  paths[v] = path
  local keys = {}
  for key, inner in pairs(v) do
    if type(inner) == "table" then
      table.insert(keys, key)
    end
  end
  table.sort(keys, function(a, b) return tostring(a) < tostring(b) end)
  for _, key in ipairs(keys) do
    local cycle = find_cycle(v[key], path .. "." .. tostring(key), paths)
    if cycle then
      return cycle
    end
  end
  paths[v] = false
  return nil
end

local NOT_JSON = "the workload's checker returned something that is not JSON: "

-- A value with its invalid UTF-8 escaped, or the reason why it still cannot be stored. A cycle also
-- gets a warning.
local function repaired(run, v, path)
  local cycle = type(v) == "table" and find_cycle(v, path, {})
  if cycle then
    if not warnings.find(run.warnings, "checker") then -- a stored run has it
      warnings.add(run.warnings, "checker", run.workload, nil, "its result has a cycle: " .. cycle)
    end
    return NOT_JSON .. "it has a cycle: " .. cycle
  elseif pcall(results.encode, v) then
    return v
  end
  local copy = escaped(v, {})
  local ok, why = pcall(results.encode, copy)
  return ok and copy or NOT_JSON .. tostring(why)
end

-- Repairs each field of a user's result that cannot be stored. One bad error hides no other.
local function storable(run, result, ...)
  for name, field in pairs(result) do
    if name == "errors" and type(field) == "table" and field[1] then
      for i, entry in ipairs(field) do
        field[i] = repaired(run, entry, "errors." .. i)
      end
    end
    result[name] = repaired(run, field, tostring(name))
  end
  return result, ...
end

local function workload_checker(run)
  local workload = workloads.get(run.workload)
  local function check_workload(history, opts)
    return storable(run, mistakes.check_result(
      workload.check(history, opts, spans.of(run.faults, run.opts.nodes), run.views)))
  end
  return extension.is_file(run.workload) and patience.watched(check_workload)
    or workload.census and check_workload or workload.check
end

local function run_checkers(run, by_name)
  local options = run.workload_opts or description.for_workload(run.opts)
  options.policy, options.services = run.policy, run.services or options.services
  return checkers.compose(by_name, histories.for_checker(records.for_workload(run).history),
    options)
end

--- Runs only the workload's checker, on a run that may still go on. Raises a failure if an
-- interrupt ends the checker.
-- @tparam table run
-- @treturn table a sim.CheckedWorkload
function results.check_workload(run)
  local built, details
  local is_interrupted = patience.run(function()
    built, details = run_checkers(run, { workload = workload_checker(run) })
  end)
  failure.need(not is_interrupted, "interrupted", failure.INTERRUPTED)
  return { result = built.workload, details = details.workload }
end

-- The results and the details of all checkers.
local function check(run, checked)
  return run_checkers(run, {
    availability = function(history, options)
      return operations.availability(options.from and options.availability
        and deployment.without_redirected(history, run.faults) or history, options)
    end,
    workload = checked and function() return checked.result, checked.details end
      or workload_checker(run),
    stats = function(history) return operations.check(history, run.has_recovered) end,
    converged = run.contents and function()
      return convergence.check(run.contents, workloads.get(run.workload).contents.noun)
    end,
  })
end

-- Adds the findings that rest on the others. They keep `valid?` as it is.
local function conclude(run, details)
  run.findings = detect_timing(run, details.detected, details.figures)
  run.decision = decide(run.findings, policy.of(run))
end

--- Judges a run, and sets its `findings` and its `decision`.
-- @tparam table run see sim.run.runner
-- @tparam[opt] table checked the result of results.check_workload for the same history
-- @treturn table the results
-- @treturn table details that are not part of them: `workload`, the details of its checker;
--   and `figures`, by which runs are compared:
--
--   - valid: true, false or "unknown"
--   - servers, all: messages between nodes, and in all, by operation; 0 without operations
--   - median, high, most: milliseconds; high is the 99th percentile
--   - unit: what these latencies are
--   - ok: the share of operations that succeeded
--   - spread: see sim.spread; only for broadcast and sets
--   - is_empty: no operation succeeded, so the figures mean nothing and are not shown
function results.build(run, checked)
  if not run.policy then
    run.policy = policy.choose(run.workload, segments.are_in(run.journal or ""))
  end
  local built, details
  local function find()
    run.findings = detect(run, { workload = built.workload, details = details.workload,
      stats = built.stats, availability = built.availability, converged = built.converged })
  end
  if patience.run(function()
    built, details = check(run, checked)
    find()
  end) then
    run.interrupted = true
    find()
  end
  run.decision = decide(run.findings, policy.of(run))
  built.net = describe_net(run.counts, #run.history)
  built.spread, built.groups = run.spread, run.groups
  built["has-link-latencies"] = run.has_link_latencies
  built.measures = measures.with_checker(run.measures,
    extension.is_file(run.workload) and built.workload or nil)
  built.perf = { ["valid?"] = true, latencies = stats.latencies(frozen.original(run.history)) }
  built.warnings, built.interrupted = run.warnings, run.interrupted
  built.seed, built["start-us"] = run.opts.seed, run.start_us
  -- An interrupt comes at a moment that nobody chose, so a fingerprint would mean nothing.
  built.fingerprint = not run.interrupted and run.fingerprint or nil
  -- Users' programs and workloads read these two from the run.
  local defects = lists.map(run.decision.findings, function(found) return found.evidence.defect end)
  built["valid?"], built.defects = run.decision.checker_valid, defects[1] and defects or nil
  details.figures, details.detected = figures_of(built), run.findings
  conclude(run, details)
  return built, details
end

--- Returns a new record of a judged run, with the facts of sim.record.timing.
function results.amend(run, facts)
  local amended = records.extend(run, facts)
  conclude(amended, run.details)
  return amended
end

--- Returns the record of a run that is held to the limits of a challenge, if that has any.
-- @tparam table run
-- @tparam[opt] string name
function results.for_challenge(run, name)
  if not (name and challenges.tasks[name].limits) then
    return run
  end
  local held = results.amend(run, { challenge = name })
  return records.extend(held, { command = results.command(held, run.opts, held.decision) })
end

--- The words of the command for some options. It names the run's challenge if only that shows the
-- finding.
function results.command_words(run, opts, decision)
  local is_missed = finding.first({ decision.cause }, "over the limits")
  return printer.shell_words(opts, { challenge = is_missed and run.challenge })
end

--- The same command as one text.
function results.command(run, opts, decision)
  return table.concat(results.command_words(run, opts, decision), " ")
end

local function has_tables(t)
  for _, element in pairs(t) do
    if type(element) == "table" then
      return true
    end
  end
end

--- The JSON text of results, the same in every run. A table with other tables in it has a line for
-- each element.
function results.encode(built, indent)
  if type(built) ~= "table" or not has_tables(built) then
    return value.text(built)
  end
  local is_array, lines = value.is_array(built), {}
  local inner = "\n" .. (indent or "") .. "  "
  for i, key in ipairs(sorted.keys(built)) do
    lines[i] = inner .. (is_array and "" or value.text(key) .. ": ")
      .. results.encode(built[key], inner:sub(2))
  end
  local text = table.concat(lines, ",") .. inner:sub(1, -3)
  return is_array and "[" .. text .. "]" or "{" .. text .. "}"
end

return results
