-- The log on disk beside SQLite (WAL, FULL, mmap) and LMDB, on the same entries. Times are CPU
-- time of all threads, unless a row says "wall". Writers that wait together share one sync, and so
-- one transaction of the baselines. The engines take turns, and each figure is a median.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local disk_logs = {}

local ENTRIES, SINGLES, READS, MANY, ROUNDS = 100000, 2000, 10000, 4000000, 3
local ENGINES = { "log", "SQLite", "LMDB" }
local COLD_READS = 3
local LARGE, SMALL, SPREAD = "1000 16", "10 200", "1000 250" -- bytes of an entry, and keys

local ROWS = {
  { "1 writer", unit = "appends/s", faster = true, target = 2 },
  { "1 writer, wall", unit = "appends/s", faster = true },
  { "32 writers", unit = "appends/s", faster = true, target = 2 },
  { "32 writers, wall", unit = "appends/s", faster = true },
  { "small, 32 writers", unit = "appends/s", faster = true },
  { "small, 32 writers, wall", unit = "appends/s", faster = true },
  { "polls", unit = "reads/s", faster = true, target = 1 },
  { "small polls", unit = "reads/s", faster = true },
  { "opening", unit = "ms" },
  { "memory", unit = "MiB" },
  { "cold poll, from the disk", unit = "kB" },
  { "cold poll, wall", unit = "ms" },
  { "cold scan, wall", unit = "ms" },
}

function disk_logs.run(bench)
  local program, folder = bench.build .. "/disk_logs", bench.folder .. "/disk_logs"
  if not bench.wants("disk log") then
    return
  elseif not os.execute("test -x " .. program) then
    return print("disk log: skipped, since it needs the libraries of SQLite and LMDB")
  end

  local function run(engine, job, count, number, shape)
    if job == "append" then
      assert(os.execute(("rm -rf %s && mkdir %s"):format(folder, folder)))
    end
    return assert(json.decode(shell.output(table.concat(
      { program, engine, folder, job, count, number, shape or LARGE }, " "))))
  end

  -- The figures, in the order of ROWS.
  local function measure(engine)
    local single = run(engine, "append", SINGLES, 1)
    local small = run(engine, "append", ENTRIES, 32, SMALL)
    local small_read = run(engine, "read", ENTRIES, READS, SMALL)
    local shared = run(engine, "append", ENTRIES, 32)
    local read = run(engine, "read", ENTRIES, READS)
    run(engine, "append", ENTRIES, 10000, SPREAD)
    local cold = run(engine, "cold", ENTRIES, COLD_READS, SPREAD)
    local scan = run(engine, "scan", ENTRIES, 0, SPREAD)
    return { SINGLES / single.job_s, SINGLES / single.wall_s, ENTRIES / shared.job_s,
      ENTRIES / shared.wall_s, ENTRIES / small.job_s, ENTRIES / small.wall_s, READS / read.job_s,
      READS / small_read.job_s, read.open_s * 1000, read.peak_kb / 1024,
      cold.disk_kb / COLD_READS, cold.wall_s * 1000 / COLD_READS, scan.wall_s * 1000 }
  end

  local function report(name, result)
    result.group, result.name = "disk_logs", "disk log, " .. name
    bench.report(result)
  end

  local rounds = {}
  for round = 1, ROUNDS do
    rounds[round] = {}
    for _, engine in ipairs(ENGINES) do
      rounds[round][engine] = measure(engine)
    end
  end

  local function median(engine, row)
    local figures = {}
    for i, round in ipairs(rounds) do
      figures[i] = round[engine][row]
    end
    table.sort(figures)
    return figures[(ROUNDS + 1) // 2]
  end

  for _, engine in ipairs({ "SQLite", "LMDB" }) do
    for i, row in ipairs(ROWS) do
      report(row[1] .. ", " .. engine, { figure = median("log", i), baseline = median(engine, i),
        unit = row.unit, faster = row.faster,
        target = (engine == "SQLite" or row[1] == "polls") and row.target or nil })
    end
  end
  run("log", "append", 3 * ENTRIES, 10000)
  report("longest compaction step",
    { figure = run("log", "compact", 3 * ENTRIES, 60).job_s * 1000, unit = "ms", most = 20 })
  run("log", "append", MANY, 10000)
  local large = run("log", "read", MANY, 0) -- reads would add mapped pages
  report("opening 4 GB", { figure = MANY / 1e6 / large.open_s, unit = "GB/s", least = 1 })
  report("memory to open 4 GB", { figure = large.peak_kb / 1024, unit = "MiB", most = 128 })
  assert(os.execute("rm -rf " .. folder))
end

return disk_logs
