--- Decides when a link stops sending values in ordinary messages (*news*), and hands them over to
--- its *repair*, which compares the two nodes' sets and sends only the difference.
---
--- Sending news costs no round trip, but each neighbour sends its own copy. That is acceptable for
--- fresh values, and too costly for many old ones.

local channel = require "hearsay.internal.channel"
local node = require "hearsay"

local WORTH_REPAIRING = 4096 -- a repair is worthwhile if more bytes than this are unsent
-- The threshold in bytes that replaces WORTH_REPAIRING if the policy compares the sets itself.
local WORTH_COMPARING_AGAIN = 32 << 10
-- Seconds between updates of `group.old`; a value counts as old from the second update after it was
-- added.
local OLD = 2
local SILENT = 4 -- seconds without an ack after which the peer counts as silent
local SLOW = 10 -- seconds that old values may wait on a congested link before a repair

local handover = {}

-- Asks the link's repair to send the peer the values of `group.whole` with the versions (from, to].
-- Creates the repair if the link has none.
---@param link hearsay.gossip.Link
---@param from integer
---@param to integer
---@param needs_turn boolean
local function want(link, from, to, needs_turn)
  link.repair = link.repair or require("hearsay.gossip.link.repair").new(link)
  link.repair:want(from, to, needs_turn)
end

-- Makes the link's repair responsible for the unconfirmed values up to `version`, so that ordinary
-- messages no longer carry them. In the mode two_sets, the repair works on another set, whose
-- versions are unrelated to `version`, so the repair must cover all of that set.
---@param link hearsay.gossip.Link
---@param version integer
---@param needs_turn boolean
local function hand_over(link, version, needs_turn)
  if link.group.mode == "one_set" then
    want(link, link.sender.confirmed, version, needs_turn)
  else
    want(link, 0, #link.group.whole, needs_turn)
  end
  link.sender:drop(0, version)
  link:publish()
end

-- Whether the backlog's values with the versions (from, to] are larger than `bytes` in total.
---@param link hearsay.gossip.Link
---@param from integer
---@param to integer
---@param bytes integer
---@return boolean exceeds
---@return boolean are_several whether the range exceeds `bytes` and holds more than one value
local function exceeds(link, from, to, bytes)
  local backlog = link.sender.backlog
  if backlog:next(from) >= to then
    return false, false
  end
  local _, last, taken = backlog:take(from, bytes)
  local are_several = backlog:next(last) < to
  return are_several or taken > bytes, are_several
end

--- Hands the values up to `version` over to the repair, if enough bytes of them are still unsent to
--- make a repair worthwhile.
---@param link hearsay.gossip.Link
---@param version integer
---@param needs_turn boolean
function handover.if_many(link, version, needs_turn)
  local few = link.is_compared and WORTH_COMPARING_AGAIN or WORTH_REPAIRING
  if link.group.mode ~= "no_repair" and exceeds(link, link.sender.sent, version, few) then
    hand_over(link, version, needs_turn)
  end
end

--- Called for each new link. In the mode two_sets, values loaded from the disk or received in a
--- repair are not in the set that ordinary messages send. If there are such values already, this
--- requests a repair to send them.
---@param link hearsay.gossip.Link
function handover.after_creation(link)
  if link.group.mode == "two_sets" and link.group.recovered > 0 then
    want(link, 0, link.group.recovered, true)
  end
end

--- Called when the peer's session id changes, which normally means that the peer has restarted.
--- Requests a repair of the whole set in two cases:
---
--- * In the mode two_sets, the news alone cannot refill a restarted peer.
--- * A repair was unfinished. The change may be only a late message from an earlier session. The
---   peer's current session then keeps acking versions that include the values of that repair, so
---   those values would never be sent as news.
---@param link hearsay.gossip.Link
---@param was_repairing boolean
function handover.after_restart(link, was_repairing)
  local group = link.group
  if (group.mode == "two_sets" or was_repairing) and #group.whole > 0 then
    want(link, 0, #group.whole, true)
  end
end

--- Called when this node has gained the values after version `before` from its disk, or from
--- another peer's repair. This link's peer may have them already, so a repair should compare the
--- sets first. In the mode one_set, the decision is postponed if the link has not sent a message
--- yet, or if its policy compares the sets itself.
---@param link hearsay.gossip.Link
---@param before integer
function handover.after_recovery(link, before)
  local version = #link.group.whole
  if link.group.mode == "two_sets" then
    want(link, before, version, true)
  -- In the mode one_set, skip a link that has not sent yet, since before_first_message will decide
  -- for it. Also skip a link whose policy compares the sets itself.
  elseif link.kind and not link.is_compared then
    want(link, before, version, true)
    link.sender:drop(before, version)
    link:publish()
  end
end

-- Decides whether to start a repair, just before the link's first message to a new or restarted
-- peer. Every value that this node had before it learned of that peer counts as old. A single large
-- value justifies a repair only if the peer has restarted or this node has recovered values.
-- Otherwise it may be a new cluster's first value, which no peer has yet, so comparing would save
-- nothing.
---@param link hearsay.gossip.Link
local function before_first_message(link)
  local group = link.group
  local recovered = group.mode == "one_set" and group.recovered or 0
  local version = math.max(group.first_versions[link.place], group.old, recovered)
  local are_large, are_several = exceeds(link, 0, version, WORTH_REPAIRING)
  local may_be_known = link.has_restarted or group.recovered > 0
  local is_worthwhile = are_several or are_large and may_be_known
  if is_worthwhile or link.repair then
    hand_over(link, version, true)
  end
end

-- Decides whether to start a repair when the link still has old values to send. If the link is idle
-- or the peer is not acking, other nodes may be about to send the peer the same values, so the
-- repair must wait for the peer to give it a turn. A link that is only congested first gets SLOW
-- seconds to grow its window, and its repair then starts without waiting for a turn.
---@param link hearsay.gossip.Link
---@param now number
local function while_lagging(link, now)
  local its_flow = link.sender.flow
  link.lags_since = link.lags_since or now
  if channel.is_idle(its_flow) or its_flow:is_silent(SILENT) then
    handover.if_many(link, link.group.old, true)
  elseif channel.is_congested(its_flow) and now - link.lags_since > SLOW then
    handover.if_many(link, link.group.old, false)
  end
end

--- Updates which values count as old, and hands them over to the repair if that is worthwhile. The
--- link calls this before each flow-controlled message of the policy.
---@param link hearsay.gossip.Link
function handover.before_send(link)
  local group, now = link.group, node.now()
  if group.mode == "no_repair" then
    return
  elseif now >= group.aged_at + OLD then
    group.old, group.next_old, group.aged_at = group.next_old, #group.set, now
  end
  if link.sent_at == -math.huge and link.sender:has_more() then
    before_first_message(link)
  elseif link.sender.sent < group.old then
    while_lagging(link, now)
  else
    link.lags_since = nil
  end
end

return handover
