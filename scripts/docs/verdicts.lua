--- The table of codes and policies in results.md.

local codes = require "sim.verdict.codes"
local policy = require "sim.verdict.policy"

local SIGNS = { VALID = "✔", DOUBT = "!", DEFECT = "!", UNKNOWN = "?", INVALID = "✘",
  OVERLOOKED = "✘", SAME = "=" }
local AMENDMENTS = { { "lenient", "with `--no-strict`" }, { "search", "in a search" },
  { "slowed", "if a search chose the latency or the size" },
  { "short", "in a short load" }, { "ranked", "in `compare`" },
  { "compared", "if a challenge or a search adds `--converge`" } }

-- What each class gets with added latency. The page states this rule, so a row has only exceptions.
local WITH_LATENCY = { violation = "!", crash = "!", hang = "✔" }

-- Returns the mark of a code under the first policy, followed by the cases in which it differs.
---@param entry sim.CodeEntry
---@return string
local function marks_of(entry)
  local except = entry.except or {}
  local usual = SIGNS[policy.get(policy.NAMES[1])[entry.code]]
  local marks = { usual }
  for _, name in ipairs(policy.NAMES) do
    local sign = SIGNS[policy.get(name)[entry.code]]
    if sign ~= usual then
      table.insert(marks, ("%s under `%s`"):format(sign, name))
    end
  end
  for _, amendment in ipairs(AMENDMENTS) do
    if except[amendment[1]] then
      table.insert(marks, SIGNS[except[amendment[1]]] .. " " .. amendment[2])
    end
  end
  local with_latency = SIGNS[except.latency] or usual
  if with_latency ~= (WITH_LATENCY[entry.class] or usual) then
    table.insert(marks, with_latency .. " with added latency")
  end
  return table.concat(marks, "; ")
end

---@return string
return function()
  local lines = { "| code | class | means | mark |", "| --- | --- | --- | --- |" }
  for _, entry in ipairs(codes) do
    table.insert(lines, ("| `%s` | %s | %s | %s |"):format(entry.code, entry.class, entry.meaning,
      marks_of(entry)))
  end
  return table.concat(lines, "\n")
end
