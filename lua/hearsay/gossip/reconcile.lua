--- Runs the rounds of requests in which a link's repair compares its set with the peer's set.
--- core/store/backlog.h describes the algorithm.

local flow = require "hearsay.flow"

local SUMMARY_BYTES = 25
-- How many hash ranges one request asks about: at least, and at first.
local MIN_RANGES, FIRST_RANGES = 16, 256
local TRIES = 4

local reconcile = {}

--- Returns the max number of summaries that one message may carry.
---@return integer
function reconcile.max_ranges()
  return math.max(MIN_RANGES, flow.limit() // SUMMARY_BYTES)
end

--- Returns `count` ranges of equal width that together cover all hashes.
---@param count integer a power of two
---@return integer[]
function reconcile.ranges(count)
  local ranges = {}
  for i = 1, count do
    ranges[i] = count + i - 1
  end
  return ranges
end

--- Compares our set with a peer's, by asking the peer for summaries of hash ranges until no range
--- is in doubt. Then drops the values that the peer has from the backlog. Blocks the calling task.
--- The number of ranges in a request doubles after an answer, and shrinks after a failure.
---@param backlog hearsay.Backlog a backlog on which `begin` has been called
---@param open integer[] the hash ranges that still have to be compared
---@param ask fun(ranges: integer[]): string? returns the peer's summaries, or nil without an answer
---@return boolean # false if the peer does not answer; the backlog is then unchanged
function reconcile.run(backlog, open, ask)
  local count, failures = FIRST_RANGES, 0
  while open[1] do
    count = math.min(count, reconcile.max_ranges())
    local ranges = {}
    for i = 1, math.min(count, #open) do
      ranges[i] = table.remove(open)
    end
    if backlog:compare(ranges, ask(ranges), open) then
      count, failures = 2 * count, 0
    elseif failures + 1 < TRIES then
      table.move(ranges, 1, #ranges, #open + 1, open)
      count, failures = math.max(MIN_RANGES, #ranges // 4), failures + 1
    else
      return false
    end
  end
  backlog:finish()
  return true
end

return reconcile
