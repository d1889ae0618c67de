-- #slow
-- An endless loop ends with an error that names the line. Endless messages are called a storm.

local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

describe("an endless loop", function()
  local sh = shell.open(teardown)

  -- Runs a script, with options of the bench and of ./node.
  local function test(script, options, limits)
    return sh:run(("./sim test -w echo --store %s --bin './node %s %s' %s"):format(
      quote(sh:path("store")), limits or "", sh:write("script.lua", script), options or ""))
  end

  -- The output of --json without the command and the folder, which differ between equal runs.
  local function without_names(ran)
    return (ran.out:gsub('\n  "command": [^\n]*', ""):gsub('\n  "folder": [^\n]*', ""))
  end

  it("in a handler ends the run, also behind a pcall", function()
    local ran = test([[
      local node = require "hearsay"
      node.on("echo", function(msg)
        pcall(function()
          while true do
          end
        end)
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]])
    assert.equal(1, ran.status)
    assert.matches("n%d is stuck: %S+script.lua:[45]: over 100000000 instructions",
      (ran.out:gsub("%s+", " ")))
    assert.matches("in function <%S+script.lua:2>",
      sh:run("cat " .. quote(sh:path("store")) .. "/latest/node-logs/*").out)
  end)

  -- A C function cannot be interrupted, so the process exits and names the line.
  it("in a pattern that tries for ever ends the process", function()
    local ran = test([[
      local node = require "hearsay"
      local text = ("a"):rep(200000)
      node.on("echo", function(msg)
        return { type = "echo_ok", echo = text:match(".-.-b") or msg.body.echo }
      end)
    ]], "", "--max-stuck 2")
    assert.equal(1, ran.status)
    assert.matches("script.lua:4: a call has not come back after 2 s of processor time", ran.err)
  end)

  it("in the main part is told before anything runs", function()
    local ran = test("local i = 0\nrepeat\n  i = i + 1\nuntil i < 0\n")
    assert.equal(255, ran.status)
    assert.matches("^hearsay: %S+script.lua:[234]: over 100000000 instructions without an end",
      ran.err)
  end)

  it("in one handler of a process leaves the others", function()
    local script = sh:write("stuck.lua", [[
      local node = require "hearsay"
      node.on("loop", function() while true do end end)
      node.on("ping", function() return { type = "pong" } end)
    ]])
    local function line(id, body)
      return ('{"src":"c1","dest":"n1","body":{"msg_id":%d,%s}}'):format(id, body)
    end
    local input = sh:write("input", table.concat({
      line(1, '"type":"init","node_id":"n1","node_ids":["n1"]'), line(2, '"type":"loop"'),
      line(3, '"type":"ping"'), "" }, "\n"))
    local ran = sh:run(("./node %s <%s"):format(quote(script), quote(input)))
    assert.equal(0, ran.status)
    local refusal = ran.out:match('[^\n]*"in_reply_to":2[^\n]*')
    assert.matches('"code":13', refusal)
    assert.matches("stuck.lua:2: over 100000000 instructions", refusal)
    assert.matches('"pong"', ran.out)
  end)

  -- As many instructions are over the limit on every machine, however quick; and the run ends with
  -- the same words.
  local NEARLY_ENDLESS = [[
    local node = require "hearsay"
    local function sum(n)
      local total = 0
      for i = 1, n do
        total = total + i
        if i %% 3 == 0 then
          total = total - 1
        end
      end
      return total
    end
    node.on("echo", function(msg)
      return { type = "echo_ok", echo = sum(%s) and msg.body.echo }
    end)
  ]]
  for tier, limit in pairs({ [""] = 1000000, [", at the default limit #full"] = 100000000 }) do
    it("or what is nearly one ends the run at the same line each time" .. tier, function()
      local function run()
        return test(NEARLY_ENDLESS:format(limit / 2), "--json --time-limit 2",
          "--max-instructions " .. limit)
      end
      local one, two = run(), run()
      assert.equal(1, one.status)
      assert.matches("over " .. limit .. " instructions without an end", one.out)
      assert.equal(without_names(one), without_names(two))
    end)
  end

  it("that takes long is counted, and changes nothing when it is within the limit", function()
    local script = [[
      local node = require "hearsay"
      local count = 0
      node.on("echo", function(msg)
        count = count + 1
        if count % 10 == 0 then -- some 50 ms
          for i = 1, 1e7 do count = count + i - i end
        end
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]]
    local function run(limit)
      return test(script, "--json --time-limit 10", "--max-instructions " .. limit)
    end
    local probed, counted = run(100000000), run(99999999)
    assert.equal(0, probed.status)
    assert.equal((without_names(probed):gsub("max%-instructions %d+", "")),
      (without_names(counted):gsub("max%-instructions %d+", "")))
  end)

  it("that ends before is left alone, and costs no fingerprint", function()
    local script = [[
      local node = require "hearsay"
      node.on("echo", function(msg)
        local sum = 0
        for i = 1, 3e6 do sum = sum + i end
        return { type = "echo_ok", echo = sum and msg.body.echo }
      end)
    ]]
    -- The handlers of the one node are over the limit together, but not alone.
    local options = "--json --node-count 1 --time-limit 1 --rate 25"
    local one, two = test(script, options), test(script, options)
    assert.equal(0, one.status)
    assert.equal(without_names(one), without_names(two))
  end)
end)

describe("a message storm", function()
  local verdicts = require "sim.show.verdict"

  -- Runs a node that answers each message from its peer with so many more, for ever. Each of the
  -- `operations` starts one such message.
  local function storm(copies, operations)
    local run = dofile("tests/helpers/bench.lua").run(([[
      node.on("ball", function() for _ = 1, %d do node.send(node.peers[1], {type = "ball"}) end end)
      node.on("echo", function(msg)
        node.send(node.peers[1], { type = "ball" })
        return { type = "echo_ok", echo = msg.body.echo }
      end)]]):format(copies),
      "-w echo --node-count 2 --rate 20 --time-limit 12 --operations " .. operations,
      function(world) world:journal() end)
    assert(#run.journal < 41 << 20)
    return ("%s %s"):format(run.results["valid?"],
      (run.problems[1] and verdicts.of(run).headline .. " " or "")
      .. table.concat(verdicts.notes(verdicts.of(run)), " "))
  end

  it("ends the run if it grows, and is a warning if it does not", function()
    assert.matches("^false .*a message storm: messages keep multiplying", storm(2, 240))
    assert.matches("^false .*a message storm: messages circle without end", storm(1, 240))
    assert.matches("^true Message storm: .* are 100%% ball.", storm(1, 10))
  end)

  it("of messages that all differ ends the run before they fill the memory", function()
    local run = dofile("tests/helpers/bench.lua").run([[
      local count = 0
      local function throw()
        count = count + 1
        node.send(node.peers[1], { type = "ball", count = count })
      end
      node.on("ball", function() throw() throw() end)
      node.on("echo", throw)]], "-w echo --node-count 2 --rate 20 --time-limit 4",
      function(world) world:journal() end)
    assert(#run.journal < 41 << 20)
    assert.matches("^a message storm: half a million", verdicts.of(run).headline)
    assert.matches("Journal: .* log is full", table.concat(verdicts.notes(verdicts.of(run)), " "))
  end)

  it("is explained by its most frequent messages", function()
    local function explain(lines)
      return require("sim.diagnosis.storms").explain({ opts = { nodes = {} },
        world = { samples = function() return lines end } })
    end
    local wrong = '{"dest":"n1","body":{"type":"error","in_reply_to":1,"text":"unknown type"}}'
    local reply = '{"dest":"n1","body":{"type":"ack","in_reply_to":1}}'
    assert.matches([[67%% error and 33%% ack. The nodes answer each other's errors %("unknown]],
      explain({ wrong, reply, wrong }))
    assert.matches('33%% share. One of the errors says "unknown type".$',
      explain({ wrong, '{"dest":"n0","body":{"type":"share","msg_id":1}}', wrong }))
    assert.matches("answer each other's replies", explain({ reply }))
    assert.matches("go to a service", explain({ '{"dest":"lin-kv","body":{"type":"cas"}}' }))
  end)
end)
