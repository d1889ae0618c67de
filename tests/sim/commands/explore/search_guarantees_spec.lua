-- #slow
-- A search judges all that a workload or a challenge promises, and its words show the mistake.

local bench = dofile("tests/helpers/bench.lua")
local json = require "hearsay.json"
local layout = require "sim.show.story.layout"
local shell = dofile("tests/helpers/shell.lua")
local story = require "sim.show.story"

-- Logs in lin-kv. The gaps: what a poll does first, and how an offset is committed and listed.
local KAFKA = [[local node, kv = require "hearsay", require "hearsay.kv"
  local own = {}
  node.on("send", function(msg)
    local log, err = kv.lin:update(msg.body.key, function(old)
      local new = { table.unpack(old) }
      table.insert(new, msg.body.msg)
      return new
    end, {})
    return log and { type = "send_ok", offset = #log }, err
  end)
  node.on("poll", function(msg)
    local msgs = {}
    for key, from in pairs(msg.body.offsets) do
      %s
      for at, value in ipairs(assert(kv.lin:read(key, {}))) do
        if at >= from then msgs[key] = msgs[key] or {} table.insert(msgs[key], { at, value }) end
      end
    end
    return { type = "poll_ok", msgs = msgs }
  end)
  node.on("commit_offsets", function(msg)
    for key, at in pairs(msg.body.offsets) do %s end
    return { type = "commit_offsets_ok" }
  end)
  node.on("list_committed_offsets", function(msg)
    local offsets = {}
    for _, key in ipairs(msg.body.keys) do offsets[key] = %s or nil end
    return { type = "list_committed_offsets_ok", offsets = offsets }
  end)]]
local COMMIT, LIST = 'kv.lin:write("c" .. key, at)', 'kv.lin:read("c" .. key, false)'

describe("the judgement", function()
  local sh = shell.open(teardown)

  local function sim(command, script, options)
    local path = script:find("\n") and sh:write("mine.lua", script) or sh.root .. "/" .. script
    local ran = sh:run(("%s/sim %s %s %s"):format(shell.quote(sh.root), command, shell.quote(path),
      options), { cwd = sh.folder })
    return ran.out:gsub("%s+", " "), ran.status
  end

  local function explore(script, options)
    return json.decode((sim("explore", script, "--json --no-shrink --threads 1 " .. options)))
  end

  describe("of kafka's commits", function()
    local RUN = "--node-count 2 --time-limit 2 --rate 20 --load-style own-logs --strict --seed 1 "
      .. "--no-report"

    it("reads them back at every node, unless Maelstrom could make the run", function()
      local script = KAFKA:format("", "own[key] = at", "own[key]")
      assert.matches("n1 acknowledged the commit .* and n0 lists none",
        (sim("test", script, RUN .. " --recovery 60")))
      assert.equal(0, select(2, sim("test", script, RUN)))
    end)

    it("tells the commit and the list that lacks it", function()
      local out = sim("shrink", KAFKA:format("", "own[key] = at", "own[key]"),
        "--node-count 2 --time-limit 1 --recovery 60 --strict --load "
        .. [=['[[0,0,"send",{"key":"a","msg":1}],[0.1,0,"assign",{"keys":["a"]}],]=]
        .. [=[[0.2,0,"poll"]]']=])
      assert.matches("gets commit_offsets .* n1 gets list_committed_offsets", out)
    end)

    it("finds one that is dropped after an earlier one", function()
      local script = KAFKA:format("", 'kv.lin:create("c" .. key, at)', LIST)
      assert.matches("lack a committed offset", (sim("test", script, RUN .. " --recovery 60")))
    end)

    it("accepts the latest commit, also from a store with stale reads", function()
      local script = KAFKA:format("", COMMIT:gsub("lin", "seq"), (LIST:gsub("lin", "seq")))
      assert.equal(0, select(2, sim("test", script, RUN .. " --recovery 60")))
    end)
  end)

  describe("of a slow poll #full", function()
    local SLOW = KAFKA:format("for _ = 1, 30 do kv.lin:read(key) end", COMMIT, LIST)

    it("is a doubt at a latency that the search chose", function()
      local found = explore(SLOW, "--seeds 2")
      assert.same({ 2, 0, "slow reply" },
        { found.seeds, found["invalid-count"], found.doubts[1].kind })
      assert.matches("the poll that n%d gets .* latency of 30 ms", found.doubts[1].text)
    end)

    it("is a failure at the user's latency", function()
      assert.equal(1, explore(SLOW, "--seeds 2 --latency 30")["invalid-count"])
    end)

    it("hides no skipped offset", function()
      local found = explore(SLOW:gsub("at >= from", "at >= from and at ~= 2"), "--seeds 2")
      assert.matches("lost", found.failures[1].verdict)
    end)

    it("has that poll in its story, and the explanation of test", function()
      local out = sim("shrink", SLOW, "--node-count 1 --time-limit 1 --latency 100 "
        .. [=[--load '[[0,0,"send",{"key":"a","msg":1}]]']=])
      assert.matches("n0 gets poll: timeout.*Never polled.*Ignored nodes: ", out)
    end)
  end)

  describe("of transactions", function()
    local APART = "tests/sim/broken/txn_alone.lua"

    it("compares the replicas under a challenge", function()
      local found = explore(APART, "--challenge 6c --seeds 1 --rate 20")
      assert.same({ "DOUBT", "diverged", "challenge" },
        { found["verdict-record"].mark, found.doubts[1].kind, found.doubts[2].kind })
    end)

    it("doubts replicas that differ in a plain search, and fails them with --converge", function()
      local weak = "-w txn-rw-register --consistency-models read-committed --seeds 1"
      local found = explore(APART, weak)
      assert.same({ "DOUBT", "diverged" }, { found["verdict-record"].mark, found.doubts[1].kind })
      assert.matches(" --converge ", found.doubts[1].command, 1, true)
      assert.equal("INVALID", explore(APART, weak .. " --converge")["verdict-record"].mark)
    end)

    it("names the model that a stale read breaks", function()
      local out = sim("test", APART, "-w txn-rw-register --node-count 2 --time-limit 1 --strict "
        .. [=[--no-report --load '[[0,1,"txn",[["w",1,1]]],[0.2,0,"txn",[["w",1,2]]],]=]
        .. [=[[0.5,1,"txn",[["r",1,null]]]]']=])
      assert.matches("which strict%-serializable forbids", out)
      assert.matches("Stale read.*%-%-challenge 6c", out)
    end)
  end)

  it("of a challenge includes its limits #full", function()
    local out, status = sim("explore", "challenges/broadcast_3e.lua", "--challenge 3d --seeds 1")
    assert.equal(1, status)
    assert.matches("too slow for challenge 3d: .*limit 400.* The challenge's own test fails", out)
    assert.matches("Not checked the limits of 3d",
      (sim("explore", "challenges/broadcast_3e.lua", "--challenge 3d --seeds 1 --node-count 2")))
  end)

  it("of a cluster in which only one node serves is complete #full", function()
    local found = explore([[local node, values = require "hearsay", {}
      for _, f in ipairs({ "read", "write", "cas" }) do
        node.on(f, function(msg)
          local body, old = msg.body, values[msg.body.key]
          local code = node.id ~= "n0" and 11 or f ~= "write" and not old and 20
            or f == "cas" and old ~= body.from and 22
          if code then return { type = "error", code = code } end
          values[body.key] = body.value or body.to or old
          return { type = f .. "_ok", value = f == "read" and old or nil }
        end)
      end]], "--seeds 35")
    assert.equal("VALID", found["verdict-record"].mark)
  end)

  it("doubts a second reply to init", function()
    assert.matches("answered again, with type init_ok", (sim("challenge 1", [[
      local node = require "hearsay"
      node.on_init(function() node.send("c0", { type = "init_ok", in_reply_to = 1 }) end)
      node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)]],
      "--seeds 1")))
  end)

  it("names the partition and the silence before a late value", function()
    local out = sim("test", [[local node, set = require "hearsay", require("hearsay.seen").new()
      local function share() node.send(node.peers[1], { type = "all", values = set }) end
      node.on("all", function(msg) set:merge(msg.body.values) end)
      node.on("add", function(msg) set:add(msg.body.element) share() return { type = "add_ok" } end)
      node.on("read", function() share() return { type = "read_ok", value = set } end)]],
      "-w g-set --node-count 2 --time-limit 3 --rate 10 --faults partition:n0@1-3 --seed 1 --json")
    assert.matches("too late%. At 1.000 s, a partition .* the partition drops .* At 3.000 s, the "
      .. 'partition heals%. .*At 13.000 s, n%d hears of it via \\"all\\"', out)
  end)

  describe("of a request that times out", function()
    -- It counts its requests in lin-kv. The gap: what it does after a cas has failed.
    local COUNTER = [[local node, kv = require "hearsay", require "hearsay.kv"
      node.on("echo", function(msg)
        while true do
          local old = kv.lin:read("count", 0)
          if kv.lin:cas("count", old, old + 1, true) then
            return { type = "echo_ok", echo = msg.body.echo:rep(old + 1) }
          end
          %s
        end
      end)]]
    local LOAD = [=[--time-limit 4 --latency 100 --load '[[1,0,"echo","a"]]']=]

    -- The story of exactly this run, which shrinking would change.
    local function story_of(script, options, is_unrecorded)
      local run = bench.run(sh:write("mine.lua", script), LOAD .. " --seed 1 " .. options,
        function(world) world:journal() end)
      local events = is_unrecorded and story.build(run, false) or story.rebuild(run)
      return table.concat(layout.story(events, 1000, {}), "\n")
    end

    local LATE = "--node-count 1 --faults delay=cas_ok:lin-kv/n0@1.2-2.3"

    it("tells the time-out, and then a retry with other messages", function()
      assert.matches("n0: its cas to lin%-kv times out after 1.000 s.*sends read.*to=2",
        story_of(COUNTER:format(""), LATE))
    end)

    it("tells it if the answer comes during a back-off", function()
      assert.matches("times out.*sleeps for 0.200 s.*the late cas_ok.*to=2",
        story_of(COUNTER:format("node.sleep(0.2)"), LATE))
    end)

    it("tells it after a pause only if the timer has fired before the answer came", function()
      local script = COUNTER:format(""):gsub("while true do", [[node.spawn(function()
        node.sleep(0.18) kv.lin:read("other") kv.lin:read("other") end) %0]])
      local seen = {}
      for seed = 1, 12 do
        local text = story_of(script, "--node-count 1 --faults pause:n0@1.35-3 --seed " .. seed)
        local has_retried = text:find("to=2") ~= nil
        assert.equal(has_retried, text:find("times out") ~= nil, text)
        seen[has_retried] = true
      end
      assert.same({ [true] = true, [false] = true }, seen)
    end)

    it("tells none for a late answer that the node has used", function()
      local patient = COUNTER:format(""):gsub("kv.lin:cas", "kv.lin:with({ timeout = 4 }):cas")
      assert.not_matches("time[sd] out", story_of(patient:gsub("rep%(old", "rep(1"), LATE))
    end)

    it("claims none without a record, as for another language, but tells the late reply", function()
      local text = story_of(COUNTER:format(""), LATE, true)
      assert.not_matches("time[sd] out", text)
      assert.matches("the late cas_ok.*to=2", text)
    end)

    it("does not take the equal request of another operation for a retry", function()
      assert.not_matches("no answer", story_of(COUNTER:format(""),
        [=[--node-count 1 --concurrency 2 --load '[[1,0,"echo","a"],[1.02,1,"echo","b"]]']=]))
    end)

    describe("after the reply to the client", function()
      -- It never counts. The gap: what it does in the background after an add.
      local function background(work, fault)
        return story_of(([[local node = require "hearsay"
          node.on("share", function(msg) return msg.body.msg_id and { type = "share_ok" } end)
          node.on("read", function() return { type = "read_ok", value = 0 } end)
          node.on("add", function(msg)
            local share = { type = "share", delta = msg.body.delta }
            node.spawn(function() %s end)
            return { type = "add_ok" }
          end)]]):format(work), [=[-w g-counter --node-count 2 --latency 0 ]=]
          .. [=[--load '[[0.8,0,"add",2],[1.6,0,"add",4]]' --faults ]=] .. fault, true)
      end
      local RETRY = 'repeat until node.rpc("n1", share)'

      it("tells an old retry that arrives after a newer one", function()
        assert.matches("{delta=2} to n1 again, which is lost; 3 times.*{delta=4} to n1 again\n"
          .. ".*{delta=2} to n1, which answers", background(RETRY, "partition:n1@0.6-2.1"))
      end)

      it("tells the second answer to a message that a timer has sent", function()
        assert.matches("n1 answers n0 a second time, with share_ok",
          background("node.sleep(0.5) " .. RETRY, "pause:n1@0.6-2.5"))
      end)

      it("tells a retry that follows shortly after other traffic", function()
        assert.matches("{delta=2} to n1 again",
          background('repeat until node.rpc("n1", share, 0.81)', "partition:n1@0.6-1.5"))
      end)

      it("does not take gossip for a retry", function()
        assert.not_matches("no answer", background(
          'for _ = 1, 5 do node.send("n1", share) node.sleep(0.5) end', "partition:n1@0.6-2.1"))
      end)
    end)

    it("tells it at a node to which the operation was forwarded", function()
      assert.matches("n1: its ask to n2 times out after 1.000 s", story_of([[
        local node = require "hearsay"
        node.on("ask", function() return { type = "ask_ok" } end)
        node.on("echo", function(msg)
          local reply = node.id == "n0" and node.rpc("n1", { type = "echo", echo = "a" }, 3)
            or node.rpc("n2", { type = "ask" }) and msg.body or { echo = "a guess" }
          return { type = "echo_ok", echo = reply.echo }
        end)]], "--node-count 3 --faults partition:n2@0.5-3"))
    end)
  end)

  it("says what to do about polls that the checker cannot judge", function()
    assert.matches("leave such keys out of poll_ok",
      require("sim.workloads.kafka").words.unknown({ ["empty-key"] = {} }))
  end)

  it("names a quick timer that makes values late", function()
    local found = explore([[local node, values = require "hearsay", require("hearsay.seen").new()
      local shown, rounds = values:since(0), 0
      node.every(1, function()
        rounds = rounds + 1
        if rounds % 25 == 0 then shown = values:since(0) end
      end)
      node.on("add", function(msg) values:add(msg.body.element) return { type = "add_ok" } end)
      node.on("read", function() return { type = "read_ok", value = shown } end)]],
      "-w g-set --node-count 1 --seeds 1")
    assert.matches("values arrived only", found.failures[1].verdict)
    assert.matches("mine.lua:3: a timer every 1 s", json.encode(found.failures[1]))
  end)

  describe("of a back-off that outlasts the final reads", function()
    -- The gap: the seconds for which it waits after so many `tries`.
    local BACKING_OFF = [[local node, values = require "hearsay", require("hearsay.seen").new()
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = values } end)
      node.on("share", function(msg) values:add(msg.body.value) return { type = "share_ok" } end)
      local function share(peer, value)
        local tries = 0
        repeat node.sleep(%s) tries = tries + 1
        until node.rpc(peer, { type = "share", value = value })
      end
      node.on("broadcast", function(msg)
        values:add(msg.body.message)
        for _, peer in ipairs(node.peers) do node.spawn(share, peer, msg.body.message) end
        return { type = "broadcast_ok" }
      end)]]
    local SLOW_TO_RETRY = BACKING_OFF:format("tries == 4 and 30 or 0")

    it("says late in the challenge's own runs, and shrinks to a command that fails", function()
      local found = json.decode((sim("explore", SLOW_TO_RETRY, "--challenge 3c --seeds 1 --json")))
      local failed = found.failures[1]
      assert.equal("challenge", failed.style)
      assert.matches("values arrived only", failed.verdict)
      assert.matches("mine.lua:7: %d+ tasks waiting", json.encode(failed["verdict-record"]))
      assert.matches("INVALID: some values arrived only", failed.shrunk.verdict)
      assert.equal(1, sh:run(sh.root .. "/" .. failed.shrunk.command, { cwd = sh.folder }).status)
    end)

    it("tells the retry to the node that lacks the value", function()
      local out = sim("shrink", SLOW_TO_RETRY:gsub("tries == 4", '%0 and peer == "n4"'),
        "--node-count 5 --time-limit 6 --faults partition:n0@0.5-6 --strict "
        .. [=[--load '[[1,0,"broadcast",7]]']=])
      assert.matches("its share to n4 times out after 1.000 s[^:]* 7 sleeps for 30.000 s", out)
      assert.not_matches("never again", out)
    end)

    it("lets --recovery allow a delay that needs no fault", function()
      assert.is_nil(explore(BACKING_OFF:format("20"), "--seeds 1 --recovery 30").survey)
      assert.equal("failed", explore(BACKING_OFF:format("40"), "--seeds 1 --recovery 30").survey)
    end)
  end)

  it("says that Maelstrom could produce a short outage, but not a long one", function()
    for tries, words in pairs({ [3] = "under%sMaelstrom", [100] = "no outage that long" }) do
      assert.matches(words, (sim("shrink", ([[local node = require "hearsay"
        node.on("ping", function() return { type = "pong" } end)
        node.on("echo", function(msg)
          node.spawn(function()
            for _ = 1, %d do if node.rpc(node.peers[1], { type = "ping" }) then return end end
            node.always(false, "the peer answers")
          end)
          return { type = "echo_ok", echo = msg.body.echo }
        end)]]):format(tries), ("--node-count 2 --time-limit %d --faults partition:n0@0.5-%d "
          .. [=[--strict --load '[[1,0,"echo","a"]]']=]):format(6 * tries, 6 * tries))))
    end
  end)

  it("shows a retry and its second answer in a story", function()
    local out = sim("shrink", [[local node, votes = require "hearsay", 0
      node.on("ask", function(msg) node.send(msg.src, { type = "vote" }) end)
      node.on("vote", function() votes = votes + 1 end)
      node.on("echo", function(msg)
        votes = 0
        repeat node.send("n1", { type = "ask" }) node.sleep(0.3) until votes > 0
        return { type = "echo_ok", echo = msg.body.echo:rep(votes) }
      end)]], "--node-count 2 --time-limit 2 --faults delay=vote:n1/n0@0.9-1.4 "
        .. [=[--load '[[1,0,"echo","a"]]']=])
    assert.matches("sends ask to n1.*sends ask to n1.*votes = 1.*votes = 2", out)
  end)
end)
