--- Lists the timers and the waiting tasks of scripts at one instant, grouped by source line. When
--- values or replies are missing, the verdict shows this list as a hint, without blaming any entry.

local facts = require "sim.diagnosis.facts"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"

---@class sim.Pending all timers, all handlers or all tasks that wait at one source line
---@field kind "timer"|"handler"|"task"
---@field place string the file and line, such as "mine.lua:8"
---@field is_library boolean
---@field count integer
---@field node string the first node that has such a timer, handler or task
---@field node_count integer
---@field time integer when they were counted, in nanoseconds since the load began
---@field period_us integer? the longest period of the repeating timers
---@field min_period_us integer? the shortest period of the repeating timers
---@field left_us integer? the time until the last of these waits ends; nil if none has a time-out
---@field age_us integer? the age of the youngest handler
---@field requests table<string, integer>? how many of the handlers serve a client, by the type of
---   its request. Only the nodes at which a client has timed out count

local pending = {}

local whole, text = schema.integer, schema.text
pending.schema = schema.list(schema.object(
  { kind = text, place = text, count = whole, node = text, node_count = whole, time = whole },
  { period_us = whole, min_period_us = whole, left_us = whole, requests = schema.map(whole) },
  schema.any))

---@param a sim.Pending
---@param b sim.Pending
---@return boolean
local function comes_first(a, b)
  if a.is_library ~= b.is_library then
    return b.is_library
  elseif a.kind ~= b.kind then
    return a.kind < b.kind
  end
  return #a.place < #b.place or #a.place == #b.place and a.place < b.place
end

-- Returns whether a handler serves a client, at a node that has left a client without a reply. A
-- handler may also reply early and then go on working, which is no mistake.
---@param run sim.Driver
---@param id string
---@param wait table
---@param has_time_out table<string, boolean> remembers the answer for each node
---@return boolean
local function keeps_client_waiting(run, id, wait, has_time_out)
  if not wait.src or lists.contains(run.opts.nodes, wait.src) then
    return false
  elseif has_time_out[id] == nil then
    has_time_out[id] = lists.find(frozen.original(run.history), function(op)
      return op.node == id and op.error and op.error.name == "timeout"
    end) ~= nil
  end
  return has_time_out[id]
end

---@param run sim.Driver
---@return sim.Pending[]? # the waits, with those in the user's files first; nil if nothing waits
function pending.read(run)
  local all, by_line, last_node, has_time_out = {}, {}, {}, {}
  for _, id in ipairs(run.opts.nodes) do
    for _, wait in ipairs((select(3, run.world:timers(id)))) do
      local key = wait.kind .. wait.line .. ":" .. wait.file
      if not by_line[key] then
        by_line[key] = { kind = wait.kind, place = facts.place(wait) or "?", count = 0, node = id,
          node_count = 0, is_library = facts.is_librarys(wait), time = run:time_us() * 1000 }
        table.insert(all, by_line[key])
      end
      local of = by_line[key]
      of.count = of.count + 1
      if last_node[key] ~= id then
        last_node[key], of.node_count = id, of.node_count + 1
      end
      if wait.period_us then
        of.period_us = math.max(of.period_us or 0, wait.period_us)
        of.min_period_us = math.min(of.min_period_us or wait.period_us, wait.period_us)
      end
      of.left_us = wait.left_us and math.max(of.left_us or 0, wait.left_us) or of.left_us
      of.age_us = wait.age_us and math.min(of.age_us or wait.age_us, wait.age_us)
      if keeps_client_waiting(run, id, wait, has_time_out) then
        of.requests = of.requests or {}
        of.requests[wait.type] = (of.requests[wait.type] or 0) + 1
      end
    end
  end
  table.sort(all, comes_first)
  return all[1] and all
end

---@param microseconds integer
---@return string
local function duration(microseconds)
  local seconds = microseconds / 1e6
  return (seconds >= 100 and format.whole(seconds) or ("%.3g"):format(seconds)) .. " s"
end

--- Describes an entry, such as "mine.lua:8: a timer every 200 s, on 5 nodes".
---@param of sim.Pending
---@return string
function pending.describe(of)
  local what = of.count == of.node_count and "a " .. of.kind or format.count(of.count, of.kind)
  local how
  if of.period_us then
    local longest = duration(of.period_us)
    local shortest = of.min_period_us and duration(of.min_period_us) or longest
    how = "every " .. (shortest == longest and longest or shortest .. " to " .. longest)
  elseif of.left_us == 0 then
    how = "waking up just now"
  elseif of.kind == "timer" then
    how = "due within " .. duration(of.left_us or 0)
  elseif of.left_us then
    how = ("waiting up to %s more"):format(duration(of.left_us))
  else
    how = "waiting without a time-out"
  end
  return format.clean(("%s: %s %s, on %s"):format(of.place, what, how,
    of.node_count == 1 and of.node or format.count(of.node_count, "node")))
end

--- Describes the handlers of clients' requests among the waits, with a sentence for each line and
--- type of request.
---@param waits sim.Pending[]
---@return string[]
function pending.describe_requests(waits)
  local sentences = {}
  for _, of in ipairs(waits) do
    for _, request_type in ipairs(sorted.keys(of.requests or {})) do
      local count = of.requests[request_type]
      table.insert(sentences, ("%s of %s still ran at the end, waiting at %s."):format(
        format.count(count, "handler"), format.short(request_type), of.place))
    end
  end
  return sentences
end

return pending
