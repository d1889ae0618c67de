--- Membership by HyParView: each node knows a few neighbours, and replaces those that fail.
--
--     local gossip = require "hearsay.gossip"
--     local membership = require "hearsay.membership"
--     local node = require "hearsay"
--
--     local view = membership.start { active = 5 }
--     view:serve(gossip.start { policy = "batch" })
--
--     node.on("view", function() return { type = "view_ok", ids = view.neighbours } end)
--
-- In a large cluster, a node cannot afford to monitor all other nodes, but gossip needs a graph
-- that stays connected when nodes fail. So each node keeps two partial views of the cluster. The
-- *active view* holds its neighbours, and these links together form a random graph. The *passive
-- view* holds other nodes that can replace a failed neighbour.
--
-- Cost: each node sends `active` heartbeats per `period`, and a shuffle takes about eight messages.
-- A node's views hold `active + passive` ids, however large the cluster is. Joining takes log2(n)
-- times `stagger` and a few round trips, so give a run that much `--warm-up`.
--
-- The protocol tolerates message loss, partitions, restarts, and the crash of most nodes. A node
-- detects a neighbour's failure after `timeout`.
-- @module hearsay.membership

-- A node joins through a contact, which sends the new node's id on random walks. The node at the
-- end of each walk becomes a neighbour. Each node also *shuffles* periodically: it exchanges a
-- sample of its views with the node at the end of a random walk, which keeps the passive views
-- fresh. The messages are:
--
--     view_join      asks a contact to link to the sender and to start the walks
--     view_walk      carries the id of a joining node along a random walk
--     view_link      tells the receiver that the sender has made it a neighbour
--     view_ask       asks a node of the passive view for a link; a full node may refuse
--     view_drop      tells the receiver that it is no longer the sender's neighbour
--     view_alive     a heartbeat to a neighbour
--     view_back      asks a lost neighbour or a random node for a link, which it cannot refuse
--     view_shuffle   carries a sample of the sender's views along a random walk
--     view_shuffled  the reply from the end of that walk, with a sample of its passive view
--
-- Invariants: neither view exceeds its size or contains the node itself, and no id is in both.
-- Links are meant to be symmetric. If a lost message or a restart leaves a link one-sided, the next
-- heartbeat over it is answered with `view_drop`.
--
-- Source: Leitao, Pereira, Rodrigues, HyParView, 2007, whose view sizes are the defaults. We depart
-- from the paper in three ways:
--
-- - Neighbours send heartbeats, since there is no TCP connection whose loss would reveal a failure.
-- - A request for a link is urgent (cannot be refused) when the active view is less than half full,
--   not only when it is empty, so that a few nodes that know only each other can rejoin.
-- - Nodes keep contacting the neighbours that they lost, so the graph reconnects after a partition.

local cluster = require "hearsay.internal.cluster"
local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local spelling = require "hearsay.internal.spelling"
local take_options = require "hearsay.take_options"

-- WALK is the length of a random walk in hops. The node that gets a walk with PASSIVE_AT hops left
-- adds the joining node to its passive view.
local WALK, PASSIVE_AT = 6, 3
-- How many ids from the active and the passive view a shuffle message carries.
local SHUFFLED_ACTIVE, SHUFFLED_PASSIVE = 3, 4
-- `fill` stops asking nodes to become neighbours after this many refusals, until its next call.
local REFUSALS = 3
-- After this many failed attempts to join through a contact, a node links to any node that answers.
local JOINS = 8
-- A random graph in which each node has at least this many neighbours is almost surely connected.
local CONNECTED = 3
local UNAVAILABLE = 11
local START_POLL = 0.1 -- seconds between checks of whether all nodes have started
local JITTER = 0.1

local OPTIONS = {
  active = { "number", default = 5, from = 2, finite = true },
  passive = { "number", default = 30, from = 1, finite = true },
  period = { "number", default = 1, above = 0, finite = true },
  timeout = { "number", default = 3.5, above = 0, finite = true },
  shuffle = { "number", default = 5, above = 0, finite = true },
  stagger = { "number", default = 0.5, from = 0, finite = true },
}

---@class hearsay.membership.start.options
---@field active? integer (default 5) size of the active view; with 2 the graph splits into rings
---@field passive? integer (default 30) size of the passive view
---@field period? number (default 1) seconds between heartbeats; must exceed a round trip
---@field timeout? number (default 3.5) seconds of silence after which a neighbour counts as failed
---@field shuffle? number (default 5) seconds between shuffles
---@field stagger? number (default 0.5) seconds between waves of joining nodes; each wave doubles
---   the number of nodes that have joined

---@class hearsay.membership.View
---@field neighbours string[]
---@field passive string[]
---@field options hearsay.membership.start.options
---@field heard_at table<string, number?> when each neighbour was last heard from; nil for other ids
---@field lost string[] former neighbours that timed out, the oldest first
---@field listeners fun(id: string, is_up: boolean)[]
---@field has_joined boolean
---@field is_filling boolean whether a task is currently asking other nodes to become neighbours
local View = {}
View.__index = View
View.__hearsay_data = false

local membership = {}

-- Removes an id from a list. Returns whether it was there.
---@param list string[]
---@param id string
---@return boolean
local function remove(list, id)
  for i, other in ipairs(list) do
    if other == id then
      table.remove(list, i)
      return true
    end
  end
  return false
end

-- Returns up to `count` random ids from a list, excluding `but` and `and_but`.
---@param list string[]
---@param count integer
---@param but? string
---@param and_but? string
---@return string[]
local function sample(list, count, but, and_but)
  local rest, chosen = {}, json.array()
  for _, id in ipairs(list) do
    if id ~= but and id ~= and_but then
      rest[#rest + 1] = id
    end
  end
  while rest[1] and #chosen < count do
    chosen[#chosen + 1] = table.remove(rest, node.random(#rest))
  end
  return chosen
end

-- Whether an id from a message is another node of the cluster.
---@param id any
---@return boolean
local function is_peer(id)
  return type(id) == "string" and id ~= node.id and cluster.place_of(id) ~= nil
end

-- Adds an id to the passive view, unless it is a neighbour. If the view is full, this evicts an id
-- from `spare` (the ids just sent in a shuffle), or a random id if `spare` has none left.
---@param self hearsay.membership.View
---@param id string
---@param spare? string[]
local function remember(self, id, spare)
  if not is_peer(id) or self.heard_at[id] then
    return
  end
  remove(self.passive, id)
  while #self.passive >= self.options.passive do
    local gone = spare and table.remove(spare) or self.passive[node.random(#self.passive)]
    remove(self.passive, gone)
  end
  table.insert(self.passive, id)
end

---@param self hearsay.membership.View
---@param id string
---@param is_up boolean
local function notify(self, id, is_up)
  for _, listener in ipairs(self.listeners) do
    listener(id, is_up)
  end
end

-- Takes a node out of the active view. Returns whether it was there.
---@param self hearsay.membership.View
---@param id string
---@return boolean
local function unlink(self, id)
  if not remove(self.neighbours, id) then
    return false
  end
  self.heard_at[id] = nil
  notify(self, id, false)
  return true
end

-- Adds a node to the active view. If the view is full, a random neighbour moves to the passive
-- view.
---@param self hearsay.membership.View
---@param id string
local function link(self, id)
  local is_new = not self.heard_at[id]
  if is_new and #self.neighbours + 1 > self.options.active then
    local dropped = self.neighbours[node.random(#self.neighbours)]
    node.send(dropped, { type = own.types.view_drop })
    unlink(self, dropped)
    remember(self, dropped)
  end
  self.heard_at[id], self.has_joined = node.now(), true
  if is_new then
    remove(self.passive, id)
    remove(self.lost, id)
    table.insert(self.neighbours, id)
    notify(self, id, true)
  end
end

-- Makes a node a neighbour, and tells it to add the link on its side.
---@param self hearsay.membership.View
---@param id string
local function accept(self, id)
  link(self, id)
  node.send(id, { type = own.types.view_link })
end

-- Asks nodes of the passive view for links while the active view has room. Forgets the nodes that
-- do not reply.
---@param self hearsay.membership.View
local function fill(self)
  if self.is_filling then
    return
  end
  self.is_filling = true
  local refusals = 0
  while #self.neighbours + 1 <= self.options.active and self.passive[1] and refusals < REFUSALS do
    local id = self.passive[node.random(#self.passive)]
    local is_urgent = #self.neighbours * 2 < self.options.active
    local reply = node.rpc(id, { type = own.types.view_ask, is_urgent = is_urgent },
      self.options.period)
    if not reply then
      remove(self.passive, id)
    elseif reply.is_linked then
      link(self, id)
    else
      refusals = refusals + 1
    end
  end
  self.is_filling = false
end

-- Runs once per period: drops silent neighbours, sends heartbeats to the others, and looks for new
-- links.
---@param self hearsay.membership.View
local function tick(self)
  for _, id in ipairs(table.move(self.neighbours, 1, #self.neighbours, 1, {})) do
    if node.now() - self.heard_at[id] > self.options.timeout then
      unlink(self, id)
      table.insert(self.lost, id)
    else
      node.send(id, { type = own.types.view_alive })
    end
  end
  while #self.lost > self.options.active do
    table.remove(self.lost, 1)
  end
  if self.lost[1] then
    node.send(self.lost[node.random(#self.lost)], { type = own.types.view_back })
  end
  if self.has_joined and not self.passive[1] and #self.neighbours < #cluster.peers then
    local id = cluster.peers[node.random(#cluster.peers)] -- this node may be cut off from the rest
    if not self.heard_at[id] then
      node.send(id, { type = own.types.view_back })
    end
  end
  fill(self)
end

---@param self hearsay.membership.View
local function shuffle(self)
  local first = sample(self.neighbours, 1)[1]
  if first then
    local ids = sample(self.passive, SHUFFLED_PASSIVE)
    for _, id in ipairs(sample(self.neighbours, SHUFFLED_ACTIVE)) do
      ids[#ids + 1] = id
    end
    node.send(first, { type = own.types.view_shuffle, origin = node.id, ids = ids, left = WALK })
  end
end

-- Joins the graph at init. Nodes join in waves that double in size, `stagger` seconds apart. The
-- k-th node picks its contact among the first k/2 nodes, which have usually joined already. A
-- contact that has not joined yet refuses, because the two nodes would form a separate graph.
---@param self hearsay.membership.View
local function join(self)
  local place, options = cluster.place_of(node.id), self.options
  node.every(options.period, function() tick(self) end, JITTER)
  node.every(options.shuffle, function() shuffle(self) end, JITTER)
  for _ = 1, JOINS do
    if self.has_joined then
      return
    end
    local contact = cluster.ids[node.random(place // 2)]
    if node.rpc(contact, { type = own.types.view_join }, options.period) then
      link(self, contact)
    else
      node.sleep(options.stagger)
    end
  end
  self.has_joined = true
end

--- Joins once all nodes have started, and the nodes before this one have had time to join.
---@param self hearsay.membership.View
local function plan_join(self)
  if node.all_started() then
    local place = math.max(2, cluster.place_of(node.id) --[[@as integer]])
    node.after(self.options.stagger * math.log(place, 2), function() join(self) end)
  else
    node.after(START_POLL, function() plan_join(self) end)
  end
end

---@param self hearsay.membership.View
local function begin(self)
  local is_first, active = cluster.place_of(node.id) == 1, self.options.active
  self.has_joined = is_first
  if is_first and active < CONNECTED and #cluster.peers > active then
    node.log("hearsay: warning with active = %s the views of hearsay.membership split into rings "
      .. "that never meet, so values get lost; use %d or more", active, CONNECTED)
  end
  plan_join(self)
end

-- Registers a handler that ignores messages from anyone but the other nodes of the cluster.
---@param message_type string
---@param fields table<string, string>
---@param fn fun(from: string, body: table): table?
local function on(message_type, fields, fn)
  own.on(message_type, fields, function(msg)
    return is_peer(msg.src) and fn(msg.src, msg.body) or nil
  end)
end

---@param self hearsay.membership.View
local function handle_links(self)
  on("view_link", {}, function(from) link(self, from) end)
  on("view_back", {}, function(from) accept(self, from) end)
  on("view_ask", { is_urgent = "boolean" }, function(from, body)
    if body.is_urgent or #self.neighbours + 1 <= self.options.active then
      link(self, from)
    end
    return { type = "view_ask_ok", is_linked = self.heard_at[from] ~= nil }
  end)
  on("view_drop", {}, function(from)
    if unlink(self, from) then
      remember(self, from)
      fill(self)
    end
  end)
  on("view_alive", {}, function(from)
    if self.heard_at[from] then
      self.heard_at[from] = node.now()
    else -- the link is one-sided: a message was lost, or this node has restarted
      node.send(from, { type = own.types.view_drop })
      remember(self, from)
    end
  end)
end

---@param self hearsay.membership.View
local function handle_walks(self)
  on("view_join", {}, function(from)
    if not self.has_joined then
      return { type = "error", code = UNAVAILABLE, text = "this node has not joined yet" }
    end
    link(self, from)
    for _, id in ipairs(self.neighbours) do
      if id ~= from then
        node.send(id, { type = own.types.view_walk, origin = from, left = WALK })
      end
    end
    return { type = "view_join_ok" }
  end)
  on("view_walk", { origin = "string", left = "natural" }, function(from, body)
    local next_hop = body.left > 0 and sample(self.neighbours, 1, from, body.origin)[1]
    if next_hop then
      if body.left == PASSIVE_AT then
        remember(self, body.origin)
      end
      node.send(next_hop, { type = own.types.view_walk, origin = body.origin,
        left = math.min(body.left, WALK) - 1 })
    elseif is_peer(body.origin) then
      accept(self, body.origin)
    end
  end)
  on("view_shuffle", { origin = "string", ids = "array", left = "natural" }, function(from, body)
    local next_hop = body.left > 1 and sample(self.neighbours, 1, from, body.origin)[1]
    if next_hop then
      node.send(next_hop, { type = own.types.view_shuffle, origin = body.origin, ids = body.ids,
        left = math.min(body.left, WALK) - 1 })
    elseif is_peer(body.origin) then
      local sent = sample(self.passive, #body.ids + 1, body.origin)
      node.send(body.origin, { type = own.types.view_shuffled, ids = sent })
      remember(self, body.origin, sent)
      for _, id in ipairs(body.ids) do
        remember(self, id, sent)
      end
    end
  end)
  on("view_shuffled", { ids = "array" }, function(_, body)
    for _, id in ipairs(body.ids) do
      remember(self, id)
    end
  end)
end

--- Starts the protocol. Call it once, in the script's main part. `view.neighbours` is the active
--- view and `view.passive` is the passive view. Both lists change in place, and a script must not
--- modify them.
---@param options? hearsay.membership.start.options
---@return hearsay.membership.View
function membership.start(options)
  if node.id then
    expect.main_part("membership.start")
  end
  local self = setmetatable({
    options = take_options("membership.start", OPTIONS, options or {}),
    neighbours = json.array(), passive = json.array(), heard_at = {}, lost = {}, listeners = {},
    is_filling = false, has_joined = false,
  }, View)
  spelling.guard(self)
  handle_links(self)
  handle_walks(self)
  node.on_init(function() begin(self) end)
  return self
end

--- Registers a function that is called when a node becomes a neighbour or stops being one.
---@param fn fun(id: string, is_up: boolean) the listener, which must not wait
function View:on_change(fn)
  if type(fn) ~= "function" then
    error("view:on_change: expected a function, got " .. type(fn), 2)
  end
  table.insert(self.listeners, fn)
end

--- Makes a gossip policy use the active view as its neighbours. This works with every policy except
--- `hub` and `direct`.
---@param spread table the object that `gossip.start` returned
---@return table # `spread`
function View:serve(spread)
  spread.neighbours = self.neighbours
  if spread.change then
    self:on_change(function(id, is_up) spread:change(id, is_up) end)
  end
  return spread
end

return membership
