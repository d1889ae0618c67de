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
---@field fault_names string? the kinds of faults in the row's second set of runs
---@field args string[]? the script's arguments that are the same in all rows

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
  local facts = header.facts(run, outcome.workload, outcome.figures)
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
    faults = first.faults, fault_names = first.fault_names, args = first.args,
    facts = lists.map(facts, format.clean) }
end

---@param row sim.compare.Row
---@return string
local function seeds_of(row)
  local ranges, stats = row["seed-ranges"] or {}, row.plain.stats
  if ranges[1] and not ranges[2] then
    local first, last = table.unpack(ranges[1])
    return (first == last and "seed %d" or "worst of seeds %d to %d"):format(first, last)
  end
  local seeds = stats and format.count(stats.seeds, "seed") or "all seeds"
  return stats and stats.seeds == 1 and seeds or "worst of " .. seeds
end

--- Returns the first line of the header.
---@param compared sim.compare.Result
---@return sim.Title
function shared_facts.title(compared)
  local words = { compared.choices.shared ~= "" and compared.choices.shared or nil }
  return { workload = compared.header.workload or "merged", remark = seeds_of(compared.rows[1]),
    program = table.concat(lists.append(words, compared.header.args or {}), " ") }
end

return shared_facts
