--- Records the lost updates of lin-kv and seq-kv: a node reads a key, another node changes it, and
--- the first node then writes it without a cas. Some programs do that on purpose, so it never
--- changes a verdict. It counts as a cause only if the checker misses the data that it dropped, or
--- if both nodes then gave out the same offset or id.

local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

---@class (exact) sim.KeyAccess a read or a change of a key, as a service has handled it
---@field node string
---@field time_us integer by the world's clock
---@field order integer its place among the recorded accesses
---@field value any the value that a read returned; nil if the key did not exist
---@field text string? the value that a change stored, as JSON
---@field read sim.KeyAccess? the read by the same node that came before a change

---@class (exact) sim.OverwriteStep
---@field node string
---@field time_us integer by the world's clock
---@field verb "reads"|"writes"
---@field value string a short form of the value

---@class (exact) sim.Overwrites
---@field count integer the writes, in all keys, that replaced a value which their node had not read
---@field service string the service of the example
---@field key string its key, as JSON
---@field steps sim.OverwriteStep[] its two reads and two writes, in the order of the service
---@field is_cause boolean? true if the checker misses the data that the key has lost, or if
---   `shared` is set
---@field shared sim.SharedResult? set if both nodes gave their clients the same offset or id
---@field is_in_background boolean? true if the checker objects, and a node made one of the two
---   writes while it handled no operation
---@field is_tied boolean? true if one of the nodes wrote while it was handling an operation that
---   the failure concerns, or if the failure names what the key has lost

---@class (exact) sim.SharedResult
---@field time_us integer when the later client got the result, since the load began
---@field result string a short form of the offset or id

---@class (exact) sim.WatchedKey a key of a service that some node has read
---@field service string
---@field name string the key, as JSON
---@field reads table<string, sim.KeyAccess> each node's last read, unless it has written since
---@field change sim.KeyAccess? the last change
---@field lost_sum integer the increments of an integer that its writers had not read
---@field steps sim.OverwriteStep[]? the first example of a lost update
---@field dropped any[]? the elements of a list that this example has removed
---@field dropped_names string[]? the names of the fields that it has removed from an object

---@class (exact) sim.OverwriteRecord
---@field count integer see sim.Overwrites
---@field keys sim.WatchedKey[] the keys that have an example, in the order of those examples

---@alias sim.WatchAccess fun(service: string, node: string, request: table, reply: table)

local overwrites = {}

local WIDTH = 40 -- the columns that a key or a value may take

-- The replicas of lww-kv never meet, so a write there need not replace the previous write.
local HAS_ONE_COPY = { ["lin-kv"] = true, ["seq-kv"] = true }

-- The workloads in which each update builds on the previous value. The clients of a register
-- replace values that they have not read, so a node may well do the same for them.
local ACCUMULATING = { "g-counter", "pn-counter", "kafka", "g-set", "broadcast", "unique-ids",
  "txn-list-append" }

-- The operation of a workload whose result must differ each time, within its key if it has a key.
local HANDS_OUT = { kafka = "send", ["unique-ids"] = "generate" }

local EXAMINED = 32 -- the number of keys whose examples are compared with the history

overwrites.schema = schema.object({ count = schema.integer, service = schema.text,
  key = schema.text, steps = schema.list(schema.object({ node = schema.text,
    time_us = schema.integer, verb = schema.text, value = schema.text })) },
  { is_cause = schema.boolean, is_tied = schema.boolean, is_in_background = schema.boolean,
    shared = schema.object({ time_us = schema.integer, result = schema.text }) })

-- Returns the position of the last comma in the beginning that all texts share, or nil.
---@param texts string[]
---@return integer?
local function last_shared_comma(texts)
  local last, at = nil, texts[1]:find(",", 1, true)
  while at do
    local start = texts[1]:sub(last or 1, at)
    if lists.find(texts, function(text) return text:sub(last or 1, at) ~= start end) then
      break
    end
    last, at = at, texts[1]:find(",", at + 1, true)
  end
  return last
end

---@param access sim.KeyAccess
---@return string? # nil for a read of a key that did not exist
local function text_of(access)
  return access.text or access.value ~= nil and value.text(access.value) or nil
end

-- Long values, such as logs, often differ only at their ends, so their shared beginning is cut.
---@param accesses sim.KeyAccess[]
---@return sim.OverwriteStep[]
local function steps_of(accesses)
  table.sort(accesses, function(a, b) return a.order < b.order end)
  local texts = lists.map(accesses, text_of)
  local comma = lists.find(texts, function(text) return #text > WIDTH end)
    and last_shared_comma(texts)
  return lists.map(accesses, function(access)
    local text = text_of(access)
    text = text and comma and ".." .. text:sub(comma) or text or "nothing"
    return { node = access.node, time_us = access.time_us,
      verb = access.text and "writes" or "reads", value = format.cut(format.clean(text), WIDTH) }
  end)
end

-- Returns the elements of the list `before` that the list `after` lacks. Both are JSON texts.
---@param before string
---@param after string
---@return any[]
local function dropped_elements(before, after)
  local old, new, is_kept = value.decode(before), value.decode(after), {}
  if not (json.is_array(old) and json.is_array(new)) then
    return {}
  end
  for _, element in ipairs(new) do
    is_kept[value.key(element)] = true
  end
  return lists.filter(old, function(element) return not is_kept[value.key(element)] end)
end

-- Returns the names of the fields that the object `before` has, and the object `after` lacks.
---@param before string
---@param after string
---@return string[]
local function dropped_names(before, after)
  local old, new = value.decode(before), value.decode(after)
  if type(old) ~= "table" or type(new) ~= "table" or json.is_array(old) then
    return {}
  end
  return lists.filter(sorted.keys(old), function(name) return new[name] == nil end)
end

---@param text string? a value as JSON; nil for a key that does not exist, which counts as 0
---@return integer?
local function integer_of(text)
  return math.tointeger(tonumber(text or "0"))
end

-- Counts a write if it replaces another node's value unseen. It becomes the key's example only if
-- its read came before that value, since otherwise a stale read is to blame.
---@param record sim.OverwriteRecord
---@param key sim.WatchedKey
---@param write sim.KeyAccess
local function judge(record, key, write)
  local read, replaced = write.read, key.change
  if not (read and replaced) or text_of(read) == replaced.text then
    return
  end
  local seen, newest = integer_of(text_of(read)), integer_of(replaced.text)
  key.lost_sum = key.lost_sum + (seen and newest and newest - seen or 0)
  if replaced.node == write.node then
    return
  end
  record.count = record.count + 1
  if not key.steps and replaced.read and read.order < replaced.order then
    key.steps = steps_of({ replaced.read, read, replaced, write })
    key.dropped = dropped_elements(replaced.text, write.text)
    key.dropped_names = dropped_names(replaced.text, write.text)
    table.insert(record.keys, key)
  end
end

--- Returns a callback for each request that a store has answered, and the record that it fills.
---@param now_us fun(): integer
---@return sim.WatchAccess
---@return sim.OverwriteRecord
function overwrites.recorder(now_us)
  local record, order = { count = 0, keys = {} }, 0
  local stores = {} ---@type table<string, table<string, sim.WatchedKey>>
  for service in pairs(HAS_ONE_COPY) do
    stores[service] = {}
  end
  return function(service, node, request, reply)
    local keys = stores[service]
    local key = keys and keys[request.key]
    order = order + 1
    if keys and request.type == "read" then
      key = key or { service = service, name = request.key, reads = {}, lost_sum = 0 }
      keys[request.key] = key
      key.reads[node] = { node = node, time_us = now_us(), order = order, value = reply.value }
    elseif key and reply.type ~= "error" then
      local change = { node = node, time_us = now_us(), order = order, text = request.cell.text,
        read = key.reads[node] }
      if request.type == "write" then
        judge(record, key, change)
      end
      key.reads[node] = nil
      if not (key.change and key.change.text == change.text) then
        key.change = change
      end
    end
  end, record
end

-- Returns the key's last value if a wrong final read of a counter shows that value, or else nil.
---@param key sim.WatchedKey
---@param result table the checker's result
---@return integer?
local function wrongly_read(key, result)
  local last = integer_of(key.change.text)
  return last and result.acceptable
    and lists.find(result.errors, function(wrong) return wrong.value == last end) and last or nil
end

-- Returns whether a wrong final read of a counter shows the key's last value, and would be right
-- with the increments that the key has lost.
---@param key sim.WatchedKey
---@param result table the checker's result
---@return boolean
local function explains_sum(key, result)
  local last = wrongly_read(key, result)
  if not last then
    return false
  end
  local sum = last + key.lost_sum
  return lists.find(result.acceptable, function(range)
    return range[1] <= sum and sum <= range[2]
  end) ~= nil
end

-- Returns the values that the checker of a set or of a log misses, as a set of their `value.key`.
---@param result table the checker's result
---@return table<any, true>
local function missing_values(result)
  local is_missing = {}
  for _, values in pairs(result.unseen and result.unseen.messages or { result.lost }) do
    for _, missing in ipairs(values) do
      is_missing[value.key(missing)] = true
    end
  end
  return is_missing
end

-- Returns whether the failure names what a key has lost: a wrong read shows a sum that has lost
-- increments, or the checker misses the name of a removed field, as in a set that is an object.
---@param key sim.WatchedKey
---@param result table the checker's result
---@param is_missing table<any, true>
---@return any
local function is_loss_named(key, result, is_missing)
  return key.lost_sum > 0 and wrongly_read(key, result)
    or lists.find(key.dropped_names, function(name)
      return is_missing[value.key(tonumber(name) or name)]
    end)
end

-- Returns the operations that a node was handling all the time from its read to its write.
---@param key sim.WatchedKey
---@param write sim.OverwriteStep
---@param run sim.Run
---@return sim.Operation[]
local function handled_during(key, write, run)
  local read = assert(lists.find(key.steps, function(step) return step.node == write.node end))
  return lists.filter(frozen.original(run.history), function(op)
    return op.node == write.node and op.invoke_us <= read.time_us - run.start_us
      and (op.complete_us or math.huge) >= write.time_us - run.start_us
  end)
end

-- Returns the offset or id that both nodes of a key's example gave out after they had read the same
-- value, or nil. A result that a client had before those reads cannot come from this race.
---@param key sim.WatchedKey
---@param run sim.Run
---@return sim.SharedResult?
local function shared_result(key, run)
  local f, steps = HANDS_OUT[run.workload], assert(key.steps)
  if not f or steps[1].value ~= steps[2].value then
    return nil
  end
  local function given_out(op)
    return op.f == f and op.outcome == "ok"
      and value.text({ op.result, type(op.value) == "table" and op.value.key or nil })
  end
  local others = handled_during(key, steps[4], run)
  for _, op in ipairs(lists.filter(handled_during(key, steps[3], run), given_out)) do
    local other = lists.find(others, function(one) return given_out(one) == given_out(op) end)
    if other and not lists.find(frozen.original(run.history), function(earlier)
      return given_out(earlier) == given_out(op)
        and earlier.complete_us < steps[1].time_us - run.start_us
    end) then
      return { time_us = math.max(op.complete_us, other.complete_us),
        result = format.short(op.result) }
    end
  end
  return nil
end

-- Returns a function that says whether a failure concerns an operation: the checker names the
-- operation or misses its value, or the operation is an add to a counter whose sum is wrong.
---@param run sim.Run
---@param named sim.Operation[] the operations that the checker names
---@param is_missing table<any, true>
---@return fun(op: sim.Operation): any
local function concern_of(run, named, is_missing)
  return function(op)
    local added = type(op.value) == "table" and op.value.msg or op.value
    return lists.contains(named, op) or added ~= nil and is_missing[value.key(added)]
      or run.results.workload.acceptable and op.f == "add"
  end
end

--- Chooses the example for a run. It prefers a key that has caused the failure, and then a key that
--- the failure concerns, by what it has lost or by the operation that its writer was handling, and
--- then a key that a node overwrote in the background.
---@param record sim.OverwriteRecord?
---@param run sim.Run a judged run
---@param named_by fun(run: sim.Run): sim.Operation[] returns the operations that its checker names
---@return sim.Overwrites? # nil if no key has an example, or if the workload may overwrite
function overwrites.blame(record, run, named_by)
  if not (record and record.keys[1] and lists.contains(ACCUMULATING, run.workload)) then
    return nil
  end
  local result = run.results.workload
  local is_missing = missing_values(result)
  local examined = result["valid?"] == true and {} or { table.unpack(record.keys, 1, EXAMINED) }
  local cause = lists.find(record.keys, function(key)
    return explains_sum(key, result) or lists.find(key.dropped, function(element)
      return is_missing[value.key(element)]
    end) ~= nil
  end) or lists.find(examined, function(key) return shared_result(key, run) end)
  local is_concerned = examined[1] and concern_of(run, named_by(run), is_missing)
  local tied = cause or lists.find(examined, function(key)
    return is_loss_named(key, result, is_missing)
      or lists.find(handled_during(key, key.steps[3], run), is_concerned)
      or lists.find(handled_during(key, key.steps[4], run), is_concerned)
  end)
  local in_background = lists.find(tied and { tied } or examined, function(key)
    return not (handled_during(key, key.steps[3], run)[1]
      and handled_during(key, key.steps[4], run)[1])
  end)
  local key = tied or in_background or record.keys[1]
  return { count = record.count, service = key.service, steps = key.steps,
    key = format.cut(format.clean(key.name), WIDTH), is_cause = cause and true or nil,
    shared = cause and shared_result(cause, run), is_tied = tied and true or nil,
    is_in_background = in_background and true or nil }
end

return overwrites
