-- #full
-- ./sim compare over several seeds: means and intervals, measures, reach, and mixed clusters.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local TELLER = " tests/sim/programs/teller.lua --rate 10 --time-limit 2 --latency 10 "

describe("./sim compare", function()
  local sh = shell.open(teardown)

  local function compare(arguments)
    local ran = sh:run("./sim compare" .. TELLER .. arguments)
    return ran.out, ran
  end

  -- The rows by what follows the script in their names.
  local function rows_of(text)
    local by_name = {}
    for _, row in ipairs(json.decode(text)) do
      by_name[row.script:match("%.lua ?(.*)")] = row
    end
    return by_name
  end

  it("has the mean and the interval of the runs that test makes, on any threads", function()
    local values = {}
    for seed = 1, 3 do
      local ran = sh:run(("./sim test %s --json --no-report --store %s --seed %d"):format(TELLER,
        sh:path("store"), seed))
      values[seed] = json.decode(ran.out).measures.told.count
    end
    local a, b, c = table.unpack(values)
    local mean = (a + b + c) / 3
    local sd = math.sqrt(((a - mean) ^ 2 + (b - mean) ^ 2 + (c - mean) ^ 2) / 2)
    local text = compare("--seeds 3 --threads 1 --json")
    local found = rows_of(text)[""].stats.measures.told.count
    assert.is_true(sd > 0)
    assert.near(mean, found.mean, 1e-9)
    assert.near(4.30265 * sd / math.sqrt(3), found.ci95, 1e-6)
    assert.same(rows_of(text)[""].stats,
      rows_of((compare("--seeds 3 --threads 2 --json")))[""].stats)

    sh:write("a.json", (compare("--seeds 2 --json")))
    sh:write("b.json", (compare("--seed 3 --seeds 1 --json")))
    local merged = sh:run(("./sim compare --json --merge %s %s"):format(sh:path("a.json"),
      sh:path("b.json")))
    assert.near(found.ci95, rows_of(merged.out)[""].stats.measures.told.count.ci95, 1e-6)
  end)

  it("shows intervals and measures in its tables and in CSV, and why a row is invalid", function()
    local text = compare("share=0.5,1 --verbose")
    assert.matches("Means of 3 seeds, with 95%% confidence intervals\n.-share=0.5 +[%d.]+ ", text)
    assert.matches(" told, count", text)
    assert.matches("Failed: share=0.5: without faults, in 3 of 3 seeds; seed 1", text)
    assert.equal(text, (compare("share=0.5,1 --wide")))
    local heading = shell.lines((compare("--seeds 2 --csv")))[1]
    assert.matches(",told:count,.*,messages%.mean,messages%.ci95,.*,told:count%.ci95,", heading)
  end)

  it("takes the share that a value reaches as a limit, and a measure as the cost", function()
    local text, ran = compare("share=0.2,0.9,1 --node-count 10 --seeds 1 --json "
      .. "--limits reached=70% --cost told:count")
    local rows = rows_of(text)
    assert.same({ { "reached" }, "missed", 0 },
      { rows["share=0.2"].missed, rows["share=0.2"].standing, ran.status })
    assert.same({ "cheapest", "within" }, { rows["share=0.9"].standing, rows["share=1"].standing })
    assert.equal("INVALID", rows["share=0.9"].valid)
  end)

  it("names a measure that no run has", function()
    local _, ran = compare("--limits tolt=3")
    assert.equal(254, ran.status)
    assert.matches("no run has a figure or metric tolt.*told", ran.err)
  end)

  it("compares each share of --mix with the cluster without it", function()
    local arguments = "--node-count 10 --seeds 4 --mix 20,50%:share=0 "
    local rows = rows_of((compare(arguments .. "--json")))
    assert.equal(1, rows[""].stats.figures.reached.mean)
    assert.is_true(rows["--mix 50%:share=0"].stats.figures.reached.mean
      < rows["--mix 20%:share=0"].stats.figures.reached.mean)
    assert.equal(0, rows["--mix 50%:share=0"].stats.groups[2].figures.sent.max)
    assert.matches("Effect of %-%-mix.*Groups\n", (compare(arguments .. "--verbose")))
  end)

  -- Runs compare on an echo node that runs `on_init` with the parameter `x`.
  local function compare_echo(on_init, arguments)
    sh:write("echo.lua", ([[
      local node = require "hearsay"
      local x = node.parameters({ x = 0 }, ...).x
      node.on_init(function() %s end)
      node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
    ]]):format(on_init))
    return sh:run(("./sim compare %s --time-limit 1 %s"):format(sh:path("echo.lua"), arguments)).out
  end

  local NOISY = 'node.measure("delay", math.random(100) + x)'

  it("pairs the seeds of two rows, also after a merge", function()
    local exact = "Effect of %-%-mix.-%+4 %S+ 0 %*"
    assert.matches(exact, compare_echo(NOISY, "--mix 40%:x=10 --seeds 6 --verbose"))
    sh:write("a.json", compare_echo(NOISY, "--mix 40%:x=10 --seeds 3 --json"))
    sh:write("b.json", compare_echo(NOISY, "--mix 40%:x=10 --seeds 3 --seed 4 --json"))
    assert.matches(exact, sh:run(("./sim compare --verbose --merge %s %s")
      :format(sh:path("a.json"), sh:path("b.json"))).out)
  end)

  it("calls a row clearly cheaper if it is so in each seed", function()
    local text = compare_echo(NOISY, "x=0,1 --seeds 4 --cost delay:max --limits delay=999")
    assert.matches(" x=0 is the cheapest within the limits.\n", text)
  end)

  it("leaves the seeds whose nodes did not start out of a measure", function()
    local stats = json.decode(compare_echo('node.measure("up") assert(math.random() > 0.1)',
      "--seeds 8 --json"))[1].stats
    assert.is_true(stats.not_started > 0 and stats.not_started < 8)
    local count = stats.measures.up.count
    assert.same({ 8 - stats.not_started, 5, 5 }, { count.seeds, count.min, count.max })
  end)

  it("takes no rounding error for a difference, or for a broken limit", function()
    local tenths = 'for _ = 1, x + 2 do node.measure("period", 0.1) end'
    assert.matches("Effect of %-%-mix.- period[^\n]*\n[^\n]* 0 %S+ 0[ \n][^*]",
      compare_echo(tenths, "--mix 40%:x=3 --verbose"))
    assert.not_matches("too high", compare_echo(tenths, "x=0,1 --limits period=0.1"))
  end)
end)
