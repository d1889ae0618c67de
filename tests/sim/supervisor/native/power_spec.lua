-- #full
-- A power failure loses what a program has not synced, and nothing else.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")

local LOAD = "-w unique-ids --node-count 2 --concurrency 60 --rate 200 --time-limit 2 --no-report "
  .. "--sync-time 5 --json "

-- The option for a short fault every 0.1 s.
local function often(...)
  local names, windows = { ... }, {}
  for i = 1, 19 do
    windows[i] = ("%s@%g-%g"):format(names[i % #names + 1], i / 10, i / 10 + 0.001)
  end
  return "--faults " .. table.concat(windows, ",")
end

local function survey_has_disk(...)
  local opts = require("sim.options").describe({ "--node-count", "1", ... })
  return require("sim.calibration").run(opts, nil, function() end).has_disk
end

-- `program` has a place for the argument of counter.c.
local function specify(sh, program, safe_ways, unsafe_ways)
  local function run(way, options)
    local ran = sh.sim(("test %s %s %s"):format(LOAD, options, program:format(way)))
    assert(ran.out ~= "", ran.err)
    return json.decode(ran.out)
  end

  it("keeps what was synced", function()
    for _, way in ipairs(safe_ways) do
      local results = run(way, often("power", "kill"))
      assert.same({ way, true }, { way, results.workload["valid?"] })
      assert.is_true(results.stats["ok-count"] > 100)
    end
  end)

  it("loses what was not, and says so", function()
    for way, loss in pairs(unsafe_ways) do
      assert.same({ way, false }, { way, run(way, often("power")).workload["valid?"] })
      assert.matches("lost power, and with it [^\n]*" .. loss, sh:read("store/latest/run.json"))
    end
  end)

  it("counts the writes that it takes back", function()
    local function effects(way)
      run(way, often("power") .. " --rate 20 --concurrency 2 --sync-time 0")
      local count = 0
      for _, window in ipairs(json.decode(sh:read("store/latest/run.json")).faults) do
        count = count + window.effects
      end
      return count
    end
    assert.is_true(effects("append-unsynced") > 5)
    assert.is_true(effects("append-dsync") <= 2) -- the names of files that are still empty
  end)

  it("repeats, and is more than a kill", function()
    assert.is_true(run("append-unsynced", often("kill")).workload["valid?"])
    assert.equal(run("append-unsynced", often("power")).fingerprint,
      run("append-unsynced", often("power")).fingerprint)
  end)

  it("comes with syncs that take --sync-time", function()
    local latencies = run("append", "--rate 2 --sync-time 30").perf.latencies
    assert.near(30, latencies.generate.median, 1)
  end)
end

local UNSAFE = {
  ["append-unsynced"] = "unsynced writes to n%d%.count",
  ["replace-file-unsynced"] = "unsynced writes to n%d%.count",
  ["replace-folder-unsynced"] = "the name n%d%.count %(no sync of its folder%)",
}

describe("a power failure under the supervisor", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  assert(lab.can(("cc -o %s %s"):format(sh:path("counter"), sh:path("counter.c"))))
  specify(sh, "--virtual-time --bin './counter %s'",
    { "append", "in-place", "dsync", "replace", "map", "map-protect", "pages", "map-pages",
      "map-pages-mixed", "map-pages-child", "map-pages-advice" }, UNSAFE)

  it("loses writes to a mapped file, and those outside the pages of a sync", function()
    for _, way in ipairs({ "map-unsynced", "map-protect-unsynced", "map-pages-unsynced",
      "map-pages-elsewhere", "pages-elsewhere" }) do
      local results = sh.test(("%s%s --bin './counter %s'"):format(LOAD, often("power"), way))
      assert.same({ way, false }, { way, results.workload["valid?"] })
    end
  end)

  it("is for programs that sync a file, or read back what they write", function()
    local function has_disk(workload, command)
      return survey_has_disk("--virtual-time", "-w", workload, "--bin", command)
    end
    for _, way in ipairs({ "append-unsynced", "early-unsynced", "early-replace",
      "early-map-unsynced", "append-log-unsynced", "append-log-forget" }) do
      assert.same({ way, true }, { way, has_disk("unique-ids", sh:path("counter") .. " " .. way) })
    end
    assert.is_false(has_disk("unique-ids", sh:path("counter") .. " append-log-forget-unsynced"))
    assert.is_false(has_disk("echo", lab.python .. " " .. sh:path("quirks.py")))
  end)

  it("is found without a word of shared files, if no node looks for another's", function()
    local ran = sh.sim("explore -w unique-ids --seeds 40 --no-shrink --node-count 2 "
      .. "--bin './counter early-lazy'")
    assert.equal(1, ran.status)
    assert.not_matches("Simulator limit", ran.out)
  end)

  it("does not take the text of a log file, which is in the node's log too", function()
    sh:write("logs.sh", "printf 'dear diary' >>n.log; exec ./counter append")
    assert.matches("dear diary\n", select(2, sh.test(LOAD .. "--rate 1 --bin 'sh logs.sh'")))
  end)

  it("is refused in real time", function()
    assert.matches("power: only in virtual time; .* Give %-%-virtual%-time",
      sh.sim("test -w unique-ids --nemesis power --bin './counter append'").err)
  end)
end)

describe("a power failure in WebAssembly", function()
  local sh = lab.open(teardown)
  if not lab.can(("node --version && clang --target=wasm32-wasi -o %s %s"):format(
    sh:path("counter.wasm"), sh:path("counter.c"))) then
    pending("skipped: needs Node.js, and clang with wasi-libc")
    return
  end
  specify(sh, "counter.wasm -- %s", { "append-dsync", "replace" }, UNSAFE)

  it("is for programs that read a file only if it is there", function()
    local function has_disk(way)
      return survey_has_disk("-w", "unique-ids", sh:path("counter.wasm"), "--", way)
    end
    assert.same({ true, true, false }, { has_disk("append-unsynced"), has_disk("append-forget"),
      has_disk("append-forget-unsynced") })
  end)
end)
