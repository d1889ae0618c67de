-- #full
-- The headline and the first rows of a failure name its cause.

local bench = dofile("tests/helpers/bench.lua")
local headlines = require "sim.show.account.headline"
local shell = dofile("tests/helpers/shell.lua")
local verdicts = require "sim.show.verdict"

local function rows_of(run)
  local texts = {}
  for i, row in ipairs(verdicts.of(run).rows) do
    texts[i] = row.label .. ": " .. row.text
  end
  return table.concat(texts, "\n")
end

describe("the cause of a failure is", function()
  local sh = shell.open(teardown)

  local function sim(words)
    local ran = sh:run(("sh -c 'cd %s && exec %s/sim %s'"):format(sh:path(""), sh.root, words))
    return ran.out:gsub("%s+", " "), ran.status
  end

  it("a crash, which is told once, with its place and its log, for one seed", function()
    sh:write("broken.py", "import sys\n\nfor line in sys.stdin\n    pass\n")
    for _, words in ipairs({ "challenge 1 broken.py", "test -w echo --node-count 1 broken.py",
      "test -w echo --node-count 1 broken.py --strict --json" }) do
      local out = sim(words)
      assert.matches("n0 crashed at broken.py:3: SyntaxError", out, 1, true)
      assert.is_true(words:find("json") ~= nil or select(2, out:gsub("SyntaxError", "")) == 1, out)
      assert.matches(words:find("^challenge") and "0 of 1 seed" or "node%-logs/n0.log", out)
    end
  end)

  it("a request that is retried without a pause", function()
    sh:write("retries.lua", [[
      local node = require "hearsay"
      node.on("add", function()
        repeat until node.rpc("seq-kv", { type = "cas", key = "c", from = 0, to = 1 })
      end)
      node.on("read", function() return { type = "read_ok", value = 0 } end)]])
    local out, status = sim("challenge 4 retries.lua")
    assert.equal(1, status)
    assert.matches("0 of 1 seed.* retries a failing cas without a pause %(key does not", out)
    assert.matches('{"from":0,"key":"c","to":1,"type":"cas"} to seq-kv', out, 1, true)
  end)

  it("both requests of a loop that reads a key and fails to create it", function()
    sh:write("create.lua", [[
      local node, store = require "hearsay", require("hearsay.kv").lin
      node.on("generate", function()
        repeat until store:cas("next", store:read("next", 0), 1)
      end)]])
    assert.matches("retries a failing cas and read without a pause %(key does not",
      (sim("test create.lua -w unique-ids --node-count 1 --time-limit 3")))
  end)

  it("a request that a program retries at another node", function()
    sh:write("peer.lua", [[
      local node = require "hearsay"
      node.on("add", function()
        repeat until node.rpc(node.peers[1], { type = "share" }, 60)
      end)
      node.on("read", function() return { type = "read_ok", value = 0 } end)]])
    sh:write("peer.sh", ("#!/bin/sh\nexec %s/node %s\n"):format(sh.root, sh:path("peer.lua")))
    sh:run("chmod +x " .. sh:path("peer.sh"))
    local out, status = sim("test ./peer.sh -w g-counter --node-count 3 --time-limit 6 "
      .. "--virtual-time")
    if status == 254 then
      return pending("needs the supervisor")
    end
    assert.matches("INVALID n%d retries a failing share without a pause.*got error 10", out)
  end)

  it("no retry if each request of a client gets the same error, or if there are pauses", function()
    local read = 'node.rpc("lin-kv", { type = "read", key = "none" })'
    local echo = 'node.on("echo", function(msg) %s\n return { type = "echo_ok", '
      .. "echo = msg.body.echo } end)"
    local options = "--node-count 1 --concurrency 8 --time-limit %d --rate %d"
    assert.same({}, bench.valid(echo:format(read), options:format(4, 800)).warnings)
    assert.same({}, bench.valid(echo:format("") .. " node.on_init(function() node.every(0.01, "
      .. "function() " .. read .. " end) end)", options:format(30, 1)).warnings)
  end)

  it("a node that stops answering, and not the partition at that time", function()
    local run = bench.run([[
      local values, is_locked = require("hearsay.seen").new(), false
      local function locked(fn)
        return function(msg)
          while is_locked do node.sleep(1) end
          return fn(msg)
        end
      end
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("news", locked(function(msg) values:add(msg.body.message) end))
      node.on("broadcast", locked(function(msg)
        values:add(msg.body.message)
        is_locked = node.id ~= "n0" and msg.body.message > 10
        for _, id in ipairs(is_locked and {} or node.peers) do
          node.send(id, { type = "news", message = msg.body.message })
        end
        return { type = "broadcast_ok" }
      end))
      node.on("read", locked(function() return { type = "read_ok", messages = values } end))]],
      "--node-count 3 --rate 10 --time-limit 15 --faults partition:n1@8-9")
    assert.matches("^n1 and n2 stopped answering, the first at %d%.%d+ s, ",
      verdicts.of(run).headline)
    assert.matches("^Stopped: n1 last answered at.*answers for the last time", rows_of(run))
    assert.not_matches("partition", rows_of(run))
  end)

  it("a node that never answers, while another one does", function()
    local run = bench.run([[
      node.on("echo", function(msg)
        node.sleep(node.id == "n1" and 1000 or 0)
        return { type = "echo_ok", echo = msg.body.echo }
      end)]], "-w echo --node-count 2 --time-limit 15")
    assert.equal("DOUBT", run.decision.mark)
    assert.equal("n1 never answered", headlines.reservation(run, run.decision))
    assert.not_matches("Stopped", rows_of(run))
  end)

  it("a storm, if a node stops answering in one", function()
    local run = bench.run([[
      node.on("beat", function() end)
      node.on_init(function()
        node.every(0.001, function()
          for _ = 1, 3 do node.send(node.peers[1], { type = "beat" }) end
        end)
      end)
      local count = 0
      node.on("echo", function(msg)
        count = count + 1
        node.sleep(node.id == "n1" and count > 3 and 1000 or 0)
        return { type = "echo_ok", echo = msg.body.echo }
      end)]], "-w echo --node-count 2 --time-limit 15")
    assert.matches("^in a storm of messages, n1 stopped answering at",
      headlines.reservation(run, run.decision))
  end)

  it("the loss of messages, and no outage, if values come late under --loss", function()
    local out = sim(("test %s/challenges/broadcast_3e.lua policy=direct --challenge 3e --loss 0.2 "
      .. "--no-report"):format(sh.root))
    assert.matches("s after the load, with 20% loss", out, 1, true)
  end)

  it("a malformed reply in a search, and not a stuck node", function()
    sh:write("typo.lua", [[require("hearsay").on("echo", function(msg)
      return { type = "echo_ok", echo = msg.echo }
    end)]])
    local out, status = sim("explore typo.lua")
    assert.equal(1, status)
    assert.matches('INVALID 1 reply is malformed', out)
    assert.not_matches("stuck", out)
  end)

  describe("a node that is no longer read", function()
    local function run_with(mistake)
      return bench.run(([[
        local values = require("hearsay.seen").new()
        node.on("topology", function() return { type = "topology_ok" } end)
        node.on("broadcast", function(msg)
          values:add(msg.body.message)
          if msg.body.message == 10 then %s end
          return { type = "broadcast_ok" }
        end)
        node.on("read", function() return { type = "read_ok", messages = values } end)]])
        :format(mistake), "--node-count 1 --concurrency 2 --rate 10 --time-limit 15")
    end

    it("after a late answer, with the time-out", function()
      local run = run_with("node.sleep(6)")
      assert.matches("n0 was ignored for answering too late at %d+%.%d+ s",
        verdicts.of(run).headline)
      assert.matches("times out, here after 5 s. Does a handler wait", rows_of(run))
    end)

    it("after a message to nobody", function()
      local run = run_with('node.send("n77", { type = "news" })')
      assert.matches("n0 was ignored for a line that could not be delivered at",
        verdicts.of(run).headline)
      assert.not_matches("Does a handler wait", rows_of(run))
    end)
  end)

  it("no silence of a node that only a fault keeps from answering", function()
    local run = bench.run("challenges/lin_kv.lua",
      "--node-count 3 --concurrency 6 --rate 20 --time-limit 20 --faults pause:n1@5-20")
    assert.not_matches("stopped answering", verdicts.of(run).headline)
  end)

  it("the write after a restart, in the story", function()
    assert.matches('n0 killed .*%d sends write {key="sum", value=0} to seq%-kv',
      (sim(("shrink %s/tests/sim/broken/counter_init_resets.lua -w g-counter --node-count 1 "
        .. "--time-limit 3 --faults kill:n0@2-2.5"):format(sh.root))))
  end)

  it("that ids were rounded, if they look so", function()
    local function headline(id)
      return verdicts.of(bench.run(('local n = 0\nnode.on("generate", function() n = n + 1 return '
        .. '{ type = "generate_ok", id = %s } end)'):format(id), "--time-limit 5")).headline
    end
    for _, id in ipairs({ "math.tointeger((1 << 58) + n + 0.0)", "288230376151711740" }) do
      assert.matches("probably rounded", headline(id))
    end
    for _, id in ipairs({ "(1 << 58) + 1", "n", '"288230376151711744"', "0.5" }) do
      assert.not_matches("rounded", headline(id))
    end
  end)

  it("a write that took effect although it got a definite error", function()
    assert.matches("only source of 3 is n0's write of 3 .* failed with abort", rows_of(bench.run([[
      local stored
      node.on("cas", function() end)
      node.on("read", function() return { type = "read_ok", value = stored } end)
      node.on("write", function(msg) stored = msg.body.value return nil, errors.new("abort") end)]],
      [=[--node-count 1 --time-limit 2
        --load '[[0,0,"write",{"key":0,"value":3}],[1,0,"read",{"key":0}]]']=])))
  end)

  it("named by its message, and not by the checker's operation", function()
    local text = rows_of(bench.run([[
      node.on("send", function() return { type = "send_ok", offset = 0 } end)
      node.on("poll", function() return { type = "poll_ok", msgs = {} } end)
      node.on("list_committed_offsets", function()
        return { type = "list_committed_offsets_ok", offsets = { a = 3 } }
      end)]],
      [=[-w kafka --node-count 1 --time-limit 1 --load '[[0,0,"assign",{"keys":["a"]}]]']=]))
    assert.matches("the list_committed_offsets of process .* must leave such keys out", text)
    assert.not_matches("assign", text)
  end)
end)
