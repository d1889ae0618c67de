--- `./sim compare`: runs several scripts, parameters or topologies under several conditions, puts
-- their figures side by side, and names the cheapest choice under each condition.
-- @module sim.commands.compare

local aggregate = require "sim.verdict.aggregate"
local challenges = require "sim.options.challenges"
local clone = require "sim.program.clone"
local csv = require "sim.compare.csv"
local failure = require "sim.base.failure"
local figures = require "sim.compare.figures"
local folders = require "sim.store.folder"
local format = require "sim.base.format"
local goals = require "sim.compare.goals"
local kinds = require "sim.base.kinds"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local output = require "sim.compare.output"
local page = require "sim.compare.page"
local plan = require "sim.compare.plan"
local program = require "cli.program"
local rows_of = require "sim.compare.rows"
local runs = require "sim.compare.runs"
local screen = require "sim.compare.comparison_screen"
local shared_facts = require "sim.compare.shared_facts"
local sources = require "sim.nemesis.sources"
local standings = require "sim.compare.standings"
local statistics = require "sim.compare.statistics"
local sweep = require "sim.compare.sweep"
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

local STORED_GROUP, STORED_FILE = "comparisons", "comparison.json"

local compare = {
  summary = "compare scripts, topologies and parameters, also under faults",
  usage = { "SCRIPT SCRIPT .. [OPTIONS]", "SCRIPT NAME=LOW..HIGH NAME=A,B,C .. [OPTIONS]",
    '--bin "SCRIPT ARGUMENTS" --bin .. [OPTIONS]',
    "--merge FILE .. [--csv | --json] [--page FILE]" },
  about = {
    "Prints one table, with a line for each choice: each script, each value of a parameter, and "
      .. "each --topology. Give a parameter a range or a list to try its values. You can repeat "
      .. "--bin. The cheapest choice that stays within the limits of --challenge or --limits wins, "
      .. "if it is clearly ahead. The table has the worst value of each figure among the seeds.",
    "A list or a range in --node-count, --rate, --latency, --loss or the percentage of --mix gives "
      .. "several conditions, and each has its own winner. A fault that you name, as with --faults "
      .. "or --nemesis, is a condition too. If you name none, each row is also checked under "
      .. "partitions.",
    "Each comparison is kept in store/comparisons. --merge shows it again without any run, also "
      .. "as CSV, as a page, or with another cost and other limits.",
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
    { "a page of the last comparison", "compare --merge store/comparisons/latest --page a.html" },
  },
  takes_run = true, takes_several = true, swept = { "mix", table.unpack(plan.SWEPT) },
  first_value = plan.first_value, first_arguments = plan.first_arguments, adds_faults = true,
  first_program = plan.first_program, graphs_in = sweep.graphs, nodes_of_runs = plan.first_nodes,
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
    { name = "merge", is_neutral = true,
      help = "Show a stored comparison again, or combine the --json files of several machines" },
    { name = "store", takes = "DIR", default = "store", is_neutral = true,
      help = "Folder in which the comparison is kept" },
  },
  status = "0 all rows are valid (or, with limits, each condition has a choice that meets them), "
    .. "1 otherwise, 2 interrupted or no verdict, 254 bad options, 255 could not run",
}

-- The options of a challenge are defaults.
compare.presets = challenges.presets_of

-- The options that --merge uses. It has notes of its own about a program, faults and --payload.
local FOR_MERGE = { "merge", "challenge", "limits", "cost", "csv", "verbose", "wide", "json",
  "color", "payload", "bin", "page", table.unpack(sources.options) }

local function has_range(opts)
  return lists.find(opts.words, function(word) return word:find("%.%.[%d+-]") end)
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

-- Reads the files of --merge. A stored comparison may be named by its folder.
local function merge(opts)
  failure.need(opts.args[1], ("--merge: expected files that %s compare --json wrote, or a stored "
    .. "comparison such as %s/%s/latest"):format(program.sim, opts.store, STORED_GROUP),
    failure.BAD_OPTIONS)
  opts.args = lists.map(opts.args, function(path)
    return system.is_file(path .. "/" .. STORED_FILE) and path .. "/" .. STORED_FILE or path
  end)
  local rows, list = output.merge(opts)
  local goal = goals.of_files(opts, list)
  local names = statistics.measure_names(statistics.of_rows(rows))
  limits.prefer_metrics(goal, function(name) return lists.contains(names, name) end)
  return { rows = rows, goal = goal }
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

-- Stores a comparison. A failure is only a warning, since the result is still of use.
local function keep(result, opts)
  local _, why = failure.catch(folders.keep, opts.store, STORED_GROUP, STORED_FILE,
    output.text(result))
  if why then
    runs.say("warning: " .. why)
  end
end

function compare.main(opts)
  local result = opts.merge and merge(opts) or runs.compare(opts, goals.of_line(opts))
  local goal = result.goal
  goal.cost = goal.cost or limits.message_figure(result.rows, goal)
  local unknown = why_unknown(result.rows, goal)
  result.has_unknown_figure = unknown ~= nil
  judge(result)
  if not opts.merge then
    keep(result, opts)
  end
  local is_verbose = opts.verbose or opts.wide
  if opts.json then
    io.stdout:write(output.text(result))
  elseif opts.csv then
    io.stdout:write(csv.text(result, is_verbose))
  else
    io.stdout:write(screen.text(result, terminal.style(opts), is_verbose))
  end
  if opts.json or opts.csv then
    clone.print_note()
  end
  if opts.page then
    failure.need(system.write(opts.page, page.render(result)))
  end
  if unknown then -- after the output, since the runs may have taken long
    return nil, unknown, failure.BAD_OPTIONS
  end
  return marks.status(result.valid)
end

return compare
