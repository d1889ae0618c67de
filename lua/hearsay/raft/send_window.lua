-- Limits the bytes of changes that a server has sent on, since it does not know in advance how fast
-- the group is. A change cannot be withdrawn once it is sent, so a burst on a slow link would stall
-- the group long after the clients have given up. Changes that do not fit wait here, in order.
--
-- As in TCP's slow start, the window grows whenever a change completes in time while other changes
-- are waiting. It halves, down to its initial size, when a sent change misses its deadline.

local node = require "hearsay"

local FIRST_BYTES = 64 << 10
local GROWTH = 3 -- the window grows by this many bytes for each byte of a completed change

---@class raft.Sendable
---@field bytes integer The size of the change.
---@field deadline number The change is given up at this time.
---@field changed hearsay.condition It is notified when the change may be sent, or is dropped.
---@field sent_at number|false The window let the change pass at this time.
---@field is_dropped boolean The window will never let it pass.

---@class raft.SendWindow
---@field bytes number The size of the window. The last change that passes may exceed it.
---@field in_flight integer The bytes of the changes that have passed, and are not done.
---@field waiting table<integer, raft.Sendable> The queue of the changes that have not passed.
---@field first integer The position of the oldest change in that queue.
---@field last integer The position of the newest.
local Window = {}
Window.__index = Window

local send_window = {}

---@return raft.SendWindow
function send_window.new()
  return setmetatable({ bytes = FIRST_BYTES, in_flight = 0, waiting = {}, first = 1, last = 0 },
    Window)
end

-- Releases waiting changes in order while the window has room. On the way, it drops the changes
-- whose deadline is at or before `too_soon`.
---@param self raft.SendWindow
---@param too_soon number
local function let_pass(self, too_soon)
  while self.first <= self.last do
    local change = self.waiting[self.first]
    if change.is_dropped or change.deadline <= too_soon then
      change.is_dropped = true
    elseif self.in_flight < self.bytes then
      change.sent_at, self.in_flight = node.now(), self.in_flight + change.bytes
    else
      return
    end
    self.waiting[self.first], self.first = nil, self.first + 1
    change.changed:notify()
  end
end

--- Waits until a change may be sent.
---@param change raft.Sendable
---@return boolean may false if it can no longer be done in time
function Window:enter(change)
  if self.first > self.last and self.in_flight < self.bytes then
    change.sent_at, self.in_flight = node.now(), self.in_flight + change.bytes
    return true
  end
  self.waiting[self.last + 1] = change
  self.last = self.last + 1
  let_pass(self, -math.huge)
  while not (change.sent_at or change.is_dropped) and node.now() < change.deadline do
    change.changed:wait(math.max(change.deadline - node.now(), 0.001))
  end
  return change.sent_at ~= false
end

--- Finishes a change that was passed to `enter`, adjusts the window, and releases waiting changes.
---@param change raft.Sendable
---@param is_done boolean whether it was applied
function Window:leave(change, is_done)
  change.is_dropped = true
  if not change.sent_at then
    return
  end
  local now = node.now()
  self.in_flight = self.in_flight - change.bytes
  if now >= change.deadline then -- the waiting changes would be just as slow
    self.bytes = math.max(FIRST_BYTES, self.bytes / 2)
    let_pass(self, now + (now - change.sent_at) / 2)
  elseif self.first <= self.last then
    self.bytes = self.bytes + (is_done and GROWTH * change.bytes or 0)
    let_pass(self, now)
  end
end

return send_window
