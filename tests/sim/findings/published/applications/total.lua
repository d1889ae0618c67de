-- A workload: transfers between accounts keep the total.
local schema = require "sim.base.schema"
local workloads = require "sim.workloads"

local TOTAL = 2000

local function generator(_, random)
  return function()
    if random:upto(3) == 1 then
      return "read"
    end
    return "transfer", { from = random:upto(10), to = 10 + random:upto(10),
      amount = random:upto(5) }
  end
end

local function check(history)
  local errors = {}
  for _, op in ipairs(history) do
    if op.f == "read" and op.outcome == "ok" and op.result ~= TOTAL then
      table.insert(errors, ("the total is %d, not %d"):format(op.result, TOTAL))
    end
  end
  return { ["valid?"] = #errors == 0, errors = errors }
end

return {
  operations = {
    transfer = { value = schema.any, reply = {} },
    read = { reply = { value = schema.integer }, is_read = true },
  },
  generator = generator, final = workloads.once("read"), check = check,
}
