--- Workload lin-kv: registers that are read, written, and compared and set, as if there were one
-- copy of each.
--
-- As in Jepsen's linearizable-register test, 2n workers share a key, two at each of the n nodes.
-- The first n of all workers read. The others write or, twice as often, compare and set, with
-- values from 0 to 4. So only the first of several groups has readers.
--
-- Operations with an unknown outcome make a key hard to judge. So a group gets a new key when 20
-- processes have used the old one, which takes ten such outcomes where n is 5. Workers beyond a
-- multiple of 2n share the last key. Maelstrom refuses less than 2n workers; here they share one
-- key, and each reads half of the time.
-- @module sim.workloads.lin_kv

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local styles = require "sim.workloads.lin_kv_styles"
local value = require "sim.base.value"

local any = schema.any

local UNUSED_KEYS = 1000000000 -- no load gets that far

local lin_kv = {
  declines = { "key_does_not_exist", "precondition_failed" },
  operations = {
    read = { value = schema.object({ key = any }), reply = { value = any }, is_read = true,
      answers = { "key_does_not_exist" } },
    write = { value = schema.object({ key = any, value = any }), reply = {} },
    cas = { value = schema.object({ key = any, from = any, to = any }), reply = {},
      is_optional = true },
  },
  styles = styles,
  at_random = true,
  is_patient = true,
  check = function(...) return require("sim.checkers.linearizable").check(...) end,
  checks_probes = true,
  has_too_little = function() return false end,
}

-- A cas that must succeed. A drawn one may be refused, which a node can do without being able to
-- change anything.
function lin_kv.operations.cas.probe(_, number)
  local key = UNUSED_KEYS + number
  return { { f = "write", value = { key = key, value = 0 } },
    { f = "cas", value = { key = key, from = 0, to = 1 } } }
end

local VALUES = 5
local PROCESSES = 20 -- that use a key before its workers get a new one

function lin_kv.timeout(opts)
  return math.max(1, 10 * opts.latency / 1000)
end

function lin_kv.is_about(op, key)
  return value.key(op.value.key) == value.key(key)
end

function lin_kv.read_back(op)
  if op.f ~= "read" then
    return "read", { key = op.value.key }
  end
end

function lin_kv.generator(opts, random)
  local size = math.min(2 * #opts.nodes, opts.concurrency)
  local groups, keys, process_of = {}, 0, {} -- process_of: by worker

  -- Gives a group a new key. `processes` counts those that have used it.
  local function renew(group)
    group.key, group.processes, keys = keys, group.size, keys + 1
  end
  for i = 1, opts.concurrency // size do
    local has_rest = i == opts.concurrency // size
    groups[i] = { size = size + (has_rest and opts.concurrency % size or 0) }
    renew(groups[i])
  end

  local function key_for(worker)
    local group = groups[math.min(worker.index // size + 1, #groups)]
    local before = process_of[worker.index]
    process_of[worker.index] = worker.process.id
    if before and before ~= worker.process.id then
      group.processes = group.processes + 1
      if group.processes > PROCESSES then
        renew(group)
      end
    end
    return group.key
  end

  local function draw()
    return random:upto(VALUES) - 1
  end

  return function(worker)
    local key, is_reader = key_for(worker), worker.index < #opts.nodes
    if opts.concurrency < 2 * #opts.nodes then
      is_reader = random:upto(2) == 1
    end
    if is_reader then
      return "read", { key = key }
    elseif random:upto(3) == 1 then
      return "write", { key = key, value = draw() }
    end
    return "cas", { key = key, from = draw(), to = draw() }
  end
end

-- Reads of all keys that the history names.
local function read_all(history)
  local keys, is_known, at = {}, {}, 0
  for _, op in ipairs(history) do
    local mark = value.key(op.value.key)
    if not is_known[mark] then
      is_known[mark], keys[#keys + 1] = true, op.value.key
    end
  end
  table.sort(keys, value.before)
  return function()
    at = at + 1
    if keys[at] ~= nil then
      return "read", { key = keys[at] }
    end
  end
end

lin_kv.contents = {
  noun = "key",
  operations = read_all,
  shown = function(op) return { { op.value.key, op.result } } end,
}

-- Words -----------------------------------------------------------------------

local EXAMPLES = 3 -- keys that are explained
local OPEN = 8 -- operations under way that are named

-- "n1's write of 4 (1.100 to 1.110 s)"
-- Says when an operation ran. An operation that began and ended in the same millisecond gets a
-- single time.
local function period(op)
  local from = format.seconds(op["invoke-time"])
  local to = op["complete-time"] and format.seconds(op["complete-time"])
  if not to then
    return from .. " onwards, outcome unknown"
  end
  return from == to and "at " .. to or ("%.3f to %s"):format(op["invoke-time"] / 1e9, to)
end

local function operation(op)
  local what = ("%s of %s"):format(op.f, format.short(op.value))
  if op.f == "cas" then
    what = ("cas from %s to %s"):format(format.short(op.from), format.short(op.value))
  elseif op.error and op.f == "read" then
    what = op.f
  end
  return ("%s's %s (%s)%s"):format(op.node, what, period(op),
    op.error and ", which failed with " .. op.error or "")
end

-- The values that the key can have had: "4, from n1's write of 4 (..), or 3, from .."
local function possible(failure)
  local parts = {}
  for i, state in ipairs(failure.possible) do
    local giver = state["given-by"]
    local text = state.value == "null" and "no value" or format.cut(state.value, 40)
    parts[i] = giver and ("%s, set by %s"):format(text, operation(giver)) or text
  end
  return table.concat(parts, ", or ")
end

-- The operations of the witness that the rest of the explanation does not name.
local function unnamed(failure)
  local named = lists.map(failure.possible, function(state) return state["given-by"] end)
  for _, role in ipairs({ "op", "given-by", "overwritten-by", "refused-by" }) do
    lists.append(named, { failure[role] })
  end
  local texts = lists.append(lists.map(named, operation), lists.map(failure.open, operation, OPEN))
  return lists.filter(failure.witness, function(op)
    return not lists.contains(texts, operation(op))
  end)
end

local function explain_key(failure, page)
  local op, expected = failure.op, format.cut(failure.expected or "", 40)
  local label = failure.key == nil and "Register" or "Key " .. format.short(failure.key)
  local noun = failure.key == nil and "register" or "key"
  local claim = ("No valid order of the operations on this %s gives the result of %s."):format(noun,
    operation(op))
  if op.f == "read" and not op.error then
    local when = period(op):gsub("^%d.*", "(%0)")
    claim = ("%s read the value %s %s, but no valid order of the operations on this %s gives that "
      .. "result."):format(op.node, format.short(op.value), when, noun)
  end
  page:row(label, ("%s When the %s ended, the %s must have held %s."):format(claim, op.f, noun,
    possible(failure)), nil, failure)
  if failure["overwritten-by"] then
    page:row("", ("The value %s came from %s, but %s overwrote it."):format(expected,
      operation(failure["given-by"]), operation(failure["overwritten-by"])), nil,
      failure)
  elseif failure["refused-by"] then
    local refused = failure["refused-by"]
    -- Most cas fail for a good reason, so one that has the value may be a coincidence.
    local is_usual = refused.f == "cas"
      and (refused.error == "precondition_failed" or refused.error == "key_does_not_exist")
    page:row("", ("The only source of %s is %s.%s"):format(expected, operation(refused),
      is_usual and "" or " A definite error must mean that nothing happened; a node that is not "
        .. "sure must answer timeout or crash."), nil, failure)
  elseif failure["ever-given?"] == false then
    page:row("", ("Nobody ever set the %s to %s."):format(noun, expected), nil, failure)
  end
  if failure.open[1] then
    page:row("", ("In progress then, or with an unknown outcome: %s."):format(
      format.list(failure.open, OPEN, operation, "; ")), nil, failure)
  end
  local rest = unnamed(failure)
  if rest[1] then
    page:row("", ("Other operations that lead to this contradiction: %s."):format(
      format.list(rest, 2 * OPEN, operation, "; ")), nil, failure)
  end
end

lin_kv.words = {
  good = function(result)
    local count = 0
    for _, of_key in pairs(result.results) do
      count = count + of_key["op-count"]
    end
    return ("%s on %s, linearizable"):format(
      format.count(count, "operation"), format.count(result["key-count"], "key"))
  end,
  unknown = "not decided: there were too many possible orderings to check",
  bad = function(result, wrong)
    local is_single = result["key-count"] == 1 and value.is_null(result.failures[1])
    wrong[#wrong + 1] = (is_single and "the register is"
      or format.count(#result.failures, "key is", "keys are")) .. " not linearizable"
  end,
  explain = function(result, page)
    for i, failure in ipairs(result["worst-failures"]) do
      if i > EXAMPLES then
        page:row("", "Not linearizable either: " .. format.list(
          table.move(result.failures, i, #result.failures, 1, {})) .. ".")
        break
      end
      explain_key(failure, page)
    end
  end,
  note = function(result, page)
    local null = result["null-read"]
    if null and not page.run.results.defects then
      page:row("Read null", ("%s after a write was acknowledged, first %s of key %s, after %s. "
        .. "Knossos lets null match any value."):format(
        format.count(result["null-read-count"], "time"), operation(null.op),
        format.short(null.key), operation(null["given-by"])), "warning", null)
    end
    if result["given-up"][1] then
      page:row("Note", ("the checker gave up after %s states on key %s."):format(
        format.whole(result["search-budget"]), format.list(result["given-up"])), "remark")
    end
  end,
}

-- What an operation that no order explains has claimed.
local function claim_of(case)
  if case.unless then
    return "a cas is refused although the key has the expected value"
  end
  return case.expected == "null" and "a key that was written does not exist"
    or "an operation contradicts one that failed"
end

function lin_kv.defects(result, proof)
  local cases, count = result.contradictions, result["contradiction-count"]
  if cases[1] then
    proof:defect("observations", claim_of(cases[1])
      .. (cases[2] and (" (%s in all)"):format(format.count(count, "wrong key")) or ""))
    for i = 1, math.min(EXAMPLES, #cases) do
      explain_key(cases[i], proof)
    end
  end
end

return lin_kv
