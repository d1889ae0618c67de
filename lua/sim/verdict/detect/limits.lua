--- Finds an interrupt, and the limits of ours that a run met (see sim.diagnosis.our_limits).

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  if run.interrupted then
    report("interrupted", {})
  end
  for _, warning in ipairs(run.warnings) do
    if warning["our-limit"] then
      report("cannot judge", { node = warning.node, time = warning.time, location = warning.kind,
        evidence = { warning = warning, excuses = warning["our-limit"] } })
    end
  end
end
