--- The table of codes and policies in results.md.

local codes = require "sim.verdict.codes"
local lists = require "sim.base.lists"
local policy = require "sim.verdict.policy"

local SIGNS = { VALID = "✔", DOUBT = "!", DEFECT = "!", UNKNOWN = "?", INVALID = "✘",
  SAME = "=" }
local AMENDMENTS = { { "strict", "with `--strict`" }, { "search", "in a search" },
  { "slowed", "if a search chose the latency or the size" },
  { "short", "in a short load" }, { "challenge", "in a challenge" },
  { "refuted", "in a challenge or a search, if the checker gives no verdict" },
  { "compared", "if a search adds `--converge`" }, { "latency", "with added latency" } }

---@return string
return function()
  local lines = { "| code | class | means | " .. table.concat(policy.NAMES, " | ") .. " | except |",
    ("| --- "):rep(#policy.NAMES + 4) .. "|" }
  for _, entry in ipairs(codes) do
    local signs = lists.map(policy.NAMES, function(name)
      return SIGNS[policy.get(name)[entry.code]]
    end)
    local exceptions = lists.map(AMENDMENTS, function(amendment)
      local mark = (entry.except or {})[amendment[1]]
      return mark and SIGNS[mark] .. " " .. amendment[2]
    end)
    table.insert(lines, ("| `%s` | %s | %s | %s | %s |"):format(entry.code, entry.class,
      entry.meaning, table.concat(signs, " | "), table.concat(exceptions, "; ")))
  end
  return table.concat(lines, "\n")
end
