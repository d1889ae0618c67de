-- #host
local retry = require "hearsay.retry"

local function take(pauses, count)
  local list = {}
  for i = 1, count do
    list[i] = pauses:next()
  end
  return list
end

describe("retry.backoff", function()
  it("grows by its factor up to its cap, and starts again after a reset", function()
    local pauses = retry.backoff({ first = 0.5, cap = 3 })
    for _ = 1, 2 do
      assert.same({ 0.5, 1, 2, 3, 3, 3 }, take(pauses, 6))
      pauses:reset()
    end
    assert.same({ 0.1, 0.2 }, take(retry.backoff(), 2))
  end)

  it("has a cap of one second, or of its first pause, unless told otherwise", function()
    assert.equal(1, take(retry.backoff(), 50)[50])
    assert.equal(5, take(retry.backoff({ first = 5 }), 50)[50])
    assert.equal(2.0 ^ 40, take(retry.backoff({ first = 1, cap = math.huge }), 41)[41])
  end)

  it("takes off a random part of at most the jitter", function()
    local numbers = { 0, 0.5, 1 }
    local function random() return table.remove(numbers, 1) end
    local pauses = retry.backoff({ first = 1, factor = 1, jitter = 0.4, random = random })
    assert.same({ 1, 0.8, 0.6 }, take(pauses, 3))
  end)
end)

-- A clock that advances only in `sleep`, and the list of pauses.
local function world()
  local w = { time = 100, slept = {} }
  w.now = function() return w.time end
  w.sleep = function(s)
    w.slept[#w.slept + 1] = s
    w.time = w.time + s
  end
  return w
end

local function assert_error_here(fn, expected)
  local ok, message = pcall(fn)
  assert.is_false(ok)
  assert.matches("^[^:]*retry_spec.lua:%d+: ", message)
  assert.matches(expected, message, 1, true)
end

describe("retry.call", function()
  local function always() return true end

  it("returns all that the function returns, at the first success", function()
    local w = world()
    local calls = 0
    local a, b, c = retry.call(function(attempt)
      calls = calls + 1
      assert.equal(calls, attempt)
      if attempt < 3 then
        return nil, "not yet"
      end
      return 7, nil, "third"
    end, { sleep = w.sleep, retryable = always, backoff = { first = 1, cap = 10 } })
    assert.same({ 7, "third", 3 }, { a, c, calls })
    assert.is_nil(b)
    assert.same({ 1, 2 }, w.slept)
  end)

  it("takes false for a result", function()
    assert.is_false(retry.call(function() return false end, { attempts = 1 }))
  end)

  it("gives up after some attempts, five by default, without a last pause", function()
    local w = world()
    local result, err, attempts = retry.call(function(n) return nil, "no " .. n end,
      { sleep = w.sleep, retryable = always })
    assert.is_nil(result)
    assert.same({ "no 5", 5, 4 }, { err, attempts, #w.slept })
    assert.same({ "no 2", 2 }, { select(2, retry.call(function(n) return nil, "no " .. n end,
      { attempts = 2, sleep = w.sleep, retryable = always })) })
  end)

  it("gives up at an error that is not retryable", function()
    local w = world()
    local _, err, attempts = retry.call(function(n) return nil, n end,
      { sleep = w.sleep, retryable = function(e) return e < 3 end })
    assert.same({ 3, 3 }, { err, attempts })
  end)

  it("does not wait for a try after the deadline", function()
    local w = world()
    local calls = 0
    local _, err, attempts = retry.call(function()
      calls = calls + 1
      return nil, "down"
    end, { deadline = 10, now = w.now, sleep = w.sleep, retryable = always,
      backoff = { first = 4, factor = 1 } })
    assert.same({ "down", 3, 3, 108 }, { err, attempts, calls, w.time })
  end)

  it("counts the time that the function itself takes", function()
    local w = world()
    local _, _, attempts = retry.call(function()
      w.time = w.time + 3
      return nil, "slow"
    end, { deadline = 10, now = w.now, sleep = w.sleep, retryable = always,
      backoff = { first = 1, factor = 1 } })
    assert.equal(3, attempts)
  end)

  it("has no limit of attempts where there is a deadline", function()
    local w = world()
    local _, _, attempts = retry.call(function() return nil, "down" end,
      { deadline = 10, now = w.now, sleep = w.sleep, retryable = always,
      backoff = { first = 0.125, factor = 1 } })
    assert.equal(80, attempts)
  end)

  it("starts a backoff again that was used before", function()
    local w = world()
    local wait = retry.backoff({ first = 1, cap = 8 })
    take(wait, 3)
    retry.call(function() return nil, "no" end,
      { attempts = 2, sleep = w.sleep, retryable = always, backoff = wait })
    assert.same({ 1 }, w.slept)
  end)

  it("lets what the function raises pass", function()
    assert.has_error(function()
      retry.call(function() error("bug", 0) end, { attempts = 1 })
    end, "bug")
  end)

  it("must be told which errors it may retry, before it makes the first call", function()
    local calls = 0
    assert_error_here(function()
      retry.call(function() calls = calls + 1 end, { sleep = world().sleep })
    end, "retry.call: retryable must be a function, since a call that timed out may have had")
    assert.equal(0, calls)
  end)

  it("says what it expected, at the caller's line", function()
    local fn = function() return 1 end
    assert_error_here(function() retry.call(5) end, "retry.call: expected a function, got number")
    assert_error_here(function() retry.call(fn) end,
      "retry.call: sleep must be a function, got nil")
    assert_error_here(function() retry.call(fn, { deadline = 1, sleep = fn }) end,
      "retry.call: now must be a function, got nil")
    assert_error_here(function() retry.call(fn, { attempts = 0, sleep = fn }) end,
      "attempts must be a number from 1, got 0")
    assert_error_here(function() retry.call(fn, { retries = 3 }) end, "unknown option retries")
  end)
end)

describe("breaker", function()
  local w, breaker
  before_each(function()
    w = world()
    breaker = retry.breaker({ failures = 3, cooldown = 2, now = w.now })
  end)

  local function fail(n)
    for _ = 1, n do
      assert.is_true(breaker:allow())
      breaker:failure()
    end
  end

  it("opens after so many failures in a row", function()
    fail(2)
    assert.same({ "closed", true }, { breaker:state(), breaker:allow() })
    breaker:failure()
    assert.same({ "open", false }, { breaker:state(), breaker:allow() })
  end)

  it("forgets failures at a success", function()
    fail(2)
    breaker:success()
    fail(2)
    assert.equal("closed", breaker:state())
  end)

  it("lets one call through after the cool-down", function()
    fail(3)
    w.time = w.time + 1.9
    assert.is_false(breaker:allow())
    w.time = w.time + 0.1
    assert.equal("half-open", breaker:state())
    assert.is_true(breaker:allow())
    assert.same({ false, "half-open" }, { breaker:allow(), breaker:state() })
  end)

  it("closes when that call works", function()
    fail(3)
    w.time = w.time + 2
    breaker:allow()
    breaker:success()
    assert.equal("closed", breaker:state())
    fail(2)
    assert.is_true(breaker:allow())
  end)

  it("opens for another cool-down when that call fails", function()
    fail(3)
    w.time = w.time + 2
    breaker:allow()
    w.time = w.time + 1
    breaker:failure()
    assert.equal("open", breaker:state())
    w.time = w.time + 1.5
    assert.is_false(breaker:allow())
    w.time = w.time + 0.5
    assert.is_true(breaker:allow())
  end)

  it("is not prolonged by late failures of earlier calls", function()
    fail(3)
    w.time = w.time + 1
    breaker:failure()
    w.time = w.time + 1
    assert.is_true(breaker:allow())
  end)

  it("tries again when the verdict on its one call never comes", function()
    fail(3)
    w.time = w.time + 2
    assert.is_true(breaker:allow())
    w.time = w.time + 2
    assert.is_true(breaker:allow())
    assert.is_false(breaker:allow())
  end)

  it("opens at five failures and cools down for a second by default", function()
    breaker = retry.breaker({ now = w.now })
    fail(5)
    assert.is_false(breaker:allow())
    w.time = w.time + 1
    assert.is_true(breaker:allow())
  end)

  it("says what it expected, at the caller's line", function()
    assert_error_here(function() retry.breaker({}) end,
      "retry.breaker: now must be a function, got nil")
    assert_error_here(function() retry.breaker({ now = w.now, failures = 0 }) end,
      "failures must be a number from 1, got 0")
    assert_error_here(function() retry.breaker({ now = w.now, timeout = 1 }) end,
      "unknown option timeout; known are cooldown, failures, now")
  end)
end)
