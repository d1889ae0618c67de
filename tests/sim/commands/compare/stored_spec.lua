-- #slow
-- A comparison is kept, and its file gives the same screen, winner, CSV and page without a run.

local experiments = dofile("tests/helpers/experiments.lua")
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
local sim = experiments.prepare(sh)

local SMALL = " --node-count 6 --time-limit 2 --rate 20 --latency 50 "
local STORED = "compare --merge store/comparisons/latest "

local function winner(ran)
  local rows = assert(json.decode(ran.out), ran.err)
  return lists.find(rows, function(row) return row.standing == "cheapest" end).choice
end

describe("a stored comparison", function()
  for _, words in ipairs({
    "gossip.lua topology=star,line window=0.3 --cost busiest" .. SMALL,
    "gossip.lua window=0.1,1 --limits max=900,hops=3 --loss 0,5% --seed 7 --seeds 2" .. SMALL,
    "gossip.lua topology=given --topology line,grid --faults pause:n0@0.5-1 --seeds 1" .. SMALL,
    "gossip.lua window=0.2,0.4 --challenge 3e --time-limit 1 --seeds 1",
    "gossip.lua --mix 0,50%:window=1 --payload 1kB --seeds 2" .. SMALL,
  }) do
    it("gives the same answers: " .. words, function()
      local first = sim("compare --page first.html " .. words)
      local again = sim(STORED .. "--page again.html")
      assert.same({ first.out, first.status, "" }, { again.out, again.status, again.err })
      assert.is_true(sh:read("first.html") == sh:read("again.html"))
      assert.equal(sh:read("store/comparisons/latest/comparison.json"), sim(STORED .. "--json").out)
      local csv = sim(STORED .. "--csv").out
      assert.equal(sim("compare --csv " .. words).out, csv)
    end)
  end

  describe("with another cost", function()
    local WORDS = "compare gossip.lua topology=star,line --cost busiest --json --node-count 10 "
      .. "--time-limit 3 --rate 50 --latency 50 "
    local LINE, STAR = "gossip.lua topology=line", "gossip.lua topology=star"

    it("keeps it when parts are merged, unless an option replaces it", function()
      sh:write("a.json", sim(WORDS .. "--seeds 2").out)
      sh:write("b.json", sim(WORDS .. "--seeds 1 --seed 3 --cost hops").out)
      local ran = sim("compare --merge a.json b.json --json")
      assert.equal(LINE, winner(ran))
      assert.matches("cost busiest from a.json applies, although b.json has hops", ran.err)
      assert.equal(STAR, winner(sim("compare --merge a.json b.json --json --cost hops")))
    end)

    it("keeps it from a file of 0.18.0, which also gets a page", function()
      local rows = json.decode(sim(WORDS).out)
      for _, row in ipairs(rows) do
        row.asked, row.place, row.program, row.header.args = nil, nil, nil, nil
        row.missed = json.array() -- it had limits, and did not store them
      end
      sh:write("old.json", json.encode(rows))
      assert.equal(LINE, winner(sim("compare --merge old.json --json --page old.html")))
      assert.matches("topology=line", sh:read("old.html"))
      assert.matches("No limits apply", sim("compare --merge old.json").out)
    end)
  end)

  it("leaves the last run as it is, and only warns if it cannot be written", function()
    assert.is_nil(sh:read("store/latest"))
    assert.matches("such as store/comparisons/latest", sim("compare --merge").err)
    local ran = sim("compare gossip.lua --seeds 1 --store gossip.lua" .. SMALL)
    assert.equal(0, ran.status)
    assert.matches("warning: cannot write results to gossip.lua/comparisons", ran.err)
  end)
end)

describe("a list of values", function()
  local function scripts(words)
    local ran = sim("compare --json --seeds 1 " .. words .. SMALL)
    local names = lists.map(assert(json.decode(ran.out), ran.err), function(row)
      return row.script:gsub("%.lua", "") .. (row.given_topology:match(":%d") or "")
    end)
    table.sort(names)
    return table.concat(names, "; ")
  end

  sh:write("other.lua", experiments.script('{ policy = "flood", topology = "ring" }'))

  it("applies to the one script that it is given with", function()
    for _, words in ipairs({ '--bin "gossip.lua window=1,2" --bin other.lua',
      "gossip.lua window=1..2 other.lua" }) do
      assert.equal("gossip window=1; gossip window=2; other", scripts(words))
    end
    assert.matches('one script only, write it as in --bin "mine.lua window=1,2"',
      sim("compare gossip.lua other.lua window=1,2" .. SMALL).err, 1, true)
  end)

  it("is one value if it is in quotes", function()
    sh:write("texts.lua",
      'assert(... == "peers=a,b")\n' .. sh:read("other.lua"):gsub(", %.%.%.", ""))
    assert.equal("texts 'peers=a,b'", scripts([[--bin "texts.lua 'peers=a,b'"]]))
  end)

  it("varies the parameter of a graph's file", function()
    assert.equal("gossip topology=./hubs:1; gossip topology=./hubs:2",
      scripts("gossip.lua topology=./hubs.lua:1..2 --network sites.csv"))
    assert.equal("gossip:1; gossip:2",
      scripts("gossip.lua topology=given --topology hubs.lua:1,2 --network sites.csv"))
  end)

  it("gets a note if it changes nothing for one of several programs", function()
    sh:write("deaf.lua", sh:read("other.lua"):gsub(", %.%.%.", "") .. "-- ...")
    local out = sim("compare gossip.lua deaf.lua window=1,2 --seeds 1" .. SMALL).out
    assert.matches("Note: no argument changed the runs of deaf.lua\n", out)
    assert.equal(out, sim(STORED).out)
  end)
end)

describe("a policy of the user", function()
  local POLICY = [[
    local flood = require "hearsay.gossip.flood"
    return { %s start = function(options)
      %s
      return flood.start({})
    end }]]

  local function notes(default, policy)
    sh:write("mine.lua", policy)
    sh:write("runs_mine.lua", experiments.script(default))
    local ran = sim("compare runs_mine.lua policy=./mine.lua,batch --seeds 1" .. SMALL)
    assert.truthy(ran.out:find("\n batch "), ran.err)
    return ran.err
  end

  it("can be compared with ours, although ours lacks its options", function()
    assert.matches("the policy batch does not use buckets", notes(
      '{ policy = "./mine.lua", buckets = 16 }', POLICY:format("", "assert(options.buckets)")))
  end)

  it("can replace ours, although it lacks their options", function()
    assert.matches("the policy ./mine.lua does not use jitter", notes(
      '{ policy = "batch", jitter = 0.1 }', POLICY:format("OPTIONS = {},",
        'require("hearsay.take_options")("gossip.start", {}, options)')))
  end)
end)

describe("the table", function()
  it("says that one seed cannot tell a lead from chance", function()
    local WORDS = "compare gossip.lua window=0.1,0.5" .. SMALL
    assert.matches("cheapest\n.*One seed cannot tell", sim(WORDS .. "--seeds 1").out)
    assert.is_nil(sim(WORDS .. "--seeds 2").out:find("One seed"))
  end)

  it("has the time to all nodes, unless a limit names the stable latency", function()
    local WORDS = "compare gossip.lua topology=random:4,small-world:6:0.2 --node-count 100 "
      .. "--latency 100 --time-limit 1 --seeds 1 "
    assert.matches("per value +to all nodes +to all nodes", sim(WORDS).out)
    assert.matches("per value +latency +latency", sim(STORED .. "--limits max=5000").out)
  end)
end)
