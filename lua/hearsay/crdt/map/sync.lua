--- Shares a map by its deltas, for hearsay.crdt.gossip.
---
---     NAME_offer   { token, life, digest, at, is_reply,       "pull from me, unless we are equal"
---                    owners, wall_ms }
---     NAME_pull    [token, life, checksum, vector, owners, wants_full,      a transfer
---                    only_pushes]
---     NAME         [your token, my token, delta, needs]                     a transfer
---
--- Release 0.10.0 sends no `owners`. Such a peer gets neither `needs` nor chunks.
---
--- A node knows a lower bound of each peer's version vector. It pushes its own changes at once if
--- that delta is small. Anything else it offers, and the peer pulls from one node at a time, so a
--- large repair arrives once. Each peer has at most one transfer of each type, and there is no
--- queue: the next delta is made from the store.
---
--- A pushed delta may name the changes of other nodes that it needs (hearsay.crdt.map.needs). The
--- receiver holds it until they have come, and pulls if that takes long. That is a sign of loss, so
--- it then repeats such changes in its own pushes for a while. During another pull it sends
--- `only_pushes`, which asks the peer to do the same.

local dispatch = require "hearsay.dispatch"
local errors = require "hearsay.errors"
local map_clocks = require "hearsay.crdt.map.clocks"
local map_peers = require "hearsay.crdt.map.peers"
local map_receiver = require "hearsay.crdt.map.receiver"
local map_sender = require "hearsay.crdt.map.sender"
local map_transfers = require "hearsay.crdt.map.transfers"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local replica = require "hearsay.crdt.replica"
local retirement = require "hearsay.crdt.map.retirement"

local RETIREMENT_PERIOD = 1 -- seconds

local map_sync = {}

---@param self hearsay.crdt.map.peers.Sync
local function retire(self)
  map_peers.catch_up(self)
  if self.retirement:step(replica.life()) then
    for _, peer in ipairs(self.peers) do
      map_peers.renew_token(self, peer)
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
    lossy_until = -math.huge }
  map._wall_clocks = map_clocks.new()
  self.deltas = map_transfers.start(name, function(src, message)
    local peer = self.peers[src]
    if not peer then
      return
    elseif peer == self.source then
      self.source_heard_at = node.now()
    end
    if message then
      map_receiver.take_delta(self, peer, message --[[@as hearsay.crdt.map.peers.Held]])
    end
  end)
  self.pulls = map_transfers.start(name .. "_pull", function(src, message)
    if self.peers[src] and message then
      map_receiver.take_pull(self, self.peers[src], message.list)
    end
  end)
  own.on(name .. "_offer", { token = "integer", life = "string", digest = "integer", at = "number",
    is_reply = "boolean?", owners = "integer?", wall_ms = "integer?",
  }, function(msg)
    if not self.peers[msg.src] then
      return nil, errors.new("malformed_request", name .. ": only nodes of this cluster send it")
    end
    map_receiver.take_offer(self, self.peers[msg.src], msg.body)
  end)
  node.on_init(function()
    map_peers.start(self)
    node.every(window, function() map_sender.run_turn(self) end)
    node.every(RETIREMENT_PERIOD, function() retire(self) end)
  end)
end

return map_sync
