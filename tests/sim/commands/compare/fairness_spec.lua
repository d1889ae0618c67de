-- #slow
-- The rows of a comparison, and the parts of a merge, have run as their labels say.

local experiments = dofile("tests/helpers/experiments.lua")
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
local sim = experiments.prepare(sh)

local BRIEF = " --time-limit 1 --rate 10 --seeds 1 "

local function rows_of(words)
  local ran = sim("compare --json " .. words .. BRIEF)
  return assert(json.decode(ran.out), ran.err)
end

describe("graph files in a comparison", function()
  sh:write("four.csv", "source,target\nw,x\nx,y\ny,z\n")

  it("compete only at the same size, whatever their order", function()
    local function summary(list)
      local lines = lists.map(rows_of("gossip.lua topology=" .. list), function(row)
        return ("%d %s"):format(row.condition["--node-count"], row.choice:match("=(.*)"))
      end)
      table.sort(lines)
      return table.concat(lines, "; ")
    end
    local EXPECTED = "3 ./links.csv; 3 ring; 4 ./four.csv; 4 ring"
    assert.equal(EXPECTED, summary("./links.csv,./four.csv,ring"))
    assert.equal(EXPECTED, summary("ring,./four.csv,./links.csv"))
    assert.matches("with 3 nodes.*with 4 nodes",
      sim("compare --merge store/comparisons/latest").out)
    assert.matches("with 3 nodes%s+./links.csv.*with 4 nodes%s+./four.csv",
      sim("compare gossip.lua topology=./links.csv,./four.csv" .. BRIEF).out)
  end)

  it("give all rows the nodes that a fault names", function()
    for _, list in ipairs({ "topology=./four.csv,ring", "topology=ring,./four.csv",
      "topology=given --topology four.csv,ring" }) do
      assert.equal(2, #rows_of("gossip.lua --faults pause:x@0.1-0.2 " .. list))
    end
  end)

  it("get a note if only they have their own latencies", function()
    assert.matches("./links.csv has the latencies of its file, unlike other rows",
      sim("compare gossip.lua topology=ring,./links.csv" .. BRIEF).out, 1, true)
  end)
end)

describe("a row", function()
  it("is refused if a later argument replaces its value", function()
    sh:write("other.lua", sh:read("gossip.lua"))
    for _, words in ipairs({ '--bin "gossip.lua window=0.1,0.5" --bin other.lua window=1',
      '--bin "gossip.lua window=0.1" --bin other.lua window=1',
      "gossip.lua window=0.1,0.5 window=1" }) do
      local ran = sim("compare " .. words)
      assert.equal(254, ran.status)
      assert.matches("window=1 would replace window=0.1", ran.err)
    end
  end)

  it("without faults has the figures of a comparison that names none", function()
    local WORDS = "challenges/broadcast_3e.lua --node-count 4 --latency 20 "
    assert.same(rows_of(WORDS)[1].figures, rows_of(WORDS .. "--faults kill:n0@0.2-0.4")[1].figures)
  end)
end)

describe("a merge", function()
  it("applies no faults and no payload to runs that had none", function()
    local first = sim("compare gossip.lua topology=star,line" .. BRIEF)
    for _, option in ipairs({ "--payload 100kB", "--faults kill:n1@1-2" }) do
      local ran = sim("compare --merge store/comparisons/latest " .. option)
      assert.equal(first.out, ran.out)
      assert.matches("has no effect: %-%-merge only reads files.*ran without it", ran.err)
    end
  end)

  it("takes the options of the runs again", function()
    local OPTIONS = " --payload 1kB --faults pause:n1@0.1-0.2"
    local first = sim("compare gossip.lua topology=star,line --cost hops" .. OPTIONS .. BRIEF)
    local ran = sim("compare --merge store/comparisons/latest" .. OPTIONS)
    assert.same({ first.out, "" }, { ran.out, ran.err })
  end)

  sh:write("own.lua",
    'return { start = function() return require("hearsay.gossip.flood").start() end }\n')
  for _, case in ipairs({
    { "links.csv", "topology=./links.csv", "a,c,1\n" },
    { "hubs.lua", "topology=./hubs.lua:1 --network sites.csv", "-- edited\n" },
    { "own.lua", "policy=./own.lua", "-- edited\n" },
    { "sites.csv", "--network sites.csv", "\n" },
  }) do
    local file, words, edit = table.unpack(case)
    it("refuses parts between which " .. file .. " has changed", function()
      local function merge_with(seed)
        sh:write("b.json", sim("compare gossip.lua --json " .. words .. BRIEF .. seed).out)
        return sim("compare --merge a.json b.json").err
      end
      sh:write("a.json", sim("compare gossip.lua --json " .. words .. BRIEF).out)
      assert.equal("", merge_with("--seed 2"))
      sh:write(file, sh:read(file) .. edit)
      assert.matches("ran with different versions of " .. file, merge_with("--seed 3"), 1, true)
    end)
  end
end)
