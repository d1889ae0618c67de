--- Replicates a CRDT for hearsay.crdt.gossip, by sending its state.
---
--- A node remembers the last state that it received from each peer. If that state equals its own,
--- the peer is up to date, and needs no message. A message has `settled = true` if the sender knows
--- that the receiver is up to date. Otherwise the receiver must answer with its own state.
---
--- A small state fits in one message. A large state goes through hearsay.internal.transfer, as a
--- header followed by a delta. The delta's base is the last large state that was sent to this peer.
--- A peer that lacks the base sends a "_no_base" message, and then gets the whole state.

local delta = require "hearsay.crdt.delta"
local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local host = require "hearsay.host"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local registry = require "hearsay.durable.registry"
local transfer = require "hearsay.internal.transfer"

local SMALL = 4096 -- bytes; a state up to this size is sent whole, in one message
local TEXT_BYTES = 2048 -- the size limit of a literal string in a delta
local EMPTY = { name = 0, text = "" }

---@class hearsay.crdt.states.Peer
---@field id string
---@field is_link boolean whether we send our changes to this peer without being asked
---@field known? string the last state that we received from the peer
---@field is_misfit? boolean whether the replica has refused the peer's last state
---@field is_owed? boolean whether the peer is waiting for our answer
---@field sent? string the last state that we sent to the peer
---@field sent_in? integer the number of the gossip window in which we last sent our state to the
---  peer
---@field our_base? { name: integer, text: string } the last large state that we sent to the peer
---@field its_base? { name: integer, text: string } the last large state received from the peer
---@field items? any[] the items received so far in the peer's unfinished transfer

---@class hearsay.crdt.states.States
---@field replica table
---@field name string the type of the messages
---@field text string our state as JSON, captured at the start of the current gossip window
---@field windows integer the sequence number of the current gossip window
---@field transfers hearsay.internal.transfer.Transfers
local States = {}
States.__index = States

local states = {}

-- Tells a live host whether the replica refuses a peer's state, since the two then never agree.
---@param self hearsay.crdt.states.States
---@param peer hearsay.crdt.states.Peer
---@param is_misfit boolean
local function report_misfit(self, peer, is_misfit)
  peer.is_misfit = is_misfit or nil
  local text = "it cannot merge the state of %s. Give both the same script and parameters"
  host.declare("problem", { part = ("%s from %s"):format(self.name, peer.id),
    text = is_misfit and text:format(peer.id) or nil })
end

-- Merges a peer's state into the replica, and records that state and whether we owe an answer.
---@param self hearsay.crdt.states.States
---@param peer hearsay.crdt.states.Peer
---@param state any
---@param is_settled boolean
---@return nil, table? # the error of a malformed state
local function merge(self, peer, state, is_settled)
  local is_changed, err = registry.merge_stored(self.replica, state)
  if host.is_live and (err or peer.is_misfit) then
    report_misfit(self, peer, err ~= nil)
  end
  if is_changed == nil then
    return nil, err
  end
  peer.known, peer.is_owed = json.encode(state, true), not is_settled
end

-- Rebuilds a peer's state from a transfer, and merges it. If the delta cannot be applied, asks the
-- peer for its whole state.
---@param self hearsay.crdt.states.States
---@param peer hearsay.crdt.states.Peer
---@param items any[] all items of the transfer: the header, and then the delta
local function take_delta(self, peer, items)
  local header = table.remove(items, 1)
  if type(header) ~= "table" or header.name == (peer.its_base or EMPTY).name then
    return -- malformed, or a duplicate
  end
  local base = header.base ~= EMPTY.name and peer.its_base or EMPTY
  local text = header.base == base.name and delta.apply(base.text, items)
  if not text then
    node.send(peer.id, { type = own.types[self.name .. "_no_base"] })
    return
  end
  peer.its_base = { name = header.name, text = text }
  local _, err = merge(self, peer, json.decode(text, false, true), header.settled)
  if err then
    error(err, 0)
  end
end

--- Registers the handlers.
---@param replica table
---@param name string
---@param peers table<string, hearsay.crdt.states.Peer?> by id; nil for an id of no other node
---@return hearsay.crdt.states.States
function states.start(replica, name, peers)
  local self = setmetatable({ replica = replica, name = name, text = "", windows = 0 }, States)
  own.on(name, { state = "any", settled = "boolean" }, function(msg)
    local peer = peers[msg.src]
    if not peer then
      return nil, errors.new("malformed_request", name .. ": only nodes of this cluster send it")
    end
    return merge(self, peer, msg.body.state, msg.body.settled)
  end)
  self.transfers = transfer.start(name .. "_delta", function(src, items, from, is_last)
    local peer = peers[src]
    if peer then
      local all = table.move(items, 1, #items, from + 1, from > 0 and peer.items or {})
      peer.items = not is_last and all or nil
      if is_last then
        take_delta(self, peer, all)
      end
    end
  end)
  own.on(name .. "_no_base", {}, function(msg)
    local peer = peers[msg.src]
    if peer then
      peer.our_base, peer.is_owed = nil, true
    end
  end)
  return self
end

--- Captures the state to send in this gossip window (one round of sending). A stored replica must
--- not send its own changes before they are on disk. Otherwise, after a restart, it could reuse
--- numbers that its peers have already seen. The output gate sees to that.
function States:begin_window()
  self.text = json.encode(self.replica:state(), true)
  self.windows = self.windows + 1
end

--- Whether this node should send its state to the peer now. The peer has one window to answer
--- before the same state is sent again.
---@param peer hearsay.crdt.states.Peer
---@return boolean
function States:is_due(peer)
  if self.text == "" or self.transfers:is_busy(peer.id) then
    return false
  elseif peer.is_owed then
    return true
  end
  return peer.is_link and peer.known ~= self.text
    and (peer.sent ~= self.text or self.windows - peer.sent_in > 1)
end

---@param peer hearsay.crdt.states.Peer
function States:send(peer)
  local text, is_settled = self.text, peer.known == self.text
  peer.is_owed, peer.sent, peer.sent_in = false, text, self.windows
  if #text <= math.min(SMALL, flow.limit()) then
    node.send(peer.id, { type = own.types[self.name], state = json.raw(text),
      settled = is_settled })
    return
  end
  local base, name = peer.our_base or EMPTY, node.random(1 << 53)
  local texts = { json.encode({ name = name, base = base.name, settled = is_settled }) }
  local max_bytes = math.min(TEXT_BYTES, flow.limit() // 2 + 1) -- escaping may double the size
  for _, item in ipairs(delta.make(base.text, text, max_bytes)) do
    texts[#texts + 1] = json.encode(item)
  end
  -- The next delta can build on this state, because the next transfer starts only after this
  -- transfer has ended.
  peer.our_base = { name = name, text = text }
  self.transfers:send(peer.id, texts)
end

return states
