--- Partial views by HyParView: each node has a few neighbours, and replaces those that fail.
--
--     local view = membership.start { active = 5 }
--     view:serve(gossip.start { policy = "batch" })
--
-- The neighbours are the *active view*. Links are symmetric, and together they form a random graph.
-- The *passive view* has further nodes as replacements. A node joins through a contact, which sends
-- its id on random walks; where a walk ends, the node gets a neighbour. Now and then a node swaps a
-- sample of both views with the node at the end of another walk, which keeps them fresh.
--
-- Cost: `active` heartbeats a node and `period`, and about eight messages a shuffle. A node keeps
-- `active + passive` ids, however large the cluster is. All nodes have joined after log2(n) times
-- `stagger` and a few round trips, so give a run that much `--warm-up`.
--
-- Survives crashes of most nodes, restarts, loss and partitions. It notices a failure after
-- `timeout`.
--
-- Source: Leitao, Pereira, Rodrigues, HyParView, 2007, whose sizes are the defaults. The paper
-- learns of failures from TCP; here neighbours send heartbeats. A request for a link is urgent when
-- the active view is less than half full, not only when it is empty. Nodes keep asking the
-- neighbours that they lost, so the sides of a partition join again.
-- @module hearsay.membership

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local spelling = require "hearsay.internal.spelling"
local take_options = require "hearsay.take_options"

local WALK, PASSIVE_AT = 6, 3 -- hops of a random walk; hops left where a join is noted as passive
local SHUFFLED_ACTIVE, SHUFFLED_PASSIVE = 3, 4
local REFUSALS = 3 -- after which a node waits a period before it asks for a link again
local JOINS = 8 -- tries, after which a node links to any node that answers
local CONNECTED = 3 -- neighbours with which a random graph is almost surely connected
local UNAVAILABLE = 11
local START_POLL = 0.1 -- seconds between two looks whether all nodes have started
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
---@field active? integer (default 5) max neighbours; with 2 the graph splits into rings
---@field passive? integer (default 30) max replacements
---@field period? number (default 1) seconds between heartbeats; must exceed a round trip
---@field timeout? number (default 3.5) seconds of silence after which a neighbour has failed
---@field shuffle? number (default 5) seconds between shuffles
---@field stagger? number (default 0.5) seconds in which the number of joined nodes doubles

---@class hearsay.membership.View
---@field neighbours string[]
---@field passive string[]
---@field options hearsay.membership.start.options
---@field heard_at table<string, number?> by neighbour
---@field lost string[] neighbours that fell silent, the oldest first
---@field listeners fun(id: string, is_up: boolean)[]
---@field has_joined boolean
---@field is_filling boolean whether a task is asking for links
local View = {}
View.__index = View
View.__hearsay_data = false

local membership = {}

-- Takes an id off a list. Returns whether it was there.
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

-- Up to `count` random ids of a list, other than those given.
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
  return type(id) == "string" and id ~= node.id and dispatch.place_of(id) ~= nil
end

-- Notes a replacement. If the view is full, one of `spare` goes, or else a random one.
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
local function tell(self, id, is_up)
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
  tell(self, id, false)
  return true
end

-- Puts a node into the active view. If that is full, a random neighbour must go.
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
    tell(self, id, true)
  end
end

-- Links to a node that asked for it, and tells it so.
---@param self hearsay.membership.View
---@param id string
local function accept(self, id)
  link(self, id)
  node.send(id, { type = own.types.view_link })
end

-- Asks replacements for links while the active view has room.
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

-- Runs once a period.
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
  if self.has_joined and not self.passive[1] and #self.neighbours < #node.peers then
    local id = node.peers[node.random(#node.peers)] -- this node may be on an island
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

-- The contact of a node is one of those that began at least `stagger` before it. A contact that has
-- not joined refuses, or the two would begin a graph of their own.
---@param self hearsay.membership.View
local function join(self)
  local place, options = dispatch.place_of(node.id), self.options
  self.has_joined = place == 1
  if place == 1 and options.active < CONNECTED and #node.peers > options.active then
    node.log("hearsay: warning with active = %s the views of hearsay.membership split into rings "
      .. "that never meet, so values get lost; use %d or more", options.active, CONNECTED)
  end
  while not node.all_started() do
    node.sleep(START_POLL)
  end
  node.sleep(options.stagger * math.log(math.max(2, place), 2))
  node.every(options.period, function() tick(self) end, JITTER)
  node.every(options.shuffle, function() shuffle(self) end, JITTER)
  for _ = 1, JOINS do
    if self.has_joined then
      return
    end
    local contact = node.ids[node.random(place // 2)]
    if node.rpc(contact, { type = own.types.view_join }, options.period) then
      link(self, contact)
    else
      node.sleep(options.stagger)
    end
  end
  self.has_joined = true
end

-- Registers the handler of a message that only other nodes may send.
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
    else -- a message was lost, or this node was restarted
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

--- Starts the views. Call once, in the script's main part. `view.neighbours` is the active view and
--- `view.passive` the passive one. Both lists change in place; a script only reads them.
---@param options? hearsay.membership.start.options
---@return hearsay.membership.View
function membership.start(options)
  local self = setmetatable({
    options = take_options("membership.start", OPTIONS, options or {}),
    neighbours = json.array(), passive = json.array(), heard_at = {}, lost = {}, listeners = {},
    is_filling = false, has_joined = false,
  }, View)
  spelling.alias(self)
  handle_links(self)
  handle_walks(self)
  node.on_init(function() join(self) end)
  return self
end

--- Registers a function that is called when a node has become a neighbour, or is one no longer.
---@param fn fun(id: string, is_up: boolean) must not wait
function View:on_change(fn)
  if type(fn) ~= "function" then
    error("view:on_change: expected a function, got " .. type(fn), 2)
  end
  table.insert(self.listeners, fn)
end

--- Lets a gossip policy run over the active view. All but `hub` and `direct` can.
---@param spread table what `gossip.start` has returned
---@return table # the same
function View:serve(spread)
  spread.neighbours = self.neighbours
  spelling.fill()
  if spread.change then
    self:on_change(function(id, is_up) spread:change(id, is_up) end)
  end
  return spread
end

return membership
