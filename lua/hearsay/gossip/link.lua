--- A link sends the values of a set to one other node, and repeats them until they are confirmed.
--
-- The policies of hearsay.gossip are built on it, and yours can be. This one sends each neighbour
-- once a second what it lacks:
--
--     local links = link.all(values)
--
--     node.every(1, function()
--       for _, id in ipairs(neighbours) do
--         if links[id]:is_due(2) then links[id]:send("news") end
--       end
--     end)
--
--     link.on(links, "news")
--
-- The version of a hearsay.seen set numbers its values. A message says which versions its values
-- have, and confirms how much of the receiver's set has arrived:
--
--     { values = [..], from = 3, version = 5,    values 4 and 5 of the sender's set
--       session = s,                             the sender's run; a restart begins another one
--       got = 7, of = t }                        the sender has 7 values of the receiver's run t
--
-- A link decides what to send, and the policy when. Each value is sent once, unless it is lost, and
-- never back to where it came from. Messages may arrive late, twice or out of order.
--
-- hearsay.flow bounds each message, and what is in flight. If the values do not fit one message, or
-- some were lost, the link goes on by itself at the speed of the network. Its further messages have
-- the type and the fields of the policy's last one, and the receiver paces it with `link_ack`.
-- A node that does not answer gets messages without values.
--
-- After a restart both sides begin again. If more than 4 KiB of old values wait, as after a restart
-- or an outage, the link *repairs*: it compares the two sets (`link_compare`), and sends the
-- difference. A node lets its neighbours repair it in turn, so it gets each value once. New values
-- do not wait for that. Fields that begin with `link_` are the link's own.
--
-- A script may take the messages itself, without `link.on`, and call `confirm`. Each message then
-- has all unconfirmed values, up to the longest line of the transport, and there is no repair.
-- @module hearsay.gossip.link

-- This file has the messages, and tells a policy when one is due. The state is in the files
-- link_*.lua beside it: a sender, a receiver and a repair, each for one run of the other node.

local channel = require "hearsay.channel"
local dispatch = require "hearsay.dispatch"
local groups = require "hearsay.gossip.link_group"
local node = require "hearsay"
local own = require "hearsay.own"
local receivers = require "hearsay.gossip.link_receiver"
local senders = require "hearsay.gossip.link_sender"

local QUIET = 2 -- seconds in which a busy cluster greets by itself
local PAUSE = 0.1 -- seconds that `request` waits while the link goes on by itself

local NO_VALUES = senders.NO_VALUES

local Link = {}
Link.__index = Link

local link = {
  always_greet = nil, -- true in a durable node: each new link greets
}

local greet_at
local is_received = {} -- by a script's kind: whether links take these messages, and not the script
local own_kinds = {} -- by a table of links: the set of its kinds that the library has chosen

--- Identifies this run of the node: versions from before a restart mean nothing. Call after init.
-- @treturn integer the same number until the node ends
function link.session()
  return groups.session()
end

-- A node with small sets seldom needs this code, so it loads on first use.
local function handover()
  return require "hearsay.gossip.link_handover"
end

--- Makes a table of links to the nodes of the cluster. It creates each link on first use. Call it
-- in the script's main part.
--
-- Fields that a policy may read: `id` of the other node, and its `place` in node.ids; `theirs`, its
-- session, nil until it has sent something; `heard_at` and `sent_at`, times; `got`, the version of
-- its set that is here; `is_asked`, whether it waits for a message; and versions of our set:
-- `sent`, and `confirmed`.
-- @tparam seen set the values to send
-- @tparam[opt=set] seen into takes the values that arrive
-- @tparam[opt] seen whole the set that repairs compare and fill, if `into` is not `set`; without it
--   such links do not repair. A node that has these values must need nothing of `set`. Messages
--   with its values have the field `link_repair`
-- @treturn table node id to link
function link.all(set, into, whole)
  into = into or set
  local group = groups.new(set, into, into == set and set or whole)
  group.links = setmetatable({}, {
    __index = function(links, id)
      local place = dispatch.place_of(id)
      if not place then
        return nil
      end
      local new = setmetatable({ id = id, place = place, set = set, group = group,
        heard_at = -math.huge, is_greeting = link.always_greet, sender = false, receiver = false,
        confirmed = 0, sent = 0, sent_at = 0, got = 0, told = 0, answered = 0 }, Link)
      links[id], group.list[#group.list + 1] = new, new
      new:reset(group.whole ~= set and group.recovered or 0) -- its news do not have those
      return new
    end,
  })
  return group.links
end

local function listen(on, links, kind, after, more)
  local fields = { values = "array", from = "integer", version = "integer", session = "integer",
    got = "integer", of = "integer?" }
  for name, field in pairs(more or {}) do
    fields[name] = field
  end
  local reply_type = kind .. "_ok"
  on(kind, fields, function(msg)
    local peer, body = links[msg.src], msg.body
    if not peer then
      return
    end
    local count = peer:receive(body)
    if after then
      after(peer, body, count)
    end
    if rawget(body, "msg_id") then
      return { type = reply_type, session = groups.session(), got = peer.receiver.news.got }
    end
  end)
end

--- Receives the messages of a type on some links. Ignores senders outside of the cluster.
-- @tparam table links from link.all
-- @tparam string kind type of the messages
-- @tparam[opt] fun(link:table,body:table,count:integer) after runs when a link has received a
--   message, of which `count` values were new
-- @tparam[opt] table more further fields of the messages, as for node.on
function link.on(links, kind, after, more)
  is_received[kind] = true
  listen(node.on, links, kind, after, more)
end

--- As `link.on`, for a policy that any script may use. If the script handles this type itself, the
-- links send "hearsay." and the type.
-- @tparam table links
-- @tparam string kind
-- @tparam[opt] fun(link:table,body:table,count:integer) after
-- @tparam[opt] table more
function link.on_own(links, kind, after, more)
  own_kinds[links] = own_kinds[links] or {}
  own_kinds[links][kind] = true
  listen(own.on, links, kind, after, more)
end

--- Whether to `greet` now. It is true from 2 s after all nodes have started, since a cluster with
-- values to spread has met by then.
-- @treturn boolean
function link.is_time_to_greet()
  greet_at = greet_at or node.all_started() and node.now() + QUIET
  return greet_at and node.now() >= greet_at
end

-- Sessions --------------------------------------------------------------------------------------

-- Forgets all that depends on the other node's session. A repair takes the values of the whole set
-- up to `repaired`.
function Link:reset(repaired)
  if self.sender then
    channel.stop(self.sender)
  end
  if self.repair then
    self.repair:close()
  end
  self.sender, self.receiver, self.repair = senders.new(self.set, self), receivers.new(), nil
  self.confirmed, self.sent, self.sent_at, self.waits_since = 0, 0, -math.huge, nil
  self.answered = 0 -- as `confirmed`, but only by messages of the other node's policy
  self.got, self.told, self.met_at = 0, 0, #self.set
  if repaired > 0 then
    handover().range(self, 0, repaired, true)
  end
end

-- Takes the session of the other node from one of its messages. A late message of an earlier run
-- looks like a restart too. The present run then goes on confirming versions that have passed over
-- the values of an unfinished repair, so that repair must begin again.
function Link:meet(theirs)
  if self.theirs and theirs ~= self.theirs then
    local whole = self.group.whole
    self:reset(whole and (whole ~= self.set or self:is_repairing()) and #whole or 0)
    self.has_restarted = true
  end
  self.theirs, self.is_greeting = theirs, nil
end

--- Makes messages due until the other node has sent one, also if there are no values. So the other
-- node notices that this one was restarted. They are not due before `node.all_started()`.
-- @tparam[opt] boolean again also greet a node that has sent something before
function Link:greet(again)
  self.is_greeting = (again == true or not self.theirs) or nil
end

-- Repairs ---------------------------------------------------------------------------------------

function Link:is_repairing()
  return self.repair ~= nil and self.repair.state ~= "idle"
end

function Link:needs_repair()
  return self.repair ~= nil and self.repair.state == "wanted"
end

-- Brings the two public versions up to date. `confirmed` waits for a repair to end.
function Link:publish()
  local sender, repair = self.sender, self.repair
  self.sent = sender.sent
  if not repair or repair.state == "idle" then
    self.confirmed = sender.confirmed
  end
end

-- Drops the values that the other node has, by its summaries of some ranges. If they do not settle
-- that, many values go to a repair. Returns false if the summaries are malformed.
function Link:compare(ranges, summaries)
  local sender, open = self.sender, {}
  self.is_compared = true
  sender.backlog:begin()
  if not sender.backlog:compare(ranges, summaries, open) then
    return false
  elseif not open[1] then
    sender.backlog:finish()
    sender:drop(0, 0)
    self:publish()
  elseif self.group.whole then
    handover().if_many(self, #self.set, true)
  end
  return true
end

-- Sending ---------------------------------------------------------------------------------------

-- The policy's fields, and those of every message.
function Link:new_body()
  local more = self.more
  local body = type(more) == "function" and more(self) or more
    or { type = false, values = false, from = 0, version = 0, session = 0, got = 0, of = 0 }
  local got = self.receiver.news.got
  body.type, body.session = self.type, groups.session()
  body.got, body.of = got, self.theirs
  if more or self.repair then -- the policy may use one table for all messages
    body.link_repair, body.link_ask, body.link_owes = nil, nil, self:is_repairing() or nil
  end
  self.told = got
  return body
end

-- Whether the link needs an answer to a message at once: to send more, to begin a repair, to
-- measure the round trip, or to learn what became of messages that went unanswered.
function Link:must_ask(values)
  local sender = self.sender
  local flow = sender.flow
  if self.repair and self.repair:offer() or sender.sent < sender.goal then
    return true
  elseif values ~= NO_VALUES then
    return flow:needs_answer()
  end
  return flow:is_silent(self.retry) or self.is_greeting and self.sent_at > -math.huge
    or self.waits_since and self:silence() >= flow:timeout(self.retry)
end

-- Makes the next message with news.
function Link:next_body()
  local sender, body = self.sender, self:new_body()
  local flow = sender.flow
  local values
  if self.is_received then
    body.from = flow.sent
    values, body.link_stamp = sender:take()
    body.version = flow.sent
    body.link_ask = self:must_ask(values) or nil
  else
    body.from = flow.confirmed
    values, body.version = sender:take_unconfirmed()
    sender.goal = body.version
  end
  local now = node.now()
  if values ~= NO_VALUES then
    self.waits_since = self.waits_since or now
  end
  body.values, self.sent, self.sent_at, self.is_asked = values, sender.sent, now, false
  return body
end

function Link:carry()
  node.send(self.id, self:next_body())
end

-- Sends a part of a repair: {its number, from, version, whether it takes turns}. It has no news.
function Link:send_part(values, stamp, part)
  local body, position = self:new_body(), self.sender.flow.confirmed
  body.values, body.link_stamp, body.link_repair = values, stamp, part
  body.from, body.version = position, position
  node.send(self.id, body)
end

-- Notes that the policy wants to send all present values.
function Link:aim(kind, more)
  if kind ~= self.kind then
    local is_own = (own_kinds[self.group.links] or NO_VALUES)[kind]
    self.kind, self.type = kind, is_own and own.types[kind] or kind
    self.is_received = is_own or is_received[kind]
    groups.sending[self.type] = self.group
  end
  local group, sender = self.group, self.sender
  self.more, sender.goal = more, #self.set
  if self.is_received and group.whole then
    local old = group:old_version()
    if self.sent_at == -math.huge and sender.sent < sender.goal then
      handover().at_first(self)
    elseif sender.sent < old then
      handover().if_stalled(self, old)
    else
      self.lags_since = nil
    end
  end
end

--- Sends the values that the other node was not sent yet, and confirms what has arrived.
-- @tparam string kind type of the message
-- @tparam[opt] table|function more further fields of the message; or a function that gets the link
--   and returns them, if they must be fresh in each message
function Link:send(kind, more)
  self:aim(kind, more)
  self:carry()
  channel.fill(self.sender)
end

--- As `send`, but waits for the reply, which `link.on` sends. Call it in a loop while `is_behind`.
-- @tparam string kind type of the message
-- @tparam number timeout seconds; it waits longer if the measured round trips need that
-- @treturn boolean whether the other node has answered
function Link:request(kind, timeout)
  local sender = self.sender
  if self.repair and self:is_repairing() and not self:needs_repair()
    and sender.confirmed >= #self.set and not self.is_greeting then
    node.sleep(PAUSE)
    return true
  end
  self:aim(kind)
  self.retry = timeout
  local body = self:next_body()
  local stamp = not body.link_ask and body.link_stamp or nil -- else link_ack brings it back
  if stamp then
    body.link_stamp = nil
  end
  local reply = node.rpc(self.id, body, sender.flow:timeout(timeout))
  if not reply or math.type(reply.got) ~= "integer" then
    return false
  end
  self:meet(reply.session)
  if sender == self.sender then -- or the reply is from another run than the message was for
    sender:confirm(reply.got, stamp)
    self:publish()
    self:note_answer(reply.got)
    if sender.confirmed < sender.goal then
      channel.fill(sender)
      node.sleep(PAUSE)
    end
  end
  return true
end

--- Confirms what has arrived, for a policy that carries confirmations in messages of its own. The
-- other node gives the three results to `confirm`.
-- @treturn integer our session
-- @treturn ?integer the other node's
-- @treturn integer how many of its values have arrived
function Link:receipt()
  self.told = self.receiver.news.got
  return groups.session(), self.theirs, self.told
end

-- When to send ----------------------------------------------------------------------------------

-- The version up to which the other node has our set.
function Link:has()
  return self.confirmed
end

--- Whether there is a value that the other node was not sent yet.
-- @treturn boolean
function Link:has_news()
  return self.sent < #self.set or self:needs_repair() and not self.repair.is_offered
end

--- Whether the other node may lack a value, or has not answered a greeting.
-- @treturn boolean
function Link:is_behind()
  return self.confirmed < #self.set or self.is_greeting and node.all_started()
    or self.repair ~= nil and self:is_repairing()
end

--- Whether the other node waits for a confirmation.
-- @treturn boolean
function Link:owes()
  return self.told < self.receiver.news.got
end

--- Whether the last message was sent long ago and is still unconfirmed.
-- @tparam number retry seconds; more if the measured round trips need that
-- @treturn boolean
function Link:is_overdue(retry)
  local sender = self.sender
  self.retry = retry
  if self.waits_since or sender.confirmed < sender.goal or self.is_greeting and node.all_started()
    or self.repair and self:needs_repair() then
    return node.now() - self.sent_at >= sender.flow:timeout(retry)
  end
  return false
end

--- Whether there is any reason to send a message now.
-- @tparam number retry seconds after which a node that has not confirmed its values is asked again
-- @treturn boolean
function Link:is_due(retry)
  return self:is_overdue(retry) or self:owes() or self.is_asked or self:can_send()
end

--- Whether there is news, and the link is not waiting for room already.
-- @treturn boolean
function Link:can_send()
  return self:has_news() and (not self.sender:has_more() or self.sender.flow:room() > 0)
end

--- Makes one message due, even if there is nothing to say.
function Link:wake()
  self.is_asked = true
end

--- How long the other node has left our messages unconfirmed.
-- @treturn number seconds; 0 when everything is confirmed
function Link:silence()
  return self.waits_since and node.now() - self.waits_since or 0
end

--- Lets `silence` count from the next message with values.
function Link:forget_silence()
  self.waits_since = nil
end

-- Confirmations ---------------------------------------------------------------------------------

-- Ends `silence` if the other node's policy has confirmed something.
function Link:note_answer(got)
  if got > self.answered then
    self.answered, self.waits_since = got, nil
  elseif got >= self.sender.flow.sent then
    self.waits_since = nil
  end
end

--- Takes a confirmation, and ignores one that is about an earlier run of either side.
-- @tparam integer theirs the other node's session
-- @tparam[opt] integer of the session of ours that it means
-- @tparam integer got how many of our values it has
function Link:confirm(theirs, of, got)
  self.theirs = self.theirs or theirs
  if theirs ~= self.theirs or of ~= groups.session() then
    return
  elseif got > self.sender.flow.confirmed then
    self.sender:confirm(got)
    self:publish()
  end
  self:note_answer(got)
end

-- Takes an answer that the other node has sent at once. It does not end `silence`: policies use
-- that to learn whether the other policy still talks to them.
function Link:take_ack(body)
  local sender = self.sender
  self:meet(body.session)
  if sender ~= self.sender then
    return
  elseif body.repair then
    return self.repair and self.repair:confirm(body.repair, body.got, body.stamp,
      body.must_stop)
  end
  sender:confirm(body.got, body.stamp)
  self:publish()
  if self.repair then
    self.repair:begin(body.size, self.group.whole == self.set and self.confirmed or 0)
  end
  channel.fill(sender)
end

-- Receiving -------------------------------------------------------------------------------------

function Link:acknowledge(body, got, repair, must_stop)
  local stamp = body.link_stamp
  node.send(self.id, { type = own.types.link_ack, kind = body.type, session = groups.session(),
    of = body.session, got = got, size = #self.group.filled,
    stamp = type(stamp) == "number" and stamp or nil, repair = repair, must_stop = must_stop })
end

function Link:receive_part(body, is_for_us)
  local whole, part = self.group.filled, body.link_repair
  if not (type(part) == "table" and math.type(part[1]) == "integer"
    and math.type(part[2]) == "integer" and math.type(part[3]) == "integer") then
    error(select(2, require("hearsay.malformed")(body.type, '"link_repair" to be three integers',
      part)), 0)
  end
  local before, count = #whole, whole:merge(body.values)
  if whole == self.set then
    self:skip(before)
  end
  local takes_turns = part[4] == true
  if takes_turns or whole ~= self.set then -- what a slow link brings is still news to the others
    groups.note_recovered(whole, before, self.id)
  end
  local must_stop = takes_turns and #body.values > 0
    and self.group:turns():note(self.id, #body.values, count)
  local got = 0
  if is_for_us then
    got = self.receiver:take_part(part[1], part[2], part[3])
  end
  if got then
    self:acknowledge(body, got, part[1], must_stop or nil)
  end
  return count
end

-- Sets `is_asked` when the other node needs an answer although nothing is new: it greets, it
-- probes, or it believes that we have more than we do.
function Link:receive_news(body, is_for_us)
  local into, receiver = self.group.into, self.receiver
  local count = into:merge(body.values)
  if count > 0 and into == self.set then
    self:skip(#into - count)
  end
  if is_for_us then
    receiver:take_news(body.from, body.version, body.link_owes)
    self.got = receiver:version()
  end
  if body.link_ask or not is_for_us or body.from > receiver.news.got then
    self.is_asked = true
    self:acknowledge(body, receiver.news.got)
  elseif body.of == nil and #body.values == 0 then
    self.is_asked = true
  end
  return count
end

-- Takes a message: adds its values to the set, and notes what it confirms. Returns how many values
-- were new.
function Link:receive(body)
  groups.receiving[body.type], self.heard_at = self.group, node.now()
  self:meet(body.session)
  self:confirm(body.session, body.of, body.got)
  local is_for_us = body.of == nil or body.of == groups.session() -- and not for an earlier run
  local count = body.link_repair and self:receive_part(body, is_for_us)
    or self:receive_news(body, is_for_us)
  if self.sender:has_more() then
    channel.fill(self.sender)
  end
  return count
end

--- Notes that the values after a version came from the other node, so it will not get them back.
-- @tparam integer before a version of our set
function Link:skip(before)
  if before < #self.set and self.theirs then -- or we would not notice that it has lost them
    self.sender:drop(before, #self.set)
    self:publish()
  end
end

return link
