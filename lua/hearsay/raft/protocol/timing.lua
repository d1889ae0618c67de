-- Computes a server's timeouts. Each timeout is the value of its option, or a multiple of the
-- round-trip time (RTT) if that is longer. The RTT is the time until a majority has acked, or until
-- this server's disk has synced, whichever is longer.
--
-- Leaders and candidates measure the RTT, and a leader sends it to its followers. Only acks under a
-- light load count, because an overloaded group should refuse requests and not wait longer. A
-- leader's slow disk counts for its followers only if the majority needs that disk. Otherwise they
-- would wait too long to replace that leader.

local cluster = require "hearsay.internal.cluster"
local node = require "hearsay"

-- The minimum election timeout and request timeout, as multiples of the round-trip time (RTT). A
-- request that arrives at a follower needs two round trips.
local ELECTION_RTTS, DEADLINE_RTTS = 4, 6
local MAX_TIMEOUT = 10 -- seconds; a long round-trip time never raises a timeout beyond this
-- The round-trip time is the median of this many samples, so that a single slow reply has no
-- effect.
local SAMPLES = 5
local SPACING, LIFETIME = 0.05, 10 -- seconds: the minimum gap between samples, and their lifetime

---@class raft.Samples
---@field list number[] The last samples in seconds, with the newest at the end.
---@field median number The median of that list.
---@field at number The time of the last sample.

---@class raft.Timing
---@field options raft.Options
---@field quorum integer The number of servers that form a majority.
---@field election_timeout number Seconds without a leader before an election may begin.
---@field request_timeout number Seconds before the server gives up on a client's request.
---@field heartbeat number Seconds between the heartbeats of an idle leader.
---@field quorum_rtt number Seconds until a majority has acked.
---@field rtt number The larger of `quorum_rtt` and the duration of this server's syncs.
---@field peak_rtt number The longest recent RTT. The request timeout is based on it, to allow for
---  occasional large entries.
---@field peak_at number The time when `peak_rtt` was measured.
---@field samples table<string, raft.Samples> The RTT samples by peer. This server's own id holds
---  the durations of its syncs.
local Timing = {}
Timing.__index = Timing

local timing = {}

---@param options raft.Options
---@param quorum integer
---@return raft.Timing
function timing.new(options, quorum)
  local self = setmetatable({ options = options, quorum = quorum, quorum_rtt = 0, peak_rtt = 0,
    peak_at = 0, samples = {} }, Timing)
  self:set_quorum_rtt(0)
  return self
end

--- Returns the median of a server's samples, or nil if it has no recent sample.
---@param id string
---@return number?
function Timing:median(id)
  local samples = self.samples[id]
  return samples and node.now() - samples.at < LIFETIME and samples.median or nil
end

--- Sets how many seconds a majority takes to ack, and recomputes the timeouts.
---@param quorum_rtt number
function Timing:set_quorum_rtt(quorum_rtt)
  local options = self.options
  self.quorum_rtt, self.rtt = quorum_rtt, math.max(quorum_rtt, self:median(node.id) or 0)
  if self.rtt >= self.peak_rtt or node.now() - self.peak_at > LIFETIME then
    self.peak_rtt, self.peak_at = self.rtt, node.now()
  end
  self.election_timeout = math.max(options.election,
    math.min(ELECTION_RTTS * self.rtt, MAX_TIMEOUT))
  self.request_timeout = math.max(options.deadline,
    math.min(DEADLINE_RTTS * self.peak_rtt, MAX_TIMEOUT))
  self.heartbeat = options.heartbeat
    or math.max(options.election / 5, math.min(ELECTION_RTTS * quorum_rtt, MAX_TIMEOUT) / 10)
end

---@param self raft.Timing
---@return number seconds the time until the fastest majority has an entry. If too few servers have
---  recent samples, it is the time of the slowest among them
local function majority_rtt(self)
  local medians = { self:median(node.id) or 0 }
  for _, id in ipairs(cluster.peers) do
    local median = self:median(id)
    if median then
      table.insert(medians, median)
    end
  end
  table.sort(medians)
  return medians[math.min(#medians, self.quorum)]
end

--- Records how long a peer took to answer, or, for this server's own id, how long a sync took.
---@param id string
---@param seconds number
function Timing:sample(id, seconds)
  local samples = self.samples[id] or { list = { 0 }, at = -math.huge }
  if node.now() - samples.at < SPACING then
    return
  end
  local list = samples.list
  table.insert(list, seconds)
  if #list > SAMPLES then
    table.remove(list, 1)
  end
  local ordered = table.move(list, 1, #list, 1, {})
  table.sort(ordered)
  self.samples[id], samples.median, samples.at = samples, ordered[(#list + 1) // 2], node.now()
  self:set_quorum_rtt(id == node.id and self.quorum_rtt or majority_rtt(self))
end

--- Returns the seconds to wait for a reply. The wait is long, because a late reply still gives a
--- useful sample of the RTT.
---@return number
function Timing:rpc_timeout()
  return math.max(MAX_TIMEOUT, 2 * self.election_timeout)
end

return timing
