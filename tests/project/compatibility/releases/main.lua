-- Checks today's build against the last release, and against stored data of every format: `make
-- test-compatibility`.
--
--     ./node --lua tests/project/compatibility/releases/main.lua [TEXT]
--
-- TEXT selects the checks by their titles, such as "7dc08c2d names". Each check runs in a process
-- of its own, which gets the commit and the check's name in place of TEXT. QUICK=1 leaves out the
-- checks that need a build of the release.
--
-- Each check is a file of this folder. A check of programs is a function. It gets the built last
-- release (release.lua), reports each difference with release:expect, and returns a sentence about
-- what it compared. A check of stored data is a table, and reads archives: see stored.lua.

local releases = dofile("tests/project/compatibility/releases/release.lua")
local shell = dofile("tests/helpers/shell.lua")
local stored = dofile("tests/project/compatibility/releases/stored.lua")

-- The slowest checks come first.
local PROGRAM_CHECKS = { "examples", "new", "scripts", "reference", "policies", "shrunk",
  "styles", "mixed", "names", "options", "topics" }
-- These only read the release's files, or what it was recorded to do.
local WITHOUT_BUILD = { "reference", "styles", "names" }
local DATA_CHECKS = { "disks", "rescue", "runs", "remembered", "links", "buckets", "hosts",
  "backups" }

-- How many processes run side by side. Some checks mostly wait, so there are more than processors.
local JOBS = 2 * tonumber(shell.output("getconf _NPROCESSORS_ONLN"))
local IS_UPDATING = (os.getenv("UPDATE") or "") ~= ""
local IS_QUICK = (os.getenv("QUICK") or "") ~= "" and not IS_UPDATING

local function report(title, faults, summary)
  print(("%-4s %s: %s"):format(faults[1] and "FAIL" or "ok", title, summary))
  for _, fault in ipairs(faults) do
    print("       " .. fault:gsub("\n", "\n         "))
  end
end

local function run_check(commit, name, is_recording)
  local check = dofile("tests/project/compatibility/releases/" .. name .. ".lua")
  local is_data = type(check) == "table"
  local release = is_data and not is_recording and releases.open_archived(commit)
    or releases.open(commit)
  release:begin(name)
  local run = not is_data and check or is_recording and stored.record or stored.read
  local ok, summary = pcall(run, release, check, name)
  release:expect(ok, "%s", summary)
  local title = commit .. " " .. name
  if ok and summary:find("^skipped") then
    print(("skip %s: %s"):format(title, summary:match(": (.*)")))
  else
    report(title, release.faults, ok and summary or "the check could not finish")
  end
  release:close()
  return not release.faults[1]
end

if arg[2] then
  os.exit(run_check(arg[1], arg[2]))
end

local only, last = arg[1] or "", releases.last()

-- An archive is recorded only if TEXT is its whole title, so that none is replaced by accident.
for _, name in ipairs(DATA_CHECKS) do
  if IS_UPDATING and only == last .. " " .. name then
    releases.build(last)
    if not run_check(last, name, true) then
      os.exit(false)
    end
  end
end

local jobs, passed, failed = {}, 0, 0

local function add(commit, name)
  local title = commit .. " " .. name
  if title:find(only, 1, true) then
    table.insert(jobs, title)
  end
end

if releases.is_in_history(last) then
  for _, name in ipairs(IS_QUICK and WITHOUT_BUILD or PROGRAM_CHECKS) do
    add(last, name)
  end
  if jobs[1] and not IS_QUICK then
    releases.build(last)
  end
elseif releases.has_history() then
  report(last, { "correct tests/project/compatibility/releases/last" },
    "the git history has no such commit")
  failed = failed + 1
else
  print(("skip %s: its programs need the git history, which this copy does not have"):format(last))
end
for _, archive in ipairs(stored.list()) do
  add(archive.commit, archive.name)
end

local pipes = {}
for current in ipairs(jobs) do
  for index = #pipes + 1, math.min(#jobs, current + JOBS - 1) do
    pipes[index] = assert(io.popen("./node --lua tests/project/compatibility/releases/main.lua "
      .. jobs[index]))
  end
  for line in pipes[current]:lines() do
    print(line)
    io.stdout:flush()
    passed = passed + (line:find("^ok ") and 1 or 0)
  end
  if not pipes[current]:close() then
    failed = failed + 1
  end
end
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0)
