-- A long run of the simulator. It runs once; flood.lua has the large clusters.

local scale = {}

local function measure(bench, arguments)
  return bench.measure("feed", "/dev/null",
    ("./sim test %s --latency 100 --store %s/store"):format(arguments, bench.folder))
end

local function report(bench, name, unit, figure, most)
  bench.report({ group = "bench", name = name, unit = unit, figure = figure, most = most })
end

function scale.run(bench)
  if bench.wants("a run of 200 s") then
    local long = measure(bench,
      "challenges/broadcast_3e.lua --node-count 25 --rate 100 --time-limit 200")
    report(bench, "a run of 200 s, processor time", "s", long.cpu_s)
    report(bench, "a run of 200 s, memory", "MB", long.rss_kb * 1024 / 1e6, 600)
  end
end

return scale
