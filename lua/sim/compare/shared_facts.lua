--- Finds what all rows of a comparison have in common, for its header.

local format = require "sim.base.format"
local header = require "sim.show.header"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"

local shared_facts = {}

--- Returns the conditions that all rows share, worded as in the header of `test`. The graph of a
--- choice comes from its first row, since heavy loss can drive the messages off that graph.
---@param rows sim.compare.Row[]
---@param firsts {run: sim.Description, outcome: table}[] the first run of each row, without faults
---@return string[]
function shared_facts.of_runs(rows, firsts)
  local shared, spreads = nil, {}
  for i, first in ipairs(firsts) do
    local choice = rows_of.choice_id(rows[i])
    spreads[choice] = spreads[choice] or first.outcome.figures.spread
    local facts = header.facts(first.run, first.outcome.workload, spreads[choice])
    shared = lists.filter(shared or facts, function(fact) return lists.contains(facts, fact) end)
  end
  return shared or {}
end

--- Returns the first line of the header.
---@param compared sim.compare.Result
---@return sim.Title
function shared_facts.title(compared)
  local run = compared.runs and compared.runs[compared.rows[1]]
  local words = { compared.choices.shared ~= "" and compared.choices.shared or nil }
  if not run then
    local stats = compared.rows[1].plain.stats
    local seeds = stats and format.count(stats.seeds, "seed") or "all seeds"
    return { workload = "merged", program = words[1] or "",
      remark = stats and stats.seeds == 1 and seeds or "worst of " .. seeds }
  end
  local remark = ("seed %d"):format(run.seed)
  if compared.seeds > 1 then
    remark = ("worst of seeds %d to %d"):format(run.seed, run.seed + compared.seeds - 1)
  end
  return { workload = compared.workload, remark = remark,
    program = table.concat(lists.append(words, compared.args), " ") }
end

return shared_facts
