-- Its checker sorts the history, writes into it, and reads fields that may be missing.
--: $ sh parts/judge.sh workload_annotates.lua --concurrency 1
local schema = require "sim.base.schema"

return {
  operations = { plus = { value = schema.integer, request = function(n) return { value = n } end,
    reply = { total = schema.integer, neighbors = schema.any } } },
  generator = function() return function() return "plus", 1 end end,
  check = function(history, opts)
    table.sort(history, function(a, b) return a.invoke_index > b.invoke_index end)
    for _, op in ipairs(history) do
      op.results = op.results or { op.result.totals or op.result.total }
    end
    local first = table.remove(history)
    print(("found %d %s %s"):format(first.results[1], first.outcom, opts.rate == 20))
    return { ["valid?"] = false, errors = { "on purpose" }, neighbors = 3 }
  end,
}
