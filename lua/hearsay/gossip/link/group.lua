--- What the links of one `link.all` share, and the handlers of the messages that no policy sees.

local handover = require "hearsay.gossip.link.handover"
local node = require "hearsay"
local own = require "hearsay.internal.own"

---@class hearsay.gossip.Group
---@field mode "one_set"|"two_sets"|"no_repair" see hearsay.gossip.link
---@field set hearsay.seen.seen the news to send
---@field into hearsay.seen.seen takes the news that arrives
---@field whole hearsay.seen.seen the set that repairs compare and fill
---@field links table<string, hearsay.gossip.Link?> by id; it makes a link on first use
---@field list hearsay.gossip.Link[] the links so far
---@field recovered integer the last version of `whole` that came from the disk or from a repair
---@field old integer a version of `set` whose values are old
---@field next_old integer the version that replaces `old` next
---@field aged_at number when `old` was last replaced
---@field first_versions integer[] of `set`, by place: when that link was made or noticed a restart

--- The arrivals of a peer's news, which skips what its repair sends.
---@class hearsay.gossip.Inbox: hearsay.internal.arrivals.Arrivals
---@field complete_to integer the peer's highest version in a message without `link_owes`
---@field parts? { attempt: integer, arrivals: hearsay.internal.arrivals.Arrivals } of the
---   peer's repair

--- A link of link.lua. See link.all for the first five fields.
---@class hearsay.gossip.Link
---@field id string
---@field place integer
---@field theirs? integer
---@field confirmed integer
---@field sent_at number
---@field group hearsay.gossip.Group
---@field kind? string the policy's name for its last message; nil until it has sent one
---@field type string that message's type on the wire
---@field sender hearsay.gossip.Sender of the news. It and the inbox are made on first use
---@field repair? hearsay.gossip.Repair
---@field ["hearsay.inbox"] hearsay.gossip.Inbox
---@field ["hearsay.delivery"] "paced"|"unpaced"
---@field told integer the last ack that a message of the policy has carried
---@field answered integer the highest ack that a message of the peer's policy has carried
---@field waits_since? number when `silence` began
---@field lags_since? number since when old values wait to be sent
---@field has_restarted? boolean whether the peer has had an earlier session
---@field is_compared? boolean whether the policy compares the sets before it sends
---@field new_body fun(self: hearsay.gossip.Link): table
---@field publish fun(self: hearsay.gossip.Link)
---@field skip fun(self: hearsay.gossip.Link, before: integer)

local groups = {
  sending = {}, ---@type table<string, hearsay.gossip.Group?> by the type of their messages
  receiving = {}, ---@type table<string, hearsay.gossip.Group?> the same
}

local all = {} ---@type hearsay.gossip.Group[]
local session ---@type integer?

--- See link.session.
---@return integer
function groups.session()
  session = session or node.random(1 << 53)
  return session
end

--- Acks a message at once.
---@param link hearsay.gossip.Link
---@param body table of that message
---@param got integer
---@param attempt? integer if the message is a part of a repair
---@param must_stop? boolean
function groups.send_ack(link, body, got, attempt, must_stop)
  local stamp = body.link_stamp
  node.send(link.id, { type = own.types.link_ack, kind = body.type, session = groups.session(),
    of = body.session, got = got, size = #link.group.whole,
    stamp = type(stamp) == "number" and stamp or nil, repair = attempt, must_stop = must_stop })
end

---@param msg table
local function take_ack(msg)
  local group = groups.sending[msg.body.kind]
  local link = group and rawget(group.links, msg.src)
  if link and link.kind and msg.body.of == session then
    link:take_ack(msg.body)
  end
end

local function listen()
  own.on("link_ack", { kind = "string", session = "integer", of = "integer", got = "natural",
    size = "natural", stamp = "number?", repair = "integer?", must_stop = "boolean?" }, take_ack)
  own.on("link_compare", { kind = "string", ranges = "array", patience = "seconds?" }, function(msg)
    return require("hearsay.gossip.link.receiver").answer_comparison(msg.src, msg.body)
  end)
  own.on("link_done", { kind = "string" }, function(msg)
    require("hearsay.gossip.link.receiver").end_turn(msg.src, msg.body)
  end)
end

--- Takes the arguments of `link.all`, and chooses the mode. The caller sets `links`.
---@param set hearsay.seen.seen
---@param into hearsay.seen.seen
---@param whole? hearsay.seen.seen
---@return hearsay.gossip.Group
function groups.new(set, into, whole)
  if not all[1] then
    listen()
  end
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

--- Notes that the values after a version of a set came from the disk or from a repair. Other nodes
--- are likely to have them, so the links to these compare first.
---@param set hearsay.seen.seen
---@param before integer
---@param source? string the node that sent them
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
