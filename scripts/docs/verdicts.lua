--- The table of codes in results.md, and the cases in which a code gets another mark.

local codes = require "sim.verdict.codes"
local lists = require "sim.base.lists"

local SIGNS = { VALID = "✔", DOUBT = "!", DEFECT = "!", UNKNOWN = "?", INVALID = "✘",
  OVERLOOKED = "✘", SAME = "that of its symptoms" }

-- The policies and amendments of sim.verdict.policy that a reader can meet.
local CASES = {
  { "lenient", "With `--no-strict`" },
  { "hearsay", "With a server, or a workload that Maelstrom lacks" },
  { "jepsen", "For a history from Jepsen" },
  { "short", "If `--load` or `--operations` limits the load" },
  { "search", "In a search" },
  { "slowed", "If a search has chosen the latency or the size" },
  { "latency", "If a search adds latency to a challenge" },
  { "compared", "If a challenge or a search adds `--converge`" },
  { "ranked", "In `compare`" },
}

-- Returns a sentence for each mark that a case gives to codes in place of their usual one.
---@param name string
---@return string
local function exceptions(name)
  local signs, by_sign = {}, {}
  for _, entry in ipairs(codes) do
    local sign = SIGNS[(entry.except or {})[name]]
    if sign and sign ~= SIGNS[entry.mark] then
      if not by_sign[sign] then
        table.insert(signs, sign)
      end
      lists.add(by_sign, sign, ("`%s`"):format(entry.code))
    end
  end
  return table.concat(lists.map(signs, function(sign)
    return ("%s for %s."):format(sign, table.concat(by_sign[sign], ", "))
  end), " It is ")
end

---@return string
return function()
  local lines = { "| code | means | usual mark |", "| --- | --- | --- |" }
  for _, entry in ipairs(codes) do
    table.insert(lines, ("| `%s` | %s | %s |"):format(entry.code, entry.meaning, SIGNS[entry.mark]))
  end
  table.insert(lines, "")
  for _, case in ipairs(CASES) do
    table.insert(lines, ("- %s, the mark is %s"):format(case[2], exceptions(case[1])))
  end
  return table.concat(lines, "\n")
end
