-- #slow
-- The map in nodes: its messages, its disk, expiry, and the callbacks of all types.

local json = require "hearsay.json"
local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"

describe("a map in a cluster", function()
  local nodes

  local function start(options, is_durable)
    options.nodes, options.strict = options.nodes or 3, true
    options.disk, options.latency = is_durable, options.latency or 10
    nodes = limits_lab.start(limits_lab.FEW_INSTRUCTIONS, "tests/lua/fixtures/map.lua", options)
    nodes:run(2)
  end

  local function call(id, method, ...)
    return assert(nodes:ask(id, { type = "call", method = method,
      arguments = json.array({ ... }) })).result
  end

  local function look(id)
    return assert(nodes:ask(id, { type = "look" }))
  end

  local function assert_everywhere(value)
    for _, id in ipairs(nodes.ids) do
      assert.same(value, look(id).value, id)
    end
  end

  local function bytes_to(id, but)
    local bytes = 0
    for _, msg in ipairs(nodes:sent()) do
      if msg.dest == id and msg.body.type ~= but then
        bytes = bytes + #json.encode({ src = msg.src, dest = id, body = msg.body })
      end
    end
    return bytes
  end

  local function replace_disk(id)
    nodes:kill(id)
    nodes:file(id, "hearsay.store", false)
    nodes:start(id)
  end

  it("sends one change in under 300 bytes, and repairs only what is missing", function()
    start({}, true)
    nodes:ask("n0", { type = "fill", count = 3000, value = "value" })
    nodes:run(5)
    local whole = bytes_to("n1")
    call("n0", "put", "key 1500", "other")
    nodes:run(0.2)
    assert.equal("other", call("n1", "get", "key 1500"))
    assert.is_true(bytes_to("n1", "state_offer") < 300) -- offers come with or without a change

    nodes:kill("n1")
    call("n0", "remove", "key 7")
    call("n2", "put", "key 8", 8)
    nodes:run(20)
    nodes:sent()
    nodes:start("n1")
    nodes:run(3)
    assert.same({ false, 8 }, { call("n1", "has", "key 7"), call("n1", "get", "key 8") })
    assert.is_true(bytes_to("n1") < 4000)

    replace_disk("n1")
    nodes:run(5)
    assert.equal(2999, #call("n1", "keys"))
    assert.is_true(bytes_to("n1") < 1.2 * whole) -- from one peer, not from both
  end)

  it("sends a large value in short lines", function()
    start({ max_line = 1024 })
    local value = ('"é\\'):rep(2000)
    call("n0", "put", "large", value)
    nodes:run(10)
    assert_everywhere({ large = value })
  end)

  it("keeps acknowledged changes through cuts and power failures, and converges", function()
    for seed = 1, 3 do
      start({ seed = seed, latency_dist = "exponential", latency = 40 }, true)
      local random, expected = randoms.stream(seed, "faults"), { sum = 0 }
      for step = 1, 60 do
        local id, choice = nodes.ids[random:upto(3)], random:upto(10)
        local key = id .. " " .. random:upto(3)
        if choice == 1 then
          nodes:restart(random:upto(2) == 1 and id or nodes.ids)
        elseif choice == 2 then
          nodes:isolate(id)
        elseif choice == 3 then
          nodes:heal()
        elseif choice == 4 then
          call(id, "remove", key)
          expected[key] = nil
        else
          call(id, "put", key, step)
          call(id, "increment", "sum", step)
          expected[key], expected.sum = step, expected.sum + step
        end
        nodes:run(random:unit() / 2)
      end
      nodes:heal()
      nodes:run(10)
      assert_everywhere(expected)
    end
  end)

  it("invariant 1: never makes half a change when memory runs out, and goes on", function()
    for seed = 1, 6 do
      start({ seed = seed }, seed % 2 == 0)
      nodes.is_strict = false
      nodes:ask("n1", { type = "listen" })
      call("n0", "put", "k", 0)
      call("n0", "increment", "sum", 1000)
      for _, id in ipairs(nodes.ids) do
        nodes.world:low_memory(id, 40)
      end
      for step = 1, 150 do
        local arguments = ({ { "put", "k", step }, { "increment", "sum" },
          { "add", "set", step % 3 }, { "discard", "set", step % 3 } })[step % 4 + 1]
        nodes:tell(nodes.ids[step % 3 + 1], { type = "call", method = table.remove(arguments, 1),
          arguments = arguments })
        nodes:run(0.03)
      end
      for _, id in ipairs(nodes.ids) do
        nodes.world:low_memory(id, 0)
      end
      call("n2", "put", "last", 1)
      nodes:run(10)
      local value, events = look("n0").value, look("n1").events
      assert_everywhere(value)
      assert.is_true(value.k ~= nil and value.sum >= 1000 and value.last == 1, "seed " .. seed)
      assert.matches("last=1", table.concat(events, " "))
    end
  end)

  it("invariant 2: sends nothing that is not on disk", function()
    start({ sync_time = 1500 }, true)
    nodes:run(10)
    nodes:tell("n0", { type = "call", method = "put", arguments = { "k", 1 } })
    nodes:run(1.2)
    assert.same({}, look("n1").value)
    nodes:run(4)
    assert_everywhere({ k = 1 })
  end)

  it("invariant 10: keeps its disk in proportion to the live entries", function()
    start({ nodes = 1 }, true)
    for round = 1, 250 do
      nodes:ask("n0", { type = "fill", count = 20, value = ("x"):rep(1000) .. round })
    end
    nodes:run(5)
    assert.is_true(#nodes:file("n0", "hearsay.store") < 2000000) -- of 5 MB of values
    nodes:restart("n0")
    assert.equal(("x"):rep(1000) .. 250, call("n0", "get", "key 20"))
  end)

  it("forgets ended lives, also on disk, and repairs a node from an older backup", function()
    start({}, true)
    call("n1", "put", "removed", 1)
    nodes:run(2)
    local backup = nodes:file("n2", "hearsay.store")
    for life = 1, 10 do
      call("n0", "remove", "removed")
      call("n0", "put", "k", life)
      nodes:restart("n0")
    end
    call("n1", "put", "k", "last")
    nodes:run(3)
    call("n1", "put", "k", "last")
    nodes:run(70)
    nodes:restart("n0")
    for _, id in ipairs(nodes.ids) do
      assert.matches('^{"n1@%x+":%d+}$', json.encode(look(id).lives))
    end
    nodes:kill("n2")
    nodes:file("n2", "hearsay.store", backup)
    nodes:start("n2")
    nodes:run(15)
    assert_everywhere({ k = "last" })
  end)

  it("expires an entry everywhere unless it is renewed, whatever the wall clocks say", function()
    start({})
    nodes.world:skew("n1", 3600)
    nodes.world:skew("n2", -3600)
    nodes:ask("n1", { type = "listen" })
    call("n0", "put", "k", 1, { ttl = 2 })
    for _ = 1, 5 do
      nodes:run(1)
      assert_everywhere({ k = 1 })
      assert.is_true(call("n0", "renew", "k", 2))
    end
    nodes:run(2.2)
    assert.same({ "k=1", "k=nil" }, look("n1").events)
    assert_everywhere({})
  end)

  for name, fault in pairs({
    partition = { function() nodes:isolate("n1") end, function() nodes:heal() end },
    pause = { function() nodes:pause("n1") end, function() nodes:resume("n1") end },
  }) do
    it("does not show an entry that has expired during a " .. name, function()
      start({})
      nodes:ask("n1", { type = "listen" })
      fault[1]()
      call("n0", "put", "short", 1, { ttl = 2 })
      call("n0", "put", "long", 1, { ttl = 60 })
      nodes:run(8)
      fault[2]()
      nodes:run(5)
      assert.same({ "long=1" }, look("n1").events)
    end)
  end

  it("counts the time for which it was down, and keeps an expiry if the clock goes back", function()
    start({ nodes = 1 }, true)
    for ttl = 2, 10, 4 do
      call("n0", "put", "k" .. ttl, 1, { ttl = ttl })
    end
    nodes:run(3)
    nodes.world:skew("n0", -3600)
    nodes:restart("n0")
    assert_everywhere({ k6 = 1, k10 = 1 })
    nodes:kill("n0")
    nodes.world:skew("n0", 0)
    nodes:run(4)
    nodes:start("n0")
    assert_everywhere({ k10 = 1 })
  end)

  local function overwrite_often(id) -- so that its next delta must be full
    for value = 1, 300 do
      call(id, "put", "other", value)
    end
  end

  it("invariant 1: holds a change until those that its writer had seen are there #slow", function()
    start({ nodes = 6 })
    nodes:cut({ "n1", "n2", "n3" }, { "n5" })
    nodes:ask("n5", { type = "listen" })
    for _, id in ipairs({ "n1", "n2", "n3" }) do
      call(id, "put", id, 1)
    end
    nodes:run(0.2)
    call("n0", "put", "effect", #call("n0", "keys"))
    for _ = 1, 20 do
      nodes:run(0.05)
      local value = look("n5").value
      assert.is_true(not value.effect or #call("n5", "keys") == 4)
    end
    assert.equal(3, call("n5", "get", "effect"))
  end)

  it("gets small changes past a held one while a long pull runs #slow", function()
    start({ nodes = 6 })
    nodes.world:uplink("n0", 0, 250000, 0)
    nodes:ask("n0", { type = "fill", count = 300, value = ("x"):rep(5000) })
    nodes:run(2)
    nodes:cut("n1", "n5")
    for _, id in ipairs({ "n1", "n2", "n3" }) do
      call(id, "put", id, 1)
    end
    nodes:run(0.2)
    call("n4", "put", "n4", 1)
    nodes:run(1)
    assert.same({ "n1", "n2", "n3", "n4" }, call("n5", "keys"))
  end)

  it("invariant 3: does not pass on an expiry of a fast clock #slow", function()
    start({})
    nodes.world:drift("n2", 1.5)
    call("n0", "put", "k", 1, { ttl = 60 })
    nodes:run(45)
    assert.is_false(call("n2", "has", "k"))
    nodes:isolate("n2")
    overwrite_often("n2")
    nodes:heal()
    nodes:run(5)
    assert.same({ k = 1, other = 300 }, look("n0").value)
  end)

  for _, count in ipairs({ 2, 3 }) do
    it(("invariant 4: gets its entries back after a wrong start among %d #slow"):format(count),
      function()
        start({ nodes = count }, true)
        call("n0", "put", "k", 1, { ttl = 40 })
        call("n0", "put", "removed", 1, { ttl = 40 })
        nodes:run(2)
        nodes:isolate("n1")
        call("n1", "put", "unsent", 1, { ttl = 40 })
        call("n0", "remove", "removed")
        nodes.world:skew("n1", 7200)
        nodes:restart("n1")
        assert.same({}, look("n1").value)
        overwrite_often("n1")
        nodes:heal()
        nodes:run(5)
        assert_everywhere({ k = 1, unsent = 1, other = 300 })
        nodes.world:skew("n1", 0)
        nodes:restart("n1")
        nodes:run(5)
        assert_everywhere({ k = 1, unsent = 1, other = 300 })
        nodes:run(40)
        assert_everywhere({ other = 300 })
      end)
  end

  it("invariant 4: drops what has expired while it was down, on a clock that is behind", function()
    start({}, true)
    call("n0", "put", "k", 1, { ttl = 70 })
    nodes:run(1)
    nodes:kill(nodes.ids)
    nodes:run(80)
    nodes.world:skew("n1", -7200)
    nodes:start(nodes.ids)
    nodes:run(2)
    assert_everywhere({})
  end)

  it("invariant 4: drops it too if the node that outvotes that clock starts late", function()
    start({}, true)
    call("n0", "put", "k", 1, { ttl = 70 })
    nodes:run(1)
    nodes:kill(nodes.ids)
    nodes:run(80)
    nodes.world:skew("n1", -7200)
    nodes:start({ "n0", "n1" })
    nodes:run(5)
    nodes:start("n2")
    nodes:run(3)
    assert_everywhere({})
  end)

  it("invariant 5: does not get an expired write back from a slow clock #slow", function()
    start({})
    nodes.world:drift("n2", 0.2)
    nodes:ask("n1", { type = "listen" })
    call("n0", "put", "k", 1, { ttl = 30 })
    nodes:run(1)
    nodes:restart("n0")
    nodes:run(160)
    assert.same({ "k=1", "k=nil" }, look("n1").events)
  end)

  for _, options in ipairs({ {}, { ttl = 86400 } }) do
    it(("invariant 6: repairs an old copy under load, with the ttl %s #slow"):format(options.ttl),
      function()
        start({}, true)
        call("n0", "put", "stays", 1)
        call("n0", "put", "removed", 1, options)
        nodes:run(1)
        local copy = nodes:file("n2", "hearsay.store")
        call("n1", "remove", "removed")
        call("n2", "put", "later", 1)
        nodes:restart("n1")
        nodes:run(70)
        nodes:kill("n2")
        nodes:file("n2", "hearsay.store", copy)
        nodes:start("n2")
        for step = 1, 80 do
          call(nodes.ids[step % 3 + 1], "increment", "load")
          nodes:run(0.025)
        end
        assert.same({ "later", "load", "stays" }, call("n2", "keys"))
        assert.matches('"map" in hearsay.store is an old copy', nodes:log("n2"))
        assert.equal("", nodes:log("n1"))
        nodes:restart("n2")
        assert.same({ "later", "load", "stays" }, call("n2", "keys"))
      end)
  end

  it("invariant 7: keeps an ended life that has entries", function()
    start({})
    call("n0", "put", "k", 1)
    nodes:run(1)
    nodes:restart("n0")
    nodes:run(70)
    nodes:restart("n1")
    nodes:run(3)
    assert_everywhere({ k = 1 })
  end)

  it("invariant 7: keeps the removals of an ended life for a node that is away", function()
    start({})
    call("n0", "put", "k", 1)
    nodes:run(1)
    nodes:isolate("n2")
    call("n0", "remove", "k")
    nodes:run(1)
    nodes:restart("n0")
    nodes:run(70)
    nodes:heal()
    nodes:run(7)
    assert_everywhere({})
  end)

  it("invariant 8: stores, loads and sends more than one text can hold #slow", function()
    nodes = limits_lab.start({ "--max-instructions", "20000", "--max-line", "100000" },
      "tests/lua/fixtures/map.lua", { nodes = 2, disk = true, strict = true })
    for round = 1, 3 do
      assert(nodes:ask("n0", { type = "fill", count = 3000, value = ("x"):rep(100) .. round }))
      nodes:run(1)
    end
    nodes:restart("n0")
    assert.equal(3000, #call("n0", "keys"))
    replace_disk("n1")
    nodes:run(5)
    nodes:restart("n1")
    assert.equal(3000, #call("n1", "keys"))
    assert.equal(("x"):rep(100) .. 3, call("n1", "get", "key 3000"))
  end)

  it("invariant 9: sends a peer as much for a change on 25 nodes as on 3 #slow", function()
    local function cost(count)
      start({ nodes = count })
      nodes:sent()
      for round = 1, 6 do
        for _, id in ipairs(nodes.ids) do
          call(id, "put", id .. round, "value")
          nodes:run(1 / count)
        end
      end
      local bytes = bytes_to("n1")
      nodes:run(0.3)
      assert.equal(6 * count, #call("n1", "keys"))
      return bytes / (count - 1)
    end
    assert.is_true(cost(25) < 1.2 * cost(3))
  end)

  it("agrees on one of two concurrent kinds, and says so", function()
    start({})
    nodes:isolate("n0")
    call("n0", "put", "k", "value")
    call("n1", "increment", "k", 5)
    nodes:heal()
    nodes:run(5)
    assert_everywhere({ k = 5 })
    assert.matches('different kinds to the key "k".*now a counter', nodes:log("n0"))
    local _, err = nodes:ask("n0", { type = "call", method = "put", arguments = { "k", 1 } })
    assert.equal("precondition_failed", err.name)
  end)
end)

describe("on_change", function()
  local LISTENER = [[
    local json = require "hearsay.json"
    local node = require "hearsay"
    local crdt, share = require "hearsay.crdt", require("hearsay.crdt.gossip").start
    local object = %s
    if %s then share(object, { window = 0.1 }) end
    local calls = json.array()
    object:on_change(function(...)
      local got = table.pack(...)
      for i = 1, got.n do
        if got[i] == nil then got[i] = json.null end
      end
      table.insert(calls, json.encode({ table.unpack(got) }))
      node.sleep(%s)
      error("a mistake in the callback")
    end)
    node.on("change", function(msg)
      local v = msg.body.value
      %s
      return { type = "ok" }
    end)
    node.on("calls", function() return { type = "ok", calls = calls } end)
  ]]

  local function calls_after(object, wait, change, values)
    local nodes = testing.start(LISTENER:format(object, not object:find("gossip"), wait, change),
      { nodes = 2, strict = false })
    for _, value in ipairs(values) do
      assert(nodes:ask("n0", { type = "change", value = value }))
      nodes:run(1)
    end
    nodes:run(10)
    assert.matches("a mistake in the callback", nodes:log("n1"))
    return nodes:ask("n0", { type = "calls" }).calls, nodes:ask("n1", { type = "calls" }).calls
  end

  for _, case in ipairs({
    { "crdt.g_counter.new()", "object:add(v)", { 1, 0, 2 }, "[1,0] [3,1]" },
    { "crdt.pn_counter.new()", "object:add(v)", { 1, 0, -2 }, "[1,0] [-1,1]" },
    { "crdt.lww_register.new()", "object:set(v)", { 1, 1, false }, "[1,null] [false,1]" },
    { "crdt.g_set.new()", "object:add(v)", { 1, 1, false }, "[1] [false]" },
    { "crdt.or_set.new()", "if v > 0 then object:add(v) else object:remove(-v) end",
      { 1, 1, -2, -1 }, "[1,true] [1,false]" },
    { "crdt.map.new()", 'object:put("k", v)', { 1, 1, 2 }, '["k",1,null] ["k",2,1]' },
    { "crdt.map.new()", 'if v > 0 then object:add("k", v) else object:remove("k") end',
      { 1, 1, 2, 0 }, '["k",1,null] ["k",2,null] ["k",null,1] ["k",null,2]' },
    { 'require("hearsay.gossip").start({ policy = "hub" })', "object:add(v)", { 1, 1, 2 },
      "[1] [2]" },
    { 'require("hearsay.gossip").start({ policy = "push", durable = true })', "object:add(v)",
      { 1, 1, 2 }, "[1] [2]" },
  }) do
    it(case[1] .. " reports each change once, although the callback waits and fails", function()
      local here, there = calls_after(case[1], 2.5, case[2], case[3])
      assert.same({ case[4], case[4] }, { table.concat(here, " "), table.concat(there, " ") })
    end)
  end

  it("joins the changes of a key once too many wait", function()
    local calls = calls_after("crdt.g_counter.new()", 0, "for _ = 1, v do object:add(1) end",
      { 5000 })
    assert.same({ 1001, "[5000,1000]" }, { #calls, calls[#calls] })
    calls = calls_after("crdt.map.new()", 0,
      'for i = 1, v do object:put("k", ("x"):rep(100000) .. i) end', { 50 })
    assert.equal(11, #calls)
    assert.matches('x50","x+10"%]$', calls[11]:sub(100000))
  end)

  it("does not disturb a policy that has an optional field of this name", function()
    local nodes = testing.start([[
      local spread = require("hearsay.gossip").start({ policy = { start = function()
        return { values = require("hearsay.seen").new(), add = function(self, value)
          if self.on_change then self.on_change(value) end
          return self.values:add(value)
        end }
      end } })
      require("hearsay").on("add", function() return { type = "ok", is_new = spread:add(1) } end)
    ]], { strict = false })
    assert.is_true(nodes:ask("n0", { type = "add" }).is_new)
  end)

  it("runs at once in plain Lua", function()
    local set, got = require("hearsay.crdt.g_set").new(), {}
    set:on_change(function(element) table.insert(got, element) end)
    set:add(1)
    set:merge(json.array({ 1, 2 }))
    assert.same({ 1, 2 }, got)
    assert.error_matches(function() set:on_change(1) end, "on_change: expected a function")
  end)
end)
