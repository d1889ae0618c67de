--- Sets: nodes are given elements, and each node shows all of them in the end. The workloads
-- broadcast and g-set differ in the messages.
-- @module sim.workloads.set

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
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

-- Adds a row if the gossip policy says that it loses values by design.
local function add_caveat(page)
  local policy = page.run and page.run.spread and page.run.spread.policy
  if policy and policy.caveat then
    page:row("Policy", format.clean(policy.caveat) .. ".")
  end
end

--- The words that follow the count of lost values, if final reads lack further values. Jepsen
-- counts a value as lost only if the very last read lacks it.
function set.also_missed(result)
  local lost, missed = result["lost-count"], result["missed-count"]
  return missed and (" (%s of %s miss some node)"):format(format.whole(lost + missed),
    format.whole(lost + result["stable-count"])) or ""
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
      return page.why_lost(lost, page.is_late) .. "."
    end)
    if result["lost-count"] > shown then
      page:row("", "All of them: " .. format.list(result.lost, LISTED)
        .. (#result.lost > LISTED and "" or "."))
    end
    if result["missed-count"] and not page.is_late then
      page:row("", ("The final reads at some nodes lack %s more."):format(
        format.whole(result["missed-count"])))
    end
    add_caveat(page)
  end,
}

-- Says which values the final read of one node lacks.
---@param case table an entry of `lacking`, see sim.checkers.set_full
---@param total integer the number of values that the node should have
---@return string
local function describe_lack(case, total)
  local node = case["last-absent"].node
  if case.count == 1 then
    return ("the final read at %s lacks value %s"):format(node, format.short(case.element))
  end
  return ("%s lacks %s of %s in the end"):format(node, format.whole(case.count),
    format.count(total, "value"))
end

local function prove_lacking(result, proof)
  local lacking = proof.details.lacking
  local first = lacking[1]
  if not first or result["lost-count"] > 0 then
    return
  end
  local others = lacking[2] and (", and %s some"):format(
    format.count(#lacking - 1, "more node lacks", "more nodes lack"))
  -- Had that read come last, the values would count as lost. So it breaks the same rule.
  proof:defect("workload", describe_lack(first, result["stable-count"]) .. (others or ""))
  examples(proof, "Final read", lacking, function(case) return proof.why_lost(case) .. "." end)
  add_caveat(proof)
end

-- Clients add only numbers, so a list among the values is almost always a list of such values.
local function describe_invented(values)
  local nested = lists.filter(values, json.is_array)
  if not nested[1] then
    return format.list(values, INVENTED)
  end
  local texts = lists.map(nested, format.short)
  table.sort(texts, function(a, b) return #a < #b or #a == #b and a < b end)
  local example = lists.find(texts, function(text) return text ~= "[]" end) or texts[1]
  return ("%s%s. A whole list was added as one value; merge it, or add each of its items."):format(
    example, values[2] and ", and " .. format.count(#values - 1, "other value") or "")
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
    proof:row("Sent by no client", describe_invented(result.unexpected))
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
