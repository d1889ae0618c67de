--- The default task of a batch (see sim.batch.worker). It reports the verdict and the figures of
--- each run, and a few details such as its command.

local decide = require "sim.verdict.decide"
local keys = require "sim.store.keys"
local policy = require "sim.verdict.policy"
local verdicts = require "sim.show.verdict"

---@type sim.Task
return {
  summarize = function(run)
    local figures = keys.figures(run)
    return {
      valid = decide(run.findings, policy.of(run, "search")).valid,
      verdict = verdicts.plain(verdicts.of(run)), figures = figures,
      workload = run.workload, interrupted = run.interrupted, fingerprint = run.fingerprint,
      operations = #run.history, messages = run.results.net.all["msg-count"], command = run.command,
      longest_bytes = run.counts.longest and run.counts.longest.bytes,
    }
  end,
}
