--- The life cycle of a node under faults: it runs, perhaps shuts down, is down, and restarts.
---
--- Every fault that erases a node's memory goes through this module. Most of them combine a stop,
--- which says how the node ends, with a trigger (sim.nemesis.triggers), which says when. Several
--- faults may hold the same node down, and it restarts when the last of them ends.

local files = require "sim.nemesis.files"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local overlap = require "sim.nemesis.overlap"

--- One way to stop a node, such as a kill, SIGTERM or a power failure.
---@class sim.Stop
---@field verb string the words for the fault's description, such as "killed"
---@field halt fun(world: table, id: string): integer? ends a running node at once. It may return a
---   count of effects, such as damaged files; the default is 1
---@field damage string? describes the damage that the stop leaves on the disk
---@field cuts_power boolean? the stop also powers off a machine whose process is already down
---@field is_graceful boolean? SIGTERM and a grace period come before `halt`
---@field is_final boolean? the node never restarts

--- A node that one fault holds down.
---@class sim.Stopped
---@field id string
---@field effects integer the count of effects: usually 1, or 0 if the node was down already
---@field lost_writes integer
---@field is_down boolean whether the node has ended; false while it shuts down after SIGTERM
---@field was_forced boolean? whether the node was still running when the grace period ended
---@field package cluster table
---@field package stop sim.Stop
---@field package release fun(): any
local Stopped = {}
Stopped.__index = Stopped

local lifecycle = {
  GRACE = 10, -- seconds from SIGTERM to SIGKILL, as in `docker stop`
}

local LOOK = 0.05 -- seconds between two checks of a node that is shutting down
local SHOWN = 3 -- the most losses that a description lists

-- The kinds of data loss that an engine reports through world:notes, each with the format of its
-- description.
local LOSSES = {
  { kind = "lost writes", text = "unsynced writes to %s" },
  { kind = "lost name", text = "the name %s (no sync of its folder)" },
  { kind = "lost removal", text = "the removal of %s (no sync of its folder)" },
}

---@param world table
---@param id string
local function kill(world, id)
  world:kill(id)
end

---@type table<"kill"|"crash"|"term"|"power"|"zeros", sim.Stop>
lifecycle.STOPS = {
  kill = { verb = "killed", halt = kill },
  crash = { verb = "killed permanently", halt = kill, is_final = true },
  term = { verb = "got SIGTERM", halt = kill, is_graceful = true },
  power = { verb = "lost power", cuts_power = true,
    halt = function(world, id) world:kill(id, true) end },
  zeros = { verb = "lost power", cuts_power = true, damage = "the lost appends read as zeros",
    halt = function(world, id)
      local before = world:disk_status(id).zero_tails
      world:kill(id, true, true)
      return world:disk_status(id).zero_tails - before
    end },
}

--- Returns how many writes a node's disk has lost so far. This is 0 on real machines, which do not
--- report lost writes.
---@param world table
---@param id string
---@return integer
function lifecycle.lost_writes(world, id)
  return world.lost_writes and world:lost_writes(id) or 0
end

---@package
function Stopped:halt()
  local cluster, id, stop = self.cluster, self.id, self.stop
  local world = cluster.world
  local before = lifecycle.lost_writes(world, id)
  self.is_down = true
  if world:is_running(id) then
    local has_ended = stop.is_graceful and not self.was_forced
    self.effects = stop.halt(world, id) or 1
    cluster:record(id, stop.cuts_power and "power lost" or has_ended and "shut down" or "killed")
  elseif stop.cuts_power and cluster.events:state_of(id).machine == "on" then
    world:power_off(id)
    cluster:record(id, "power lost")
  end
  self.lost_writes = lifecycle.lost_writes(world, id) - before
end

---@package
---@param on_down fun()?
function Stopped:shut_down(on_down)
  local world, since_us = self.cluster.world, self.cluster.world:now_us()
  local function look()
    if self.is_down then
      return
    end
    local note = world:notes(self.id, "shut down")[1]
    self.was_forced = world:is_running(self.id) and not (note and note.time_us >= since_us)
    if self.was_forced and world:now_us() - since_us < lifecycle.GRACE * 1e6 then
      world:after(LOOK, look)
      return
    end
    self:halt()
    if on_down then
      on_down()
    end
  end
  if world:is_running(self.id) then
    self.effects, self.was_forced = 1, true
    self.cluster:record(self.id, "signalled")
    world:instruct(self.id, json.encode({ type = "term" }))
  end
  world:after(LOOK, look)
end

--- Ends this fault's hold on the node, cutting any grace period short. The node restarts, unless
--- the stop is final or another fault still holds it down.
function Stopped:restart()
  if not self.is_down then
    self:halt()
  end
  if not self.stop.is_final and not self.release()
    and not self.cluster.world:is_running(self.id) then
    self.cluster:restart(self.id)
  end
end

--- Whether a fault holds a node down.
---@param cluster table
---@param id string
---@return boolean
function lifecycle.is_held(cluster, id)
  return overlap.is_held(cluster, "kill " .. id)
end

--- Stops a node unless it is down, and holds it down.
---@param cluster table
---@param id string
---@param stop sim.Stop
---@param on_down fun()? a callback for a graceful stop, which runs once the node has exited or its
---   grace period has run out
---@return sim.Stopped
function lifecycle.stop(cluster, id, stop, on_down)
  local self = setmetatable({ cluster = cluster, id = id, stop = stop, effects = 0,
    lost_writes = 0, is_down = false, release = overlap.hold(cluster, "kill " .. id, true) },
    Stopped)
  if stop.is_graceful then
    self:shut_down(on_down)
  else
    self:halt()
  end
  return self
end

--- Adds up a field of some stopped nodes.
---@param all sim.Stopped[]
---@param field "effects"|"lost_writes"
---@return integer
function lifecycle.sum(all, field)
  local sum = 0
  for _, stopped in ipairs(all) do
    sum = sum + stopped[field]
  end
  return sum
end

--- Describes the data that some nodes lost when they were stopped just now. The text continues a
--- sentence such as "n1 lost power" with ", and with it 2 unsynced writes".
---@param world table
---@param all sim.Stopped[]
---@return string # the text, which is empty if they lost nothing
function lifecycle.losses(world, all)
  local texts, count = {}, lifecycle.sum(all, "lost_writes")
  for _, loss in ipairs(count > 0 and LOSSES or {}) do
    for _, stopped in ipairs(all) do
      for _, note in ipairs(world:notes(stopped.id, loss.kind)) do
        local text = note.time_us == world:now_us()
          and loss.text:format(files.describe({ note.text }))
        if text and not lists.contains(texts, text) then
          table.insert(texts, text)
        end
      end
    end
  end
  if texts[1] then
    return ", and with it " .. format.list(texts, SHOWN, tostring)
  end
  return count > 0 and ", and with it " .. format.count(count, "unsynced write") or ""
end

return lifecycle
