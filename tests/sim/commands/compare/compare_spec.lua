-- #full
-- ./sim compare: the figures of several scripts and topologies as a table, CSV, JSON and a page.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

local OPTIONS = " --node-count 7 --rate 20 --time-limit 10 --latency 20 --nemesis-interval 2 "

describe("./sim compare", function()
  local sh = shell.open(teardown)

  local function compare(arguments)
    local ran = sh:run("./sim compare"
      .. (arguments:find("%-%-merge") and " " or OPTIONS .. "--seeds 1 ") .. arguments)
    assert.equal("", (ran.err:gsub("%d+ of %d+ runs[^\n]*\n", ""))) -- progress, on a slow machine
    return ran.out, ran.status
  end

  it("warns once of a mistake in the user's workload or fault", function()
    local workload = sh:write("load.lua", [[
      return { operations = { echo = { reply = {} } }, finall = print,
        generator = function() return function() return "echo" end end,
        check = function() return { ["valid?"] = true } end }]])
    local fault = sh:write("fault.lua", [[
      return { help = "nothing", begin = function() return "only a description" end }]])
    local ran = sh:run(("./sim compare challenges/echo_1.lua -w %s --nemesis %s --seeds 2%s")
      :format(workload, fault, OPTIONS))
    assert.matches("^hearsay: warning: workload mistakes: [^\n]*does not read finall[^\n]*\n"
      .. "hearsay: warning: fault mistakes: [^\n]*fault.lua[^\n]*\n$", ran.err)
  end)

  it("takes a measure called redundancy before our figure, also in --merge", function()
    local script = sh:write("own.lua", shell.read("challenges/echo_1.lua")
      .. 'node.every(1, function() node.measure("redundancy", 3) end)')
    local out, status = compare(script .. " --limits redundancy=5 --cost redundancy --json")
    assert.equal(0, status)
    local merge = "./sim compare --merge " .. sh:write("own.json", out) .. " --limits redundancy="
    assert.equal(0, sh:run(merge .. 5).status)
    assert.matches("redundancy too high\n", sh:run(merge .. 2).out)
  end)

  it("warns once of an odd graph, and of an argument that a script ignores", function()
    local ran = sh:run(("./sim compare challenges/broadcast_3c.lua topology=%s "
      .. "challenges/broadcast_3a.lua window=1 --seeds 1 --time-limit 2")
      :format(sh:write("two.lua", 'return { n0 = { "n1" } }')))
    assert.matches("^[^\n]*3a.lua does not read its arg[^\n]*\n[^\n]*one%-way[^\n]*\n$", ran.err)
  end)

  describe("with a list of arguments that change nothing", function()
    local SWEEP = " topology=line,star --node-count 4 --seeds 1 --time-limit 2"

    local function ending_with(text)
      return sh:write("idle.lua", shell.read("challenges/echo_1.lua") .. text)
    end

    local function rows_of(programs)
      local ran = sh:run("./sim compare --json " .. programs .. SWEEP)
      return assert(json.decode(ran.out), ran.err)
    end

    for name, text in pairs({ ["never reads them"] = "", ["has dots in a comment"] = "-- Wait...",
      ["does not pass them on"] = 'node.parameters({ topology = "line" })' }) do
      it("shows no table if the script " .. name, function()
        local ran = sh:run("./sim compare " .. ending_with(text) .. SWEEP)
        assert.same({ 254, "" }, { ran.status, ran.out })
        assert.matches("no argument changed the runs.*write %-%-topology for topology=", ran.err)
      end)
    end

    it("shows the tie if the script declares them, also in a module", function()
      sh:write("inner.lua", 'require("hearsay").parameters({ topology = "" }, table.unpack(arg))')
      assert.equal(2, #rows_of(ending_with('require "inner"')))
    end)

    it("shows an error of the script", function()
      local ran = sh:run("./sim compare " .. ending_with('node.after(1, function() oops() end)')
        .. SWEEP)
      assert.equal(1, ran.status)
      assert.matches("oops", ran.out)
    end)

    it("shows a failure under the faults that the user has named", function()
      local ran = sh:run("./sim compare --faults kill:n0@0.5-1 " .. ending_with(
        'node.on_init(function() assert(node.now() < 0.5, "oops") end)') .. SWEEP)
      assert.equal(1, ran.status, ran.err)
    end)

    it("sees a metric that only a later value has", function()
      assert.equal(2, #rows_of(ending_with(
        'if ... == "topology=star" then node.on_init(function() node.measure("x", 1) end) end')))
    end)

    it("keeps such a script as a baseline for another", function()
      assert.equal(4, #rows_of(ending_with("") .. " challenges/echo_1.lua"))
    end)
  end)

  it("puts scripts and topologies side by side, the cheapest first, in each form", function()
    local arguments = "challenges/broadcast_3b.lua --bin './node \"challenges/broadcast_3d.lua\"' "
      .. "--topology line --topology=total "
    local text, status = compare("--json " .. arguments)
    local rows, by_name = json.decode(text), {}
    assert.same({ 4, 1 }, { #rows, status })
    local csv = shell.lines((compare("--csv " .. arguments)))
    local screen = compare(arguments .. "--page " .. quote(sh:path("page.html")))
    assert.matches("^script,topology,messages,median,max,verdict,fault_messages,fault_max,"
      .. "fault_verdict,", csv[1])
    for i, row in ipairs(rows) do
      assert.is_true(i == 1 or rows[i - 1].figures["per-value"] <= row.figures["per-value"])
      assert.is_true(row.median <= row.most and row.fault_median <= row.fault_most)
      by_name[row.script:match("3%l") .. " " .. row.given_topology] = row
      assert.equal(row.script:find("3d") and "star" or row.given_topology, row.topology)
      local script = row.script:find('"') and '"' .. row.script:gsub('"', '""') .. '"' or row.script
      local start = ("%s,%s,%.10g,%d,%d,%s,%.10g,%d,%s,"):format(script, row.topology,
        row.msgs_per_op, row.median, row.most, row.valid, row.fault_msgs_per_op, row.fault_most,
        row.fault_valid)
      assert.equal(start, csv[i + 1]:sub(1, #start))
    end
    assert.matches("broadcast_3d.lua +star, not line ", screen)
    -- One floods, and loses what falls into a partition; the other sends it again.
    assert.same({ "valid", "INVALID", "valid" }, { by_name["3b line"].valid,
      by_name["3b line"].fault_valid, by_name["3d line"].fault_valid })
    assert.is_true(by_name["3b total"].msgs_per_op > 2 * by_name["3b line"].msgs_per_op)
    local page = sh:read("page.html")
    assert.matches("<title>A comparison</title>", page, 1, true)
    assert.matches('"labels":["broadcast_3b.lua","line"]', page, 1, true)
  end)

  it("has the figures of ./sim test, with the faults of --nemesis", function()
    local text, status = compare("--json challenges/broadcast_3d.lua --seed 4 --nemesis loss")
    local row = json.decode(text)[1]
    assert.same({ 0, "star" }, { status, row.topology })
    for field, nemesis in pairs({ msgs_per_op = "", fault_msgs_per_op = "--nemesis loss" }) do
      local ran = sh:run(("./sim test --json --seed 4 challenges/broadcast_3d.lua %s %s --store %s")
        :format(nemesis, OPTIONS, quote(sh:path("store"))))
      local results = json.decode(ran.out)
      assert.near(results.net.servers["msgs-per-op"], row[field], 1e-9)
      assert.equal(results.workload["stable-latencies"]["1"],
        row[nemesis == "" and "most" or "fault_most"])
    end
  end)

  it("shows the worst of several seeds, also when machines have shared them", function()
    local function rows(options)
      return json.decode((compare("challenges/broadcast_3b.lua challenges/broadcast_3d.lua --json "
        .. options)))
    end
    local all = rows("--seeds 4")
    for i, seed in ipairs({ 1, 4 }) do
      sh:write("part" .. i, (compare(("challenges/broadcast_3b.lua challenges/broadcast_3d.lua "
        .. "--json --seed %d --seeds %d"):format(seed, i == 1 and 3 or 1))))
    end
    local merged = ("--merge %s %s"):format(quote(sh:path("part1")), quote(sh:path("part2")))
    assert.same(all, json.decode((compare("--json " .. merged))))
    for _, one in ipairs(rows("--seed 2")) do
      local worst = all[1].script == one.script and all[1] or all[2]
      assert.is_true(one.msgs_per_op <= worst.msgs_per_op and one.fault_most <= worst.fault_most)
      assert.is_true(one.fault_valid == worst.fault_valid or worst.fault_valid == "INVALID")
    end
    assert.matches("part1: expected what ./sim explore --json wrote",
      sh:run("./sim explore --merge " .. quote(sh:path("part1"))).err, 1, true)
  end)

  it("records each row's choice, its condition and its standing there, also in --merge", function()
    local function standings(text)
      local found = {}
      for _, row in ipairs(json.decode(text)) do
        assert.equal("challenges/broadcast_3b.lua", row.choice)
        found[("%s %g"):format(row.given_topology, row.condition["--latency"])] =
          row.standing .. " " .. row.fault_standing
      end
      return found
    end
    local text = compare("challenges/broadcast_3b.lua --topology star,total --latency 10,400 "
      .. "--time-limit 3 --faults crash:n0@0 --limits all=500 --json")
    local expected = { ["star 10"] = "cheapest failed", ["total 10"] = "within cheapest",
      ["star 400"] = "missed failed", ["total 400"] = "cheapest cheapest" }
    assert.same(expected, standings(text))
    assert.same(expected,
      standings((compare("--merge --json --limits all=500 " .. sh:write("rows.json", text)))))
  end)

  it("does without operations", function()
    assert.equal(2, #json.decode((compare("--json --rate 0 challenges/broadcast_3a.lua "
      .. "challenges/broadcast_3b.lua"))))
  end)

  it("says when it cannot write the page", function()
    local ran = sh:run("./sim compare challenges/echo_1.lua --time-limit 1 --page /nowhere/x.html")
    assert.equal(255, ran.status)
    assert.matches("^hearsay: cannot write /nowhere/x.html: No such file", ran.err)
  end)
end)
