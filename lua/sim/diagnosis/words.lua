--- The sentences that describe a checker's result. A workload defines them in `words` (see
-- sim.workloads), and gets general ones for the fields that it leaves out:
--
--   good(result, run)      the sentence for a valid run
--   unknown                the sentence for a run with too little to judge, or a function from the
--                          result to it
--   bad(result, list)      appends what is wrong: "3 values lost"
--   known(result, list)    the same if the verdict is unknown: what is wrong all the same; may be
--                          missing
--   explain(result, page)  shows examples of it, with page:row(label, text[, severity[, case]]);
--                          see sim.diagnosis.rows. The case is the part of the result that the
--                          text is about. page.run is the run, see sim.run.runner, and
--                          page.why_lost is text of sim.diagnosis.loss_timeline for it
--   direct_case(result)    only for our workloads, if each heading of `explain` is a symptom of its
--                          own: the case of the symptom from which the others follow, or nil
--   note(result, page)     shows what is legal or only suspect; may be missing
--
-- `words[name]` has the words of a workload.
-- @module sim.diagnosis.words

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local value = require "sim.base.value"
local witness = require "sim.diagnosis.witness"
local workloads = require "sim.workloads"

local WIDTH = 200 -- columns of a checker's own sentence

-- A checker's errors as a list. It may also return a single error, or only their number.
local function errors_of(result)
  local errors = result.errors
  if type(errors) == "table" then
    return (value.is_array(errors) or not next(errors)) and errors or { errors }
  end
  return { type(errors) == "string" and errors or nil }
end

-- The words of lin-kv, if a workload without words has reused its checker, and that has failed.
local function register_words(result)
  local failures = result["worst-failures"]
  local has_failed = result["search-budget"] and not result.errors and type(failures) == "table"
    and failures[1]
  return has_failed and workloads.get("lin-kv").words --[[@as any]]
end

local GENERAL = {
  good = function() return "the checker found nothing wrong" end,
  unknown = function(result)
    local reason = errors_of(result)[1] or result.reason
    return type(reason) == "string" and format.cut(format.clean(reason), WIDTH)
      or "too little to judge"
  end,
  bad = function(result, wrong)
    local errors = errors_of(result)
    if register_words(result) then
      register_words(result).bad(result, wrong)
    elseif type(errors[1]) == "string" then
      table.insert(wrong, format.cut(format.clean(errors[1]), WIDTH)
        .. (errors[2] and (" (and %s)"):format(format.count(#errors - 1, "more error")) or ""))
    else
      local count = math.type(result.errors) == "integer" and result.errors or #errors
      table.insert(wrong, count > 0 and format.count(count, "error")
        or "the checker found a problem")
    end
  end,
  explain = function(result, page)
    if register_words(result) then
      return register_words(result).explain(result, page)
    end
    local cases = {}
    for i, said in ipairs(errors_of(result)) do
      cases[i] = { said = said, witness = i == 1 and result.witness or nil }
    end
    examples(page, "Errors", cases, function(case)
      return format.cut(type(case.said) == "string" and case.said or value.text(case.said), WIDTH)
    end)
    if not cases[1] and result.witness then
      local case = { witness = result.witness }
      local count = #witness.places(case, witness.finder(page.run.history))
      page:row("Witness", count > 0 and "the checker names " .. format.count(count, "operation")
        or format.cut(value.text(result.witness), WIDTH), nil, case)
    end
  end,
}

-- The words of a workload with a model. The model speaks if it has decided the verdict.
local function with_model(own)
  return setmetatable({
    good = rawget(own, "good") or function() return "the requests fit the model" end,
    unknown = function(result)
      local text = result.model.summary or own.unknown
      return type(text) == "function" and text(result) or text
    end,
    bad = function(result, wrong)
      if result.model["valid?"] ~= false then
        return own.bad(result, wrong)
      end
      table.insert(wrong, format.cut(format.clean(result.model.summary), 2 * WIDTH))
    end,
    explain = function(result, page)
      local found = result.model
      if found["valid?"] ~= false then
        return own.explain(result, page)
      end
      page:row("Model", found.expected, nil, found, found.witness)
    end,
  }, { __index = own })
end

return setmetatable({}, { __index = function(_, name)
  local workload = workloads.get(name)
  local own = setmetatable(workload.words or {}, { __index = GENERAL })
  return workload.has_model and with_model(own) or own
end })
