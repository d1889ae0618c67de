--- Decides what the rows of a comparison are judged by: its cost, its limits, and whether its
--- faults count. The JSON of a comparison keeps those options, and --merge applies them again.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local parts = require "sim.store.parts"
local sources = require "sim.nemesis.sources"

---@class (exact) sim.compare.Asked the options that judge a comparison, as the user has typed them
---@field cost string?
---@field limits string?
---@field challenge string?

local goals = {}

---@param opts sim.CommandLine
---@return sim.compare.Asked
local function typed(opts)
  return { cost = opts.cost, challenge = opts.challenge,
    limits = opts.given.limits --[[@as string?]] }
end

-- --limits replaces those of a challenge. The default cost is chosen later, since it depends on the
-- figures that the runs have.
---@param asked sim.compare.Asked
---@param run sim.Description
---@param typed_names string[] the options that the user has typed
---@return sim.compare.Goal
local function goal_of(asked, run, typed_names)
  asked.cost = asked.cost or run.payload and "bytes" or nil
  local of_task = asked.challenge and challenges.tasks[asked.challenge].limits or {}
  local bounds = asked.limits and limits.kind(asked.limits) or {}
  for _, pair in ipairs({ { "messages", of_task.servers }, { "median", of_task.median },
    { "max", of_task.most } }) do
    local is_given = lists.find(bounds, function(bound) return bound.name == pair[1] end)
    if pair[2] and not is_given then
      table.insert(bounds, { name = pair[1], figure = figures.named(pair[1]), number = pair[2],
        is_open = true })
    end
  end
  return { asked = asked, bounds = bounds, needs_faults = sources.is_given(run),
    challenge = not asked.limits and asked.challenge or nil,
    picks_winner = (asked.challenge or asked.limits) ~= nil,
    names_faults = sources.is_named(typed_names),
    cost = asked.cost and figures.named(asked.cost) or nil }
end

-- The runs under faults count if the user or the challenge has asked for faults. They are a
-- condition only if the user has named the faults, since a script cannot pass half of a challenge.
---@param goal sim.compare.Goal
---@param name string? the challenge whose options the runs have
local function weigh_challenge(goal, name)
  local task = challenges.tasks[name]
  goal.has_challenge = task ~= nil
  if task and task.also then
    goal.needs_faults = true
  end
end

--- Returns the goal of a comparison that is about to run.
---@param opts sim.CommandLine
---@return sim.compare.Goal
function goals.of_line(opts)
  local goal = goal_of(typed(opts), opts.run, opts.typed)
  weigh_challenge(goal, opts.challenge)
  return goal
end

-- Returns the first value that the files have stored for an option, and warns if another differs.
---@param list sim.Part[]
---@param option "cost"|"limits"|"challenge"
---@return string?
local function stored(list, option)
  local having = lists.filter(list, function(part) return part.data.asked[option] end)
  local text = having[1] and having[1].data.asked[option]
  local other = lists.find(having, function(part) return part.data.asked[option] ~= text end)
  if other then
    io.stderr:write(format.clean(("hearsay: warning: --%s %s from %s applies, although %s has %s")
      :format(option, text, having[1].path, other.path, other.data.asked[option])), "\n")
  end
  return text
end

-- Faults and --payload change the runs, so a merge cannot apply them. They only tell it how the
-- runs were made, which files in format 1 do not record. This returns the run and the typed options
-- without those that the files contradict or already state, and warns about the former.
---@param opts sim.CommandLine
---@param list sim.Part[]
---@return sim.Description
---@return string[]
local function run_of_files(opts, list)
  local labelled = lists.find(list, function(part) return part.data.format end)
  if not labelled then
    return opts.run, opts.typed
  end
  local changes = {}
  for _, name in ipairs({ "payload", table.unpack(sources.options) }) do
    if lists.contains(opts.typed, name) then
      local entry = parts.entry(labelled.data, name)
      if entry ~= parts.option_entry(name, opts.run.given[name]) then
        io.stderr:write(format.clean(("hearsay: warning: --%s has no effect: --merge only reads "
          .. "files, and %s ran %s"):format(name, labelled.path,
          entry and "with " .. entry or "without it")), "\n")
      end
      changes[name] = entry and opts.run[name] or false
    end
  end
  return description.vary(opts.run, changes), {}
end

--- Returns the goal of merged files. An option of the command line replaces the stored one.
---@param opts sim.CommandLine
---@param list sim.Part[]
---@return sim.compare.Goal
function goals.of_files(opts, list)
  local asked = typed(opts)
  asked.cost = asked.cost or stored(list, "cost")
  if not asked.challenge then
    asked.limits, asked.challenge = asked.limits or stored(list, "limits"),
      stored(list, "challenge")
  end
  local goal, name = goal_of(asked, run_of_files(opts, list)), asked.challenge
  for _, part in ipairs(list) do
    goal.needs_faults = goal.needs_faults or parts.has_faults(part.data)
    goal.names_faults = goal.names_faults or part.data.header.faults ~= nil
    goal.has_lost_limits = goal.has_lost_limits or part.data.has_lost_limits
    name = name or parts.challenge(part.data)
  end
  weigh_challenge(goal, name)
  return goal
end

return goals
