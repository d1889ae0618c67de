-- The log on disk beside SQLite (WAL, FULL) and LMDB, on the same entries, in CPU time of all
-- threads. Writers that wait together share one sync, and so one transaction of the baselines.

local json = require "hearsay.json"
local shell = dofile("tests/cli/shell.lua")

local disk_logs = {}

local ENTRIES, SINGLES, READS, MANY = 300000, 5000, 10000, 4000000

local ROWS = {
  { "1 writer", unit = "appends/s", faster = true, target = 2 },
  { "32 writers", unit = "appends/s", faster = true, target = 2 },
  { "polls", unit = "reads/s", faster = true, target = 1 },
  { "opening", unit = "ms" },
  { "memory", unit = "MiB" },
}

function disk_logs.run(bench)
  local program, folder = bench.build .. "/disk_logs", bench.folder .. "/disk_logs"
  if not bench.wants("disk log") then
    return
  elseif not os.execute("test -x " .. program) then
    return print("disk log: skipped, since it needs the libraries of SQLite and LMDB")
  end

  local function run(engine, job, count, number)
    if job == "append" then
      assert(os.execute(("rm -rf %s && mkdir %s"):format(folder, folder)))
    end
    return assert(json.decode(shell.output(table.concat(
      { program, engine, folder, job, count, number }, " "))))
  end

  -- The figures, in the order of ROWS.
  local function measure(engine)
    local single = run(engine, "append", SINGLES, 1)
    local shared = run(engine, "append", ENTRIES, 32)
    local read = run(engine, "read", ENTRIES, READS)
    return { SINGLES / single.job_s, ENTRIES / shared.job_s, READS / read.job_s,
      read.open_s * 1000, read.peak_kb / 1024 }
  end

  local function report(name, result)
    result.group, result.name = "disk_logs", "disk log, " .. name
    bench.report(result)
  end

  local ours = measure("log")
  report("longest compaction step",
    { figure = run("log", "compact", ENTRIES, 60).job_s * 1000, unit = "ms", most = 20 })
  for _, engine in ipairs({ "SQLite", "LMDB" }) do
    for i, baseline in ipairs(measure(engine)) do
      local row = ROWS[i]
      report(row[1] .. ", " .. engine, { figure = ours[i], baseline = baseline, unit = row.unit,
        faster = row.faster, target = engine == "SQLite" and row.target or nil })
    end
  end
  run("log", "append", MANY, 10000)
  local large = run("log", "read", MANY, 100)
  report("opening 4 GB", { figure = MANY / 1e6 / large.open_s, unit = "GB/s", least = 1 })
  report("memory for 4 GB", { figure = large.peak_kb / 1024, unit = "MiB", most = 128 })
  assert(os.execute("rm -rf " .. folder))
end

return disk_logs
