--- Runs the load until its time is over, and then until no operation is open.

local generated_load = require "sim.run.load.generated"
local explicit_load = require "sim.run.load.explicit"
local read_back = require "sim.run.load.read_back"

---@param run sim.Driver
---@param nemesis table see sim.nemesis
return function(run, nemesis)
  local world, opts = run.world, run.opts
  local is_over = opts.rate == 0 and not opts.load
  local observe
  run.generate, observe = generated_load.generator(run)
  local issue = opts.load and explicit_load.start(run)
    or generated_load.start(run, function() return is_over end)
  run.observe = not opts.load and observe or nil
  if opts.read_back and not opts.load then
    run.observe, nemesis.on_heal = read_back.start(run, observe)
  end
  run.when_free = function()
    if is_over and run.busy == 0 then
      world:stop()
    else
      issue()
    end
  end
  issue()
  run:wait(opts.time_limit)
  is_over = true
  if run.busy > 0 then
    run:wait(run:longest_operation())
  end
end
