-- The time-outs of a server. They are those of the options, or some rounds if that is longer. A
-- round is the time in which a majority answers, or in which the own disk syncs.
--
-- Leaders and candidates measure the answers, and a leader tells its followers. Only answers under
-- a light load count: an overload must be refused, and not be given more time. A leader's own disk
-- counts for its followers only if a majority needs it, or they would wait long after its death.

local node = require "hearsay"

local ELECTION_ROUNDS, DEADLINE_ROUNDS = 4, 6 -- a request at a follower takes two
local MAX_TIMEOUT = 10 -- seconds
local SAMPLES = 5 -- of which the median counts, so that one pause changes nothing
local SPACING, LIFETIME = 0.05, 10 -- seconds between two samples, and until they are out of date

---@class raft.Samples
---@field list number[] seconds, the newest last
---@field median number
---@field at number when the last was taken

---@class raft.Timing
---@field election number seconds without a leader until there is an election
---@field deadline number seconds until a request is given up
---@field heartbeat number seconds between a leader's rounds when there are no requests
---@field round number seconds
---@field peak number the longest recent round, since those of large entries are few
---@field peak_at number
---@field network number seconds in which a majority answers
---@field samples table<string, raft.Samples> by server; for this one, of its disk
---@field server table see hearsay.raft
local Timing = {}
Timing.__index = Timing

local timing = {}

---@param server table
---@return raft.Timing
function timing.new(server)
  local self = setmetatable({ server = server, network = 0, peak = 0, peak_at = 0, samples = {} },
    Timing)
  self:tell(0)
  return self
end

--- The median of a server's samples; nil if it has no recent one.
---@param id string
---@return number?
function Timing:median(id)
  local samples = self.samples[id]
  return samples and node.now() - samples.at < LIFETIME and samples.median or nil
end

--- Sets the seconds in which a majority answers.
---@param network number
function Timing:tell(network)
  local options = self.server.options
  self.network, self.round = network, math.max(network, self:median(self.server.id) or 0)
  if self.round >= self.peak or node.now() - self.peak_at > LIFETIME then
    self.peak, self.peak_at = self.round, node.now()
  end
  self.election = math.max(options.election, math.min(ELECTION_ROUNDS * self.round, MAX_TIMEOUT))
  self.deadline = math.max(options.deadline, math.min(DEADLINE_ROUNDS * self.peak, MAX_TIMEOUT))
  self.heartbeat = options.heartbeat
    or math.max(options.election / 5, math.min(ELECTION_ROUNDS * network, MAX_TIMEOUT) / 10)
end

---@param self raft.Timing
---@return number seconds in which the fastest majority has an entry, or else all that answer
local function of_majority(self)
  local medians = { self:median(self.server.id) or 0 }
  for _, id in ipairs(node.peers) do
    local median = self:median(id)
    if median then
      table.insert(medians, median)
    end
  end
  table.sort(medians)
  return medians[math.min(#medians, self.server.quorum)]
end

--- Notes how long a peer took to answer, or this server to sync.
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
  self:tell(id == self.server.id and self.network or of_majority(self))
end

--- The seconds for which an answer is awaited. Even a very late one shows how long rounds take.
---@return number
function Timing:patience()
  return math.max(MAX_TIMEOUT, 2 * self.election)
end

return timing
