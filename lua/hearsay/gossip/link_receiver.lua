--- The receiving side of a link: counts what has arrived from one run of the peer.
---
--- News and repairs are numbered apart. The peer's news pass over the values that it has left to a
--- repair, so the receiver is in one of two states:
---
---     complete   it has every value of the peer's set up to `news.got`
---     owed       a repair has yet to bring some of them
---
--- Invariants:
---
--- * Every value of the peer's set up to `version()` is here, and that version never goes back.
--- * A message that was meant for an earlier run of this node counts for nothing: it begins where
---   that run had got to, and passes over what that run had.

local arrivals = require "hearsay.arrivals"

---@class hearsay.gossip.Receiver
---@field news hearsay.arrivals.Arrivals
---@field complete_to integer the highest version up to which the peer has said that it owes nothing
---@field repair? integer the number of the peer's latest repair
---@field parts? hearsay.arrivals.Arrivals of that repair
local Receiver = {}
Receiver.__index = Receiver

local receiver = {}

---@return hearsay.gossip.Receiver
function receiver.new()
  return setmetatable({ news = arrivals.new(), complete_to = 0 }, Receiver)
end

--- The version of the peer's set that is here.
---@return integer
function Receiver:version()
  local got = self.news.got
  return got < self.complete_to and got or self.complete_to
end

--- Counts a message with news, which was meant for this run.
---@param from integer
---@param version integer
---@param is_owed? boolean whether the peer has left values to a repair
function Receiver:take_news(from, version, is_owed)
  self.news:take(from, version)
  if not is_owed and version > self.complete_to then
    self.complete_to = version
  end
end

--- Counts a part of a repair, which was meant for this run.
---@param repair integer its number; a later repair has a higher one
---@param from integer
---@param version integer
---@return integer? got of that repair; nil if a later one has begun
function Receiver:take_part(repair, from, version)
  if not self.repair or repair > self.repair then
    self.repair, self.parts = repair, arrivals.new()
  elseif repair < self.repair then
    return nil
  end
  self.parts:take(from, version)
  return self.parts.got
end

return receiver
