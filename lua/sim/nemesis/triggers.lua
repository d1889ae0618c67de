--- What the faults share that a call to the disk sets off. A node is stopped right after a write or
--- a rename, or during a sync, and restarts when the window ends.

local disks = require "sim.nemesis.disks"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local targets = require "sim.nemesis.targets"

local triggers = {
  --- For a fault's `calls`. "write2" is the second write in the window.
  CALLS = { "write", "write2", "write3", "sync", "sync2", "sync3", "rename" },
}

local WATCHED = { write = { "overwrite", "append", "truncate" }, sync = { "sync" },
  rename = { "rename" } }
local ORDINALS = { "next", "second", "third" }

--- Returns the `begin` of such a fault.
---@param verb string for its description, such as "killed"
---@param stop fun(world: table, id: string): integer returns its effects
---@return sim.Begin
function triggers.at_call(verb, stop)
  return function(cluster, random, nodes, _, kind)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local call, digit = assert(kind):match("^(%l+)(%d?)$")
    local world, nth, restarts, effects = cluster.world, tonumber(digit) or 1, {}, 0
    local window
    local function on_call(id)
      if window:count(id) < nth or not world:is_running(id) then
        return
      end
      local before = world:lost_writes(id)
      effects = effects + stop(world, id)
      local lost = world:lost_writes(id) - before
      local text = ("%s %s a %s"):format(verb, call == "sync" and "during" or "after", call)
      if lost > 0 then
        text = ("%s, and with it %s"):format(text, format.count(lost, "unsynced write"))
      end
      table.insert(restarts, (window:take_away(id, text)))
    end
    window = disks.open(cluster, group,
      { calls = WATCHED[call], outcome = "watched", on_call = on_call })
    return ("waits for the %s %s of %s"):format(ORDINALS[nth], call, who), function()
      window:close()
      for _, restart in ipairs(restarts) do
        restart()
      end
    end, nil, nil, window:details(function() return effects end)
  end
end

--- The nodes that a window has stopped, or else watched, for `shrink.nodes_of`.
---@param window sim.Window
---@return string[]?
function triggers.nodes_of(window)
  local stopped = lists.map(window.absences, function(absence) return absence.node end)
  return stopped[1] and stopped or window.struck
end

return triggers
