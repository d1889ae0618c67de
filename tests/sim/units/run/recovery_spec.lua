-- #slow
-- What happens after the load: --recovery, and the second chance of a short load.

local bench = dofile("tests/helpers/bench.lua")

describe("--recovery", function()
  local ORIGINS = [[
    local values = require("hearsay.seen").new()
    node.on("topology", function() return { type = "topology_ok" } end)
    node.on("read", function() return { type = "read_ok", messages = values } end)
    node.on("value", function(msg) values:add(msg.body.value) end)
    node.on("broadcast", function(msg)
      node.claim("the origin of", msg.body.message, node.id, node.now())
      node.always(values:add(msg.body.message), "each value is new")
      for _, peer in ipairs(node.peers) do
        node.send(peer, { type = "value", value = msg.body.message })
      end
      return { type = "broadcast_ok" }
    end)
  ]]

  for name, load in pairs({ drawn = "",
    given = [[--load '[ [0.1,0,"broadcast",1], [0.2,1,"broadcast",0] ]']] }) do
    it("sends no value again after a load that is " .. name, function()
      bench.valid(ORIGINS, "--node-count 3 --time-limit 2 --strict --recovery 5 " .. load)
    end)
  end

  it("leaves its values out of the true figures", function()
    local run = bench.valid("challenges/broadcast_3e.lua", "--time-limit 2 --recovery 5")
    assert.same({ run.results.workload["stable-count"], 0 },
      { run.results.spread["value-count"], run.results.spread["incomplete-count"] })
  end)

  it("makes a network with regions fast", function()
    bench.valid([[
      node.on("ping", function() return { type = "pong" } end)
      node.on("echo", function(msg)
        local reply, err = node.rpc(node.peers[1], { type = "ping" }, 0.02)
        if reply or node.id == "n0" then return { type = "echo_ok", echo = msg.body.echo } end
        return nil, err
      end)
    ]], "-w echo --node-count 2 --network world --time-limit 2 --recovery 5")
  end)

  it("asks only the nodes that are up", function()
    bench.valid("challenges/echo_1.lua", "--time-limit 2 --faults crash:n2@1-2 --recovery 5")
  end)

  it("asks nobody if the majority is gone, and neither does --converge", function()
    bench.valid("challenges/lin_kv.lua", "--node-count 2 --faults crash:n1@0.5-1 --time-limit 2 "
      .. [[--load '[ [1,0,"read",{"key":0}] ]' --recovery 5 --converge]])
  end)

  describe("with a user's workload", function()
    local LOCK, OPTIONS = "challenges/examples/lock.lua",
      "-w challenges/examples/lock_workload.lua --node-count 3 --time-limit 2 --recovery 60 "

    local function count_late(run)
      local count = 0
      for _, op in ipairs(run.history) do
        count = count + (op.invoke_us > 2e6 and not op.final and 1 or 0)
      end
      return count
    end

    it("continues a load in which nothing has succeeded", function()
      assert(count_late(bench.valid(LOCK, OPTIONS .. "--faults kill:n0+n1@0-2")) > 0)
    end)

    it("asks each node in the end", function()
      local asked = {}
      for _, op in ipairs(bench.valid(LOCK, OPTIONS).history) do
        asked[op.node] = asked[op.node] or op.final and op.outcome == "ok"
      end
      assert.same({ n0 = true, n1 = true, n2 = true }, asked)
    end)

    it("adds nothing to a load in which each kind has succeeded", function()
      assert.equal(0, count_late(bench.valid(LOCK, OPTIONS .. "--rate 50")))
    end)

    it("gives up on a kind that never succeeds", function()
      local run = bench.run([[
        node.on("acquire", function() return nil, errors.new("precondition_failed") end)
      ]], OPTIONS .. "--rate 100")
      assert.equal(500, count_late(run))
    end)
  end)

  it("outlasts no timer once the history is refuted", function()
    local function mark_and_tick(read)
      local run = bench.run(([[local values = {}
        node.every(50, function() node.log("tick ", node.now()) end)
        node.on("write", function(msg)
          values[msg.body.key] = msg.body.value
          return { type = "write_ok" }
        end)
        node.on("cas", function(msg)
          if values[msg.body.key] ~= msg.body.from then return nil, errors.new(22) end
          values[msg.body.key] = msg.body.to
          return { type = "cas_ok" }
        end)
        node.on("read", function(msg)
          if not values[msg.body.key] then return nil, errors.new(20) end
          return { type = "read_ok", value = %s }
        end)]]):format(read), "-w lin-kv --node-count 1 --concurrency 4 --rate 30 --time-limit 4 "
        .. "--recovery 5 --outlast-timers")
      return { run.decision.mark, run.logs.n0:find("tick") ~= nil }
    end
    assert.same({ "VALID", true }, mark_and_tick("values[msg.body.key]"))
    assert.same({ "INVALID", false }, mark_and_tick("values[msg.body.key] + 100"))
  end)

  it("needs a cas that succeeds", function()
    local run = bench.run([[
      node.on("write", function() return { type = "write_ok" } end)
      node.on("read", function() return nil, errors.new("key_does_not_exist") end)
      node.on("cas", function() return nil, errors.new("precondition_failed") end)
    ]], "--node-count 1 --concurrency 4 --time-limit 4 --recovery 5")
    assert.matches("n0 is stuck: no cas succeeds", bench.verdict(run))
  end)
end)

describe("a script", function()
  -- A source of ids that refuses a request if a condition holds.
  local function ids(condition, setup)
    return ([[local calls, is_hurt, began = 0, false, 0
      node.on("ping", function() return { type = "pong" } end)
      node.on_init(function()
        began = node.now()
        node.every(0.5, function()
          is_hurt = is_hurt or not node.rpc(node.peers[1], { type = "ping" }, 0.4)
        end)
        %s
      end)
      node.on("generate", function()
        calls = calls + 1
        if %s then return nil, errors.new(11, "not now") end
        return { type = "generate_ok", id = node.id .. "-" .. node.now() .. "-" .. calls }
      end)]]):format(setup or "", condition)
  end

  local function judge(script, options)
    local run = bench.run(script, "-w unique-ids --node-count 2 --rate 10 " .. options)
    return { run.decision.mark, (run.decision.cause or {}).code }, bench.verdict(run)
  end

  local CUT = "--time-limit 8 --recovery 20 --faults partition:n0@1-3"

  it("is stuck if it fails more requests than without the fault", function()
    assert.same({ "INVALID", "stuck" }, (judge(ids("is_hurt and calls % 4 ~= 0"), CUT)))
    assert.same({ "INVALID", "stuck" }, (judge(ids("is_hurt and calls % 10 == 0"), CUT)))
    assert.same({ "VALID" }, (judge(ids("calls % 4 ~= 0"), CUT)))
  end)

  it("is only doubted for a small gap if requests fail without the fault too", function()
    assert.same({ "DOUBT", "degraded" },
      (judge(ids("calls % (is_hurt and 4 or 20) == 0"), CUT)))
  end)

  it("is doubted if it decays without the fault too, but not for a limit on the rate", function()
    local verdict, line = judge(ids("calls > 20 and calls % 4 ~= 0"), CUT)
    assert.same({ "DOUBT", "degraded" }, verdict)
    assert.matches("first failure is generate at .*not now", line)
    assert.same({ "VALID" }, (judge(ids("calls > 20",
      "node.every(1, function() calls = math.min(calls, 20) - 1 end)"), CUT)))
  end)

  it("is doubted if a small share fails for good, but not for a slow limit on the rate", function()
    local CALM = "--time-limit 20 --recovery 20"
    for _, condition in ipairs({ "calls % 3 == 0", "node.random(4) == 1" }) do
      assert.same({ "DOUBT", "degraded" }, (judge(ids("calls > 50 and " .. condition), CALM)))
    end
    local line = select(2, judge(ids("calls > 50",
      "node.every(7, function() calls = math.min(calls, 50) - 1 end)"), CALM))
    assert.not_matches("degrades", line)
  end)

  it("gets the time until its quota is renewed, unless only a fault makes it refuse", function()
    local RENEWAL = "node.every(600, function() calls, is_hurt = 0, false end)"
    for _, options in ipairs({ CUT, "--time-limit 8 --recovery 20" }) do
      local verdict, line = judge(ids("calls > 30", RENEWAL), options)
      assert.equal("DOUBT", verdict[1])
      assert.matches("without any fault, n. refuses .* after a timer of 600 s", line)
    end
    assert.same({ "INVALID", "stuck" }, (judge(ids("is_hurt", RENEWAL), CUT)))
    local verdict, line = judge(ids("calls > 30", "node.every(600, function() end)"), CUT)
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("gets stuck too", line)
  end)

  it("has no fault blamed if a late timer breaks it without faults too", function()
    local script = ids("calls < 0", "node.after(100, function() calls = -1e6 end)")
    local line = select(2, judge(script, CUT .. " --outlast-timers"))
    assert.matches("failed again within .*; the same run without faults gets stuck too", line)
  end)

  it("is doubted if only the end of a load without faults fails", function()
    local verdict, line = judge(ids("calls > 40"), "--time-limit 11")
    assert.same({ "DOUBT", "mostly fails" }, verdict)
    assert.matches("without any fault from [%d.]+ s on", line)
    assert.same({ "VALID" }, (judge(ids("calls > 20 and calls < 35"), "--time-limit 11")))
  end)

  it("must still serve after a long outage and several of its timers", function()
    local verdict, line = judge(ids("is_hurt and node.now() > began + 100",
      "node.every(40, function() end)"), "--time-limit 14 --recovery 5 --faults partition:n0@1-12")
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("failed again within 120 s$", line)
  end)

  it("outlasts long timers on request, after any fault, or says that it is too busy", function()
    local options = "--time-limit 4 --recovery 5 --faults pause:n0@1-3"
    local function renewer(seconds)
      return ids("is_hurt and node.now() > began + 400",
        ("node.every(%d, function() end)"):format(seconds))
    end
    assert.same({ "VALID" }, (judge(renewer(200), options)))
    options = options .. " --outlast-timers"
    local verdict, line = judge(renewer(200), options)
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("failed again within 600 s", line)
    local busy = bench.run(ids("false", [[node.every(3000, function() end)
      node.every(0.01, function() end)]]), "-w unique-ids --node-count 2 " .. options)
    assert.equal("VALID", busy.decision.mark)
    assert.equal("whether the nodes still work after their timer of 3000 s", busy.warnings[1].node)
  end)

  it("gets no request while the load is idle", function()
    local run = bench.run(ids("false"),
      "-w unique-ids --node-count 2 --rate 50 --time-limit 20 --idle 1-9,10-19")
    local seconds = {}
    for _, op in ipairs(run.history) do
      seconds[op.invoke_us // 1000000] = true
    end
    assert.same({ [0] = true, [9] = true, [19] = true }, seconds)
    assert.same({}, run.warnings)
  end)

  it("has its final reads repeated, unless Maelstrom could make the run", function()
    local LATE = [[local values = require("hearsay.seen").new()
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = values } end)
      node.on("value", function(msg) values:add(msg.body.value) end)
      node.on("broadcast", function(msg)
        values:add(msg.body.message)
        node.after(15, function()
          node.send(node.peers[1], { type = "value", value = msg.body.message })
        end)
        return { type = "broadcast_ok" }
      end)]]
    local options = "--node-count 2 --time-limit 2 --recovery 30 --faults "
    assert.equal("VALID", bench.run(LATE, options .. "pause:n0@0.5-1").decision.mark)
    assert.equal("INVALID", bench.run(LATE, options .. "partition:n0@0.5-1").decision.mark)
  end)
end)

describe("a short load", function()
  local READ_FIRST = [[--time-limit 3 --load '[ [1,0,"read",{"key":0}],
    [2,0,"cas",{"key":0,"from":1,"to":2}] ]']]

  it("passes on a right node, although no operation of some kind succeeds", function()
    assert.equal(0, bench.valid("challenges/lin_kv.lua", READ_FIRST).results.stats["ok-count"])
  end)

  it("passes with too little for Maelstrom's checker, and says so", function()
    local run = bench.valid("challenges/txn_6a.lua",
      "-w txn-rw-register --node-count 1 --operations 1")
    assert.matches("nothing is wrong in 1 operation", bench.verdict(run))
  end)

  it("fails on a node that never answers", function()
    local run = bench.run('for _, f in ipairs({ "read", "write", "cas" }) do\n'
      .. "node.on(f, function() end) end", READ_FIRST)
    assert.matches("^INVALID: no cas succeeded, no read succeeded", bench.verdict(run))
  end)
end)
