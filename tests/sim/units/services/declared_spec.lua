-- The services that a spec declares.

local errors = require "hearsay.errors"
local testing = require "hearsay.testing"
local workloads = require "sim.workloads"

local time, random = os.time, math.random -- as a user's file may keep them

-- Passes the field `request` on to the service in the field `to`, and returns the outcome.
local CALLER = [[
  local node = require "hearsay"
  node.on("call", function(msg)
    local reply, err = node.rpc(msg.body.to, msg.body.request, 1)
    return { type = "call_ok", reply = reply, code = err and err.code, text = err and err.text }
  end)
  node.on("wall", function() return { type = "wall_ok", time = node.wall_time() } end)
  node.on("tell", function() node.send("bank", { type = "pay" }) return { type = "tell_ok" } end)]]

local BANK = workloads.service("bank", { paid = { count = 0 } }, function(msg, state)
  state.paid.count = state.paid.count + 1
  msg.body.type = "changed"
  return { type = "pay_ok", count = state.paid.count, to = msg.src }
end)

local function call(nodes, to)
  return assert(nodes:ask("n0", { type = "call", to = to or "bank", request = { type = "pay" } }))
end

local function call_function(handler)
  return call(testing.start(CALLER, { services = { workloads.service("bank", {}, handler) } }))
end

describe("a declared service", function()
  it("answers with the network's latency, and records its messages", function()
    local nodes = testing.start(CALLER, { services = { BANK }, latency = 100 })
    local reply = call(nodes).reply
    assert.same({ "pay_ok", 1, "n0" }, { reply.type, reply.count, reply.to })
    assert.near(0.2, nodes:now(), 0.01)
    local request = nodes.services.bank.received[1]
    assert.same({ "n0", "pay", reply }, { request.src, request.body.type, request.reply })
    assert.near(100000, request.time_us, 5000)
    assert.equal(2, nodes.world:counts().servers.sent)
  end)

  it("has fresh state in each cluster", function()
    for _ = 1, 2 do
      assert.equal(1, call(testing.start(CALLER, { services = { BANK } })).reply.count)
    end
  end)

  it("can lose a request, or take effect and lose its reply", function()
    local nodes = testing.start(CALLER, { services = { BANK } })
    nodes:drop("n0", "bank")
    assert.same({ 0, 0 }, { call(nodes).code, nodes.services.bank.state.paid.count })
    nodes:drop("bank", "n0")
    assert.same({ 0, 1 }, { call(nodes).code, nodes.services.bank.state.paid.count })
  end)

  it("loses messages under peer-loss, unlike lin-kv", function()
    local nodes = testing.start(CALLER, { services = { BANK } })
    nodes.world:fault("peer-loss", 1)
    assert.equal(0, call(nodes).code)
    assert.equal(20, nodes:ask("n0", { type = "call", to = "lin-kv",
      request = { type = "read", key = 1 } }).code)
  end)

  it("does not answer a message without a msg_id", function()
    local nodes = testing.start(CALLER, { services = { BANK } })
    assert(nodes:ask("n0", { type = "tell" }))
    nodes:run(1)
    assert.equal(1, nodes.services.bank.state.paid.count)
    assert.equal(1, nodes.world:counts().servers.sent)
  end)

  it("reads the run's time", function()
    local nodes = testing.start(CALLER, { services = workloads.service("bank", {}, function(msg)
      return { type = "ok", time_us = msg.time_us, clock = os.clock(), time = time(),
        date = os.date("!%F %R"), given = os.time({ year = 2000, month = 1, day = 1 }) }
    end) })
    nodes:run(90)
    local wall, reply = math.floor(nodes:ask("n0", { type = "wall" }).time), call(nodes).reply
    assert.equal(nodes.services.bank.received[1].time_us, reply.time_us)
    assert.near(90, reply.clock, 0.01)
    assert.same({ wall, "2026-01-01 00:01", os.time({ year = 2000, month = 1, day = 1 }) },
      { reply.time, reply.date, reply.given })
    assert.not_equal(reply.time, os.time())
  end)

  it("draws random numbers that repeat with the seed", function()
    local dice = workloads.service("bank", {}, function()
      return { type = "ok", random = { random(), random(6), math.random(-3.0, -2), random(0),
        random(-1, math.maxinteger) } }
    end)
    local function draws(seed)
      local nodes = testing.start(CALLER, { services = dice, seed = seed })
      return { call(nodes).reply.random, call(nodes).reply.random }
    end
    local first = draws(1)
    assert.same(first, draws(1))
    assert.not_same(first, draws(2))
    assert.not_same(first[1], first[2])
    for _, drawn in ipairs(first) do
      assert.is_true(drawn[1] < 1 and drawn[2] >= 1 and drawn[2] <= 6 and drawn[5] >= -1)
      assert.is_true(drawn[3] == -3 or drawn[3] == -2)
    end
  end)

  it("returns or raises errors as a handler does", function()
    assert.equal(14, call_function(function() return nil, errors.new("abort") end).code)
    assert.equal(14, call_function(function() error(errors.new("abort")) end).code)
    local crashed = call_function(function() return nil, "no money" end)
    assert.same({ 13, "no money" }, { crashed.code, crashed.text })
    assert.equal(0, call_function(function() end).code)
  end)

  it("answers each kind of error as a handler does", function()
    for _, outcome in ipairs({ 'return nil, { code = 11, text = "busy" }', "return nil, 7",
      'error({ code = 1001, text = "mine" })', 'return nil, "bad \\255"' }) do
      local handler = ("function() %s end"):format(outcome)
      local _, expected = testing.start(('require("hearsay").on("pay", %s)'):format(handler))
        :ask("n0", { type = "pay" })
      local got = call_function(load("return " .. handler)())
      assert.same({ expected.code, expected.text }, { got.code, got.text })
    end
    local crashed = call_function(function() return nil, { why = "no", file = io.stdout } end)
    assert.equal(13, crashed.code)
    assert.matches('why = "no"', crashed.text)
  end)

  it("may be a spy", function()
    local handler = spy.new(function() return { type = "pay_ok" } end)
    assert.equal("pay_ok", call_function(handler).reply.type)
    assert.spy(handler).was.called(1)
  end)

  it("may have a long linked list as its state", function()
    local state = {}
    for _ = 1, 300000 do
      state = { next = state }
    end
    local bank = workloads.service("bank", state, function() return { type = "pay_ok" } end)
    assert.equal("pay_ok", call(testing.start(CALLER, { services = bank })).reply.type)
  end)

  it("is stopped in an endless loop, even one with a pcall #slow", function()
    local function spin() while true do os.time() end end
    local _, why = pcall(call_function, function() while true do pcall(spin) end end)
    assert.matches(("declared_spec.lua:%d: the service bank ran for .* endless loop"):format(
      debug.getinfo(spin, "S").linedefined), tostring(why))
  end)

  it("refuses a reply that no node would accept #slow", function()
    local _, why = pcall(call_function, function() return { type = ("x"):rep(65 << 20) } end)
    assert.matches("declared_spec.lua:%d+: .* at most 64 MiB", tostring(why))
  end)

  it("fails the spec if its function is wrong", function()
    for expected, handler in pairs({
      ["declared_spec.lua:%d+: attempt to index"] = function(msg) return msg.bdy.to end,
      ["bank must return a body with a type"] = function() return true end,
      ["bank returned a reply that is not JSON"] = function() return { type = "a", f = print } end,
      ['why = "no"'] = function() error({ why = "no" }) end,
      ["bank cannot wait"] = function() coroutine.yield() end,
      ["spec.lua:%d+: the service bank [%a ]+JSON: me.me.me.me.me.me..: nested"] = function()
        local reply = { type = "ok" }
        reply.me = reply
        return reply
      end,
    }) do
      assert.matches(expected, tostring(select(2, pcall(call_function, handler))))
    end
  end)

  it("needs a free name", function()
    for _, name in ipairs({ "lin-kv", "n3", "c1", "a.b", "" }) do
      local _, why = pcall(function() workloads.service(name, {}, print) end)
      assert.matches("declared_spec.lua:%d+: .* name", why)
    end
    assert.error_matches(function() workloads.service("bank", print) end, "the first state")
    for expected, options in pairs({ ["declared twice"] = { services = { BANK, BANK } },
      ["name of a node"] = { services = { BANK }, nodes = { "bank" } } }) do
      assert.matches(expected, tostring(select(2, pcall(testing.start, CALLER, options))))
    end
  end)
end)
