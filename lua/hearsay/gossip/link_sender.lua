--- The sending side of a link: chooses the values of the next message. A link has one sender for
--- its news, and another one while it repairs.
---
---     0 ........ confirmed ........ sent ........ goal ........ the set's version
---        arrived        in flight      waits for room    waits for the policy
---
--- So a sender is in one of three states:
---
---     idle      confirmed >= goal            it sends nothing
---     waiting   confirmed < goal <= sent     its owner probes if no answer comes
---     blocked   sent < goal                  each answer makes it send more
---
--- Invariants:
---
--- * `confirmed <= sent`. Only a loss moves `sent` back, to `confirmed`.
--- * A value leaves the backlog only if the peer has it, a repair has taken it over, or no message
---   can carry it. Both versions pass over such values.
--- * Only `take` records a message in the flow.

local backlog = require "hearsay.backlog"
local flow = require "hearsay.flow"
local json = require "hearsay.json"

local NO_VALUES = json.array()

--- See core/bind/backlog.c.
---@class hearsay.Backlog
---@field drop fun(self: hearsay.Backlog, from: integer, to: integer): integer
---@field next fun(self: hearsay.Backlog, version: integer): integer
---@field take fun(self: hearsay.Backlog, version: integer, bytes: integer): any[], integer, integer
---@field begin fun(self: hearsay.Backlog)
---@field compare fun(self: hearsay.Backlog, ranges: integer[], text: any, open: integer[]): true?
---@field finish fun(self: hearsay.Backlog)

--- Puts values into a message, and sends it. It gets them from `take`, or sends a probe.
---@class hearsay.gossip.Carrier
---@field carry fun(self: hearsay.gossip.Carrier, is_probe?: boolean)

---@class hearsay.gossip.Sender: hearsay.channel.Source
---@field set hearsay.seen.seen
---@field backlog hearsay.Backlog the values that the peer may lack
---@field carrier hearsay.gossip.Carrier
---@field confirmed integer
---@field sent integer
---@field goal integer
local Sender = {}
Sender.__index = Sender

local sender = { NO_VALUES = NO_VALUES }

---@param set hearsay.seen.seen
---@param carrier hearsay.gossip.Carrier
---@param its_flow? hearsay.flow.Flow at position 0
---@return hearsay.gossip.Sender
function sender.new(set, carrier, its_flow)
  return setmetatable({ set = set, carrier = carrier, flow = its_flow or flow.new(),
    backlog = backlog.new(set), confirmed = 0, sent = 0, goal = 0 }, Sender)
end

---@return "idle"|"waiting"|"blocked"
function Sender:state()
  return self.confirmed >= self.goal and "idle" or self.sent < self.goal and "blocked" or "waiting"
end

--- Takes values out of the backlog.
---@param from integer a version
---@param to integer
function Sender:drop(from, to)
  local its = self.backlog
  self.confirmed = its:drop(from, to)
  local sent = self.flow.sent
  self.sent = sent <= self.confirmed and self.confirmed or its:next(sent)
end

--- Takes an acknowledgement.
---@param got integer
---@param stamp? number as for Flow:confirm
function Sender:confirm(got, stamp)
  local its_flow = self.flow
  its_flow:confirm(got <= its_flow.sent and got or math.min(got, #self.set), stamp)
  self:drop(0, its_flow.confirmed)
end

--- Returns the values for the next message, which are then in flight, and its stamp. The message
--- has the versions from `flow.sent` before the call to `flow.sent` after it.
---@return any[] values NO_VALUES if none waits, or there is no room
---@return number stamp
function Sender:take()
  local its_flow, version = self.flow, #self.set
  local room = self.sent < version and its_flow:room() or 0
  while room > 0 and self.sent < version do
    local values, last, bytes = self.backlog:take(its_flow.sent, room)
    if bytes <= room or bytes <= flow.capacity() or flow.can_carry(json.encode(values[1])) then
      self.sent = last == version and last or self.backlog:next(last)
      return values, its_flow:record(last, bytes)
    end
    self:drop(last - 1, last)
  end
  return NO_VALUES, its_flow:stamp()
end

--- Returns all unconfirmed values that the transport can carry in one message, whatever the window.
---@return any[] values NO_VALUES if there are none
---@return integer version of the last one
function Sender:take_unconfirmed()
  if self.confirmed >= #self.set then
    return NO_VALUES, self.flow.confirmed
  end
  local capacity = flow.capacity()
  local values, last, bytes = self.backlog:take(self.flow.confirmed, capacity)
  if bytes > capacity and not flow.can_carry(json.encode(values[1])) then
    self:drop(last - 1, last)
    return self:take_unconfirmed()
  end
  self.flow:rewind(self.flow.confirmed)
  self.flow.sent, self.sent = last, self.backlog:next(last)
  return values, last
end

--- Whether the values from one version to another exceed some bytes.
---@param from integer
---@param to integer
---@param bytes integer
---@return boolean exceeds
---@return boolean are_several whether they do so as more than one value
function Sender:exceeds(from, to, bytes)
  if self.backlog:next(from) >= to then
    return false, false
  end
  local _, last, taken = self.backlog:take(from, bytes)
  local are_several = self.backlog:next(last) < to
  return are_several or taken > bytes, are_several
end

---@return boolean
function Sender:has_more()
  return self.sent < self.goal
end

function Sender:send_next()
  self.carrier:carry()
end

function Sender:probe()
  self.carrier:carry(true)
end

return sender
