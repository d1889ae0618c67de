--- Guesses whether release 0.5.0 printed a command. In that release, servers started under the
--- run's latency and loss, and every printed command had a seed, a workload and its nodes.
--- --fast-start overrides the guess.

---@param opts sim.Description
---@return boolean
return function(opts)
  local given = opts.given
  return (given.seed and given.workload and (given["node-count"] or given.nodes)) and true or false
end
