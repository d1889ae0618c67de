--- The fault power: a kill that also takes what a program has not synced. For a script every kill
--- does that, so explore draws this one only for programs.

local format = require "sim.base.format"
local kill = require "sim.nemesis.faults.kill"
local lists = require "sim.base.lists"
local record = require "sim.nemesis.record"
local stops = require "sim.nemesis.stops"

local SHOWN = 3 -- losses

-- The notes of an engine, see world:notes.
local LOSSES = {
  { kind = "lost writes", text = "unsynced writes to %s" },
  { kind = "lost name", text = "the name %s (no sync of its folder)" },
}

local stop = stops.for_a_while("kill", "lost power",
  function(cluster, id) cluster.world:kill(id, true) end,
  function(cluster, id) cluster:restart(id) end)

-- Describes what some nodes have lost just now.
---@param world table
---@param ids string[]
---@return string[]
local function losses_of(world, ids)
  local texts = {}
  for _, loss in ipairs(LOSSES) do
    for _, id in ipairs(ids) do
      for _, note in ipairs(world:notes(id, loss.kind)) do
        local text = note.time_us == world:now_us()
          and loss.text:format(format.clean(note.text:match("[^/]*$")))
        if text and not lists.contains(texts, text) then
          table.insert(texts, text)
        end
      end
    end
  end
  return texts
end

---@type sim.Fault
return {
  help = "a kill that also loses what was not synced to disk",
  strikes = "nodes", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  stopped = "killed", erases_memory = true,
  effect = { verb = "discarded", noun = "unsynced write",
    idle = "all was synced, so it acted as a kill" },
  begin = function(cluster, random, nodes)
    local before = stops.count_lost_writes(cluster)
    local text, finish, stopped = stop(cluster, random, nodes)
    local lost = stops.count_lost_writes(cluster) - before
    local losses = losses_of(cluster.world, stopped or {})
    if losses[1] then
      text = ("%s, and with it %s"):format(text, format.list(losses, SHOWN, tostring))
    elseif lost > 0 then
      text = ("%s, and with it %s"):format(text, format.count(lost, "unsynced write"))
    end
    return text, finish, stopped, nil, { effects = function() return lost end }
  end,
  ambush = kill.ambush,
  adversary = "stopped",
  explore = { drawn = "with a disk", ambush_share = 0.8, engines = { "wasm", "supervised" },
    implies = "kill" },
  shrink = { simpler = "kill", nodes_of = stops.nodes_of },
}
