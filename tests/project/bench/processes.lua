-- Nodes as processes: what a message costs ./node, beside the obvious loop in plain Lua, and
-- beside Node.js. build/.../measure runs them and reads the meter. HEARSAY names an executable to
-- measure in place of ./node, such as that of the tarball. ROUNDS says how often each runs.

local inputs = require "inputs"
local items = require "items"
local sample = require "sample"

local ROUNDS = tonumber(os.getenv("ROUNDS")) or 9
local NODE = os.getenv("HEARSAY") and os.getenv("HEARSAY") .. " node" or "./node"

local processes = {}

local function programs(bench, item)
  local plain = item.plain and "lua5.4 tests/project/bench/plain/" .. item.plain
  if item.asks then
    plain = plain .. " " .. inputs.first_request(bench.folder)
  end
  local disk = item.has_disk and ("--data %s/data "):format(bench.folder) or ""
  local peer = ("node tests/project/bench/peer.js %s %s/data"):format(item.kind or "basic",
    bench.folder)
  return {
    { name = "node", command = NODE .. " --seed 1 " .. disk .. item.script },
    { name = "peer", command = item.peer and peer },
    { name = "plain", command = plain },
  }
end

-- Medians by program's name of a figure that `read` makes of what measure says.
local function compare(bench, item, rounds, read)
  local functions, names = {}, {}
  for _, program in ipairs(programs(bench, item)) do
    if program.command then
      names[#names + 1] = program.name
      functions[#functions + 1] = function() return read(program.command, program.name) end
    end
  end
  local result = {}
  for i, median in ipairs(sample.interleaved(rounds, functions)) do
    result[names[i]] = median
  end
  return result
end

-- Microseconds of processor time that each of the last `count` messages costs: the time for all
-- without that for the ones before, which prepare.
local function per_message(bench, item)
  local before = item.prepare or 0
  local counts, all = { node = item.count, peer = item.count, plain = item.fewer or item.count }, {}
  for name, count in pairs(counts) do
    all[name] = inputs.write(bench.folder, item.input, before + count, item.body, item.is_alone)
  end
  local part = inputs.write(bench.folder, item.input, before, item.body, item.is_alone)
  local function seconds(input, command)
    assert(os.execute(("rm -rf %s/data"):format(bench.folder)))
    return bench.measure(item.mode or "feed", input, command).cpu_s
  end
  return compare(bench, item, ROUNDS, function(command, name)
    return (seconds(all[name], command) - seconds(part, command)) / counts[name] * 1e6
  end)
end

local function throughput(bench, item)
  local medians = per_message(bench, item)
  local unit, each = item.unit or "us", item.each or 1
  local figures = {}
  for name, us in pairs(medians) do
    figures[name] = unit == "us" and us / each or each / us
  end
  if item.plain then
    bench.report({
      group = "processes", name = item.name, unit = unit, figure = figures.node,
      baseline = figures.plain, faster = unit ~= "us",
      target = item.target, least = item.least,
    })
  end
  if item.peer then
    bench.report({ group = "processes", name = item.name .. ", Node.js", unit = unit,
      figure = figures.node, baseline = figures.peer, target = tonumber(item.peer) })
  end
end

local ECHO = { script = "challenges/echo_1.lua", plain = "echo.lua" }

local function start_up(bench)
  local function wall(command)
    return function() return bench.measure("feed", "/dev/null", command).wall_s * 1e3 end
  end
  local medians = sample.interleaved(31, { wall("./node " .. ECHO.script), wall("lua5.4 -e ''") })
  bench.report({ group = "processes", name = "start-up, beside lua5.4 -e ''", unit = "ms",
    figure = medians[1], baseline = medians[2], target = 1 / 1.5 })
end

local function at_rest(bench)
  local init = inputs.write(bench.folder, "echo", 1, inputs.echo)
  local resident = compare(bench, ECHO, 3, function(command)
    return bench.measure("idle", init, command).rss_kb / 1024
  end)
  bench.report({ group = "processes", name = "resident after start", unit = "MiB",
    figure = resident.node, baseline = resident.plain, most = 3 })
  local idle = bench.measure("idle", init, "./node " .. ECHO.script).cpu_us_per_s
  bench.report({ group = "processes", name = "processor time when idle", unit = "us/s",
    figure = idle, most = 1 })
end

local function ping_pong(bench)
  local lines = inputs.write(bench.folder, "echo", 2000, inputs.echo)
  local medians = compare(bench, ECHO, 5, function(command)
    return bench.measure("pingpong", lines, command).median_us
  end)
  bench.report({ group = "processes", name = "echo, one at a time", unit = "us",
    figure = medians.node, baseline = medians.plain })
end

-- The script fills a dict, clears it, and notes the CPU time between the requests that follow.
local function clear(bench)
  local result = bench.folder .. "/pause.txt"
  local lines = inputs.write(bench.folder, "clear", 3000, function(i)
    return ('"type":"%s"'):format(i <= 1000 and "fill" or i == 1001 and "clear" or "set")
  end, true)
  assert(os.execute(("rm -rf %s/data"):format(bench.folder)))
  bench.measure("pingpong", lines, ("%s --data %s/data tests/project/bench/scripts/clear.lua 2>%s")
    :format(NODE, bench.folder, result))
  local file <close> = assert(io.open(result))
  bench.report({ group = "processes", name = "clear of 1e6 items, longest pause", unit = "ms",
    figure = tonumber(file:read("a"):match(".*pause (%S+)")) * 1e3, most = 20 })
end

function processes.run(bench)
  for _, item in ipairs(items) do
    if bench.wants(item.name .. (item.peer and ", Node.js" or "")) then
      throughput(bench, item)
    end
  end
  if bench.wants("clear of 1e6 items") then
    clear(bench)
  end
  if bench.wants("start-up") then
    start_up(bench)
  end
  if bench.wants("at rest") then
    at_rest(bench)
  end
  if bench.wants("one at a time") then
    ping_pong(bench)
  end
end

return processes
