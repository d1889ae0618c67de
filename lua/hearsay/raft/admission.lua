-- Bounds the requests that are under way, so that those which are let in finish in time.
--
-- A request that began behind `load` bytes and took `seconds` shows how fast the queue moves. The
-- bound is the load that would take half of the deadline at that speed (Little's law).

local OVERHEAD = 512 -- bytes that a request costs besides its text
local LIGHT = 32 << 10 -- bytes that are let in however slow the group is

---@class raft.Admission
---@field server table see hearsay.raft
---@field bound number bytes
---@field load integer bytes under way
---@field count integer requests under way
local Admission = {}
Admission.__index = Admission

local admission = { OVERHEAD = OVERHEAD }

---@param server table
---@return raft.Admission
function admission.new(server)
  return setmetatable({ server = server, bound = math.huge, load = 0, count = 0 }, Admission)
end

--- Lets a request in, if there is room. There is always room for one.
---@param bytes integer
---@return integer? load with this request; nil if it is refused
function Admission:enter(bytes)
  local load = self.load + bytes + OVERHEAD
  if self.count > 0 and load > math.min(self.bound, self.server.options.backlog) then
    return nil
  end
  self.load, self.count = load, self.count + 1
  return load
end

---@param bytes integer as for `enter`
function Admission:leave(bytes)
  self.load, self.count = self.load - bytes - OVERHEAD, self.count - 1
end

--- Adapts the bound to the time that a request took.
---@param load integer from `enter`
---@param seconds number
function Admission:adapt(load, seconds)
  local target = self.server.timing.deadline / 2 + self.server.options.window
  if seconds > target then
    self.bound = math.max(LIGHT, math.min(self.bound, load * target / seconds))
  elseif seconds > 0 then
    self.bound = math.max(self.bound, load * target / seconds)
  end
end

--- Whether so little is under way that it causes no queue.
---@return boolean
function Admission:is_light()
  return self.load <= LIGHT or self.count <= 1
end

return admission
