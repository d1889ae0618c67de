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
-- After a restart both sides begin again. If a node is far behind, but has many values from its
-- disk or from others, the link compares the two sets (`link_compare`) and sends the difference.
-- Fields and message types that begin with `link_` are the link's own.
-- @module hearsay.gossip.link

local backlog = require "hearsay.backlog"
local dispatch = require "hearsay.dispatch"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"

local WORTH_COMPARING = 16 << 10 -- bytes that a comparison might save
local FIRST_RANGES = 16 -- of a comparison
local MIN_PROBE = 0.25 -- seconds until a link that is catching up probes by itself

local NO_VALUES = json.array()

local Link = {}
Link.__index = Link

local link = {
  always_greet = nil, -- true in a durable node: each new link greets
}

local session
local senders, receivers = {}, {} -- tables of links, by the type of their messages

--- Identifies this run of the node: versions from before a restart mean nothing. Call after init.
-- @treturn integer the same number until the node ends
function link.session()
  session = session or node.random(1 << 53)
  return session
end

local function handle_own_messages()
  node.on("link_ack", { kind = "string", session = "integer", of = "integer", got = "natural",
    size = "natural", stamp = "number?" }, function(msg)
    local peer = rawget(senders[msg.body.kind] or {}, msg.src)
    if peer and peer.kind and msg.body.of == session then
      peer:take_ack(msg.body, msg.body.stamp)
    end
  end)
  node.on("link_compare", { kind = "string", ranges = "array" }, function(msg)
    local peer = (receivers[msg.body.kind] or {})[msg.src]
    return { type = "link_compare_ok", session = link.session(),
      summaries = peer and backlog.summarize(peer.into, msg.body.ranges) }
  end)
end

--- Makes a table of links to the nodes of the cluster. It creates each link on first use. Call it
-- in the script's main part.
--
-- Fields that a policy may read: `id` of the other node, and its `place` in node.ids; `theirs`, its
-- session, nil until it has sent something; `heard_at` and `sent_at`, times; `got`, the version of
-- its set that is here; and versions of our set: `sent`, and `confirmed`.
-- @tparam seen set the values to send
-- @tparam[opt=set] seen into takes the values that arrive
-- @treturn table node id to link
function link.all(set, into)
  if not dispatch.handlers.link_ack then
    handle_own_messages()
  end
  return setmetatable({}, {
    __index = function(links, id)
      local place = dispatch.place_of(id)
      if place then
        -- `goal` is the version that the policy last wanted to send.
        links[id] = setmetatable({ id = id, place = place, set = set, into = into or set,
          links = links, goal = 0, heard_at = -math.huge, is_greeting = link.always_greet }, Link)
        links[id]:reset()
      end
      return rawget(links, id)
    end,
  })
end

--- Receives the messages of a type on some links. Ignores senders outside of the cluster.
-- @tparam table links from link.all
-- @tparam string kind type of the messages
-- @tparam[opt] fun(link:table,body:table,count:integer) after runs when a link has received a
--   message, of which `count` values were new
-- @tparam[opt] table more further fields of the messages, as for node.on
function link.on(links, kind, after, more)
  local fields = { values = "array", from = "integer", version = "integer", session = "integer",
    got = "integer", of = "integer?", link_stamp = "number?", link_ask = "boolean?" }
  for name, field in pairs(more or {}) do
    fields[name] = field
  end
  receivers[kind] = links
  node.on(kind, fields, function(msg)
    local peer = links[msg.src]
    local count = peer and peer:receive(msg.body)
    if count and after then
      after(peer, msg.body, count)
    end
    if peer and rawget(msg.body, "msg_id") then
      return { type = kind .. "_ok", session = link.session(), got = peer.got }
    end
  end)
end

-- Forgets all that depends on the other node's session.
function Link:reset()
  self.flow, self.backlog = flow.new(), backlog.new(self.set)
  self.confirmed, self.sent, self.sent_at, self.waits_since = 0, 0, -math.huge, nil
  self.answered = 0 -- as `confirmed`, but only by messages of the other node's policy
  self.got, self.told = 0, 0
  self.early = nil -- `from` to `version`, for messages that came after a gap
  self.is_comparing, self.has_compared = nil, nil
end

-- Takes the session of the other node from one of its messages.
function Link:meet(theirs)
  if self.theirs and theirs ~= self.theirs then
    self:reset()
  end
  self.theirs, self.is_greeting = theirs, nil
end

-- Brings the two public versions up to date. They pass over values that need no sending.
function Link:update()
  self.backlog:drop(0, self.flow.confirmed)
  self.confirmed, self.sent = self.backlog:next(0), self.backlog:next(self.flow.sent)
end

-- The version up to which the other node has our set.
function Link:has()
  return self.confirmed
end

-- Sending ---------------------------------------------------------------------------------------

function Link:room()
  return self.is_comparing and 0 or self.flow:room()
end

-- Returns the values for the next message, which are then in flight, and its stamp.
function Link:take_values()
  while self:has_news() and self:room() > 0 do
    local values, last, bytes = self.backlog:take(self.flow.sent, self:room())
    if bytes <= flow.capacity() or flow.can_carry(json.encode(values[1])) then
      local stamp = self.flow:record(last, bytes)
      self.sent, self.value_bytes = self.backlog:next(last), bytes / #values
      self.waits_since = self.waits_since or node.now()
      return values, stamp
    end
    self.backlog:drop(last - 1, last)
    self:update()
  end
  return NO_VALUES, self.flow:stamp()
end

-- Makes the next message. It asks for an answer at once if more must follow, or if it is a probe.
function Link:next_body()
  local body = type(self.more) == "function" and self.more(self) or self.more or {}
  body.type, body.from = self.kind, self.flow.sent
  body.values, body.link_stamp = self:take_values()
  body.version, body.session = self.flow.sent, link.session()
  body.got, body.of = self.got, self.theirs
  local is_probe = body.values == NO_VALUES and (self.flow:is_silent(self.retry)
    or self.waits_since and self:silence() >= self.flow:timeout(self.retry))
  body.link_ask = is_probe or self.sent < self.goal or nil
  self.sent_at, self.told, self.is_asked = node.now(), self.got, false
  return body
end

-- Sends what the policy wanted to send, as far as the window allows. If it must then wait, and
-- no answer makes room, one probe follows; later ones are up to the policy.
function Link:catch_up()
  local before = self.sent
  while self.sent < self.goal and self:room() > 0 do
    node.send(self.id, self:next_body())
  end
  if self.sent > before and self.timer then
    self.timer:cancel()
  end
  if self.sent > before and self.sent < self.goal then
    self.timer = node.after(self.flow:timeout(MIN_PROBE), function()
      node.send(self.id, self:next_body())
    end)
  end
end

function Link:aim(kind, more)
  senders[kind], self.kind, self.more, self.goal = self.links, kind, more, self.set:version()
end

--- Sends the values that the other node was not sent yet, and confirms what has arrived.
-- @tparam string kind type of the message
-- @tparam[opt] table|function more further fields of the message; or a function that gets the link
--   and returns them, if they must be fresh in each message
function Link:send(kind, more)
  self:aim(kind, more)
  node.send(self.id, self:next_body())
  self:catch_up()
end

--- As `send`, but waits for the reply, which `link.on` sends. Call it in a loop while `is_behind`.
-- @tparam string kind type of the message
-- @tparam number timeout seconds; it waits longer if the measured round trips need that
-- @treturn boolean whether the other node has answered
function Link:request(kind, timeout)
  self:aim(kind)
  self.retry = timeout
  local body = self:next_body()
  local reply = node.rpc(self.id, body, self.flow:timeout(timeout))
  if not reply or math.type(reply.got) ~= "integer" then
    return false
  end
  self:take_ack(reply, not body.link_ask and body.link_stamp or nil) -- link_ack has that stamp too
  self:confirm(reply.session, session, reply.got)
  if self.confirmed < self.goal then
    node.sleep(MIN_PROBE) -- the link is catching up by itself
  end
  return true
end

--- Makes messages due until the other node has sent one, also if there are no values. So the other
-- node notices that this one was restarted.
function Link:greet()
  self.is_greeting = not self.theirs or nil
end

--- Whether there is a value that the other node was not sent yet.
-- @treturn boolean
function Link:has_news()
  return self.sent < self.set:version()
end

--- Whether the other node may lack a value, or has not answered a greeting.
-- @treturn boolean
function Link:is_behind()
  return self.is_greeting or self.confirmed < self.set:version()
end

--- Whether the other node waits for a confirmation.
-- @treturn boolean
function Link:owes()
  return self.told < self.got
end

--- Whether the last message was sent long ago and is still unconfirmed.
-- @tparam number retry seconds; more if the measured round trips need that
-- @treturn boolean
function Link:is_overdue(retry)
  self.retry = retry
  if not (self.waits_since or self.is_greeting or self.confirmed < self.goal) then
    return false
  end
  return node.now() - self.sent_at >= self.flow:timeout(retry)
end

--- Whether there is any reason to send a message now.
-- @tparam number retry seconds after which a node that has not confirmed its values is asked again
-- @treturn boolean
function Link:is_due(retry)
  return self:is_overdue(retry) or self:owes() or self.is_asked or self:can_send()
end

-- Whether there is news, and the link is not waiting for room already.
function Link:can_send()
  return self:has_news() and (self.sent >= self.goal or self:room() > 0)
end

--- How long the other node has left our messages unconfirmed.
-- @treturn number seconds; 0 when everything is confirmed
function Link:silence()
  return self.waits_since and node.now() - self.waits_since or 0
end

-- Confirmations ---------------------------------------------------------------------------------

--- Takes a confirmation, and ignores one that is about an earlier run of either side.
-- @tparam integer theirs the other node's session
-- @tparam[opt] integer of the session of ours that it means
-- @tparam integer got how many of our values it has
function Link:confirm(theirs, of, got)
  self.theirs = self.theirs or theirs
  if theirs ~= self.theirs or of ~= session then
    return
  elseif got > self.flow.confirmed then
    self.flow:confirm(math.min(got, self.set:version()))
    self:update()
  end
  if got > self.answered or got >= self.flow.sent then
    self.answered, self.waits_since = math.max(self.answered, got), nil
  end
end

-- Takes an answer that the other node has sent at once. It does not end `silence`: policies use
-- that to learn whether the other policy still talks to them.
function Link:take_ack(body, stamp)
  self:meet(body.session)
  self.flow:confirm(math.min(body.got, self.set:version()), stamp)
  self:update()
  local maybe_there = math.min(self.goal - self.sent, (rawget(body, "size") or 0) - self.confirmed)
  if self.confirmed >= self.goal then
    self.has_compared = nil
  elseif self.into == self.set and not self.has_compared
    and maybe_there * (self.value_bytes or 0) > WORTH_COMPARING then
    self:compare(require("hearsay.gossip.reconcile").ranges(FIRST_RANGES))
  end
  self:catch_up()
end

-- Finds out which values the other node has. `summaries` are its summaries of the ranges, if it has
-- sent them already. If they do not suffice, values wait until the comparison has ended. Returns
-- false if the summaries are malformed.
function Link:compare(ranges, summaries)
  if self.is_comparing then
    return true
  end
  local compared, open = self.backlog, summaries and {} or ranges
  compared:begin()
  if summaries and not compared:compare(ranges, summaries, open) then
    return false
  elseif not open[1] then
    compared:finish()
    self:update()
    return true
  end
  node.spawn(function()
    do
      local _ <close> = require("hearsay.scope").on_exit(function()
        self.is_comparing = self.backlog ~= compared and self.is_comparing or nil
      end)
      require("hearsay.gossip.reconcile").run(self, compared, open)
    end
    self:update()
    self:catch_up()
  end)
  self.is_comparing, self.has_compared = true, true
  return true
end

-- Receiving -------------------------------------------------------------------------------------

-- Notes that the other node's values from one version to another have arrived.
function Link:note_arrival(from, version)
  if from > self.got then
    self.early = self.early or {}
    self.early[from] = math.max(self.early[from] or 0, version)
    return
  end
  self.got = math.max(self.got, version)
  for _, start in ipairs(self.early and require("hearsay.sorted").keys(self.early) or NO_VALUES) do
    if start <= self.got then
      self.got, self.early[start] = math.max(self.got, self.early[start]), nil
    end
  end
  if self.early and not next(self.early) then
    self.early = nil
  end
end

-- Takes a message: adds its values to the set, and notes what it confirms.
--
-- Sets `is_asked` when the other node needs an answer although nothing is new: it probes, or it
-- believes that we have more than we do. Returns how many values were new.
function Link:receive(body)
  receivers[body.type], self.heard_at = self.links, node.now()
  self:meet(body.session)
  self:confirm(body.session, body.of, body.got)
  local before = self.set:version()
  local count = self.into:merge(body.values)
  self:skip(before)
  local is_for_us = body.of == nil or body.of == session -- and not for an earlier run
  if is_for_us then
    self:note_arrival(body.from, body.version)
  end
  if body.of == nil and #body.values == 0 then
    self.is_asked = true -- a greeting
  end
  if body.link_ask or not is_for_us or body.from > self.got then
    self.is_asked = true
    node.send(self.id, { type = "link_ack", kind = body.type, session = link.session(),
      of = body.session, got = self.got, size = #self.into, stamp = body.link_stamp })
  end
  self:catch_up()
  return count
end

--- Notes that the values after a version came from the other node, so it will not get them back.
-- @tparam integer before a version of our set
function Link:skip(before)
  if before < self.set:version() then
    self.backlog:drop(before, self.set:version())
    self:update()
  end
end

return link
