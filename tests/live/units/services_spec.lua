-- The services on a NATS server that answers only when the spec says so.

local json = require "hearsay.json"
local worlds = dofile("tests/live/units/world.lua")

describe("the services of live", function()
  local world, incoming, asked, replies, reconnects, turn

  before_each(function()
    world, incoming, asked, replies, reconnects = worlds.new(), {}, {}, {}, 0
    local core = world.modules["live.core"]
    core.client, core.inbox = tostring, tostring
    core.is_client, core.is_private = function() return true end, function() return false end
    core.from_base64 = tostring
    world.globals.io = { stdout = { write = function(self) return self end, flush = tostring } }
    world:put("formed", "1")

    local bucket = world:claim().bucket
    local connection = bucket.connection
    bucket.cluster.inbox_prefix = "private"
    bucket.get = function(self, name) return self.stream.values:get(name) end
    bucket.check = function() end
    world.modules["live.history"] = { new = function()
      local function no() return false end
      return { refresh = function() end, is_lost = no, is_behind = no }
    end }
    world.modules["live.values"] = nil
    bucket.stream.values = world:require("live.values").of(connection, "demo")
    world.modules["live.waiting"] = { for_bucket = function() return bucket end }

    function connection.send(_, subject, text, inbox)
      if inbox then
        table.insert(asked, { subject = subject, inbox = inbox })
      else
        replies[subject] = json.decode(text)
      end
      return true
    end
    function connection.next() return table.unpack(table.remove(incoming, 1) or {}, 1, 3) end
    function connection.wait(_, seconds) return seconds == 0 or coroutine.yield() end
    function connection.reconnects() return reconnects end
    function connection.had_no_receiver() return false end
    local resume = coroutine.wrap(function() world:require("live.services").main({}) end)
    function turn()
      resume(true)
    end
    turn()
  end)

  local function request(client, body)
    table.insert(incoming, { json.encode(body), client, "hearsay.demo.lin-kv" })
    turn()
  end

  -- Answers the requests whose subject has a word, and returns how many there were.
  local function answer(word, body)
    local waiting, count = asked, 0
    asked = {}
    for _, question in ipairs(waiting) do
      if question.subject:find(word, 1, true) then
        table.insert(incoming, { json.encode(body), nil, question.inbox })
        count = count + 1
      else
        table.insert(asked, question)
      end
    end
    turn()
    return count
  end

  local function answer_gets()
    return answer("MSG.GET", { message = { data = "7", seq = 1 } })
  end

  it("serve different keys at once, and the same key in order", function()
    answer("syncs", {})
    request("a1", { type = "write", key = "a", value = 1 })
    request("b", { type = "write", key = "b", value = 1 })
    request("a2", { type = "write", key = "a", value = 2 })
    assert.equal(2, answer_gets())
    assert.equal(2, answer("$KV", { seq = 10 }))
    assert.same({ "write_ok", "write_ok" }, { replies.a1.type, replies.b.type })
    assert.is_nil(replies.a2)
    assert.same({ 1, 1 }, { answer_gets(), answer("$KV", { seq = 11 }) })
    assert.equal("write_ok", replies.a2.type)
  end)

  it("answer a read while the check for syncs is open, and write only after it", function()
    request("write", { type = "write", key = "a", value = 1 })
    request("read", { type = "read", key = "b" })
    answer_gets()
    assert.equal(7, replies.read.value)
    assert.equal(0, answer("$KV", {}))
    answer("syncs", {})
    assert.equal(1, answer("$KV", { seq = 10 }))
  end)

  it("refuse the requests that have waited too long for their turn", function()
    for i = 1, 40 do
      request("c" .. i, { type = "read", key = i })
    end
    assert.equal(32 + 1, #asked) -- with the check for syncs
    world:pass(5)
    turn()
    assert.same({ 11, "demo: no answer in time" }, { replies.c1.code, replies.c1.text })
    assert.matches("too many requests wait", replies.c40.text)
  end)

  it("write nothing that they have read before a reconnect", function()
    answer("syncs", {})
    request("c", { type = "cas", key = "a", from = 7, to = 8 })
    reconnects = 1
    answer_gets()
    answer("syncs", {})
    assert.equal(0, answer("$KV", { seq = 10 }))
    assert.equal("error", replies.c.type)
  end)
end)
