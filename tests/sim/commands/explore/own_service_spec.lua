-- #slow
-- What a search, a story and a dump say about a user's own service.

local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

local function sim(words)
  local ran = sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
  return ran.out:gsub("%s+", " "), ran.status
end

sh:write("put.lua", 'return require("sim.workloads").from_fields { put = { key = "string" } }')

local function write_map(setup, change)
  sh:write("map.lua", ([[local node = require "hearsay"
local map = require("hearsay.crdt.map").new()
%s
node.on("put", function(msg)
  %s
  return { type = "put_ok" }
end)]]):format(setup, change or "map:put(msg.body.key, 1)"))
  return " map.lua -w put.lua "
end

local SHARED = 'require("hearsay.crdt.gossip").start(map, { name = "carts", durable = false })'

describe("a search", function()
  it("fails a script that a real node refuses to start, and its command does too", function()
    local screen, status = sim("explore --seeds 5"
      .. write_map('require("hearsay.crdt.gossip").start(map)'))
    assert.equal(1, status)
    assert.matches("a real node would not start.* at map.lua:3", screen)
    assert.matches("durable.keep", screen)
    assert.equal(1, select(2, sim(screen:match(".* (test .*)"):gsub("\\", "") .. " --no-report")))
    assert.equal(0, select(2, sim("explore --seeds 2" .. write_map(SHARED))))
  end)

  it("judges the restart of a durable node that is alone", function()
    assert.matches("Survived [^.]*kills.* VALID", (sim("explore --node-count 1 --seeds 40"
      .. write_map('require("hearsay.durable").keep("map", map)'))))
  end)

  it("does not say that the nodes survived a fault on which it has no verdict", function()
    local screen = sim("explore --node-count 1 --seeds 10 --rate 0.5"
      .. write_map('require("hearsay.durable").keep("map", map)'))
    assert.matches("could not be judged after pause", screen)
    assert.not_matches("pauses", screen:match("Survived.*WARNING"))
  end)
end)

describe("a crdt.map", function()
  local LOAD = [=[--node-count 2 --time-limit 3 --load '[[1,0,"put",{}],[2,1,"put",{}]]']=]
  local CHANGES = [[map:put("value", { at = node.id }) map:increment("count", 2)
    map:add("set", node.id)
    assert(#map:get("set") < 2)]]
  local ENTRIES = 'map = {count = 4, set = ["n0","n1"], value = {"at":"n1"}}'

  it("has its entries in a story, in place of its messages", function()
    local screen = sim("shrink" .. write_map(SHARED, CHANGES) .. LOAD)
    assert.matches("map.count = 2", screen, 1, true)
    assert.matches("n1 gets changes of a map from n0", screen)
    assert.not_matches("carts", screen)
  end)

  it("has its entries in a dump", function()
    sim("replay --until 2.9 --dump dump" .. write_map(SHARED, CHANGES) .. LOAD)
    assert.matches(ENTRIES, sh:run("cat " .. sh:path("dump/n1") .. "/*.txt").out, 1, true)
  end)
end)

describe("shrink", function()
  it("shows the first failure too, since a checker may rely on a dropped request", function()
    sh:write("counts.lua", [[local workload = dofile("put.lua")
      function workload.check(history)
        return { ["valid?"] = #history == 0, errors = { #history .. " requests" } }
      end
      return workload]])
    write_map("")
    assert.matches("INVALID 1 requests .*Before shrinking: 5 requests",
      (sim("shrink map.lua -w counts.lua --node-count 1 --operations 5")))
  end)
end)
