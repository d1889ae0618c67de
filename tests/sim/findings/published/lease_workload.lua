-- A lease of 5 s must not vanish within 4 s of a renewal.
local schema = require "sim.base.schema"

local function check(history)
  local renewed
  for _, op in ipairs(history) do
    local is_answered = op.f == "renew" and op.outcome == "ok"
    if is_answered and op.result > 0 then
      renewed = op
    elseif is_answered and renewed and op.complete_us - renewed.invoke_us < 4e6 then
      local text = "%s renewed the lease for 5 s at %.3f s, and %s has lost it at %.3f s"
      return { ["valid?"] = false, errors = {
        text:format(renewed.node, renewed.invoke_us / 1e6, op.node, op.complete_us / 1e6) } }
    end
  end
  return { ["valid?"] = true }
end

return {
  operations = { renew = { reply = { ttl = schema.integer } }, put = { reply = {} } },
  timeout = function() return 1 end,
  generator = function(_, random)
    return function() return random:upto(3) == 1 and "put" or "renew" end
  end,
  check = check,
}
