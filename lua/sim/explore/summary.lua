--- Says what a search has tried: the faults in plain words, and the table of roles and faults if
--- that shows more. --verbose adds the counts, and always has the table.

local blind_spots = require "sim.workloads.blind_spots"
local cells_of = require "sim.verdict.cells"
local checklist = require "sim.show.checklist"
local effects = require "sim.nemesis.effects"
local fault_records = require "sim.nemesis.faults"
local format = require "sim.base.format"
local header = require "sim.show.header"
local lists = require "sim.base.lists"
local services = require "sim.explore.strategies.services"
local totals_of = require "sim.explore.totals"
local tried = require "sim.verdict.tried"

local summary = {}

local LABEL = 13 -- the column at which the text beside a label begins
local SLOW_SEEDS = 8 -- the most seeds that are named for taking too long

-- The everyday names of faults, in the order in which they are listed. Any other fault is listed
-- under its own name.
---@type {name: string, faults: string[]}[]
local KINDS = {
  { name = "deployments", faults = { "deploy" } },
  { name = "rollbacks", faults = { "rollback" } },
  { name = "partitions", faults = { "partition", "cut", "one-way", "region" } },
  { name = "pauses", faults = { "pause", "stall" } },
  { name = "kills", faults = { "kill", "kill-at", "crash" } },
  { name = "power losses", faults = { "power", "power-at", "zero-tail" } },
  { name = "shutdowns", faults = { "term", "rolling-term" } },
  { name = "connection resets", faults = { "reset" } },
  { name = "slow disks", faults = { "slow-disk", "stuck-disk" } },
  { name = "wrong clocks", faults = { "skew", "drift", "stutter" } },
}

-- The same for the faults of single messages, which are listed as "lost or late messages".
---@type {name: string, faults: string[]}[]
local MESSAGE_KINDS = {
  { name = "lost", faults = { "loss", "peer-loss", "drop" } },
  { name = "late", faults = { "delay", "hold", "spike" } },
  { name = "repeated", faults = { "duplicate", "replay" } },
  { name = "reordered", faults = { "reorder" } },
}

-- Why the faults with one of these names had no effect. Other faults give their own reason.
local UNUSED_LINKS = "no message was sent on the affected links"
local IDLE = { partitions = "they never cut a link that was in use", lost = UNUSED_LINKS,
  late = UNUSED_LINKS, repeated = UNUSED_LINKS, reordered = UNUSED_LINKS }

-- The everyday names of other things that a search may leave out.
local OMISSIONS = { ["crowd of clients"] = "many clients at once",
  checklist = "each common fault alone", variations = "variations of the common faults",
  loss = "loss (also at services)" }

---@param fault string
---@return string
local function kind_of(fault)
  local kind = lists.find(lists.append(lists.append({}, KINDS), MESSAGE_KINDS), function(kind)
    return lists.contains(kind.faults, fault)
  end)
  return kind and kind.name or fault
end

-- Lists faults in everyday words, as in "partitions, pauses, and lost or late messages".
---@param faults string[]
---@return string
local function in_words(faults)
  local kinds = lists.map(faults, kind_of)
  local function among(known)
    return lists.map(known, function(kind)
      return lists.contains(kinds, kind.name) and kind.name or nil
    end)
  end
  local names, of_messages = among(KINDS), among(MESSAGE_KINDS)
  lists.append(names, lists.filter(lists.distinct(faults), function(fault)
    return kind_of(fault) == fault
  end))
  if of_messages[1] then
    table.insert(names, format.join(of_messages, " or ") .. " messages")
  end
  return format.join(names, of_messages[2] and names[2] and ", and " or " and ")
end

-- Says why some faults had no effect, with one phrase for each reason.
---@param names string[]
---@return string[]
local function describe_idle(names)
  local by_reason, reasons, listed = {}, {}, {}
  for _, name in ipairs(names) do
    local kind, effect = kind_of(name), fault_records.traits(name).effect
    local reason = IDLE[kind] or effect and effect.idle or "no node was affected"
    if not listed[kind] then
      listed[kind] = true
      lists.append(reasons, { not by_reason[reason] and reason or nil })
      lists.add(by_reason, reason, name)
    end
  end
  return lists.map(reasons, function(reason)
    return ("%s, since %s"):format(in_words(by_reason[reason]), reason)
  end)
end

---@param page sim.ScreenPage
---@param label string
---@param texts string[] each begins a line
local function add_rows(page, label, texts)
  for i, text in ipairs(texts) do
    page:row(i == 1 and label or "", text, { indent = LABEL })
  end
end

-- Adds the faults that the nodes survived, those without an effect, and those that no seed began.
-- Similar faults share a name, which appears only in the first of these lists that has any of them.
---@param page sim.ScreenPage
---@param faults sim.Effects[]
---@param has_passed boolean false if no run could be judged
---@param unjudged sim.Cell[] the table says that these have no verdict, so no list has their faults
local function add_faults(page, faults, has_passed, unjudged)
  local listed = lists.map(has_passed and unjudged or {}, function(cell)
    return kind_of(cell.runs[1].fault)
  end)
  local function add(label, test, describe)
    local names = lists.map(faults, function(sum)
      return test(sum) and not lists.contains(listed, kind_of(sum.fault)) and sum.fault or nil
    end)
    add_rows(page, label, describe and describe(names) or { names[1] and in_words(names) })
    lists.append(listed, lists.map(names, kind_of))
  end
  add(has_passed and "Survived" or "Injected", function(sum)
    return effects.has_any(sum) or effects.stop_only(sum)
  end)
  add("Not tested", function(sum) return sum.windows > 0 end, describe_idle)
  add("Not started", function(sum) return sum.windows == 0 end)
end

-- Returns a phrase for each check that was off, with the first of its reasons.
---@param omissions sim.Omission[]
---@return string[]
local function checks_off(omissions)
  local names = lists.distinct(lists.map(omissions, function(off) return off.name end))
  return lists.map(names, function(name)
    local alike = lists.filter(omissions, function(off) return off.name == name end)
    local seeds = 0
    for _, off in ipairs(alike) do
      seeds = seeds + (off.seeds or math.huge)
    end
    return ("%s%s, %s %s"):format(name,
      seeds < math.huge and " in " .. format.count(seeds, "seed") or "",
      alike[2] and "for example since" or "since", alike[1].why)
  end)
end

-- Returns the effects of a search's faults. If it has disturbed declared services, `cut` gets the
-- name of their outages, since it then need not have separated any nodes.
---@param totals sim.Totals
---@return sim.Effects[]
local function faults_of(totals)
  local has_outages = lists.find(totals.styles, function(style)
    return style.name == services.name and style.seeds > 0
  end)
  return lists.map(totals.tried.faults, function(sum)
    return has_outages and sum.fault == "cut"
      and setmetatable({ fault = "outages of services" }, { __index = sum }) or sum
  end)
end

-- Adds what a search without a failure has tried.
---@param page sim.ScreenPage
---@param totals sim.Totals
local function add_tried(page, totals)
  local record = totals.tried
  add_faults(page, faults_of(totals), totals["valid-count"] > 0,
    cells_of.with(totals.checklist, "unknown"))
  add_rows(page, "Also passed", { totals["challenge-seeds"] and totals["challenge-seeds"] > 0
    and not lists.find(totals.doubts, function(doubt) return doubt.kind == "challenge" end)
    and ("the challenge's own test, with %s"):format(
      format.count(totals["challenge-seeds"], "seed")) or nil })
  add_rows(page, "Not tried", tried.left_out(record, OMISSIONS))
  add_rows(page, "Not checked", checks_off(record["checks-off"]))
  add_rows(page, "Not judged", lists.map(record.unknown, function(unknown)
    if unknown.kind == "too slow" then -- add_counts names these seeds
      return nil
    elseif unknown.seeds == 1 then
      return ("seed %d: %s"):format(unknown.seed, tried.quoted(unknown))
    end
    return ("%s, such as seed %d: %s"):format(format.count(unknown.seeds, "seed"), unknown.seed,
      tried.quoted(unknown))
  end))
  add_rows(page, "Not reached", totals_of.unreached(totals))
  add_rows(page, "Blind spots", { blind_spots.describe(totals.reached) })
  page:paragraph(record["is-partial"] and tried.PARTIAL or "")
  for _, line in ipairs(page.is_verbose and tried.fault_lines(record) or {}) do
    page:paragraph(line, { indent = 2 })
  end
end

---@param page sim.ScreenPage
---@param totals sim.Totals
local function add_counts(page, totals)
  if totals["cannot-judge"] then
    page:paragraph("Cannot judge, because of a simulator limit: " .. totals["cannot-judge"],
      { indent = 2 })
  end
  if page.is_verbose then
    page:paragraph(("%s: %d valid, %d invalid, %d unknown"):format(
      format.count(totals.seeds, "seed"), totals["valid-count"], totals["invalid-count"],
      totals["unknown-count"]))
    page:phrases({ format.count(totals.operations, "operation"),
      format.count(totals.messages, "message"), "fingerprint " .. totals.fingerprint })
  elseif totals.failures[2] then
    page:paragraph(("%s of %s failed."):format(format.whole(#totals.failures),
      format.count(totals.seeds, "seed")))
  end
  local slow = totals["slow-seeds"]
  if slow then
    page:paragraph((slow[2] and "Seeds %s took too long, and were stopped."
      or "Seed %s took too long, and was stopped."):format(format.list(slow, SLOW_SEEDS)))
  end
end

--- Adds the header of a search: what ran, and how large the runs were.
---@param page sim.ScreenPage
---@param totals sim.Totals
---@param title sim.Title
function summary.add_header(page, totals, title)
  local facts, largest, outage = {}, totals.largest, totals["longest-outage"] or 0
  lists.append(facts, { not header.add_title(page, title) and title.remark or nil })
  if totals.failures[1] then
    local faults = lists.map(totals.failures[1].suspects or {}, function(suspect)
      return suspect.fault
    end)
    lists.append(facts, { faults[1] and "The failing run had " .. in_words(faults) })
  else
    table.insert(facts, format.count(totals.operations, "operation") .. " in all")
    lists.append(facts, { largest and ("runs with %s%s%s"):format(
      (largest.nodes > 1 or outage > 0) and "up to " or "", format.count(largest.nodes, "node"),
      outage > 0 and (" and %d s of faults"):format(outage) or "") })
  end
  page:phrases(facts, "dim")
  page:rule()
end

--- Adds the totals of a search, its table of faults, and what it has tried if nothing failed.
---@param page sim.ScreenPage
---@param totals sim.Totals
function summary.add(page, totals)
  local failed = totals.failures[1]
  add_counts(page, totals)
  if totals.seeds == 0 or failed and failed.style == "survey" then
    return
  end
  local cells = totals.checklist
  if cells[1] and (page.is_verbose or checklist.is_informative(cells, failed ~= nil)) then
    checklist.add(page, cells)
    page:line()
  end
  if not (failed or totals["checker-error"]) then
    add_tried(page, totals)
  end
end

return summary
