--- Turns the command line of compare into the rows of its table. Each row has two runs, one without
--- faults and one with them.
---
--- A row is one choice under one condition. The user controls the choices: the script, its
--- parameters and the topology. The user does not control the conditions: the number of nodes, the
--- rate, the latency, the loss, and which nodes --mix changes. Only rows with the same condition
--- compete with each other.

local challenge_runs = require "sim.options.challenge_runs"
local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local mix = require "sim.options.mix"
local option_table = require "sim.options.table"
local options = require "sim.options"
local parser = require "sim.options.parser"
local row_nodes = require "sim.compare.row_nodes"
local sources = require "sim.nemesis.sources"
local sweep = require "sim.compare.sweep"

--- The swept conditions of a row, by option, such as `{ ["--loss"] = 5 }`. A share is in percent.
--- "--mix" has the text of that option without its swept parameters, or "none".
---@alias sim.compare.Condition table<string, number|string>

--- One value of a swept parameter or option.
---@class sim.compare.Value
---@field words string[] the words that this value adds to the name of a row
---@field choice string[]? the words that it adds to the row's choice
---@field condition sim.compare.Condition? what it adds to the row's condition
---@field setting table<string, number|string> the value, by the name of its parameter or option
---@field changes sim.Changes

local plan = {
  --- In compare, these options of a run accept a list or a range. So does --mix.
  SWEPT = { "node-count", "rate", "latency", "loss" },
}

local MAX_RUNS = 2000000

local function refuse(message, ...)
  failure.raise(format.clean(message:format(...)), failure.BAD_OPTIONS)
end

-- Converts a swept value to a number if possible. Shares are expressed in percent, so both "5%" and
-- `--loss 0.05` give 5.
---@param name string
---@param text string
---@return number|string
local function setting_of(name, text)
  local share = (name == "--loss" or text:find("%%$")) and kinds.share(text)
  return share and tonumber(("%.12g"):format(share * 100)) or kinds.number(-1e100, 1e100)(text)
    or text
end

---@param words string[] parameters such as window=0.5
---@param prefix string the text to put before each name in the result
---@return table<string, number|string>
local function settings_of(words, prefix)
  local setting = {}
  for _, word in ipairs(words) do
    local name, text = word:match("^(.-)=(.*)$")
    setting[prefix .. name] = setting_of(name, text)
  end
  return setting
end

---@param name string
---@param text string
---@return any
local function parsed(name, text)
  local option = assert(lists.find(option_table.of_run, function(one) return one.name == name end))
  local value, hint = option.parse(text)
  if value == nil then
    refuse("--%s %s: %s", name, kinds.quote(text), hint)
  end
  return value
end

---@param name string
---@param values string[]
---@return sim.compare.Value[]
local function option_values(name, values)
  return lists.map(values, function(text)
    local setting = { ["--" .. name] = setting_of("--" .. name, text) }
    return { words = { "--" .. name, text }, changes = { [name] = parsed(name, text) },
      setting = setting, condition = setting }
  end)
end

-- Expands one part of --mix, such as `10,20%:window=1,2`, into all combinations of its percentages
-- and parameter values. A percentage of 0 gives a single variant without `text`. Only numeric
-- parameters are swept, because --mix has no other way to pass a string with commas.
---@param text string
---@param steps integer
---@return {text: string?, condition: string?, choice: string[]?, setting: table}[] forms
---@return string? axis # the name under which the part's percentage is plotted
local function part_forms(text, steps)
  local who, command = text:match("^%s*([^:]-)%s*:(.*)$")
  local words, forms = command and kinds.command_words(command), {}
  if not words then
    return { { text = text, condition = text, setting = {} } }
  end
  local swept = lists.filter(words, function(word)
    return word:find(mix.PARAMETER .. "[%d.,eE+-]+$")
  end)
  local settings = sweep.expand(swept, #swept, steps)
  local unswept = kinds.command_text(lists.map(words, function(word)
    return settings[2] and lists.contains(swept, word) and word:match("^[^=]*") or word
  end))
  local axis = who:find("%%") and "share of " .. unswept or nil
  for _, share in ipairs(axis and sweep.option_values("--mix", who, steps) or { who }) do
    for _, setting in ipairs(kinds.share(share) == 0 and {} or settings) do
      local form = { setting = settings_of(setting, "mixed "), condition = share .. ":" .. unswept,
        choice = lists.map(setting, function(word) return "mixed:" .. word end) }
      form.text = share .. ":" .. kinds.command_text(lists.map(words, function(word)
        local name = word:match(mix.PARAMETER)
        return lists.find(setting, function(one) return one:match(mix.PARAMETER) == name end)
          or word
      end))
      if axis then
        form.setting[axis] = setting_of(axis, share)
      end
      forms[#forms + 1] = form
    end
    if axis and kinds.share(share) == 0 then
      forms[#forms + 1] = { setting = { [axis] = 0 } }
    end
  end
  return forms, axis
end

--- Returns the first value of an option that may be a list or a range. The parser uses that value
--- to check the run.
---@param name string
---@param text string
---@return string
function plan.first_value(name, text)
  if name == "mix" then
    return table.concat(lists.map(mix.split(text), function(part)
      return (part:gsub("^[^:]*%%[^:]*", function(who)
        return (sweep.option_values("--mix", who, 2) or { who })[1]
      end))
    end), ";")
  end
  return lists.contains(plan.SWEPT, name) and (sweep.option_values("--" .. name, text, 2) or {})[1]
    or text
end

--- Returns a program with the first value of each of its own lists and ranges.
---@param text string
---@return string
function plan.first_program(text)
  return sweep.program(text, 2)[1].command
end

--- Returns the program's arguments, with the first value of each swept parameter. The program is
--- started with them to find its workload.
---@param opts sim.CommandLine
---@return string[]
function plan.first_arguments(opts)
  local settings, rest = sweep.expand(opts.args, opts.parameter_count or 0, 2)
  return lists.append(settings[1], rest)
end

---@param a table
---@param b table
---@return table
local function joined(a, b)
  local both = {}
  for _, from in ipairs({ a, b }) do
    for key, value in pairs(from) do
      both[key] = value
    end
  end
  return both
end

---@param list string[]
---@param more string[]
---@return string[] # a new list
local function followed(list, more)
  return lists.append(lists.append({}, list), more)
end

local function check_count(count)
  if count > MAX_RUNS then
    refuse("that makes %s runs; the limit is %s. Lower --seeds or --steps", format.whole(count),
      format.whole(MAX_RUNS))
  end
end

-- Returns the values of --mix. The first value is the unmixed cluster, which is the baseline.
---@param texts string[] the text of each --mix option
---@param steps integer
---@return sim.compare.Value[]
local function mix_values(texts, steps)
  local mixes = { { texts = {}, conditions = {}, choice = {}, setting = {} } }
  local plain = { ["--mix"] = "none" }
  local parts = mix.split(table.concat(texts, ";"))
  for _, text in ipairs(parts) do
    local forms, axis = part_forms(text, steps)
    local longer = {}
    check_count(#mixes * #forms)
    for _, before in ipairs(mixes) do
      for _, form in ipairs(forms) do
        longer[#longer + 1] = { texts = followed(before.texts, { form.text }),
          conditions = followed(before.conditions, { form.condition }),
          choice = followed(before.choice, form.choice or {}),
          setting = joined(before.setting, form.setting) }
      end
    end
    mixes = longer
    if axis and not parts[2] then -- plot the unmixed cluster as the point at 0%
      plain = { [axis] = 0 }
    end
  end
  local unmixed = { words = {}, setting = plain, condition = { ["--mix"] = "none" },
    changes = { mix = false } }
  return lists.append({ unmixed }, lists.map(mixes, function(one)
    local text = table.concat(one.texts, ";")
    return one.texts[1] and { words = { "--mix", text }, setting = one.setting, choice = one.choice,
      condition = { ["--mix"] = table.concat(one.conditions, ";") },
      changes = { mix = parsed("mix", text) } }
  end))
end

-- Returns everything that is swept for one script, as lists of values: one list for the
-- parameters, one for each swept option, and last one for --mix.
---@param opts sim.CommandLine
---@return sim.compare.Value[][] dimensions
---@return string[] args # the script's arguments that are the same in all rows
---@return string[] swept # the names of the swept options
local function dimensions_of(opts)
  local settings, args = sweep.expand(opts.args, opts.parameter_count or 0, opts.steps)
  local swept = {}
  local dimensions = { lists.map(settings, function(words)
    return { words = words, choice = words, setting = settings_of(words, ""), changes = {} }
  end) }
  for _, name in ipairs(plan.SWEPT) do
    local texts = opts.several[name]
    local values = texts[1] and sweep.option_values("--" .. name, texts[#texts], opts.steps)
    if values then
      dimensions[#dimensions + 1], swept[#swept + 1] = option_values(name, values), name
    end
  end
  if opts.several.mix[1] then
    table.insert(dimensions, mix_values(opts.several.mix, opts.steps))
    table.insert(swept, "mix")
  end
  return dimensions, args, swept
end

---@param command string
---@param words string[]
---@return string
local function with_words(command, words)
  return table.concat(followed({ command }, lists.map(words, kinds.quote)), " ")
end

-- Returns every way to pick one form of a program, and one value from each dimension. In each
-- result, `name` labels the row, and `bin` is the command that its nodes run.
---@param forms {command: string, swept: string[]}[] see sweep.program
---@param dimensions sim.compare.Value[][]
---@return table[]
local function combinations(forms, dimensions)
  local all = lists.map(forms, function(form)
    return { name = form.command, choice = form.command, condition = {},
      setting = settings_of(form.swept, ""), changes = {}, swept = form.swept }
  end)
  for _, values in ipairs(dimensions) do
    local longer = {}
    for _, before in ipairs(all) do
      for _, value in ipairs(values) do
        local name = with_words(before.name, value.words)
        longer[#longer + 1] = { name = name, bin = before.bin or name,
          unmixed = value.changes.mix ~= nil and before.name or nil,
          choice = with_words(before.choice, value.choice or {}),
          condition = joined(before.condition, value.condition or {}),
          setting = joined(before.setting, value.setting),
          changes = joined(before.changes, value.changes),
          swept = followed(before.swept, value.words) }
      end
    end
    all = longer
  end
  return all
end

-- Refuses a parameter that tells rows apart, if a later word of the command sets it again. The
-- row would have the name of a value that never ran.
---@param one table see `combinations`
---@param args string[] the arguments that follow its command
---@param has_rivals boolean whether there are other programs, whose own parameters name their rows
local function check_overrides(one, args, has_rivals)
  local own = assert(kinds.command_words(one.bin))
  local words = followed(own, args)
  for at, word in ipairs(own) do
    local name = word:match("^([%a_][%w_]*)=")
    local from = name and (lists.contains(one.swept, word) and at or has_rivals and #own)
    local later = from and lists.find({ table.unpack(words, from + 1) }, function(other)
      return other ~= word and other:match("^([^=]*)=") == name
    end)
    if later then
      refuse("%s would replace %s. Give each script its %s once, as in --bin \"mine.lua %s\"",
        later, word, name, later)
    end
  end
end

-- If --faults or --mix mentions n0, the nodes of that run are numbered from n0. This gives the runs
-- without that option the same nodes.
---@param runs sim.Description[]
---@return sim.Description[]
local function with_same_count(runs)
  local counted = lists.find(runs, function(run)
    return not run.engine.server and run.given["node-count"]
  end)
  return lists.map(runs, function(run)
    local has_nodes = run.given.nodes or run.given["node-count"]
    return counted and not has_nodes and description.vary(run, { ["node-count"] = #counted.nodes })
      or run
  end)
end

-- Adapts the two runs of each row to a challenge, for example by adding --converge. If the
-- challenge has an extra run with faults, as 3d does, that becomes the row's second run, unless the
-- user has chosen faults or their interval.
---@param task table
---@param runs sim.Description[]
---@param asked sim.Description
local function use_challenge(task, runs, asked)
  for i = 1, #runs, 2 do
    local listed = challenge_runs.list(task, runs[i])
    runs[i] = listed[1]
    if sources.is_given(asked) then
      runs[i + 1] = challenge_runs.list(task, runs[i + 1])[1]
    elseif listed[2] and not asked.given["nemesis-interval"] then
      runs[i + 1] = listed[2]
    end
  end
end

---@param opts sim.CommandLine
---@return boolean
local function has_chosen_nodes(opts)
  return (opts.asked.nodes or opts.asked["node-count"] or opts.run.live) ~= nil
end

-- Lists the rows, each with its run, before any program is located.
---@param opts sim.CommandLine
---@return sim.compare.Planned[]
---@return string[] swept
---@return string[] args
local function list_rows(opts)
  local planned, topologies, base = {}, opts.several.topology, opts.run
  local dimensions, args, swept = dimensions_of(opts)
  if not has_chosen_nodes(opts) then
    -- The nodes may have come from the graph of the first row, and other rows have other graphs.
    base = description.vary(base, { nodes = false, ["node-count"] = false })
  end
  local forms, count = {}, 0.0
  for i, bin in ipairs(opts.several.bin) do
    forms[i] = sweep.program(bin, opts.steps)
    count = count + 2 * #forms[i] * math.max(#topologies, 1) * opts.seeds
  end
  for _, values in ipairs(dimensions) do
    count = count * #values
  end
  check_count(count)
  for i, bin in ipairs(opts.several.bin) do
    for _, one in ipairs(combinations(forms[i], dimensions)) do
      check_overrides(one, args, opts.several.bin[2] ~= nil)
      for _, topology in ipairs(topologies[1] and topologies or { opts.run.topology }) do
        table.insert(planned, {
          row = { script = one.name, topology = topology, unmixed = one.unmixed,
            choice = one.choice, condition = one.condition, program = bin,
            setting = next(one.setting) and one.setting or nil },
          run = description.vary(base, joined(one.changes, { args = args,
            bin = kinds.command_words(one.bin), topology = topologies[1] and topology or false })),
        })
      end
    end
  end
  return planned, swept, args
end

--- Returns the nodes of the first row whose graph names any. The parser checks a single run, whose
--- --faults may name such a node.
---@param opts sim.CommandLine
---@return sim.Changes?
function plan.first_nodes(opts)
  return row_nodes.first((list_rows(opts)))
end

--- Plans a comparison. Raises a failure if one of its runs cannot run.
---@param opts sim.CommandLine
---@return table[] rows # the rows, still without their results; see sim.compare.Row
---@return sim.Description[] runs # two runs for each row: its own, and one with further faults
---@return string[] swept # the names of the options that differ between rows
---@return string[] args # the script's arguments that are the same in all rows
---@return string[] warnings # about the options of the rows
function plan.make(opts)
  local faulty = sources.is_given(opts.run) and {} or { nemesis = faults.of_maelstrom }
  -- The faults of a challenge such as 3c are part of it, so its figures are those under them. A
  -- fault that restarts nodes gives them a disk, which the runs without it must not inherit.
  local plain = sources.is_named(opts.typed) and sources.none({ disk = opts.asked.disk ~= nil })
    or {}
  local command = setmetatable({ typed = opts.typed, challenge = opts.challenge },
    { __index = parser.RUN })
  local planned, swept, args = list_rows(opts)
  local rows, runs, warnings = {}, {}, {}
  for place, one in ipairs(has_chosen_nodes(opts) and planned or row_nodes.assign(planned)) do
    interrupts.raise_if_pending()
    rows[place], one.row.place = one.row, place
    local run, said = options.resolve(description.vary(one.run, plain), command)
    lists.append(runs, { run, (options.resolve(description.vary(one.run, faulty))) })
    lists.append(warnings, lists.filter(said, function(note) return note:find("^warning: ") end))
  end
  runs = with_same_count(runs)
  if opts.challenge then
    use_challenge(challenges.tasks[opts.challenge], runs, opts.run)
  end
  return rows, runs, swept, args, lists.distinct(warnings)
end

return plan
