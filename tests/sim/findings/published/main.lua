-- Runs plain explore on the published bugs of bugs.lua, and prints the cost and the story of each:
--
--     make test-published-bugs [SEEDS=100] [CONTROL_SEEDS=30] [ONLY=text] [SHRINK=no] [QUICK=1]
--
-- Exits with status 1 if a bug is missed, or a control fails. A miss of a bug with `by_luck` is
-- only reported. QUICK takes only the bugs that name their style, without shrinking and controls,
-- and also fails if that style gets no seed. It also runs the `direct` commands.

local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local servers = dofile("tests/sim/findings/published/servers.lua")
local shell = dofile("tests/helpers/shell.lua")

local function setting(name, default)
  local text = os.getenv(name) or ""
  return text ~= "" and text or default
end

local MEASURE = arg[1] .. "/tests/project/bench/measure family - "
local IS_QUICK = setting("QUICK")
local counts = { ok = 0, FAIL = 0, skip = 0, miss = 0 }

local function report(outcome, text, ...)
  counts[outcome] = counts[outcome] + 1
  print(("%-4s " .. text):format(outcome, ...))
  io.stdout:flush()
end

-- Returns the JSON of a command, and the processor time of all its processes.
local function run(prefix, command)
  local out = shell.output(MEASURE .. "sh -c "
    .. shell.quote(("%s %s --json; true"):format(prefix, command)))
  local result, cost = out:match("^(.*)\n([^\n]*)$")
  return assert(result and json.decode(result), command .. " has failed"), json.decode(cost).cpu_s
end

-- One thread, since a second one would spend time on seeds after the first failure.
local function explore(bug, seeds)
  local prefix, missing = servers.prefix(bug)
  if not prefix then
    return report("skip", "%s: %s", bug.name, missing)
  end
  local totals, seconds = run(prefix, ("./sim explore %s --seeds %s --no-shrink --threads 1")
    :format(bug.explore, seeds))
  local style = lists.find(totals.styles, function(one) return one.name == bug.style end)
  return { prefix = prefix, failure = totals.failures[1],
    lacks_style = bug.style and not (style and style.seeds > 0),
    text = ("%s, %s: %d seeds, %d unknown, %.0f CPU-s"):format(bug.name, bug.version, totals.seeds,
      totals["unknown-count"], seconds) }
end

local function score(bug)
  local search = explore(bug, setting("SEEDS", bug.seeds or 100))
  local failure = search and search.failure
  if search and not failure and bug.by_luck then
    report("miss", "%s: missed; the search finds it only by luck", search.text)
  elseif search and not failure then
    report("FAIL", "%s: missed", search.text)
  elseif failure then
    report(failure.verdict:find(bug.shows) and not search.lacks_style and "ok" or "FAIL",
      "%s, by %s\n     %s\n     %s\n     %s", search.text, failure.style, bug.source,
      failure.verdict, failure.command)
  end
  if failure and setting("SHRINK") ~= "no" and not IS_QUICK then
    local totals, seconds = run(search.prefix, ("./sim explore %s --seed %d --seeds 1"):format(
      bug.explore, failure.seed))
    local shrunk = totals.failures[1].shrunk
    print(("     shrunk in %d runs and %.0f CPU-s to %s and %s\n     %s"):format(shrunk.runs,
      seconds,
      format.count(shrunk.faults, "fault"), format.count(shrunk.operations, "operation"),
      shrunk.command))
    for _, event in ipairs(shrunk.story) do
      print(("     %10s  %s"):format(format.seconds(event.time), event.text))
    end
  end
end

local function try_control(bug)
  local fixed = setmetatable(bug.control, { __index = bug })
  fixed.name = bug.name .. ", fixed"
  local search = explore(fixed, setting("CONTROL_SEEDS", 30))
  if search and search.failure then
    report("FAIL", "%s\n     %s\n     %s", search.text, search.failure.verdict,
      search.failure.command)
  elseif search then
    report("ok", "%s: nothing found", search.text)
  end
end

local function has_symptom(bug, results)
  if bug.crash then
    return json.encode(results["verdict-record"]):find(bug.crash, 1, true) ~= nil
  end
  return results.workload["lost-count"] == 1
end

local function try_directly(bug, prefix)
  for _, version in ipairs({ bug, bug.control }) do
    local results = run(prefix, ("./sim test %s %s --strict --store %s/published"):format(
      version.explore, bug.direct:gsub("\n%s*", " "), arg[1]))
    local is_right = results["valid?"] == true
    if version == bug then
      is_right = results["valid?"] == false and has_symptom(bug, results)
    end
    report(is_right and "ok" or "FAIL", "%s%s, with given faults: %s", bug.name,
      version == bug and "" or ", control", results["verdict-record"].headline)
  end
end

local function try_natively(bug, prefix)
  for _, case in ipairs({ { bug.native, "^BUG" }, { bug.native .. " control", "^OK" } }) do
    local command = "tests/sim/findings/published/native/run " .. case[1]
    local out = shell.output(("%s %s 2>&1; true"):format(prefix, command))
    report(out:match("[^\n]*$"):find(case[2]) and "ok" or "FAIL", "%s\n     %s", command,
      (out:gsub("\n", "\n     ")))
  end
end

-- Shows a bug and its control without a search.
local function reproduce(bug)
  local prefix, missing = servers.prefix(bug)
  if not prefix then
    return report("skip", "%s: %s", bug.name, missing)
  end
  try_directly(bug, prefix)
  if bug.native and not IS_QUICK then
    try_natively(bug, prefix)
  end
end

for _, bug in ipairs(dofile("tests/sim/findings/published/bugs.lua")) do
  assert(bug.direct or not bug.by_luck, bug.name .. ": by_luck needs direct")
  local is_chosen = bug.name:find(setting("ONLY", ""), 1, true)
  if is_chosen and bug.direct then
    reproduce(bug)
  end
  if is_chosen and (bug.style or not IS_QUICK) then
    score(bug)
    if bug.control and setting("CONTROL_SEEDS") ~= "0" and not IS_QUICK then
      try_control(bug)
    end
  end
end
if counts.miss > 0 then
  print(format.count(counts.miss, "bug") .. " missed that a search finds only by luck")
end
print(("%d passed, %d failed, %d skipped"):format(counts.ok, counts.FAIL, counts.skip))
os.exit(counts.FAIL == 0)
