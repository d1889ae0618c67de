--- A group is the state that all links from one call of `link.all` share.

local handover = require "hearsay.gossip.link.handover"
local node = require "hearsay"
local own = require "hearsay.internal.own"

---@class hearsay.gossip.Group
---@field mode "one_set"|"two_sets"|"no_repair" whether repairs use the same set as ordinary
---   messages, use another set, or are disabled; see hearsay.gossip.link
---@field set hearsay.seen.seen the set whose new values the links send in ordinary messages
---@field into hearsay.seen.seen the set that receives the values of incoming ordinary messages
---@field whole hearsay.seen.seen the set that a repair compares with the peer's, to fill in missing
---   values
---@field links table<string, hearsay.gossip.Link?> by node id; indexing creates a missing link
---@field list hearsay.gossip.Link[] the links that have been created so far
---@field recovered integer the last version of `whole` that came from the disk or from a repair
---@field old integer the values of `set` up to this version are old enough to be sent by a repair
---@field next_old integer the value that `old` will get at its next update
---@field aged_at number when `old` was last replaced
---@field first_versions integer[] by the peer's place in node.ids: the version of `set` when the
---   link was created, or when it last noticed that the peer had restarted

--- Tracks which of a peer's values have arrived in ordinary messages. Those messages skip any
--- values that the peer sends in a repair (a bulk catch-up), so `parts` tracks such values
--- separately.
---@class hearsay.gossip.Inbox: hearsay.internal.arrivals.Arrivals
---@field complete_to integer the highest version that the peer has sent while it had no unfinished
---   repair for us. Such messages lack the field `link_owes`
---@field parts? { attempt: integer, arrivals: hearsay.internal.arrivals.Arrivals } tracks which
---   messages of the peer's latest repair attempt have arrived

--- The fields of a link. The file link.lua has its methods, and describes the first five fields
--- above the function `link.all`.
---@class hearsay.gossip.Link
---@field id string
---@field place integer
---@field theirs? integer
---@field confirmed integer
---@field sent_at number
---@field group hearsay.gossip.Group
---@field kind? string the message type that the policy last sent on this link; nil before the first
---@field type string `kind` as it appears on the wire, where it may have the prefix "hearsay."
---@field sender hearsay.gossip.Sender chooses the values of ordinary messages; created on first use
---@field repair? hearsay.gossip.Repair
---@field ["hearsay.inbox"] hearsay.gossip.Inbox
---@field ["hearsay.delivery"] "paced"|"unpaced"
---@field ["hearsay.doubt"]? number set while `theirs` may be an earlier session of the peer. An ack
---   with this stamp or a later one ends the doubt
---@field told integer the version of the peer's set that we last acknowledged in a policy message
---@field answered integer the highest version of our set that the peer has acknowledged in a policy
---   message, as opposed to a `link_ack`
---@field waits_since? number when we began to wait for the peer to confirm values; see Link:silence
---@field lags_since? number when the link first noticed that old values were still unsent
---@field has_restarted? boolean whether this node has seen the peer restart
---@field is_compared? boolean whether the policy compares the sets before it sends
---@field new_body fun(self: hearsay.gossip.Link): table
---@field publish fun(self: hearsay.gossip.Link)
---@field skip fun(self: hearsay.gossip.Link, before: integer)

local groups = {
  sending = {}, ---@type table<string, hearsay.gossip.Group?> by the message type that they send
  receiving = {}, ---@type table<string, hearsay.gossip.Group?> by the type that they receive
}

local all = {} ---@type hearsay.gossip.Group[]
local session ---@type integer?

--- Returns this node's session, a random number that changes when the node restarts.
---@return integer
function groups.session()
  session = session or node.random(1 << 53)
  return session
end

--- Acknowledges a message immediately, with a `link_ack`.
---@param link hearsay.gossip.Link
---@param body table the body of the message to acknowledge
---@param got integer the version to acknowledge
---@param attempt? integer if the message belongs to a repair, the number of that repair attempt
---@param must_stop? boolean tells the peer to stop its repair and wait for another turn
function groups.send_ack(link, body, got, attempt, must_stop)
  local stamp = body.link_stamp
  node.send(link.id, { type = own.types.link_ack, kind = body.type, session = groups.session(),
    of = body.session, got = got, size = #link.group.whole,
    stamp = type(stamp) == "number" and stamp or nil, repair = attempt, must_stop = must_stop })
end

--- Takes a `link_ack`.
---@param msg table
function groups.take_ack(msg)
  local group = groups.sending[msg.body.kind]
  local link = group and rawget(group.links, msg.src)
  if link and link.kind and msg.body.of == session then
    link:take_ack(msg.body)
  end
end

--- Creates a group from the arguments of `link.all`, which determine its mode. The caller must set
--- the field `links`.
---@param set hearsay.seen.seen
---@param into hearsay.seen.seen
---@param whole? hearsay.seen.seen
---@return hearsay.gossip.Group
function groups.new(set, into, whole)
  local mode = "two_sets"
  if into == set or whole == set then
    mode, whole = "one_set", set
  elseif not whole then
    mode, whole = "no_repair", into
  end
  local group = { mode = mode, set = set, into = into, whole = whole, links = {}, list = {},
    first_versions = {}, recovered = 0, old = 0, next_old = 0, aged_at = -math.huge }
  table.insert(all, group)
  return group
end

--- Records that the set's values after version `before` came from the disk or from a repair. Other
--- nodes probably have these values already, so the links compare sets before sending them.
---@param set hearsay.seen.seen
---@param before integer
---@param source? string the node whose repair sent the values
function groups.note_recovered(set, before, source)
  for _, group in ipairs(all) do
    if group.mode ~= "no_repair" and group.whole == set and before < #set then
      group.recovered = #set
      for _, link in ipairs(group.list) do
        if link.id ~= source then
          handover.after_recovery(link, before)
        end
      end
    end
  end
end

return groups
