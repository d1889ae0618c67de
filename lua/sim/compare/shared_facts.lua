--- Finds what all rows of a comparison have in common, for its header.

local format = require "sim.base.format"
local header = require "sim.show.header"
local lists = require "sim.base.lists"

--- What the screen says about a row's runs besides their figures. Files for --merge store it.
---@class (exact) sim.compare.Header
---@field workload string?
---@field unit string? what the latencies measure, such as "stable everywhere"
---@field facts string[] the conditions without faults, worded as in the header of `test`
---@field faults string? a description of the faults, if the user has named them

local shared_facts = {}

--- Returns the conditions of a row's run. The header of `test` has the duration in one fact with
--- the rate, and the distribution in one fact with the latency. If the rate or the latency differs
--- between rows, the part that they share becomes a fact of its own.
---@param row sim.compare.Row
---@param run sim.Description
---@param outcome table the summary of the first run of the row's choice. It supplies the graph,
---   since heavy loss can drive the messages of a later row off that graph
---@return string[]
function shared_facts.of_run(row, run, outcome)
  local facts = header.facts(run, outcome.workload, outcome.figures.spread)
  if row.condition["--rate"] then
    table.insert(facts, ("runs of %g s"):format(run.time_limit))
  end
  if row.condition["--latency"] and run.latency_dist ~= "constant" then
    table.insert(facts, run.latency_dist .. " latency")
  end
  return facts
end

--- Returns what all rows share.
---@param rows sim.compare.Row[]
---@return sim.compare.Header
function shared_facts.of_rows(rows)
  local first = assert(rows[1].header)
  local facts = lists.filter(first.facts, function(fact)
    return not lists.find(rows, function(row) return not lists.contains(row.header.facts, fact) end)
  end)
  return { workload = first.workload and format.clean(first.workload), unit = first.unit,
    faults = first.faults, facts = lists.map(facts, format.clean) }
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
    return { workload = compared.header.workload or "merged", program = words[1] or "",
      remark = stats and stats.seeds == 1 and seeds or "worst of " .. seeds }
  end
  local remark = ("seed %d"):format(run.seed)
  if compared.seeds > 1 then
    remark = ("worst of seeds %d to %d"):format(run.seed, run.seed + compared.seeds - 1)
  end
  return { workload = compared.header.workload, remark = remark,
    program = table.concat(lists.append(words, compared.args), " ") }
end

return shared_facts
