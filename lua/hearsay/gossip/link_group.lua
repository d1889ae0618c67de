--- What the links of one `link.all` share, and the messages that no policy sees:
---
---     link_ack       confirms news or a part of a repair at once
---     link_compare   asks for summaries of the set, and perhaps for a turn to repair it
---     link_done      ends that turn

local backlog = require "hearsay.backlog"
local node = require "hearsay"
local own = require "hearsay.own"

local OLD = 2 -- seconds after which a value is old, at least; at most twice as long
local MAX_PATIENCE = 10 -- seconds that a request may wait for a turn

---@class hearsay.gossip.Group
---@field set hearsay.seen.seen the news to send
---@field into hearsay.seen.seen takes the news that arrive
---@field whole? hearsay.seen.seen what repairs send; nil if these links do not repair
---@field filled hearsay.seen.seen takes the repairs that arrive
---@field links table<string, table?> by id; it makes a link on first use
---@field list table[] the links so far
---@field recovered integer the last version of `whole` that came from the disk or from a repair
---@field old integer a version of `set` whose values are old
---@field mark integer the next such version
---@field marked_at number
local Group = {}
Group.__index = Group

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

---@return hearsay.gossip.Turns
function Group:turns()
  return require("hearsay.gossip.link_turns").of(self.filled)
end

--- Returns a version of the set whose values are old.
---@return integer
function Group:old_version()
  local now = node.now()
  if now >= self.marked_at + OLD then
    self.old, self.mark, self.marked_at = self.mark, #self.set, now
  end
  return self.old
end

---@param msg table
local function take_ack(msg)
  local group = groups.sending[msg.body.kind]
  local peer = group and rawget(group.links, msg.src)
  if peer and peer.kind and msg.body.of == session then
    peer:take_ack(msg.body)
  end
end

---@param msg table
---@return table
local function answer_comparison(msg)
  local group, body = groups.receiving[msg.body.kind], msg.body
  local reply = { type = "link_compare_ok", session = groups.session() }
  if not group or not group.links[msg.src] then
    return reply
  end
  local turns = group:turns()
  if body.patience and not turns:enter(msg.src, math.min(body.patience, MAX_PATIENCE)) then
    reply.is_busy = true
  else
    turns:renew(msg.src)
    reply.size, reply.summaries = #group.filled, backlog.summarize(group.filled, body.ranges)
  end
  return reply
end

---@param msg table
local function end_turn(msg)
  local group = groups.receiving[msg.body.kind]
  if group then
    group:turns():leave(msg.src)
  end
end

--- The caller sets `links`.
---@param set hearsay.seen.seen
---@param into hearsay.seen.seen
---@param whole? hearsay.seen.seen
---@return hearsay.gossip.Group
function groups.new(set, into, whole)
  if not all[1] then
    own.on("link_ack", { kind = "string", session = "integer", of = "integer", got = "natural",
      size = "natural", stamp = "number?", repair = "integer?", must_stop = "boolean?" },
      take_ack)
    own.on("link_compare", { kind = "string", ranges = "array", patience = "seconds?" },
      answer_comparison)
    own.on("link_done", { kind = "string" }, end_turn)
  end
  local group = setmetatable({ set = set, into = into, whole = whole, filled = whole or into,
    links = {}, list = {}, recovered = 0, old = 0, mark = 0, marked_at = -math.huge }, Group)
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
    if group.whole == set and before < #set then
      group.recovered = #set
      for _, peer in ipairs(group.list) do
        if peer.id ~= source then
          require("hearsay.gossip.link_handover").recovered(peer, before)
        end
      end
    end
  end
end

return groups
