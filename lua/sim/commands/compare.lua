--- `./sim compare`: runs several scripts, parameters or topologies under several conditions, puts
-- their figures side by side, and names the cheapest choice under each condition.
-- @module sim.commands.compare

local aggregate = require "sim.verdict.aggregate"
local challenges = require "sim.options.challenges"
local clone = require "sim.program.clone"
local csv = require "sim.compare.csv"
local failure = require "sim.base.failure"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local output = require "sim.compare.output"
local page = require "sim.compare.page"
local parts = require "sim.store.parts"
local plan = require "sim.compare.plan"
local results = require "sim.run.results"
local rows_of = require "sim.compare.rows"
local runs = require "sim.compare.runs"
local screen = require "sim.compare.comparison_screen"
local shared_facts = require "sim.compare.shared_facts"
local sources = require "sim.nemesis.sources"
local standings = require "sim.compare.standings"
local statistics = require "sim.compare.statistics"
local system = require "sim.base.system"
local terminal = require "cli.terminal"

--- The result of a comparison.
---@class sim.compare.Result
---@field rows sim.compare.Row[] by condition, and then the cheapest first
---@field goal sim.compare.Goal
---@field valid sim.Validity decides the exit status
---@field groups sim.compare.Group[] the rows by condition
---@field choices sim.compare.ChoiceLabels
---@field title sim.Title
---@field header sim.compare.Header what all rows share
---@field has_unknown_figure boolean? true if --cost or --limits names a figure that no run has
---@field had_limits boolean? true if the files of --merge come from a comparison with limits
---@field runs table<sim.compare.Row, sim.Description>? each row's run under faults. After --merge,
---   this field and the following fields are nil
---@field seeds integer?
---@field args string[]? the script's arguments that are the same in all rows
---@field sweeps_topology boolean? true if the user has given several values of --topology

local compare = {
  summary = "compare scripts, topologies and parameters, also under faults",
  usage = { "SCRIPT SCRIPT .. [OPTIONS]", "SCRIPT NAME=LOW..HIGH NAME=A,B,C .. [OPTIONS]",
    '--bin "SCRIPT ARGUMENTS" --bin .. [OPTIONS]',
    "--merge FILE .. [--csv | --json]" },
  about = {
    "Prints one table, with a line for each choice: each script, each value of a parameter, and "
      .. "each --topology. Give a parameter a range or a list to try its values. You can repeat "
      .. "--bin. The cheapest choice that stays within the limits of --challenge or --limits wins, "
      .. "if it is clearly ahead. The table has the worst value of each figure among the seeds.",
    "A list or a range in --node-count, --rate, --latency, --loss or the percentage of --mix gives "
      .. "several conditions, and each has its own winner. A fault that you name, as with --faults "
      .. "or --nemesis, is a condition too. If you name none, each row is also checked under "
      .. "partitions.",
  },
  examples = {
    { "two scripts, two topologies", "compare challenges/broadcast_3b.lua "
      .. "challenges/broadcast_3c.lua --node-count 25 --rate 100 --latency 100 --topology "
      .. "grid,tree4" },
    { "two values of a parameter",
      "compare challenges/broadcast_3d.lua window=0.1,1 --latency 100" },
    { "the best window for a challenge", "compare challenges/broadcast_3e.lua window=0.1..3 "
      .. "--challenge 3e" },
    { "a hundred runs of each", "compare challenges/broadcast_3c.lua challenges/broadcast_3d.lua "
      .. "--seeds 100" },
    { "the effect of message loss, with error bars", "compare challenges/broadcast_3c.lua "
      .. "--loss 0,5,20% --latency 50 --seeds 10 --page loss.html" },
  },
  takes_run = true, takes_several = true, swept = { "mix", table.unpack(plan.SWEPT) },
  first_value = plan.first_value, first_arguments = plan.first_arguments, adds_faults = true,
  options = {
    { name = "seeds", takes = "N", parse = kinds.integer(1, 1000000), default = 3,
      is_neutral = true, help = "Number of seeds for each run, from --seed up. Without this "
        .. "option, the check under partitions runs only the first seed" },
    { name = "threads", takes = "N", parse = kinds.integer(1, 1024), shown = "one per processor",
      is_neutral = true, help = "Threads that run the tests" },
    { name = "steps", takes = "N", parse = kinds.integer(2, 1000), default = 12,
      is_neutral = true, help = "Number of values in a range such as window=0.1..3" },
    { name = "challenge", takes = "NAME", shown = "none",
      values = challenges.option.values,
      help = "Use the options and the limits of a challenge" },
    { name = "limits", key = "bounds", takes = "LIST", parse = limits.kind, shown = "none",
      is_neutral = true, adds_up = true,
      help = "Limits such as messages=20,reached=99%. They can apply to "
        .. table.concat(figures.names, ", ") .. ", and your own metrics" },
    { name = "cost", takes = "FIGURE", values = figures.names, parse = kinds.any_text,
      shown = "per-value, or else messages", is_neutral = true,
      help = "The figure or metric to minimise. With --payload, the default is bytes" },
    { name = "csv", is_neutral = true, help = "Print the table as CSV" },
    { name = "verbose", is_neutral = true,
      help = "Add all other figures, the means of the seeds, and all notes. With --csv: add the "
        .. "groups of --mix, and all statistics of your metrics" },
    { name = "wide", is_neutral = true, help = "The same as --verbose" },
    { name = "json", is_neutral = true, help = "Print the results as JSON and nothing else" },
    { name = "page", takes = "FILE", shown = "none", is_neutral = true,
      help = "Also write an HTML page that charts the results: each measurement against the "
        .. "parameter that you vary, and messages against latency" },
    { name = "merge", is_neutral = true, help = "Combine the --json files of several machines" },
  },
  status = "0 all rows are valid (or, with limits, each condition has a choice that meets them), "
    .. "1 otherwise, 2 interrupted or no verdict, 254 bad options, 255 could not run",
}

-- The options of a challenge are defaults.
compare.presets = challenges.presets_of

-- The options that --merge uses; faults and --payload decide how rows are ranked. It has notes of
-- its own about a program, and about --page.
local FOR_MERGE = { "merge", "challenge", "limits", "cost", "csv", "verbose", "wide", "json",
  "color", "payload", "bin", "page", table.unpack(sources.options) }

local function has_range(opts)
  local texts = lists.append({}, opts.args)
  for _, name in ipairs(compare.swept) do
    lists.append(texts, opts.several[name])
  end
  return lists.find(texts, function(text) return text:find("..", 1, true) end)
end

function compare.why_unused(opts, name)
  if opts.merge and not lists.contains(FOR_MERGE, name) then
    return "--merge only reads files"
  elseif opts.json and (name == "csv" or name == "verbose" or name == "wide") then
    return "--json prints all figures as JSON"
  elseif name == "steps" and not has_range(opts) then
    return "no parameter has a range, such as window=0.1..3"
  end
end

-- What a row should meet, see sim.compare.limits. --limits replaces those of a challenge. The
-- default cost is chosen later, since it depends on the figures that the runs have.
local function goal_of(opts)
  local of_task = opts.challenge and challenges.tasks[opts.challenge].limits or {}
  local bounds = lists.append({}, opts.bounds or {})
  for _, pair in ipairs({ { "messages", of_task.servers }, { "median", of_task.median },
    { "max", of_task.most } }) do
    local is_given = lists.find(bounds, function(bound) return bound.name == pair[1] end)
    if pair[2] and not is_given then
      table.insert(bounds, { name = pair[1], figure = figures.named(pair[1]), number = pair[2],
        is_open = true })
    end
  end
  local cost = opts.cost or opts.run.payload and "bytes"
  return { bounds = bounds, needs_faults = sources.is_given(opts.run),
    challenge = not opts.bounds and opts.challenge or nil,
    names_faults = sources.is_named(opts.typed),
    cost = cost and figures.named(cost) or nil }
end

-- The runs under faults count if the user or the challenge has asked for faults. They are a
-- condition only if the user has named the faults, since a script cannot pass half of a challenge.
local function weigh_faults(goal, opts, rows)
  local name = opts.challenge
  for _, row in ipairs(opts.merge and rows or {}) do
    goal.needs_faults = goal.needs_faults or parts.has_faults(row)
    goal.names_faults = goal.names_faults or row.header.faults ~= nil
    name = name or parts.challenge(row)
  end
  local task = challenges.tasks[name]
  goal.has_challenge = task ~= nil
  if task and task.also then
    goal.needs_faults = true
  end
end

local function merge(opts, goal)
  local rows, had_limits = output.merge(opts)
  local names = statistics.measure_names(statistics.of_rows(rows))
  limits.prefer_metrics(goal, opts.cost, function(name) return lists.contains(names, name) end)
  return { rows = rows, goal = goal, had_limits = had_limits }
end

-- Says if --cost or --limits names a measure that no run has. An event that never happened has a
-- count, so that only gets a warning.
local function why_unknown(rows, goal)
  local names = statistics.measure_names(statistics.of_rows(rows))
  for i, figure in ipairs(limits.named_figures(goal)) do
    local option = i == 1 and "--cost" or "--limits"
    if figure.measure and not lists.contains(names, figure.measure) then
      local why = ("%s: no run has a figure or metric %s; %s"):format(option, figure.measure,
        kinds.suggest(figure.measure, lists.append(lists.append({}, names), figures.names)))
      if figure.key ~= "count" and figure.key ~= "sum" then
        return format.clean(why)
      end
      runs.say("warning: " .. why)
    elseif not figure.measure and lists.contains(names, figure.name) then
      runs.say(("%s is a built-in figure; write %s:mean for your metric"):format(figure.name,
        figure.name))
    end
  end
end

-- Ranks the rows under each condition.
---@param result sim.compare.Result
local function judge(result)
  local goal = result.goal
  result.header = shared_facts.of_rows(result.rows)
  result.choices = labels.of_choices(result.rows)
  result.title = shared_facts.title(result)
  result.groups = standings.rank(result.rows, goal, result.header.faults or "faults")
  result.rows = lists.distinct(lists.map(standings.lines(result.groups), function(line)
    return line.row
  end))
  if goal.picks_winner then
    result.valid = standings.validity(result.groups)
  else
    result.valid = aggregate.all(lists.map(result.rows, rows_of.validity))
  end
end

function compare.main(opts)
  if opts.merge and opts.page then
    return nil, "--page cannot be combined with --merge", failure.BAD_OPTIONS
  end
  local goal, style = goal_of(opts), terminal.style(opts)
  local result = opts.merge and merge(opts, goal) or runs.compare(opts, goal)
  goal.cost = goal.cost or limits.message_figure(result.rows, goal)
  weigh_faults(goal, opts, result.rows)
  local unknown = why_unknown(result.rows, goal)
  result.has_unknown_figure = unknown ~= nil
  goal.picks_winner = (opts.challenge or opts.bounds) ~= nil
  judge(result)
  local is_verbose = opts.verbose or opts.wide
  if opts.json then
    io.stdout:write(results.encode(lists.map(result.rows, function(row)
      return output.encode(row, goal)
    end)), "\n")
  elseif opts.csv then
    io.stdout:write(csv.text(result, is_verbose))
  else
    io.stdout:write(screen.text(result, style, is_verbose))
  end
  if opts.json or opts.csv then
    clone.print_note()
  end
  if opts.page then
    failure.need(system.write(opts.page, page.render(result, opts.several.bin)))
  end
  if unknown then -- after the output, since the runs may have taken long
    return nil, unknown, failure.BAD_OPTIONS
  end
  return marks.status(result.valid)
end

return compare
