-- #slow
-- The word `topology` in the scripts of 3d and 3e, and what commands say if --topology is not used.

local changes = require "sim.show.changes"
local bench = dofile("tests/helpers/bench.lua")
local shell = dofile("tests/helpers/shell.lua")
local watch = require "sim.commands.watch"

local SCRIPT = "challenges/broadcast_3e.lua"
local SMALL = "--node-count 9 --latency 50 --rate 20 --time-limit 4 "

local function warning_kinds(run)
  local kinds = {}
  for i, warning in ipairs(run.warnings) do
    kinds[i] = warning.kind
  end
  return kinds
end

describe("the topology of a script", function()
  local sh = shell.open(teardown)

  local function edited(word)
    local text, count = shell.read(SCRIPT):gsub('topology = "star"', "topology = " .. word)
    assert.equal(1, count)
    sh:write("edited.lua", text)
    return sh:path("edited.lua")
  end

  it("is any built-in graph, also under partitions", function()
    for _, script in ipairs({ SCRIPT, "challenges/broadcast_3d.lua" }) do
      for _, name in ipairs({ "star", "line", "tree4", "total", "random:4", "small-world" }) do
        local words = script .. " topology=" .. name
        local run = bench.valid(words, SMALL)
        assert.same({ name, {} }, { run.results.spread.graph.name, warning_kinds(run) })
        bench.same_in_the_end(bench.valid(words,
          SMALL .. "--nemesis partition --nemesis-interval 1"))
      end
    end
  end)

  it("lets a value wait one window on its whole way", function()
    local run = bench.valid(SCRIPT .. " topology=line", SMALL)
    assert.is_true(run.results.spread["all-ms"]["1"] < 1.1 * 1500 + 8 * 50)
  end)

  it("is the given graph", function()
    local run = bench.valid(SCRIPT .. " topology=given", SMALL .. "--topology tree3")
    assert.same({ "tree3", {} }, { run.results.spread.graph.name, warning_kinds(run) })
  end)

  it("is a function in the script, which an argument overrides", function()
    local path = edited('function(ids) return require("hearsay.topology").ring(ids) end')
    assert.equal("ring", bench.valid(path, SMALL).results.spread.graph.name)
    assert.equal("line", bench.valid(path .. " topology=line", SMALL).results.spread.graph.name)
    assert.matches("no path leads from n0 to n1, n2", bench.verdict(bench.run(
      edited("function() return {} end"), SMALL)) .. sh:run("./sim test --node-count 3 --no-report "
      .. "--verbose --store " .. sh:path("store") .. " " .. sh:path("edited.lua")).out
        :gsub("%s+", " "))
  end)

  it("is a file, in the simulator and outside it", function()
    sh:write("links.txt", "n0 n2\nn2 n3\nn3 n1\n")
    sh:write("links.lua", 'return function() return { n0 = { "n2" }, n2 = { "n0", "n3" }, '
      .. 'n3 = { "n2", "n1" }, n1 = { "n3" } } end')
    for _, path in ipairs({ sh:path("links.txt"), sh:path("links.lua") }) do
      local run = bench.valid(edited(("%q"):format(path)), "--node-count 4 --time-limit 4")
      assert.same({ path, { 1, 3, 2, 4, 3, 4 } },
        { run.results.spread.graph.name, run.picture.links })
      local ran = sh:run(([[(echo '{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,]]
        .. [["node_id":"n0","node_ids":["n0","n1","n2","n3"]}}'; echo '{"src":"c1","dest":"n0",]]
        .. [["body":{"type":"broadcast","msg_id":2,"message":7}}'; sleep 1) | ]]
        .. "./node %s window=0.03 topology=%s"):format(SCRIPT, path))
      assert.matches('"dest":"n2"', ran.out)
      assert.not_matches('"dest":"n[13]"', ran.out)
    end
  end)

  it("is refused if it is unknown, at the script's line", function()
    assert.matches("broadcast_3e.lua:%d+: gossip.start: unknown topology tre4; known are line",
      select(2, bench.try(SCRIPT .. " topology=tre4")))
    assert.matches("expected random:DEGREE", select(2, bench.try(SCRIPT .. " topology=random:x")))
    assert.matches("none.txt: cannot read it", select(2, bench.try(SCRIPT .. " topology=none.txt")))
  end)

  it("is shown by watch, with the one before", function()
    local function save(word)
      return watch.run({ run = require("sim.options.parser").parse_run({ edited(word),
        "--node-count", "9", "--time-limit", "3" }) })
    end
    assert.matches(" topology grid, 12 links (was star, 8 links)\n",
      changes.render(save('"star"'), save('"grid"')), 1, true)
  end)

  it("is not held to the limits of --challenge under faults", function()
    local ran = sh:run(("./sim test --challenge 3e %s --faults partition@0-4 --time-limit 5 "
      .. "--no-report --store %s"):format(SCRIPT, sh:path("store")))
    assert.matches("\n +3e's limits do not apply to a run with faults\n", ran.out)
  end)

  it("is held to the limits of --challenge by test and watch", function()
    local ran = sh:run(("./sim test --challenge 3e %s topology=line --time-limit 6 --no-report "
      .. "--store %s"):format(SCRIPT, sh:path("store")))
    assert.matches("25 nodes.*median [^\n]*too slow\n.*✘ INVALID +too slow for challenge 3e",
      ran.out)
    assert.equal(1, ran.status)
    local opts = require("sim.options.parser").parse({ SCRIPT, "--challenge", "3e", "--time-limit",
      "2" }, require("sim.commands").find("watch"))
    assert.matches("\n +within the limits of 3e\n", changes.render(nil, watch.run(opts)))
  end)
end)

describe("an explicit --topology", function()
  local sh = shell.open(teardown)
  local UNUSED = "%-%-topology line: the values travelled along star instead"

  local function test(script, words)
    return sh:run(("./sim test %s %s %s --no-report --store %s"):format(script, words, SMALL,
      sh:path("store")))
  end

  it("is refused if the script's parameter leaves it without any effect", function()
    for command, advice in pairs({
      ["test %s --topology line --seed 2"] = "test %s topology=line --seed 2",
      ["explore %s topology=ring --topology=line"] = "explore %s topology=line",
      ["compare %s --topology star,line"] = "compare %s topology=star,line",
    }) do
      local ran = sh:run("./sim " .. command:format(SCRIPT))
      assert.same({ 254, "", advice:format(SCRIPT) },
        { ran.status, ran.out, ran.err:match("has no effect.*\n  %./sim (.*)\n$") })
    end
  end)

  it("is accepted if the script runs that graph", function()
    for _, words in ipairs({ "--topology star", "topology=given --topology line" }) do
      assert.equal(0, test(SCRIPT, words).status)
    end
  end)

  it("is accepted if a handler replaces the script's graph", function()
    local text, count = shell.read(SCRIPT)
      :gsub('"topology", function%(%)', "%0 spread.neighbours = node.peers")
    assert.equal(1, count)
    assert.equal(0, test(sh:write("replaces.lua", text), "--topology line").status)
  end)

  it("only gets a warning in the commands that a search prints", function()
    local ran = test(SCRIPT, "--topology line --strict")
    assert.equal(0, ran.status)
    assert.matches(UNUSED, (ran.out:gsub("%s+", " ")))
  end)

  it("gets a warning if the values do not follow it in one of several programs", function()
    local ran = sh:run(("./sim compare %s challenges/broadcast_3b.lua %s --topology line --seeds 1")
      :format(SCRIPT, SMALL))
    assert.matches(UNUSED, (ran.out:gsub("%s+", " ")))
  end)

  it("gets none if they follow it, or a part of it", function()
    assert.same({}, warning_kinds(bench.valid("challenges/broadcast_3b.lua",
      SMALL .. "--topology grid")))
    local run = bench.run("challenges/broadcast_3b.lua",
      SMALL .. "--topology grid --faults crash:n1+n3+n4@0-1")
    assert.same({ "part of grid", {} }, { run.results.spread.graph.name, warning_kinds(run) })
  end)

  it("gets none if a node that was killed has lost it", function()
    assert.same({}, warning_kinds(bench.run("challenges/broadcast_3b.lua",
      SMALL .. "--topology line --faults kill:n4@1-2")))
  end)

  it("may be a list, and the column shows the graph that was used", function()
    local out = sh:run("./sim compare challenges/broadcast_3b.lua --topology grid,tree4 "
      .. "--seeds 1 --csv " .. SMALL).out
    assert.matches("^script,topology,[^\n]*\n[^,]+,tree4,[^\n]*\n[^,]+,grid,", out)
    assert.matches("^script[^\n]*\n[^,]+,star,",
      sh:run("./sim compare --seeds 1 --csv " .. SCRIPT .. " " .. SMALL).out)
  end)
end)
