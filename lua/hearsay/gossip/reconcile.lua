--- The messages of a comparison of two sets, for hearsay.gossip.link. core/store/backlog.h has the
--- algorithm.

local flow = require "hearsay.flow"
local node = require "hearsay"

local SUMMARY_BYTES = 25
local MIN_RANGES, FIRST_RANGES = 16, 256 -- in one request
local TRIES = 4

--- See core/bind/backlog.c.
---@class hearsay.Backlog
---@field compare fun(self: hearsay.Backlog, ranges: integer[], text: any, open: integer[]): true?
---@field finish fun(self: hearsay.Backlog)

---@class hearsay.gossip.reconcile.Peer
---@field id string
---@field kind string the type of the link's messages, by which the peer finds its set
---@field theirs integer the peer's session
---@field backlog hearsay.Backlog
---@field flow hearsay.flow.Flow

local reconcile = {}

--- The most summaries that one message may carry.
---@return integer
function reconcile.max_ranges()
  return math.max(MIN_RANGES, flow.limit() // SUMMARY_BYTES)
end

--- Ranges of equal width that cover all hashes.
---@param count integer a power of two
---@return integer[]
function reconcile.ranges(count)
  local ranges = {}
  for i = 1, count do
    ranges[i] = count + i - 1
  end
  return ranges
end

--- Asks a peer for summaries until all ranges are settled, and then drops from the backlog what the
--- peer has. Waits. If the peer does not answer or restarts, the backlog stays as it is.
---@param peer hearsay.gossip.reconcile.Peer
---@param backlog hearsay.Backlog its backlog, on which a comparison has begun
---@param open integer[] the ranges that are left
function reconcile.run(peer, backlog, open)
  local count, failures = FIRST_RANGES, 0
  while open[1] do
    count = math.min(count, reconcile.max_ranges())
    local ranges = {}
    for i = 1, math.min(count, #open) do
      ranges[i] = table.remove(open)
    end
    local reply = node.rpc(peer.id, { type = "link_compare", kind = peer.kind, ranges = ranges },
      peer.flow:timeout())
    if peer.backlog ~= backlog or reply and reply.session ~= peer.theirs then
      return
    elseif reply and backlog:compare(ranges, reply.summaries, open) then
      count, failures = 2 * count, 0
    elseif failures + 1 < TRIES then
      table.move(ranges, 1, #ranges, #open + 1, open)
      count, failures = math.max(MIN_RANGES, #ranges // 4), failures + 1
    else
      return
    end
  end
  backlog:finish()
end

return reconcile
