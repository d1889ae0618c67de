--- Runs the operations of --load, see sim.options.load.

local explicit_load = {}

--- Schedules the operations that --load lists.
---@param run sim.Driver a run whose load is about to start
---@return fun() # a function that begins each operation that is due and whose client is free
function explicit_load.start(run)
  local due, end_us = {}, run.opts.time_limit * 1e6
  local function issue()
    local at = 1
    while due[at] and run:time_us() < end_us and #run.history ~= run.opts.operations do
      local worker = run.workers[due[at].worker + 1]
      if worker.busy then
        at = at + 1
      else
        local request = table.remove(due, at)
        run:invoke(worker, request.f, request.value)
      end
    end
  end
  for _, request in ipairs(run.opts.load) do
    if request.time_us == 0 then
      due[#due + 1] = request
    else
      run.world:after(request.time_us / 1e6, function()
        due[#due + 1] = request
        issue()
      end)
    end
  end
  return issue
end

return explicit_load
