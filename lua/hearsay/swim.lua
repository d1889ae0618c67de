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
-- Cost: a node sends two messages a period, a ping and an answer; a ping that fails costs up to
-- four more for each helper. Some node suspects a failed one after about two periods, and the news
-- reaches all in a number of periods that grows with log(n).
--
-- Survives loss, crashes, restarts and partitions.
--
-- Source: Das, Gupta, Motivala, SWIM, 2002, with its suspicion, piggybacking and round-robin. The
-- members are those of `init`; nobody joins. It departs from the paper so that a cluster heals:
--
-- - A node pings one of its dead now and then, which can refute that too. These pings, and the
--   first one after a start, exchange all that both nodes know, like memberlist's push/pull.
-- - News of a death only makes a node suspect, as when memberlist merges states. Otherwise a node
--   that was cut off would bury all the others when it returns.
-- - A node pings a suspect itself before it buries it. As in Lifeguard (Dadgar, Phillips, Currey,
--   2018), a ping tells a suspect of the suspicion, so the answer refutes it.
-- @module hearsay.swim

local dispatch = require "hearsay.dispatch"
local expect = require "hearsay.expect"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.own"
local sorted = require "hearsay.sorted"
local take_options = require "hearsay.take_options"

local RANK = { alive = 1, suspect = 2, dead = 3 } -- in one incarnation, the higher one holds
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

---@alias hearsay.swim.News {id: string, state: string, incarnation: integer}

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

local swim = {}

local bury_later

---@param self hearsay.swim.Detector
---@param id string
---@return hearsay.swim.News
local function news_of(self, id)
  return self.known[id] or { id = id, state = "alive", incarnation = 0 }
end

-- Takes news if it is newer than what this node knows.
---@param self hearsay.swim.Detector
---@param news hearsay.swim.News
local function learn(self, news)
  local id, old = news.id, news_of(self, news.id)
  if news.incarnation < old.incarnation
    or news.incarnation == old.incarnation and RANK[news.state] <= RANK[old.state] then
    return
  elseif id == node.id and news.state ~= "alive" then
    news = { id = id, state = "alive", incarnation = news.incarnation + 1 }
  end
  self.known[id], self.told[id] = news, 0
  if news.state == "suspect" then
    node.spawn(bury_later, self, news)
  end
  for _, listener in ipairs(news.state ~= old.state and self.listeners or {}) do
    listener(id, news.state)
  end
end

---@param id any
---@return boolean
local function is_member(id)
  return type(id) == "string" and dispatch.place_of(id) ~= nil
end

---@param self hearsay.swim.Detector
---@param list any from a message
local function learn_all(self, list)
  for _, news in ipairs(type(list) == "table" and list or {}) do
    if type(news) == "table" and is_member(news.id) and RANK[news.state]
      and math.type(news.incarnation) == "integer" then
      local is_doubted = news.state == "dead" and self:state(news.id) ~= "dead"
      learn(self, { id = news.id, state = is_doubted and "suspect" or news.state,
        incarnation = news.incarnation })
    end
  end
end

-- Adds news to a message: what was told least often. The receiver always hears if it is in doubt,
-- and that this node has refuted something. A message with `all` gets all that this node knows.
---@param self hearsay.swim.Detector
---@param to string
---@param body table
---@return table body
local function with_news(self, to, body)
  self.sent = self.sent + 1
  if body.all then
    body.news = json.array()
    for i, id in ipairs(sorted.keys(self.known)) do
      body.news[i] = self.known[id]
    end
    return body
  end
  local ids, told = sorted.keys(self.told), self.told
  local enough = self.options.repeats * math.log(#node.ids + 1, 2)
  table.sort(ids, function(a, b) return told[a] < told[b] or told[a] == told[b] and a < b end)
  body.news = json.array({ self.known[node.id] })
  if self:state(to) ~= "alive" then
    table.insert(body.news, self.known[to])
  end
  for i = 1, math.min(#ids, NEWS) do
    local id = ids[i]
    told[id] = told[id] + 1 < enough and told[id] + 1 or nil
    if id ~= node.id then
      table.insert(body.news, self.known[id])
    end
  end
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
  learn_all(self, reply and reply.news)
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
  learn(self, { id = news.id, state = "dead", incarnation = news.incarnation })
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

-- The next peers of a walk that are not dead; fewer if there are no more.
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
    if id ~= but and self:state(id) ~= "dead" then
      ids[#ids + 1] = id
    end
  end
  return ids
end

---@param self hearsay.swim.Detector
---@param target string
local function probe(self, target)
  local options, incarnation = self.options, news_of(self, target).incarnation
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
    learn(self, { id = target, state = "suspect", incarnation = incarnation })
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

--- Starts the detector. Call once, in the script's main part. `detector.sent` counts its messages.
---@param options? hearsay.swim.start.options
---@return hearsay.swim.Detector
function swim.start(options)
  local taken = take_options("swim.start", OPTIONS, options or {})
  if taken.timeout >= taken.period then
    error("swim.start: timeout must be less than period", 2)
  end
  local self = setmetatable({ options = taken, known = {}, told = {}, listeners = {}, sent = 0,
    has_joined = false, walk = { at = 0, stride = 1, left = 0 } }, Detector)
  own.on("swim_ping", {}, function(msg)
    learn_all(self, msg.body.news)
    return with_news(self, msg.src, { type = "swim_ack", all = msg.body.all })
  end)
  own.on("swim_ping_for", { target = "string" }, function(msg)
    local target = msg.body.target
    learn_all(self, msg.body.news)
    if is_member(target) and ask(self, target, { type = own.types.swim_ping }, taken.period) then
      return with_news(self, msg.src, { type = "swim_ack" })
    end
  end)
  node.on_init(function()
    if node.peers[1] then -- each node has its own phase
      local function tick()
        if node.all_started() then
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
---@return string # "alive", "suspect" or "dead"
function Detector:state(id)
  expect.that("detector:state", type(id) == "string", "a node's id", id)
  return self.known[id] and self.known[id].state or "alive"
end

--- The nodes in a state, in the order of their ids.
---@param state string "alive", "suspect" or "dead"
---@return string[]
function Detector:all(state)
  expect.that("detector:all", state == "alive" or state == "suspect" or state == "dead",
    '"alive", "suspect" or "dead"', state)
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
---@param fn fun(id: string, state: string) must not wait
function Detector:on_change(fn)
  if type(fn) ~= "function" then
    error("detector:on_change: expected a function, got " .. type(fn), 2)
  end
  table.insert(self.listeners, fn)
end

return swim
