--- Lists the key figures of a run, each with the limit of its challenge. Every command and the
--- report show these records, so a quantity has one name and one value everywhere.

local challenges = require "sim.options.challenges"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local planned = require "sim.record.planned"

---@class (exact) sim.Figure
---@field key string the figure's identifier, such as "median"
---@field name string its name for people, such as "median stable latency"
---@field value number
---@field text string the value as text, without its unit
---@field unit string the unit with a space before it, or an empty string
---@field limit string? the challenge's limit as text, without its unit
---@field remark string? how the figure misses its limit, such as "too slow"
---@field published string? the figure of the best public solution, without its unit

local figures = {}

--- Says what kind of limits a run has missed, such as "too slow".
---@param missed {key: string}[] the figures that miss their limits
---@return string
function figures.describe_missed(missed)
  local is_slow = lists.find(missed, function(figure) return figure.key ~= "servers" end)
  if is_slow and missed[1].key == "servers" then
    return "too slow and too many messages"
  end
  return is_slow and "too slow" or "too many messages"
end

--- Says what kind of limits a list of figures misses.
---@param list sim.Figure[]
---@return string
function figures.shortfall(list)
  return figures.describe_missed(lists.filter(list, function(figure) return figure.remark end))
end

--- Returns the three figures by which a challenge judges a run. The list is empty if no operation
--- succeeded.
---@param numbers table the figures of a run, see sim.run.results
---@param task table? the challenge whose limits apply, from sim.options.challenges
---@return sim.Figure[] figures
---@return string? author # the author of the best public solution
function figures.judged(numbers, task)
  if numbers.is_empty then
    return json.array()
  end
  local _, rows, author = challenges.judge(task or {}, numbers)
  return lists.map(rows, function(row)
    local remark = row.key == "servers" and "too many" or "too slow"
    return { key = row.key, name = row.name, value = numbers[row.key],
      text = row.value, unit = row.unit, limit = row.limit, published = row.published,
      remark = row.is_met == false and remark or nil }
  end), author
end

-- Returns the median time in which a value reached every node. It is shown because Maelstrom's
-- stable latency can be far lower than that time.
---@param run sim.Run
---@return sim.Figure?
local function delivery(run)
  local spread = run.results.spread
  local median = spread and spread["all-ms"] and spread["all-ms"]["0.5"]
  if not median or run.opts.node_count == 1 then
    return nil
  end
  return { key = "delivery", name = "median time to all nodes",
    value = median, text = format.milliseconds(median), unit = " ms" }
end

--- Returns the share of a run's operations that succeeded. It does not count those that a workload
--- fails on purpose, as kafka does when it restarts a client.
---@param run sim.Run
---@return sim.Figure
function figures.successes(run)
  local counts = run.results.stats
  local tried = counts.count - #lists.filter(frozen.original(run.history), planned.is_failure)
  return { key = "ok", name = "successful operations", unit = "",
    value = counts["ok-count"] / math.max(1, tried),
    text = ("%s of %s"):format(format.whole(counts["ok-count"]), format.whole(tried)) }
end

--- Returns the challenge whose limits apply to a run, or nil.
---@param run sim.Run
---@return table?
function figures.task(run)
  return run.challenge and challenges.is_plain(run.opts) and challenges.tasks[run.challenge] or nil
end

--- Returns the key figures of a run. Under a challenge, these are the figures that it judges, and
--- the successful operations only if some operation failed.
---@param run sim.Run
---@return sim.Figure[]
function figures.of(run)
  local task = figures.task(run)
  local list = figures.judged(run.details.figures, task)
  if not list[1] then
    return list
  elseif not task then
    lists.append(list, { delivery(run) })
  end
  local successes = figures.successes(run)
  if not task or successes.value < 1 then
    table.insert(list, successes)
  end
  return list
end

return figures
