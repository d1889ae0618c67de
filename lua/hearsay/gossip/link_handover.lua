--- Decides which values of a link are no longer news, and hands them over to its repair.
---
--- Sending news costs no round trip, but each neighbour sends its own copy. That is the price of
--- fresh values, and too high for many old ones.

local node = require "hearsay"

local WORTH_REPAIRING = 4096 -- bytes
local WORTH_COMPARING_AGAIN = 32 << 10 -- the same, if the policy has just compared
local SILENT = 4 -- seconds without a confirmation
local SLOW = 10 -- seconds for which old values have waited on a full link

--- What this file needs of a link.
---@class hearsay.gossip.handover.Link: hearsay.gossip.repair.Link
---@field group hearsay.gossip.Group
---@field repair? hearsay.gossip.Repair
---@field kind? string nil until the policy has sent something
---@field met_at integer the version of the set when the link was made, or noticed a restart
---@field has_restarted? boolean
---@field is_compared? boolean whether the policy compares the sets before it sends
---@field lags_since? number since when old values wait

local handover = {}

--- Leaves some versions of the whole set to the repair.
---@param link hearsay.gossip.handover.Link
---@param from integer
---@param to integer
---@param needs_turn boolean
function handover.range(link, from, to, needs_turn)
  link.repair = link.repair or require("hearsay.gossip.link_repair").new(link, link.group.whole)
  link.repair:want(from, to, needs_turn)
end

-- Leaves the unconfirmed news up to a version to the repair.
---@param link hearsay.gossip.handover.Link
---@param version integer
---@param needs_turn boolean
local function news(link, version, needs_turn)
  local group = link.group
  if group.whole == group.set then
    handover.range(link, link.sender.confirmed, version, needs_turn)
  else
    handover.range(link, 0, #group.whole, needs_turn)
  end
  link.sender:drop(0, version)
  link:publish()
end

--- The values after a version of the whole set came from the disk, or from another link's repair.
---@param link hearsay.gossip.handover.Link
---@param before integer
function handover.recovered(link, before)
  local group = link.group
  if group.whole ~= group.set then
    handover.range(link, before, #group.whole, true)
  elseif link.kind and not link.is_compared then -- else its first message or the policy decides
    handover.range(link, before, #group.set, true)
    link.sender:drop(before, #group.set)
    link:publish()
  end
end

--- Before the first message to a run of the peer: all values from before it met that run are old.
--- But a single large one may be the first of a new cluster.
---@param link hearsay.gossip.handover.Link
function handover.at_first(link)
  local group = link.group
  local is_plain = group.whole == group.set
  local version = math.max(link.met_at, group.old, is_plain and group.recovered or 0)
  local exceeds, are_several = link.sender:exceeds(0, version, WORTH_REPAIRING)
  if are_several or exceeds and (link.has_restarted or group.recovered > 0)
    or link.repair then
    news(link, version, true)
  end
end

--- Hands over the unsent values up to a version, unless they are few.
---@param link hearsay.gossip.handover.Link
---@param version integer
---@param needs_turn boolean
function handover.if_many(link, version, needs_turn)
  local few = link.is_compared and WORTH_COMPARING_AGAIN or WORTH_REPAIRING
  if link.sender:exceeds(link.sender.sent, version, few) then
    news(link, version, needs_turn)
  end
end

--- Some old values were not sent yet. If the link was unused, or its peer is silent, other nodes
--- may have the same ones for it. A link that is only slow gets time to open its window, and its
--- repair does not wait for those of other nodes.
---@param link hearsay.gossip.handover.Link
---@param version integer up to which values are old
function handover.if_stalled(link, version)
  local flow, now = link.sender.flow, node.now()
  link.lags_since = link.lags_since or now
  if flow.load == 0 or flow:is_silent(SILENT) then
    handover.if_many(link, version, true)
  elseif flow.is_congested and now - link.lags_since > SLOW then
    handover.if_many(link, version, false)
  end
end

return handover
