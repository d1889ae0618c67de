-- The workload of tickets.lua. Its checker names the operations that got the same ticket.
local schema = require "sim.base.schema"

return {
  operations = {
    take = { value = schema.object({ who = schema.text }), reply = { ticket = schema.integer } },
  },
  generator = function() return function() return "take", { who = "<i>me</i>" } end end,
  check = function(history)
    local holders = {}
    for _, op in ipairs(history) do
      if op.outcome == "ok" and holders[op.result] then
        local text = ("ticket %d was given twice"):format(op.result)
        return { ["valid?"] = false, errors = { text }, witness = { holders[op.result], op } }
      elseif op.outcome == "ok" then
        holders[op.result] = op
      end
    end
    return { ["valid?"] = true }
  end,
}
