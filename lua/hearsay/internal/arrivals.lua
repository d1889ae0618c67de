--- The receiving side of hearsay.internal.channel. It counts the items that have arrived without a
--- gap, and buffers messages that arrive out of order until the gap is filled.

local MAX_EARLY = 128 -- max buffered messages; the peer resends any that are dropped

--- Invariants: `got` never decreases, and each message in `early` begins after `got`.
---@class hearsay.internal.arrivals.Arrivals
---@field got integer all items up to this position have arrived
---@field early? { from: integer, to: integer, message: any }[] the buffer, sorted by `from`
local Arrivals = {}
Arrivals.__index = Arrivals

--- A callback that is called, in order, for each message that has new items. The message's first
--- `known` items were already delivered.
---@alias hearsay.internal.arrivals.Deliver fun(message: any, known: integer)

local arrivals = {}

---@return hearsay.internal.arrivals.Arrivals
function arrivals.new()
  return setmetatable({ got = 0 }, Arrivals)
end

---@param self hearsay.internal.arrivals.Arrivals
---@param from integer
---@param to integer
---@param message any
local function hold(self, from, to, message)
  local early = self.early or {}
  local at = #early + 1
  while at > 1 and early[at - 1].from > from do
    at = at - 1
  end
  table.insert(early, at, { from = from, to = to, message = message })
  self.early, early[MAX_EARLY + 1] = early, nil
end

--- Processes a message that has the items `from` + 1 to `to`. The message may be late, early or a
--- duplicate.
---@param from integer
---@param to integer
---@param message? any
---@param deliver? hearsay.internal.arrivals.Deliver
function Arrivals:take(from, to, message, deliver)
  if from > self.got then
    if to > from then
      hold(self, from, to, message)
    end
    return
  end
  while true do
    if to > self.got then
      local known = self.got - from
      self.got = to
      if deliver then
        deliver(message, known)
      end
    end
    local first = self.early and self.early[1]
    if not first or first.from > self.got then
      return
    end
    table.remove(self.early, 1)
    from, to, message = first.from, first.to, first.message
  end
end

return arrivals
