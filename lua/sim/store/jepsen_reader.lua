--- Converts a Maelstrom or Jepsen history, in EDN or JSON, into our operations. Such a history does
--- not say which node got an operation, unless it has :node. sim.store.jepsen_history does the
--- reverse conversion.

local edn_reader = require "sim.store.edn_reader"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local value = require "sim.base.value"
local workloads = require "sim.workloads"

local jepsen_reader = {}

local IS_TYPE = { invoke = true, ok = true, fail = true, info = true }
local HAS_STEPS = { txn = true, send = true, poll = true }
local NAMED = 1000000000 -- named processes get numbers above this offset
local QUOTED = 40 -- the most characters of a name that an error shows
local LATEST_NS = 1 << 62

--- An operation whose `value` and `result` are still in Jepsen's form.
---@class sim.JepsenOperation: sim.Operation
---@field line integer the line number of the invocation
---@field lacks_result boolean? true for a successful poll whose messages were not recorded

---@param line integer
---@param cause string
local function refuse(line, cause)
  failure.raise(("line %d: %s"):format(line, format.clean(cause)))
end

---@param name integer|string the name of a process or an operation
---@return string
local function quoted(name)
  return format.cut(tostring(name), QUOTED)
end

---@param v any
---@return boolean
local function is_list(v)
  return type(v) == "table" and json.is_array(v)
end

---@param v any
---@return boolean
local function is_pair(v)
  return is_list(v) and #v == 2 and not edn_reader.was_set(v)
end

-- Converts an :error, such as :net-timeout or [:precondition-failed "text"], to our error table.
---@param given any
---@param is_definite boolean
---@return table
local function error_of(given, is_definite)
  local name = is_list(given) and given[1] or given
  name = type(name) == "string" and name:gsub("%-", "_") or "unknown"
  return { name = name == "net_timeout" and "timeout" or name, definite = is_definite,
    text = value.is_null(given) and "no reason is given" or format.short(given) }
end

-- Checks an entry of the history, and returns its process. Returns nil for an entry of the nemesis.
---@param entry any
---@param line integer
---@return integer|string|nil
local function process_of(entry, line)
  if type(entry) ~= "table" or is_list(entry) or value.is_wide(entry) then
    refuse(line, "expected an operation such as {:type :invoke, :f :read, :process 0}, got "
      .. format.short(entry))
  elseif not IS_TYPE[entry.type] then
    refuse(line, (":type is %s; expected :invoke, :ok, :fail or :info"):format(
      entry.type == nil and "missing" or format.short(entry.type)))
  elseif not (math.type(entry.time) == "integer" and entry.time < LATEST_NS)
    and not value.is_null(entry.time) then
    refuse(line, (":time is %s; expected nanoseconds"):format(format.short(entry.time)))
  elseif type(entry.f) ~= "string" and not value.is_null(entry.f) then
    refuse(line, (":f is %s; expected a keyword"):format(format.short(entry.f)))
  end
  local process = value.is_null(entry.process) and 0 or entry.process
  if math.type(process) == "integer" then
    return process
  end
  return process ~= "nemesis" and format.clean(value.text(process)) or nil
end

--- Whether a text has Jepsen's events as JSON: one object a line, or an array of them.
---@param text string
---@return boolean
function jepsen_reader.is_json(text)
  local first = value.decode(text:match("^%s*([^\n]*)"))
  if text:find('^%s*%[%s*{%s*"') then
    return true
  elseif type(first) ~= "table" or first.invoke_index ~= nil then
    return false
  end
  -- A damaged Jepsen event may lack `type`. So an object with `f` also counts as Jepsen's, unless
  -- it has a field of our own history format.
  return first.type ~= nil or first.f ~= nil and first.invoke_us == nil and first.outcome == nil
end

-- Calls `take` with each event of a JSON history and its line number. If the history is one array,
-- the event's index serves as the line number.
---@param text string
---@param take fun(entry: any, line: integer)
local function each_in_json(text, take)
  if text:find("^%s*%[") then
    local entries = failure.need(value.decode(text)) --[[@as any[] ]]
    for place, entry in ipairs(entries) do
      take(entry, place)
    end
    return
  end
  for number, line in ipairs(lists.matches(text .. "\n", "([^\n]*)\n")) do
    if line:find("%S") then
      local entry, why = value.decode(line)
      if entry == nil then
        refuse(number, why or "it is not JSON")
      end
      take(entry, number)
    end
  end
end

-- The step :r of a transaction keeps its spelling if an earlier key or value is "r".
---@param steps any
local function restore_steps(steps)
  for _, step in ipairs(is_list(steps) and steps or {}) do
    if is_list(step) and type(step[1]) == "string" then
      step[1] = step[1]:gsub("^:", "")
    end
  end
end

--- Parses a Jepsen history, and pairs each invocation with its completion. For a malformed history
--- it raises a failure that gives the line.
---@param text string
---@return sim.JepsenOperation[] history
---@return boolean has_times # false if the history has no timestamps; each line then counts as 1 ms
function jepsen_reader.read(text)
  local history, open, events, time_us, has_times = {}, {}, 0, 0, false
  local numbers = {} -- each process's number, by its id or name
  local each = jepsen_reader.is_json(text) and each_in_json or edn_reader.each
  each(text, function(entry, line)
    local process = process_of(entry, line)
    if not process then
      return
    end
    if value.is_null(entry.f) or HAS_STEPS[entry.f] then
      restore_steps(entry.value)
    end
    local op, is_timed = open[process], not value.is_null(entry.time) and entry.time > 0
    events, has_times = events + 1, has_times or is_timed
    time_us = math.max(time_us, is_timed and entry.time // 1000
      or not has_times and line * 1000 or 0)
    if entry.type == "invoke" and op then
      refuse(line, ("process %s begins an operation, but its operation from line %d has not ended")
        :format(quoted(process), op.line))
    elseif entry.type == "invoke" then
      numbers[process] = numbers[process] or type(process) == "string" and NAMED + events or process
      open[process] = { process = numbers[process], worker = numbers[process], line = line,
        node = type(entry.node) == "string" and entry.node or "process " .. process,
        f = type(entry.f) == "string" and entry.f or "txn", value = entry.value,
        final = entry["final?"] == true or nil, invoke_us = time_us, invoke_index = events }
      history[#history + 1] = open[process]
    elseif not op then
      refuse(line, ("process %s ends an operation that it has not begun"):format(quoted(process)))
    elseif type(entry.f) == "string" and entry.f ~= op.f then
      refuse(line, ("process %s ends a %s, but began a %s in line %d"):format(quoted(process),
        quoted(entry.f), quoted(op.f), op.line))
    else
      open[process], op.complete_us, op.complete_index = nil, time_us, events
      op.outcome, op.result = entry.type, entry.result == true or entry.value
      op.error = entry.type ~= "ok" and error_of(entry.error, entry.type == "fail") or nil
    end
  end)
  return history, has_times
end

--- Fills in the messages of kafka's final polls, which Maelstrom 0.2.3 leaves out of history.edn.
--- It takes them from history.txt, if that file has the same number of polls for the process.
---@param history sim.JepsenOperation[]
---@param text string the content of history.txt
function jepsen_reader.complete_polls(history, text)
  local written, polls = {}, {} -- by process
  for process, steps in ("\n" .. text):gmatch("\n(%d+)%s+:ok%s+:poll%s+([^\t\n]*)") do
    lists.add(written, tonumber(process), steps)
  end
  for _, op in ipairs(history) do
    if op.f == "poll" and op.outcome == "ok" then
      lists.add(polls, op.process, op)
    end
  end
  for process, ops in pairs(polls) do
    for at, op in ipairs(ops) do
      local is_bare = is_list(op.result) and is_list(op.result[1]) and #op.result[1] == 1
      if is_bare and #(written[process] or {}) == #ops then
        failure.catch(edn_reader.each, written[process][at], function(step)
          op.result = json.array({ step })
        end)
      end
    end
  end
end

-- Converts a lin-kv operation. Maelstrom's values are [key value] pairs, while Knossos's histories
-- have a single register and no key.
---@param op sim.JepsenOperation
local function to_register(op)
  local v, shown, key = op.value, op.result, 0
  if is_pair(v) and (op.f ~= "cas" or is_pair(v[2])) then
    key, v = v[1], v[2]
    if op.f == "read" and op.outcome == "ok" and not is_pair(shown) then
      refuse(op.line, "expected this read to end with [key value]")
    end
  end
  if op.f == "read" and is_pair(shown) then
    key, shown = shown[1], shown[2]
  end
  if op.f == "cas" and not is_pair(v) then
    refuse(op.line, "expected the value of a cas to be [from to], or [key [from to]]")
  end
  op.value = op.f == "cas" and { key = key, from = v[1], to = v[2] }
    or op.f == "write" and { key = key, value = v } or { key = key }
  op.result = op.f ~= "read" or shown == nil and json.null or shown
end

---@param key any
---@return string
local function key_text(key)
  return type(key) == "string" and key or value.text(key)
end

---@param op sim.JepsenOperation
local function to_kafka(op)
  if op.f == "assign" then -- the history lacks the committed offsets that a node listed
    local keys = is_list(op.value) and lists.map(op.value, key_text) or op.value
    op.value, op.result = { keys = keys, seek_to_beginning = true }, true
    return
  elseif op.f ~= "send" and op.f ~= "poll" then
    op.planned = op.f == "crash" or nil
    op.value, op.result = nil, true
    return
  end
  local function step_of(steps)
    if not (is_list(steps) and #steps == 1 and is_list(steps[1])) then
      refuse(op.line, ("expected the value of a %s to be [[:%s ..]]"):format(op.f, op.f))
    end
    return steps[1]
  end
  local asked, done = step_of(op.value), op.outcome == "ok" and step_of(op.result) or {}
  if op.f == "poll" then
    op.lacks_result = op.outcome == "ok" and done[2] == nil or nil
    op.value, op.result = nil, op.lacks_result and {} or done[2]
  else
    local key = key_text(asked[2])
    op.value, op.result = { key = key, msg = asked[3] }, is_pair(done[3]) and done[3][1] or nil
  end
end

-- Converts an operation on a set or a counter. In our form, an update has the result true, and a
-- read has no value.
---@param op sim.JepsenOperation
local function to_change_or_read(op)
  if op.f ~= "read" then
    op.result = true
  elseif is_pair(op.value) and value.is_null(op.value[2]) then
    refuse(op.line, "this read names a key; expected one set or counter, not one for each key")
  else
    op.value = nil
  end
end

---@type table<string, fun(op: sim.JepsenOperation, operation: table)>
local CONVERSIONS = {
  ["lin-kv"] = to_register, kafka = to_kafka, broadcast = to_change_or_read,
  ["g-set"] = to_change_or_read, ["g-counter"] = to_change_or_read,
  ["pn-counter"] = to_change_or_read,
  echo = function(op)
    if type(op.result) == "table" and op.result.type == "echo_ok" then
      op.result = op.result.echo == nil and json.null or op.result.echo
    end
  end,
}

-- Converts an operation of a workload that has no entry in CONVERSIONS, guided by its schemas.
-- Jepsen writes nil if an operation takes no value, and repeats the value if it has no result. In
-- our form, the value is then absent, and the result is `true`.
---@param op sim.JepsenOperation
---@param operation table the workload's definition of this operation
local function to_declared(op, operation)
  if not operation.value and value.is_null(op.value) then
    op.value = nil
  end
  -- A schema returns nil for a match, so this tests whether it accepts true and rejects false.
  if not operation.result(true) and operation.result(false) then
    op.result = true
  end
end

-- Marks each read after the last add as final, since such a read must show the full sum. We need
-- this because Jepsen's own counter tests mark no final reads. A history that already has a final
-- operation stays unchanged.
---@param history sim.Operation[]
local function mark_last_reads(history)
  local last = 0
  for _, op in ipairs(history) do
    if op.final then
      return
    elseif op.f == "add" then
      last = math.max(last, op.complete_index or op.invoke_index)
    end
  end
  for _, op in ipairs(history) do
    op.final = op.invoke_index > last or nil
  end
end

--- Converts the values and results of a history, in place, to the form that a workload uses. An
--- operation that is invalid for the workload raises a failure that gives its line.
---@param history sim.JepsenOperation[]
---@param name string
function jepsen_reader.convert(history, name)
  local workload, convert = workloads.get(name), CONVERSIONS[name] or to_declared
  for _, op in ipairs(history) do
    if workload.operations[op.f] then
      convert(op, workload.operations[op.f])
    end
    if op.outcome ~= "ok" then
      op.result = nil
    elseif workload.spreads and op.f == "read" and value.is_null(op.result) then
      op.result = json.array()
    end
    local wrong = workloads.fault(workload, op)
    if wrong then
      refuse(op.line, ("this is not a valid operation of %s: %s"):format(name, wrong))
    end
  end
  if name:find("^%a+%-counter$") then
    mark_last_reads(history)
  end
end

return jepsen_reader
