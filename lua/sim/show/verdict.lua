--- Builds the verdict of a run as one record, with its mark, its headline and its evidence.
--- Commands, reports and files all render this record, so none of them has to parse a sentence or a
--- colour to learn what happened.

local effects = require "sim.nemesis.effects"
local extension = require "sim.base.extension"
local frozen = require "sim.record.frozen"
local headlines = require "sim.show.account.headline"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local rows_of = require "sim.show.account.evidence"
local schema = require "sim.base.schema"
local sources = require "sim.nemesis.sources"

---@alias sim.Word "VALID"|"WARNING"|"UNKNOWN"|"INVALID"

---@class sim.Verdict
---@field mark sim.Mark
---@field valid sim.Validity
---@field kind string a code for the reason; lua/docs/results.md lists them
---@field policy sim.PolicyName? the policy that judged the run; nil unless there was a single run
---@field findings sim.Detected[]? the findings with their codes but without their evidence; nil
---   unless there was a single run
---@field headline string the reason, in one line
---@field seed integer? the seed of the run whose verdict was chosen to represent several runs
---@field limit string? a description of the simulator limit that kept the run from being judged
---@field rows sim.Row[] the evidence
---@field faults sim.Effects[] the effects of each fault that the options asked for
---@field checks-off sim.Omission[]

local verdicts = {
  --- The key under which JSON output has the verdict record.
  KEY = "verdict-record",
}

local function any_mark(v, path)
  return not lists.contains(marks.all, v) and path .. " is not a mark" or nil
end

--- The schema of a verdict record in a file. It covers only the fields that are read when the
--- results of several searches are merged.
verdicts.schema = schema.object({ mark = any_mark, headline = schema.text, seed = schema.integer },
  nil, schema.any)

-- Maps newer finding codes to the `kind` that earlier releases reported for them, so that programs
-- which read `kind` keep working.
---@type table<sim.Code, sim.Code>
local KINDS = { ["nothing to judge"] = "too little", ["undecided"] = "too little",
  ["late recovery"] = "late" }

---@type table<sim.Decision, sim.Verdict>
local built = setmetatable({}, { __mode = "k" })

-- Sets `brief` in each row that quotes an error which the headline or an earlier row already shows.
-- `brief` is the row's text with "the error above" in place of the quotation.
---@param rows sim.Row[]
---@param headline string
---@return sim.Row[]
local function with_briefs(rows, headline)
  local above = headline
  for _, row in ipairs(rows) do
    if row.quote and row.quote ~= "" and above:find(row.quote, 1, true) then
      local from, to = row.text:find(row.quote, 1, true)
      row.brief = from and row.text:sub(1, from - 1) .. "the error above" .. row.text:sub(to + 1)
    elseif row.quote then
      above = above .. "\n" .. row.quote
    end
  end
  return rows
end

---@param run sim.Run
---@param decision sim.Decision
---@return sim.Verdict
local function build(run, decision)
  local cause, headline = decision.cause, headlines.of(run, decision)
  return { mark = decision.mark, valid = decision.valid, policy = run.policy,
    kind = cause and (KINDS[cause.code] or cause.code) or "valid",
    findings = lists.map(run.findings, function(found)
      return { code = found.code, class = found.class, node = found.node, time = found.time,
        location = found.location }
    end),
    limit = cause and cause.code == "cannot judge" and headlines.phrase(cause, run) or nil,
    headline = headline, rows = with_briefs(rows_of(run, decision), headline),
    faults = effects.of(sources.names(run.opts), run.faults),
    ["checks-off"] = lists.map(run.warnings, function(warning)
      return warning.kind == "checks off" and { name = warning.node, why = warning.text } or nil
    end) }
end

--- Returns the verdict of a judged run. The verdict is built on the first call, and then cached.
---@param run sim.Run
---@param decision sim.Decision? the decision under a command's own policy; default: the run's
---   decision
---@return sim.Verdict
function verdicts.of(run, decision)
  decision = decision or run.decision
  built[decision] = built[decision] or frozen.verdict(build(run, decision))
  return built[decision]
end

--- Returns a verdict without evidence, such as the verdict of a whole search.
---@param mark sim.Mark
---@param kind string
---@param headline string
---@return sim.Verdict
function verdicts.new(mark, kind, headline)
  return frozen.verdict({ mark = mark, valid = marks.validity(mark), kind = kind,
    headline = headline, rows = json.array(), faults = json.array(),
    ["checks-off"] = json.array() })
end

--- Returns a copy of a verdict, with some details added or replaced.
---@param verdict sim.Verdict
---@param details table any of `seed`, `limit`, `rows` and `checks-off`
---@return sim.Verdict
function verdicts.with(verdict, details)
  local copy = {}
  for key, field in pairs(verdict) do
    copy[key] = field
  end
  for _, key in ipairs({ "seed", "limit", "rows", "checks-off" }) do
    copy[key] = details[key] or verdict[key]
  end
  return frozen.verdict(copy)
end

--- Returns the verdict UNKNOWN for a run that was abandoned.
---@param kind string
---@param limit string a sentence that says why the run was abandoned
---@return sim.Verdict
function verdicts.given_up(kind, limit)
  return verdicts.with(verdicts.new("UNKNOWN", kind, headlines.CANNOT_JUDGE .. limit),
    { limit = limit })
end

--- Returns a copy of a verdict that can be encoded as JSON or sent to another thread. Its rows do
--- not refer to the checker's results.
---@param verdict sim.Verdict
---@return sim.Verdict
function verdicts.plain(verdict)
  local rows = lists.map(verdict.rows, function(row)
    return { label = row.label, text = row.text, severity = row.severity, about = row.about,
      kind = row.kind, log = row.log, brief = row.brief }
  end)
  return verdicts.with(verdict, { rows = rows })
end

--- Returns the verdict as one line, such as "INVALID: 3 values lost".
---@param verdict sim.Verdict
---@return string
function verdicts.line(verdict)
  return marks.word(verdict.valid) .. ": " .. verdict.headline
end

--- Returns the word that follows the sign of a verdict, and the text after that word. A valid run
--- with the sign "!" gets the word WARNING, since "! VALID" reads as "not valid".
---@param verdict sim.Verdict
---@param headline string? a text to use in place of the verdict's own headline
---@return sim.Word word
---@return string text
function verdicts.words(verdict, headline)
  headline = headline or verdict.headline
  if verdict.valid == true and verdict.mark ~= "VALID" then
    return "WARNING", "VALID " .. headline
  end
  return assert(marks.word(verdict.valid)), headline
end

--- Returns a sentence for each simulator limit that a run has hit, apart from the limit that
--- decides its verdict.
---@param verdict sim.Verdict
---@return string[]
function verdicts.limits(verdict)
  return lists.map(verdict.rows, function(row)
    return row.severity == "limit" and row.text or nil
  end)
end

--- Returns the verdict's hints on how to accept the behaviour if it is intended, such as "If the
--- nodes may take longer to recover, raise --recovery."
---@param verdict sim.Verdict
---@return string[]
function verdicts.remedies(verdict)
  return lists.map(verdict.rows or {}, function(row)
    return row.about == "options" and row.text or nil
  end)
end

--- Returns the text of a row, without an error message that already appears above it. If the run's
--- folder `store` is given, the text ends with the path of the log that has more details.
---@param row sim.Row
---@param store string?
---@return string
function verdicts.text(row, store)
  local text = row.brief or row.text
  return store and row.log and ("%s (%s/%s)"):format(text, store, row.log) or text
end

--- Groups the rows of a verdict into blocks, each of which begins with a label. If a built-in
--- checker found several examples of one kind of failure, only the first example is kept. Remarks
--- on the conditions of the run come last.
---@param run sim.Run
---@param decision sim.Decision? the decision to show; default: the run's own decision
---@return sim.Row[][]
function verdicts.blocks(run, decision)
  local blocks, is_further = {}, false
  for _, row in ipairs(verdicts.of(run, decision).rows) do
    if row.label ~= "" or not blocks[1] then
      table.insert(blocks, {})
      is_further = false
    end
    local block = blocks[#blocks]
    is_further = is_further or row.about == "history" and not extension.is_file(run.workload)
      and row.case and block[1] and block[1].case and row.case ~= block[1].case
    if not is_further then
      table.insert(block, row)
    end
  end
  local function is_aside(block)
    return block[1].severity == "remark" and block[1].about == "nodes"
      and block[1].kind ~= "dead tasks"
  end
  return lists.append(lists.filter(blocks, function(block) return not is_aside(block) end),
    lists.filter(blocks, is_aside))
end

--- Returns a row as a sentence that begins with its label.
---@param row sim.Row
---@return string
function verdicts.sentence(row)
  return (row.label == "" and "" or row.label .. ": ") .. verdicts.text(row)
end

--- Returns sentences about the timers and waiting tasks of a run that lacks values or replies.
---@param verdict sim.Verdict
---@return string[]
function verdicts.pending(verdict)
  return lists.map(verdict.rows or {}, function(row)
    return row.kind == "pending" and verdicts.sentence(row) or nil
  end)
end

--- Returns the quoted source lines of the script's errors, and the advice about them.
---@param verdict sim.Verdict
---@return string[]
function verdicts.excerpts(verdict)
  return lists.map(verdict.rows, function(row) return row.kind == "excerpt" and row.text or nil end)
end

--- Returns the rows about the nodes as sentences: why the run ended early, why no operation of some
--- kind succeeded, and warnings.
---@param verdict sim.Verdict
---@return string[]
function verdicts.notes(verdict)
  return lists.map(verdict.rows, function(row)
    return row.about == "nodes" and verdicts.sentence(row) or nil
  end)
end

return verdicts
