-- #full
-- A defect that Maelstrom overlooks has the same mark in every command.

local changes = require "sim.show.changes"
local arguments = require "sim.cli.arguments"
local desk = dofile("tests/sim/findings/verdicts/workspace.lua")
local json = require "hearsay.json"
local store_list = require "sim.store.list"
local watch = require "sim.commands.watch"

local WRONG = "tests/sim/broken/broadcast_leaves_one_out.lua"
local RUN = WRONG .. " --node-count 3 --rate 10 --time-limit 2"
local LACKS = "n1 lacks %d+ of %d+ values in the end"

describe("a node whose final read lacks values", function()
  local at = desk.open(teardown)

  it("keeps Maelstrom's results, and fails on the screen and in the store", function()
    local ran = at:run("./sim test " .. RUN)
    assert.equal(1, ran.status)
    assert.matches("✘ INVALID " .. LACKS .. " Maelstrom's checker overlooks this", ran.text)
    assert.matches("value %d+ was never sent to n1", ran.text)
    assert.not_matches("every reader", ran.text)
    assert.is_true(at:stored("results.json")["valid?"])
    assert.matches(LACKS, at:stored("results.json").defects[1].summary)
    assert.matches("INVALID +" .. LACKS, at:run("./sim check").out)
    assert.equal("INVALID", store_list(at.sh:path("store"))[1].verdict)
  end)

  it("is only a warning with --no-strict", function()
    local ran = at:run("./sim test --no-strict " .. RUN)
    assert.equal(0, ran.status)
    assert.matches("! WARNING " .. LACKS, ran.text)
    assert.matches("! WARNING +" .. LACKS, at:run("./sim check").out)
    assert.equal("DEFECT", store_list(at.sh:path("store"))[1].verdict)
  end)

  it("is found by check in a run that was stored without its defects", function()
    at:run("./sim test " .. RUN)
    local results = at:stored("results.json")
    results.defects = nil
    at.sh:write("store/latest/results.json", json.encode(results))
    assert.matches("INVALID.*the same verdict, but does not list the bugs",
      at:run("./sim check").out)
    assert.equal(0, at:run("./sim report").status)
  end)

  it("is invalid with --strict", function()
    local ran = at:run("./sim test --strict " .. RUN)
    assert.equal(1, ran.status)
    assert.matches("INVALID " .. LACKS, ran.text)
  end)

  it("is marked by watch", function()
    local opts = arguments.read(require("sim.base.kinds").command_words(RUN), "watch")
    assert.matches(" ✘ INVALID " .. LACKS,
      (changes.render(nil, watch.run(opts)):gsub("%s+", " ")))
  end)

  it("is marked by compare, and is never the best within limits", function()
    local ran = at:run("./sim compare challenges/broadcast_3c.lua " .. RUN
      .. " --nemesis skew --limits messages=100 --seeds 1")
    assert.matches("leaves_one_out%.lua%s[^\n]*INVALID", ran.out) -- a long name has its own line
    assert.matches("broadcast_3c%.lua%s[^\n!]*cheapest", ran.out)
    assert.matches(LACKS, ran.text)
  end)

  it("fails a challenge", function()
    local ran = at:run("./sim challenge 3b --seeds 1 " .. WRONG)
    assert.matches("✘ 3b .*INVALID: " .. LACKS, ran.text)
    assert.not_matches("agree", ran.text)
  end)

  it("is a finding of explore and shrink, with a regression test", function()
    for _, command in ipairs({ "explore --node-count 3 --seeds 9 " .. WRONG, "shrink " .. RUN }) do
      local ran = at:run("./sim " .. command)
      assert.matches("no faults, 1 operation .* gets broadcast %d+: ok", ran.text)
      at:check_regression_test(ran, WRONG, "challenges/broadcast_3c.lua")
    end
  end)
end)

describe("a run that never began", function()
  local at = desk.open(teardown)

  setup(function()
    at.sh:write("dead.lua", 'local node = require "hearsay"\n'
      .. 'node.on_init(function() error("no start") end)')
  end)

  for _, command in ipairs({ "test dead.lua -w broadcast", "challenge 3b dead.lua --seeds 1",
    "compare dead.lua -w broadcast" }) do
    it("shows no figures in " .. command, function()
      local ran = at:run("./sim " .. command)
      assert.equal(1, ran.status)
      assert.not_matches("[ %%]0%.?0*[ %%]", ran.text:gsub("0 of 1 seed", ""):gsub("at %S+ s", ""))
    end)
  end
end)
