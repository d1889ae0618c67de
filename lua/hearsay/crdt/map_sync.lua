--- Shares a map by its deltas, for hearsay.crdt.gossip.
---
---     NAME_offer   { token, life, digest, at, is_reply,       "pull from me, unless we are equal"
---                    owners, wall_ms, age }
---     NAME_pull    [token, life, checksum, vector, owners, wants_full]      a transfer
---     NAME         [your token, my token, delta, needs]                     a transfer
---
--- Release 0.10.0 sends no `owners`. Such a peer gets neither `needs` nor chunks.
---
--- A node knows a lower bound of each peer's version vector. It pushes its own changes at once if
--- that delta is small. Anything else it offers, and the peer pulls from one node at a time, so a
--- large repair arrives once. Each peer has at most one transfer of each type, and there is no
--- queue: the next delta is made from the store.
---
--- A node gives each peer a random *token*, and takes only deltas that name it. It draws a new one
--- whenever the peer's bound may be wrong: at a start, after a delta that it did not apply, and
--- when it forgets a life.
---
--- A pushed delta may name the changes of other nodes that it needs (hearsay.crdt.map_needs). The
--- receiver holds it until they have come, and pulls if that takes long.
---
--- An old copy of a disk lacks the removals of lives that the others have forgotten, and no vector
--- shows that. So a node *audits* its cells against a full delta: at its start, and then ever less
--- often.

local dispatch = require "hearsay.dispatch"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local map_clocks = require "hearsay.crdt.map_clocks"
local map_delta = require "hearsay.crdt.map_delta"
local map_needs = require "hearsay.crdt.map_needs"
local map_transfers = require "hearsay.crdt.map_transfers"
local node = require "hearsay"
local own = require "hearsay.own"
local replica = require "hearsay.crdt.replica"
local retirement = require "hearsay.crdt.map_retirement"
local text_parts = require "hearsay.text_parts"
local version_vector = require "hearsay.clock.version_vector"

local PUSH_EVENTS, PUSH_BYTES = 256, 8192 -- the largest delta that is sent without a pull
local RETRY = 1 -- seconds from one offer to the next, while a peer may lack something
local HEARTBEAT = 5 -- the same, while it lacks nothing
local BUSY_HEARTBEAT = 20 -- the same, while a far peer gets deltas with needs
local NEAR = 2 -- places in the ring of nodes; farther peers are offered others' changes less often
local HOLD, MAX_HELD = 0.3, 64 -- seconds until a held delta causes a pull; and how many of a peer
local FIRST_AUDIT_GAP, MAX_AUDIT_GAP = 5, 3600 -- seconds
local PULL_TIMEOUT = 2 -- seconds without a part of the answer, until the next peer is asked too
local LATE = 0.25 -- seconds by which a delta may be slower than earlier messages
local LATE_SHARE = 0.1 -- the same, as a part of the time that its entries have left

---@class hearsay.crdt.map_sync.Held: hearsay.crdt.map_transfers.Message
---@field arrived_at number

---@class hearsay.crdt.map_sync.Peer
---@field id string
---@field is_near boolean
---@field is_current? boolean whether it runs a later release than 0.10.0
---@field held hearsay.crdt.map_sync.Held[] its deltas that were not applied yet
---@field got_needs? boolean whether it was sent needs since our last offer
---@field is_audited? boolean whether an audit has used it
---@field our_token integer
---@field its_token? integer
---@field has? table<string, integer> what it has once our transfer has arrived, under `its_token`
---@field is_pulling? boolean whether it waits for a delta
---@field needs_full? boolean whether that delta must be full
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
---@field has_failed? boolean whether an error has ended a turn, so a delta may never have left
---@field audit_at number
---@field audit_gap number
---@field has_warned? boolean of an old copy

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
  peer.our_token, peer.offered_at, peer.held = new_token(), -math.huge, {}
  self.pulls:cancel(peer.id)
end

-- Begins each turn and each message. A lack of memory, tasks or timers may have stopped a transfer
-- or lost a delta, so all exchanges start anew after one.
---@param self hearsay.crdt.map_sync.Sync
local function catch_up(self)
  local shortages = dispatch.shortages()
  if shortages ~= self.shortages or self.has_failed then
    for _, peer in ipairs(self.peers) do
      peer.its_token, peer.has, peer.is_pulling = nil, nil, false
      self.deltas:cancel(peer.id)
      renew_token(self, peer)
    end
    self.shortages, self.has_failed = shortages, false
  end
  self.map:refresh()
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param token integer
---@param life string
---@param owners any
local function take_token(self, peer, token, life, owners)
  peer.is_current = owners ~= nil
  self.retirement:note_life(peer.id, life)
  if token ~= peer.its_token then
    peer.its_token, peer.has, peer.is_pulling, peer.offered_at = token, nil, false, -math.huge
    self.deltas:cancel(peer.id)
  end
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param vector table<string, integer> that it has reported
---@param owners any
local function take_vector(self, peer, vector, owners)
  local has = peer.has or {}
  for name, count in pairs(vector) do
    has[name] = math.max(has[name] or 0, count)
  end
  peer.has, peer.behind_since, peer.must_pull = has, nil, false
  self.retirement:note_vector(peer.id, vector, owners)
end

-- A peer that has served an audit leaves the next one to the others, if they can be reached.
---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@return boolean?
local function is_audit_due(self, peer)
  return peer.is_current and node.now() >= self.audit_at + (peer.is_audited and BUSY_HEARTBEAT or 0)
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
local function note_audit(self, peer)
  if is_audit_due(self, peer) then
    peer.is_audited, self.audit_at = true, node.now() + self.audit_gap
    self.audit_gap = math.min(4 * self.audit_gap, MAX_AUDIT_GAP)
  end
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param body table
local function take_offer(self, peer, body)
  catch_up(self)
  take_token(self, peer, body.token, body.life, body.owners)
  self.map.wall_clocks:note(peer.id, body)
  peer.offset = math.min(peer.offset or math.huge, node.now() - body.at)
  if body.digest == self.store:digest() then
    take_vector(self, peer, self.store:vector(), body.owners)
    peer.has_news_since, peer.is_owed_reply = nil, not body.is_reply
    if self.store.deadlines.live == 0 then -- the digest covers all other cells
      note_audit(self, peer)
    elseif is_audit_due(self, peer) then
      plan_pull(peer)
    end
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
  local token, life, checksum, vector, owners, wants_full = table.unpack(list, 1, 6)
  if math.type(token) ~= "integer" or type(life) ~= "string"
    or not version_vector.check(vector) then
    error(errors.new("malformed_request", self.name .. "_pull: expected a token, a life, a "
      .. "checksum and a vector"), 0)
  end
  catch_up(self)
  take_token(self, peer, token, life, owners)
  take_vector(self, peer, vector, owners)
  peer.is_pulling = true
  peer.needs_full = wants_full == true
    or checksum ~= self.store.checksum >> 11 and has_same_events(self.store, vector)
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

-- Whether a delta has changes of an earlier life of this node that its disk lacks. They were on
-- that disk before they were sent. A life without cells may only have been forgotten.
---@param self hearsay.crdt.map_sync.Sync
---@param delta any[]
---@return boolean
local function shows_old_copy(self, delta)
  for i = 2, #delta do
    local name, _, to, cells = table.unpack(delta[i])
    local life = self.store.lives[name]
    if (life and to > life.count or not life and cells[1]) and name:match("^(.*)@") == node.id then
      return true
    end
  end
  return false
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param message hearsay.crdt.map_sync.Held
local function apply(self, peer, message)
  local its_token, delta, disk = message.list[2], message.list[3], self.map.disk
  if not map_delta.fits(self.store, delta) then
    renew_token(self, peer)
    plan_pull(peer)
    return
  elseif disk and disk.had_data and not self.has_warned and shows_old_copy(self, delta) then
    self.has_warned = true
    node.log("hearsay: warning map: %s is an old copy, since %s has later changes of this node. It "
      .. "may bring back entries that were removed since", disk.file, peer.id)
  end
  self.map:apply(delta, message.arrived_at - message.stamp, message.chunks)
  if delta[1] then
    note_audit(self, peer)
  end
  if peer.has and its_token == peer.its_token then
    map_delta.advance(peer.has, delta)
  end
end

-- Applies each peer's deltas in order, as far as their needs are met.
---@param self hearsay.crdt.map_sync.Sync
local function apply_held(self)
  repeat
    local has_applied = false
    for _, peer in ipairs(self.peers) do
      local first = peer.held[1]
      if first and (not first.list[4]
        or map_needs.are_met(self.store, self.retirement.running, own_life(self), first.list[4]))
      then
        apply(self, peer, table.remove(peer.held, 1))
        has_applied = true
      end
    end
  until not has_applied
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param message hearsay.crdt.map_sync.Held
local function take_delta(self, peer, message)
  local our_token, delta = message.list[1], message.list[3]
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
  elseif #peer.held == MAX_HELD or is_outdated(peer, delta, message.stamp) then
    renew_token(self, peer)
    plan_pull(peer)
    return
  end
  peer.offset, message.arrived_at = node.now() - message.stamp, node.now()
  table.insert(peer.held, message)
  apply_held(self)
end

-- Sending -----------------------------------------------------------------------------------------

--- A turn makes its messages, waits until the state in them is on disk, and then calls these.
---@alias hearsay.crdt.map_sync.Sends function[]

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
---@param delta any[]
---@param items string[] of its transfer
local function add_delta(self, peer, sends, delta, items)
  local has = assert(peer.has)
  map_delta.advance(has, delta)
  peer.is_pulling, peer.needs_full, peer.behind_since, peer.must_pull = false, false, nil, false
  table.insert(sends, function()
    if peer.has == has then
      self.deltas:send(peer.id, items)
    end
  end)
end

-- Other tasks run between the chunks of a large answer.
---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
local function answer_pull(self, peer, sends)
  local has, items, chunked = assert(peer.has), {}, nil
  if peer.is_current and map_delta.measure(self.store, has) > map_delta.MANY_EVENTS then
    chunked = map_delta.chunk(self.store, has, 0, function(text)
      map_transfers.add_chunk(items, text)
      node.sleep(0)
    end)
    catch_up(self)
  end
  if peer.has == has then
    local delta = map_delta.make(self.store, has, 0, peer.needs_full, chunked)
    add_delta(self, peer, sends, delta,
      map_transfers.add_list(items, text_parts.encode({ peer.its_token, peer.our_token, delta })))
  end
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
---@return boolean # false if the delta is too large
local function try_push(self, peer, sends)
  local has, needs, counts = assert(peer.has), nil, nil
  if peer.is_current then
    needs, counts = map_needs.make(self.store, self.retirement.running, has)
  end
  local vector = counts and setmetatable(counts, { __index = has }) or has
  local events, is_full = map_delta.measure(self.store, vector)
  if events > PUSH_EVENTS or is_full then
    return false
  end
  local delta = map_delta.make(self.store, vector, 0)
  local text = text_parts.encode({ peer.its_token, peer.our_token, delta, needs })
  if #text > PUSH_BYTES then
    return false
  end
  for name, count in pairs(counts or {}) do
    has[name], peer.got_needs = count, true
  end
  add_delta(self, peer, sends, delta, map_transfers.add_list({}, text))
  return true
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
---@param is_reply? boolean
local function add_offer(self, peer, sends, is_reply)
  local body = { type = own.types[self.name .. "_offer"], token = peer.our_token,
    life = own_life(self), digest = self.store:digest(), is_reply = is_reply,
    owners = self.store:owners() }
  peer.is_owed_reply = false
  if not is_reply then
    peer.offered_at, peer.got_needs = node.now(), false
  end
  table.insert(sends, function()
    body.at = node.now()
    if self.map.disk then
      self.map.wall_clocks:sign(body)
    end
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
  local life = self.store.lives[own_life(self)]
  local heartbeat = peer.got_needs and not peer.is_near and BUSY_HEARTBEAT or HEARTBEAT
  if map_delta.measure(self.store, has) == 0 then
    return heartbeat
  elseif not life or life.count <= (has[life.name] or 0) then -- their writer sends them too
    peer.behind_since = peer.behind_since or node.now()
    return peer.is_near and node.now() - peer.behind_since >= RETRY and RETRY or heartbeat
  elseif peer.must_pull then
    return RETRY
  elseif try_push(self, peer, sends) then
    return heartbeat
  end
  peer.must_pull = true
  return 0
end

---@param self hearsay.crdt.map_sync.Sync
---@param peer hearsay.crdt.map_sync.Peer
---@param sends hearsay.crdt.map_sync.Sends
local function serve(self, peer, sends)
  local knows_deadlines = not (self.map.disk and self.map.disk.estimates)
  if self.deltas:is_busy(peer.id) then
    return
  elseif peer.is_pulling and knows_deadlines then
    answer_pull(self, peer, sends)
    return
  end
  local period = peer.has and knows_deadlines and push(self, peer, peer.has, sends) or RETRY
  if node.now() - peer.offered_at >= period then
    add_offer(self, peer, sends)
  elseif peer.is_owed_reply then
    add_offer(self, peer, sends, true)
  end
end

---@param peer hearsay.crdt.map_sync.Peer
---@return number?
local function stuck_since(peer)
  local first = peer.held[1]
  return first and node.now() - first.arrived_at >= HOLD and first.arrived_at or nil
end

-- Pulls from the peer that has waited longest, unless a pull is making progress.
---@param self hearsay.crdt.map_sync.Sync
---@param sends hearsay.crdt.map_sync.Sends
local function add_pull(self, sends)
  if self.source and node.now() - self.source_heard_at < PULL_TIMEOUT then
    return
  end
  local source, earliest = nil, math.huge
  for _, peer in ipairs(self.peers) do
    local since = peer.has_news_since or stuck_since(peer)
    if since and since < earliest and not self.pulls:is_busy(peer.id) then
      source, earliest = peer, since
    end
  end
  self.source = source
  if source then
    if stuck_since(source) then
      renew_token(self, source) -- or its answer would build on the held deltas
    end
    local token = source.our_token
    local text = json.encode({ token, own_life(self), self.store.checksum >> 11,
      self.store:vector(), self.store:owners(), is_audit_due(self, source) }, true)
    source.has_news_since = nil
    table.insert(sends, function()
      self.source_heard_at = node.now()
      if source.our_token == token then
        self.pulls:send(source.id, map_transfers.add_list({}, text))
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
    self.is_sending, self.has_failed = false, not ok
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
    retirement = retirement.new(map.store), shortages = dispatch.shortages(), has_failed = false,
    audit_at = -math.huge, audit_gap = FIRST_AUDIT_GAP }
  map.wall_clocks = map_clocks.new()
  self.deltas = map_transfers.start(name, function(src, message)
    local peer = self.peers[src]
    if peer and peer == self.source then
      self.source_heard_at = node.now()
    end
    if peer and message then
      take_delta(self, peer, message --[[@as hearsay.crdt.map_sync.Held]])
    end
  end)
  self.pulls = map_transfers.start(name .. "_pull", function(src, message)
    if self.peers[src] and message then
      take_pull(self, self.peers[src], message.list)
    end
  end)
  own.on(name .. "_offer", { token = "integer", life = "string", digest = "integer", at = "number",
    is_reply = "boolean?", owners = "integer?", wall_ms = "integer?", age = "integer?",
  }, function(msg)
    if not self.peers[msg.src] then
      return nil, errors.new("malformed_request", name .. ": only nodes of this cluster send it")
    end
    take_offer(self, self.peers[msg.src], msg.body)
  end)
  node.on_init(function()
    for i, id in ipairs(node.peers) do
      local distance = math.abs(dispatch.place_of(id) - dispatch.place_of(node.id))
      local peer = { id = id, our_token = new_token(), offered_at = -math.huge, held = {},
        is_near = math.min(distance, #node.ids - distance) <= NEAR }
      self.peers[i], self.peers[id] = peer, peer
    end
    node.every(window, function() run_turn(self) end)
    node.every(RETRY, function() retire(self) end)
  end)
end

return map_sync
