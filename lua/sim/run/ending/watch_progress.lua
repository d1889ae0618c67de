--- Tells whether the nodes of a failing run still get on with their calls to the services.
---
--- A checker may report only its first error, or always the same text, so its result need not
--- change while an outbox is being emptied. Progress is a request unlike all earlier ones, if the
--- service's state or the checker's errors have changed too. Repeats and polls are no progress.

local declared = require "sim.services.declared"
local value = require "sim.base.value"

-- Returns a function that tells whether a service has got a new kind of request since its last
-- call.
---@param service sim.Service
---@return fun(): boolean
local function watch_requests(service)
  local is_known, count = {}, 0
  return function()
    local has_new = false
    for at = count + 1, #service.received do
      local fields = {}
      for key, field in pairs(service.received[at].body) do
        fields[key] = key ~= "msg_id" and field or nil
      end
      local text = value.text(fields)
      has_new, is_known[text] = has_new or not is_known[text], true
    end
    count = #service.received
    return has_new
  end
end

---@param run sim.Driver
---@param errors any the checker's errors now
---@return fun(errors: any): boolean # gets the latest errors, and tells of progress since its last
---   call
return function(run, errors)
  local has_new_request, before = {}, declared.snapshot(run.cluster) or {}
  for name, service in pairs(run.cluster.services or {}) do
    has_new_request[name] = watch_requests(service)
    has_new_request[name]()
  end
  return function(latest)
    local now, has_advanced = declared.snapshot(run.cluster) or {}, false
    for name, has_new in pairs(has_new_request) do
      -- A service without a state has only its requests to show to the checker.
      local has_effect = next(now[name].state) == nil
        or not declared.have_same_state(now[name], before[name])
      has_advanced = has_new() and (has_effect or not value.equal(latest, errors)) or has_advanced
    end
    before, errors = now, latest
    return has_advanced
  end
end
