--- Compares the shares of good replies in two sets of requests.

---@class sim.Share
---@field good integer
---@field count integer

local shares = {}

---@param list sim.Share[]
---@return sim.Share
function shares.sum(list)
  local sum = { good = 0, count = 0 }
  for _, share in ipairs(list) do
    sum.good, sum.count = sum.good + share.good, sum.count + share.count
  end
  return sum
end

--- Whether `a` has a lower success rate than `b`. It is false if either has no requests.
---@param a sim.Share
---@param b sim.Share
---@return boolean
function shares.is_smaller(a, b)
  return a.good * b.count < b.good * a.count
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

--- Returns the p-value of Fisher's one-sided exact test: the probability that `a` has this few good
--- replies, or fewer, if both sets have the same success rate.
---@param a sim.Share
---@param b sim.Share
---@return number
function shares.chance(a, b)
  local all, chance = shares.sum({ a, b }), 0
  local bad = all.count - all.good
  local fewest = math.max(0, a.count - bad)
  local log_term = log_choose(all.good, fewest) + log_choose(bad, a.count - fewest)
    - log_choose(all.count, a.count)
  for good = fewest, a.good do
    chance = chance + math.exp(log_term)
    -- Each term follows from the one before, so the cost is linear in the number of requests.
    local failed = a.count - good
    log_term = log_term + math.log((all.good - good) / (good + 1) * failed / (bad - failed + 1))
  end
  return chance
end

return shares
