--- The record of each finding: its code, the marks that it gives a run, and its traits. Its words
--- are in sim.show.account.wordings, and a test checks that both tables have every code. The table
--- of findings in lua/docs/results.md is generated from this file.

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
---| "unstored replica"
---| "script error"
---| "endless start"
---| "slow reply"
---| "late"
---| "late recovery"
---| "stuck"
---| "history"
---| "diverged"
---| "defect"
---| "replicas differ"
---| "deadlock"
---| "inconclusive"
---| "unsettled"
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
---| "traceback"
---| "no handler"
---| "bad field"
---| "endless retries"
---| "hung"
---| "keeps refusing"
---| "ignored"
---| "mostly fails"
---| "rejected requests"
---| "restarted"
---| "unclean shutdown"
---| "crashed child"
---| "degraded"
---| "late start"
---| "unread node"
---| "empty register"
---| "few answers"
---| "over the limits"
---| "logged problem"
---| "defects failed"

--- The class of a finding. A "gap" means that the run has too little evidence for a verdict.
---@alias sim.Class "limit"|"violation"|"crash"|"hang"|"gap"

--- A property that several findings share. Code that needs such a group asks for the trait, with
--- finding.with, so that it also covers the findings that are added later.
---@alias sim.FindingTrait
---| "incident" # every incident of this kind is the finding, so it needs no detector of its own
---| "gives no verdict" # the checker could not judge the history
---| "too short" # the history has too few operations for the checker
---| "wrong result" # clients saw something that a correct program never shows
---| "lacks data" # some node lacks data, which a graph in several parts would explain
---| "difference" # the nodes differ in the end
---| "delay" # values or replies came, but only after a longer wait
---| "stall" # a node makes no progress, which explains the time-outs of its clients
---| "survived exit" # a program exited unexpectedly, and the run continued
---| "failed operations" # the finding depends on operations that did not succeed
---| "measured" # the finding depends on figures, which a simulator limit may distort

---@class (exact) sim.CodeEntry
---@field code sim.Code
---@field class sim.Class
---@field mark sim.Ruling the mark that the finding gives a run under Maelstrom's policy
---@field except table<sim.PolicyName|sim.Amendment, sim.Ruling>? the marks that other policies
---   and amendments give it; see sim.verdict.policy
---@field traits sim.FindingTrait[]?
---@field meaning string the description of the code in the manual

--- The records are in order of precedence: of the findings with the run's mark, the first is its
--- cause.
---@type sim.CodeEntry[]
return {
  { code = "interrupted", class = "limit", mark = "UNKNOWN",
    meaning = "Ctrl-C or a deadline ended the run" },
  { code = "cannot judge", class = "limit", mark = "UNKNOWN",
    meaning = "a simulator limit; it counts only if it explains a failure" },
  { code = "broken fact", class = "violation", mark = "OVERLOOKED",
    except = { hearsay = "INVALID", strict = "INVALID", latency = "DEFECT", lenient = "DEFECT" },
    meaning = "a node broke an invariant that the program states" },
  { code = "endless loop", class = "crash", mark = "INVALID",
    except = { latency = "DEFECT" },
    meaning = "a handler or timer never returned" },
  { code = "exited", class = "crash", mark = "INVALID",
    except = { latency = "DEFECT" },
    meaning = "a node exited by itself. With `restart`, this counts only for a segmentation "
      .. "fault, or for an error exit that no fault explains" },
  { code = "long line", class = "crash", mark = "INVALID",
    except = { latency = "DEFECT" },
    meaning = "a node wrote a line that is too long" },
  { code = "storm", class = "crash", mark = "INVALID",
    except = { latency = "DEFECT" },
    meaning = "a storm of messages ended the run" },
  { code = "standstill", class = "crash", mark = "INVALID",
    except = { latency = "DEFECT" },
    meaning = "nodes kept working, but virtual time did not advance" },
  { code = "no answer", class = "hang", mark = "INVALID",
    except = { latency = "UNKNOWN" },
    meaning = "a node did not answer at its start" },
  { code = "unstored replica", class = "crash", mark = "INVALID", traits = { "incident" },
    except = { latency = "DEFECT" },
    meaning = "with `--strict` and `--disk`, a script gossips a replica that it does not keep, so "
      .. "a real node would not start" },
  { code = "script error", class = "crash", mark = "OVERLOOKED",
    except = { strict = "INVALID", latency = "DEFECT", lenient = "DEFECT" },
    meaning = "a node had an uncaught error; a server's log does not count" },
  { code = "endless start", class = "hang", mark = "OVERLOOKED", traits = { "incident", "stall" },
    except = { hearsay = "INVALID", strict = "INVALID", latency = "UNKNOWN", lenient = "DEFECT" },
    meaning = "a script's `on_init` has not returned a minute after the run" },
  { code = "slow reply", class = "hang", mark = "SAME",
    except = { slowed = "DOUBT", latency = "VALID" },
    meaning = "the run fails only because a client gave up on a reply" },
  { code = "late", class = "hang", mark = "SAME", traits = { "delay" },
    except = { latency = "VALID" },
    meaning = "values arrive, but so late that Maelstrom calls them lost" },
  { code = "late recovery", class = "hang", mark = "SAME", traits = { "delay" },
    except = { search = "DOUBT", deadline = "SAME", latency = "VALID" },
    meaning = "values or answers come late in any other run" },
  { code = "stuck", class = "hang", mark = "INVALID",
    except = { latency = "UNKNOWN" },
    meaning = "a node did not serve within `--recovery`, or nodes fail more requests than "
      .. "without the faults" },
  { code = "history", class = "violation", mark = "INVALID",
    traits = { "wrong result", "lacks data" },
    except = { latency = "DEFECT" },
    meaning = "the checker refutes the history" },
  { code = "defect", class = "violation", mark = "OVERLOOKED", traits = { "wrong result" },
    except = { hearsay = "INVALID", strict = "INVALID", latency = "DEFECT", lenient = "DEFECT" },
    meaning = "the run proves a bug that the checker overlooks" },
  { code = "replicas differ", class = "violation", mark = "OVERLOOKED", traits = { "incident" },
    except = { hearsay = "INVALID", strict = "INVALID", latency = "DEFECT", lenient = "DEFECT" },
    meaning = "quiet nodes differ in an object that the library replicates" },
  { code = "deadlock", class = "hang", mark = "OVERLOOKED", traits = { "stall" },
    except = { lenient = "DOUBT", latency = "VALID" },
    meaning = "without any fault, a request of Maelstrom waits, and no timer can end that" },
  { code = "inconclusive", class = "gap", mark = "INVALID", traits = { "failed operations" },
    except = { hearsay = "UNKNOWN", search = "UNKNOWN" },
    meaning = "the checker found errors that the client may have caused" },
  { code = "availability", class = "hang", mark = "INVALID",
    except = { latency = "VALID" },
    meaning = "fewer operations succeeded than `--availability` asks for" },
  { code = "diverged", class = "violation", mark = "INVALID",
    traits = { "lacks data", "difference" },
    except = { compared = "DOUBT", latency = "DOUBT" },
    meaning = "the nodes differ under `--converge`" },
  { code = "no success", class = "gap", mark = "INVALID", traits = { "failed operations" },
    except = { hearsay = "UNKNOWN", jepsen = "VALID", search = "UNKNOWN" },
    meaning = "no operation of some kind succeeded" },
  { code = "nothing to judge", class = "gap", mark = "INVALID", traits = { "too short" },
    except = { hearsay = "UNKNOWN", short = "VALID", search = "UNKNOWN" },
    meaning = "the checker rejects a history for having too little in it" },
  { code = "checker failed", class = "gap", mark = "UNKNOWN", traits = { "gives no verdict" },
    meaning = "the checker raised an error" },
  { code = "unsettled", class = "gap", mark = "UNKNOWN", traits = { "gives no verdict" },
    meaning = "your checker reports errors, but the run could not wait until they are final" },
  { code = "undecided", class = "gap", mark = "UNKNOWN", traits = { "gives no verdict" },
    meaning = "the checker gave up, or cannot read the values" },
  { code = "too little", class = "gap", mark = "UNKNOWN",
    traits = { "gives no verdict", "too short" },
    except = { short = "VALID" },
    meaning = "the checker needs more operations" },
  { code = "no final read", class = "gap", mark = "DOUBT",
    except = { hearsay = "UNKNOWN", search = "UNKNOWN" },
    meaning = "no final read succeeded" },
  { code = "contradiction", class = "gap", mark = "DOUBT",
    meaning = "your checker says valid, and also reports an error" },
  { code = "misnamed", class = "gap", mark = "DOUBT",
    meaning = "your workload reuses a checker that needs other operations or fields" },
  { code = "census failed", class = "gap", mark = "DOUBT", traits = { "incident" },
    meaning = "the `measure` of your workload's census raised an error" },
  { code = "other program", class = "gap", mark = "DOUBT", traits = { "incident" },
    meaning = "only in a stored run: a parameter ran another program in place of your script" },
  { code = "different graphs", class = "violation", mark = "DOUBT", traits = { "incident" },
    meaning = "two nodes disagree on a link of the script's graph" },
  { code = "graph fails", class = "violation", mark = "DOUBT", traits = { "incident" },
    except = { strict = "INVALID", latency = "DEFECT" },
    meaning = "a script's graph file runs in the simulator, but not on a real node" },
  { code = "different commits", class = "violation", mark = "DOUBT",
    traits = { "difference" },
    meaning = "under `--converge`, a kafka node lacks a committed offset before the final polls" },
  { code = "data race", class = "violation", mark = "DOUBT", traits = { "incident" },
    meaning = "Go's race detector wrote a report to a node's log" },
  { code = "traceback", class = "violation", mark = "DOUBT", traits = { "incident" },
    meaning = "a program that is not a script logged an error, which it may have caught" },
  { code = "no handler", class = "violation", mark = "DOUBT", traits = { "incident" },
    meaning = "a script had no handler for a message of a node" },
  { code = "bad field", class = "violation", mark = "DOUBT", traits = { "incident" },
    meaning = "a message from a node lacked a field that its handler declares" },
  { code = "endless retries", class = "hang", mark = "DOUBT", traits = { "stall" },
    except = { latency = "VALID" },
    meaning = "a node repeats a failing request without a pause" },
  { code = "hung", class = "hang", mark = "DOUBT", traits = { "stall" },
    except = { latency = "VALID" },
    meaning = "a node stopped answering for good, or never answered while others did" },
  { code = "keeps refusing", class = "hang", mark = "DOUBT", traits = { "incident" },
    except = { latency = "VALID" },
    meaning = "after `--recovery`, a kind of generated request gets only error 11" },
  { code = "ignored", class = "hang", mark = "DOUBT",
    meaning = "a node wrote an undeliverable line, so its later output is ignored" },
  { code = "mostly fails", class = "hang", mark = "DOUBT",
    except = { search = "VALID" },
    meaning = "without any fault, most requests failed, or most of one kind, in the whole run "
      .. "or from some time on" },
  { code = "rejected requests", class = "gap", mark = "DOUBT",
    meaning = "a node answered a valid request of our workload with error 12" },
  { code = "restarted", class = "crash", mark = "DOUBT", traits = { "survived exit" },
    meaning = "a server's program exited after a fault, and `restart` started it again" },
  { code = "unclean shutdown", class = "crash", mark = "DOUBT", traits = { "survived exit" },
    meaning = "a server's program aborted after SIGTERM" },
  { code = "crashed child", class = "crash", mark = "DOUBT", traits = { "survived exit" },
    meaning = "a child process of a program died of a signal such as SIGSEGV" },
  { code = "degraded", class = "hang", mark = "DOUBT", traits = { "incident" },
    except = { latency = "VALID" },
    meaning = "after `--recovery`, nodes are slower than in a control run without faults, or "
      .. "are still improving. Or some requests fail, but the control run also fails or "
      .. "gets worse over time" },
  { code = "late start", class = "gap", mark = "DOUBT", traits = { "incident" },
    except = { short = "VALID", search = "VALID", latency = "VALID" },
    meaning = "without any fault, a script's `on_init` outlasted the run, so the node served no "
      .. "client" },
  { code = "unread node", class = "gap", mark = "DOUBT",
    except = { latency = "VALID" },
    meaning = "a node accepted changes, and never answered a read" },
  { code = "empty register", class = "gap", mark = "DOUBT",
    meaning = "your workload uses our checker of registers, and no read shows any acknowledged "
      .. "write" },
  { code = "few answers", class = "gap", mark = "DOUBT",
    except = { search = "VALID" },
    meaning = "under faults, fewer than 10 of 200 or more planned operations were answered" },
  { code = "over the limits", class = "violation", mark = "OVERLOOKED", traits = { "measured" },
    except = { hopeless = "INVALID", ranked = "DOUBT", lenient = "DOUBT" },
    meaning = "the run misses a limit of `--challenge`" },
  { code = "logged problem", class = "crash", mark = "DOUBT",
    meaning = "the logs of a run of Maelstrom show a problem, such as a node's crash" },
  { code = "defects failed", class = "gap", mark = "DOUBT",
    meaning = "your workload's `defects` raised an error" },
}
