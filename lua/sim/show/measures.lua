--- Shows the metrics of a run on the screen; see sim.run.measures.

local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local shown = {}

local KEYS = { "count", "mean", "median", "p95", "p99", "max" }
local NAMED = 4 -- the most values of a gauge, and the most nodes per value, that are listed

--- Describes the last value of a gauge: "3", or "3 (n0, n2), 1 (n1)" if the nodes differ.
---@param name string
---@param measure sim.Measure
---@return string
function shown.last(name, measure)
  local last, by_value = assert(measure.last), {}
  for _, id in ipairs(sorted.keys(last)) do
    lists.add(by_value, last[id], id)
  end
  local values = sorted.keys(by_value)
  table.sort(values, function(a, b) return a > b end)
  -- A lag may mean only a missing acknowledgement: a new leader counts its whole log as a
  -- follower's lag until that follower answers.
  local is_behind = gauges.is_lag(name) and (values[1] or 0) > 0
  return format.list(values, NAMED, function(value)
    local text, ids = gauges.word(name, value) or format.number(value), by_value[value]
    local who = #ids > NAMED and format.count(#ids, "node") or table.concat(ids, ", ")
    return values[2] and ("%s (%s)"):format(text, who) or text
  end) .. (is_behind and " not acknowledged to this leader" or "")
end

-- Splits the names of the measures into the gauges, which have a last value for each node, and the
-- other measures.
---@param measures table<string, sim.Measure>?
---@return string[] states
---@return string[] others
local function split(measures)
  local states, others = {}, {}
  for _, name in ipairs(sorted.keys(measures or {})) do
    table.insert(assert(measures)[name].last and states or others, name)
  end
  return states, others
end

--- Adds a table of the measures to a page of the screen, without the gauges.
---@param page sim.ScreenPage
---@param measures table<string, sim.Measure>?
function shown.add_table(page, measures)
  local rows = { { "Metrics", table.unpack(KEYS) } }
  local _, others = split(measures)
  for _, name in ipairs(others) do
    local row, measure = { name }, assert(measures)[name]
    local is_event = measure.min == 1 and measure.max == 1
    for i, key in ipairs(is_event and { "count" } or KEYS) do
      row[i + 1] = format.number(measure[key])
    end
    table.insert(rows, row)
  end
  if rows[2] then
    page:cells(rows)
  end
end

--- Adds the last values of the gauges.
---@param page sim.ScreenPage
---@param measures table<string, sim.Measure>?
function shown.add_gauges(page, measures)
  local states = split(measures)
  if measures and states[1] then
    page:row("Metrics", "last sample (nodes take one each second)")
    for _, name in ipairs(states) do
      page:row(name, shown.last(name, measures[name]))
    end
    page:line()
  end
end

return shown
