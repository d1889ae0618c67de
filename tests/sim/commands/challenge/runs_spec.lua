-- #slow
-- `challenge`, `compare` and `explore` judge by one list of runs, and tell failures early.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

-- A star that resends. Its defaults are correct.
local STAR = [[
local node = require "hearsay"
local values, is_known = require("hearsay.json").array(), {}
local function deliver(peer, value)
  for try = 1, TRIES do
    if node.rpc(peer, { type = "broadcast", message = value }, TIMEOUT) then return end
  end
end
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("broadcast", function(msg)
  local value = msg.body.message
  if not is_known[value] then
    is_known[value] = REMEMBERS
    table.insert(values, value)
    for _, peer in ipairs(node.id == "n0" and node.peers or { "n0" }) do
      if peer ~= msg.src then node.spawn(function() deliver(peer, value) end) end
    end
  end
  return { type = "broadcast_ok" }
end)
]]

local function star(changes)
  local defaults = { TRIES = "1e9", TIMEOUT = "1", REMEMBERS = "true" }
  return (STAR:gsub("%u+", function(name) return changes[name] or defaults[name] end))
end

describe("the runs of a challenge", function()
  local sh = shell.open(teardown)

  local function sim(words, ...)
    return sh:run(sh.root .. "/sim " .. words:format(...), { cwd = sh.folder })
  end

  local function interrupt(words)
    return sh:interrupt(sh.root .. "/sim " .. words, { cwd = sh.folder, after = 2 })
  end

  for _, case in ipairs({
    { "never resends", "3b", star({ TRIES = "1" }), "VALID" },
    { "never resends", "3c", star({ TRIES = "1" }), "INVALID" },
    { "gives up after 12 s #full", "3d", star({ TRIES = "12" }), "INVALID" },
    { "keeps duplicates #full", "3d", star({ REMEMBERS = "false" }), "INVALID" },
    { "backs off", "3d", star({ TIMEOUT = "0.2 * 2 ^ try" }), "VALID" },
    { "never replicates #full", "6b", shell.read("challenges/txn_6a.lua"), "DOUBT" },
  }) do
    local about, name, source, mark = table.unpack(case)
    it(("give %s in each command for %s to a node that %s"):format(mark, name, about), function()
      sh:write("mine.lua", source)
      local function results(command)
        local ran = sim("%s %s mine.lua --seeds 1 --json", command, name)
        return assert(json.decode(ran.out), ran.err)
      end
      assert.equal(mark, results("challenge").challenges[1]["verdict-record"].mark)
      local row = results("compare --challenge")[1]
      assert.equal(mark == "VALID" and "within" or "failed", row.standing)
      assert.equal(mark == "INVALID", row.valid == "INVALID"
        or name ~= "3b" and row.fault_valid == "INVALID")
      local search = results("explore --no-shrink --challenge")
      assert.equal(mark ~= "VALID", (search.failures[1] or search.doubts[1]) ~= nil)
    end)
  end

  it("keep the figures under faults that do not count, also after a merge", function()
    sh:write("mine.lua", star({ TRIES = "1" }))
    sh:write("part.json", sim("compare mine.lua --challenge 3b --seeds 1 --json").out)
    local row = json.decode(sim("compare --merge part.json --limits messages=99 --json").out)[1]
    assert.same({ "INVALID", "within" }, { row.fault_valid, row.standing })
    assert.equal(1, sim("compare mine.lua --challenge 3b --nemesis partition --seeds 1").status)
  end)

  it("fit their partitions to other nodes and times", function()
    sh:write("mine.lua", star({ TRIES = "1" }))
    local ran = sim("compare mine.lua --challenge 3d --node-count 3 --time-limit 4 --json")
    assert.matches("partition:n1@0.2-0.6,partition:n2@1-4",
      json.decode(ran.out)[1].fault_stats.failure.command, 1, true)
  end)

  it("are named by test, which makes only the first", function()
    local ran = sim("test challenges/broadcast_3d.lua --challenge 3d --time-limit 2 --no-report")
    assert.matches('challenge 3d", which adds more seeds, .* a run with partitions',
      (ran.out:gsub("%s+", " ")))
  end)

  it("tell a later seed's failure once, after a pass that is only provisional", function()
    sh:write("mine.lua", star({ TRIES = "12" }))
    local ran = sim("challenge 3 mine.lua --seeds 4 --for 0.001 --threads 1")
    assert.matches("%. 3d [^\n]*provisional.* ✘ 3d [^\n]*with partitions[^✘]*lost", ran.err)
    assert.not_matches("✔", ran.err)
    ran = sim("challenge 3c mine.lua --seeds 10 --threads 1")
    assert.matches("^ ✘ 3c [^\n]*: seed %d: [^\n]*lost\n[^✘]*$", ran.err)
  end)

  it("tell a failure without escaped colours in a terminal", function()
    sh:write("mine.lua", star({ TRIES = "0" }))
    local ran = sh:run("env -u NO_COLOR TERM=xterm python3 -c "
      .. "'import pty, sys; pty.spawn(sys.argv[1:])' "
      .. sh.root .. "/sim challenge 3b mine.lua --seeds 2", { cwd = sh.folder })
    assert.matches("✘ 3b Broadcast on several nodes: ", ran.out)
    assert.not_matches("u001b", ran.out)
  end)

  it("end with a script error of the light run", function()
    sh:write("mine.lua", [[local node = require "hearsay"
node.on("txn", function(msg)
  node.spawn(node.send, node.peers[1], { type = "replicate", writes = { [9] = 1 } })
  return { type = "txn_ok", txn = msg.body.txn }
end)]])
    assert.matches("✘ 6b .*tenth of the challenge's rate.*script error.*The key 9 ",
      (sim("challenge 6b mine.lua --seeds 1").out:gsub("%s+", " ")))
  end)

  it("tell a doubt of the light run", function()
    assert.matches("! 6b [^\n]*tenth of the challenge's rate.*nodes differ",
      sim("challenge 6b challenges/txn_6a.lua --seeds 1").err)
  end)

  it("keep that doubt on the last screen when ^C ends the full run", function()
    sh:write("mine.lua", [[local node, count = require "hearsay", 0
      node.on("generate", function()
        count = count + 1
        for _ = 1, count > 2000 and 1e6 or 0 do end
        return { type = "generate_ok", id = { node.id, count } }
      end)
      node.after(1, function() node.send(node.peers[1], { type = "oh" }) end)]])
    assert.matches("! 2 .*\"oh\".*before a verdict for 2",
      interrupt("challenge 2 mine.lua").out)
  end)

  it("say how far a long run had come when ^C ends it", function()
    sh:write("mine.lua", [[local node = require "hearsay"
      node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
      node.on("count", function() end)
      node.after(2, function()
        for i = 1, 5000 do node.send(node.id, { type = "count", i = i, text = ("x"):rep(3000) }) end
        node.every(0.001, function() for _ = 1, 1e6 do end end)
      end)]])
    local progress = "the load was at %d%.%d of 10 s, and the nodes had sent 5,000 messages%. "
      .. "By type, the latest messages are 100%% count%."
    assert.matches("in seed 1, " .. progress, interrupt("challenge 1 mine.lua").err)
    assert.matches("UNKNOWN interrupted.* Interrupted: " .. progress,
      (interrupt("test mine.lua --challenge 1 --no-report").out:gsub("%s+", " ")))
  end)

  it("end soon, and unjudged, if the nodes only forward requests in a circle #full", function()
    sh:write("mine.lua", [[local node = require "hearsay"
      node.on("generate", function(msg) return node.rpc(node.peers[1], msg.body) end)]])
    local ran = sh:run(sh.root .. "/sim challenge 2 mine.lua", { cwd = sh.folder })
    assert.equal(2, ran.status)
    assert.matches("No operation had succeeded.* in a circle", (ran.out:gsub("%s+", " ")))
  end)

  it("end at the limit on messages if those are large #full", function()
    sh:write("mine.lua", star({}) .. [[
      local text = ("x"):rep(2000)
      node.on("note", function() end)
      node.every(0.1, function()
        for _, peer in ipairs(node.peers) do node.send(peer, { type = "note", text = text }) end
      end)]])
    local ran = sh:run(sh.root .. "/sim challenge 3e mine.lua", { cwd = sh.folder })
    assert.matches("7%d,%d+ messages between nodes in the first", (ran.out:gsub("%s+", " ")))
  end)

  it("keep a verdict when ^C ends its repeat", function()
    sh:write("mine.lua", star({ TRIES = "0" }) .. [[node.after(50, function()
      node.every(0.001, function() for _ = 1, 1e6 do end end) end)]])
    local ran = interrupt("challenge 3b mine.lua --seeds 1")
    assert.matches("values lost.*Interrupted%.", ran.out)
    assert.equal(1, ran.status)
    assert.matches("values lost.*interrupted", interrupt("compare mine.lua --challenge 3b").err)
  end)

  it("name the other candidates when a guessed program fails", function()
    os.execute("mkdir " .. sh:path("guess"))
    sh:write("guess/broadcast.lua", star({ TRIES = "0" }))
    sh:write("guess/multi-node-broadcast.lua", star({}))
    local command = sim("challenge 3c guess --seeds 1").out:match("a guess.-sim (challenge [^\n]*)")
    assert.equal(0, sim(command).status)
  end)

  it("say that they lack the --topology of the author's line", function()
    os.execute("mkdir " .. sh:path("tree"))
    sh:write("tree/broadcast.lua", shell.read("challenges/broadcast_3b.lua"))
    sh:write("tree/README.md", "maelstrom test -w broadcast --bin broadcast.lua "
      .. "--node-count 25 --latency 100 --topology tree4")
    local ran = sim("challenge 3d tree --seeds 1")
    assert.matches("without its %-%-topology", ran.err)
    local command = ran.out:match("sim (test .-tree4)")
    assert.matches("within the limits of 3d", sim(command .. " --no-report").out)
  end)

  it("give our solutions the figures of the table; else run make figures #full", function()
    assert.equal(shell.read("lua/sim/challenge/our_figures.lua"),
      sh:run("./node --lua scripts/our_figures.lua").out)
  end)
end)
