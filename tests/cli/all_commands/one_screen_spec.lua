-- #slow
-- What `test`, `watch`, `challenge` and `compare` show in a pseudo-terminal of 80 columns.

local json = require "hearsay.json"
local shell = dofile("tests/cli/shell.lua")
local workloads = require "sim.workloads"

local COSTLY, BROKEN = "tests/sim/costly/", "tests/sim/broken/"
local SHORT = " --time-limit 3"

-- For each workload, a program that passes and a program that fails.
local PROGRAMS = {
  echo = { "challenges/echo_1.lua", "wrong_echo.lua" },
  ["unique-ids"] = { "challenges/unique_ids_2.lua", BROKEN .. "unique_ids_floats.lua --rate 300" },
  broadcast = { "challenges/broadcast_3c.lua",
    BROKEN .. "broadcast_fire_and_forget.lua --faults partition:n1@0-3" },
  ["g-set"] = { "challenges/g_set.lua", BROKEN .. "g_set_forgets.lua --rate 100" },
  ["g-counter"] = { "challenges/g_counter_4.lua",
    BROKEN .. "counter_fire_and_forget.lua --faults partition:n1@0-3" },
  ["pn-counter"] = { "challenges/pn_counter.lua",
    BROKEN .. "counter_fire_and_forget.lua --faults partition:n1@0-3" },
  kafka = { "challenges/kafka_5b.lua", BROKEN .. "kafka_apart.lua --rate 50" },
  ["lin-kv"] = { "challenges/lin_kv.lua --rate 30", BROKEN .. "lin_kv_apart.lua --rate 50" },
  ["txn-rw-register"] = { "challenges/txn_6c.lua --consistency-models read-committed",
    BROKEN .. "txn_alone.lua --rate 100" },
  ["txn-list-append"] = { "challenges/txn_list_append.lua", BROKEN .. "txn_alone.lua --rate 100" },
  membership = { "challenges/membership/swim.lua",
    BROKEN .. "membership_heartbeats.lua timeout=0.1" },
}

local GRAPH = [[
local gossip = require "hearsay.gossip"
local node = require "hearsay"
local spread = gossip.start({ policy = "hub", window = 0.3, topology = %s })
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(m) spread:add(m.body.message) return { type = "broadcast_ok" } end)
node.on("read", function() return { type = "read_ok", messages = spread.values } end)
]]
local RING = [[function(ids)
  local g = {}
  for i = %d, #ids do g[ids[i]%s] = { ids[i %% #ids + 1], ids[(i - 2) %% #ids + 1] } end
  return g
end]]

-- The arguments of its handler for gossip are left open.
local GOSSIP = [[
local node = require "hearsay"
local values = require("hearsay.seen").new()
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg)
  values:add(msg.body.message)
  for _, id in ipairs(node.peers) do
    node.send(id, { type = "gossip", value = msg.body.message })
  end
  return { type = "broadcast_ok" }
end)
node.on(%s)
node.on("read", function() return { type = "read_ok", messages = values } end)
]]
-- With these lines, GOSSIP loses no value, but is too slow for 3e if its handler does not work.
local SLOW_REPAIR = [[
node.on("repair", function(msg) values:merge(msg.body.all) end)
node.every(3, function()
  for _, id in ipairs(node.id == node.ids[1] and node.peers or { node.ids[1] }) do
    node.send(id, { type = "repair", all = values })
  end
end)
]]

-- It sends too many messages for 3e, and shows one value twice.
local WARNED = [[
local node = require "hearsay"
local values = require("hearsay.json").array({})
node.on("topology", function() return { type = "topology_ok" } end)
node.on("copy", function(msg)
  table.insert(values, msg.body.value)
  node.send(msg.src, { type = "thanks" })
end)
node.on("thanks", function() end)
node.on("broadcast", function(msg)
  for _ = 1, msg.body.message == 5 and 2 or 1 do table.insert(values, msg.body.message) end
  for _, id in ipairs(node.peers) do node.send(id, { type = "copy", value = msg.body.message }) end
  return { type = "broadcast_ok" }
end)
node.on("read", function() return { type = "read_ok", messages = values } end)
]]

describe("in a terminal", function()
  if not os.execute("script -qec 'test -t 1' /dev/null </dev/null >/dev/null 2>&1") then
    return pending("needs the program script of util-linux, for a terminal")
  end
  local sh = shell.open(teardown)
  for _, name in ipairs({ "sim", "node", "challenges", "tests" }) do
    os.execute(("ln -s %s/%s %s"):format(sh.root, name, sh.folder))
  end
  sh:write("wrong_echo.lua", [[require("hearsay").on("echo", function()
    return { type = "echo_ok", echo = ("wrong "):rep(100) } end)]])

  local function in_terminal(commands)
    local ran = sh:run(("TERM=dumb LC_ALL=C.UTF-8 script -qec %s /dev/null 2>&1"):format(
      shell.quote("stty cols 80 rows 24\n" .. commands)), { cwd = sh.folder })
    return ran.out:gsub("\r", ""), ran.status
  end

  local function flat(text)
    return (text:gsub("%s+", " "))
  end

  -- Runs a test, and checks that its screen leaves a row for the prompt.
  local function test(arguments)
    local screen, status = in_terminal("./sim test --no-report 2>/dev/null " .. arguments)
    local rows = shell.lines(screen)
    assert(#rows < 24, screen)
    for _, row in ipairs(rows) do
      assert(utf8.len(row) <= 80, screen)
    end
    return flat(screen), status
  end

  for _, name in ipairs(workloads.names) do
    it("a passing and a failing run of " .. name .. " fit 80 by 24", function()
      local passing, failing = table.unpack((assert(PROGRAMS[name])))
      local screen, status = test(("%s -w %s%s"):format(passing, name, SHORT))
      assert.equal(0, status, screen)
      assert.matches("^ " .. name:gsub("%-", "%%-") .. " .* ✔ VALID .*%./sim ", screen)
      screen, status = test(("%s -w %s%s"):format(failing, name, SHORT))
      assert.equal(1, status, screen)
      assert.matches(" ✘ INVALID .*%./sim ", screen)
    end)
  end

  it("a run with many faults and findings fits, and names what it leaves out", function()
    local screen = test(BROKEN .. "kafka_apart.lua --rate 50 --latency 10 --time-limit 4 "
      .. "--nemesis partition,kill,pause,loss,duplicate,skew,slow-disk --nemesis-interval 1")
    assert.matches("messages lost.* Add %-%-verbose to see %l.*%./sim ", screen)
  end)

  for _, case in ipairs({
    { "deep_graph.lua", "3d", "too slow .* a typical value %d+ ms 6 600 ms %d+ ms" },
    { "slow_timer.lua", "3e", "too slow .* a typical value [%d,]+ ms 2 200 ms 1,%d+ ms" },
    { "early_retry.lua", "3d", "too many .* push [%d,]+ 50%% 50%% 0%% .* Resent: " },
    { "attempt.lua", "3d", "too many .* 50%% 50%% 0%% .* Resent: " },
    { "echoes.lua", "3d", "too many .* 50%% 0%% 50%% .* Sent back: " },
    { "ack_each.lua", "3e", "too many .* ack [%d,]+ messages without new values batch .* "
      .. "No message of type ack" },
    { "endless_resend.lua", "3e", "too many .* Messages between nodes .* Resent: " },
    { "pull.lua window=0.1", "3e", "too many .* pull [%d,]+ messages without values" },
    { "codec.lua codec=string", "3d", "too slow .* Values could not be traced" },
  }) do
    it("the screen of " .. case[1] .. " has the breakdown of its missed limit", function()
      assert.matches(case[3], (test(("%s%s --challenge %s%s"):format(COSTLY, case[1], case[2],
        SHORT))))
    end)
  end

  it("a run within its limits has no breakdown, unless --verbose asks for all", function()
    local command = "challenges/broadcast_3e.lua --challenge 3e" .. SHORT
    assert.not_matches("hops", (test(command)))
    assert.matches("between servers .*stable everywhere .*Fingerprint .*"
      .. "Time to reach every node .*Messages between nodes",
      flat(in_terminal("./sim test --verbose " .. command)))
    local piped = flat(in_terminal("./sim test " .. command .. " | cat"))
    assert.matches("between servers .*stable everywhere .*Fingerprint", piped)
    assert.not_matches("Time to reach every node", piped)
  end)

  it("stable latency stands beside the delivery time, which can be longer", function()
    assert.matches("median stable latency 0 ms .* median time to all nodes 50 ms",
      (test(BROKEN .. "broadcast_fire_and_forget.lua --latency 50 --rate 50" .. SHORT)))
  end)

  it("an error counts on each node that has it, also after another error", function()
    sh:write("two.lua", (GOSSIP:format('"gossip", function(msg) values.add(msg.body.value) end')
      :gsub("messages = values", "messages = valeus")))
    assert.matches("'valeus'.* This error occurred on all 3 nodes%.",
      (test("two.lua --node-count 3" .. SHORT)))
  end)

  it("the timeline counts the retries that a partition dropped", function()
    sh:write("retry.lua", WARNED:gsub('node.send%(id, (%b{})%) end', [[node.spawn(function()
      for _ = 1, 3 do if node.rpc(id, %1, 0.2) then return end end end) end]])
      :gsub('node.send%(msg.src, (%b{})%)', "return %1"):gsub("== 5", "== -1"))
    assert.matches("s n%d sends it for the 3rd and last time; the partition drops all 3 ",
      (test("retry.lua --node-count 2 --faults partition:n1@0-3" .. SHORT)))
  end)

  it("the timeline shows the outage in which the value was missed, and no later kill", function()
    local screen = test(BROKEN .. "broadcast_fire_and_forget.lua --node-count 2 --rate 20 "
      .. "--faults kill:n1@0-1,kill:n1@2-2.1" .. SHORT)
    assert.matches("0.000 s n1 is killed .* n1 is down and misses it 1.000 s n1 restarts ", screen)
    assert.not_matches("loses its memory", screen)
  end)

  it("the timeline shows each partition that dropped a retry", function()
    sh:write("retry.lua", WARNED:gsub('node.send%(id, (%b{})%) end', [[node.spawn(function()
      for _ = 1, 3 do if node.rpc(id, %1, 2) then return end end end) end]])
      :gsub('node.send%(msg.src, (%b{})%)', "return %1"):gsub("== 5", "== -1"))
    assert.matches("0.000 s a partition separates .* 1.900 s a partition separates ",
      (test("retry.lua --node-count 2 --time-limit 8 "
        .. "--faults partition:n1@0-1.8,partition:n1@1.9-8")))
  end)

  it("the timeline does not take an announcement for the value", function()
    sh:write("lazy.lua", WARNED:gsub("== 5", "== -1"):gsub('id, { type = "copy"',
      'id, { type = "have"') .. [[
      node.on("have", function(m) node.send(m.src, { type = "want", value = m.body.value }) end)
      node.on("want", function(m) node.send(m.src, { type = "copy", value = m.body.value }) end)]])
    assert.matches('gets "have" about it from n%d .* sends "want" about it to n%d; the partition ',
      (test("lazy.lua --node-count 2 --latency 100 --rate 20 --faults partition:n1@1.95-2.05"
        .. SHORT)))
  end)

  it("the screen says that no read ever showed a value, and which message brought it", function()
    sh:write("hides.lua", (WARNED:gsub("messages = values", 'messages = require("hearsay.json")'
      .. ".array({ values[1] })")))
    assert.matches('gets "copy" about it from .*; no read ever showed it',
      (test("hides.lua" .. SHORT)))
    assert.matches("does not have it; no read ever showed it",
      (test("hides.lua --node-count 1" .. SHORT)))
  end)

  it("the timeline shows that a node had a value and dropped it", function()
    sh:write("replaces.lua", [[
      local node, seen = require "hearsay", require "hearsay.seen"
      local set = seen.new()
      node.every(1, function()
        if node.id == "n0" then node.send("n1", { type = "state", value = seen.new() }) end
      end)
      node.on("state", function(msg) set = seen.new(msg.body.value) end)
      node.on("add", function(msg) set:add(msg.body.element) return { type = "add_ok" } end)
      node.on("read", function() return { type = "read_ok", value = set } end)]])
    assert.matches("disappeared from n1: .* a read at n1 no longer shows it",
      (test("replaces.lua -w g-set --node-count 3 --rate 30" .. SHORT)))
  end)

  it("the crashes that kafka plans for its clients are no failed operations", function()
    assert.matches("successful operations (%d+) of %1 ",
      (test("challenges/kafka_5a.lua --node-count 1" .. SHORT)))
  end)

  it("the list of runs says that a run with a warning is valid", function()
    test(COSTLY .. "deep_graph.lua --challenge 3d" .. SHORT)
    local runs = require("sim.store.list")(sh:path("store"))
    assert.matches("^Valid in Maelstrom, but too slow", runs[1].text)
  end)

  it("a value that a wrong merge ignores is shown with the message that brought it", function()
    sh:write("larger.lua", [[
      local node, seen = require "hearsay", require "hearsay.seen"
      local set = seen.new()
      node.every(1, function()
        for _, id in ipairs(node.peers) do node.send(id, { type = "state", value = set }) end
      end)
      node.on("state", function(msg)
        if #msg.body.value > #set then set = seen.new(msg.body.value) end
      end)
      node.on("add", function(msg) set:add(msg.body.element) return { type = "add_ok" } end)
      node.on("read", function() return { type = "read_ok", value = set } end)]])
    assert.matches('gets "state" about it from n%d, in {',
      (test("larger.lua -w g-set --node-count 3 --time-limit 8")))
  end)

  it("the timeline shows the kill in which a value disappeared", function()
    sh:write("forgets.lua", [[
      local node, set, neighbors = require "hearsay", require("hearsay.seen").new(), {}
      node.on("topology", function(msg)
        neighbors = msg.body.topology[node.id]
        return { type = "topology_ok" }
      end)
      local function take(msg)
        for _, id in ipairs(set:add(msg.body.message) and neighbors or {}) do
          node.send(id, { type = "gossip", message = msg.body.message })
        end
      end
      node.on("gossip", take)
      node.on("broadcast", function(msg) take(msg) return { type = "broadcast_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = set } end)]])
    local screen = test("forgets.lua --node-count 3 --time-limit 5 "
      .. "--faults kill:n0@3-3.5,kill:n1@3-3.5,kill:n2@4-4.5")
    local node = assert(screen:match("disappeared from (n%d):"), screen)
    assert.equal(1, select(2, screen:gsub(" s " .. node .. " is killed, and loses", "")), screen)
  end)

  describe("a star whose hub does not forward", function()
    local HUB = WARNED:gsub("== 5", "== -1")
      :gsub("ipairs%(node.peers%)", 'ipairs(node.id == "n0" and node.peers or { "n0" })')

    it("has a timeline that names the hub, and no empty breakdown", function()
      sh:write("hub.lua", HUB)
      local screen = test("hub.lua --challenge 3e --node-count 5" .. SHORT)
      assert.matches("s n0 gets \"copy\" about it from n%d, but never sends it to n%d ", screen)
      assert.matches("maximum stable latency [%d,]+ ms 2,000 ms too slow", screen)
      assert.not_matches("a typical value", screen)
    end)

    it("does not meet the latency limits with its reply time, if no read succeeds", function()
      sh:write("unread.lua", (HUB:gsub("messages = values", "messages = {}")))
      local options = " unread.lua --node-count 5 --time-limit 1"
      for _, screen in ipairs({ (test("--challenge 3e" .. options)),
        flat(in_terminal("./sim challenge 3e unread.lua --seeds 1")) }) do
        assert.matches("no read succeeded", screen)
        assert.not_matches("1,000 ms", screen)
        assert.not_matches("within the limits", screen)
      end
    end)
  end)

  it("challenge keeps the timeline and the cause on its last screen #full", function()
    sh:write("blocking.lua", [[
      local node = require "hearsay"
      local values, graph = require("hearsay.seen").new(), nil
      node.on("topology", function(msg)
        graph = msg.body.topology
        return { type = "topology_ok" }
      end)
      node.on("broadcast", function(msg)
        local value = msg.body.message
        for _, id in ipairs(values:add(value) and graph[node.id] or {}) do
          if id ~= msg.src then node.rpc(id, { type = "broadcast", message = value }, 5) end
        end
        return { type = "broadcast_ok" }
      end)
      node.on("read", function() return { type = "read_ok", messages = values } end)]])
    local rows = shell.lines((in_terminal("./sim challenge 3d blocking.lua --seeds 1")))
    local screen = flat(table.concat(rows, "\n", math.max(1, #rows - 22)))
    assert.matches("Stopped: .* Does a handler .* For example, value %d+ .* %./sim shrink", screen)
  end)

  it("challenge gives the missed limit as its reason, and not a warning #full", function()
    sh:write("warned.lua", WARNED)
    local screen = flat(in_terminal("./sim challenge 3e warned.lua --seeds 1"))
    assert.matches("✘ 3e .*this run limit .*Best public solution, .* https://.* Messages between "
      .. "nodes .* thanks .* too many messages for challenge 3e Warning: 1 value appears more",
      screen)
    local graded = json.decode(sh:run("./sim challenge 3e warned.lua --seeds 1 --json",
      { cwd = sh.folder }).out).challenges[1]
    assert.matches("^too many messages for challenge 3e: messages per operation [%d.]+ "
      .. "%(limit 20%)", graded["verdict-record"].headline)
  end)

  for label, handler in pairs({
    ["No handler"] = '"gosip", function(msg) values:add(msg.body.value) end',
    ["Absent fields"] = '"gossip", function(msg) values:merge(msg.body.values or {}) end',
  }) do
    it(('test and challenge show "%s" before the timeline of a loss'):format(label), function()
      sh:write("misspelt.lua", GOSSIP:format(handler))
      local challenge = "./sim challenge 3c misspelt.lua --seeds 1"
      for _, screen in ipairs({
        (test("misspelt.lua -w broadcast --faults partition:n1@0-3" .. SHORT)),
        flat(in_terminal(challenge)),
        flat(sh:run(challenge, { cwd = sh.folder }).out),
      }) do
        assert.matches(label .. ": .* For example, value %d+ .* does not have it", screen)
        assert.not_matches(label .. ": .*" .. label .. ": ", screen)
      end
    end)
  end

  for kind, handler in pairs({
    ["no handler"] = '"gosip", function(msg) values:add(msg.body.value) end',
    ["script error"] = '"gossip", function(msg) values:add(msg.bdy.value) end',
  }) do
    it(('challenge gives "%s" as its reason before a missed limit #full'):format(kind), function()
      sh:write("repaired.lua", GOSSIP:format(handler) .. SLOW_REPAIR)
      local ran = sh:run("./sim challenge 3e repaired.lua --seeds 1 --json", { cwd = sh.folder })
      assert.equal(1, ran.status)
      assert.equal(kind, json.decode(ran.out).challenges[1]["verdict-record"].kind)
    end)
  end

  it("challenge tells a lost value as test does", function()
    assert.matches("For example, value %d+ never reached n%d: .* the partition heals",
      flat(in_terminal("./sim challenge 3c --seeds 1 " .. BROKEN
        .. "broadcast_fire_and_forget.lua")))
  end)

  it("watch explains as test does, and keeps its figures while the script is broken", function()
    sh:write("good.lua", GRAPH:format(RING:format(1, "")))
    sh:write("bad.lua", GRAPH:format(RING:format(0, "")))
    sh:write("star.lua", GRAPH:format('"star"'))
    sh:write("watch.sh", [[
      cp star.lua mine.lua; : >out
      await() {
        until [ "$(grep -c 'Press Ctrl-C' out)" -ge $1 ] || ! kill -0 $pid; do sleep 0.05; done
      }
      TERM=dumb script -qfec 'stty cols 80; echo $$ >pid; exec ./sim watch mine.lua \
        --challenge 3e --time-limit 3' /dev/null >out </dev/null &
      pid=$!
      await 1; cp bad.lua new; mv new mine.lua
      await 2; cp good.lua new; mv new mine.lua
      await 3; kill "$(cat pid)"; wait]])
    sh:run("sh watch.sh", { cwd = sh.folder })
    local screens = {}
    for screen in sh:read("out"):gmatch("(.-)Press Ctrl%-C") do
      table.insert(screens, flat(screen))
    end
    assert.matches("INVALID %(was VALID%) mine.lua:5: table index is nil 5 | for i = 0", screens[2])
    assert.matches("median stable latency 1,000 ms %d+ ms [%d,]+ ms .* too slow .*a typical value"
      .. ".*WARNING %(was INVALID%)", screens[3])
  end)

  it("compare names no winner among rows that ran the same graph", function()
    local command = "./sim compare challenges/broadcast_3e.lua --topology ring,tree4,star "
      .. "--limits messages=20 --seeds 1 --node-count 6 --time-limit 2"
    local screen = flat(in_terminal(command))
    assert.matches("No winner: the 3 cheapest.* write topology=ring in place of the option", screen)
    assert.not_matches("best", screen)
    local rows = json.decode(sh:run(command .. " --json", { cwd = sh.folder }).out)
    assert.same({ "star", true, true, true },
      { rows[1].topology, rows[1].is_tied, rows[2].is_tied, rows[3].is_tied })
  end)

  it("a script without the parameter topology gets no advice to set it", function()
    sh:write("fixed.lua", GRAPH:format('"star"'))
    local screen = test("fixed.lua --topology ring" .. SHORT)
    assert.matches('The script chooses its own topology; set that to "given"', screen)
  end)
end)
