-- #host
local json = require "hearsay.json"
local logs = require "hearsay.log"

local function filled(key, entries)
  local log = logs.new()
  for offset, value in pairs(entries) do
    assert.is_true(log:insert(key, offset, value))
  end
  return log
end

-- What a read returns, with the array as text.
local function reading(log, ...)
  local array, count, next_offset = log:read(...)
  return { json.encode(array), count, next_offset }
end

describe("log", function()
  it("appends at the next free offset of each key", function()
    local log = logs.new()
    assert.equal(0, log:append("a", "x"))
    assert.equal(1, log:append("a", "y"))
    assert.equal(0, log:append("b", "x"))
    assert.is_true(log:insert("a", 7, "z"))
    assert.equal(8, log:append("a", "z"))
    assert.equal(5, #log)
    assert.equal("log: 5 entries of 2 keys", tostring(log))
  end)

  it("keeps one value at an offset, in whatever order offsets come", function()
    local log = logs.new()
    assert.is_true(log:insert("a", 5, { x = 1, y = 2 }))
    assert.is_true(log:insert("a", 3, 10))
    assert.is_false(log:insert("a", 5, json.decode('{"y":2,"x":1}')))
    assert.is_false(log:insert("a", 3, 10))
    local ok, message = log:insert("a", 3, 10.0)
    assert.is_nil(ok)
    assert.equal("offset 3 of a holds another value", message)
    assert.is_nil((log:insert("a", 5, { x = 1, y = 3 })))
    assert.is_true(log:insert("b", 3, 10.0))
    assert.same({ '[[3,10],[5,{"x":1,"y":2}]]', 2, 6 }, reading(log, "a"))
  end)

  it("keeps anything that JSON can say", function()
    local values = {
      1, 1.0, "1", -0.0, true, false, json.null, "", json.array(), {}, { 1, { 2 } }, "é\0\n",
      { a = { b = json.null } }, math.maxinteger, math.mininteger, 2.0 ^ 63, json.raw("[1.50]"),
    }
    local log = logs.new()
    local texts = {}
    for i, value in ipairs(values) do
      assert.equal(i - 1, log:append("k", value))
      texts[i] = ("[%d,%s]"):format(i - 1, json.encode(value))
    end
    local expected = "[" .. table.concat(texts, ",") .. "]"
    assert.same({ expected, #values, #values }, reading(log, "k"))
    assert.same(json.decode(expected), log:entries("k"))
  end)

  it("reads from an offset, at most so many, below another", function()
    local log = filled("k", { [10] = "a", [20] = "b", [30] = "c", [40] = "d" })
    assert.same({ '[[10,"a"],[20,"b"],[30,"c"],[40,"d"]]', 4, 41 }, reading(log, "k"))
    assert.same({ '[[20,"b"],[30,"c"]]', 2, 31 }, reading(log, "k", 11, 2))
    assert.same({ '[[20,"b"],[30,"c"]]', 2, 31 }, reading(log, "k", 20, nil, 40))
    assert.same({ '[[20,"b"]]', 1, 21 }, reading(log, "k", 20, 1, 40))
    assert.same({ "[]", 0, 41 }, reading(log, "k", 41))
    assert.same({ "[]", 0, 5 }, reading(log, "k", 5, 0))
    assert.same({ "[]", 0, 5 }, reading(log, "k", 5, 9, -3))
    assert.same({ "[]", 0, 5 }, reading(log, "other", 5))
    assert.same({ { 20, "b" }, { 30, "c" } }, log:entries("k", 20, 5, 40))
    assert.is_true(json.is_array(log:entries("k", 99)))
  end)

  it("reads as many entries as fit a number of bytes, and at least one", function()
    local log = logs.new()
    for offset = 1000, 2999 do
      log:insert("k", offset, 10) -- [1000,10] and a comma
    end
    for limit, expected in pairs({ [0] = 1, [18] = 1, [19] = 2, [5119] = 512, [5128] = 512,
      [5129] = 513, [15000] = 1500, [1 << 40] = 2000 }) do
      local array, count, next_offset, bytes = log:read("k", 0, nil, nil, limit)
      assert.same({ expected, 1000 + expected, #json.encode(array) - 2 },
        { count, next_offset, bytes })
      assert.equal(expected, #log:entries("k", 0, nil, nil, limit))
    end
    assert.same({ 0, 3000, 0 }, { select(2, log:read("k", 3000, nil, nil, 0)) })
    assert.error_matches(function() log:read("k", 0, 1, nil, -1) end, "how many bytes at most")
  end)

  it("reads what stands in a body as it was when it was read", function()
    local log = filled("k", { [1] = "a" })
    local array = log:read("k")
    log:append("k", "b")
    assert.equal('{"msgs":{"k":[[1,"a"]]}}', json.encode({ msgs = { k = array } }))
    assert.equal(1, #array)
    log = nil -- luacheck: ignore
    collectgarbage()
    assert.equal('[[1,"a"]]', json.encode(array))
  end)

  it("has committed offsets that only grow", function()
    local log = logs.new()
    assert.is_nil(log:committed("k"))
    assert.equal(4, log:commit("k", 4))
    assert.equal(4, log:commit("k", 0))
    assert.equal(4, log:committed("k"))
    assert.equal(5, log:commit("k", 5))
    assert.equal(0, log:commit("other", 0))
    assert.equal(0, log:committed("other"))
    assert.is_nil(log:last("k"))
  end)

  it("refuses arguments of the wrong kind, at the caller's line", function()
    local log = filled("k", { [1] = "a" })
    local offset = "expected an offset: an integer from 0 to 2%^63 %- 2"
    for _, case in ipairs({
      { "append", 5, 1, "string expected, got number" },
      { "append", "k", print, "cannot be in a log: cannot encode a function" },
      { "append", "k", nil, "cannot be in a log: cannot encode a nil" },
      { "insert", "k", -1, offset },
      { "insert", "k", nil, offset },
      { "insert", nil, 1, "string expected" },
      { "read", "k", -1, "expected the offset to read from, an integer from 0" },
      { "read", {}, 1, "string expected, got table" },
      { "entries", "k", "0", "expected the offset to read from, an integer from 0" },
      { "commit", "k", -1, offset },
      { "commit", "k", nil, offset },
      { "commit", 1, 1, "string expected" },
      { "committed", nil, nil, "string expected" },
    }) do
      local ok, message = pcall(function()
        local result = log[case[1]](log, case[2], case[3])
        return result
      end)
      assert.is_false(ok, case[1])
      assert.matches(case[4], message)
      assert.matches("log_spec.lua:%d+: bad argument", message)
    end
    for _, case in ipairs({
      { -1, nil, "expected how many entries at most, an integer from 0" },
      { "1", nil, "expected how many entries at most, an integer from 0" },
      { 1, 1.5, "expected the offset to read up to, an integer" },
    }) do
      local ok, message = pcall(log.read, log, "k", 0, case[1], case[2])
      assert.is_false(ok)
      assert.matches(case[3], message)
    end
    assert.is_false((pcall(log.append, log, "k")))
    assert.is_false((pcall(log.insert, log, "k", 2)))
    local ok, message = pcall(log.append, {}, "k", 1)
    assert.is_false(ok)
    assert.matches("hearsay.log expected", message)
    assert.same({ '[[1,"a"]]', 1, 2 }, reading(log, "k"))
    assert.is_nil(log:committed("k"))
    assert.same({ "k" }, log:keys())
  end)

  -- Calls `use` until 300 objects are finalized, and `check` each time that some were in it.
  local function with_finalizers(finalize, use, check)
    local finalized = 0
    local meta = { __gc = function()
      finalized = finalized + 1
      finalize(finalized)
    end }
    for _ = 1, 300 do
      setmetatable({}, meta)
    end
    repeat
      local before = finalized
      use()
      if finalized > before then
        check()
      end
    until finalized == 300
  end

  it("reads right when a finalizer writes to it meanwhile", function()
    local log = logs.new()
    for i = 1, 1000 do
      log:insert("k", i * 2, i)
    end
    local array, count
    with_finalizers(function(i)
      log:insert("k", 301 + i * 2, "late " .. i)
    end, function()
      array, count = log:read("k", 300, 400)
    end, function()
      local entries = assert(json.decode(json.encode(array)))
      assert.equal(count, #entries)
      for k = 2, #entries do
        assert(entries[k - 1][1] < entries[k][1])
      end
    end)
  end)

  it("lists its keys when a finalizer adds some meanwhile", function()
    local log, keys = logs.new(), nil
    with_finalizers(function(i)
      log:append("k" .. i, i)
    end, function()
      keys = log:keys()
    end, function()
      for k = 2, #keys do
        assert(keys[k - 1] < keys[k])
      end
    end)
    assert.equal(300, #log:keys())
  end)

  it("raises when a finalizer closes it during a call", function()
    local value = { ("x"):rep(1000) }
    local calls = {
      function(log) log:append("k", value) end,
      function(log) log:insert("k", 0, value) end,
      function(log) log:keys() end,
    }
    for _, call in ipairs(calls) do
      local log = logs.new()
      for i = 1, 100 do
        log:commit(("k"):rep(100) .. i, 1)
      end
      setmetatable({}, { __gc = function() log:close() end })
      local ok, why
      repeat
        ok, why = pcall(call, log)
      until not ok
      assert.matches("the log is closed", why)
    end
  end)

  it("cannot be used any more by a finalizer that runs after its own", function()
    local message
    do
      local log = logs.new()
      setmetatable({ log }, { __gc = function(self)
        debug.getmetatable(self[1]).__gc(self[1])
        message = select(2, pcall(self[1].append, self[1], "k", 1))
      end })
    end
    collectgarbage()
    collectgarbage()
    assert.matches("the log is closed", message)
  end)
end)
