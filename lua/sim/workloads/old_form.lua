--- Converts custom workloads from the format of release 94863cd. In that format all operations
--- share one `request` and `result` function, or one `perform`, and the set `idempotent` names the
--- reads.
-- @module sim.workloads.old_form

local rename = require "hearsay.compat.rename"
local workloads = require "sim.workloads"

local old = {}

--- Returns the error for a reply that does not have the expected type or fields.
---@param reply table
---@param expected string
---@return table
function old.malformed(reply, expected)
  return {
    code = 13, name = workloads.MALFORMED, definite = false,
    text = ("answered with type %s; expected %s"):format(tostring(reply.type), expected),
  }
end

--- Converts the list that a read returned into {name, value} pairs, for --converge.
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

--- Wraps a checker so that any malformed reply makes the run invalid, as it did in the old format.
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
