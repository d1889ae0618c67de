-- Checks today's build against each release in tests/project/compatibility/releases/list: `make
-- test-compatibility`.
--
--     ./node --lua tests/project/compatibility/releases/main.lua [TEXT [COMMIT]]
--
-- TEXT selects the checks by their titles. Each release gets a process, which has its COMMIT. With
-- QUICK=1 only the latest release is built. The data in stored/ stands for the older formats.
--
-- Each check is a file of this folder. It gets a release (release.lua), reports each difference
-- with release:expect, and returns a sentence about what it compared. A check of stored data is
-- a table instead, see stored.lua.

local releases = dofile("tests/project/compatibility/releases/release.lua")
local shell = dofile("tests/helpers/shell.lua")
local stored = dofile("tests/project/compatibility/releases/stored.lua")

local CHECKS = { "names", "options", "topics", "scripts", "examples", "copies", "policies",
  "shrunk", "disks", "runs", "links", "buckets", "hosts", "styles" }

-- How many processes run side by side. Some checks mostly wait, so there are more than processors.
-- With all releases at once, a command can get so little of a processor that it seems to hang.
local JOBS = 2 * tonumber(shell.output("getconf _NPROCESSORS_ONLN"))

local only, one_commit = arg[1] or "", arg[2]

local function report(title, faults, summary)
  print(("%-4s %s: %s"):format(faults[1] and "FAIL" or "ok", title, summary))
  for _, fault in ipairs(faults) do
    print("       " .. fault:gsub("\n", "\n         "))
  end
  io.stdout:flush()
end

local function run_check(release, name, title, run)
  if not title:find(only, 1, true) then
    return
  end
  release:begin(name)
  local ok, summary = pcall(run, release,
    dofile("tests/project/compatibility/releases/" .. name .. ".lua"), name)
  release:expect(ok, "%s", summary)
  if ok and summary:find("^skipped") then
    print(("skip %s: %s"):format(title, summary:match(": (.*)")))
  else
    report(title, release.faults, ok and summary or "the check could not finish")
  end
end

local function check_built(commit)
  local release = releases.open(commit)
  for _, name in ipairs(CHECKS) do
    run_check(release, name, commit .. " " .. name, function(_, check)
      return type(check) == "table" and stored.write_and_read(release, check, name)
        or check(release)
    end)
  end
  release:close()
end

local function check_kept()
  for _, kept in ipairs(stored.list()) do
    local release = releases.open_unbuilt(kept.commit)
    run_check(release, kept.name, ("%s kept %s"):format(kept.commit, kept.name), stored.read_kept)
    release:close()
  end
end

if one_commit == "kept" then
  return check_kept()
elseif one_commit then
  return check_built(one_commit)
end

local commits = releases.list()
if (os.getenv("QUICK") or "") ~= "" then
  commits = { commits[#commits] }
end

-- First, since the checks of a release also look at the later ones.
for _, commit in ipairs(commits) do
  if releases.is_in_history(commit) then
    releases.build(commit)
  end
end

local function start(commit)
  return assert(io.popen(("./node --lua tests/project/compatibility/releases/main.lua %s %s")
    :format(shell.quote(only), commit)))
end

local jobs, passed, failed = { "kept" }, 0, 0
for _, commit in ipairs(commits) do
  if releases.is_in_history(commit) then
    jobs[#jobs + 1] = commit
  elseif releases.has_history() then
    report(commit, { "correct tests/project/compatibility/releases/list" },
      "the git history has no such commit")
    failed = failed + 1
  else
    print(("skip %s: it needs the git history, which this copy does not have"):format(commit))
  end
end

local pipes = {}
for current in ipairs(jobs) do
  for index = #pipes + 1, math.min(#jobs, current + JOBS - 1) do
    pipes[index] = start(jobs[index])
  end
  local pipe = pipes[current]
  for line in pipe:lines() do
    print(line)
    io.stdout:flush()
    passed = passed + (line:find("^ok ") and 1 or 0)
    failed = failed + (line:find("^FAIL ") and 1 or 0)
  end
  if not pipe:close() then
    failed = failed + 1
  end
end
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0)
