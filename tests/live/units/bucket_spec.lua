-- NATS reports a key as missing also when it cannot read its files.

describe("a bucket", function()
  local modules = { ["hearsay.errors"] = require "hearsay.errors", ["live.stream"] = {
    of = function() return { bucket = "demo", space = { shortage = function() end } } end,
  } }
  local env = setmetatable({ require = function(name) return modules[name] end }, { __index = _G })
  local buckets = assert(loadfile("lua/live/bucket.lua", "t", env))()

  local function open(stored, put, lists)
    local bucket = buckets.new({ name = "demo",
      connection = { max_payload = function() return 1 << 20 end } })
    bucket.info = { config = { num_replicas = 1 } }
    bucket.stream.values = { get = function() return stored, stored and 1 end, put = put,
      lists = lists or function() return false end }
    return bucket
  end

  local function read(...)
    return open(...):update("lin-kv", "1", function(text) return { value = text } end)
  end

  local function write(bucket)
    return bucket:update("lin-kv", "1", function() return {}, "7" end, true)
  end

  local function listed()
    return true
  end

  it("writes nothing over a key that the server lists but cannot read", function()
    assert.matches("cannot read a key", select(2, read(nil, error, listed)).text)
    assert.matches("cannot read a key", select(2, open(nil, error, listed):read_format()))
  end)

  it("writes nothing if the server does not say whether it lists the key", function()
    assert.equal("late", select(2, read(nil, error, function() return nil, "late" end)).text)
  end)

  it("reads a key that another host has just created", function()
    local bucket = open()
    function bucket.stream.values.lists()
      bucket.stream.values.get = function() return "7", 1 end
      return true
    end
    assert.same({ "7", 1 }, { bucket:get("key") })
  end)

  it("asks the index before a blind write only if there are replicas", function()
    local bucket = open(nil, function() return 1 end, listed)
    assert.same({}, write(bucket))
    bucket.info.config.num_replicas = 3
    assert.is_nil(write(bucket))
  end)

  it("does not call a key missing if the server cannot confirm it", function()
    local reply, failure = read(nil, function() return nil, "too many open files" end)
    assert.is_nil(reply)
    assert.matches("too many open files", failure.text)
  end)

  it("calls a key missing only after a write, even if the store is full", function()
    assert.same({}, read(nil, function() return 1 end))
    assert.is_nil(read(nil, function() return nil, "full", true end))
  end)

  it("acknowledges no write to a bucket that has replaced the one which it knows", function()
    local revisions = { 41, 42, 3 }
    local bucket = open(nil, function() return table.remove(revisions, 1) end)
    assert.same({ {}, {} }, { write(bucket), (write(bucket)) })
    assert.matches("has been replaced", select(2, write(bucket)).text)
  end)

  it("logs a full store once a minute", function()
    local bucket, now, times = open("6", function() return nil, "full", true end), 0, {}
    env.os = { time = function() return now end }
    local _ <close> = setmetatable({}, { __close = function() env.os = nil end })
    bucket.say = function() table.insert(times, now) end
    for second = 0, 100 do
      now = second
      write(bucket)
    end
    assert.same({ 0, 60 }, times)
  end)

  it("writes nothing to read a stored key from one replica", function()
    assert.same({ value = "7" }, read("7", error))
  end)
end)
