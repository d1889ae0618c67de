--- Looks for a smaller example when a failure does not shrink well. One bug often fails many seeds.
--- A run that needs exact timing may stay large, while the next failing run shrinks to three
--- faults.

local draw = require "sim.explore.draw"
local sweep = require "sim.batch.sweep"
local verdicts = require "sim.show.verdict"

local smallest = {}

local LARGE = 8 -- a shrunk run is large if it has more faults or operations than this
local MAX_FINDINGS = { cheap = 3, moderate = 3, costly = 1 } -- further failures to look at
-- To find another failure, search this many seeds, or twice as many as the first failure needed if
-- that is more.
local MIN_SEEDS = 200

---@param shrunk sim.Shrunk
---@return boolean
local function is_large(shrunk)
  return math.max(shrunk.faults, shrunk.operations) > LARGE and not shrunk.unfinished
    and not shrunk.parting
end

-- Returns the next seed that fails, and the kind of its failure; nil if none does.
---@param job sim.Job
---@param range sim.Range the range of the whole search
---@param from integer
---@param count integer
---@param tick fun()
---@return integer? seed
---@return string? kind
local function next_failure(job, range, from, count, tick)
  local found, kind
  count = math.min(count, range.first + range.count - from)
  if count > 0 then
    sweep.run(job, { first = from, count = count, threads = range.threads, stops = true,
      deadline = range.deadline, min_seconds = range.min_seconds }, function(seed, outcome)
      if sweep.ends_at(outcome)
        and not (outcome.parting or outcome.may_not_repeat or outcome.checker_error) then
        found, kind = seed, outcome.verdict.kind
      end
    end, tick)
  end
  return found, kind
end

--- Shrinks a failure. While the result is large, it looks for more failures of the same kind and
--- shrinks them too. Returns the smallest result.
---@param failed sim.Failure
---@param job sim.Job the job of the search, whose `data` is the plan
---@param range sim.Range
---@param shrink fun(failing: sim.Description, how: table): sim.Shrunk?, sim.Description? shrinks
---   one run, and returns the result and its options; with `how.gives_up`, it may stop early
---@param tick fun() shows progress
---@return sim.Shrunk?
function smallest.find(failed, job, range, shrink, tick)
  local function shrink_seed(seed)
    return shrink(draw(job.runs[1], seed, job.data), { gives_up = true })
  end
  local seed, best, best_opts = failed.seed, shrink_seed(failed.seed)
  for _ = 1, MAX_FINDINGS[job.data.traits.cost] do
    if not (best and is_large(best)) then
      break
    end
    local next_seed, kind = next_failure(job, range, seed + 1,
      math.max(MIN_SEEDS, 2 * (failed.seed - range.first)), tick)
    if not next_seed then
      break
    end
    seed = next_seed
    if kind == failed[verdicts.KEY].kind then
      local other, opts = shrink_seed(seed)
      if other and other.faults + other.operations < best.faults + best.operations then
        best, best_opts, other["from-seed"] = other, opts, seed
      end
    end
  end
  local further = best and best["go-on"] and is_large(best) and shrink(assert(best_opts), {})
  if best and further then
    further.runs, further["from-seed"] = further.runs + best.runs, best["from-seed"]
  end
  return further or best
end

return smallest
