--- Checks linearizability, like Knossos: each register must behave as if it had only one copy.
--
-- Keys are independent, so sim.checkers.register_search judges each of them alone. If no order of
-- the operations on a key explains them, the result names the first operation that does not fit.
-- @module sim.checkers.linearizable

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local refutations = require "sim.checkers.refutations"
local register_search = require "sim.checkers.register_search"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"
local witness_of = require "sim.checkers.register_witness"

local linearizable = {}

--- The most configurations that the search visits for one key. That takes some seconds.
linearizable.budget = 200000

local SHARP_SHARE = 10 -- a sharp search gets this part of the budget, and one for each operation
local DETAILED = 8 -- keys whose failure is described
local VALUE_FIELDS = { value = true, from = true, to = true }

-- The fields of an operation's request. The read of a single register may have none.
local function fields_of(op)
  return type(op.value) == "table" and op.value or {}
end

-- The value that a read shows, or that a change leaves in the register.
local function value_after(op)
  if op.f == "read" then
    return op.result
  end
  return fields_of(op)[op.f == "cas" and "to" or "value"]
end

-- An operation as results describe it. Times are nanoseconds.
local function describe(op)
  return {
    process = op.process, node = op.node, f = op.f, from = fields_of(op).from,
    value = value_after(op), type = op.outcome or "info", ["invoke-time"] = op.invoke_us * 1000,
    ["complete-time"] = (op.outcome == "ok" or op.outcome == "fail") and op.complete_us * 1000
      or nil,
    error = op.outcome == "fail" and op.error and op.error.name or nil,
  }
end

-- The witness has the operations that the description names as the sources of values.
local function describe_witness(ops, obstacle, is_sharp, named)
  lists.append(named, lists.map(obstacle.states, function(state) return state.op end))
  return lists.map(witness_of(ops, obstacle.op, named, is_sharp), function(op)
    local described = describe(op)
    described.index = op.invoke_index
    return described
  end)
end

local function describe_obstacle(ops, obstacle, is_sharp)
  local op, open = obstacle.op, lists.map(obstacle.open, describe)
  local states = lists.map(obstacle.states, function(state)
    return { value = state.text, ["given-by"] = state.op and describe(state.op) }
  end)
  local expected = value.text(value_after(op))
  local seen = register_search.observation(op)
  if seen then
    return { key = fields_of(op).key, op = describe(op), possible = states, open = open,
      expected = seen.to, unless = seen.unless,
      witness = describe_witness(ops, obstacle, is_sharp, {}) }
  elseif op.f == "cas" then
    expected = value.text(fields_of(op).from)
  end
  local is_given, giver, over, refused = expected == "null", nil, nil, nil
  for _, other in ipairs(ops) do
    if other.f ~= "read" and other.outcome == "fail" and other.invoke_index < op.complete_index
      and value.text(value_after(other)) == expected
      and not (refused and refused.f == "write" and other.f == "cas") then
      refused = other -- a cas fails for good reasons, so a write is the likelier one
    end
    if other.f ~= "read" and other.outcome ~= "fail" then
      local gives_it = value.text(value_after(other)) == expected
      is_given = is_given or gives_it
      if other.outcome == "ok" and other.complete_index < op.invoke_index then
        if not gives_it then
          over = other -- the last one to begin
        elseif not giver or other.complete_index > giver.complete_index then
          giver = other
        end
      end
    end
  end
  local is_clear = giver and over and giver.complete_index < over.invoke_index
  return {
    key = fields_of(op).key, op = describe(op), expected = expected, possible = states, open = open,
    ["ever-given?"] = is_given,
    ["refused-by"] = not is_given and refused and describe(refused) or nil,
    ["given-by"] = is_clear and describe(giver) or nil,
    ["overwritten-by"] = is_clear and describe(over) or nil,
    witness = describe_witness(ops, obstacle, is_sharp,
      { giver or not is_given and refused or nil, is_clear and over or nil }),
  }
end

-- A write that has ended before the history begins.
local function first_write(key, initial)
  return { process = -1, node = "the start", f = "write", value = { key = key, value = initial },
    outcome = "ok", result = true, invoke_index = -1, complete_index = 0, invoke_us = 0,
    complete_us = 0 }
end

-- The operations of each key, and the texts of the keys in the order of their first use.
local function split(history, initial)
  local by_key, keys = {}, {}
  for _, op in ipairs(history) do
    if op.f == "read" or op.f == "write" or op.f == "cas" then
      local key = value.text(fields_of(op).key)
      if not by_key[key] then
        keys[#keys + 1] = key
        by_key[key] = { initial ~= nil and first_write(fields_of(op).key, initial) or nil }
      end
      lists.add(by_key, key, op)
    end
  end
  return by_key, keys
end

-- The reads that returned null after a change of the key was acknowledged, and the first such
-- change.
local function find_null_reads(ops)
  local first, reads = nil, {}
  for _, op in ipairs(ops) do
    if op.f ~= "read" and op.outcome == "ok"
      and (not first or op.complete_index < first.complete_index) then
      first = op
    end
  end
  for _, op in ipairs(first and ops or {}) do
    if op.f == "read" and op.outcome == "ok" and value.is_null(op.result)
      and op.invoke_index > first.complete_index then
      reads[#reads + 1] = op
    end
  end
  return reads, first
end

-- Returns whether a field has several values, of which at least one repeats. An option that never
-- changes and a request number do not, so they cannot be a key.
local function looks_like_key(ops, name)
  local is_seen, distinct, total = {}, 0, 0
  for _, op in ipairs(ops) do
    if fields_of(op)[name] ~= nil then
      local text = value.text(fields_of(op)[name])
      distinct, total = distinct + (is_seen[text] and 0 or 1), total + 1
      is_seen[text] = true
    end
  end
  return distinct > 1 and distinct < total
end

-- Takes operations without a key. Returns a field that may be the key under another name.
local function misnamed_key(ops)
  local names = {}
  for _, op in ipairs(ops) do
    for name in pairs(fields_of(op)) do
      if type(name) == "string" and not VALUE_FIELDS[name] then
        names[name] = true
      end
    end
  end
  return lists.find(sorted.keys(names), function(name) return looks_like_key(ops, name) end)
end

-- Judges one key, and returns the same as register_search.run. The sharp search comes first: an
-- order that also explains the observations is an order, so a correct key needs no other search.
-- If only the sharp search fails, the fourth result is its obstacle.
local function search_key(ops, budget)
  local contradiction
  if lists.find(ops, register_search.observation) then
    local verdict, configurations, obstacle = register_search.run(ops,
      budget // SHARP_SHARE + #ops, true)
    if verdict == true then
      return true, configurations
    end
    contradiction = obstacle
  end
  local verdict, configurations, obstacle = register_search.run(ops, budget)
  return verdict, configurations, obstacle, verdict and contradiction
end

--- Judges a history.
-- @tparam {operation,...} history "read" {key}, whose result is a value; "write" {key, value};
--   "cas" {key, from, to}. Keys and values are any JSON values. A key begins as null
-- @tparam[opt] table options `search_budget`: configurations for each key, by default
--   linearizable.budget; `initial_value`: what each key begins as, in place of null
-- @treturn table the result:
--
--   - `results`: for each key its verdict, op-count, and the number of visited `configurations`
--   - `failures`: the keys that no order explains
--   - given-up: the keys for which the budget was too small
--   - worst-failures describes up to eight of the failures: `op`, the operation that does not fit;
--     `expected`, the value that it found; `possible`, the values that the register can have had,
--     and the operation that wrote each; `open`, changes that were under way or had an unknown
--     outcome; and, if it is that simple, the change that wrote the expected value (given-by) and a
--     later one (overwritten-by); `witness`, see sim.checkers.register_witness
--   - contradiction-count: keys that are no failures, but that no order explains once it must also
--     fit what failed operations and reads of null have seen. Knossos ignores these, so they change
--     no verdict
--   - contradictions describes up to eight of those keys, as worst-failures does. For an
--     observation, `expected` is "null", or `unless` is the value that a cas did not find
--   - null-read-count: reads of null after a change of the key was acknowledged; null-read, the
--     first of them. Knossos accepts them
--   - unknown-field: the operations without a key do not fit one register, and this field of
--     theirs may be the key under another name. It is only a hint, and changes no verdict
function linearizable.check(history, options)
  local budget = options and options.search_budget or linearizable.budget
  local initial = options and options.initial_value
  local by_key, keys = split(history, initial)
  local results, failures, given_up = {}, value.array({}), value.array({})
  local worst, contradictions, contradiction_count = value.array({}), value.array({}), 0
  local null_count, null_read, unknown_field = 0, nil, nil
  for _, key in ipairs(keys) do
    local ops = by_key[key]
    local name = fields_of(ops[1]).key
    local is_keyless = name == nil
    if is_keyless then -- a workload with one register; the lists below cannot hold nil
      name = json.null
    end
    local verdict, configurations, obstacle, contradiction = search_key(ops, budget)
    if contradiction then
      contradiction_count = contradiction_count + 1
      if #contradictions < DETAILED then
        table.insert(contradictions, describe_obstacle(ops, contradiction, true))
      end
    end
    if verdict == false and is_keyless then
      unknown_field = misnamed_key(ops)
    end
    results[key] = {
      ["valid?"] = verdict, ["op-count"] = #ops - (initial == nil and 0 or 1),
      configurations = configurations,
    }
    local nulls, first_change = find_null_reads(ops)
    null_count = null_count + #nulls
    null_read = null_read or nulls[1] and { key = name, op = describe(nulls[1]),
      ["given-by"] = describe(first_change) }
    if verdict == "unknown" then
      given_up[#given_up + 1] = name
    elseif not verdict then
      failures[#failures + 1] = name
      worst[#worst + 1] = #worst < DETAILED and describe_obstacle(ops, obstacle) or nil
    end
  end
  local result = {
    ["valid?"] = #failures == 0 and (not given_up[1] or "unknown"),
    ["key-count"] = #keys,
    ["search-budget"] = budget,
    results = results,
    failures = failures,
    ["given-up"] = given_up,
    ["worst-failures"] = worst,
    ["contradiction-count"] = contradiction_count,
    contradictions = contradictions,
    ["null-read-count"] = null_count,
    ["null-read"] = null_read,
    ["unknown-field"] = unknown_field,
  }
  return refutations.note(result, #failures > 0)
end

return linearizable
