-- Native programs in virtual time, beside the same run in real time: broadcast on 5 nodes for 10 s.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

local native = {}

-- Starts a run. Returns a function that waits for it, and returns what native_run.lua and measure
-- have printed.
local function start(bench, sh, language, time)
  local root = shell.quote(sh.root)
  local pipe = assert(io.popen(("cd %s && %s/%s/measure family - %s/node --lua "
    .. "%s/tests/project/bench/native_run.lua %s %s"):format(sh.folder, root, bench.build, root,
    root, time, shell.quote(language.command))))
  return function()
    local run, cost = pipe:read("l", "l")
    assert(pipe:close() and cost, language.name .. " did not run")
    return json.decode(run), json.decode(cost)
  end
end

local function report(bench, language, run, cost, real)
  local function row(name, result)
    result.name = ("native %s, %s"):format(language.name, name)
    bench.report(result)
  end
  row("CPU", { figure = cost.cpu_s, baseline = real.cpu_s, unit = "s", target = 1 / 1.2 })
  row("wall", { figure = cost.wall_s, baseline = real.wall_s, unit = "s", target = 5 })
  row("stops", { figure = run.stops / run.operations, unit = "an operation",
    most = language.max_stops })
  row("memory", { figure = run.supervisor_kb / 1024, unit = "MiB a supervisor", most = 5 })
end

function native.run(bench)
  local languages = {}
  for _, language in ipairs(dofile("tests/sim/supervisor/native/languages.lua")) do
    if bench.wants("native " .. language.name) and lab.can(language.has) and not lab.obstacle() then
      languages[#languages + 1] = language
    end
  end
  local sh, waits, real = lab.open(), {}, {}
  for _, language in ipairs(languages) do
    lab.build(sh, language)
  end
  for i, language in ipairs(languages) do -- they mostly wait, so they may overlap
    waits[i] = start(bench, sh, language, "--real-time")
    os.execute("sleep 4")
  end
  for i, wait in ipairs(waits) do
    real[i] = select(2, wait())
  end
  for i, language in ipairs(languages) do
    local run, cost = start(bench, sh, language, "--virtual-time")()
    report(bench, language, run, cost, real[i])
  end
  sh:close()
end

return native
