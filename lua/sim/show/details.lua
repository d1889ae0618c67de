--- The tables that `test --verbose` adds: messages, latencies, the times of the faults, and files.
-- @module sim.show.details

local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local kinds = require "sim.nemesis.faults"
local measures = require "sim.show.measures"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local program = require "cli.program"
local sorted = require "hearsay.sorted"
local spread = require "sim.show.spread"
local stats = require "sim.base.stats"

local details = {}

local INDENT = pages.INDENT
local BAR_ROWS = 3
local FAULTS = 6 -- windows that are listed

local function messages(page, net)
  local rows = { { "Messages", "per op", "sent", "received" } }
  local names = { servers = "between servers", clients = "with clients", all = "all" }
  for i, kind in ipairs({ "servers", "clients", "all" }) do
    local counts, ratio = net[kind], net[kind]["msgs-per-op"]
    rows[i + 1] = { names[kind], ratio and format.ratio(ratio) or "",
      format.whole(counts["msg-count"]), format.whole(counts["recv-count"]) }
  end
  page:cells(rows, 2)
end

local function latencies(page, results)
  local rows = { { "Milliseconds", "min", "median", "p95", "p99", "max", "mean" } }
  local stable = results.workload["stable-latencies"]
  if stable then
    rows[2] = { "stable latency" }
    for i, point in ipairs({ "0", "0.5", "0.95", "0.99", "1" }) do
      rows[2][i + 1] = format.milliseconds(stable[point])
    end
  end
  local by_f = results.perf.latencies
  for _, f in ipairs(sorted.keys(by_f)) do
    local row = { f .. " answered" }
    for i, key in ipairs({ "min", "median", "p95", "p99", "max", "mean" }) do
      row[i + 1] = format.milliseconds(by_f[f][key])
    end
    rows[#rows + 1] = row
  end
  if #rows > 1 then
    page:cells(rows, stable and 2)
  end
end

-- The distribution of stable latencies as bars over a scale of round milliseconds.
local function distribution(page, list)
  local counts, width = stats.histogram(list, page.width - INDENT - 6)
  if #counts < 2 then
    return
  end
  local highest = math.max(table.unpack(counts))
  local levels = #page.signs.blocks
  for row = BAR_ROWS - 1, 0, -1 do
    local bars = {}
    for i, n in ipairs(counts) do
      local filled = math.max(n > 0 and 1 or 0, n * BAR_ROWS * levels // highest) - row * levels
      bars[i] = filled <= 0 and " " or page.signs.blocks[math.min(filled, levels)]
    end
    page:line(page:paint("dim", format.pad(row == BAR_ROWS - 1 and "Stable latency" or "", INDENT))
      .. page:paint("cyan", table.concat(bars):match("^(.-) *$")))
  end
  local scale = "0"
  for quarter = 1, 4 do
    local at = #counts * quarter // 4
    if (#counts >= 32 or quarter % 2 == 0) and at > #scale + 1 then
      scale = format.pad(scale, at) .. format.whole(at * width)
    end
  end
  page:line(page:paint("dim", format.pad("milliseconds", INDENT) .. scale))
  page:line()
end

local function fault_windows(page, faults, duration_us)
  if #faults == 0 then
    return
  end
  local width = page.width - INDENT - 14
  duration_us = math.max(1, duration_us) -- a run may end before it begins
  local line = {}
  for i = 1, width do
    line[i] = page.signs.calm
  end
  for _, fault in ipairs(faults) do
    local first = fault.from_us * width // duration_us + 1
    local last = math.min(kinds.end_us(fault), duration_us) * width // duration_us + 1
    last = math.min(width, last)
    for i = first, last do
      line[i] = page.signs.fault
    end
  end
  page:row("Faults", table.concat(line) .. string.format(" %.0f s", duration_us / 1e6))
  for i = 1, math.min(FAULTS, #faults) do
    local fault = faults[i]
    local from, to = fault.from_us / 1e6, kinds.end_us(fault) / 1e6
    page:row(to == math.huge and ("  from %.1f s"):format(from)
      or ("  %.1f%s%.1f s"):format(from, page.signs.to, to), fault.text)
  end
  if #faults > FAULTS then
    page:row("", "and " .. format.whole(#faults - FAULTS) .. " more")
  end
end

local function footer(page, results, run)
  local counts = results.stats
  local text = ("%.4f%s%s of %s ok"):format(results.availability["ok-fraction"], page.signs.dot,
    format.whole(counts["ok-count"]), format.count(counts.count, "operation"))
  if counts.count > 0 then
    page:row("Availability", text)
  end
  local longest = results.net.servers["longest-line"]
  if longest then
    page:row("Longest line", ("%s, from %s to %s"):format(format.count(longest.bytes, "byte"),
      longest.src, longest.dest))
  end
  fault_windows(page, run.faults, run.duration_us)
  if results.fingerprint then
    page:row("Fingerprint", results.fingerprint)
  end
  if run.store then
    page:row("Results", "", { last_word = run.store })
    page:row("Report", "", { last_word = run.has_report and run.store .. "/report.html"
      or program.sim .. " report " .. run.store })
  end
  page:command(next_step.recorded("Run it again", run.command))
end

--- Adds the tables to a page.
-- @param page see sim.show.page
-- @tparam run run see sim.run.runner. It may have `store`, the folder of its files, and
--   `has_report`, whether its page is there
function details.add(page, run)
  local results = run.results
  if run.history[1] or not (finding.fatal(run.findings) or run.interrupted) then -- it has begun
    measures.add_gauges(page, results.measures)
    spread.add(page, results.spread)
    messages(page, results.net)
  end
  latencies(page, results)
  distribution(page, run.details.workload.stable_latencies or {})
  footer(page, results, run)
end

return details
