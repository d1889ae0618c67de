--- Implements --from, which starts the nodes of a run with an old script, and then deploys the
--- run's own script over it (see sim.nemesis.deployment). It takes the old script with its own
--- arguments, or only the parameters that were different:
---
---     --from old.lua        --from "old.lua quota=3"        --from quota=3

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local mix = require "sim.options.mix"
local probe = require "sim.program.probe"
local worlds = require "hearsay.world"

local from = {}

---@param word string
---@return string? # the start of a parameter, such as "quota="
local function parameter_of(word)
  return word:match(mix.PARAMETER)
end

---@param fault sim.Scheduled
---@return boolean?
local function is_step(fault)
  return faults.get(fault.name).is_step
end

--- Whether --faults has a `deploy` or a `rollback`.
---@param opts sim.Description
---@return boolean
function from.has_steps(opts)
  return lists.find(opts.faults, is_step) ~= nil
end

--- Whether --from has only parameters, so that the old script is the run's own.
---@param opts sim.Description
---@return boolean
function from.is_parameters(opts)
  return mix.is_parameters({ who = "", words = opts.from })
end

-- Returns the old script as the user has named it, and its arguments.
---@param opts sim.Description
---@return string[]
local function words_of(opts)
  if not from.is_parameters(opts) then
    return opts.from
  end
  local changed, command = lists.map(opts.from, parameter_of), description.command(opts)
  command[1] = opts.program.name:match("^.-%.lua")
  return lists.append(lists.filter(command, function(word)
    return not lists.contains(changed, parameter_of(word))
  end), opts.from)
end

--- Returns a run as it would be if the nodes had its own script from the start.
---@param opts sim.Description a run with --from, whose program has been located
---@return sim.Description
function from.new_alone(opts)
  local rest = lists.filter(opts.faults, function(fault) return not is_step(fault) end)
  return description.vary(opts, { from = false, faults = rest[1] and rest or false })
end

--- Returns a run as it would be if the nodes kept the old script.
---@param opts sim.Description a run with --from, whose program has been located
---@return sim.Description
function from.old_alone(opts)
  local words, limits = words_of(opts), opts.program.limits
  local path, why = worlds.find_script(words[1])
  failure.need(path, why and "--from: " .. why, failure.BAD_OPTIONS)
  local bin = limits and limits[1] and { "node", table.unpack(limits) } or {}
  return description.vary(from.new_alone(opts), { bin = lists.append(bin, { words[1] }),
    args = { table.unpack(words, 2) },
    program = { name = words[1], words = { path }, taken = 0, limits = limits } })
end

--- Returns a run without its deployment, with the script that its nodes have in the end.
---@param opts sim.Description a run with --from, whose program has been located
---@return sim.Description
function from.last_alone(opts)
  local last
  for _, step in ipairs(lists.filter(opts.faults, is_step)) do
    if step.from < opts.time_limit and not (last and step.from < last.from) then
      last = step
    end
  end
  return last and last.name == "rollback" and from.old_alone(opts) or from.new_alone(opts)
end

--- Returns the names of the two scripts with their arguments, such as "old.lua quota=3".
---@param opts sim.Description a run with --from, whose program has been located
---@return string old
---@return string new
function from.names(opts)
  return table.concat(words_of(opts), " "), description.title(from.new_alone(opts))
end

--- Returns the two scripts of a run for its cluster.
---@param opts sim.Description a run with --from, whose program has been located
---@return sim.Releases
function from.releases(opts)
  local old, new = from.names(opts)
  return { deploy = { name = new, command = description.command(opts) },
    rollback = { name = old, command = description.command(from.old_alone(opts)) } }
end

--- Raises a failure if a run has a deployment that is not possible, such as that of a program which
--- is no Lua script, or a step of a deployment without --from.
---@param opts sim.Description a description whose program has been located
function from.check(opts)
  local function need(condition, message)
    failure.need(condition, message, failure.BAD_OPTIONS)
  end
  if not opts.from then
    need(not from.has_steps(opts),
      "--faults: deploy and rollback need the old script; name it with --from")
    return
  end
  need(not opts.mix, "--from and --mix cannot be combined")
  need(opts.engine.is_script,
    "--from: only a Lua script in the simulator's sandbox can be deployed")
  need(from.is_parameters(opts) or opts.from[1]:find("%.lua$"),
    "--from: expected the old Lua script, or its old parameters, as in old.lua or quota=3")
end

--- Raises a failure unless both scripts load. The run would try the new one only under load.
---@param opts sim.Description a run with --from, whose program has been located
function from.check_scripts(opts)
  local function check(one, prefix)
    local _, failed = probe(description.command(one), opts.program.limits, opts.disk)
    failure.need(not failed, failed and prefix .. failed.why, failure.COULD_NOT_RUN)
  end
  check(opts, "")
  check(from.old_alone(opts), "--from: ")
end

return from
