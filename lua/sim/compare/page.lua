--- Builds the HTML page of a comparison. It prepares the data that report/page/curves.js and
--- frontier.js plot.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local header = require "sim.show.header"
local json = require "hearsay.json"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local means = require "sim.compare.means"
local nemesis = require "sim.nemesis"
local pages = require "sim.report.page"
local rows_of = require "sim.compare.rows"
local sources = require "sim.nemesis.sources"
local statistics = require "sim.compare.statistics"
local workloads = require "sim.workloads"

--- The result of a comparison.
---@class sim.compare.Result
---@field rows sim.compare.Row[]
---@field goal sim.compare.Goal
---@field faulty sim.Description? the last run under faults. After --merge, this field and the
---   following fields are nil
---@field swept string[]? the options that differ between rows
---@field workload string?
---@field unit string? what the latencies measure, such as "stable everywhere"

local page = {}

-- Returns the limits that the page draws as lines. They come from --limits or --challenge. Without
-- those options, they come from a challenge that has the same options as the runs, provided that
-- the cost is messages.
---@param opts sim.CommandLine
---@param goal sim.compare.Goal
---@param challenge table
---@return table[]?
local function limits_of(opts, goal, challenge)
  if not (opts.challenge or opts.bounds) then
    return goal.cost.name == "messages" and challenge.limits or nil
  end
  local by_name = {}
  for _, bound in ipairs(goal.bounds) do
    by_name[bound.figure.name] = not bound.is_floor and bound.number or nil
  end
  return { { name = opts.challenge or "limits", servers = by_name[goal.cost.name],
    median = by_name.median, most = by_name.max, all = by_name.all } }
end

-- Returns the name of a row for the page, without a folder that all rows share. In a sweep of one
-- script, the swept values replace the script, as in "window=2".
---@param row sim.compare.Row
---@param opts sim.CommandLine
---@param workload string
---@return string
local function name_of(row, opts, workload)
  local name = row.script:gsub("^%S*node ", "")
  local folder = name:match("^[^%s\"']*/") or ""
  local is_shared = not lists.filter(opts.several.bin, function(bin)
    return bin:gsub("^%S*node ", ""):sub(1, #folder) ~= folder
  end)[1]
  name = is_shared and name:sub(#folder + 1) or name:gsub("^challenges/", "")
  local graph = ", " .. (row.plain.graph or row.topology)
  local setting = not opts.several.bin[2] and row.script:sub(#opts.several.bin[1] + 2) or nil
  if setting == "" and row.unmixed then
    setting = "without --mix"
  end
  if setting and setting ~= "" then
    return setting .. (opts.several.topology[2] and ", " .. row.topology or "")
  end
  return name .. (workloads.get(workload).has_topology and graph or "")
end

---@param row sim.compare.Row
---@param name string
---@param goal sim.compare.Goal
---@return table? # the row's point in the plot that frontier.js draws; nil if the row has no cost
local function point_of(row, name, goal)
  local cost = limits.cost(row, goal)
  if not (cost and limits.worst(row, goal.cost, goal)) then
    return nil
  end
  local plain, faulty = row.plain, row.faulty
  local own = plain.stats.figures
  ---@type table<string, any>
  local point = { kind = "ours", name = name, overlaps = row.overlaps,
    limits = row.is_tied and "within" or row.limits,
    missed = row.limits and limits.missed(row, goal),
    verdict = rows_of.verdict(plain), why = statistics.why_invalid(plain.stats) or plain.defect,
    faults = { servers = faulty.worst.messages, verdict = rows_of.verdict(faulty),
      why = statistics.why_invalid(faulty.stats) or faulty.defect,
      names = faulty.stats.failure and faulty.stats.failure.faults },
    errors = {} }
  for key, estimate in pairs({ servers = cost, median = own.median, most = own.max,
    all = plain.worst.all and own.all }) do
    point[key], point.errors[key] = estimate.mean, estimate.ci95
  end
  return point
end

-- Returns the conditions that all runs share, worded as in the header of `test`.
---@param result sim.compare.Result
---@return string[]
local function conditions_of(result)
  local plain = description.vary(result.faulty, sources.none({ mix = false }))
  local is_swept = { ["node-count"] = " nodes?$", rate = "operations/s", latency = "latency",
    loss = " loss$" }
  local facts = lists.append(lists.append({}, plain.args), header.facts(plain, result.workload))
  for _, source in ipairs(sources.describe(result.faulty)) do
    table.insert(facts, "faults " .. source)
  end
  local has_other_graph = lists.filter(result.rows, function(row)
    return rows_of.topology(row) ~= plain.topology
  end)[1]
  return lists.filter(facts, function(fact)
    return not (has_other_graph and fact == plain.topology)
      and not lists.filter(result.swept, function(name)
        return is_swept[name] and fact:find(is_swept[name])
      end)[1]
  end)
end

-- Returns the name of a row's curve for the legend: its program and topology, without the swept
-- values.
---@param row sim.compare.Row
---@param opts sim.CommandLine
---@return string
local function series_of(row, opts)
  local bin = ""
  for _, text in ipairs(opts.several.bin[2] and opts.several.bin or {}) do
    bin = #text > #bin and (row.script .. " "):sub(1, #text + 1) == text .. " " and text or bin
  end
  local words = { bin ~= "" and bin:match("[^/]*$") or nil }
  words[#words + 1] = opts.several.topology[2] and row.topology or nil
  return table.concat(words, ", ")
end

---@param figure sim.compare.Figure
---@return table # the fields of the figure that curves.js needs
local function plotted_figure(figure)
  return { name = figure.name, about = figure.about, heading = figure.heading, unit = figure.unit,
    is_true = figure.is_true, is_gain = figure.is_gain }
end

---@param opts sim.CommandLine
---@param result sim.compare.Result
---@return table # the data that curves.js plots
local function study_of(opts, result)
  local sides, faults = statistics.of_rows(result.rows), {}
  for _, name in ipairs(nemesis.names(result.faulty)) do
    faults[#faults + 1] = not lists.contains(faults, name) and name or nil
  end
  return {
    seeds = opts.seeds, faults = table.concat(faults, " and "),
    showsFaults = result.goal.needs_faults or result.goal.shows_faults,
    figures = lists.map(figures.all, plotted_figure),
    ofGroup = lists.map(figures.of_group, plotted_figure), cost = result.goal.cost.name,
    measures = means.main_figures(sides),
    bounds = lists.map(result.goal.bounds, function(bound)
      return { name = bound.figure.name, number = bound.number }
    end),
    rows = lists.map(rows_of.by_name(result.rows), function(row)
      return { name = name_of(row, opts, result.workload), series = series_of(row, opts),
        setting = row.setting or {}, isBest = row.limits == "best" and not row.is_tied,
        sides = { row.plain.stats, row.faulty.stats } }
    end),
  }
end

-- Returns the name of the winning row and a sentence about it. If no row qualifies, or the cheapest
-- rows have the same figures, there is no name and the sentence says why. The rows must be sorted
-- by cost.
---@param opts sim.CommandLine
---@param result sim.compare.Result
---@return {name: string?, why: string}
local function winner_of(opts, result)
  local goal, has_limits = result.goal, result.rows[1].limits ~= nil
  local best = lists.filter(result.rows, function(row)
    if has_limits then
      return row.limits == "best"
    end
    return limits.cost(row, goal) and rows_of.verdict(row.plain) == "valid"
      and (not goal.needs_faults or rows_of.verdict(row.faulty) == "valid")
  end)[1]
  if not best then
    return { why = has_limits and "No row stays within the limits." or "No row is valid." }
  end
  local same = lists.filter(result.rows, function(row)
    return has_limits and row.is_tied or not has_limits and limits.are_same(row, best, goal)
  end)
  if same[2] then
    return { why = ("No winner: the %d cheapest rows have the same figures."):format(#same) }
  end
  local why = ("The best %s: %s %s."):format(has_limits and "within the limits" or "valid row",
    figures.text(assert(limits.cost(best, goal)), goal.cost.unit), goal.cost.about)
  if best.overlaps then
    why = ("%s It is not clearly better than %s."):format(why,
      format.count(#best.overlaps, "other row"))
  end
  if rows_of.verdict(best.faulty) ~= "valid" then
    why = why .. " Under faults it is not valid."
  end
  return { name = name_of(best, opts, assert(result.workload)), why = why }
end

--- Returns the HTML of the page. If the runs have a challenge's options and the cost is messages,
--- the plot also shows the published solutions of that challenge.
---@param opts sim.CommandLine
---@param result sim.compare.Result
---@return string
function page.render(opts, result)
  local cost, own, workload = result.goal.cost, assert(result.faulty), assert(result.workload)
  local is_plain = not (own.network or own.loss or result.swept[1])
  local challenge = is_plain and challenges.find(workload, own) or {}
  local plotted = limits_of(opts, result.goal, challenge)
  local study = study_of(opts, result)
  local is_sweep = lists.filter(result.rows, function(row) return row.setting end)[1] ~= nil
  local title = cost.name == "messages" and "Messages against latency" or "Cost against latency"
  local is_study = is_sweep or study.measures[1] ~= nil
  if is_study then
    title = opts.several.bin[2] and "A comparison" or opts.several.bin[1]:match("[^/]*$")
  end
  local limits_first = plotted and plotted[1] and (plotted[1].median or plotted[1].most)
  return pages.render(title, { "heading", "frontier", "curves" }, { {
    title = is_study and cost.about:gsub("^%l", string.upper) .. " against latency"
      or opts.several.bin[2] and workload or workload .. ": " .. opts.several.bin[1],
    unit = result.unit, limits = plotted, study = study, winner = winner_of(opts, result),
    points = lists.map(result.rows, function(row)
      return point_of(row, name_of(row, opts, workload), result.goal)
    end),
    published = cost.name == "messages" and challenge.published or nil,
    cost = { name = cost.measure and cost.about or cost.name, about = cost.about, unit = cost.unit,
      isGain = cost.is_gain },
    axis = not limits_first and "all" or nil,
    facts = json.array(lists.append({ workload }, conditions_of(result))),
  } })
end

return page
