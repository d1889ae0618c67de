-- Changes each condition, assignment, call and bound of the protocols in turn, and checks that a
-- test fails: make test-mutants.
--
-- lua_changes.lua lists the changes, and subjects.lua the code and its tests. A mutant is caught if
-- a test fails an assertion, raises an error, or exceeds a limit for endless loops.
--
-- If no test catches a mutant, add a test, delete the code, or put the mutant's name into a list,
-- with the reason indented below it. The folder `equivalent` lists mutants that make no difference.
-- Those in `harmless` do, but cannot lose or misorder data: they move a bound whose exact value
-- does not matter, or change only a pace, a cost or a log line. Both lists are model-labelled from
-- reading the code, and their mutants are not run.
--
--   ONLY=text   only the subjects or files with that text in their names
--   AGAIN=1     only the mutants that no test has caught so far
--   JOBS=n      processes; default: one for each processor

local lists = require "hearsay.internal.lists"
local shell = dofile("tests/helpers/shell.lua")

local WORK, SHOWN = "build/mutants", 70 -- bytes of code in a mutant's name

local only, is_again = os.getenv("ONLY") or "", (os.getenv("AGAIN") or "") ~= ""

local function lines_of(path)
  return shell.lines(shell.output(("cat %s 2>/dev/null"):format(path)))
end

local function shown(code)
  return (code:gsub("%s+", " "):gsub("^ ", ""):sub(1, SHOWN):gsub(" $", ""))
end

-- A name stays the same when other lines change.
local function mutants_of(subject, file)
  local original, mutants, counts = shell.read(file), {}, {}
  local changes = dofile(("tests/lua/protocols/mutants/%s_changes.lua")
    :format(file:match("%a+$")))(original, subject.has_results)
  local function line_at(at) return select(2, original:sub(1, at):gsub("\n", "")) + 1 end
  for i, change in ipairs(changes) do
    local name = ("%s %s: %s => %s"):format(file:match("[^/]*$"), change.scope,
      shown(original:sub(change.from, change.to)), shown(change.label or change.text))
    counts[name] = (counts[name] or 0) + 1
    mutants[i] = { file = file, original = original, line = line_at(change.from),
      last_line = line_at(change.to),
      name = counts[name] > 1 and name .. " #" .. counts[name] or name,
      source = function()
        return original:sub(1, change.from - 1) .. change.text .. original:sub(change.to + 1)
      end }
  end
  return mutants
end

local function chosen_mutants(subject)
  local all = {}
  for _, file in ipairs(shell.lines(shell.output("ls " .. subject.files))) do
    if subject.name:find(only, 1, true) or file:find(only, 1, true) then
      lists.append(all, mutants_of(subject, file))
    end
  end
  return all
end

-- By mutant, the list that excuses it. In a list, each name has a reason below it, or below the
-- next names, indented.
local function excuses_of(subject)
  local excuses, unexplained = {}, nil
  for _, list in ipairs({ "equivalent", "harmless" }) do
    for _, line in ipairs(lines_of(("tests/lua/protocols/mutants/%s/%s.txt")
      :format(list, subject.name))) do
      if line:find("^%s+%S") then
        unexplained = nil
      elseif line:find("^%S") then
        assert(not excuses[line], line .. " is listed twice")
        excuses[line], unexplained = list, line
      end
    end
    assert(not unexplained, ("%s has no reason"):format(unexplained))
  end
  return excuses
end

-- By mutant, the test that has caught it, or "" if none has.
local function read_outcomes(path)
  local outcomes = {}
  for _, line in ipairs(lines_of(path)) do
    local name, catcher = line:match("^(.*)\t(.*)$")
    outcomes[name] = catcher
  end
  return outcomes
end

local function trial_of(subject)
  local kind = subject.specs and "lua" or "c"
  return dofile(("tests/lua/protocols/mutants/%s_trial.lua"):format(kind))
end

-- Each job takes runs of neighbouring mutants, since the same test often catches them.
local function work(subject, job, jobs)
  local RUN = 8
  local folder, excuses = WORK .. "/" .. subject.name, excuses_of(subject)
  local known, try = read_outcomes(folder .. "/known"), trial_of(subject).open(subject, folder, job)
  local out = assert(io.open(("%s/%d.new"):format(folder, job), "w"))
  for i, mutant in ipairs(chosen_mutants(subject)) do
    local hint = known[mutant.name] ~= "" and known[mutant.name] or nil
    if i // RUN % jobs == job and not excuses[mutant.name] and not (is_again and hint) then
      out:write(mutant.name, "\t", try(mutant, hint) or "", "\n")
      out:flush()
    end
  end
end

-- Also takes what an interrupted run has found.
local function gather(folder)
  os.execute(("cd %s && for f in *.new; do [ ! -e $f ] || { cat $f >>known; rm $f; }; done")
    :format(folder))
end

local function run(subject, jobs)
  local folder, workers = WORK .. "/" .. subject.name, {}
  assert(os.execute("mkdir -p " .. folder))
  gather(folder)
  trial_of(subject).prepare(subject, folder)
  for job = 0, jobs - 1 do
    local command = ("./node --lua tests/lua/protocols/mutants/main.lua %s %d %d")
      :format(subject.name, job, jobs)
    table.insert(workers, assert(io.popen(command, "w")))
  end
  for _, worker in ipairs(workers) do
    assert(worker:close(), "a job has failed")
  end
  gather(folder)
  return read_outcomes(folder .. "/known")
end

-- Returns how many mutants have passed, and how many have not.
local function report(subject, mutants, outcomes)
  local unused, caught, failed = excuses_of(subject), 0, 0
  local excused = { equivalent = 0, harmless = 0 }
  for _, mutant in ipairs(mutants) do
    local list = unused[mutant.name]
    if list then
      excused[list], unused[mutant.name] = excused[list] + 1, nil
    elseif (outcomes[mutant.name] or "") ~= "" then
      caught = caught + 1
    else
      failed = failed + 1
      print(("FAIL line %d: %s"):format(mutant.line, mutant.name))
    end
  end
  for name, list in pairs(subject.name:find(only, 1, true) and unused or {}) do
    failed = failed + 1
    print(("FAIL listed as %s, but there is no such mutant: %s"):format(list, name))
  end
  print(("%s: %d mutants, %d caught (%.1f %%), %d equivalent, %d harmless"):format(subject.name,
    #mutants, caught, 100 * caught / #mutants, excused.equivalent, excused.harmless))
  return caught + excused.equivalent + excused.harmless, failed
end

local passed, failed = 0, 0
for _, subject in ipairs(dofile("tests/lua/protocols/mutants/subjects.lua")) do
  if arg[1] == subject.name then
    return work(subject, tonumber(arg[2]), tonumber(arg[3]))
  end
  local mutants = not arg[1] and chosen_mutants(subject) or {}
  if mutants[1] then
    local jobs = tonumber(os.getenv("JOBS")) or tonumber(shell.output("getconf _NPROCESSORS_ONLN"))
    local good, bad = report(subject, mutants, run(subject, jobs))
    passed, failed = passed + good, failed + bad
  end
end
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0 and passed > 0)
