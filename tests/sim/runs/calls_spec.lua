-- Late replies, nodes that answer no client and ignored failures of a cas are named, as the run has
-- shown them. tests/sim/screens has the screens.

local accounts = require "sim.show.account"
local bench = dofile("tests/helpers/bench.lua")
local lists = require "sim.base.lists"
local verdicts = require "sim.show.verdict"

-- Runs a script, and returns its rows with one label as a single text, and the run.
local function said(label, script, options)
  local run = bench.run(script, "--time-limit 4 " .. options)
  return table.concat(lists.map(verdicts.of(run).rows, function(row)
    return row.label == label and row.text or nil
  end), "\n"), run
end

describe("a call that times out", function()
  local PING = 'node.on("ping", function() return { type = "pong" } end)\n'
  local CALL = 'node.rpc(node.peers[1], { type = "ping" }, %s)'

  -- The node's echoes are wrong, unless `echo` says otherwise.
  local function time_outs(statement, options, echo)
    return said("Time-outs", PING .. ([[node.on("echo", function(msg)
      %s
      return { type = "echo_ok", echo = %s }
    end)]]):format(statement, echo or '"wrong"'), "-w echo --node-count 2 " .. options)
  end

  it("is named with its line if its reply arrives later", function()
    assert.matches("^The calls at %S+:%d+ time out after 100 ms, but their replies take 200 ms%.$",
      (time_outs(CALL:format(0.1), "--latency 100")))
  end)

  it("is found behind a tail call, and in a task of its own", function()
    for _, statement in ipairs({ "do return " .. CALL:format(0.1) .. " end",
      'node.spawn(node.rpc, node.peers[1], { type = "ping" }, 0.1)' }) do
      assert.matches("^The calls at %S+:%d+ time out", (time_outs(statement, "--latency 100")))
    end
  end)

  it("is one of some calls if other replies come in time", function()
    assert.matches("^Some calls at %S+:%d+ timed out after 200 ms, before their replies came%. "
      .. "Those took %d+ to [%d,]+ ms%.$", (time_outs(CALL:format(0.2),
      "--rate 20 --latency 100 --latency-dist exponential")))
  end)

  it("shares a row with the other lines that have the same times", function()
    assert.matches("^The calls at %S+:%d+ and %S+:%d+ time out after 100 ms, but [^\n]*$",
      (time_outs(CALL:format(0.1) .. "\n" .. CALL:format(0.1), "--latency 100")))
  end)

  it("is not named if no reply arrives", function()
    assert.equal("", (time_outs(CALL:format(0.1), "--loss 100%")))
  end)

  it("is named if a fault has delayed the reply", function()
    assert.matches("^Some calls at ", (time_outs(CALL:format(0.1), "--faults pause:n1@1-3")))
  end)

  it("is not named if the reply is itself a time-out error", function()
    assert.equal("", (time_outs([[node.rpc(node.peers[1], { type = "relay" }, 0.1) end)
      node.on("relay", function(msg)
        do return node.rpc(msg.src, { type = "never" }, 0.1) end
      end)
      node.on("never", function(msg) node.sleep(100)]], "--latency 10")))
  end)

  it("is not named in a run that passes", function()
    local text, run = time_outs(CALL:format(0.1), "--latency 100", "msg.body.echo")
    assert.same({ "", "VALID", 1 }, { text, run.decision.mark, #run.late_replies })
  end)
end)

describe("a node whose handler returns nothing to clients", function()
  -- The first node answers, and the other nodes run a statement.
  local function no_reply(statement, options)
    return (said("No reply", ([[node.on("echo", function(msg)
      local reply = { type = "echo_ok", echo = msg.body.echo }
      if node.id == node.ids[1] then return reply end
      %s
    end)]]):format(statement), "-w echo --concurrency 2n " .. (options or "--node-count 2")))
  end

  it("is named with the handler, together with the nodes that do the same", function()
    assert.matches('^n1 answered none of the "echo" requests of its clients%. The handler at '
      .. "%S+:%d+ returned nothing for them%.$", no_reply(""))
    assert.matches("^n1 and n2 answered none .* of their clients", no_reply("", "--node-count 3"))
  end)

  it("is not named if it answers in another way, or only some requests", function()
    assert.equal("", no_reply("node.spawn(node.reply, msg, reply)"))
    assert.equal("", no_reply("package.loaded.has_run = package.loaded.has_run "
      .. "or node.reply(msg, reply) or true"))
  end)

  it("is not named if its replies come after the clients have given up", function()
    assert.equal("", no_reply("node.after(6, function() node.reply(msg, reply) end)",
      "--node-count 2 --time-limit 20"))
    assert.equal("", no_reply("node.sleep(6) node.reply(msg, reply)",
      "--node-count 2 --time-limit 20"))
  end)

  it("shares a row with a node that got no requests of some type", function()
    local text = said("No reply", [[for _, name in ipairs({ "read", "write", "cas" }) do
      node.on(name, function()
        if node.id == "n0" then return { type = "error", code = 11 } end
      end)
    end]], "-w lin-kv --node-count 3 --concurrency 6 --rate 30")
    assert.matches('^n1 and n2 answered none of the "cas", "read" and "write" [^\n]*$', text)
  end)

  it("is named with a count if it returns its answer to the other requests", function()
    assert.matches('^n1 did not answer 2 of the "echo" requests of its clients%.',
      no_reply([[package.loaded.count = (package.loaded.count or 0) + 1
        if package.loaded.count ~= 2 and package.loaded.count ~= 3 then return reply end]]))
  end)

  it("is not named if the handler still waits", function()
    assert.equal("", no_reply("node.sleep(100)"))
  end)

  it("is not named if a fault may have kept it from replying later", function()
    assert.equal("", no_reply([[node.spawn(function()
      if node.rpc(node.ids[1], msg.body) then node.reply(msg, reply) end end)]],
      "--node-count 2 --faults partition:n1@0-4"))
  end)
end)

describe("a cas that fails", function()
  local CAS = 'kv.lin:cas("sum", old, old + msg.body.delta, true)'

  -- Runs a counter whose reads are off by `wrong_by`.
  local function failed_cas(statement, wrong_by)
    return said("Failed cas", ([[local kv = require "hearsay.kv"
      node.on("add", function(msg)
        local old = kv.lin:read("sum", 0)
        %s
        return { type = "add_ok" }
      end)
      node.on("read", function()
        kv.lin:cas("sum", -1, -1)
        return { type = "read_ok", value = kv.lin:read("sum", 0) + %d }
      end)]]):format(statement, wrong_by or 0),
      "-w g-counter --node-count 3 --rate 100 --latency 10")
  end

  it("is named if the add is acknowledged, also for a plain call and a missing key", function()
    for _, statement in ipairs({ CAS,
      'node.rpc("lin-kv", { type = "cas", key = "sum", from = old, to = old + 1 })' }) do
      assert.matches('^%d+ "add" requests were acknowledged although their last cas, at %S+:%d+, '
        .. "had failed%. That may be intended%.$", (failed_cas(statement)))
    end
  end)

  for how, statement in pairs({
    ["retries it"] = ('while not %s do old = kv.lin:read("sum", 0) end'):format(CAS),
    ["refuses the add"] = ("local ok, err = %s if not ok then return nil, err end"):format(CAS),
    ["writes the key instead"] = ('if not %s then kv.lin:write("sum", old) end'):format(CAS),
  }) do
    it("is not named if the handler " .. how, function()
      local text, run = failed_cas(statement, -1)
      assert.same({ "", "INVALID" }, { text, run.decision.mark })
    end)
  end

  it("is not named if the handler has read nothing, as in an election", function()
    local text, run = said("Failed cas", [[local count = 0
      node.on("generate", function()
        count = count + 1
        require("hearsay.kv").lin:cas("first node", "nobody", node.id, true)
        return { type = "generate_ok", id = count }
      end)]], "-w unique-ids --node-count 2")
    assert.same({ "", "history" }, { text, run.decision.cause.code })
  end)

  it("is not named if the history is right, and the run fails for another reason", function()
    local text, run = failed_cas('kv.lin:update("sum", function(n) return n + msg.body.delta end, '
      .. '0) kv.lin:cas("sum", -1, -1) node.always(false, "no debts")')
    assert.same({ "", "broken fact" }, { text, run.decision.cause.code })
  end)

  it("follows the checker's evidence", function()
    local _, run = failed_cas(CAS)
    local account = accounts.of(run)
    assert.same({ "symptom", "note" },
      { accounts.lead(account).role, accounts.find(account, "failed cas").role })
  end)

  it("is not named in a run that passes", function()
    local text, run = failed_cas('kv.lin:update("sum", function(n) return n + msg.body.delta end, '
      .. '0) kv.lin:cas("sum", -1, -1)')
    assert.same({ "", "VALID", 1 }, { text, run.decision.mark, #run.ignored_cas })
  end)
end)
