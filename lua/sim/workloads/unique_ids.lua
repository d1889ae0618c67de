--- Workload unique-ids: nodes generate ids, and no two may be equal.
-- @module sim.workloads.unique_ids

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local schema = require "sim.base.schema"

local unique_ids = {
  operations = { generate = { reply = { id = schema.any } } },
  is_patient = true,
  has_too_little = function() return false end,
  check = require("sim.checkers.unique_ids").check,
}

function unique_ids.generator()
  return function()
    return "generate"
  end
end

unique_ids.words = {
  good = function(result)
    return format.count(result["acknowledged-count"], "id") .. ", all different"
  end,
  unknown = "Maelstrom's checker cannot compare these ids",
  bad = function(result, wrong)
    wrong[#wrong + 1] = format.count(result["duplicated-count"], "id")
      .. " handed out more than once"
  end,
  known = function(result, wrong)
    if result["duplicated-count"] > 0 then
      unique_ids.words.bad(result, wrong)
    end
  end,
  explain = function(result, page)
    examples(page, "Twice", result["worst-duplicated"], function(twice)
      local givers = {}
      for i, giver in ipairs(twice["given-by"]) do
        givers[i] = giver.node .. " at " .. format.seconds(giver.time)
      end
      return ("%s: %d times, by %s%s."):format(format.short(twice.element), twice.count,
        table.concat(givers, ", "), twice.count > #givers and ", .." or "")
    end)
  end,
  note = function(result, page)
    if result.kinds[2] or result.kinds[1] == "object" then
      page:row("Note", ("the ids are of these kinds: %s. Maelstrom's checker fails on objects, and "
        .. "on ids of several kinds."):format(table.concat(result.kinds, ", ")), "remark")
    end
  end,
}

return unique_ids
