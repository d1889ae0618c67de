-- Polls are bounded by bytes over all their keys.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local LIMIT = (512 << 10) + 100 -- with the other fields of the reply

local function filled(script, sizes, count)
  local nodes, offsets = testing.start("challenges/" .. script .. ".lua"), {}
  for i, size in ipairs(sizes) do
    offsets["k" .. i] = 0
    for _ = 1, count do
      assert(nodes:ask("n0", { type = "send", key = "k" .. i, msg = ("x"):rep(size) }))
    end
  end
  return function() return assert(nodes:ask("n0", { type = "poll", offsets = offsets })) end,
    offsets
end

describe("a send", function()
  local LINE = 20000

  for _, script in ipairs({ "kafka_5a", "kafka_5c", "variants/kafka_5c_durable" }) do
    it("to " .. script .. " is refused if no poll could carry it", function()
      local nodes = testing.start("challenges/" .. script .. ".lua",
        { nodes = script == "kafka_5a" and 1 or 2, max_line = LINE })
      local function send(key, message)
        return nodes:ask("n0", { type = "send", key = key, msg = message })
      end
      local numbers = json.raw("[" .. ("1e10,"):rep(2000) .. "1]") -- a reply spells them out
      for key, message in pairs({ a = ("x"):rep(LINE - 100), b = numbers,
        [("k"):rep(LINE // 2)] = ("x"):rep(LINE // 2 - 100) }) do
        assert.equal(12, select(2, send(key, message)).code)
      end
      assert(send("a", ("x"):rep(LINE - 600)))
      nodes:run(3)
      local reply = assert(nodes:ask("n0", { type = "poll", offsets = { a = 0, b = 0 } }))
      assert.same({ 1, true }, { #reply.msgs.a, #json.encode(reply) < LINE })
      assert.is_nil(reply.msgs.b)
    end)
  end
end)

describe("a poll", function()
  for _, script in ipairs({ "kafka_5a", "kafka_5b", "kafka_5c", "variants/kafka_5c_durable" }) do
    it("of " .. script .. " shares its bytes among the keys, and skips nothing #slow", function()
      local poll, offsets = filled(script, { 72000, 72000, 10 }, 10)
      local first, counts = poll().msgs, { k1 = 0, k2 = 0, k3 = 0 }
      assert(first.k1 and first.k2 and #first.k3 == 10)
      for _ = 1, 4 do
        local reply = poll()
        assert(#json.encode(reply) <= LIMIT)
        for key, list in pairs(reply.msgs) do
          offsets[key], counts[key] = list[#list][1] + 1, counts[key] + #list
        end
      end
      assert.same({ k1 = 10, k2 = 10, k3 = 10 }, counts)
    end)
  end

  it("gives each key a turn, also if each message fills the reply", function()
    local poll, is_served = filled("kafka_5a", { 600000, 300000, 600000, 300000 }, 2), {}
    for _ = 1, 40 do
      local msgs = poll().msgs
      local key, list = next(msgs)
      assert(#list == 1 and not next(msgs, key))
      is_served[key] = true
    end
    assert.same({ k1 = true, k2 = true, k3 = true, k4 = true }, is_served)
  end)

  it("spends no bytes on keys without messages", function()
    local poll, offsets = filled("kafka_5a", { 72000 }, 10)
    for i = 1, 100 do
      offsets["idle" .. i] = 0
    end
    assert.equal(7, #poll().msgs.k1)
  end)
end)
