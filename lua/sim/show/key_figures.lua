--- Shows the most important figures of a run, beside the limits of its challenge.

local challenges = require "sim.options.challenges"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"

local key_figures = {}

local NAME, CELL = 28, 13 -- the widths of the name column and of a value column
local NARROW_CELL = 9 -- the width of a value column in a terminal of under 70 columns

--- Says how a figure misses its limit. Returns nil if it meets the limit, or has none.
---@param row table a figure with its limit, as challenges.judge returns it
---@return string?
function key_figures.remark(row)
  if row.is_met == false then
    return row.key == "servers" and "too many" or "too slow"
  end
  return nil
end

---@param page sim.ScreenPage
---@param name string
---@param value string
---@param limit string?
---@return string
local function line_of(page, name, value, limit)
  local cell = page.width < 70 and NARROW_CELL or CELL
  local room = math.min(NAME, page.width - 2 - 2 * cell)
  local label = format.cut(name, room) -- a wide value may use the free space after a short name
  return label .. " " .. format.pad_left(value, room + cell - format.columns(label) - 1)
    .. (limit and format.pad_left(limit, cell) or "")
end

---@param page sim.ScreenPage
---@param row table a figure with its limit, as challenges.judge returns it
local function add_row(page, row)
  local line = line_of(page, "  " .. row.name, row.value .. row.unit,
    row.limit and row.limit .. row.unit)
  local remark = key_figures.remark(row)
  if remark and format.columns(line .. "   " .. remark) <= page.width - 2 then
    line = line .. "   " .. remark
  end
  page:line(page:paint(remark and "UNKNOWN", line))
end

-- Returns the row with the median time in which a value reached every node. It is shown because
-- Maelstrom's stable latency can be far lower than that time.
---@param run sim.Run
---@return table?
local function delivery_row(run)
  local spread = run.results.spread
  local median = spread and run.opts.node_count > 1 and spread["all-ms"] and spread["all-ms"]["0.5"]
  return median and { name = "median time to all nodes", value = format.milliseconds(median),
    unit = " ms" } or nil
end

--- Adds the table of key figures to a page. Adds nothing if no operation succeeded.
---@param page sim.ScreenPage
---@param run sim.Run
function key_figures.add(page, run)
  local figures, counts = run.details.figures, run.results.stats
  if figures.is_empty then
    return
  end
  local task = run.challenge and challenges.is_plain(run.opts) and challenges.tasks[run.challenge]
  local _, rows = challenges.judge(task or {}, figures)
  if not task then
    lists.append(rows, { delivery_row(run) })
  end
  -- A workload may fail some operations on purpose, as kafka does when it crashes a client.
  local tried = counts.count - #lists.filter(frozen.original(run.history), function(op)
    return op.planned and op.outcome ~= "ok"
  end)
  if not task or counts["ok-count"] < tried then
    table.insert(rows, { name = "successful operations", unit = "",
      value = ("%s of %s"):format(format.whole(counts["ok-count"]), format.whole(tried)) })
  end
  page:line(page:paint("bold", line_of(page, task and "Challenge " .. run.challenge or "Figures",
    "this run", task and "limit" or nil)))
  for _, row in ipairs(rows) do
    add_row(page, row)
  end
end

return key_figures
