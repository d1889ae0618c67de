--- The verdict of a run, as one record. Commands, pages and files only render such records, or add
--- them up. None of them reads a sentence or a colour to learn what happened.

local effects = require "sim.nemesis.effects"
local ending = require "sim.diagnosis.ending"
local finding = require "sim.diagnosis.finding"
local findings = require "sim.diagnosis.findings"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local our_limits = require "sim.diagnosis.our_limits"
local schema = require "sim.base.schema"
local sources = require "sim.nemesis.sources"

---@class sim.Verdict
---@field mark sim.Mark
---@field valid sim.Validity
---@field kind string a code for the reason; docs/verdicts.md lists them
---@field headline string the reason, in one line
---@field seed integer? of the run, where the record stands for several
---@field limit string? the limit of ours that kept the run from being judged
---@field rows sim.Row[] the evidence
---@field faults sim.Effects[] what each fault of the options did
---@field checks-off sim.Omission[]

local verdicts = {
  --- The key under which JSON has a record.
  KEY = "verdict-record",
}

local function any_mark(v, path)
  return not lists.contains(marks.all, v) and path .. " is not a mark" or nil
end

--- The schema of a record in a file, as far as a merge reads it.
verdicts.schema = schema.object({ mark = any_mark, headline = schema.text, seed = schema.integer },
  nil, schema.any)

local CANNOT_JUDGE = "cannot judge, because of a limit of ours. "

-- By the part of the results that fails, see sim.run.results.
local KINDS = { workload = "history", converged = "diverged", defects = "defect",
  availability = "availability", stats = "no success" }

---@type table<table, sim.Verdict> by the results of a run
local built = setmetatable({}, { __mode = "k" })

---@param run sim.Run
---@param mark sim.Mark
---@return string
local function kind_of(run, mark)
  local results, problem = run.results, run.problems[1]
  if mark == "VALID" then
    return "valid"
  elseif mark == "DOUBT" then
    return "no final read"
  elseif mark == "DEFECT" then
    return "defect"
  elseif mark == "UNKNOWN" then
    return run.interrupted and "interrupted" or results["cannot-judge"] and "cannot judge"
      or results.workload.error and "checker failed" or "too little"
  elseif problem and (problem.rule or run.details.failing == "exceptions" or ending.is_early(run))
  then
    return problem.code or "no answer"
  end
  return KINDS[run.details.failing] or "too little"
end

---@param run sim.Run
---@return sim.Verdict
local function build(run)
  local results = run.results
  local mark, limit = assert(marks.of(results)), results["cannot-judge"]
  local rows = lists.map(our_limits.notices(run), function(notice)
    return { label = "A limit of ours", text = notice, severity = "limit", about = "simulator" }
  end)
  return { mark = mark, valid = results["valid?"], kind = kind_of(run, mark), limit = limit,
    headline = limit and CANNOT_JUDGE .. limit or findings.headline(run),
    rows = lists.append(rows, findings.rows(run)),
    faults = effects.of(sources.names(run.opts), run.faults),
    ["checks-off"] = lists.map(run.warnings, function(warning)
      return warning.kind == "checks off" and { name = warning.node, why = warning.text } or nil
    end) }
end

--- The verdict of a judged run. It is built once, when somebody first asks for it.
---@param run sim.Run
---@return sim.Verdict
function verdicts.of(run)
  built[run.results] = built[run.results] or build(run)
  return built[run.results]
end

--- A verdict without evidence, such as that of a whole search.
---@param mark sim.Mark
---@param kind string
---@param headline string
---@return sim.Verdict
function verdicts.new(mark, kind, headline)
  return { mark = mark, valid = marks.validity(mark), kind = kind, headline = headline,
    rows = json.array(), faults = json.array(), ["checks-off"] = json.array() }
end

--- The verdict of a run that was given up.
---@param kind string
---@param limit string why, in a sentence
---@return sim.Verdict
function verdicts.given_up(kind, limit)
  local verdict = verdicts.new("UNKNOWN", kind, CANNOT_JUDGE .. limit)
  verdict.limit = limit
  return verdict
end

--- A record for JSON and for other threads. Its rows do not refer to the results.
---@param verdict sim.Verdict
---@return sim.Verdict
function verdicts.plain(verdict)
  local copy = {}
  for key, field in pairs(verdict) do
    copy[key] = field
  end
  copy.rows = lists.map(verdict.rows, function(row)
    return { label = row.label, text = row.text, severity = row.severity, about = row.about,
      kind = row.kind, log = row.log }
  end)
  return copy
end

--- The plain record of a run in a search. It is unknown where a fault may well be the reason, see
--- sim.diagnosis.finding, and where the run has a doubt.
---@param run sim.Run
---@return sim.Verdict
function verdicts.in_search(run)
  local verdict = verdicts.plain(verdicts.of(run))
  if finding.verdict(run) == "unknown" or verdict.mark == "DOUBT" then
    if verdict.mark == "DOUBT" then -- its headline goes on from the word VALID
      verdict.headline = "valid " .. verdict.headline
    end
    verdict.mark, verdict.valid = "UNKNOWN", "unknown"
    local excuse = finding.excuse(run)
    if excuse then
      verdict.kind, verdict.headline = "inconclusive", excuse
    end
  end
  return verdict
end

--- The results of a run with its record, as results.json and --json have them.
---@param run sim.Run
---@return table
function verdicts.with_results(run)
  local all = { [verdicts.KEY] = verdicts.plain(verdicts.of(run)) }
  for key, field in pairs(run.results) do
    all[key] = all[key] or field
  end
  return all
end

--- The verdict in one line, such as "INVALID: 3 values lost".
---@param verdict sim.Verdict
---@return string
function verdicts.line(verdict)
  return marks.word(verdict.valid) .. ": " .. verdict.headline
end

--- The other limits of ours that a run has met, a sentence for each.
---@param verdict sim.Verdict
---@return string[]
function verdicts.limits(verdict)
  return lists.map(verdict.rows, function(row)
    return row.severity == "limit" and row.text or nil
  end)
end

--- The text of a row. With the folder of its run, it names the log that has more.
---@param row sim.Row
---@param store string?
---@return string
function verdicts.text(row, store)
  return store and row.log and ("%s (%s/%s)"):format(row.text, store, row.log) or row.text
end

--- The rows about the nodes as sentences: why the run ended early, why no operation of some kind
--- succeeded, and warnings.
---@param verdict sim.Verdict
---@return string[]
function verdicts.notes(verdict)
  return lists.map(verdict.rows, function(row)
    local label = row.label == "" and "" or row.label .. ": "
    return row.about == "nodes" and label .. row.text or nil
  end)
end

return verdicts
