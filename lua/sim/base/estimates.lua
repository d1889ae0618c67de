--- An estimate is the mean of a figure over several seeds, with its 95 % confidence interval by
--- Student's t.
---
--- Two estimates can be merged without their individual samples (Chan, Golub, LeVeque: "Updating
--- formulae and a pairwise algorithm for computing sample variances", 1979), so the seeds can be
--- split over several machines.

local schema = require "sim.base.schema"

---@class sim.Estimate
---@field seeds integer
---@field mean number
---@field sd number the standard deviation of the sample; 0 for one seed
---@field ci95 number? half the width of the 95 % confidence interval; nil for a single seed
---@field min number
---@field max number

local estimates = {}

-- The 97.5 % quantile of Student's t for 1, 2, .. degrees of freedom.
local T = { 12.70620, 4.30265, 3.18245, 2.77645, 2.57058, 2.44691, 2.36462, 2.30600, 2.26216,
  2.22814 }
local Z = 1.959963985 -- the limit of that quantile for many degrees of freedom

--- Returns Student's t for a two-sided 95 % interval. Beyond the table it uses Fisher's expansion
--- (Abramowitz and Stegun, 26.7.5), which is accurate to five digits there.
---@param freedom integer the degrees of freedom, at least 1
---@return number
function estimates.t(freedom)
  return T[freedom] or Z + (Z ^ 3 + Z) / 4 / freedom
    + (5 * Z ^ 5 + 16 * Z ^ 3 + 3 * Z) / 96 / freedom ^ 2
    + (3 * Z ^ 7 + 19 * Z ^ 5 + 17 * Z ^ 3 - 15 * Z) / 384 / freedom ^ 3
    + (79 * Z ^ 9 + 776 * Z ^ 7 + 1482 * Z ^ 5 - 1920 * Z ^ 3 - 945 * Z) / 92160 / freedom ^ 4
end

local ROUNDING = 1e-11 -- the relative error of a sum of 100,000 numbers, at worst

--- Returns b - a, or 0 if they differ only by rounding, as 0.1 and (0.1 + 0.1 + 0.1) / 3 do.
---@param a number
---@param b number
---@return number
function estimates.gap(a, b)
  local gap, are_whole = b * 1.0 - a, a % 1 == 0 and b % 1 == 0
  return not are_whole and math.abs(gap) <= ROUNDING * math.abs(a) and 0 or gap
end

--- Returns the estimate for seeds that all gave the value `x`.
---@param x number
---@param seeds? integer default 1
---@return sim.Estimate
function estimates.of(x, seeds)
  return { seeds = seeds or 1, mean = x, sd = 0, ci95 = (seeds or 1) > 1 and 0 or nil, min = x,
    max = x }
end

--- Merges two estimates into one over the seeds of both. Either may be nil.
---@param a sim.Estimate?
---@param b sim.Estimate?
---@return sim.Estimate?
function estimates.add(a, b)
  if not (a and b) then
    return a or b
  end
  local seeds, gap = a.seeds + b.seeds, estimates.gap(a.mean, b.mean)
  local squares = a.sd ^ 2 * (a.seeds - 1) + b.sd ^ 2 * (b.seeds - 1)
    + gap ^ 2 * a.seeds * b.seeds / seeds
  local sd = math.sqrt(squares / (seeds - 1))
  return { seeds = seeds, mean = a.mean + gap * b.seeds / seeds, sd = sd,
    ci95 = estimates.t(seeds - 1) * sd / math.sqrt(seeds),
    min = math.min(a.min, b.min), max = math.max(a.max, b.max) }
end

--- Returns the mean of `b` minus the mean of `a`, with Welch's 95 % confidence interval.
---@param a sim.Estimate
---@param b sim.Estimate
---@return {mean: number, ci95: number?}
function estimates.difference(a, b)
  local difference = { mean = estimates.gap(a.mean, b.mean) }
  if a.seeds > 1 and b.seeds > 1 then
    local of_a, of_b = a.sd ^ 2 / a.seeds, b.sd ^ 2 / b.seeds
    local share = of_a + of_b > 0 and of_a / (of_a + of_b) or 0
    local freedom = 1 / (share ^ 2 / (a.seeds - 1) + (1 - share) ^ 2 / (b.seeds - 1))
    difference.ci95 = estimates.t(math.floor(freedom + 1e-9)) * math.sqrt(of_a + of_b)
  end
  return difference
end

local FIELDS = schema.object({ seeds = schema.integer, mean = schema.number, sd = schema.number,
  min = schema.number, max = schema.number }, { ci95 = schema.number }, schema.any)

--- Checks an estimate that was read from a file, as a schema of sim.base.schema.
---@param v any
---@param path string
---@return string? # what is wrong with it, if anything
function estimates.schema(v, path)
  local problem = FIELDS(v, path)
  if problem then
    return problem
  elseif v.seeds < 1 or v.seeds > 1e12 or math.abs(v.mean) > 1e120 or v.sd < 0 or v.sd > 1e120
    or (v.ci95 or 0) < 0 then
    return path .. " is out of range"
  end
  return nil
end

return estimates
