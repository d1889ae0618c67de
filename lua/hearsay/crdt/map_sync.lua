--- Shares a map by its deltas, for hearsay.crdt.gossip.
---
---     NAME_offer   { token, life, digest, at, is_reply }   "pull from me, unless we are equal"
---     NAME_pull    [token, life, checksum, vector]         a transfer
---     NAME         [your token, my token, delta]           a transfer
---
--- A node knows a lower bound of each peer's version vector. It pushes its own changes at once if
--- that delta is small. Anything else it offers, and the peer pulls from one node at a time, so a
--- large repair arrives once. Each peer has at most one transfer of each type, and there is no
--- queue: the next delta is made from the store.
---
--- A node gives each peer a random *token*, and takes only deltas that name it. It draws a new one
--- whenever the peer's bound may be wrong: at a start, after a delta that it did not apply, and
--- when it forgets a life.

local dispatch = require "hearsay.dispatch"
local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local map_delta = require "hearsay.crdt.map_delta"
local node = require "hearsay"
local own = require "hearsay.own"
local replica = require "hearsay.crdt.replica"
local retirement = require "hearsay.crdt.map_retirement"
local text_parts = require "hearsay.text_parts"
local transfer = require "hearsay.transfer"
local version_vector = require "hearsay.clock.version_vector"

local PUSH_EVENTS, PUSH_BYTES = 256, 8192 -- the largest delta that is sent without a pull
local PART_BYTES = 2048 -- of one item of a transfer
local RETRY = 1 -- seconds from one offer to the next, while a peer may lack something
local HEARTBEAT = 5 -- the same, while it lacks nothing
local PULL_TIMEOUT = 2 -- seconds without a part of the answer, until the next peer is asked too
local LATE = 0.25 -- seconds by which a delta may be slower than earlier messages
local LATE_SHARE = 0.1 -- the same, as a part of the time that its entries have left

---@class hearsay.crdt.map_sync.Peer
---@field id string
---@field our_token integer
---@field its_token? integer
---@field has? table<string, integer> what it has once our transfer has arrived, under `its_token`
---@field is_pulling? boolean whether it waits for a delta
---@field needs_full? boolean whether it has our events, and yet other cells
---@field is_owed_reply? boolean whether to tell it that we are equal
---@field offered_at number when we last sent it an offer
---@field must_pull? boolean whether our own changes were too large to push
---@field behind_since? number since when it may lack changes of other nodes
---@field has_news_since? number since when we want to pull from it
---@field offset? number our clock minus its clock, when its last delta arrived; or less, if
---   an offer was faster since
---@field was_late? boolean whether its last delta was refused for its delay

---@class hearsay.crdt.map_sync.Sync
---@field map hearsay.crdt.map.Map
---@field store hearsay.crdt.map_store.Store
---@field name string
---@field peers table<string|integer, hearsay.crdt.map_sync.Peer> by id, and as a list
---@field deltas hearsay.transfer.Transfers
---@field pulls hearsay.transfer.Transfers
---@field source? hearsay.crdt.map_sync.Peer from which we are pulling
---@field source_heard_at number
---@field retirement hearsay.crdt.map_retirement.Retirement
---@field is_sending? boolean whether a turn waits for the disk
---@field shortages integer dispatch.shortages at the last turn

local map_sync = {}

---@return integer
local function new_token()
  return node.random(1 << 32)
end

---@param self hearsay.crdt.map_sync.Sync
---@return string
local function own_life(self)
  return self.map.name or replica.life()
end

-- Receiving ---------------------------------------------------------------------------------------

---@param peer hearsay.crdt.map_sync.Peer
local function plan_pull(peer)
  peer.has_news_since = peer.has_news_since or node.now()
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
local function renew_token(self, peer)
  peer.our_token, peer.offered_at = new_token(), -math.huge
  self.pulls:cancel(peer.id)
end

-- Begins each turn and each message. A lack of memory, tasks or timers may have stopped a transfer
-- or lost a delta, so all exchanges start anew after one.
---@param self hearsay.crdt.map_sync.Sync
local function catch_up(self)
  local shortages = dispatch.shortages()
  if shortages ~= self.shortages then
    for _, peer in ipairs(self.peers) do
      peer.its_token, peer.has, peer.is_pulling = nil, nil, false
      self.deltas:cancel(peer.id)
      renew_token(self, peer)
    end
    self.shortages = shortages
  end
  self.map:refresh()
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param token integer
---@param life string
local function take_token(self, peer, token, life)
  self.retirement:note_life(peer.id, life)
  if token ~= peer.its_token then
    peer.its_token, peer.has, peer.is_pulling, peer.offered_at = token, nil, false, -math.huge
    self.deltas:cancel(peer.id)
  end
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param vector table<string, integer> that it has reported
local function take_vector(self, peer, vector)
  local has = peer.has or {}
  for name, count in pairs(vector) do
    has[name] = math.max(has[name] or 0, count)
  end
  peer.has, peer.behind_since, peer.must_pull = has, nil, false
  self.retirement:note_vector(peer.id, vector)
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param body table
local function take_offer(self, peer, body)
  catch_up(self)
  take_token(self, peer, body.token, body.life)
  peer.offset = math.min(peer.offset or math.huge, node.now() - body.at)
  if body.digest == self.store:digest() then
    take_vector(self, peer, self.store:vector())
    peer.has_news_since, peer.is_owed_reply = nil, not body.is_reply
  elseif not body.is_reply then
    plan_pull(peer)
  end
end

---@param store hearsay.crdt.map_store.Store
---@param vector table<string, integer>
---@return boolean
local function has_same_events(store, vector)
  for name, count in pairs(vector) do
    local life = store.lives[name]
    if not life or count > life.count then
      return false
    end
  end
  return map_delta.measure(store, vector) == 0
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param list any[]
local function take_pull(self, peer, list)
  local token, life, checksum, vector = list[1], list[2], list[3], list[4]
  if math.type(token) ~= "integer" or type(life) ~= "string"
    or not version_vector.check(vector) then
    error(errors.new("malformed_request", self.name .. "_pull: expected a token, a life, a "
      .. "checksum and a vector"), 0)
  end
  catch_up(self)
  take_token(self, peer, token, life)
  take_vector(self, peer, vector)
  peer.is_pulling = true
  -- A node from an old backup lacks the removals of lives that we have forgotten. Then the same
  -- events have left other cells.
  peer.needs_full = checksum ~= self.store.checksum >> 11
    and has_same_events(self.store, vector)
end

-- A delta that was held up, or has waited during a pause, may have entries that expired meanwhile.
-- A jump in the offset of the clocks shows that. If it has another cause, it only costs a pull,
-- since the next delta is taken in any case.
---@param peer hearsay.crdt.map_sync.Peer
---@param delta any[]
---@param stamp number the peer's clock when it sent the last part
---@return boolean
local function is_outdated(peer, delta, stamp)
  local delay = peer.offset and node.now() - stamp - peer.offset or 0
  peer.was_late = not peer.was_late and delay > LATE
    and map_delta.expires_within(delta, stamp, stamp + delay / LATE_SHARE)
  return peer.was_late
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param list any[]
---@param stamp number
local function take_delta(self, peer, list, stamp)
  local our_token, its_token, delta = list[1], list[2], list[3]
  catch_up(self)
  if our_token ~= peer.our_token then
    plan_pull(peer)
    return
  elseif self.source == peer then
    self.source = nil
  end
  local is_delta, err = map_delta.check(delta)
  if not is_delta then
    error(err, 0)
  elseif not map_delta.fits(self.store, delta) or is_outdated(peer, delta, stamp) then
    renew_token(self, peer)
    plan_pull(peer)
    return
  end
  peer.offset = node.now() - stamp
  self.map:apply(delta, peer.offset)
  if peer.has and its_token == peer.its_token then
    map_delta.advance(peer.has, delta)
  end
end

-- Starts transfers of one JSON array each. A long one travels as parts of its text.
---@param self hearsay.crdt.map_sync.Sync
---@param name string
---@param take fun(self: hearsay.crdt.map_sync.Sync, peer: table, list: any[], stamp: number)
---@return hearsay.transfer.Transfers
local function start_transfers(self, name, take)
  local unfinished = {} -- by peer
  return transfer.start(name, function(src, items, from, is_last, stamp)
    local peer = self.peers[src]
    if not peer then
      return
    elseif peer == self.source and take == take_delta then
      self.source_heard_at = node.now()
    end
    local parts = table.move(items, 1, #items, from + 1, from > 0 and unfinished[src] or {})
    unfinished[src] = not is_last and parts or nil
    if is_last then
      local list = type(parts[1]) == "string" and json.decode(table.concat(parts)) or parts[1]
      take(self, peer, json.is_array(list) and list or {}, stamp)
    end
  end)
end

-- Sending -----------------------------------------------------------------------------------------

---@param text string
---@return string[] items of a transfer
local function items_of(text)
  local limit = math.min(PART_BYTES, flow.limit())
  if #text <= limit then
    return { text }
  end
  local items, offset = {}, 0
  while offset < #text do
    local part = text_parts.at(text, offset, limit)
    items[#items + 1], offset = json.encode(part), offset + #part
  end
  return items
end

--- A turn makes its messages, waits until the state in them is on disk, and then calls these.
---@alias hearsay.crdt.map_sync.Sends function[]

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
---@param max_bytes number
---@return boolean # false if the delta is too large
local function add_delta(self, peer, sends, max_bytes)
  local token, has = peer.its_token, assert(peer.has)
  local delta = map_delta.make(self.store, has, 0, peer.needs_full)
  local text = json.encode({ token, peer.our_token, delta })
  if #text > max_bytes then
    return false
  end
  map_delta.advance(has, delta)
  peer.is_pulling, peer.needs_full, peer.behind_since, peer.must_pull = false, false, nil, false
  table.insert(sends, function()
    if peer.has == has then
      self.deltas:send(peer.id, items_of(text))
    end
  end)
  return true
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
---@param is_reply? boolean
local function add_offer(self, peer, sends, is_reply)
  local body = { type = own.types[self.name .. "_offer"], token = peer.our_token,
    life = own_life(self), digest = self.store:digest(), is_reply = is_reply }
  peer.is_owed_reply = false
  if not is_reply then
    peer.offered_at = node.now()
  end
  table.insert(sends, function()
    body.at = node.now()
    node.send(peer.id, body)
  end)
end

-- Pushes this node's own changes, if it can.
---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param has table<string, integer>
---@param sends hearsay.crdt.map_sync.Sends
---@return number # the seconds after the last offer at which the next is due
local function push(self, peer, has, sends)
  local events, is_full = map_delta.measure(self.store, has)
  local life = self.store.lives[own_life(self)]
  if events == 0 then
    return HEARTBEAT
  elseif not life or life.count <= (has[life.name] or 0) then -- their writer sends them too
    peer.behind_since = peer.behind_since or node.now()
    return node.now() - peer.behind_since >= RETRY and RETRY or HEARTBEAT
  elseif peer.must_pull then
    return RETRY
  elseif events <= PUSH_EVENTS and not is_full and add_delta(self, peer, sends, PUSH_BYTES) then
    return HEARTBEAT
  end
  peer.must_pull = true
  return 0
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
local function serve(self, peer, sends)
  if self.deltas:is_busy(peer.id) then
    return
  elseif peer.is_pulling then
    add_delta(self, peer, sends, math.huge)
    return
  end
  local period = peer.has and push(self, peer, peer.has, sends) or RETRY
  if node.now() - peer.offered_at >= period then
    add_offer(self, peer, sends)
  elseif peer.is_owed_reply then
    add_offer(self, peer, sends, true)
  end
end

-- Pulls from the peer that has waited longest, unless a pull is making progress.
---@param self hearsay.crdt.map_sync.Sync
---@param sends hearsay.crdt.map_sync.Sends
local function add_pull(self, sends)
  if self.source and node.now() - self.source_heard_at < PULL_TIMEOUT then
    return
  end
  local source
  for _, peer in ipairs(self.peers) do
    if peer.has_news_since and not self.pulls:is_busy(peer.id)
      and (not source or peer.has_news_since < source.has_news_since) then
      source = peer
    end
  end
  self.source = source
  if source then
    local token = source.our_token
    local text = json.encode({ token, own_life(self), self.store.checksum >> 11,
      self.store:vector() }, true)
    source.has_news_since = nil
    table.insert(sends, function()
      self.source_heard_at = node.now()
      if source.our_token == token then
        self.pulls:send(source.id, items_of(text))
      end
    end)
  end
end

---@param self hearsay.crdt.map_sync.Sync
local function send_all(self)
  self.is_sending = true
  catch_up(self)
  local sends, disk = {}, self.map.disk
  for _, peer in ipairs(self.peers) do
    serve(self, peer, sends)
  end
  add_pull(self, sends)
  while sends[1] and disk and not disk:sync() do -- a client's next change reports the failure
    node.sleep(RETRY)
  end
  for _, send in ipairs(sends) do
    send()
  end
end

---@param self hearsay.crdt.map_sync.Sync
local function run_turn(self)
  if not self.is_sending and node.all_started() then
    local ok = xpcall(send_all, dispatch.report_error, self)
    self.is_sending = false
    if not ok then
      self.shortages = -1 -- `has` may count a delta that never left
    end
  end
end

---@param self hearsay.crdt.map_sync.Sync
local function retire(self)
  catch_up(self)
  if self.retirement:step(own_life(self)) then
    for _, peer in ipairs(self.peers) do
      renew_token(self, peer)
      for name in pairs(peer.has or {}) do
        if not self.store.lives[name] then
          peer.has[name] = nil
        end
      end
    end
  end
end

--- Registers the handlers and the timers. Call it in the script's main part.
---@param map hearsay.crdt.map.Map
---@param name string the type of the messages
---@param window number seconds from one turn to the next
function map_sync.start(map, name, window)
  local self = { map = map, store = map.store, name = name, peers = {}, source_heard_at = 0,
    retirement = retirement.new(map.store), shortages = dispatch.shortages() }
  self.deltas = start_transfers(self, name, take_delta)
  self.pulls = start_transfers(self, name .. "_pull", take_pull)
  own.on(name .. "_offer", { token = "integer", life = "string", digest = "integer", at = "number",
    is_reply = "boolean?" }, function(msg)
    if not self.peers[msg.src] then
      return nil, errors.new("malformed_request", name .. ": only nodes of this cluster send it")
    end
    take_offer(self, self.peers[msg.src], msg.body)
  end)
  node.on_init(function()
    for i, id in ipairs(node.peers) do
      local peer = { id = id, our_token = new_token(), offered_at = -math.huge }
      self.peers[i], self.peers[id] = peer, peer
    end
    node.every(window, function() run_turn(self) end)
    node.every(RETRY, function() retire(self) end)
  end)
end

return map_sync
