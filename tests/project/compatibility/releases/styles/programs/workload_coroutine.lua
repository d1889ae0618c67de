-- Its generator is a coroutine, it reuses one request, and it counts on a definite failure.
--: $ sh parts/judge.sh workload_coroutine.lua --concurrency 1
local schema = require "sim.base.schema"

local request = {}
return {
  operations = { plus = { value = schema.integer,
    request = function(n)
      request.value = n
      return request
    end,
    reply = { total = schema.integer, neighbors = schema.any } } },
  generator = function()
    return coroutine.wrap(function()
      for n = 11, math.maxinteger do coroutine.yield("plus", n) end
    end)
  end,
  check = function(history)
    for i = 1, 4 do
      local op = history[i]
      print(("found %d %s %s"):format(op.value, op.outcome, op.error and op.error.code))
    end
    return { ["valid?"] = true }
  end,
}
