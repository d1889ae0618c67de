-- Maelstrom's services: lin-kv, seq-kv, lww-kv and lin-tso.

local json = require "hearsay.json"
local randoms = require "hearsay.random"
local services = require "sim.services"
local testing = require "hearsay.testing"

local function new(name, seed)
  return services.new(name, randoms.stream(seed or 1, "service " .. name))
end

local function write(kv, src, key, value)
  assert.same({ type = "write_ok" }, kv({ type = "write", key = key, value = value }, src))
end

-- The value, or nil and the code of the error.
local function read(kv, src, key)
  local reply = kv({ type = "read", key = key }, src)
  return reply.value, reply.code
end

local function cas(kv, src, key, from, to, create)
  return kv({ type = "cas", key = key, from = from, to = to, create_if_not_exists = create },
    src).code or "ok"
end

for _, name in ipairs({ "lin-kv", "seq-kv" }) do
  describe(name, function()
    local kv
    before_each(function() kv = new(name) end)

    it("reads, writes, compares and sets", function()
      assert.same({ nil, 20 }, { read(kv, "n1", "x") })
      assert.equal(20, cas(kv, "n1", "x", 1, 2))
      assert.equal("ok", cas(kv, "n1", "x", 1, 2, true)) -- creates it, whatever it compares
      assert.equal(22, cas(kv, "n1", "x", 1, 3, true))
      assert.equal("ok", cas(kv, "n1", "x", 2, 3))
      assert.equal(3, (read(kv, "n1", "x")))
      assert.same({ type = "error", code = 22, text = "current value 3 is not 2" },
        kv({ type = "cas", key = "x", from = 2, to = 3 }, "n1"))
      assert.equal("key does not exist", kv({ type = "read", key = "y" }, "n1").text)
      assert.is_nil(kv({ type = "delete", key = "x" }, "n1"))
    end)

    it("tells keys and values apart as JSON does", function()
      local values = { 1, 1.0, "1", true, json.null, json.array(), {}, { a = { 1, 2 }, b = "x" } }
      for i, value in ipairs(values) do
        write(kv, "n1", value, i)
        write(kv, "n2", "v", value)
        for k, other in ipairs(values) do
          assert.equal(i == k and "ok" or 22, cas(kv, "n2", "v", other, value))
        end
      end
      for i, key in ipairs(values) do
        assert.equal(i, (read(kv, "n1", key)))
      end
    end)
  end)
end

describe("lin-kv", function()
  it("shows everybody what was written last", function()
    local kv = new("lin-kv")
    for i = 1, 200 do
      write(kv, "n" .. i % 3, "x", i)
      assert.equal(i, (read(kv, "n" .. i % 5, "x")))
    end
  end)
end)

describe("seq-kv", function()
  local function prepare(count, seed)
    local kv = new("seq-kv", seed)
    for i = 1, count do
      write(kv, "writer", "x", i)
    end
    return kv
  end

  it("shows others any of the last 32 states, and never goes back among them", function()
    local kv, first = prepare(31), {}
    for client = 1, 400 do
      local last = 0
      for i = 1, 8 do
        local value = read(kv, "reader" .. client, "x") or 0
        first[value] = first[value] or i == 1
        assert(value >= last)
        last = value
      end
    end
    for value = 0, 31 do
      assert.is_true(first[value], value)
    end
  end)

  it("may go back for a client that is more than 32 states behind, as Maelstrom's does", function()
    local kv, backwards = prepare(100), 0
    for client = 1, 400 do
      local last = 0
      for _ = 1, 3 do
        local value = read(kv, "reader" .. client, "x")
        assert(value >= 69 and value <= 100, value)
        backwards = backwards + (value < last and 1 or 0)
        last = value
      end
    end
    assert(backwards > 100, backwards)
  end)

  it("shows the newest state after a write that changes something, and only then", function()
    local stale = 0
    for seed = 1, 50 do
      local kv = prepare(20, seed)
      write(kv, "fence", "fence", seed)
      assert.equal(20, (read(kv, "fence", "x")))
      for i = 21, 40 do
        write(kv, "writer", "x", i)
      end
      write(kv, "reader", "fence", seed) -- it is there already
      stale = stale + (read(kv, "reader", "x") < 40 and 1 or 0)
    end
    assert(stale > 25, stale)
  end)

  it("may fail a cas in the past, but succeeds only on the newest state", function()
    local codes = {}
    for seed = 1, 100 do
      local kv = prepare(4, seed)
      codes[cas(kv, "n2", "x", 4, 9)] = true
      assert.not_equal("ok", cas(kv, "n3", "x", 2, 9))
    end
    assert.same({ [20] = true, [22] = true, ok = true }, codes)
  end)

  it("has one order of states for all keys and clients", function()
    -- Each write is unique, so a value tells in which states it was there. A client that saw state
    -- s must not see a value that was replaced before s.
    local kv, random = new("seq-kv", 4), randoms.stream(5, "clients")
    local states, newest, seen = { a = {}, b = {} }, { a = 0, b = 0 }, {}
    for i = 1, 4000 do
      local src, key = "n" .. random:upto(6), random:upto(2) == 1 and "a" or "b"
      seen[src] = seen[src] or 0
      if random:upto(4) == 1 then
        write(kv, src, key, i)
        states[key][i] = { from = i, to = math.huge }
        if newest[key] > 0 then
          states[key][newest[key]].to = i
        end
        newest[key], seen[src] = i, i
      else
        local value = read(kv, src, key)
        local period = value and states[key][value] or { from = 0, to = 4000 }
        assert(period.to > seen[src], "went back")
        seen[src] = math.max(seen[src], period.from)
      end
    end
  end)
end)

describe("lww-kv", function()
  it("has two replicas that never hear of each other", function()
    local kv, found, swapped = new("lww-kv"), 0, 0
    for _ = 1, 20 do
      assert.equal(20, cas(kv, "n1", "y", 1, 2, true)) -- it ignores create_if_not_exists
    end
    write(kv, "n1", "x", 1)
    for _ = 1, 400 do
      found = found + (read(kv, "n1", "x") and 1 or 0)
    end
    assert.near(200, found, 50)
    for _ = 1, 20 do
      write(kv, "n1", "x", 1)
    end
    for _ = 1, 20 do
      swapped = swapped + (cas(kv, "n1", "x", 1, 2) == "ok" and 1 or 0)
    end
    assert.equal(2, swapped)
  end)
end)

describe("services in a world", function()
  it("answer nodes, and their messages take time and count", function()
    local nodes = testing.start([[
      local node = require "hearsay"
      node.on("ask", function(msg)
        local reply, err = node.rpc(msg.body.service, msg.body.request, 5)
        return { type = "ask_ok", reply = reply, code = err and err.code }
      end)
    ]], { nodes = 2, latency = 100 })
    local function ask(id, service, request)
      return assert(nodes:ask(id, { type = "ask", service = service, request = request }))
    end
    local before, start = nodes.world:counts().servers.sent, nodes:now()
    assert.equal(20, ask("n0", "lin-kv", { type = "read", key = "x" }).code)
    assert.near(0.2, nodes:now() - start, 0.001)
    assert.equal(before + 2, nodes.world:counts().servers.sent)
    for ts = 0, 3 do
      assert.equal(ts, ask("n" .. ts % 2, "lin-tso", { type = "ts" }).reply.ts)
    end
  end)

  it("answer a request without msg_id with null, which a script does not see", function()
    local nodes = testing.start([[
      local node = require "hearsay"
      node.on_init(function() node.send("lin-tso", { type = "ts" }) end)
      node.on("ts_ok", function(msg) print("got", msg.body.ts, msg.body.in_reply_to) end)
    ]])
    nodes:run(1)
    assert.equal(json.null, table.remove(nodes:journal()).body.in_reply_to)
    assert.matches("got%s0%snil", nodes:log("n0"))
  end)
end)
