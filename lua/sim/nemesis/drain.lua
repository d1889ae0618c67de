--- Stops a simulated script cleanly, as `hearsay live node` does at SIGTERM (see live.drain).
---
--- Clients get error 11 from the start. The script gets live_stop if it has asked for that, so that
--- a Raft leader can hand over. The drain ends when the script says that it holds nothing for the
--- other nodes, when it has been idle for a third of the limit, or at the limit. Then its input is
--- closed, it finishes its requests, and it exits. Unlike after a kill, its disk keeps all writes.

local lists = require "sim.base.lists"

---@class sim.Drain
---@field is_over boolean whether the node has ended
---@field private cluster table
---@field private id string
---@field private began_us integer
---@field private closed_us integer? when the node's input was closed
---@field private has_handed_over boolean? the script has replied that it needs no drain
---@field private done fun()
local Drain = {}
Drain.__index = Drain

local drain = {
  LIMIT = 9, -- seconds, the default of --drain
  LAST_SECONDS = 1, -- the time that a script gets to exit after its input is closed
}

local LOOK = 0.01 -- seconds between two checks of the node

-- Whether the node still runs in the incarnation that this drain began with. A fault may have
-- killed it, and even restarted it.
---@private
---@return boolean
function Drain:has_node()
  return self.cluster.drains[self.id] == self and self.cluster.world:is_running(self.id)
end

--- Ends the node now, without waiting any longer.
function Drain:finish()
  if self.is_over then
    return
  elseif self:has_node() then
    self.cluster.world:exit(self.id)
    self.cluster:record(self.id, "shut down")
  end
  self.is_over = true
  self.done()
end

---@private
---@return boolean
function Drain:may_close_input()
  local world = self.cluster.world
  local active_us, owes_replies = world:pending_work(self.id)
  local has_nobody_to_tell = #self.cluster.nodes == 1 or self.has_handed_over
  local idle_until_us = math.max(active_us, self.began_us) + drain.LIMIT * 1e6 / 3
  return has_nobody_to_tell and not owes_replies
    or world:now_us() >= math.min(self.began_us + drain.LIMIT * 1e6, idle_until_us)
end

---@package
function Drain:look()
  local world = self.cluster.world
  if self.is_over or not self:has_node() then
    return self:finish()
  elseif not self.closed_us and self:may_close_input() then
    self.closed_us = world:now_us()
    world:close_input(self.id)
  end
  local _, owes_replies = world:pending_work(self.id)
  if self.closed_us
    and (not owes_replies or world:now_us() >= self.closed_us + drain.LAST_SECONDS * 1e6) then
    return self:finish()
  end
  world:after(LOOK, function() self:look() end)
end

---@package
function Drain:announce()
  local client = self.cluster:client()
  client:request(self.id, { type = "live_stop" }, drain.LIMIT, function(reply)
    self.has_handed_over = reply and not reply.needs_drain
  end)
end

--- Begins to stop a script that runs.
---@param cluster table see sim.run.cluster
---@param id string
---@param done fun() called once the node has ended, or a fault has killed it
---@return sim.Drain
function drain.begin(cluster, id, done)
  local world = cluster.world
  local self = setmetatable({ cluster = cluster, id = id, began_us = world:now_us(),
    is_over = false, done = done }, Drain)
  cluster.drains[id] = self
  cluster:record(id, "signalled")
  world:refuse_clients(id)
  if lists.find(world:declarations("takes live_stop"), function(it) return it.node == id end) then
    self:announce()
  end
  world:after(LOOK, function() self:look() end)
  return self
end

return drain
