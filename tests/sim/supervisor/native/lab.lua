-- What the specs of native programs share: a folder with the programs, and runs in it.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local lab = {}

--- Whether a shell command succeeds.
function lab.can(command)
  return os.execute("(" .. command .. ") >/dev/null 2>&1") == true
end

--- The system's own Python: any user may run it, and it starts faster than through a shim.
lab.python = lab.can("test -x /usr/bin/python3") and "/usr/bin/python3" or "python3"

lab.is_arm64 = shell.output("uname -m") == "aarch64"

--- The number of a system call on this processor.
function lab.call_number(name)
  return shell.output(("echo SYS_%s | cc -E -P -include sys/syscall.h -"):format(name)):match("%d+")
end

--- Returns why the specs cannot run here, or nil.
function lab.obstacle()
  if not lab.can("test -x build/native/supervisor") then
    return "skipped: the supervisor needs Linux on x86-64 or arm64"
  end
  local check = "build/native/supervisor --check"
  return not lab.can(check) and "skipped: " .. shell.output(check) or nil
end

--- Returns a shell (tests/helpers/shell.lua) whose folder has a copy of
-- tests/sim/supervisor/native/programs.
function lab.open(teardown)
  local sh = shell.open(teardown)
  assert(lab.can(("cp -R tests/sim/supervisor/native/programs/. %s"):format(sh.folder)))

  --- Runs the simulator in the folder.
  function sh.sim(arguments, before)
    return sh:run(("%s %s/sim %s"):format(before or "", shell.quote(sh.root), arguments),
      { cwd = sh.folder })
  end

  --- Runs a test in virtual time. Returns its results and the log of n0.
  function sh.test(arguments, before)
    local ran = sh.sim("test --virtual-time --json " .. arguments, before)
    assert(ran.out ~= "", ran.err)
    return json.decode(ran.out), sh:read("store/latest/node-logs/n0.log")
  end

  return sh
end

--- Builds a program of languages.lua in the folder of a shell.
function lab.build(sh, language)
  assert(os.execute(("root=%s && cd %s && %s"):format(shell.quote(sh.root), sh.folder,
    language.build or ":")))
end

--- The arguments for one node of quirks.py.
function lab.quirks(names, options)
  return ("-w echo --node-count 1 --time-limit 1 %s --bin '%s quirks.py %s'"):format(options or "",
    lab.python, names)
end

return lab
