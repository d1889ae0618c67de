--- The results of a search: what `explore --json` prints, and `--merge` adds up.

local accounts = require "sim.show.account"
local aggregate = require "sim.verdict.aggregate"
local blind_spots = require "sim.workloads.blind_spots"
local cells = require "sim.verdict.cells"
local checklist = require "sim.show.checklist"
local copy_of = require "sim.base.copy"
local coverage = require "sim.verdict.coverage"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local parts = require "sim.store.parts"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"
local workloads = require "sim.workloads"

---@class sim.Failure
---@field seed integer
---@field verdict string the verdict, as one line of text
---@field account sim.Account the verdict with its evidence; a file has only its verdict record
---@field command string
---@field words string[] the command in words; a file has only the command
---@field style string? the name of the strategy that generated the run
---@field our-limits string[]? the simulator limits that the run hit, see sim.diagnosis.our_limits
---@field provenance sim.Provenance?
---@field parting sim.Parting? the first difference between the run and a second run of its seed
---@field may-not-repeat boolean? the run was in real time, or was not repeated
---@field suspects sim.Suspect[]? the likely causes, as far as they are known without shrinking
---@field shrunk sim.Shrunk? set only for the first failure

---@class sim.StrategyCount
---@field name string
---@field seeds integer
---@field why-off string? why the strategy gets no seeds

--- Counts the seeds that got the mark "!" for the same kind of reason.
---@class sim.Doubts
---@field kind string the `kind` of their verdicts
---@field seeds integer
---@field seed integer the first of these seeds
---@field text string the reason in that first seed
---@field command string
---@field remedy string? names the option that tells Hearsay that this behaviour is intended

---@class sim.Totals
---@field seeds integer
---@field operations integer
---@field messages integer
---@field largest {nodes: integer, operations: integer}? the most nodes and the most operations in
---   any valid run
---@field longest-outage integer? the longest outage in a valid run, in seconds
---@field challenge-seeds integer? how many seeds of the challenge's own test ran after the search
---@field fingerprint string the sum of the fingerprints of all runs, so it does not depend on the
---   number of threads
---@field failures sim.Failure[]
---@field sometimes table<string, integer> for each name given to node.sometimes, the number of
---   seeds in which it happened
---@field cannot-judge string? the first seed that hit a simulator limit, and which limit
---@field doubt string? the first reason for the mark "!"
---@field doubts sim.Doubts[]
---@field checker-error string? an error that the checker raised, with its seed
---@field no-checker boolean? true if the workload has no checker
---@field compared-replicas boolean? true if such a search has compared replicas in some run
---@field reached sim.Reached? what the requests of a generated workload have reached
---@field checklist sim.Cell[]
---@field styles sim.StrategyCount[]
---@field requested string[] the faults that the user has named
---@field survey sim.SurveyGap?
---@field tried sim.Tried
---@field [string] any

local totals = {}

-- A seed with one of these causes may hide a failure, so the search cannot pass.
local OUR_LIMITS = { "cannot judge", "unsettled" }

local COUNTS = { [true] = "valid-count", [false] = "invalid-count", unknown = "unknown-count" }
local SUMS = { "seeds", "valid-count", "invalid-count", "unknown-count", "operations", "messages" }

local integer, text, any = schema.integer, schema.text, schema.any

local function hexadecimal(v, path)
  return text(v, path) or not v:find("^%x+$") and path .. " is not hexadecimal" or nil
end

local PARTING = schema.object({ time = integer, first = text, second = text }, nil, any)

local SHRUNK = schema.object({
  command = text, verdict = text, nodes = integer, faults = integer, operations = integer,
  runs = integer, causes = schema.list(text), ["cause-seeds"] = integer, needs = schema.list(text),
  story = schema.list(schema.object({ time = integer, kind = text, text = text }, nil, any)),
}, { ["failing-seeds"] = integer, ["two-bugs"] = text, ["our-limits"] = schema.list(text),
  parting = PARTING, ["go-on"] = text, ["from-seed"] = integer, ["look-inside"] = text,
  suspects = cells.suspects_schema,
  deployment = schema.object({ old = text, new = text, cause = text }, { culprit = text }, any),
}, any)

-- The schema of a file that --merge reads.
local PART = schema.object({
  seeds = integer, ["valid-count"] = integer, ["invalid-count"] = integer,
  ["unknown-count"] = integer, operations = integer, messages = integer, fingerprint = hexadecimal,
  failures = schema.list(schema.object({ seed = integer, verdict = text, command = text },
    { shrunk = SHRUNK, parting = PARTING, ["our-limits"] = schema.list(text),
      suspects = cells.suspects_schema }, any)),
}, { seed = integer, ["unknown-reason"] = text, sometimes = schema.map(integer),
  ["slow-seeds"] = schema.list(integer), ["cannot-judge"] = text, tried = tried.schema,
  doubt = text, ["checker-error"] = text, checklist = cells.schema, requested = schema.list(text),
  ["longest-outage"] = integer, ["challenge-seeds"] = integer, ["no-checker"] = schema.boolean,
  ["compared-replicas"] = schema.boolean, reached = blind_spots.schema,
  survey = text, largest = schema.object({ nodes = integer, operations = integer }),
  styles = schema.list(schema.object({ name = text, seeds = integer }, { ["why-off"] = text })),
  doubts = schema.list(schema.object({ kind = text, seeds = integer, seed = integer, text = text,
    command = text }, { remedy = text })) }, any)

--- Returns the totals before any seed has run.
---@param situations string[] the names that the script passes to node.sometimes
---@param planned sim.Promises?
---@return sim.Totals
function totals.new(situations, planned)
  ---@type table<string, any>
  local self = { failures = json.array({}), sometimes = {}, fingerprint = ("0"):rep(16),
    tried = tried.new(planned), doubts = json.array(), checklist = json.array(),
    survey = planned and planned.survey,
    styles = lists.append(json.array(), planned and planned.styles or {}),
    requested = lists.append(json.array(), planned and planned.requested or {}) }
  cells.add(self.checklist, planned and planned.cells or {})
  for _, name in ipairs(SUMS) do
    self[name] = 0
  end
  for _, name in ipairs(situations) do
    self.sometimes[name] = 0
  end
  return self
end

---@param sum sim.StrategyCount[]
---@param more sim.StrategyCount[]
local function add_styles(sum, more)
  for _, style in ipairs(more) do
    local same = lists.find(sum, function(other) return other.name == style.name end)
    if same then
      same.seeds = same.seeds + style.seeds
    else
      table.insert(sum, style)
    end
  end
end

---@param sum sim.Doubts[]
---@param more sim.Doubts[]
local function add_doubts(sum, more)
  for _, of in ipairs(more) do
    local same = lists.find(sum, function(other) return other.kind == of.kind end)
    if not same then
      table.insert(sum, of)
    else
      same.seeds = same.seeds + of.seeds
      if of.seed < same.seed then
        same.seed, same.text, same.command = of.seed, of.text, of.command
        same.remedy = of.remedy
      end
    end
  end
  table.sort(sum, function(a, b) return a.seed < b.seed end)
end

-- Adds the totals of a seed, or of another machine.
local function add(self, more)
  for _, name in ipairs(SUMS) do
    self[name] = self[name] + (more[name] or 0)
  end
  self.fingerprint = ("%016x"):format(tonumber(self.fingerprint, 16)
    + tonumber(more.fingerprint or "0", 16))
  for name, count in pairs(more.sometimes or {}) do
    self.sometimes[name] = (self.sometimes[name] or 0) + count
  end
  lists.append(self.failures, more.failures)
  if more["slow-seeds"] then
    self["slow-seeds"] = lists.append(self["slow-seeds"] or json.array({}), more["slow-seeds"])
  end
  self["unknown-reason"] = self["unknown-reason"] or more["unknown-reason"]
  self["cannot-judge"] = self["cannot-judge"] or more["cannot-judge"]
  self["checker-error"] = self["checker-error"] or more["checker-error"]
  self["no-checker"] = self["no-checker"] or more["no-checker"]
  self["compared-replicas"] = self["compared-replicas"] or more["compared-replicas"]
  self.reached = blind_spots.add(self.reached, more.reached)
  if more.largest then
    local own = self.largest or more.largest
    self.largest = { nodes = math.max(own.nodes, more.largest.nodes),
      operations = math.max(own.operations, more.largest.operations) }
  end
  for _, name in ipairs({ "longest-outage", "challenge-seeds" }) do
    self[name] = more[name] and math.max(self[name] or 0, more[name]) or self[name]
  end
  self.doubt = self.doubt or more.doubt
  self.survey = self.survey or more.survey
  self.requested = more.requested or self.requested
  add_doubts(self.doubts, more.doubts or {})
  add_styles(self.styles, more.styles or {})
  cells.add(self.checklist, more.checklist or {})
  self.interrupted = self.interrupted or more.interrupted
end

-- Says why a run is unknown.
---@param verdict sim.Verdict
---@return string
local function why_unknown(verdict)
  if verdict.limit then
    return verdict.limit
  end
  local reason = verdict.headline
  for _, note in ipairs(verdicts.notes(verdict)) do
    reason = reason .. (reason:find("[.?]$") and " " or ". ") .. note
  end
  return reason
end

--- Adds the outcome of a seed.
---@param self sim.Totals
---@param seed integer
---@param outcome sim.Outcome
---@param origin {style: string, item: sim.Item?} the name of the seed's strategy, and its checklist
---   item
---@return sim.Failure? # the failure, if the run is invalid
function totals.add(self, seed, outcome, origin)
  if outcome.is_slow then
    local account = accounts.given_up("too slow", "the run took too long, and was stopped")
    outcome = { verdict = verdicts.of_account(account), is_slow = true, operations = 0,
      messages = 0, command = outcome.command }
  end
  local verdict = outcome.verdict
  local limits = verdicts.limits(verdict)
  tried.add_run(self.tried, verdict, seed, outcome.command, outcome.is_invalid_in_test)
  local failed = verdict.valid == false
    and { seed = seed, verdict = verdicts.line(verdict), [verdicts.KEY] = verdict,
      account = outcome.account, style = origin.style, command = outcome.command,
      words = outcome.words, suspects = outcome.suspects,
      parting = outcome.parting, provenance = outcome.provenance,
      ["may-not-repeat"] = outcome.may_not_repeat, ["our-limits"] = limits[1] and limits } or nil
  local reason = verdict.valid == "unknown"
    and ("in seed %d, %s"):format(seed, why_unknown(verdict)) or nil
  local sometimes = {}
  for name, has_happened in pairs(outcome.sometimes or {}) do
    sometimes[name] = has_happened and 1 or 0
  end
  local item = origin.item
  local cell = item and { role = item.role, column = item.column, runs = { { seed = seed,
    fault = item.window.name, file = item.file, ["is-long"] = item.is_long,
    variation = item.variation,
    mark = cells.mark_of(verdict, outcome.aftermath, item.window.name) } } }
  add(self, { seeds = 1, [COUNTS[verdict.valid]] = 1, operations = outcome.operations,
    messages = outcome.messages, fingerprint = outcome.fingerprint, failures = { failed },
    sometimes = sometimes, ["slow-seeds"] = outcome.is_slow and { seed },
    ["unknown-reason"] = reason, checklist = { cell },
    largest = verdict.valid == true and outcome.nodes
      and { nodes = outcome.nodes, operations = outcome.operations },
    ["longest-outage"] = verdict.valid == true and outcome.outage or nil,
    styles = { { name = origin.style, seeds = 1 } },
    ["no-checker"] = outcome.has_no_checker, reached = outcome.reached,
    ["compared-replicas"] = outcome.has_no_checker and outcome.has_compared_replicas,
    ["checker-error"] = outcome.checker_error
      and ("in seed %d, %s"):format(seed, outcome.checker_error),
    doubts = { outcome.doubt and { kind = verdict.kind, seeds = 1, seed = seed,
      text = outcome.doubt, command = outcome.command, remedy = verdicts.remedies(verdict)[1] } },
    doubt = outcome.doubt and ("in seed %d, %s"):format(seed, outcome.doubt),
    ["cannot-judge"] = lists.contains(OUR_LIMITS, verdict.kind) and reason or nil })
  return failed
end

--- Adds the result of the challenge's own test, which runs after a search with --challenge.
---@param self sim.Totals
---@param graded sim.Grade? nil if no run finished in time
---@return sim.Failure? # the failure, if that test failed
function totals.add_grade(self, graded)
  if not (graded and graded.shown) then
    self.doubt = self.doubt or "time ran out before the challenge's own test finished"
    return nil
  end
  local verdict, shown, doubt = graded.verdict, assert(graded.shown), graded.doubts[1]
  self["challenge-seeds"] = #graded.attempts
  if graded.task.limits == false then
    table.insert(self.tried["checks-off"], { name = "the limits of " .. graded.task.name,
      why = "your options change its conditions" })
  end
  if shown.passes == false then
    local account = shown.account
    verdict = verdicts.plain(verdicts.of_account(account))
    table.insert(self.failures, { seed = shown.seed, style = "challenge", command = shown.command,
      words = shown.words, account = account, verdict = verdicts.line(verdict),
      [verdicts.KEY] = verdict })
    return self.failures[#self.failures]
  elseif verdict.mark ~= "VALID" then
    local words = "in the challenge's own test, " .. verdict.headline
    self.doubt = self.doubt or words
    table.insert(self.doubts, { kind = "challenge", seeds = 1, seed = shown.seed, text = words,
      command = (doubt or shown).command })
  end
  return nil
end

--- Returns the totals as --json prints them, without the fields that only a screen needs.
---@param self sim.Totals
---@return table
function totals.for_file(self)
  return copy_of(self, { failures = lists.map(self.failures, function(failed)
    return copy_of(failed, { account = false, words = false,
      shrunk = failed.shrunk and copy_of(failed.shrunk, { account = false }) })
  end) })
end

-- Restores the fields of a failure that totals.for_file has left out, as far as its file allows.
---@param failed sim.Failure
local function restore(failed)
  local program, arguments = failed.command:match("^(.-) test (.*)$")
  failed.words = { program or failed.command, "test", arguments }
  for _, result in ipairs({ failed, failed.shrunk }) do
    result.account = accounts.of_record(result[verdicts.KEY])
  end
end

--- Adds up the result files of a search that was split over several machines. Raises a failure if
--- they are not parts of the same search.
---@param line sim.CommandLine
---@return sim.Totals
function totals.merge(line)
  local self, list = totals.new({}), parts.read(line, "explore", PART)
  parts.join(self, list)
  for _, part in ipairs(list) do
    add(self, part.data)
    tried.add(self.tried, part.data.tried)
  end
  table.sort(self.failures, function(a, b) return a.seed < b.seed end)
  for i = 2, #self.failures do
    self.failures[i].shrunk = nil
  end
  for _, failed in ipairs(self.failures) do
    restore(failed)
  end
  return self
end

--- A thorough search has this many seeds. If time runs out earlier, the screen says how long that
--- many would take.
totals.THOROUGH = 300

-- Returns the words that limit a pass, if the workload has no checker.
---@param self sim.Totals
---@return string
local function scope_of(self)
  return self["no-checker"] and "; " .. workloads.only_checked(self["compared-replicas"]) or ""
end

--- Whether a failure can be shrunk. The shrinker needs runs that repeat exactly.
---@param failed sim.Failure
---@return boolean
function totals.can_shrink(failed)
  return not failed.parting and not failed["may-not-repeat"]
end

--- Says why no run could be judged; nil if at least one was judged.
---@param self sim.Totals
---@return string?
function totals.why_unjudged(self)
  if self["valid-count"] + self["invalid-count"] == 0 then
    return self["unknown-reason"] or self.seeds == 0 and "none finished in time"
      or "every verdict is unknown"
  end
  return self.operations == 0 and not self.failures[1] and "they had no operations" or nil
end

--- Returns how complete the search is: which required runs it has made, and which of the faults
--- that the user named have had an effect.
---@param self sim.Totals
---@return sim.Coverage
function totals.coverage(self)
  local suspects, faultless = {}, {}
  for _, failed in ipairs(self.failures) do
    if failed.shrunk and failed.shrunk.faults == 0 then
      table.insert(faultless, failed.seed)
    end
    for _, of in ipairs((failed.shrunk or failed).suspects or {}) do
      table.insert(suspects, { fault = of.fault, role = of.role, column = of.column,
        ["is-long"] = of["is-long"], seed = failed.seed })
    end
  end
  return coverage.of({ cells = self.checklist, requested = self.requested,
    effects = self.tried.faults, suspects = suspects, faultless = faultless, survey = self.survey })
end

---@type table<sim.SurveyGap, string>
local CALIBRATION_GAPS = {
  failed = "the first run without faults failed; search with fewer options to see it",
  unfinished = "time ran out before the calibration runs had shown which faults apply",
}

-- Describes what a search was required to try, but did not.
---@param covered sim.Coverage
---@param seeds string? such as "10 seeds"; if given, the result is a sentence for a terminal
---@return string
local function describe_gaps(covered, seeds)
  local reasons = lists.append({ CALIBRATION_GAPS[covered.survey] },
    { checklist.open(covered.cells, seeds) })
  if covered.idle[1] then
    table.insert(reasons, format.clean(format.join(covered.idle, " and ")) .. " had no effect")
  end
  return table.concat(reasons, "; ")
end

--- The verdict of the whole search.
---@param self sim.Totals
---@return sim.Verdict
function totals.verdict(self)
  local covered = totals.coverage(self)
  local mark, code = aggregate.decide({ passed = self["valid-count"],
    failed = math.max(self["invalid-count"], #self.failures), unknown = self["unknown-count"],
    is_interrupted = self.interrupted, is_limited = self["cannot-judge"] ~= nil,
    is_empty = self.operations == 0, has_doubt = self.doubt ~= nil,
    has_checker_failed = self["checker-error"] ~= nil, is_incomplete = not covered.is_complete })
  local seeds, unjudged = format.count(self.seeds, "seed"), totals.why_unjudged(self)
  local headlines = {
    failure = self["invalid-count"] == 0 and "the challenge's own test failed"
      or ("%s of %s failed"):format(format.whole(self["invalid-count"]), seeds),
    interrupted = "interrupted",
    ["cannot judge"] = unjudged or self["cannot-judge"],
    ["too little"] = unjudged or ("no failure, but %s of %s could not be judged"):format(
      format.whole(self["unknown-count"]), seeds),
    doubt = ("no failure in %s, but %s"):format(seeds, format.clean(self.doubt or "")),
    incomplete = ("no failure in %s, but %s"):format(seeds, describe_gaps(covered)),
    ["checker failed"] = format.clean(self["checker-error"] or ""),
    valid = "no failure in " .. seeds .. (self.largest and (", with up to %s and %s"):format(
      format.count(self.largest.nodes, "node"), format.count(self.largest.operations, "operation"))
      or "") .. scope_of(self),
  }
  return verdicts.new(mark, code, headlines[code])
end

--- Returns the headline of a search for a terminal, whose header already shows its size.
---@param self sim.Totals
---@param verdict sim.Verdict
---@return string
function totals.short_headline(self, verdict)
  local seeds = format.count(self.seeds, "seed")
  if verdict.kind == "incomplete" then
    return "no failure, but " .. describe_gaps(totals.coverage(self), seeds)
  end
  return verdict.kind == "valid" and "no failure in " .. seeds .. scope_of(self) or verdict.headline
end

--- Returns the names given to node.sometimes whose condition held in no seed.
---@param self sim.Totals
---@return string[]
function totals.unreached(self)
  return lists.filter(sorted.keys(self.sometimes), function(name)
    return self.sometimes[name] == 0
  end)
end

return totals
