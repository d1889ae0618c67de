--- Hurrying: shorter windows while nodes are late.
--
-- On a busy machine an up can miss its tick, and its values would then wait for another window. To
-- detect this, an up names the tick that it is meant for, in its field `aim`. When an up or the
-- hub's own tick is late, the hub *hurries*: it divides its window by the option `hurry`, until
-- nothing has been late for ten full windows. Its downs announce the shorter window to the leaves.

local node = require "hearsay"
local timing = require "hearsay.gossip.hub.timing"

local TICK_ERROR = 1e-4 -- seconds: timers count whole microseconds, so times are rounded
local HURRY_WINDOWS = 10 -- windows without anything late, after which the hub stops hurrying

local hurry = {}

---@param self hearsay.gossip.hub.Rounds
local function note_lateness(self)
  self.hurry_until = node.now() + HURRY_WINDOWS * self.options.window
end

--- Chooses the length of the next window. The hub calls this at each tick. A tick counts as late if
--- it is delayed by more than the margin.
---@param self hearsay.gossip.hub.Rounds
---@param late number seconds by which this tick is late
function hurry.on_tick(self, late)
  if late > self.options.margin then
    note_lateness(self)
  end
  self.window = self.options.window / (node.now() < self.hurry_until and self.options.hurry or 1)
end

--- Makes the hub hurry if an up has missed its tick. If the leaf still uses the full window, the
--- hub also moves its next tick forward, to at most `margin` seconds from now. If the leaf already
--- uses the shorter window, its values wait for the next regular tick.
---@param self hearsay.gossip.hub.Rounds
---@param body table
function hurry.on_up(self, body)
  if not body.aim or body.aim > self.last_tick + TICK_ERROR then
    return
  end
  if not body.window and self.options.hurry > 1 then
    timing.plan(self, math.max(0, math.min(self.options.margin, self.next_tick - node.now())))
  end
  note_lateness(self)
end

return hurry
