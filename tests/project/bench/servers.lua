-- Real servers in virtual time, beside the same cluster run natively on 127.0.0.1.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")

local servers = {}

local SECONDS, RATE = 10, 20
local UNPACKED = "$PWD/vendor/local/servers/usr"
local ENVIRONMENT = ('env PATH="$PATH:%s/bin" LD_LIBRARY_PATH="%s/lib/$(uname -m)-linux-gnu"')
  :format(UNPACKED, UNPACKED)

local function compare(bench, name)
  local virtual = ("./node --lua tests/project/bench/native_run.lua challenges/servers/%s.lua "
    .. "--time-limit %d --rate %d"):format(name, SECONDS, RATE)
  local real = bench.measure("family", "-",
    ("%s %s tests/project/bench/servers_natively.py %s %d %d")
      :format(ENVIRONMENT, lab.python, name, SECONDS, RATE))
  local pipe = assert(io.popen(("%s/measure family - %s"):format(bench.build, virtual)))
  local run, cost = pipe:read("l", "l")
  assert(pipe:close() and cost, name .. " did not run")
  run, cost = json.decode(run), json.decode(cost)
  for _, row in ipairs({
    { name = "CPU", figure = cost.cpu_s, baseline = real.cpu_s, unit = "s" },
    { name = "wall", figure = cost.wall_s, baseline = real.wall_s, unit = "s" },
    { name = "stops", figure = run.stops / run.operations, unit = "an operation" },
  }) do
    row.name = ("server %s, %s"):format(name, row.name)
    bench.report(row)
  end
end

function servers.run(bench)
  for _, server in ipairs({ { "redis", "redis-server" }, { "etcd", "etcd" } }) do
    local name, program = table.unpack(server)
    if bench.wants("server " .. name) and not lab.obstacle()
      and lab.can(("%s %s --version"):format(ENVIRONMENT, program)) then
      compare(bench, name)
    end
  end
end

return servers
