--- The task of a batch that only needs the verdict and the figures of each run, as the atlas
--- does.

local finding = require "sim.diagnosis.finding"
local verdicts = require "sim.verdict"

---@type sim.Task
return {
  summarize = function(run)
    return {
      valid = not run.details.figures.defect and finding.verdict(run),
      verdict = verdicts.plain(verdicts.of(run)), figures = run.details.figures,
      workload = run.workload, interrupted = run.interrupted, fingerprint = run.fingerprint,
      operations = #run.history, messages = run.results.net.all["msg-count"], command = run.command,
    }
  end,
}
