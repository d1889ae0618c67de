--- Shares a replica by its states, for hearsay.crdt.gossip.
---
--- A node remembers the last state that it got from another. If that equals its own, the other node
--- needs nothing. `settled` in a message says that the sender knows this of the receiver; otherwise
--- the receiver owes it an answer.
---
--- A small state is one message. A large one is a transfer: a header, and then the delta from the
--- last state that this peer has confirmed. A peer that lacks that base says so.

local delta = require "hearsay.crdt.delta"
local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local synced_text = require("hearsay.crdt.replica").synced_text
local transfer = require "hearsay.internal.transfer"

local SMALL = 4096 -- bytes of a state that is repeated without confirmation
local TEXT_BYTES = 2048 -- of new text in one item of a delta
local EMPTY = { name = 0, text = "" }

---@class hearsay.crdt.states.Peer
---@field id string
---@field is_link boolean whether it gets our changes without asking
---@field known? string its last state
---@field is_owed? boolean whether it waits for an answer
---@field sent? string our last state that it was sent
---@field sent_in? integer the window in which that was
---@field our_base? { name: integer, text: string } our last large state that it was sent
---@field its_base? { name: integer, text: string } its last large state
---@field items? any[] of its unfinished transfer

---@class hearsay.crdt.states.States
---@field replica table
---@field name string the type of the messages
---@field text string our state in this window
---@field windows integer the number of this window
---@field transfers hearsay.internal.transfer.Transfers
local States = {}
States.__index = States

local states = {}

---@param self hearsay.crdt.states.States
---@param peer hearsay.crdt.states.Peer
---@param state any
---@param is_settled boolean
---@return nil, table? # the error of a malformed state
local function merge(self, peer, state, is_settled)
  local is_changed, err = self.replica:merge(state)
  if is_changed == nil then
    return nil, err
  end
  peer.known, peer.is_owed = json.encode(state, true), not is_settled
end

---@param self hearsay.crdt.states.States
---@param peer hearsay.crdt.states.Peer
---@param items any[] of a whole transfer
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
---@param peers table<string, hearsay.crdt.states.Peer?> by id; filled at init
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

--- A stored replica sends only its synced state. After a restart it would otherwise give out
--- numbers again that its peers have seen.
function States:begin_window()
  local synced = synced_text[self.replica]
  self.text = synced and synced() or json.encode(self.replica:state(), true)
  self.windows = self.windows + 1
end

--- Whether to send to a node. After it got this state, it has one window to answer.
---@param peer hearsay.crdt.states.Peer
---@return boolean
function States:is_due(peer)
  if self.transfers:is_busy(peer.id) then
    return false
  end
  return peer.is_owed or peer.is_link and peer.known ~= self.text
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
  local max_bytes = math.min(TEXT_BYTES, flow.limit() // 2 + 1) -- escapes may double a text
  for _, item in ipairs(delta.make(base.text, text, max_bytes)) do
    texts[#texts + 1] = json.encode(item)
  end
  peer.our_base = { name = name, text = text } -- the next transfer waits for this one
  self.transfers:send(peer.id, texts)
end

return states
