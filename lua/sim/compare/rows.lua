--- The rows of compare. A row has two sides: its runs without faults, and those under faults.

local aggregate = require "sim.verdict.aggregate"
local figures = require "sim.compare.figures"
local lists = require "sim.base.lists"
local paired = require "sim.compare.paired"
local statistics = require "sim.compare.statistics"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

--- A side from --merge has `verdict-record`, `tried`, `stats` or `by_seed` only if each of its
--- parts has that field.
---@class sim.compare.Side the combined seeds of a row, either without faults or under faults
---@field valid "valid"|"unknown"|"INVALID" the worst verdict
---@field defect string? the bug that Maelstrom overlooks, from the first seed that has one
---@field verdict-record sim.Verdict? the verdict of the first seed with the worst mark, with that
---   `seed` as a field
---@field tried sim.Tried? the faults that were injected
---@field is_empty boolean? true if some seed had no successful operation
---@field worst table<string, number> the worst value of each figure, by name. A figure is missing
---   if any seed lacks it, as when values never reached all nodes
---@field graph string? the topology that the nodes used; nil unless the spread of values was traced
---@field stats sim.compare.Statistics? the means of the seeds
---@field standing sim.compare.Standing? how these runs fare against the other choices under the
---   same condition. The runs under the default partitions have no standing
---@field missed string[]? the names of the figures that miss their limits; nil without limits
---@field by_seed sim.compare.BySeed? the figures of each seed

---@class sim.compare.Row
---@field script string the command with all swept values
---@field program string the program as the user has typed it, with its own lists and ranges
---@field place integer the row's position before the ranking
---@field ignores_arguments true? whether its program gave the same results with all swept values
---@field challenge string? the challenge whose conditions its runs have; see sim.options.challenges
---@field asked sim.compare.Asked? how the comparison is judged; set in a row from a file
---@field choice string the command with only the swept values that the user controls
---@field condition sim.compare.Condition the other swept values
---@field topology string the topology that the simulator suggested to the nodes
---@field unused_topology string? a warning, if the user gave --topology and the nodes ignored it
---@field policy sim.graph.Policy? the policy of hearsay.gossip that the nodes used
---@field plain sim.compare.Side the runs without faults
---@field faulty sim.compare.Side the runs under faults
---@field setting table<string, number|string>? the swept values
---@field unmixed string? the `script` of the matching row without --mix
---@field header sim.compare.Header? what the screen says about the runs; set once they have ended
---@field options string[]? the options of the runs, which sim.store.parts sets
---@field format integer? the version of the file format for --merge, which sim.store.parts sets

local rows = {}

local VERDICTS = { [true] = "valid", [false] = "INVALID", unknown = "unknown" }
local VALIDITIES = { valid = true, INVALID = false, unknown = "unknown" }

---@param a string
---@param b string
---@return string
local function common_graph(a, b)
  if a == b or a == "part of " .. b then
    return a
  end
  return b == "part of " .. a and b or "varies"
end

---@param a sim.Verdict?
---@param b sim.Verdict?
---@return sim.Verdict?
local function worse_of(a, b)
  return a and b and aggregate.worse(a, b)
end

---@param a sim.Tried?
---@param b sim.Tried?
---@return sim.Tried?
local function add_tried(a, b)
  if a and b then
    tried.add(a, b)
    return a
  end
end

--- Combines the results of two sets of seeds, keeping the worse verdict and the worst value of each
--- figure.
---@param a sim.compare.Side?
---@param b sim.compare.Side
---@return sim.compare.Side
function rows.add_sides(a, b)
  if not a then
    return b
  end
  local worst = {}
  for _, figure in ipairs(figures.kept) do
    local x, y = a.worst[figure.name], b.worst[figure.name]
    if x and y then
      worst[figure.name] = (figure.is_gain and math.min or math.max)(x, y)
    end
  end
  return { valid = VERDICTS[aggregate.all({ VALIDITIES[a.valid], VALIDITIES[b.valid] })],
    defect = a.defect or b.defect, is_empty = a.is_empty or b.is_empty, worst = worst,
    [verdicts.KEY] = worse_of(a[verdicts.KEY], b[verdicts.KEY]),
    tried = add_tried(a.tried, b.tried),
    graph = a.graph and b.graph and common_graph(a.graph, b.graph),
    stats = a.stats and b.stats and statistics.add(a.stats, b.stats),
    by_seed = a.by_seed and b.by_seed and paired.add(a.by_seed, b.by_seed) }
end

--- Adds the outcome of one seed to a row's results without faults ("plain") or with them
--- ("faulty").
---@param row sim.compare.Row
---@param side "plain"|"faulty"
---@param outcome table the summary of the run that sim.compare.task made
---@param how {cost: sim.compare.Figure?, unit: string} the cost if the user has named one, and what
---   the latencies of the comparison measure
function rows.add_run(row, side, outcome, how)
  local of_run, spread = outcome.figures, outcome.figures.spread
  local values = figures.read(figures.kept, of_run)
  if of_run.unit ~= how.unit then -- a run in which no read showed a value has only reply times
    values.median, values.max = nil, nil
  end
  if side == "plain" then
    row.unused_topology = row.unused_topology or outcome.unused_topology
    row.policy = row.policy or outcome.policy
  end
  local verdict, tried_once = verdicts.with(outcome.verdict, { seed = outcome.seed }), tried.new()
  tried.add_run(tried_once, verdict, outcome.seed)
  local stats = statistics.of(outcome, of_run.is_empty and {} or values)
  row[side] = rows.add_sides(row[side], { valid = VERDICTS[verdict.valid],
    defect = of_run.defect, [verdicts.KEY] = verdict, tried = tried_once,
    is_empty = of_run.is_empty, worst = values,
    graph = spread and (spread.graph and spread.graph.name or spread["chosen-graph"] or "none"),
    stats = stats, by_seed = paired.of(outcome.seed, stats, how.cost) })
end

--- Whether all runs of a row are valid.
---@param row sim.compare.Row
---@return sim.Validity
function rows.validity(row)
  return aggregate.all({ VALIDITIES[row.plain.valid], VALIDITIES[row.faulty.valid] })
end

--- Returns the verdict of a set of runs as text. It begins with "!" if the runs are not invalid,
--- but have a bug that Maelstrom overlooks.
---@param side sim.compare.Side
---@return string
function rows.verdict(side)
  return (side.defect and side.valid ~= "INVALID" and "! " or "") .. side.valid
end

--- Whether a figure is the time to all nodes, and some value never got there.
---@param side sim.compare.Side
---@param name string the name of the figure
---@return boolean
function rows.is_never(side, name)
  return (name == "all" or name == "all-median") and side.worst.hops ~= nil
    and not (side.is_empty or side.worst[name])
end

--- Names the graph over which a row's values travelled without faults. Returns nil if it is not
--- known, as for a workload that does not spread values.
---@param row sim.compare.Row
---@return string?
function rows.used_graph(row)
  return row.plain.graph ~= "none" and row.plain.graph or nil
end

--- Names a row's graph for people. If the graph that its values used is unknown, this names the
--- topology that the simulator suggested.
---@param row sim.compare.Row
---@return string
function rows.topology(row)
  local used = rows.used_graph(row)
  if not used then
    return row.topology
  elseif used == "varies" then
    return "varies, given " .. row.topology
  end
  return row.unused_topology and ("%s, not %s"):format(used, row.topology) or used
end

--- Returns a string that identifies a row.
---@param row sim.compare.Row
---@return string
function rows.id(row)
  return row.script .. "\0" .. row.topology
end

--- Returns a string that is the same for the rows of one choice.
---@param row sim.compare.Row
---@return string
function rows.choice_id(row)
  return row.choice .. "\0" .. row.topology
end

--- For a row with --mix, returns its baseline: the row with the same options but without --mix.
--- Returns nil for any other row.
---@param row sim.compare.Row
---@param all sim.compare.Row[]
---@return table?
function rows.unmixed(row, all)
  return row.unmixed and lists.find(all, function(other)
    return other ~= row and other.script == row.unmixed and other.topology == row.topology
  end)
end

--- Returns a copy of a list, sorted by name. Numbers sort by value, so window=2 comes before
--- window=10.
---@generic T
---@param all T[]
---@param name_of? fun(item: T): string by default, the items are rows
---@return T[]
function rows.by_name(all, name_of)
  local keys = {}
  for place, item in ipairs(all) do
    keys[item] = (name_of or rows.id)(item):gsub("%d+%.?%d*", function(number)
      return ("%030.12f"):format(tonumber(number))
    end) .. ("\0%09d"):format(place)
  end
  local list = lists.append({}, all)
  table.sort(list, function(a, b) return keys[a] < keys[b] end)
  return list
end

return rows
