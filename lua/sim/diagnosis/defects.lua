--- Finds the defects that a run proves and that Maelstrom overlooks.
---
--- They leave Maelstrom's verdict alone, and give the run the mark "!". With --strict they make it
--- invalid, so `explore` counts them. A mere suspicion is no defect; it stays a warning.
---
--- A workload finds its own with `defects(result, proof)`, see sim.workloads. All evidence is in
--- the stored files, so `check` finds the same.

local extension = require "sim.base.extension"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local losses = require "sim.diagnosis.losses"
local replies = require "sim.diagnosis.replies"
local warnings = require "sim.base.warnings"
local words = require "sim.diagnosis.words"
local workloads = require "sim.workloads"

---@class sim.Defect
---@field kind string the rule that it breaks; the shrinker keeps to it
---@field summary string a few words for the headline
---@field evidence {label: string, text: string, case: table?}[]? unless a warning has it

--- What a workload gets to report its defects.
---@class sim.Proof
---@field run sim.Run
---@field details table the second result of the checker
---@field why_lost fun(lost: table): string? see sim.diagnosis.losses
---@field found sim.Defect[]
local Proof = {}
Proof.__index = Proof

--- Reports a defect. The rows that follow are its evidence.
---@param kind string
---@param summary string
function Proof:defect(kind, summary)
  table.insert(self.found, { kind = kind, summary = format.clean(summary) })
end

--- Adds a row, as on a page of sim.diagnosis.words.
---@param label string
---@param text string
---@param _ string? the severity; evidence of a defect is an error
---@param case table?
function Proof:row(label, text, _, case)
  local defect = self.found[#self.found]
  lists.add(defect, "evidence", { label = label, text = text, case = case })
end

local defects = {}

---@param run sim.Run
---@return boolean
local function had_copies(run)
  return lists.filter(run.faults, function(window)
    return faults.traits(window.fault).copies_messages
  end)[1] ~= nil
end

-- The kinds of warnings that prove a defect. Each returns its summary, or nil if this run does not.
---@type table<string, fun(warning: sim.Warning, run: sim.Run): string?>
local OF_WARNINGS = {
  ["script errors"] = function(warning)
    return ("script error on %s: %s"):format(warning.node, warning.text)
  end,
  ["broken facts"] = function(warning)
    return warning.summary or warning.node .. " breaks a fact"
  end,
  ["malformed replies"] = function(warning)
    return format.count(warning.count, "reply is", "replies are") .. " malformed"
  end,
  ["second replies"] = function(warning, run)
    if not had_copies(run) then -- else a node may have forwarded the request only once
      return format.count(warning.count, "request was", "requests were") .. " answered again"
    end
  end,
  ["unknown requests"] = function(warning)
    return format.count(warning.count, "request has", "requests have")
      .. " a type that the service does not know"
  end,
}

---@param proof sim.Proof
local function find_in_warnings(proof)
  local run = proof.run
  for _, warning in ipairs(run.warnings) do
    local is_problem = lists.filter(run.problems, function(problem)
      return problem.rule == warning.kind
    end)[1]
    local summary = not is_problem and OF_WARNINGS[warning.kind]
      and OF_WARNINGS[warning.kind](warning, run)
    if summary then
      proof:defect(warning.kind, summary)
    end
  end
end

---@param proof sim.Proof
---@param result table
local function find_in_history(proof, result)
  local name, misfit = proof.run.workload, replies.misfit(proof.run)
  if misfit then
    proof:defect("wrong replies", format.count(misfit.count, "reply does not fit its request",
      "replies do not fit their requests"))
  end
  if result.error then -- the checker has failed
    return
  end
  if result["valid?"] == "unknown" and words[name].known then
    local wrong = {}
    words[name].known(result, wrong)
    if wrong[1] then
      proof:defect("workload", table.concat(wrong, ", "))
    end
  end
  local prove = workloads.get(name).defects
  if prove and extension.is_file(name) then -- it may be a copy of ours, with another checker
    local is_done, why = pcall(prove, result, proof)
    if not is_done then
      warnings.add(proof.run.warnings, "workload", name, nil,
        "its function defects failed: " .. tostring(why))
    end
  elseif prove then
    prove(result, proof)
  end
end

--- Finds the defects of a run that has ended.
---@param run sim.Run
---@param result table of the workload's checker
---@param details table the same
---@return sim.Defect[]
function defects.find(run, result, details)
  local proof = setmetatable({ run = run, details = details, found = json.array(),
    why_lost = function(lost) return losses.find(run, lost) end }, Proof)
  find_in_warnings(proof)
  find_in_history(proof, result)
  return proof.found
end

--- The defects of some results in a few words; nil if they have none.
---@param results table see sim.run.results
---@return string?
function defects.summary(results)
  return results.defects and table.concat(
    lists.map(results.defects, function(defect) return defect.summary end), ", ")
end

return defects
