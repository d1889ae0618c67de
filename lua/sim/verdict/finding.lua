--- A finding is one thing that a run shows, such as lost values or a crashed node. It has a code,
--- which sim.verdict.policy maps to a verdict.

local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

---@alias sim.Code
---| "interrupted"
---| "cannot judge"
---| "broken fact"
---| "endless loop"
---| "exited"
---| "long line"
---| "storm"
---| "standstill"
---| "no answer"
---| "script error"
---| "slow reply"
---| "late"
---| "late recovery"
---| "stuck"
---| "history"
---| "diverged"
---| "defect"
---| "inconclusive"
---| "availability"
---| "no success"
---| "nothing to judge"
---| "checker failed"
---| "undecided"
---| "too little"
---| "no final read"
---| "misnamed"
---| "census failed"
---| "contradiction"
---| "other program"
---| "different graphs"
---| "graph fails"
---| "different commits"
---| "data race"
---| "no handler"
---| "bad field"
---| "endless retries"
---| "hung"
---| "ignored"
---| "mostly fails"
---| "restarted"
---| "unclean shutdown"
---| "crashed child"
---| "degraded"
---| "unread node"
---| "empty register"
---| "few answers"
---| "over the limits"
---| "defects failed"

--- The findings that a simulator limit may have caused. "node": the crashes and hangs of the node
--- that hit the limit. "run": the crashes and hangs of any node. "all": every finding, since the
--- limit may have changed what the nodes read.
---@alias sim.Excuses "nothing"|"node"|"run"|"all"

--- The class of a finding. A "gap" means that the run has too little evidence for a verdict.
---@alias sim.Class "limit"|"violation"|"crash"|"hang"|"gap"

--- The evidence for a finding. Each code uses only a few of these fields.
---@class (exact) sim.Evidence
---@field summary string? a few words for the headline
---@field problem sim.Problem?
---@field incident sim.Incident?
---@field exit sim.Exit?
---@field group string? the kind of warning that lists `exit`: "restarts", "exits" or "crashes"
---@field defect sim.Defect?
---@field result table? the result of a checker
---@field symptoms string[]? the kinds of errors in the checker's result
---@field effects sim.Finding[]? the findings that this finding explains, because they disappear if
---   the run gets more time
---@field missed table[]? the limits of the challenge that the run missed
---@field silences sim.Silence[]?
---@field excuses sim.Excuses? the findings that a simulator limit may have caused
---@field first sim.Operation? the first operation that failed
---@field failed integer? the number of failed operations
---@field total integer? the number of operations that were considered
---@field is_decline boolean? true if operations mostly succeeded before `first`; `failed` and
---   `total` then count from `first` on

---@class (exact) sim.Detected the fields of a finding that a detector supplies
---@field class sim.Class? a class that overrides the usual class of the code
---@field node string?
---@field time integer? when it happened, in nanoseconds since the load began
---@field location string? a source line, rule or operation that distinguishes findings with the
---   same code
---@field evidence sim.Evidence?

---@class (exact) sim.Finding: sim.Detected
---@field code sim.Code
---@field class sim.Class
---@field evidence sim.Evidence

---@class (exact) sim.CodeEntry
---@field code sim.Code
---@field class sim.Class
---@field meaning string the description of the code in the manual

---@class sim.FindingModule
---@field CODES sim.CodeEntry[] all codes, in order of precedence
local finding = {}

---@param code sim.Code
---@param class sim.Class
---@param meaning string
---@return sim.CodeEntry
local function entry(code, class, meaning)
  return { code = code, class = class, meaning = meaning }
end

finding.CODES = {
  entry("interrupted", "limit", "Ctrl-C or a deadline ended the run"),
  entry("cannot judge", "limit", "a simulator limit; it counts only if it explains a failure"),
  entry("broken fact", "violation", "a node broke an invariant that the program states"),
  entry("endless loop", "crash", "a handler or timer never returned"),
  entry("exited", "crash", "a node exited by itself. With `restart`, this counts only for a "
    .. "segmentation fault, or for an error exit that no fault explains"),
  entry("long line", "crash", "a node wrote a line that is too long"),
  entry("storm", "crash", "a storm of messages ended the run"),
  entry("standstill", "crash", "nodes kept working, but virtual time did not advance"),
  entry("no answer", "hang", "a node did not answer at its start"),
  entry("script error", "crash", "a node logged an uncaught error; a server's log does not count"),
  entry("slow reply", "hang", "the run fails only because a client gave up on a reply"),
  entry("late", "hang", "values arrive, but so late that Maelstrom calls them lost"),
  entry("late recovery", "hang", "values or answers come late in any other run"),
  entry("stuck", "hang", "a node did not serve within `--recovery`, or nodes fail more requests "
    .. "than without the faults"),
  entry("history", "violation", "the checker refutes the history"),
  entry("defect", "violation", "the run proves a bug that the checker overlooks"),
  entry("inconclusive", "gap", "the checker found errors that the client may have caused"),
  entry("availability", "hang", "fewer operations succeeded than `--availability` asks for"),
  entry("diverged", "violation", "the nodes differ under `--converge`"),
  entry("no success", "gap", "no operation of some kind succeeded"),
  entry("nothing to judge", "gap", "the checker rejects a history for having too little in it"),
  entry("checker failed", "gap", "the checker raised an error"),
  entry("undecided", "gap", "the checker gave up, or cannot read the values"),
  entry("too little", "gap", "the checker needs more operations"),
  entry("no final read", "gap", "no final read succeeded"),
  entry("contradiction", "gap", "your checker says valid, and also reports an error"),
  entry("misnamed", "gap", "your workload reuses a checker that needs other operations or fields"),
  entry("census failed", "gap", "the `measure` of your workload's census raised an error"),
  entry("other program", "gap", "an old parameter ran another program in place of your script"),
  entry("different graphs", "violation", "two nodes disagree on a link of the script's graph"),
  entry("graph fails", "violation", "a script's graph file runs in the simulator, but not on a "
    .. "real node"),
  entry("different commits", "violation", "under `--converge`, a kafka node lacks a committed "
    .. "offset before the final polls"),
  entry("data race", "violation", "Go's race detector wrote a report to a node's log"),
  entry("no handler", "violation", "a script had no handler for a message of a node"),
  entry("bad field", "violation", "a message from a node lacked a field that its handler declares"),
  entry("endless retries", "hang", "a node repeats a failing request without a pause"),
  entry("hung", "hang", "a node answered at first, and then never again"),
  entry("ignored", "hang", "a node wrote an undeliverable line, so its later output is ignored"),
  entry("mostly fails", "hang", "without any fault, most requests failed, or most of one kind, in "
    .. "the whole run or from some time on"),
  entry("restarted", "crash",
    "a server's program exited after a fault, and `restart` started it again"),
  entry("unclean shutdown", "crash", "a server's program aborted after SIGTERM"),
  entry("crashed child", "crash", "a child process of a program died of a signal such as SIGSEGV"),
  entry("degraded", "hang", "after `--recovery`, nodes are slower than in a control run without "
    .. "faults, or are still improving. Or some requests fail, but the control run also fails or "
    .. "gets worse over time"),
  entry("unread node", "gap", "a node accepted changes, and never answered a read"),
  entry("empty register", "gap", "your workload uses our checker of registers, and no read shows "
    .. "any acknowledged write"),
  entry("few answers", "gap", "under faults, fewer than 10 of 200 or more planned operations were "
    .. "answered"),
  entry("over the limits", "violation", "the run misses a limit of `--challenge`, so it does not "
    .. "pass that challenge"),
  entry("defects failed", "gap", "your workload's `defects` raised an error; a warning quotes it"),
}

---@type table<string, sim.Class>
local CLASSES = {}
for _, of in ipairs(finding.CODES) do
  CLASSES[of.code] = of.class
end

---@param name string?
---@return boolean
function finding.is_code(name)
  return CLASSES[name] ~= nil
end

---@param code sim.Code
---@param seen sim.Detected
---@return sim.Finding
function finding.new(code, seen)
  local class = assert(CLASSES[code], "not the code of a finding")
  return { code = code, class = seen.class or class, node = seen.node, time = seen.time,
    location = seen.location, evidence = seen.evidence or {} }
end

--- Returns the findings that have one of the given codes, in the order of those codes.
---@param findings sim.Finding[]
---@param ... sim.Code
---@return sim.Finding[]
function finding.all(findings, ...)
  local chosen = {}
  for _, code in ipairs({ ... }) do
    for _, found in ipairs(findings) do
      if found.code == code then
        table.insert(chosen, found)
      end
    end
  end
  return chosen
end

--- Returns a finding with one of the given codes, or nil. An earlier code is preferred to a later
--- one.
---@param findings sim.Finding[]
---@param ... sim.Code
---@return sim.Finding?
function finding.first(findings, ...)
  return finding.all(findings, ...)[1]
end

--- Returns findings in order of precedence.
---@param findings sim.Finding[]
---@return sim.Finding[]
function finding.sorted(findings)
  local codes = lists.map(finding.CODES, function(of) return of.code end)
  return finding.all(findings, table.unpack(codes))
end

--- Returns the finding that ended the run, such as a crash or a stuck node.
---@param findings sim.Finding[]
---@return sim.Finding?
function finding.fatal(findings)
  return lists.find(findings, function(found) return found.evidence.problem end)
end

--- Returns the visible symptom of a finding. For a finding that explains others, such as "late",
--- that is the first finding that it explains. Any other finding is its own symptom.
---@param found sim.Finding?
---@return sim.Finding?
function finding.symptom(found)
  return found and found.evidence.effects and found.evidence.effects[1] or found
end

--- Returns the `kind` of the warning that reports a finding, such as "script errors"; nil if no
--- warning reports it.
---@param found sim.Finding
---@return string?
function finding.warning_kind(found)
  return found.evidence.incident and incidents.label(found.evidence.incident)
    or found.evidence.group
end

--- Returns the findings that no other finding explains.
---@param findings sim.Finding[]
---@return sim.Finding[]
function finding.unexplained(findings)
  local effects = {}
  for _, found in ipairs(findings) do
    lists.append(effects, found.evidence.effects or {})
  end
  return lists.filter(findings, function(found) return not lists.contains(effects, found) end)
end

--- Returns whether a finding shows that the history breaks the workload's guarantee, whether or not
--- the checker itself has noticed that.
---@param found sim.Finding
---@return boolean
function finding.refutes_history(found)
  return found.code == "history"
    or found.code == "defect" and (found.location == "workload" or found.location == "refused adds")
end

--- Returns whether two findings may show the same bug. A location or a list of symptoms is compared
--- only if both findings have it.
---@param a sim.Finding
---@param b sim.Finding
---@return boolean
function finding.are_alike(a, b)
  if finding.refutes_history(a) and finding.refutes_history(b) then
    local of_a, of_b = a.evidence.symptoms or {}, b.evidence.symptoms or {}
    return not (of_a[1] and of_b[1])
      or lists.find(of_b, function(name) return lists.contains(of_a, name) end) ~= nil
  end
  return a.code == b.code and (a.location == b.location or not (a.location and b.location))
end

--- Returns the outline of a finding: the fields that `are_alike` compares, in a form that JSON can
--- hold.
---@param found sim.Finding
---@return table
function finding.outline(found)
  return { code = found.code, location = found.location,
    evidence = { symptoms = found.evidence.symptoms } }
end

return finding
