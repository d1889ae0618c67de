-- Runs specs on a changed Lua file, in a copy of the tree. It runs only the tests that reach the
-- changed lines: first those that are cheap and have caught other changes.

local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local shell = dofile("tests/cli/shell.lua")

local BUSTED = "./node --lua scripts/busted.lua -o plainTerminal "
  .. "--helper tests/mutants/busted_helper.lua"
local FIRST_BATCH, GROWTH = 0.1, 5 -- seconds of tests in one process, and from batch to batch
local SPARE_SECONDS = 3 -- a change that takes so much longer than with coverage does not end

local trial = {}

local function make_tree(folder)
  assert(os.execute(([[rm -rf TREE && mkdir -p TREE && cp -R lua challenges node sim TREE &&
    ln -s "$PWD/tests" "$PWD/scripts" TREE]]):gsub("TREE", folder)))
end

--- Runs the specs unchanged, and notes what each test reaches.
function trial.prepare(subject, folder)
  make_tree(folder .. "/plain")
  local command = "cd %s/plain && MUTANTS_RECORD=../tests.jsonl %s --coverage %s >../plain.log 2>&1"
  assert(os.execute(command:format(folder, BUSTED, subject.specs)),
    ("the specs fail without any change: see %s/plain.log"):format(folder))
end

local function read_tests(path)
  local tests = {}
  for line in io.lines(path) do
    local test = assert(json.decode(line))
    test.catches, test.reaches = 0, {}
    for file, numbers in pairs(test.lines) do
      for _, number in ipairs(numbers) do
        test.reaches[file .. ":" .. number] = true
      end
    end
    table.insert(tests, test)
  end
  return tests
end

-- Returns the name of the test that has failed, or nil.
local function run_batch(tree, batch)
  local specs, seconds = {}, SPARE_SECONDS
  for _, test in ipairs(batch) do
    specs[#specs + 1] = not lists.contains(specs, test.spec) and test.spec or nil
    seconds = seconds + test.seconds
  end
  shell.write(tree .. "/chosen", table.concat(lists.map(batch, function(test)
    return test.name .. "\n"
  end)))
  local command = "cd %s && ulimit -t %d && MUTANTS_SELECT=chosen timeout %d %s --no-keep-going %s"
  if os.execute(("{ " .. command .. "; } >%s/log 2>&1 </dev/null"):format(tree, math.ceil(seconds),
    60 + 20 * math.ceil(seconds), BUSTED, table.concat(specs, " "), tree)) then
    return nil
  end
  return shell.read(tree .. "/log"):match(".*running: ([^\n]*)") or "the loading of a spec"
end

local function in_order(tests, mutant, hint)
  local reaching = lists.filter(tests, function(test)
    for line = mutant.line, mutant.last_line do
      if test.reaches[mutant.file .. ":" .. line] then
        return true
      end
    end
  end)
  local function cost(test)
    return test.name == hint and -1 or (test.seconds + 0.01) / (1 + test.catches)
  end
  table.sort(reaching, function(a, b)
    return cost(a) < cost(b) or cost(a) == cost(b) and a.name < b.name
  end)
  return reaching
end

--- Returns a function from a mutant, and the test that caught it last time, to the one that does.
function trial.open(_, folder, job)
  local tree, tests = ("%s/%d"):format(folder, job), read_tests(folder .. "/tests.jsonl")
  make_tree(tree)
  local function run(mutant, hint)
    local order, at, budget = in_order(tests, mutant, hint), 1, FIRST_BATCH
    while order[at] do
      local batch, seconds = { order[at] }, order[at].seconds
      while order[at].name ~= hint and order[at + #batch]
        and seconds + order[at + #batch].seconds <= budget do
        seconds = seconds + order[at + #batch].seconds
        table.insert(batch, order[at + #batch])
      end
      local catcher = run_batch(tree, batch)
      if catcher then
        return catcher
      end
      at, budget = at + #batch, budget * GROWTH
    end
  end
  return function(mutant, hint)
    shell.write(tree .. "/" .. mutant.file, mutant.source())
    local catcher = run(mutant, hint)
    shell.write(tree .. "/" .. mutant.file, mutant.original)
    for _, test in ipairs(tests) do -- the next mutant is near this one
      test.catches = test.catches * 0.8 + (test.name == catcher and 10 or 0)
    end
    return catcher
  end
end

return trial
