--- Reads and describes the reloads of a run. In a reload, the simulator tests a Raft script by
--- passing its state through `save` and `load`; see hearsay.raft.guards.agreement.

local format = require "sim.base.format"

---@class sim.Reload one test of a Raft script's `save` and `load`
---@field node string
---@field time_us integer when the test happened, by the clock of the world
---@field entry integer
---@field saved string the beginning of the saved state, as text
---@field missing? string[] the fields that `load` has read, and that the saved state lacked

local reloads = {}

local QUOTED = 60 -- columns that the quoted state may take

--- The name of these tests in the list of things that Maelstrom lacks. `shrink` adds it to that
--- list if a failure needs the tests.
reloads.NAME = "early trial of `save` and `load`"

--- Returns the simulator's tests of `save` and `load` in a run, oldest first.
---@param world table
---@return sim.Reload[]
function reloads.read(world)
  local list, by_place = {}, {}
  for i, fact in ipairs(world:declarations("reload")) do
    list[i] = { node = fact.node, time_us = fact.time_us, entry = fact.entry, saved = fact.saved }
    by_place[fact.id .. " " .. fact.entry] = list[i]
  end
  for _, fact in ipairs(world:declarations("incomplete reload")) do
    local reload = by_place[fact.id .. " " .. fact.entry]
    if reload then
      reload.missing = fact.missing
    end
  end
  return list
end

---@param reload sim.Reload
---@return string
function reloads.describe(reload)
  local text = ("the simulator tries `save` and `load` at %s, after entry %d: `save` returns %s")
    :format(reload.node, reload.entry, format.cut(reload.saved, QUOTED))
  if reload.missing then
    return ("%s. That lacks `%s`, which `load` reads"):format(text,
      table.concat(reload.missing, "`, `"))
  end
  return text
end

return reloads
