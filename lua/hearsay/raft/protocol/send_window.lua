-- Limits the bytes of changes that a server has sent to the leader and that are not finished yet. A
-- change cannot be withdrawn once it is sent, so a burst on a slow link would stall the group long
-- after the clients have given up. Changes that would exceed the limit (the window) wait in a
-- queue.
--
-- As in TCP's slow start, the window grows whenever a change completes in time while other changes
-- are waiting. It halves, down to its initial size, when a sent change misses its deadline.
--
-- The window counts no overhead for each change, since over a slow link it would then refuse most
-- of a burst of 500 small writes.

local node = require "hearsay"

local FIRST_BYTES = 64 << 10
local GROWTH = 3 -- the window grows by this many bytes for each byte of a completed change

---@class raft.Sendable
---@field bytes integer The size of the change.
---@field deadline number The time until which the leader may append the change.
---@field changed hearsay.condition Notified when the change may be sent, or is dropped.
---@field sent_at number|false The time when the window released the change; false until then.
---@field is_dropped boolean The change was dropped or has ended, so it must not be released.

---@class raft.SendWindow
---@field bytes number The limit on the bytes in flight. A change is sent whenever `in_flight` is
---  below this limit, so the last change may take the total above it.
---@field in_flight integer The bytes of the changes that were released and have not ended.
---@field waiting table<integer, raft.Sendable> The queue of changes that wait to be released.
---@field first integer The position of the oldest change in that queue.
---@field last integer The position of the newest change in that queue.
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
---@return boolean may_send false if the change can no longer finish before its deadline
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
---@param is_done boolean whether the change was applied
function Window:leave(change, is_done)
  change.is_dropped = true
  if not change.sent_at then
    return
  end
  local now = node.now()
  self.in_flight = self.in_flight - change.bytes
  -- This change missed its deadline, and the waiting changes would be just as slow. So shrink the
  -- window, and drop the changes that have too little time left.
  if now >= change.deadline then
    self.bytes = math.max(FIRST_BYTES, self.bytes / 2)
    let_pass(self, now + (now - change.sent_at) / 2)
  elseif self.first <= self.last then
    self.bytes = self.bytes + (is_done and GROWTH * change.bytes or 0)
    let_pass(self, now)
  end
end

return send_window
