--- Finds the problems that `check` has read in the logs of a run of Maelstrom.

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  if run.logged_problems and run.logged_problems[1] then
    report("logged problem",
      { evidence = { logged = run.logged_problems, summary = "the logs show a problem" } })
  end
end
