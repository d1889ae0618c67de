--- Decides which values of a link are no longer news, and hands them over to its repair.
---
--- Sending news costs no round trip, but each neighbour sends its own copy. That is acceptable for
--- fresh values, and too costly for many old ones.

local channel = require "hearsay.internal.channel"
local node = require "hearsay"

local WORTH_REPAIRING = 4096 -- bytes
local WORTH_COMPARING_AGAIN = 32 << 10 -- the same, if the policy has just compared
local OLD = 2 -- seconds after which a value is old, at least; at most twice as long
local SILENT = 4 -- seconds without an ack
local SLOW = 10 -- seconds for which old values have waited on a congested link

local handover = {}

-- Gives the repair the values of the whole set after one version, up to another.
---@param link hearsay.gossip.Link
---@param from integer
---@param to integer
---@param needs_turn boolean
local function want(link, from, to, needs_turn)
  link.repair = link.repair or require("hearsay.gossip.link.repair").new(link)
  link.repair:want(from, to, needs_turn)
end

-- Gives the repair the unconfirmed news up to a version. The versions of two sets are unrelated,
-- so in that mode it gets the whole set.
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

-- Whether the backlog from one version to another exceeds some bytes.
---@param link hearsay.gossip.Link
---@param from integer
---@param to integer
---@param bytes integer
---@return boolean exceeds
---@return boolean are_several whether it does so with more than one value
local function exceeds(link, from, to, bytes)
  local backlog = link.sender.backlog
  if backlog:next(from) >= to then
    return false, false
  end
  local _, last, taken = backlog:take(from, bytes)
  local are_several = backlog:next(last) < to
  return are_several or taken > bytes, are_several
end

--- Hands over the values up to a version, unless few of them are unsent.
---@param link hearsay.gossip.Link
---@param version integer
---@param needs_turn boolean
function handover.if_many(link, version, needs_turn)
  local few = link.is_compared and WORTH_COMPARING_AGAIN or WORTH_REPAIRING
  if link.group.mode ~= "no_repair" and exceeds(link, link.sender.sent, version, few) then
    hand_over(link, version, needs_turn)
  end
end

--- With two sets, the news lacks the values that were recovered before the link was made.
---@param link hearsay.gossip.Link
function handover.after_creation(link)
  if link.group.mode == "two_sets" and link.group.recovered > 0 then
    want(link, 0, link.group.recovered, true)
  end
end

--- The peer has a new session. With two sets, the news alone cannot refill it. A late message of
--- an earlier session looks like a restart too. The present session then goes on acking versions
--- that include the values of an unfinished repair, so that repair must begin again.
---@param link hearsay.gossip.Link
---@param was_repairing boolean
function handover.after_restart(link, was_repairing)
  local group = link.group
  if (group.mode == "two_sets" or was_repairing) and #group.whole > 0 then
    want(link, 0, #group.whole, true)
  end
end

--- The values after a version of the whole set came from the disk, or from another link's repair.
---@param link hearsay.gossip.Link
---@param before integer
function handover.after_recovery(link, before)
  local version = #link.group.whole
  if link.group.mode == "two_sets" then
    want(link, before, version, true)
  elseif link.kind and not link.is_compared then -- else its first message or the policy decides
    want(link, before, version, true)
    link.sender:drop(before, version)
    link:publish()
  end
end

-- All values from before the link met this session of the peer are old. But a single large one
-- may be the first value of a new cluster, which no other node has.
---@param link hearsay.gossip.Link
local function before_first_message(link)
  local group = link.group
  local recovered = group.mode == "one_set" and group.recovered or 0
  local version = math.max(group.first_versions[link.place], group.old, recovered)
  local are_large, are_several = exceeds(link, 0, version, WORTH_REPAIRING)
  if are_several or are_large and (link.has_restarted or group.recovered > 0) or link.repair then
    hand_over(link, version, true)
  end
end

-- Some old values were not sent yet. If the link was unused, or its peer is silent, other nodes
-- may have the same ones for it. A link that is only slow gets time to open its window, and its
-- repair does not wait for those of other nodes.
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

--- Call it whenever the policy sends.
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
