-- A handler that never replies is named, and a handler that replies in another way is not.

local bench = dofile("tests/helpers/bench.lua")
local lists = require "sim.base.lists"
local verdicts = require "sim.show.verdict"

local ASKS = 'node.spawn(node.rpc, node.peers[1], { type = "ping" })'

-- Runs an echo server that also sends "ping" to its peer, and returns the rows of one kind.
local function rows(kind, sender, handler, options)
  local run = bench.run(([[
    node.on("ping", function(msg) %s end)
    node.on("echo", function(msg)
      %s
      return { type = "echo_ok", echo = msg.body.echo }
    end)
  ]]):format(handler, sender), "-w echo --node-count 2 --time-limit 4 " .. (options or ""))
  assert.equal("VALID", run.decision.mark)
  return lists.map(verdicts.of(run).rows, function(row)
    return row.kind == kind and row.text or nil
  end)
end

describe("a handler that returns nothing", function()
  it("is named if an RPC waits for it, and the run still passes", function()
    assert.matches('^%d+ "ping" requests arrived, and none got a reply, so %d+ RPCs timed out%. '
      .. "The handler at %S+:%d+ returned nothing each time%. That is fine if it is meant to reply "
      .. "later, as in a long poll%.$", rows("no reply", ASKS, "")[1])
  end)

  it("is not named if nobody waits", function()
    assert.same({}, rows("no reply", 'node.send(node.peers[1], { type = "ping", msg_id = 7 })', ""))
  end)

  for how, handler in pairs({
    ["with node.reply"] = 'node.reply(msg, { type = "pong" })',
    ["by hand"] = 'node.send(msg.src, { type = "pong", in_reply_to = msg.body.msg_id })',
    ["from a later task"] = 'node.spawn(function() node.sleep(1.5) '
      .. 'node.reply(msg, { type = "pong" }) end)',
    ["to one request"] = 'if msg.body.msg_id % 5 == 0 then return { type = "pong" } end',
  }) do
    it("is not named if it replies " .. how .. ", even too late", function()
      assert.same({}, rows("no reply", ASKS, handler, "--latency 700"))
    end)
  end

  it("is not named if it has not returned each time", function()
    assert.same({}, rows("no reply", ASKS, "if msg.body.msg_id % 5 ~= 0 then node.sleep(100) end"))
  end)
end)

describe("a handler that still runs at the end", function()
  local ONCE = "if node.id == 'n0' and not package.loaded.has_slept then "
    .. "package.loaded.has_slept = true %s node.sleep(100) end"

  it("is named if its client got no reply", function()
    assert.matches('^1 handler of "echo" still ran at the end, waiting at %S+:%d+%.$',
      rows("unfinished", ONCE:format(""), "")[1])
  end)

  it("is not named if it has replied", function()
    assert.same({}, rows("unfinished",
      ONCE:format('node.reply(msg, { type = "echo_ok", echo = msg.body.echo })'), ""))
  end)

  it("is not named if it serves another node", function()
    assert.equal(1, #rows("unfinished", ASKS .. " " .. ONCE:format(""), "node.sleep(100)"))
  end)
end)
