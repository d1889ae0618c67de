--- The sources of faults are the options that make the nemesis inject them: --nemesis, --faults,
--- --ambush and --adversary. Code that must cover all those options uses this module.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"

---@class sim.FaultSource
---@field option string the option's name, such as "ambush". The run's options hold a list under
---   that name
---@field name_of fun(item: any): string returns the name of the fault for an item of that list
---@field is_in_time? fun(item: any, opts: sim.Description): boolean whether the item's fault can
---   begin before the load ends; by default it always can
---@field describe fun(opts: sim.Description): string describes the option for the heading of a run

local sources = {}

---@param name string
---@return string
local function itself(name)
  return name
end

---@type sim.FaultSource[]
sources.all = {
  {
    option = "nemesis",
    name_of = itself,
    describe = function(opts)
      local toggled = lists.filter(opts.nemesis, function(name)
        return not faults.traits(name).is_lasting
      end)
      return table.concat(opts.nemesis, " and ")
        .. (toggled[1] and (" every %s s"):format(opts.nemesis_interval) or "")
    end,
  },
  {
    option = "faults",
    name_of = function(fault) return fault.name end,
    is_in_time = function(fault, opts) return fault.from < opts.time_limit end,
    describe = function(opts) return tostring(opts.given.faults) end,
  },
  {
    option = "ambush",
    name_of = itself,
    describe = function(opts) return "ambush with " .. opts.given.ambush end,
  },
  {
    option = "adversary",
    name_of = itself,
    describe = function(opts) return "an adversary with " .. opts.given.adversary end,
  },
}

--- The names of the options that inject faults, such as "nemesis".
---@type string[]
sources.options = lists.map(sources.all, function(source) return source.option end)

--- Returns the names of the faults that a run's options ask for. A name may occur more than once.
--- --from always asks for `deploy`.
---@param opts sim.Description
---@param how? {in_time: boolean} with `in_time`, only faults that can begin before the load ends
---@return string[]
function sources.names(opts, how)
  local names = { opts.from and "deploy" or nil }
  for _, source in ipairs(sources.all) do
    for _, item in ipairs(opts[source.option] or {}) do
      if not (how and how.in_time and source.is_in_time) or source.is_in_time(item, opts) then
        table.insert(names, source.name_of(item))
      end
    end
  end
  return names
end

--- Whether the user has given any option that injects faults.
---@param opts sim.Description
---@return boolean
function sources.is_given(opts)
  return lists.filter(sources.options, function(option) return opts.given[option] end)[1] ~= nil
end

--- Returns option changes that remove all faults from a run. The given `changes` take precedence.
---@param changes sim.Changes? further changes, which may add new faults
---@return sim.Changes
function sources.none(changes)
  local all = { ["fault-windows"] = false } ---@type sim.Changes
  for _, option in ipairs(sources.options) do
    all[option] = false
  end
  for name, value in pairs(changes or {}) do
    all[name] = value
  end
  return all
end

--- Returns a short description of each fault option that a run has.
---@param opts sim.Description
---@return string[]
function sources.describe(opts)
  return lists.map(sources.all, function(source)
    return opts[source.option][1] and source.describe(opts) or nil
  end)
end

--- Whether the user has named faults, and not only a challenge that has some.
---@param typed string[] the names of the options on the command line
---@return boolean
function sources.is_named(typed)
  return lists.find(sources.options, function(name) return lists.contains(typed, name) end) ~= nil
end

return sources
