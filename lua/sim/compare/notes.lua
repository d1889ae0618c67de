--- Lists the notes below the table of compare. They say why a row is invalid or doubtful, which
--- faults had no effect, and which rows ignored --topology or their arguments, or had other
--- latencies than the rest.

local effects = require "sim.nemesis.effects"
local format = require "sim.base.format"
local header = require "sim.show.header"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"
local sorted = require "hearsay.sorted"
local statistics = require "sim.compare.statistics"
local verdicts = require "sim.show.verdict"

---@class (exact) sim.compare.Note
---@field kind "Failed"|"Unknown"|"Warning"|"Note" the word that begins the note
---@field text string
---@field row sim.compare.Row
---@field is_about_option boolean? true if it says that an option had no effect; other notes are
---   about the verdict of the row's runs

local notes = {}

local NOTE_COLUMNS = 400 -- a longer note is cut

---@param side sim.compare.Side
---@param prefix string
---@return string?
local function why_unknown(side, prefix)
  local verdict = side[verdicts.KEY]
  return verdict and verdict.mark == "UNKNOWN"
    and ("%sseed %d: %s"):format(prefix, verdict.seed, verdict.headline) or nil
end

---@param side sim.compare.Side
---@return string?
local function idle_faults(side)
  local names = lists.map(side.tried and side.tried.faults or {}, function(sum)
    return not effects.has_any(sum) and sum.fault or nil
  end)
  return names[1] and "these faults had no effect: " .. table.concat(names, ", ")
end

--- Returns the notes of all rows, in the order of the rows.
---@param compared sim.compare.Result
---@param name_of fun(row: sim.compare.Row): string
---@return sim.compare.Note[]
function notes.of(compared, name_of)
  -- If the challenge has no faults, a failure under faults is only a note.
  local all, ignores_faults = {}, compared.goal.has_challenge and not compared.goal.needs_faults
  local function add(row, kind, text)
    lists.append(all, { text and { row = row, kind = kind,
      text = format.cut(format.clean(name_of(row) .. ": " .. text), NOTE_COLUMNS) } or nil })
  end
  local is_named = {} -- the programs that ignore their arguments, and have their note
  local has_own_latencies = {} -- the choices that have their note about that
  for _, row in ipairs(compared.rows) do
    local plain = statistics.why_invalid(row.plain.stats)
    local faulty = statistics.why_invalid(row.faulty.stats)
    local faulty_defect = row.faulty.defect and "under faults, " .. row.faulty.defect
    if ignores_faults and not plain and (faulty or faulty_defect) then
      add(row, "Note", "the challenge has no faults, so this does not count: "
        .. (faulty or faulty_defect))
    end
    if not plain then
      add(row, "Warning", row.plain.defect or not (faulty or ignores_faults) and faulty_defect)
    end
    add(row, "Failed", plain or not ignores_faults and faulty)
    add(row, "Unknown", why_unknown(row.plain, "") or why_unknown(row.faulty, "under faults, "))
    add(row, "Note", row.faulty.valid == "valid" and idle_faults(row.faulty))
    if row.ignores_arguments and not is_named[row.program] then
      is_named[row.program] = true
      table.insert(all, { row = row, kind = "Note", is_about_option = true,
        text = format.clean("no argument changed the runs of " .. row.program) })
    end
    if lists.contains(row.header.facts, header.BY_LINK)
      and not lists.contains(compared.header.facts, header.BY_LINK)
      and not has_own_latencies[rows_of.choice_id(row)] then
      has_own_latencies[rows_of.choice_id(row)] = true
      table.insert(all, { row = row, kind = "Note", is_about_option = true,
        text = compared.choices.names[row] .. " has the latencies of its file, unlike other rows" })
    end
    if row.unused_topology then
      table.insert(all, { row = row, kind = "Warning", is_about_option = true,
        text = row.script .. " " .. row.unused_topology })
    end
  end
  return all
end

--- Returns sentences on the graphs that have no hub, so that their nodes fell back to another
--- gossip policy.
---@param rows sim.compare.Row[]
---@return string[]
function notes.changed_policies(rows)
  local by_policy = {}
  for _, row in ipairs(rows) do
    if row.policy and row.policy.asked then
      lists.add(by_policy, row.policy.name, rows_of.topology(row))
    end
  end
  return lists.map(sorted.keys(by_policy), function(policy)
    return header.without_hub(lists.distinct(by_policy[policy]), policy)
  end)
end

return notes
