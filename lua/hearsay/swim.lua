--- SWIM: a failure detector whose load on a node does not depend on the size of the cluster.
--
--     local detector = swim.start { period = 1, suspicion = 5 }
--     detector:on_change(function(id, state) node.log("%s is %s", id, state) end)
--
-- Once a period a node pings the next of the others, which it visits in a random order. Without an
-- answer within `timeout` it asks some `helpers` to ping that node too. If the period ends without
-- an answer, the node is *suspect*, and after `suspicion` seconds it is *dead*. Such news rides on
-- pings and answers. A node that hears it of itself refutes it with a higher *incarnation* number.
--
-- A node that calls `detector:leave()` tells all others, and is then *left* for them. Only a node
-- that misses this message can hold it suspect or dead, until it hears the news from another.
-- That can happen if a node leaves just after a partition.
--
-- Each node can have a little *metadata*, such as its zone or version, which travels with its news:
--
--     local detector = swim.start()
--     detector:set_metadata({ zone = "east" })
--     node.on("zone", { id = "string" }, function(msg)
--       local metadata = detector:metadata(msg.body.id)
--       return { type = "zone_ok", zone = metadata and metadata.zone }
--     end)
--     node.on("leave", function()
--       local ok, err = detector:leave()
--       return ok and { type = "leave_ok" }, err
--     end)
--
-- Cost: a node sends two messages a period, a ping and an answer; a ping that fails costs up to
-- four more for each helper. Some node suspects a failed one after about two periods, and the news
-- reaches all in a number of periods that grows with log(n).
--
-- Survives loss, crashes, restarts and partitions.
--
-- Source: Das, Gupta, Motivala, SWIM, 2002, with its suspicion, piggybacking and round-robin. The
-- members are those of `init`; one that has left is back once it restarts. Leaving and metadata
-- follow memberlist. It departs from the paper so that a cluster heals:
--
-- - A node pings one of its dead now and then, which can refute that too. These pings, and the
--   first one after a start, exchange all that both nodes know, like memberlist's push/pull.
-- - News of a death only makes a node suspect, as when memberlist merges states. A node that was
--   cut off holds all others dead, and they must not believe that when it returns.
-- - A node pings a suspect itself before it declares it dead. As in Lifeguard (Dadgar, Phillips,
--   Currey, 2018), a ping tells a suspect of the suspicion, so the answer refutes it.
-- @module hearsay.swim

local dispatch = require "hearsay.dispatch"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local sorted = require "hearsay.sorted"
local take_options = require "hearsay.take_options"

local RANK = { alive = 1, suspect = 2, dead = 3, left = 4 } -- in one incarnation, the higher holds
local MAX_METADATA = 256 -- bytes of JSON
local LEAVE_TIMEOUT = 5 -- seconds
local NEWS = 6 -- items in a message, at most
local REVISIT = 0.2 -- the chance in a period to ping one of the dead

local OPTIONS = {
  period = { "number", default = 1, above = 0, finite = true },
  timeout = { "number", default = 0.3, above = 0, finite = true },
  helpers = { "number", default = 3, from = 0, finite = true },
  suspicion = { "number", default = 5, from = 0, finite = true },
  repeats = { "number", default = 3, above = 0, finite = true },
}

---@class hearsay.swim.start.options
---@field period? number (default 1) seconds between pings; must exceed three round trips
---@field timeout? number (default 0.3) seconds until helpers are asked; less than `period`
---@field helpers? integer (default 3) nodes that are asked to ping
---@field suspicion? number (default 5) seconds that a suspect has to refute
---@field repeats? number (default 3) a node passes news on this many times log2(n)

--- The metadata is JSON text. Only the node itself changes it, with a new incarnation.
---@alias hearsay.swim.News {id: string, state: string, incarnation: integer, metadata: string?}

---@class hearsay.swim.Detector
---@field sent integer messages so far
---@field options hearsay.swim.start.options
---@field known table<string, hearsay.swim.News?> by id; nil: alive in incarnation 0
---@field told table<string, integer?> by id, how often its news was passed on, until that is enough
---@field has_joined boolean another node has told it all that it knows
---@field listeners fun(id: string, state: string)[]
---@field walk {at: integer, stride: integer, left: integer} through the peers
local Detector = {}
Detector.__index = Detector
Detector.__hearsay_data = false

local swim = {}

-- A node has only one detector. Its script may keep data in that object, so these are no fields.
local has_left = false
local own_metadata ---@type string?
local outdated = {} ---@type table<string, true?> the nodes whose news of themselves has lost
local metadata_listeners = {} ---@type fun(id: string, metadata: any)[]

local bury_later

---@param self hearsay.swim.Detector
---@param id string
---@return hearsay.swim.News
local function news_of(self, id)
  return self.known[id] or { id = id, state = "alive", incarnation = 0 }
end

-- The same news with another state.
---@param news hearsay.swim.News
---@param state string
---@return hearsay.swim.News
local function in_state(news, state)
  return { id = news.id, state = state, incarnation = news.incarnation, metadata = news.metadata }
end

-- Two lives of a node may use one incarnation for different metadata. Either wins everywhere, so
-- that the node hears of it, and refutes it if it is the wrong one.
---@param news hearsay.swim.News
---@param old hearsay.swim.News
---@return boolean
local function is_newer(news, old)
  if news.incarnation ~= old.incarnation then
    return news.incarnation > old.incarnation
  elseif news.state ~= old.state then
    return RANK[news.state] > RANK[old.state]
  end
  return (news.metadata or "") > (old.metadata or "")
end

-- The truth about this node.
---@param incarnation integer
---@return hearsay.swim.News
local function own_news(incarnation)
  return { id = node.id, state = has_left and "left" or "alive", incarnation = incarnation,
    metadata = own_metadata }
end

-- Takes news if it is newer than what this node knows. It refutes wrong news of itself.
---@param self hearsay.swim.Detector
---@param news hearsay.swim.News
local function learn(self, news)
  local id, old = news.id, news_of(self, news.id)
  if not is_newer(news, old) then
    if old.state == "left" and news.state == "suspect" then
      self.told[id] = 0 -- somebody has missed it
    end
    return
  elseif id == node.id then
    local truth = own_news(news.incarnation + 1)
    news = news.state == truth.state and news.metadata == truth.metadata and news or truth
  end
  self.known[id], self.told[id] = news, 0
  if news.state == "suspect" then
    node.spawn(bury_later, self, news)
  end
  for _, listener in ipairs(news.state ~= old.state and self.listeners or {}) do
    dispatch.call_back(listener, id, news.state)
  end
  for _, listener in ipairs(news.metadata ~= old.metadata and metadata_listeners or {}) do
    dispatch.call_back(listener, id, self:metadata(id))
  end
end

-- Begins to spread a change of this node's state or metadata.
---@param self hearsay.swim.Detector
local function announce(self)
  learn(self, own_news(news_of(self, node.id).incarnation + 1))
end

---@param id any
---@return boolean
local function is_member(id)
  return type(id) == "string" and dispatch.place_of(id) ~= nil
end

---@param news any from a message
---@return boolean
local function is_news(news)
  return type(news) == "table" and is_member(news.id) and RANK[news.state] ~= nil
    and math.type(news.incarnation) == "integer"
    and (news.metadata == nil or type(news.metadata) == "string" and #news.metadata <= MAX_METADATA)
end

---@param self hearsay.swim.Detector
---@param from string
---@param list any from a message
local function learn_all(self, from, list)
  for _, news in ipairs(type(list) == "table" and list or {}) do
    if is_news(news) then
      local is_doubted = news.state == "dead" and self:state(news.id) ~= "dead"
      learn(self, in_state(news, is_doubted and "suspect" or news.state))
      if news.id == from and is_newer(news_of(self, from), news) then
        outdated[from] = true
      end
    end
  end
end

-- The first items of a list that fit into a message.
---@param list hearsay.swim.News[]
---@return hearsay.swim.News[]
local function fitting(list)
  local kept, room = json.array(), flow.capacity()
  for i, news in ipairs(list) do
    room = room - #json.encode(news) - 1
    if room < 0 and i > 1 then
      break
    end
    kept[i] = news
  end
  return kept
end

-- All that this node knows. If that is too much for a message, each gets another part of it.
---@param self hearsay.swim.Detector
---@param first hearsay.swim.News[] that it must have
---@return hearsay.swim.News[]
local function all_news(self, first)
  local all = json.array()
  for i, id in ipairs(sorted.keys(self.known)) do
    all[i] = self.known[id]
  end
  if #fitting(all) == #all then
    return all
  end
  local start = node.random(#all)
  table.move(all, start, #all, #first + 1, first)
  return fitting(table.move(all, 1, start - 1, #first + 1, first))
end

-- Adds news to a message: what was told least often. The receiver always hears if it is in doubt,
-- and that this node has refuted something. A message with `all` gets all that this node knows.
---@param self hearsay.swim.Detector
---@param to string
---@param body table
---@return table body
local function with_news(self, to, body)
  self.sent = self.sent + 1
  local list = { self.known[node.id] }
  if self:state(to) ~= "alive" or outdated[to] then
    list[#list + 1], outdated[to] = self.known[to], nil
  end
  if body.all then
    body.news = all_news(self, list)
    return body
  end
  local ids, told = sorted.keys(self.told), self.told
  local enough = self.options.repeats * math.log(#node.ids + 1, 2)
  table.sort(ids, function(a, b) return told[a] < told[b] or told[a] == told[b] and a < b end)
  for i = 1, math.min(#ids, NEWS) do
    local id = ids[i]
    told[id] = told[id] + 1 < enough and told[id] + 1 or nil
    if id ~= node.id then
      table.insert(list, self.known[id])
    end
  end
  body.news = fitting(list)
  return body
end

-- Sends a request. Returns whether it was answered in time.
---@param self hearsay.swim.Detector
---@param to string
---@param body table
---@param timeout number
---@return boolean
local function ask(self, to, body, timeout)
  local reply = node.rpc(to, with_news(self, to, body), timeout)
  learn_all(self, to, reply and reply.news)
  self.has_joined = self.has_joined or reply ~= nil and reply.all == true
  return reply ~= nil
end

-- Declares a suspect dead unless it refutes that in time. It gets a last ping.
---@param self hearsay.swim.Detector
---@param news hearsay.swim.News
function bury_later(self, news)
  local last = math.min(self.options.suspicion, self.options.period) --[[@as number]]
  node.sleep(self.options.suspicion - last)
  if self.known[news.id] == news and last > 0 then
    node.spawn(ask, self, news.id, { type = own.types.swim_ping }, last)
    node.sleep(last)
  end
  learn(self, in_state(news, "dead"))
end

-- A walk that visits each of so many places once: its stride has no divisor in common with their
-- number. It needs no list, which would take each node of a large cluster megabytes.
---@param count integer
---@return {at: integer, stride: integer, left: integer}
local function new_walk(count)
  while true do
    local stride = node.random(count)
    local a, b = count, stride
    while b > 0 do
      a, b = b, a % b
    end
    if a == 1 then
      return { at = node.random(count), stride = stride, left = count }
    end
  end
end

-- The next peers of a walk that are neither dead nor left; fewer if there are no more.
---@param self hearsay.swim.Detector
---@param walk {at: integer, stride: integer, left: integer}
---@param count integer
---@param but string?
---@return string[]
local function next_peers(self, walk, count, but)
  local ids = {}
  while walk.left > 0 and #ids < count do
    walk.at, walk.left = (walk.at + walk.stride) % #node.peers, walk.left - 1
    local id = node.peers[walk.at + 1]
    if id ~= but and RANK[self:state(id)] < RANK.dead then
      ids[#ids + 1] = id
    end
  end
  return ids
end

---@param self hearsay.swim.Detector
---@param target string
local function probe(self, target)
  local options, news = self.options, news_of(self, target)
  local rest, has_answered = options.period - options.timeout, false
  local function try(to, body, timeout)
    node.spawn(function() has_answered = ask(self, to, body, timeout) or has_answered end)
  end
  try(target, { type = own.types.swim_ping, all = not self.has_joined or nil }, options.period)
  node.sleep(options.timeout)
  if has_answered then
    return
  end
  for _, helper in ipairs(next_peers(self, new_walk(#node.peers), options.helpers, target)) do
    try(helper, { type = own.types.swim_ping_for, target = target }, rest)
  end
  node.sleep(rest)
  if not has_answered then
    learn(self, in_state(news, "suspect"))
  end
end

---@param self hearsay.swim.Detector
local function begin_period(self)
  local target = next_peers(self, self.walk, 1)[1]
  if not target then
    self.walk = new_walk(#node.peers)
    target = next_peers(self, self.walk, 1)[1]
  end
  if target then
    node.spawn(probe, self, target)
  end
  local dead = (not target or node.random() < REVISIT) and self:all("dead") or {}
  if dead[1] then
    node.spawn(ask, self, dead[node.random(#dead)], { type = own.types.swim_ping, all = true },
      self.options.period)
  end
end

-- Pings peers in turn until enough of them have taken this node's news. Returns how many have.
---@param self hearsay.swim.Detector
---@param peers string[]
---@param deadline number
---@return integer
local function tell_of_leaving(self, peers, deadline)
  local confirmed = 0
  for _, id in ipairs(peers) do
    local news, began = self.known[node.id], node.now()
    local timeout = math.min(self.options.period, deadline - began) --[[@as number]]
    if timeout <= 0 or confirmed >= math.max(1, self.options.helpers) then
      break
    elseif not ask(self, id, { type = own.types.swim_ping }, timeout) then
      node.sleep(math.max(0, began + timeout - node.now())) -- after an error, not only a time-out
    elseif self.known[node.id] == news then -- else the peer knew a higher incarnation
      confirmed = confirmed + 1
    end
  end
  return confirmed
end

-- Sends this node's news to each peer once, since gossip may be slower than a peer's next ping.
-- Nobody waits for the answers, which the msg_id makes late replies.
---@param self hearsay.swim.Detector
---@param peers string[]
local function tell_all(self, peers)
  for _, id in ipairs(peers) do
    node.send(id, { type = own.types.swim_ping, msg_id = 0, news = { self.known[node.id] } })
  end
  self.sent = self.sent + #peers
end

--- Starts the detector. Call once, in the script's main part. `detector.sent` counts its messages.
---@param options? hearsay.swim.start.options
---@return hearsay.swim.Detector
function swim.start(options)
  expect.that("swim.start", not node.id, "a call in the script's main part, since a later one "
    .. "pings nobody", options)
  local taken = take_options("swim.start", OPTIONS, options or {})
  if taken.timeout >= taken.period then
    error("swim.start: timeout must be less than period", 2)
  end
  local self = setmetatable({ options = taken, known = {}, told = {}, listeners = {}, sent = 0,
    has_joined = false, walk = { at = 0, stride = 1, left = 0 } }, Detector)
  own.on("swim_ping", {}, function(msg)
    learn_all(self, msg.src, msg.body.news)
    return with_news(self, msg.src, { type = "swim_ack", all = msg.body.all })
  end)
  own.on("swim_ping_for", { target = "string" }, function(msg)
    local target = msg.body.target
    learn_all(self, msg.src, msg.body.news)
    if is_member(target) and ask(self, target, { type = own.types.swim_ping }, taken.period) then
      return with_news(self, msg.src, { type = "swim_ack" })
    end
  end)
  node.on_init(function()
    if own_metadata and not self.known[node.id] then
      announce(self)
    end
    if node.peers[1] then -- each node has its own phase
      local function tick()
        if node.all_started() and not has_left then
          begin_period(self)
        end
      end
      node.after(taken.period * node.random(), function()
        node.every(taken.period, tick)
        tick()
      end)
    end
  end)
  return self
end

--- What this node believes of another.
---@param id string
---@return string # "alive", "suspect", "dead" or "left"
function Detector:state(id)
  expect.that("detector:state", type(id) == "string", "a node's id", id)
  return self.known[id] and self.known[id].state or "alive"
end

--- The nodes in a state, in the order of their ids.
---@param state string "alive", "suspect", "dead" or "left"
---@return string[]
function Detector:all(state)
  expect.that("detector:all", RANK[state] ~= nil, '"alive", "suspect", "dead" or "left"', state)
  local ids = json.array()
  for _, id in ipairs(state == "alive" and node.ids or sorted.keys(self.known)) do
    if self:state(id) == state then
      ids[#ids + 1] = id
    end
  end
  table.sort(ids)
  return ids
end

--- Registers a function that is called when the state of a node has changed.
---@param fn fun(id: string, state: string) must not wait. An error in it is logged
function Detector:on_change(fn)
  if type(fn) ~= "function" then
    error("detector:on_change: expected a function, got " .. type(fn), 2)
  end
  table.insert(self.listeners, fn)
end

--- Sets the metadata of this node. The others learn it within a few periods. It is not stored, so
--- set it at each start.
---@param metadata any a value of up to 256 bytes of JSON, or nil
function Detector:set_metadata(metadata)
  expect.object(self, "set_metadata")
  local text = metadata ~= nil and json.encode(metadata, true) or nil
  if text and #text > MAX_METADATA then
    error(("detector:set_metadata: expected at most %d bytes of JSON, got %d"):format(MAX_METADATA,
      #text), 2)
  end
  local has_changed = text ~= own_metadata
  own_metadata = text
  if has_changed and node.id then
    announce(self)
  end
end

--- The latest metadata that this node has heard of a node, also of one that is dead or has left.
---@param id string
---@return any # a copy; nil if it knows none
function Detector:metadata(id)
  expect.that("detector:metadata", type(id) == "string", "a node's id", id)
  local text = news_of(self, id).metadata
  return text and (json.decode(text))
end

--- Registers a function that is called when the metadata of a node has changed.
---@param fn fun(id: string, metadata: any) must not wait. An error in it is logged
function Detector:on_metadata(fn)
  expect.object(self, "on_metadata")
  if type(fn) ~= "function" then
    error("detector:on_metadata: expected a function, got " .. type(fn), 2)
  end
  table.insert(metadata_listeners, fn)
end

--- Leaves the group until this node restarts. It stops pinging, and waits until `helpers` other
--- nodes have confirmed that. Then it sends each node one message, and the process can end.
---@param timeout? number (default 5) seconds
---@return true? ok at least one node has confirmed it, or all others are dead or have left
---@return any err `timeout`. The node has left all the same, and tells those that ping it
function Detector:leave(timeout)
  if type(timeout or 0) ~= "number" or not node.id then
    error("detector:leave: expected seconds or nothing, and a call after init", 2)
  elseif not has_left then
    has_left = true
    announce(self)
  end
  local deadline = node.now() + (timeout or LEAVE_TIMEOUT)
  repeat
    local peers = node.peers[1] and next_peers(self, new_walk(#node.peers), #node.peers) or {}
    if not peers[1] or tell_of_leaving(self, peers, deadline) > 0 then
      tell_all(self, peers)
      return true
    end
  until node.now() >= deadline
  return nil, errors.new("timeout", "no node has confirmed that this one leaves")
end

return swim
