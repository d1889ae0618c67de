--- Shows how values spread in a run: the measured delivery times, and the cost in messages and
--- bytes. See sim.spread.
-- @module sim.show.spread

local format = require "sim.base.format"

local shown = {}

local POINTS = { "0", "0.5", "0.95", "0.99", "1" }
local TIMES = { { "half-ms", "half of the nodes" }, { "p99-ms", "99% of the nodes" },
  { "all-ms", "all nodes" } }

--- Formats a size with three significant digits: "812 B", "1.20 MB".
---@param bytes number
---@return string
function shown.bytes(bytes)
  local units, at = { "B", "kB", "MB", "GB", "TB", "PB" }, 1
  while bytes >= 999.5 and at < #units do
    bytes, at = bytes / 1000, at + 1
  end
  local digits = (at == 1 or bytes >= 99.95) and 0 or bytes >= 9.995 and 1 or 2
  return ("%." .. digits .. "f %s"):format(bytes, units[at])
end

---@param label string
---@param quantiles? table<string, number>
---@return string[]
local function quantile_row(label, quantiles)
  local row = { label }
  for i, point in ipairs(POINTS) do
    local figure = quantiles and quantiles[point]
    row[i + 1] = figure and format.milliseconds(figure) or "never"
  end
  return row
end

---@param page table the page (sim.show.page)
---@param spread table
local function add_times(page, spread)
  local rows = { { "Delivery ms to", "min", "median", "p95", "p99", "max" } }
  for _, time in ipairs(TIMES) do
    rows[#rows + 1] = quantile_row(time[2], spread[time[1]])
  end
  rows[#rows + 1] = quantile_row("hops to the last", spread.hops)
  page:cells(rows, 1 + #TIMES)
  if spread["incomplete-count"] > 0 then
    page:row("Reached", ("%.2f%% of the nodes that were up; %s of %s missed some"):format(
      math.floor(spread["reached-fraction"] * 1e4) / 100, format.whole(spread["incomplete-count"]),
      format.count(spread["value-count"], "value")))
  end
end

--- Adds the figures to a page of the screen. Adds nothing if the nodes sent each other nothing.
---@param page table the page (sim.show.page)
---@param spread? table
function shown.add(page, spread)
  if not spread or spread["node-messages"].busiest == 0 or spread["value-count"] == 0 then
    return
  elseif spread.hops then
    add_times(page, spread)
  end
  local sent = spread["messages-per-value"]
  page:row("A value costs", (sent and format.number(sent) .. " messages" .. page.signs.dot or "")
    .. shown.bytes(spread["bytes-per-value"])
    .. (spread.redundancy and ("%sredundancy %.2f"):format(page.signs.dot,
      spread.redundancy) or ""))
  local messages, bytes = spread["node-messages"], spread["node-bytes"]
  page:row("Busiest node", ("%s (%s)%s%s (%s)"):format(format.count(messages.busiest, "message"),
    messages.node, page.signs.dot, shown.bytes(bytes.busiest), bytes.node))
  page:row("Median node", format.count(messages.median, "message") .. page.signs.dot
    .. shown.bytes(bytes.median))
  page:line()
end

return shown
