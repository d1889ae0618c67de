-- Links a changed C file into test programs, in front of the library, and runs them.

local lists = require "hearsay.internal.lists"
local shell = dofile("tests/helpers/shell.lua")

local SECONDS = 5 -- of processor time, after which a program counts as an endless loop

local trial = {}

local build = assert(os.getenv("HEARSAY_BUILD"))

local function programs_of(subject)
  return lists.map(shell.lines(shell.output("printf '%s\\n' " .. subject.programs)), function(path)
    return build .. "/" .. path:gsub("%.c$", "")
  end)
end

function trial.prepare(subject)
  for _, program in ipairs(programs_of(subject)) do
    assert(os.execute(program .. " >/dev/null 2>&1"), program .. " fails without any change")
  end
end

--- As in lua_trial.lua.
function trial.open(subject, folder, job)
  local programs, work = programs_of(subject), ("%s/%d"):format(folder, job)
  local function passes(program)
    local helpers = program:find("/sim/") and "tests/c/*.c tests/c/sim/*.c" or "tests/c/*.c"
    local objects = shell.output(("ls %s | grep -v /test_ | sed 's:^:%s/:; s/c$/o/' | xargs")
      :format(helpers, build))
    assert(os.execute(("$TEST_LINKER -o %s %s.o %s.o %s $TEST_LIBRARIES"):format(work, work,
      program, objects)))
    return os.execute(("{ ulimit -c 0; ulimit -t %d; CMOCKA_TEST_ABORT=1 %s; } >/dev/null 2>&1")
      :format(SECONDS, work))
  end
  return function(mutant, hint)
    shell.write(work .. ".c", mutant.source())
    assert(os.execute(("$COMPILER -w -c -o %s.o %s.c"):format(work, work)), mutant.name)
    local order = lists.contains(programs, hint) and { hint } or {}
    lists.append(order, lists.filter(programs, function(program) return program ~= hint end))
    for _, program in ipairs(order) do
      if not passes(program) then
        return program
      end
    end
  end
end

return trial
