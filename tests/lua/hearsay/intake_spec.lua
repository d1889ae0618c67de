-- A node refuses a value that it cannot keep or spread, before it acknowledges the value.

local testing = require "hearsay.testing"

local function count_at(nodes, id)
  return #nodes:ask(id, { type = "read" }).messages
end

describe("a value near the longest message", function()
  local LINE = 4096
  local cases = { ["3c"] = { "challenges/broadcast_3c.lua" } }
  for _, policy in ipairs({ "hub", "batch", "push", "direct", "plumtree", "anti_entropy" }) do
    cases[policy] = { "challenges/broadcast_3e.lua", { policy = policy } }
  end

  for name, case in pairs(cases) do
    it("spreads, or gets error 12: " .. name, function()
      local nodes = testing.start(case[1], { nodes = 3, args = case[2], max_line = LINE })
      local accepted = 0
      for _, length in ipairs({ LINE - 600, LINE - 514, LINE - 513, LINE - 200 }) do
        local reply, err = nodes:ask("n1", { type = "broadcast", message = ("x"):rep(length) })
        assert.equal(length > LINE - 514 and 12 or nil, err and err.code)
        accepted = accepted + (reply and 1 or 0)
      end
      nodes:run(30)
      assert.same({ accepted, accepted }, { count_at(nodes, "n1"), count_at(nodes, "n2") })
    end)
  end

  it("is measured as JSON, and taken by a node without peers", function()
    local body = { type = "broadcast", message = { { ("\n"):rep(1900) } } }
    local function start(count)
      return testing.start("challenges/broadcast_3e.lua", { nodes = count, max_line = LINE })
    end
    assert.equal(12, select(2, start(2):ask("n0", body)).code)
    assert.is_table(start(1):ask("n0", body))
  end)
end)

describe("a node whose memory is full", function()
  it("still takes the values that its peers have acknowledged", function()
    local nodes = testing.start("challenges/broadcast_3e.lua", { nodes = 2, strict = true })
    nodes.world:full_memory("n1", true)
    assert.equal(11, select(2, nodes:ask("n1", { type = "broadcast", message = 1 })).code)
    assert(nodes:ask("n0", { type = "broadcast", message = 2 }))
    nodes:run(5)
    assert.same({ 2 }, nodes:ask("n1", { type = "read" }).messages)
  end)

  it("refuses a bulk of values, but not a request that adds nothing", function()
    local nodes = testing.start([[
      local node, seen = require "hearsay", require "hearsay.seen"
      local map, set = require("hearsay.crdt.map").new(), seen.new()
      local function on(kind, fn)
        node.on(kind, function(msg) fn(msg.body.value) return { type = "ok" } end)
      end
      on("put", function(value) map:put("k", value) end)
      on("renew", function(value) map:add("set", value, { ttl = 9 }) end)
      on("count", function(value) seen.new():add(value) end)
      on("import", function(value) set:merge({ value }) end)]], { strict = true })
    local function code(kind, value)
      local _, err = nodes:ask("n0", { type = kind, value = value })
      return err and err.code or "ok"
    end
    assert.same({ "ok", "ok" }, { code("put", "abc"), code("renew", 1) })
    nodes.world:full_memory("n0", true)
    assert.same({ "ok", "ok", "ok" }, { code("put", "ab"), code("renew", 1), code("count", 1) })
    assert.same({ 11, 11, 11 }, { code("put", "abc"), code("renew", 2), code("import", 1) })
  end)

  it("refuses a write to Raft, and applies those of other nodes", function()
    local nodes = testing.start("challenges/lin_kv.lua", { nodes = 3, strict = true })
    nodes:run(3)
    nodes.world:full_memory("n1", true)
    assert.equal(11, select(2, nodes:ask("n1", { type = "write", key = 1, value = 1 })).code)
    assert(nodes:ask("n0", { type = "write", key = 1, value = 2 }))
    assert.equal(2, nodes:ask("n1", { type = "read", key = 1 }).value)
  end)
end)
