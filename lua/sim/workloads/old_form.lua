--- Converts workloads that are written in the form of release 94863cd. That form has one `request`
--- and `result`, or one `perform`, for all operations, and the set `idempotent`.
-- @module sim.workloads.old_form

local rename = require "hearsay.compat.rename"
local workloads = require "sim.workloads"

local old = {}

--- The error for a reply that is not of the workload's form.
---@param reply table
---@param expected string
---@return table
function old.malformed(reply, expected)
  return {
    code = 13, name = workloads.MALFORMED, definite = false,
    text = ("answered with type %s; expected %s"):format(tostring(reply.type), expected),
  }
end

--- The `shown` of a read whose result is a list.
---@param op table
---@return any[][]
function old.elements(op)
  return workloads.one_read("value").shown(op)
end

---@param workload table
---@return function perform
local function by_request(workload)
  return function(op, ask, done)
    ask(workload.request(op), function(reply, err)
      if not reply then
        return done(nil, err)
      end
      local result, expected = workload.result(op, reply)
      done(result, result == nil and old.malformed(reply, expected) or nil)
    end)
  end
end

--- In the old form a malformed reply makes the run invalid, whatever the checker says.
---@param check function
---@return function check
local function strictly(check)
  return function(history, ...)
    local result, details = check(history, ...)
    for _, op in ipairs(history) do
      if op.error and op.error.name == workloads.MALFORMED and result["valid?"] ~= false then
        result["valid?"] = false
        result["malformed-reply"] = ("%s: %s: %s"):format(op.node, op.f, op.error.text)
      end
    end
    return result, details
  end
end

--- Returns a workload in today's form. Raises if the old one is incomplete.
---@param workload table
---@return table
function old.convert(workload)
  if type(workload.perform) ~= "function"
    and (type(workload.request) ~= "function" or type(workload.result) ~= "function") then
    error("expected a workload with request and result, or perform: functions", 0)
  end
  local today = rename(workload, { request = false, result = false, perform = false })
  local perform, idempotent = workload.perform or by_request(workload), workload.idempotent or {}
  today.operations = setmetatable({}, { -- the old form does not list its operations
    __index = function(_, f) return { perform = perform, is_read = idempotent[f] } end,
  })
  today.check = type(workload.check) == "function" and strictly(workload.check) or nil
  today.at_random = true
  return today
end

return old
