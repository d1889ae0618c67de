--- Finds the handlers of scripts that never reply. A handler is named only if it returned nothing
--- for every request of its type, nothing else answered such a request, and a client or a call of
--- node.rpc waited for the answer. That is never a finding, so it changes no mark.

local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local undisturbed = require "sim.diagnosis.undisturbed"
local workloads = require "sim.workloads"

---@class (exact) sim.Unanswered a type of request that never got a reply
---@field type string
---@field place string the file and line of its handler, such as "mine.lua:7"
---@field count integer how many requests arrived
---@field timed_out integer how many calls of node.rpc gave up on them

local unanswered = {}

unanswered.schema = schema.list(schema.object({ type = schema.text, place = schema.text,
  count = schema.integer, timed_out = schema.integer }))

-- Returns whether a client got a faulty reply to a request of a type. The verdict then quotes that
-- reply, which says more; see sim.diagnosis.replies.
---@param run sim.Driver
---@param request_type string
---@return boolean
local function has_faulty_reply(run, request_type)
  return lists.find(frozen.original(run.history), function(op)
    local cause = op.error and op.error.cause
    return cause and cause.kind == "reply" and workloads.message(run.workload, op.f) == request_type
  end) ~= nil
end

---@param run sim.Driver a run whose world has not been closed yet
---@return sim.Unanswered[]? # nil if there is no such handler
function unanswered.read(run)
  local found = lists.map(run.world:unanswered(), function(of)
    local is_named = of.place ~= "" and of.empty_returns == of.requests
      and of.from_clients + of.timed_out > 0 and not has_faulty_reply(run, of.type)
    return is_named and { type = of.type, place = format.clean(of.place), count = of.requests,
      timed_out = of.timed_out } or nil
  end)
  -- only the replies of scripts are recorded, and another program may have answered
  local has_programs = found[1] and lists.find(run.opts.nodes, function(id)
    return not run.layout:engine_of(id).is_script
  end)
  return found[1] and not has_programs and found or nil
end

--- Returns whether some client sent a request of this type while no fault was in effect. Otherwise
--- the handler may have passed each request to a peer, whose answer a fault prevented.
---@param run sim.Run
---@param of sim.Unanswered
---@return boolean
function unanswered.is_without_faults(run, of)
  return lists.find(frozen.original(run.history), function(op)
    return workloads.message(run.workload, op.f) == of.type
      and undisturbed(run, op.invoke_us, op.invoke_us)
  end) ~= nil
end

---@param of sim.Unanswered
---@return string
function unanswered.describe(of)
  local name, is_single = format.short(of.type), of.count == 1
  local arrived = is_single and ("1 %s request arrived, and got no reply"):format(name)
    or ("%s %s requests arrived, and none got a reply"):format(format.whole(of.count), name)
  return ("%s%s. The handler at %s returned nothing%s."):format(arrived,
    of.timed_out > 0 and (", so %s timed out"):format(format.count(of.timed_out, "RPC")) or "",
    of.place, is_single and "" or " each time")
end

return unanswered
