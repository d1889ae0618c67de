--- SWIM: a failure detector whose load on a node does not depend on the size of the cluster.
--
--     local node = require "hearsay"
--     local swim = require "hearsay.swim"
--
--     local detector = swim.start { period = 1, suspicion = 5 }
--     detector:on_change(function(id, state) node.log("%s is %s", id, state) end)
--
--     node.on("alive", function() return { type = "alive_ok", ids = detector:all("alive") } end)
--
-- If every node sent heartbeats to every other node, its load would grow with the cluster. In SWIM,
-- a node pings just one peer per period, and goes through its peers in a random order. If no ack
-- arrives within `timeout`, it asks a few other nodes, the `helpers`, to ping that peer for it. If
-- the period ends without an ack, the peer becomes *suspect*, and after `suspicion` seconds it is
-- declared *dead*. These state changes, called *news* here, are piggybacked on pings and acks. A
-- node that hears that it is suspected refutes this by raising its *incarnation* number.
--
-- A node that calls `detector:leave()` notifies all other nodes, which mark it as *left*. A node
-- that misses this message may mark it suspect or dead until the news arrives from another node.
-- That can happen if a node leaves just after a partition.
--
-- Each node can publish a little *metadata*, such as its zone or version, along with its state:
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
-- Cost: a node sends two messages per period on average, a ping and an ack. A failed ping costs up
-- to four more messages for each helper. A failed node is first suspected after about two periods,
-- and the news reaches all nodes in O(log n) periods.
--
-- The protocol tolerates message loss, crashes, restarts and partitions.
-- @module hearsay.swim

--     swim_ping      asks the receiver for an ack. With `all`, both sides send all that they know
--     swim_ping_for  asks the receiver to ping `target`, and to ack only if the target does
--     swim_ack       the reply to either request
--
-- Invariants: only a node itself raises its incarnation. News with a higher incarnation replaces
-- news with a lower one. Within an incarnation, a state only moves forward in the order alive,
-- suspect, dead, left. So late or duplicate news never undoes a refutation.
--
-- Source: Das, Gupta, Motivala, SWIM, 2002, including its suspicion, piggybacking and round-robin
-- probing. The members are the nodes listed in `init`, and a node that has left rejoins when it
-- restarts. Leaving and metadata follow HashiCorp's memberlist. We depart from the paper so that a
-- cluster recovers from a partition:
--
-- - A node occasionally pings a node that it considers dead, which can then refute its death. These
--   pings, and a node's pings from its start until the first ack, exchange the full state of both
--   nodes, like memberlist's push/pull.
-- - A report that a node is dead only makes it suspect, as when memberlist merges states. A node
--   that was cut off considers all others dead, and they must not believe it when it returns.
-- - A node pings a suspect itself before it declares it dead. As in Lifeguard (Dadgar, Phillips,
--   Currey, 2018), the ping tells the suspect about the suspicion, so the ack can refute it.

local call_back = require "hearsay.internal.call_back"
local cluster = require "hearsay.internal.cluster"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local sorted = require "hearsay.sorted"
local take_options = require "hearsay.take_options"

-- Orders the states. Of two updates about a node with the same incarnation number, the update whose
-- state has the higher rank wins.
local RANK = { alive = 1, suspect = 2, dead = 3, left = 4 }
local MAX_METADATA = 256 -- bytes of JSON
local LEAVE_TIMEOUT = 5 -- seconds
local NEWS = 6 -- max state updates that are piggybacked on one message
local REVISIT = 0.2 -- the probability, in each period, of pinging a dead node

local OPTIONS = {
  period = { "number", default = 1, above = 0, finite = true },
  timeout = { "number", default = 0.3, above = 0, finite = true },
  helpers = { "number", default = 3, from = 0, finite = true },
  suspicion = { "number", default = 5, from = 0, finite = true },
  repeats = { "number", default = 3, above = 0, finite = true },
}

---@class hearsay.swim.start.options
---@field period? number (default 1) seconds between pings; must exceed three round trips
---@field timeout? number (default 0.3) seconds until helpers are asked; must be less than `period`
---@field helpers? integer (default 3) how many nodes are asked to ping a peer that has not acked
---@field suspicion? number (default 5) seconds that a suspect has to refute the suspicion
---@field repeats? number (default 3) a node forwards each state change `repeats` * log2(n) times

--- The state of one node, as it is gossiped. `metadata` is JSON text. Only the node itself changes
--- its metadata, and it raises its incarnation when it does.
---@alias hearsay.swim.News {id: string, state: string, incarnation: integer, metadata: string?}

---@class hearsay.swim.Detector
---@field sent integer how many messages the detector has sent
---@field options hearsay.swim.start.options
---@field known table<string, hearsay.swim.News?> the latest known state of each node; nil means
---   alive with incarnation number 0
---@field told table<string, integer?> how often this node has forwarded the latest update about
---   each node; nil once that update has been forwarded often enough
---@field has_joined boolean whether this node has received another node's full state
---@field listeners fun(id: string, state: string)[]
---@field walk {at: integer, stride: integer, left: integer} the position in the random order in
---   which this node pings its peers; see new_walk
local Detector = {}
Detector.__index = Detector
Detector.__hearsay_data = false

local swim = {}

-- A node has only one detector. This state is kept outside the detector object, so that it cannot
-- collide with fields that a script stores there.
local has_left = false
local own_metadata ---@type string?
-- The nodes that have sent us an outdated state of their own, as after a restart. Our next message
-- to such a node includes the newer state that we know, so that the node can refute it.
local outdated = {} ---@type table<string, true?>
local metadata_listeners = {} ---@type fun(id: string, metadata: any)[]

local declare_dead_later

---@param self hearsay.swim.Detector
---@param id string
---@return hearsay.swim.News
local function news_of(self, id)
  return self.known[id] or { id = id, state = "alive", incarnation = 0 }
end

-- Returns a copy of an update about a node, with its state replaced.
---@param news hearsay.swim.News
---@param state string
---@return hearsay.swim.News
local function in_state(news, state)
  return { id = news.id, state = state, incarnation = news.incarnation, metadata = news.metadata }
end

-- Whether the update `news` supersedes `old`. A restarted node may reuse an incarnation number with
-- different metadata. Breaking that tie by the metadata makes all nodes pick the same update. The
-- restarted node then hears of that update, and refutes it if it is wrong.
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

-- Returns an update with this node's actual state and metadata.
---@param incarnation integer
---@return hearsay.swim.News
local function own_news(incarnation)
  return { id = node.id, state = has_left and "left" or "alive", incarnation = incarnation,
    metadata = own_metadata }
end

-- Records an update about a node if it is newer than what we know, and notifies the listeners. If
-- the update is about this node and is wrong, this node refutes it with a higher incarnation
-- number.
---@param self hearsay.swim.Detector
---@param news hearsay.swim.News
local function learn(self, news)
  local id, old = news.id, news_of(self, news.id)
  if not is_newer(news, old) then
    if old.state == "left" and news.state == "suspect" then
      -- Someone suspects a node that has left, so gossip again that the node has left.
      self.told[id] = 0
    end
    return
  elseif id == node.id then
    local truth = own_news(news.incarnation + 1)
    news = news.state == truth.state and news.metadata == truth.metadata and news or truth
  end
  self.known[id], self.told[id] = news, 0
  if news.state == "suspect" then
    node.spawn(declare_dead_later, self, news)
  end
  for _, listener in ipairs(news.state ~= old.state and self.listeners or {}) do
    call_back(listener, id, news.state)
  end
  for _, listener in ipairs(news.metadata ~= old.metadata and metadata_listeners or {}) do
    call_back(listener, id, self:metadata(id))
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
  return type(id) == "string" and cluster.place_of(id) ~= nil
end

---@param news any an unchecked value from a message
---@return boolean
local function is_news(news)
  if type(news) ~= "table" or not is_member(news.id) then
    return false
  elseif RANK[news.state] == nil or math.type(news.incarnation) ~= "integer" then
    return false
  end
  return news.metadata == nil or type(news.metadata) == "string" and #news.metadata <= MAX_METADATA
end

-- Records the state updates that a message carries. A report that a node is dead only makes that
-- node suspect here, because the reporter may have been cut off from the cluster itself.
---@param self hearsay.swim.Detector
---@param from string
---@param list any the unchecked `news` field of the message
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

-- Returns the longest prefix of a list that fits in a message, but at least its first item.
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

-- Returns the latest update about every node for which we have one. If these do not fit in one
-- message, returns `first` followed by as many updates as fit, starting from a random position.
---@param self hearsay.swim.Detector
---@param first hearsay.swim.News[] the items that a partial list must include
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

-- Piggybacks on a message the state updates that have been forwarded least often. The message
-- always includes this node's latest update about itself. It also includes our update about the
-- receiver, if we do not consider the receiver alive or if the receiver's own view is outdated. If
-- `body.all` is set, the message gets all updates that this node knows.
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
  local enough = self.options.repeats * math.log(#cluster.ids + 1, 2)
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

-- Sends a request with piggybacked state updates, and records the updates in the reply. Returns
-- whether a reply came in time.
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

-- Waits for `suspicion` seconds, and then declares a suspect dead unless it has refuted the
-- suspicion. Pings the suspect once more before the time is up.
---@param self hearsay.swim.Detector
---@param news hearsay.swim.News
function declare_dead_later(self, news)
  local last = math.min(self.options.suspicion, self.options.period) --[[@as number]]
  node.sleep(self.options.suspicion - last)
  if self.known[news.id] == news and last > 0 then
    node.spawn(ask, self, news.id, { type = own.types.swim_ping }, last)
    node.sleep(last)
  end
  learn(self, in_state(news, "dead"))
end

-- Returns a random order in which to visit `count` positions, as a start and a stride. The stride
-- is coprime to `count`, so each position is visited exactly once. A shuffled list would cost each
-- node of a large cluster megabytes.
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

-- Returns the next `count` peers in the random order `walk`, and advances `walk`. Skips the peer
-- `but`, and peers that are dead or have left. Returns fewer peers if it reaches the end of the
-- order.
---@param self hearsay.swim.Detector
---@param walk {at: integer, stride: integer, left: integer}
---@param count integer
---@param but string?
---@return string[]
local function next_peers(self, walk, count, but)
  local ids = {}
  while walk.left > 0 and #ids < count do
    walk.at, walk.left = (walk.at + walk.stride) % #cluster.peers, walk.left - 1
    local id = cluster.peers[walk.at + 1]
    if id ~= but and RANK[self:state(id)] < RANK.dead then
      ids[#ids + 1] = id
    end
  end
  return ids
end

-- Pings a peer, first directly and then through helpers, and suspects it if no ack arrives within
-- the period.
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
  for _, helper in ipairs(next_peers(self, new_walk(#cluster.peers), options.helpers, target)) do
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
    self.walk = new_walk(#cluster.peers)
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

-- Pings peers one at a time until `helpers` of them (at least one) have confirmed that this node is
-- leaving, or the deadline passes. Returns how many have confirmed it.
---@param self hearsay.swim.Detector
---@param peers string[]
---@param deadline number
---@return integer
local function confirm_leaving(self, peers, deadline)
  local confirmed = 0
  for _, id in ipairs(peers) do
    local news, began = self.known[node.id], node.now()
    local timeout = math.min(self.options.period, deadline - began) --[[@as number]]
    if timeout <= 0 or confirmed >= math.max(1, self.options.helpers) then
      break
    elseif not ask(self, id, { type = own.types.swim_ping }, timeout) then
      -- An error reply can arrive before the timeout. Wait out the rest, so that we do not retry in
      -- a tight loop.
      node.sleep(math.max(0, began + timeout - node.now()))
    -- If our record changed, the peer knew a higher incarnation of this node and ignored our
    -- update.
    elseif self.known[node.id] == news then
      confirmed = confirmed + 1
    end
  end
  return confirmed
end

-- Tells each peer directly that this node has left. With gossip alone, a peer might ping this node
-- and suspect it before the update arrives. The pings have msg_id 0, which no task waits for, so
-- their acks are dropped as late replies.
---@param self hearsay.swim.Detector
---@param peers string[]
local function notify_all(self, peers)
  for _, id in ipairs(peers) do
    node.send(id, { type = own.types.swim_ping, msg_id = 0, news = { self.known[node.id] } })
  end
  self.sent = self.sent + #peers
end

--- Starts the detector. Call once, in the script's main part. `detector.sent` counts its messages.
---@param options? hearsay.swim.start.options
---@return hearsay.swim.Detector
function swim.start(options)
  expect.main_part("swim.start")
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
    if cluster.peers[1] then -- a random delay keeps the nodes from pinging in step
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

--- Returns the state of a node, as far as this node knows.
---@param id string
---@return string # "alive", "suspect", "dead" or "left"
function Detector:state(id)
  if type(id) ~= "string" then
    expect.that("detector:state", false, "a node's id", id)
  end
  local known = self.known[id]
  return known and known.state or "alive"
end

--- Returns the ids of the nodes that are in a given state, sorted.
---@param state string "alive", "suspect", "dead" or "left"
---@return string[]
function Detector:all(state)
  expect.that("detector:all", RANK[state] ~= nil, '"alive", "suspect", "dead" or "left"', state)
  local ids = json.array()
  for _, id in ipairs(state == "alive" and cluster.ids or sorted.keys(self.known)) do
    if self:state(id) == state then
      ids[#ids + 1] = id
    end
  end
  table.sort(ids)
  return ids
end

--- Registers a function that is called when the state of a node has changed.
---@param fn fun(id: string, state: string) the listener, which must not wait. Its errors are logged
function Detector:on_change(fn)
  if type(fn) ~= "function" then
    error("detector:on_change: expected a function, got " .. type(fn), 2)
  end
  table.insert(self.listeners, fn)
end

--- Sets the metadata of this node. The other nodes learn it within a few periods. It is not stored
--- on disk, so set it at each start.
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

--- Returns the latest known metadata of a node, even if that node is dead or has left.
---@param id string
---@return any # a copy of the metadata, or nil if none is known
function Detector:metadata(id)
  expect.that("detector:metadata", type(id) == "string", "a node's id", id)
  local text = news_of(self, id).metadata
  return text and (json.decode(text))
end

--- Registers a function that is called when the metadata of a node has changed.
---@param fn fun(id: string, metadata: any) the listener, which must not wait. Its errors are logged
function Detector:on_metadata(fn)
  expect.object(self, "on_metadata")
  if type(fn) ~= "function" then
    error("detector:on_metadata: expected a function, got " .. type(fn), 2)
  end
  table.insert(metadata_listeners, fn)
end

--- Leaves the cluster until this node restarts. The node stops probing, and waits until `helpers`
--- other nodes have confirmed that it is leaving. It then notifies each live node directly, after
--- which the process can exit.
---@param timeout? number (default 5) seconds to wait for the confirmations
---@return true? ok true if at least one node confirmed, or if all others are dead or have left
---@return any err a `timeout` error. The node has still left, and says so to nodes that ping it
function Detector:leave(timeout)
  if type(timeout or 0) ~= "number" or not node.id then
    error("detector:leave: expected seconds or nothing, and a call after init", 2)
  elseif not has_left then
    has_left = true
    announce(self)
  end
  local deadline = node.now() + (timeout or LEAVE_TIMEOUT)
  repeat
    local count = #cluster.peers
    local peers = count > 0 and next_peers(self, new_walk(count), count) or {}
    if not peers[1] or confirm_leaving(self, peers, deadline) > 0 then
      notify_all(self, peers)
      return true
    end
  until node.now() >= deadline
  return nil, errors.new("timeout", "no node has confirmed that this one leaves")
end

return swim
