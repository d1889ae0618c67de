-- NATS reports a key as missing also when it cannot read its files.

describe("a read from a bucket with one replica", function()
  local modules = { ["hearsay.errors"] = require "hearsay.errors", ["live.stream"] = {
    of = function() return { bucket = "demo", space = { shortage = function() end } } end,
  } }
  local env = setmetatable({ require = function(name) return modules[name] end }, { __index = _G })
  local buckets = assert(loadfile("lua/live/bucket.lua", "t", env))()

  local function read(stored, put)
    local bucket = buckets.new({ name = "demo", connection = {
      get = function() return stored, stored and 1 end,
      put = put,
      max_payload = function() return 1 << 20 end,
    } })
    bucket.info, bucket.check = { config = { num_replicas = 1 } }, function() end
    return bucket:update("lin-kv", "1", function(text) return { value = text } end)
  end

  it("does not call a key missing if the server cannot confirm it", function()
    local reply, failure = read(nil, function() return nil, "too many open files" end)
    assert.is_nil(reply)
    assert.matches("too many open files", failure.text)
  end)

  it("calls a key missing after a write, or if the store is full", function()
    assert.same({}, read(nil, function() return 1 end))
    assert.same({}, read(nil, function() return nil, "full", true end))
  end)

  it("writes nothing for a stored key", function()
    assert.same({ value = "7" }, read("7", error))
  end)
end)
