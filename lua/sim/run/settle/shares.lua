--- Compares the shares of requests that were answered at two times.

---@class sim.Share
---@field answered integer
---@field count integer

local shares = {}

local TOLERATED = 0.75 -- of the earlier share
local CHANCE = 1e-5

---@param a sim.Share
---@param b sim.Share
---@return sim.Share
function shares.sum(a, b)
  return { answered = a.answered + b.answered, count = a.count + b.count }
end

--- Whether a share is clearly smaller than an earlier one. A share of no requests is not.
---@param after sim.Share
---@param before sim.Share
---@return boolean
function shares.is_worse(after, before)
  return after.answered * before.count < TOLERATED * before.answered * after.count
end

-- The logarithm of the binomial coefficient.
---@param n integer
---@param k integer
---@return number
local function log_choose(n, k)
  local sum = 0
  for i = 1, k do
    sum = sum + math.log((n - k + i) / i)
  end
  return sum
end

--- Whether chance cannot explain so few answers, by Fisher's exact test.
---@param after sim.Share
---@param before sim.Share
---@return boolean
function shares.is_beyond_chance(after, before)
  local all, chance = shares.sum(after, before), 0
  local failed, log_ways = all.count - all.answered, log_choose(all.count, after.count)
  for answered = math.max(0, after.count - failed), after.answered do
    chance = chance + math.exp(log_choose(all.answered, answered)
      + log_choose(failed, after.count - answered) - log_ways)
  end
  return chance < CHANCE
end

return shares
