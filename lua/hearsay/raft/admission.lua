-- Bounds the requests that are under way, so that those which are let in finish in time.
--
-- A request that began behind `load` bytes and took `seconds` shows how fast the queue moves. The
-- bound is the load that would take a share of the deadline at that speed (Little's law).
-- Light traffic has no queue. It neither lowers the bound nor can raise it again, so the bound is
-- forgotten after a calm time.

local node = require "hearsay"

local OVERHEAD = 512 -- bytes that a request costs besides its text
local LIGHT = 32 << 10 -- bytes that are let in however slow the group is
local CALM = 30 -- seconds without a slow or refused request

---@class raft.Admission
---@field server table see hearsay.raft
---@field share number of the deadline, that a request should take at most
---@field bound number bytes; the last request may exceed it
---@field strained_at number when a request was last slow or refused
---@field load integer bytes under way
---@field count integer requests under way
local Admission = {}
Admission.__index = Admission

local admission = { OVERHEAD = OVERHEAD }

---@param server table
---@param share number
---@return raft.Admission
function admission.new(server, share)
  return setmetatable({ server = server, share = share, bound = math.huge, strained_at = -math.huge,
    load = 0, count = 0 }, Admission)
end

--- Whether a request may come in. There is always room for one.
---@param bytes integer
---@return boolean
function Admission:has_room(bytes)
  local load = self.load + bytes + OVERHEAD
  if self.load >= self.bound and node.now() - self.strained_at > CALM then
    self.bound = math.huge
  end
  if self.count > 0 and (self.load >= self.bound or load > self.server.options.backlog) then
    self.strained_at = node.now()
    return false
  end
  return true
end

--- Lets a request in. Call it after all that may raise, or that room is never free again.
---@param bytes integer
---@return integer load with this request
function Admission:enter(bytes)
  self.load, self.count = self.load + bytes + OVERHEAD, self.count + 1
  return self.load
end

---@param bytes integer as for `enter`
function Admission:leave(bytes)
  self.load, self.count = self.load - bytes - OVERHEAD, self.count - 1
end

--- Adapts the bound to the time that a request took.
---@param load integer from `enter`
---@param seconds number
function Admission:adapt(load, seconds)
  local target = self.share * self.server.timing.deadline + self.server.options.window
  if seconds > target and load > LIGHT then
    self.strained_at = node.now()
    self.bound = math.max(LIGHT, math.min(self.bound, load * target / seconds))
  elseif seconds > 0 and seconds <= target then
    self.bound = math.max(self.bound, load * target / seconds)
  end
end

--- Whether so little is under way that it causes no queue.
---@return boolean
function Admission:is_light()
  return self.load <= LIGHT or self.count <= 1
end

return admission
