-- Plants known bugs, runs explore with and without the program's facts, and prints what it found:
--
--     make test-planted-bugs [SEEDS=1000] [ONLY=text] [FACTS=with|without] [OPTIONS=..] [QUICK=1]
--     make test-planted-bugs PROGRAMS=libraries [the same]
--
-- The budget is in seeds, so the result is the same on every machine. OPTIONS go to explore. Exits
-- with status 1 if a bug is missed that is not known to be hard, if a program without a bug fails,
-- if a shrunk command fails without its bug, if recording changes a failing run, or if a verdict
-- names a false cause. QUICK takes only
-- the bugs that are not hard, does not shrink, and has facts only for a bug that needs them. It
-- also fails if one of the styles that this score rests on gets no seed.
--
-- `story` says whether the story has a message that the bug has mishandled, for the bugs that mark
-- those (protocols/marks.lua). `seen` takes the first few seeds in which a fact breaks, and counts
-- those that fail without facts too.

local diagnoses = dofile("tests/sim/findings/verdicts/diagnoses.lua")
local json = require "hearsay.json"
local plant = dofile("tests/sim/findings/planted/plant.lua")
local shell = dofile("tests/helpers/shell.lua")

local function setting(name, default)
  local text = os.getenv(name) or ""
  return text ~= "" and text or default
end

local IS_QUICK = setting("QUICK")
local FIRST, SEEDS = tonumber(setting("SEED", 1)), tonumber(setting("SEEDS", 1000))
local OPTIONS = "--json " .. setting("OPTIONS", "")
local REACTION_US = 100000
local BROKEN_FACTS = 5 -- seeds for `seen`
local FACTS = setting("FACTS", IS_QUICK and "without")
local COLUMNS = FACTS and { FACTS } or { "without", "with" }
assert(not FACTS or FACTS == "with" or FACTS == "without", "FACTS must be with or without")

local STYLES = { "checklist", "small runs", "each fault", "stale leader", "adversary", "swarm",
  "overlapping faults" }
local seeds_by_style = {}

local NAME, CELLS = "%-40s", " | %-7s %5s %6s %6s %4s %5s"

-- Returns the results of explore, with `seconds` of processor time. `how` has `facts`, "with" or
-- "without"; the `first` seed and their `count`; and `shrinks`.
local function explore(sh, bug, how)
  local out = plant.with(sh, bug, function()
    return shell.output(("cd %s && ./sim explore %s --seed %d --seeds %d %s %s 2>err; times")
      :format(shell.quote(sh.folder), how.facts == "without" and bug.without_facts or bug.arguments,
        how.first, how.count, how.shrinks and "" or "--no-shrink", OPTIONS))
  end, how.facts == "without")
  local text, times = out:match("^(.*})(.*)$")
  local found = json.decode(text or "") or error(bug.name .. ": " .. sh:read("err"), 0)
  for _, style in ipairs(found.styles) do
    seeds_by_style[style.name] = (seeds_by_style[style.name] or 0) + style.seeds
  end
  found.seconds = 0
  for minutes, seconds in times:gmatch("(%d+)m([%d.]+)s") do
    found.seconds = found.seconds + 60 * minutes + seconds
  end
  return found
end

local function test(sh, command)
  return sh:run(command .. " --json --no-report", { cwd = sh.folder })
end

-- Whether a story has the message of a mark at a time. A node may act a little after the arrival.
local function has_message(story, name, time_us)
  local how, src, dest, kind = name:match("^(%l+) (%S+) (%S+) (%S+)$")
  for _, event in ipairs(story) do
    for _, arrow in ipairs(event.arrows or {}) do
      local waited_us = arrow.received and time_us - arrow.received // 1000
      local fits = how == "missed" and (not waited_us or waited_us < 0)
        or how == "mishandled" and waited_us and waited_us >= 0 and waited_us <= REACTION_US
      if fits and arrow.src == src and arrow.dest == dest and arrow.kind == kind then
        return true
      end
    end
  end
  return false
end

-- Returns "yes" or "NO"; nil if the bug has marked no message.
local function judge_story(sh, bug, shrunk, facts)
  local run = bug.has_marks and plant.with(sh, bug, function()
    test(sh, shrunk.command)
    return json.decode(sh:read("store/latest/run.json"))
  end, facts == "without") or {}
  local word
  for name, picture in pairs(run.measure_pictures or {}) do
    for _, dot in ipairs(picture.dots) do
      word = (word == "yes" or has_message(shrunk.story, name, dot[1])) and "yes" or "NO"
    end
  end
  return word
end

-- Returns how many of the first seeds with a broken fact fail without facts too, and of how many.
local function count_seen(sh, bug, failure)
  local seen, broken = 0, 0
  while failure and broken < BROKEN_FACTS do
    if failure["verdict-record"].kind == "broken fact" then
      local blind = explore(sh, bug, { facts = "without", first = failure.seed, count = 1 })
      seen, broken = seen + blind["invalid-count"], broken + 1
    elseif broken == 0 then
      break -- a client shows this bug sooner than a fact
    end
    local left = FIRST + SEEDS - failure.seed - 1
    failure = left > 0 and broken < BROKEN_FACTS
      and explore(sh, bug, { facts = "with", first = failure.seed + 1, count = left }).failures[1]
  end
  return seen, broken
end

local function cells(bug, found)
  local failure = found.failures[1]
  local shrunk = failure and failure.shrunk or {}
  local word = failure and "found" or "MISSED"
  if bug.is_unchanged then
    word = failure and "FAILS" or "passes"
  end
  return CELLS:format(word, found.seeds, ("%.1f"):format(found.seconds), shrunk.faults or "",
    shrunk.operations or "", found.story or "")
end

local groups, scores = {}, {} -- scores: by group and column, {count, seconds of those found}

local function score(bug, column, found)
  if not scores[bug.group] then
    groups[#groups + 1] = bug.group
    scores[bug.group] = { with = { count = 0 }, without = { count = 0 } }
  end
  local times = scores[bug.group][column]
  times.count = times.count + 1
  if found.failures[1] then
    table.insert(times, found.seconds)
  end
end

local all_seen, all_broken = 0, 0

local function seen_cell(sh, bug, failure)
  if FACTS or bug.has_no_facts or bug.is_unchanged then
    return ""
  end
  local seen, broken = count_seen(sh, bug, failure)
  all_seen, all_broken = all_seen + seen, all_broken + broken
  return broken > 0 and seen .. "/" .. broken or ""
end

-- Prints the row of a bug. Returns false if it fails the test.
local function try(sh, bug)
  local row, is_fine, found, failure, unfair = NAME:format(bug.name), true, nil, nil, nil
  for _, column in ipairs(IS_QUICK and bug.needs_facts and { "with" } or COLUMNS) do
    if not (bug.has_no_facts and found) then
      found = explore(sh, bug,
        { facts = column, first = FIRST, count = SEEDS, shrinks = not IS_QUICK })
      local shrunk = not bug.is_unchanged and found.failures[1] and found.failures[1].shrunk
      found.story = shrunk and judge_story(sh, bug, shrunk, column)
      local words = found.failures[1] and found.failures[1].command:match(" test (.*)")
      if words and not plant.is_recordable(sh, bug, words, column == "without") then
        print("Recording changes this run: " .. found.failures[1].command)
        is_fine = false
      end
      local fixed = shrunk and not bug.may_fail and shrunk.command:gsub(" bug=[%w_]+", "")
      unfair = unfair or fixed and test(sh, fixed).status ~= 0 and fixed
    end
    row, failure = row .. cells(bug, found), failure or found.failures[1]
    if bug.is_unchanged then
      is_fine = not failure or bug.may_fail
    else
      score(bug, column, found)
      is_fine = is_fine and (bug.is_hard or column == "without" and bug.needs_facts
        or found.failures[1] ~= nil)
    end
  end
  row = row .. (" | %4s"):format(seen_cell(sh, bug, found.failures[1]))
  print(row .. " | " .. (failure and failure.verdict:gsub("^%u+: ", ""):sub(1, 60) or ""))
  if failure and bug.is_unchanged then
    print("  " .. (failure.shrunk or failure).command)
  end
  if unfair then
    print("  This fails without the bug, too: " .. unfair)
  end
  local wrong = failure and diagnoses.false_cause(bug.name, failure["verdict-record"])
  if wrong then
    print("  The verdict names a false cause: " .. wrong)
  end
  io.stdout:flush()
  return is_fine and not unfair and not wrong
end

local function print_heading()
  local above, below = NAME:format(""), NAME:format("bug")
  for _, column in ipairs(COLUMNS) do
    above = above .. (" | %-38s"):format(column .. " facts")
    below = below .. CELLS:format("", "seeds", "CPU s", "faults", "ops", "story")
  end
  print(above .. " |\n" .. below .. " | seen | finding")
end

local function print_scores()
  print("\nFound, and the median and max of their CPU seconds:")
  for _, group in ipairs(groups) do
    local row = NAME:format(group)
    for _, column in ipairs(COLUMNS) do
      local times = scores[group][column]
      table.sort(times)
      row = row .. (" | %-16s %7.1f %7.1f"):format(#times .. " of " .. times.count,
        times[(#times + 1) // 2] or 0, times[#times] or 0)
    end
    print(row)
  end
  if all_broken > 0 then
    print(("Of %d seeds with a broken fact, %d fail without facts too."):format(all_broken,
      all_seen))
  end
end

local programs = dofile("tests/sim/findings/planted/programs.lua")
local bugs = arg[1] == "libraries" and programs.libraries()
  or dofile("tests/sim/findings/planted/bugs.lua")
if arg[1] ~= "libraries" then
  require("sim.base.lists").append(bugs, programs.protocols())
end

local sh, count, has_failed = shell.open(), 0, false
plant.copy(sh)
print_heading()
for _, bug in ipairs(bugs) do
  if bug.name:find(setting("ONLY", ""), 1, true)
    and not (IS_QUICK and (bug.is_hard or bug.is_unchanged)) then
    has_failed, count = not try(sh, bug) or has_failed, count + 1
  end
end
sh:close()
print_scores()
for _, name in ipairs(IS_QUICK and not setting("ONLY") and STYLES or {}) do
  if (seeds_by_style[name] or 0) == 0 then
    print("No seed had the style " .. name)
    has_failed = true
  end
end
os.exit(not has_failed and count > 0)
