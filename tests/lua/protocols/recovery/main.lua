-- Disturbs loaded clusters, and checks that each gets back to normal: make test-recovery. Each seed
-- draws a subject's graph, its load, and links with room for that load (plan.lua). Then come a few
-- rounds of disturbances (disturbances.lua), while the load goes on. The same seed without them is
-- the control, and trial.lua says how the two runs are compared. A failure prints the command that
-- repeats it.
--
--   SEEDS=200 FROM=1   the seeds to run. Each takes the next subject
--   ONLY=text          only the subjects with that text in their names
--   SUBJECT=name       only this one
--   MAX_INSTRUCTIONS=n the nodes' limit. At 20000, a small state shows work that grows with it
--   FIRST=name         begin with this disturbance, if the subject survives it
--   VERBOSE=1          also the figures of the seeds that pass
--   JOBS=n             processes; default: one for each processor

local lists = require "hearsay.internal.lists"
local plans = dofile("tests/lua/protocols/recovery/plan.lua")
local shell = dofile("tests/helpers/shell.lua")
local trial = dofile("tests/lua/protocols/recovery/trial.lua")

local function setting(name, default)
  local value = os.getenv(name)
  return value ~= "" and value or default
end

local function repeated(name)
  return setting(name) and (" %s=%s"):format(name, shell.quote(setting(name))) or ""
end

local function number(name, default)
  return math.tointeger(tonumber(setting(name, default))) or error(name .. " must be an integer", 0)
end

local first, count = number("FROM", 1), number("SEEDS", 200)
local all_subjects = dofile("tests/lua/protocols/recovery/subjects/init.lua")
local subjects = lists.filter(all_subjects, function(subject)
  return subject.name:find(setting("ONLY", ""), 1, true)
    and subject.name == setting("SUBJECT", subject.name)
end)
assert(subjects[1], "no subject has that name; see tests/lua/protocols/recovery/subjects")

local function figures(result)
  return ("%d writes, %.0f %% succeed, lag %.1f s, memory %.1f MB, disk %.1f MB, traffic %.1f MB")
    :format(result.writes, 100 * result.successes, result.lag, result.memory / 1e6,
      result.disk / 1e6, result.traffic / 1e6) .. ", fingerprint " .. result.fingerprint
end

-- Returns whether the seed has passed.
local function run(seed)
  local plan = plans.draw(seed, subjects[seed % #subjects + 1], setting("FIRST"))
  plan.limits = setting("MAX_INSTRUCTIONS")
    and { "--max-instructions", setting("MAX_INSTRUCTIONS") }
  local problems, result, control = trial.judge(plan)
  local lines = lists.append({ ("%s seed %d: %s"):format(problems[1] and "FAIL" or "ok  ", seed,
    plans.describe(plan)) }, problems)
  if result then
    lists.append(lines, { "run:     " .. figures(result), "control: " .. figures(control) })
  end
  if problems[1] then
    table.insert(lines, ("make test-recovery SUBJECT=%s FROM=%d SEEDS=1%s%s"):format(
      shell.quote(plan.subject.name), seed, repeated("FIRST"), repeated("MAX_INSTRUCTIONS")))
  end
  if problems[1] or setting("VERBOSE") then
    io.stderr:write(table.concat(lines, "\n     ") .. "\n")
  end
  return not problems[1]
end

local job, jobs = tonumber(arg[1]), tonumber(arg[2])
if job then -- a worker prints how many of its seeds have passed
  local passed = 0
  for seed = first + job, first + count - 1, jobs do
    passed = passed + (run(seed) and 1 or 0)
    collectgarbage()
  end
  print(passed)
  return
end

local workers, passed = {}, 0
jobs = number("JOBS", shell.output("getconf _NPROCESSORS_ONLN"))
for i = 1, jobs do
  -- The seed fixes the order of the fields in the clients' requests, and so the fingerprints.
  workers[i] = assert(io.popen(("./node --seed 1 --lua tests/lua/protocols/recovery/main.lua %d %d")
    :format(i - 1, jobs)))
end
for _, worker in ipairs(workers) do
  passed = passed + (worker:read("n") or 0)
  worker:close()
end
print(("%d passed, %d failed"):format(passed, count - passed))
os.exit(passed == count)
