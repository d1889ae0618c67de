--- Workload unique-ids: nodes generate ids, and no two may be equal.
-- @module sim.workloads.unique_ids

local examples = require "sim.base.examples"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local value = require "sim.base.value"

local unique_ids = {
  operations = { generate = { reply = { id = schema.any } } },
  is_patient = true,
  checks_probes = true,
  explore = { faults = { "stutter" } },
  has_too_little = function() return false end,
  check = require("sim.checkers.unique_ids").check,
}

function unique_ids.generator()
  return function()
    return "generate"
  end
end

-- Whether a number is beyond 2^53, and is a float: its exact value, or its shortest digits.
local function looks_rounded(id)
  local text = value.text(id)
  local float = (type(id) == "number" or value.is_wide(id)) and tonumber(text .. ".0")
    or math.type(id) == "float" and id
  if not float or math.abs(float) <= 2 ^ 53 then
    return false
  end
  local digits = text:gsub("^%-", ""):gsub("0+$", "")
  for count = 15, 17 do
    local shortest = ("%." .. count - 1 .. "e"):format(math.abs(float)):match("^[^e]*")
    if shortest:gsub("%.", ""):gsub("0+$", "") == digits then
      return true
    end
  end
  return math.type(id) == "float" or ("%.0f"):format(float) == text
end

local function are_rounded(result)
  local worst = result["worst-duplicated"]
  return worst[1] and looks_rounded(result.range[1]) and looks_rounded(result.range[2])
    and #lists.filter(worst, function(twice) return looks_rounded(twice.element) end) == #worst
end

local function advice_on_rounding(run)
  local engine = run.opts.engine
  if engine and engine.is_script then
    return "In Lua, ^ and / always give floats. Compute ids with <<, | and //."
  end
  return (run.policy == "hearsay" and "JavaScript does that to each number. "
    or "Maelstrom's Go library does that to each number in a reply, and so does JavaScript. ")
    .. "Send strings."
end

unique_ids.words = {
  good = function(result)
    return format.count(result["acknowledged-count"], "id") .. ", all different"
  end,
  unknown = "Jepsen's checker cannot compare these ids",
  bad = function(result, wrong)
    wrong[#wrong + 1] = format.count(result["duplicated-count"], "id")
      .. " handed out more than once" .. (are_rounded(result) and ", probably rounded" or "")
  end,
  known = function(result, wrong)
    if result["duplicated-count"] > 0 then
      unique_ids.words.bad(result, wrong)
    end
  end,
  explain = function(result, page)
    if are_rounded(result) then
      page:row("Cause", "The ids are above 2^53, and look as if they were rounded as floats. "
        .. advice_on_rounding(page.run))
    end
    examples(page, "Duplicate", result["worst-duplicated"], function(twice)
      local givers = {}
      for i, giver in ipairs(twice["given-by"]) do
        givers[i] = giver.node .. " at " .. format.seconds(giver.time)
      end
      return ("id %s was issued %d times, by %s%s."):format(format.short(twice.element),
        twice.count, table.concat(givers, ", "), twice.count > #givers and ", .." or "")
    end)
  end,
  note = function(result, page)
    if result.kinds[2] or result.kinds[1] == "object" then
      page:row("Note", ("the ids are of these kinds: %s. Jepsen's checker fails on objects, and "
        .. "on ids of several kinds."):format(table.concat(result.kinds, ", ")), "remark")
    end
  end,
}

return unique_ids
