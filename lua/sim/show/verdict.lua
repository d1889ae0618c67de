--- The verdict record is the form of an account (sim.show.account) that JSON output and stored runs
--- have. Its keys are public, and it lists the evidence as plain rows.

local accounts = require "sim.show.account"
local copy_of = require "sim.base.copy"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local rows = require "sim.diagnosis.rows"
local schema = require "sim.base.schema"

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

verdicts.line, verdicts.text = accounts.line, rows.text

local function any_mark(v, path)
  return not lists.contains(marks.all, v) and path .. " is not a mark" or nil
end

--- The schema of a verdict record in a file. It covers only the fields that are read when the
--- results of several searches are merged.
verdicts.schema = schema.object({ mark = any_mark, headline = schema.text, seed = schema.integer },
  nil, schema.any)

--- Returns the record of an account.
---@param account sim.Account
---@return sim.Verdict
function verdicts.of_account(account)
  return frozen.verdict({ mark = account.mark, valid = account.valid, policy = account.policy,
    kind = account.kind, findings = account.findings, limit = account.limit,
    headline = account.headline, rows = accounts.rows(account), faults = account.faults,
    ["checks-off"] = account["checks-off"] })
end

--- Returns the record of a judged run.
---@param run sim.Run
---@param decision sim.Decision? the decision under a command's own policy; default: the run's
---   decision
---@return sim.Verdict
function verdicts.of(run, decision)
  return verdicts.of_account(accounts.of(run, decision))
end

--- Returns a record without evidence, such as that of a whole search.
---@param mark sim.Mark
---@param kind string
---@param headline string
---@return sim.Verdict
function verdicts.new(mark, kind, headline)
  return verdicts.of_account(accounts.new(mark, kind, headline))
end

--- Returns a copy of a record, with some details added or replaced.
---@param verdict sim.Verdict
---@param details table any of `seed`, `rows` and `checks-off`
---@return sim.Verdict
function verdicts.with(verdict, details)
  return frozen.verdict(copy_of(verdict,
    { seed = details.seed, rows = details.rows, ["checks-off"] = details["checks-off"] }))
end

--- Returns a copy of a record that can be encoded as JSON or sent to another thread. Its rows have
--- only the public keys, and do not refer to the checker's results.
---@param verdict sim.Verdict
---@return sim.Verdict
function verdicts.plain(verdict)
  return verdicts.with(verdict, { rows = lists.map(verdict.rows, function(row)
    return { label = row.label, text = row.text, severity = row.severity, about = row.about,
      kind = row.kind, log = row.log, brief = row.brief }
  end) })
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

--- Returns the record's hints on how to accept the behaviour if it is intended, such as "To give
--- the nodes longer to recover, raise --recovery."
---@param verdict sim.Verdict
---@return string[]
function verdicts.remedies(verdict)
  return lists.map(verdict.rows or {}, function(row)
    return row.about == "options" and row.text or nil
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
    return row.about == "nodes" and rows.sentence(row) or nil
  end)
end

return verdicts
