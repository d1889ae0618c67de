-- Storms of messages end a run early, whatever the size of the messages and the kind of node.
-- Correct programs that send very many or very large messages do not.

local bench = dofile("tests/helpers/bench.lua")
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")
local verdicts = require "sim.show.verdict"

local GOSSIP, BUSY = "tests/sim/runs/storms/gossip.lua ", "tests/sim/runs/storms/busy.lua "
local CIRCLE = "messages circle without end.* The usual cause is a handler that answers"
local MULTIPLY = "messages keep multiplying.* The usual cause is a node that forwards"
local RESEND = 'n%d resends "gossip" to n%d without a pause.* The usual cause is a retry loop'

describe("a storm ends the run, and the screen names its type and its cause:", function()
  for _, case in ipairs({
    { "bug=answers", CIRCLE, "#slow" },
    { "bug=forwards", MULTIPLY, "" }, { "bug=resends", RESEND, "#slow" },
    { "padding=100", CIRCLE, "#full" }, { "bug=timer", CIRCLE, "#full" },
    { "'bug=one value'", CIRCLE, "#full" }, { "bug=forwards padding=2000", MULTIPLY, "#full" },
  }) do
    local arguments, cause, tier = table.unpack(case)
    it(arguments .. " " .. tier, function()
      local run = bench.run(GOSSIP .. arguments)
      assert.equal("storm", run.decision.cause.code)
      local example = run.problems[1].text:match(cause .. ".* 100%% gossip%. One of them: ({.*)")
      assert.is_true(example ~= nil and #example <= 70, run.problems[1].text)
      bench.at_most(1500000, run.world:node_work(), "the work", run) -- a script needs under 3 s
    end)
  end

  it("the same for a native program #full", function()
    local sh = shell.open(finally)
    sh:write("gossip.sh", ("#!/bin/sh\nexec %s/node %s/%s\n"):format(sh.root, sh.root, GOSSIP))
    sh:run("chmod +x " .. sh:path("gossip.sh"))
    local ran = sh:run(sh.root .. "/sim test ./gossip.sh -w broadcast --virtual-time --no-report",
      { cwd = sh.folder })
    if ran.status == 254 then
      return pending("needs the supervisor")
    end
    assert.matches(CIRCLE, (ran.out:gsub("%s+", " ")))
  end)
end)

describe("large messages that circle without latency", function()
  for _, program in ipairs({ GOSSIP .. "padding=20000", BUSY .. "way=heartbeats bytes=20000" }) do
    it("soon end the run unjudged, since it may be correct: " .. program .. " #slow", function()
      local run = bench.run(program)
      assert.same({ "UNKNOWN", "heavy traffic" },
        { run.decision.mark, run.decision.cause.location })
      assert.matches('"%a+" messages of %d+ bytes circle.* The usual cause is.* raise %-%-latency',
        bench.verdict(run))
      bench.at_most(1500000, run.world:node_work(), "the work", run)
    end)
  end
end)

describe("no storm:", function()
  for _, case in ipairs({
    { "way=heartbeats", "--time-limit 15", "#slow" },
    { "way=token bytes=10000", "--time-limit 5", "#slow" },
    { "way=transfer bytes=100000", "--rate 20 --time-limit 2", "#slow" },
    { "way=swaps bytes=10000", "--node-count 2 --time-limit 5", "#slow" },
    { "'way=lazy windows'", "--node-count 8 --rate 2 --time-limit 5", "#full" },
    { "way=ping-pong", "--time-limit 15", "#full" },
    { "'way=lazy heartbeats'", "--node-count 12 --time-limit 6", "#full" },
    { "way=heartbeats bytes=20000", "--latency 100 --time-limit 20", "#full" },
    { "way=window", "--time-limit 6", "#full" },
    { "way=timer", "--node-count 2 --time-limit 6", "#full" },
    { "way=bursts", "--time-limit 1", "#full" },
    { "way=stream bytes=500000", "--time-limit 1", "#full" },
    { "way=walk", "--time-limit 15", "#full" },
  }) do
    local arguments, options, tier = table.unpack(case)
    it(arguments .. " " .. tier, function()
      local run = bench.valid(BUSY .. arguments, "-w echo " .. options)
      assert.is_true(run.world:node_work() > 300000) -- more than it takes to find a storm
    end)
  end

  it("flooding among 100 nodes #full", function()
    local run = bench.valid([[
      local values = require("hearsay.seen").new()
      local function take(value)
        for _, peer in ipairs(values:add(value) and node.peers or {}) do
          node.send(peer, { type = "news", value = value })
        end
      end
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = values } end)
      node.on("broadcast", function(m) take(m.body.message) return { type = "broadcast_ok" } end)
      node.on("news", function(m) take(m.body.value) end)]],
      "--node-count 100 --time-limit 2 --rate 50 --latency 100")
    assert.is_true(run.counts.servers.sent > 400000)
  end)
end)

describe("a list that was added as one value", function()
  it("is named, and not printed at length", function()
    local run = bench.run([[
      local values = require("hearsay.seen").new()
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = values } end)
      node.on("broadcast", function(m)
        values:add(m.body.message)
        node.send(node.peers[1], { type = "gossip", messages = values })
        return { type = "broadcast_ok" }
      end)
      node.on("gossip", function(m) values:add(m.body.messages) end)]],
      "--node-count 2 --time-limit 3")
    local row = lists.find(verdicts.of(run).rows, function(one)
      return one.label == "Sent by no client"
    end)
    assert.matches("^%[0%], and %d+ other values%. A whole list was added as one value", row.text)
  end)
end)
