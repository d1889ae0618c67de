--- Warns once if another node runs a gossip policy that is incompatible with this node's policy.

local cluster = require "hearsay.internal.cluster"
local node = require "hearsay"

--- Maps the message types by which we recognize a built-in policy to that policy.
---@type table<string, string?>
local SENDERS = {
  flood = "flood", push = "push", batch = "batch", rumor = "rumor",
  hub_up = "hub", hub_down = "hub",
  direct = "direct", receipts = "direct",
  push_pull = "push_pull", anti_entropy = "anti_entropy",
  plum_values = "plumtree", plum_ihave = "plumtree", plum_repair = "plumtree",
  plum_prune = "plumtree", plum_graft = "plumtree",
  mesh_value = "gossipsub", mesh_graft = "gossipsub", mesh_prune = "gossipsub",
  mesh_ihave = "gossipsub", mesh_iwant = "gossipsub",
}

local mismatch = {}

local has_warned = {} ---@type table<string, true?> by the other policy

--- Checks a message that this node's policy does not handle. If another built-in policy has sent
--- the message, logs a warning, once for each such policy.
---@param src string
---@param message_type string
---@param ours string|table this node's policy
---@return boolean # whether the message comes from another built-in policy
function mismatch.warn(src, message_type, ours)
  local theirs = cluster.place_of(src) and SENDERS[(message_type:gsub("^hearsay%.", ""))]
  if not theirs or theirs == ours then
    return false
  elseif not has_warned[theirs] then
    has_warned[theirs] = true
    node.log("hearsay: warning %s runs the gossip policy %s, and this node runs %s. They cannot "
      .. "exchange values until both run the same one.%s", src, theirs,
      type(ours) == "string" and ours or "the script's own",
      (theirs == "batch" or ours == "batch") and " Without a star, hub becomes batch" or "")
  end
  return true
end

return mismatch
