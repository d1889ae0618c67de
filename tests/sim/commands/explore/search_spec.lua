-- #full
-- explore sees the damage that it causes, shrinks a run until nothing can go, and tells the cause.

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

local HEAD = 'local node, errors = require "hearsay", require "hearsay.errors"\n'

-- A write goes once to each peer, and its outcome is unknown if one of them does not confirm it.
local REPLICAS = HEAD .. [[
  local values = {}
  node.on("copy", function(msg)
    print("2026/01/02 15:04:05 stored")
    values[msg.body.entry.key] = msg.body.entry.value
    return { type = "copy_ok" }
  end)
  node.on("write", function(msg)
    local entry = { key = msg.body.key, value = msg.body.value }
    values[entry.key] = entry.value
    for _, id in ipairs(node.peers) do
      if not node.rpc(id, { type = "copy", entry = entry }, 0.2) then
        return nil, errors.new("timeout")
      end
    end
    return { type = "write_ok" }
  end)
  node.on("read", function(msg)
    local value = values[msg.body.key]
    return value and { type = "read_ok", value = value }, errors.new("key_does_not_exist")
  end)
  node.on("cas", function() return nil, errors.new("not_supported") end)
]]

describe("a search", function()
  local sh = shell.open(teardown)

  local function sim(arguments)
    return sh:run(sh.root .. "/sim " .. arguments, { cwd = sh.folder })
  end

  local function shrunk_of(arguments)
    return json.decode(sim("explore --json " .. arguments).out).failures[1].shrunk
  end

  local function story_of(arguments)
    return (sim("shrink " .. arguments).out:gsub("%s+", " "))
  end

  sh:write("replicas.lua", REPLICAS)

  it("sees replicas that disagree about a write of unknown outcome, whoever answers first",
    function()
      for seed = 1, 4 do
        assert.equal(1, sim("test replicas.lua --node-count 2 --latency 10 --read-back 0 --rate 1 "
          .. "--load-style writes-only --time-limit 1 --faults partition:n0@0-2 --strict "
          .. "--no-report --seed " .. seed).status)
      end
    end)

  it("tells the time-out, inner fields, what was lost, and one time for a log line",
    function()
      local story = story_of("replicas.lua --node-count 3 --latency 10 --time-limit 2 --strict "
        .. [=[--faults cut:n0/n2@0-1 --load '[[0.1,0,"write",{"key":7,"value":1}],]=]
        .. [=[[1.2,1,"read",{"key":7}],[1.4,2,"read",{"key":7}]]']=])
      assert.matches("its copy to n%d times out after 0.200 s .- 13 [^:]*replies error", story)
      assert.matches("sends copy {entry.key=7, entry.value=1} to n%d, which is lost", story)
      assert.not_matches("15:04:05", story)
    end)

  it("leaves nothing that can go, not even a step, and explains an anomaly", function()
    local script = sh.root .. "/tests/sim/broken/txn_lost_update.lua -w txn-list-append"
    local shrunk = shrunk_of(script)
    assert.is_true(shrunk.minimal)
    local before, text, after = shrunk.command:match("^(.*%-%-load ')(.*)('.*)$")
    local function fails(load)
      local results = json.decode(sim(before:gsub("^%S+ ", "") .. json.encode(load) .. after
        .. " --json").out)
      return results["verdict-record"].headline == shrunk["verdict-record"].headline
    end
    assert.is_true(fails(json.decode(text)))
    for at, request in ipairs(json.decode(text)) do
      for step = 1, #request[4] do
        local load = json.decode(text)
        table.remove(request[4][2] and load[at][4] or load, request[4][2] and step or at)
        assert.is_false(fails(load))
      end
    end
    local ending = lists.filter(shrunk.story, function(event) return event.kind == "broken" end)
    assert.matches("^%S.*: ", ending[1].text)
    assert.is_true(#ending > 3)
  end)

  it("tells each request to a service", function()
    local story = story_of(sh.root .. "/tests/sim/broken/lin_kv_split_cas.lua --node-count 2 "
      .. "--concurrency 4n --rate 100 --latency 20 --time-limit 3")
    assert.is_true(select(2, story:gsub(" lin%-kv", "")) >= 8)
  end)

  it("tells a message that a node has sent to itself", function()
    local story = story_of(sh.root
      .. "/tests/sim/findings/planted/protocols/coherence.lua bug=late_fill "
      .. "--node-count 1 --concurrency 4 --rate 100 --latency 20 --latency-dist exponential "
      .. "--no-head-of-line --time-limit 5")
    assert.matches("gets fill %b{} from n0.- cache%[0%] = ", story)
  end)

  it("says what a kill took from the disk", function()
    assert.matches("killed, and with it %d+ unsynced write", story_of(sh.root
      .. "/tests/sim/broken/kafka_acks_before_sync.lua --node-count 1 --rate 100 --time-limit 3 "
      .. "--concurrency 8 --sync-time 500 --faults kill@1-1.1,kill@2-2.1"))
  end)

  it("does not call an answer without in_reply_to no answer", function()
    sh:write("deaf.lua", HEAD .. [[
      node.on("ask", function(msg) node.send(msg.src, { type = "here" }) end)
      node.on("here", function() end)
      node.on("echo", function(msg)
        while node.peers[1] and not node.rpc(node.peers[1], { type = "ask" }, 1) do end
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    local story = story_of("deaf.lua --node-count 2 --time-limit 1 --recovery 10")
    assert.matches("n1 gets ask from n0.- 2 node.on[^:]* sends here to n0", story)
  end)

  it("reports a failure of one node alone, and goes on to that of a cluster", function()
    sh:write("alone.lua", HEAD .. [[
      node.on("echo", function(msg)
        assert(#node.ids > 1, "alone")
        assert(#node.ids < 7, "seven")
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    local ran = sim("explore alone.lua --seed 121 --seeds 200")
    assert.matches("^ Seed 1%d%d fails: .*alone.*search continues.* Seed %d+ fails: .*seven",
      shell.flat(ran.out))
    assert.matches("Smallest failing run: 7 nodes", ran.out)
  end)

  it("says how to go on when the time ends first", function()
    local shrinker, machine = require "sim.shrink", require "hearsay.machine"
    local opts = require("sim.options").describe({ "challenges/broadcast_3b.lua", "--nemesis",
      "partition", "--rate", "20" })
    local shown = { clear = function() end, step = function(_, runs)
      if runs == 3 then
        machine.deadline(machine.now())
      end
    end }
    local found = shrinker.run(opts, { given = {}, args = {}, faults = {} }, shown)
    assert.is_false(found.minimal)
    local text = require("sim.show.shrunk").render(found, {})
    assert.matches("To resume shrinking:%s+%S+ shrink challenges/broadcast_3b.lua", text)
  end)
end)
