-- sim.run.set_replies: only the new values of a long read are decoded, and the result is the same.

local client = require "sim.run.client"
local json = require "hearsay.json"
local reads = require "sim.base.reads"
local set_replies = require "sim.run.set_replies"
local workloads = require "sim.workloads"
local worlds = require "hearsay.world"

local function numbers(count, separator)
  local list = {}
  for i = 1, count do
    list[i] = i
  end
  return table.concat(list, separator or ",")
end

local function line(list, more)
  return ('{"src":"n0","dest":"c1","body":{"type":"read_ok","in_reply_to":1,"messages":[%s]%s}}')
    :format(list, more or "")
end

describe("the replies to long reads", function()
  local replies
  before_each(function()
    replies = set_replies.new(workloads.get("broadcast"))
  end)

  -- Returns the operation that a line ends, or nil if the line is declined.
  local function read(text, node)
    local message = replies:decode(node or "n0", text, 1)
    local op = message and { node = node or "n0", result = message.body.messages }
    if op then
      replies:settle(op)
      assert.same(json.decode(text).body.messages, op.result)
    end
    return op
  end

  for _, separator in ipairs({ ",", ", " }) do
    it(("share one list at each node, if %q separates the values"):format(separator), function()
      local first = read(line(numbers(1300, separator)))
      local second = read(line(numbers(1310, separator)))
      assert.is_true(rawequal(reads.values(first), (reads.values(second))))
      assert.equal(1300, #first.result)
      assert.equal(1310, #read(line(numbers(1310, separator))).result)
      assert.equal(1250, #read(line(numbers(1250, separator)), "n1").result)
    end)
  end

  it("leave a short read its own list", function()
    assert.is_nil(read(line(numbers(reads.LONG - 1))))
    assert.truthy(read(line(numbers(reads.LONG))))
  end)

  local LONG = numbers(1300)
  for name, text in pairs({
    ["a last value with more digits"] = line(LONG .. "7"),
    ["a last value that becomes a float"] = line(LONG .. ".0"),
    ["a new float"] = line(LONG .. ",5.0"),
    ["a new string"] = line(LONG .. ',"]"'),
    ["a nested list"] = line(LONG .. ",[1]"),
    ["a shorter list"] = line(numbers(1299)),
    ["another order"] = line("0," .. LONG),
    ["a second list"] = line(LONG .. ",0", ',"messages":[]'),
    ["an unknown field"] = line(LONG .. ",0", ',"extra":1'),
    ["another type"] = line(LONG .. ",0"):gsub("read_ok", "error"),
    ["another request's id"] = line(LONG .. ",0"):gsub('to":1', 'to":2'),
  }) do
    it("are declined with " .. name, function()
      read(line(LONG))
      assert.is_nil(read(text))
      assert.equal(1301, #read(line(numbers(1301))).result)
    end)
  end

  it("go through a client's decoder, which may decline them", function()
    local world <close> = worlds.new({ seed = 1 })
    local values = json.decode("[" .. LONG .. "]")
    world:add("n0", "service", function(body, src)
      world:send("n0", src, { type = "read_ok", in_reply_to = body.msg_id, messages = values })
    end)
    local reader, lengths = client.new(world, "c1"), {}
    local decoders = { function(...) return replies:decode("n0", ...) end, function() end }
    for _, decode in ipairs(decoders) do
      reader:request("n0", { type = "read" }, 1, function(reply)
        table.insert(lengths, #reply.messages)
      end, decode)
      world:run(1)
    end
    assert.same({ 0, 1300 }, lengths)
  end)
end)
