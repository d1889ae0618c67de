--- Guesses whether a command was printed by release 0.5.0, so that it still repeats the same run.
--- That release started servers under the run's latency and loss, and not on a fast network. Its
--- commands always gave a seed, a workload and the nodes. --fast-start overrides the guess.

---@param opts sim.Description
---@return boolean
return function(opts)
  local given = opts.given
  return (given.seed and given.workload and (given["node-count"] or given.nodes)) and true or false
end
