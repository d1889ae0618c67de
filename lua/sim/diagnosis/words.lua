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
--                          page.why_lost is find of sim.diagnosis.losses for it
--   note(result, page)     shows what is legal or only suspect; may be missing
--
-- `words[name]` has the words of a workload.
-- @module sim.diagnosis.words

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local workloads = require "sim.workloads"

local WIDTH = 200 -- columns of a checker's own sentence

local GENERAL = {
  good = function() return "the checker found nothing wrong" end,
  unknown = "too little to judge",
  bad = function(result, wrong)
    local errors = result.errors or {}
    if type(errors[1]) == "string" then
      table.insert(wrong, format.cut(format.clean(errors[1]), WIDTH)
        .. (errors[2] and (" (and %s)"):format(format.count(#errors - 1, "more error")) or ""))
    else
      table.insert(wrong, errors[1] and format.count(#errors, "error")
        or "the checker found a problem")
    end
  end,
  explain = function(result, page)
    local cases = {}
    for i, said in ipairs(result.errors or {}) do
      cases[i] = { said = said, witness = i == 1 and result.witness or nil }
    end
    examples(page, "Errors", cases, function(case)
      return format.cut(tostring(case.said), WIDTH)
    end)
  end,
}

return setmetatable({}, { __index = function(_, name)
  return setmetatable(workloads.get(name).words or {}, { __index = GENERAL })
end })
