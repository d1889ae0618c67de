--- Sets: nodes are given elements, and each node shows all of them in the end. The workloads
-- broadcast and g-set differ in the messages.
-- @module sim.workloads.set

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local reads = require "sim.base.reads"
local value = require "sim.base.value"
local workloads = require "sim.workloads"

local set = {}

local LISTED = 60 -- lost values that are named
local INVENTED = 8 -- values that nobody sent, and that are named
local DECK = 50 -- operations, of which half are reads

-- The first value under --payload. A message weighs by the values in it, so they must not look
-- like its counters.
local FIRST_HEAVY = 1000000

local function generator(add)
  return function(opts, random)
    local cards = {}
    for i = 1, DECK do
      cards[i] = i % 2 == 0 and "read" or add
    end
    local deal, next_value = workloads.deck(cards, random), opts.payload and FIRST_HEAVY or 0
    return function()
      if deal() == add then
        next_value = next_value + 1
        return add, next_value - 1
      end
      return "read"
    end, reads.keeper()
  end
end

--- What reads showed of a lost value after it was known. It is known when an operation ends, and a
-- read counts from when it begins. So the last read that shows it may begin before it is known.
---@param lost table an entry of worst-lost
---@return string
local function describe_seen(lost)
  local seen = lost["last-present"]
  if not seen then
    return "no read ever showed it"
  elseif seen.index < lost.known.index then
    return "no read that began later showed it"
  end
  return seen.node .. " still showed it at " .. format.seconds(seen.time)
end

-- "value 7: n1 acknowledged it at 1.000 s; no read ever showed it; the read at n2 .. misses it."
local function describe_lost(lost, page)
  local known, missed = lost.known, lost["last-absent"]
  local cause = page.why_lost and (page.why_lost(lost))
  return ("value %s: %s %s it at %s; %s; the read at %s that began at %s misses it%s."):format(
    format.short(lost.element), known.node, known.f == "read" and "showed" or "acknowledged",
    format.seconds(known.time), describe_seen(lost),
    missed.node, format.seconds(missed.time), cause and "; " .. cause or "")
end

-- Adds a row if the gossip policy says that it loses values by design.
local function add_caveat(page)
  local policy = page.run and page.run.spread and page.run.spread.policy
  if policy and policy.caveat then
    page:row("Policy", format.clean(policy.caveat) .. ".")
  end
end

local words = {
  good = function(result)
    local text = format.count(result["stable-count"], "value")
      .. " reached every reader: none lost, none twice"
    local unread = result["never-read-count"]
    return unread == 0 and text or text .. "; " .. format.whole(unread) .. " not read by anybody"
  end,
  unknown = "cannot judge: no value was read in the end",
  bad = function(result, wrong)
    wrong[#wrong + 1] = format.count(result["lost-count"], "value") .. " lost"
  end,
  explain = function(result, page)
    local label = page.is_late and "Missing" or "Lost"
    local shown = examples(page, label, result["worst-lost"], function(lost)
      return describe_lost(lost, page)
    end)
    if result["lost-count"] > shown then
      page:row("", "All of them: " .. format.list(result.lost, LISTED)
        .. (#result.lost > LISTED and "" or "."))
    end
    add_caveat(page)
  end,
}

local function prove_lacking(result, proof)
  local lacking = proof.details.lacking
  local first = lacking[1]
  if not first or result["lost-count"] > 0 then
    return
  end
  local total = format.count(result["stable-count"], "value")
  local others = lacking[2] and (", and %s some"):format(
    format.count(#lacking - 1, "more node lacks", "more nodes lack"))
  -- Had that read come last, the values would count as lost. So it breaks the same rule.
  proof:defect("workload", ("%s lacks %s of %s in the end%s"):format(first["last-absent"].node,
    format.whole(first.count), total, others or ""))
  examples(proof, "Final read", lacking, function(case)
    local known, read = case.known, case["last-absent"]
    local cause = proof.why_lost(case)
    return ("%s at %s lacks %s %s, which %s %s at %s%s."):format(read.node,
      format.seconds(read.time),
      case.count == 1 and "value" or format.whole(case.count) .. " values, such as",
      format.short(case.element),
      known.node, known.f == "read" and "showed" or "acknowledged", format.seconds(known.time),
      cause and "; " .. cause or "")
  end)
  add_caveat(proof)
end

local function defects(result, proof)
  prove_lacking(result, proof)
  if result["duplicated-count"] > 0 then
    proof:defect("values twice",
      format.count(result["duplicated-count"], "value appears", "values appear")
      .. " more than once in one read")
    examples(proof, "Duplicate", result["worst-duplicated"], function(twice)
      return ("value %s appears %d times in the read at %s at %s."):format(
        format.short(twice.element), twice.count, twice.read.node, format.seconds(twice.read.time))
    end)
  end
  if result["unexpected-count"] > 0 then
    proof:defect("invented values",
      format.count(result["unexpected-count"], "value was", "values were")
      .. " read that nobody sent")
    proof:row("Sent by no client", format.list(result.unexpected, INVENTED))
  end
  local refused = proof.details.refused
  if refused[1] then
    proof:defect("refused values", format.count(#refused, "value was", "values were")
      .. " read despite a definite error")
    examples(proof, "Refused", refused, function(case)
      return ("value %s: %s answered %s at %s, which means that it did not happen; %s shows it at "
        .. "%s."):format(format.short(case.element), case.writer.node, case.error,
        format.seconds(case.writer.time), case.reader.node, format.seconds(case.reader.time))
    end)
  end
end

-- The keys of the elements that a read shows.
local function keys_of(read)
  local has, values, count = {}, reads.values(read)
  for i = 1, count do
    has[value.key(values[i])] = true
  end
  return has
end

-- Whether the last reads lack an element that was acknowledged, or that an earlier read has shown.
local function is_behind(history)
  local result, details = require("sim.checkers.set_full").check(history)
  return result["lost-count"] > 0 or details.lacking[1] ~= nil
end

local function shows(element, _, result)
  return keys_of({ result = result })[value.key(element)] == true
end

--- Makes a workload. `add` names the operation that adds, `noun` is the word for an element, and
-- `operations` defines that operation and `read`.
function set.new(add, noun, operations)
  return {
    operations = operations,
    spreads = add,
    generator = generator(add),
    final = workloads.once("read"),
    is_behind = is_behind,
    checks_probes = true,
    new_work = { f = add, shows = shows },
    contents = workloads.one_read(noun),
    check = function(...) return require("sim.checkers.set_full").check(...) end,
    defects = defects,
    words = words,
  }
end

return set
