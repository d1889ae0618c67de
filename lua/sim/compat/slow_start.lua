--- Guesses whether 0.5.0 printed a command. Its servers started under the run's latency and loss,
--- and each command that it printed has these three options. --fast-start overrides the guess.

---@param opts sim.Description
---@return boolean
return function(opts)
  local given = opts.given
  return (given.seed and given.workload and (given["node-count"] or given.nodes)) and true or false
end
