-- The kafka workload restarts clients on purpose. No output presents that as a failure.

local bench = dofile("tests/helpers/bench.lua")
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")
local story = require "sim.show.story"

describe("the planned restart of a client", function()
  local sh = shell.open(teardown)
  -- The second send gets the offset of the first, since it goes to another node.
  local OPTIONS = "--node-count 2 --time-limit 1 --seed 1 --load "
    .. [=['[[0.1,0,"send",{"key":"1","msg":1}],[0.2,0,"crash"],]=]
    .. [=[[0.3,1,"send",{"key":"1","msg":2}]]']=]

  it("is named in a story", function()
    local run = bench.run("challenges/kafka_5a.lua", OPTIONS)
    local _ <close> = run.world
    for _, events in ipairs({ story.rebuild(run), story.build(run, false) }) do
      local text = table.concat(lists.map(events, function(event) return event.text end), "\n")
      assert.matches("\nn0: the client restarts\n", text)
      assert.not_matches("crash", text)
    end
  end)

  it("is one line of a replay", function()
    local out = sh:run("./sim replay challenges/kafka_5a.lua " .. OPTIONS).out
    assert.matches("0.200000  client 0 of n0: the client restarts\n", out)
    assert.not_matches("crash", out)
  end)

  it("does not lower the successful operations of a group", function()
    local run = bench.run("challenges/kafka_5b.lua",
      "--node-count 2 --time-limit 1 --seed 1 --mix 50%:most=50")
    local _ <close> = run.world
    assert.is_true(run.results.stats["by-f"].crash.count > 0)
    assert.same({ 1, 1 }, lists.map(run.results.groups, function(of) return of["ok-fraction"] end))
  end)
end)
