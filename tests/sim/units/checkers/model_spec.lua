-- The check of a workload's model, beside trying all orders.

local histories = dofile("tests/sim/units/checkers/history.lua")
local checker = require "sim.checkers.model"
local randoms = require "hearsay.random"

-- A bounded counter that can also be set. A `set` may change nothing in one state and much in the
-- next, and `mine` depends on the client, so both shortcuts of the search matter.
local COUNTER = {
  init = function() return { n = 0 } end,
  step = function(state, op)
    if op.f == "get" then
      return not op.result or op.result == state.n, "it is " .. state.n
    end
    local n = op.f == "set" and op.value or op.f == "mine" and op.process or state.n + op.value
    if op.error then
      return n > 3
    end
    state.n = n
    return n <= 3
  end,
}

local function fits_some_order(n, rest)
  local first_end = math.huge
  for op in pairs(rest) do
    first_end = math.min(first_end, op.outcome ~= "info" and op.complete_index or math.huge)
  end
  for op in pairs(first_end < math.huge and rest or {}) do
    local state, others = { n = n }, {}
    local seen = op.outcome == "info" and { f = op.f, value = op.value, process = op.process } or op
    if op.invoke_index < first_end and COUNTER.step(state, seen) then
      for other in pairs(rest) do
        others[other] = other ~= op or nil
      end
      if fits_some_order(state.n, others) then
        return true
      end
    end
  end
  return first_end == math.huge
end

local function random_history(random)
  local h, open, left = histories.new(), {}, 2 + random:upto(7)
  local names = { "get", "get", "set", "add", random:upto(4) == 1 and "mine" or "add" }
  while left > 0 or open[1] do
    if left > 0 and (not open[1] or random:upto(5) > 2) then
      local f = names[random:upto(#names)]
      table.insert(open, h:invoke(0, "n" .. random:upto(3), f, f ~= "get" and random:upto(2) or 0))
      left = left - 1
    else
      local op, fate = table.remove(open, random:upto(#open)), random:upto(8)
      if fate <= 2 then
        h:info(op, 0)
      elseif fate == 3 and op.f == "add" then
        h:fail(op, 0, "precondition_failed")
      else
        h:ok(op, 0, op.f ~= "get" or random:upto(4) - 1)
      end
    end
  end
  return h.ops
end

local function compare_with_all_orders(first_seed, last_seed)
  local counts = { [true] = 0, [false] = 0 }
  for seed = first_seed, last_seed do
    local ops, all = random_history(randoms.stream(seed, "history")), {}
    for _, op in ipairs(ops) do
      all[op] = true
    end
    local expected = fits_some_order(0, all)
    assert(expected == checker.check(COUNTER, ops)["valid?"], "seed " .. seed)
    counts[expected] = counts[expected] + 1
  end
  assert.is_true(math.min(counts[true], counts[false]) > (last_seed - first_seed) / 5)
end

-- A history whose operations follow each other. Each is its name, value and result.
local function in_turn(...)
  local h = histories.new()
  for at, op in ipairs({ ... }) do
    h:ok(h:invoke(at, "n1", op[1], op[2]), at, op[3] or true)
  end
  return h
end

local function with_step(step, key)
  return { init = function() return {} end, step = step, key = key }
end

describe("the check of a model", function()
  it("agrees with trying all orders", function()
    compare_with_all_orders(1, 300)
  end)

  it("agrees with trying all orders, for many more histories #slow", function()
    compare_with_all_orders(301, 2000)
  end)

  it("agrees with trying all orders, for thousands more #full", function()
    compare_with_all_orders(2001, 8000)
  end)

  it("lets a write of the present value take effect at its very end", function()
    local h = in_turn({ "set", 1 })
    local again = h:invoke(2, "n1", "set", 1)
    h:ok(h:invoke(3, "n2", "set", 2), 4, true)
    h:ok(h:invoke(5, "n2", "get"), 6, 2)
    h:ok(again, 7, true)
    h:ok(h:invoke(8, "n2", "get"), 9, 1)
    assert.is_true(checker.check(COUNTER, h.ops)["valid?"])
  end)

  it("names the request that fits nowhere, the last changes, and the model's reason", function()
    local found = checker.check(COUNTER, in_turn({ "set", 0 }, { "set", 1 }, { "set", 2 },
      { "set", 1 }, { "get", nil, 1 }, { "add", 1 }, { "get", nil, 3 }, { "set", 0 }).ops)
    assert.equal("get got 3, which fits no order of the requests: it is 2", found.summary)
    assert.matches("model_spec.lua:13 %(return not op.result .*%) rejects this get in the state "
      .. "{n=2}. No requests overlapped", found.expected)
    assert.equal(4, #found.witness)
    assert.equal("n1 gets set 2: ok at 0.003 s", found.witness[1].text)
  end)

  it("names the key of a failure, and suspects the model only if no requests overlap", function()
    local model = with_step(function(_, op) return op.f ~= "get" end, function() return "b" end)
    for outcome, is_sequential in pairs({ ok = true, info = false }) do
      local h = histories.new()
      h[outcome](h, h:invoke(0, "n1", "set"), 1)
      h:ok(h:invoke(2, "n1", "get"), 3, 1)
      h:invoke(4, "n1", "later")
      h:invoke(4, "n1", "later")
      local expected = checker.check(model, h.ops).expected
      assert.matches('only requests with the key "b" change', expected)
      assert.equal(is_sequential, expected:find("No requests overlapped") ~= nil)
    end
  end)

  it("says that an operation had no result if `step` raises on it", function()
    local h = histories.new()
    h:info(h:invoke(0, "n1", "get"), 1)
    h:ok(h:invoke(2, "n1", "get"), 3, { n = 1 })
    assert.error_matches(function()
      checker.check(with_step(function(_, op) return op.result.n == 0 end), h.ops)
    end, "field 'result'%). This get has an unknown outcome")
  end)

  it("gives the model refusals and unknown outcomes, but no sign of unavailability", function()
    local h, seen = histories.new(), {}
    for _, name in ipairs({ "temporarily_unavailable", "timeout", "key_already_exists" }) do
      h:fail(h:invoke(0, "n1", name), 1, name)
    end
    h:fail(h:invoke(0, "n1", "own"), 1, "sold_out").error.code = 1001
    h:info(h:invoke(0, "n1", "timed out"), 1)
    h:invoke(0, "n1", "unfinished")
    h:ok(h:invoke(0, "n1", "wrong"), 1, true)
    checker.check(with_step(function(_, op)
      seen[op.f] = op.error and op.error.name or op.outcome
      return op.f ~= "wrong"
    end), h.ops)
    assert.same({ key_already_exists = "key_already_exists", own = "sold_out",
      ["timed out"] = "info", unfinished = "info", wrong = "ok" }, seen)
  end)

  it("gives each key a state of its own", function()
    local ops = in_turn({ "take", { key = 1 } }, { "take", { key = "1" } }).ops
    local function take(state)
      state.count = (state.count or 0) + 1
      return state.count == 1
    end
    assert.is_false(checker.check(with_step(take), ops)["valid?"])
    assert.is_true(checker.check(with_step(take, function(op) return op.value.key end),
      ops)["valid?"])
  end)

  it("allows a state that is not JSON, and leaves the history alone", function()
    local ops = in_turn({ "put", { count = 1 } }, { "bump" }, { "get", nil, 3 }).ops
    assert.is_true(checker.check(with_step(function(state, op)
      state[7] = state[7] or op.value
      state[true] = state[true] or state[7]
      state[7].count = state[7].count + (op.f == "get" and 0 or 1)
      return op.f ~= "get" or op.result == state[true].count
    end), ops)["valid?"])
    assert.same({ count = 1 }, ops[1].value)
  end)

  it("is undecided if the budget runs out, unless another key fails", function()
    local budget, h, open = checker.budget, histories.new(), {}
    finally(function() checker.budget = budget end)
    checker.budget = 1000
    for i = 1, 12 do
      open[i] = h:invoke(0, "n1", "append", i)
    end
    for _, op in ipairs(open) do
      h:ok(op, 1, true)
    end
    h:ok(h:invoke(2, "n1", "wrong", 1), 3, true)
    local model = with_step(function(state, op)
      table.insert(state, op.value)
      return op.f == "append"
    end, function(op) return op.value > 0 end)
    local found = checker.check(model, h.ops)
    assert.equal("unknown", found["valid?"])
    assert.matches("ran out of budget on 13 requests", found.summary)
    h:ok(h:invoke(4, "n1", "wrong", 0), 5, true)
    assert.is_false(checker.check(model, h.ops)["valid?"])
  end)

  it("names a mistake of the model, instead of blaming the nodes", function()
    for why, model in pairs({
      ["step returned nothing for get"] = with_step(function() end),
      ["step returned a table for get"] = with_step(function(state) return state end),
      ["step returned a string for get"] = with_step(function() return "it is taken" end),
      ["key returned nil for get"] = with_step(COUNTER.step, function() end),
      ["init must return a table"] = { init = function() return 0 end },
      ["state contains itself"] = with_step(function(state) state.next = state return true end),
    }) do
      assert.error_matches(function() checker.check(model, in_turn({ "get" }).ops) end, why)
    end
  end)
end)
