--- Writes the history of a run as Maelstrom does, in history.edn and history.txt. Each operation
--- has one line for its invocation and one for its completion. The start and the end of a fault are
--- operations of the nemesis.
---
--- If an operation's result is just `true`, its completion repeats the invocation's value. In a
--- custom workload a reader could mistake that value for a real result, so there we add `:result
--- true`.

local edn = require "sim.store.edn"
local faults = require "sim.nemesis.faults"
local histories = require "sim.record.history"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local partition = require "sim.nemesis.partition"
local value = require "sim.base.value"
local workloads = require "sim.workloads"

local keyword = edn.keyword

local jepsen_history = {}

---@param v any a JSON value
---@return string
local function data(v)
  if math.type(v) == "integer" then
    return ("%d"):format(v)
  end
  return v == nil and "nil" or edn.from_json(json.encode(v, true))
end

---@param list any[][]
---@return string
local function micro_operations(list)
  local text = json.encode(list)
  local plain = text:gsub('%["(%a+)",', "[:%1 ")
  if not plain:find('["{]') then
    return (plain:gsub(",", " "):gsub("null", "nil"))
  end
  return edn.encode(lists.map(list, function(micro)
    return { keyword(micro[1]), micro[2], micro[3] }
  end))
end

-- For each workload, a function that formats an operation's :value as Maelstrom does. `result` is
-- nil unless the operation succeeded.
---@type table<string, fun(op: sim.Operation, result: any): string>
local VALUES = {
  echo = function(op, result)
    return result == nil and data(op.value) or ('{:type "echo_ok", :echo %s}'):format(data(result))
  end,
  ["lin-kv"] = function(op, result)
    local v = op.value
    if op.f == "cas" then
      return ("[%s [%s %s]]"):format(data(v.key), data(v.from), data(v.to))
    end
    return ("[%s %s]"):format(data(v.key), op.f == "read" and data(result) or data(v.value))
  end,
  kafka = function(op, result)
    local v = op.value
    if op.f == "send" then
      return ("[[:send %s %s]]"):format(data(v.key),
        result and ("[%s %s]"):format(data(result), data(v.msg)) or data(v.msg))
    elseif op.f == "poll" then
      return result and ("[[:poll %s]]"):format(data(result)) or "[[:poll]]"
    end
    return data(v and v.keys)
  end,
  ["txn-rw-register"] = function(op, result) return micro_operations(result or op.value) end,
}
VALUES["txn-list-append"] = VALUES["txn-rw-register"]

-- Returns a function that formats an operation's :value, for workloads that have no entry in
-- VALUES. A read of a set usually extends the same node's previous read, so the function converts
-- only the new values.
---@param text_of? fun(op: sim.Operation): string? a fast JSON encoder for the results of set reads
---@return fun(op: sim.Operation, result: any): string
local function plain_values(text_of)
  local last = {} -- each node's last list as JSON and EDN, without the closing bracket
  return function(op, result)
    if result == nil or result == true then
      return data(op.value)
    elseif type(result) ~= "table" or not result[1] then
      return data(result)
    end
    local text, before = text_of and text_of(op) or json.encode(result, true), last[op.node]
    local rest = before and text:sub(1, #before.json) == before.json and text:sub(#before.json + 1)
    local converted = rest and rest:find("^[,%]][%d,]*%]?$") and before.edn .. rest:gsub(",", " ")
      or edn.from_json(text)
    last[op.node] = { json = text:sub(1, -2), edn = converted:sub(1, -2) }
    return converted
  end
end

---@param err table
---@return string
local function error_of(err)
  return err.name == "timeout" and ":net-timeout"
    or edn.encode({ keyword((err.name:gsub("_", "-"))), err.text })
end

-- Returns Maelstrom's name for a partition's shape, based on how many peers each node cannot hear.
---@param cut sim.Grudge
---@param nodes string[]
---@return string? # nil if Maelstrom never creates such a partition
local function shape_of(cut, nodes)
  local first = cut[nodes[1]] or {}
  local other = cut[first[1]] or {}
  local smaller, is_split = math.min(#first, #other), #first + #other == #nodes
  local is_ring = not is_split
  for _, id in ipairs(nodes) do
    local blocked = #(cut[id] or {})
    is_split = is_split and (blocked == #first or blocked == #other)
    is_ring = is_ring and blocked < #nodes / 2
  end
  if is_split then
    return smaller == 1 and ":one" or smaller == #nodes // 2 and ":majority"
      or smaller == (#nodes - 1) // 3 and ":minority-third" or nil
  end
  return is_ring and ":majorities-ring" or nil
end

---@param ids string[]
---@param value_of fun(id: string): any returns a node's value, or nil to omit the node
---@return string
local function by_node(ids, value_of)
  return edn.encode(edn.map(lists.map(ids, function(id)
    local v = value_of(id)
    return v and { id, v }
  end)))
end

-- How Jepsen records killed and paused nodes. `start` and `stop` are the operations that begin and
-- end the fault, and `after` is each node's state once it has ended.
local STOPS = {
  killed = { start = ":kill", stop = ":start", after = "started" },
  paused = { start = ":pause", stop = ":resume", after = "resumed" },
}

-- Returns the nemesis operations that start and end a fault, each as { f, argument, result }.
-- Faults that Jepsen lacks, and partitions of a large cluster, get a description in words.
---@param window sim.Window
---@param nodes string[]
---@return string[] start
---@return string[]? stop
local function nemesis_operations(window, nodes)
  local fault = lists.contains(faults.all, window.fault) and faults.get(window.fault) or {}
  local stops, cut = window.silenced and STOPS[fault.stopped], window.cut
  if stops then
    local function each(word)
      return by_node(window.silenced, function() return keyword(word) end)
    end
    return { stops.start, data(json.array(window.silenced)), each(fault.stopped) },
      not fault.is_permanent and { stops.stop, ":all", each(stops.after) } or nil
  end
  local start = edn.encode(keyword("start-" .. window.fault))
  local stop = edn.encode(keyword("stop-" .. window.fault))
  if not cut or #nodes > partition.MANY then
    return { start, data(window.text), data(window.text) }, { stop, "nil", "nil" }
  end
  local grudge = by_node(nodes, function(id)
    return cut[id] and edn.literal("#{" .. data(value.array(cut[id])):sub(2, -2) .. "}")
  end)
  return { start, shape_of(cut, nodes) or grudge, ("[:isolated %s]"):format(grudge) },
    { stop, "nil", ":network-healed" }
end

-- Returns the nemesis operations that start and end a run's faults, the latest first.
---@param run sim.Run
---@return { time_us: integer, place: integer, operation: string[] }[]
local function nemesis_events(run)
  local events = {}
  for _, window in ipairs(run.faults) do
    local start, stop = nemesis_operations(window, run.opts.nodes)
    table.insert(events, { time_us = window.from_us, place = #events, operation = start })
    if stop then
      table.insert(events, { time_us = window.to_us, place = #events, operation = stop })
    end
  end
  table.sort(events, function(a, b)
    return a.time_us > b.time_us or a.time_us == b.time_us and a.place > b.place
  end)
  return events
end

-- Returns an iterator that joins the strings of a file into chunks, for sim.base.system.write.
---@param lines string[]
---@return fun(): string?
local function in_pieces(lines)
  local from = 1
  return function()
    local first, last = from, math.min(#lines, from + 255)
    from = last + 1
    return first <= last and table.concat(lines, "", first, last) or nil
  end
end

--- Returns a table that maps "history.edn" and "history.txt" to iterators over each file's text.
---@param run sim.Run
---@param text_of? fun(op: sim.Operation): string? a fast JSON encoder for the results of set reads
---@return table<string, fun(): string?>
function jepsen_history.texts(run, text_of)
  local maps, rows, count = {}, {}, 0 -- three strings per line, to avoid copying long values
  local function add(time_us, kind, process, f, text, final, err, is_true)
    local at = 3 * count
    maps[at + 1] = ("{:index %d, :time %d, :type :%s, :process %s, :f %s, :value "):format(count,
      time_us * 1000, kind, process, f)
    maps[at + 2], maps[at + 3] = text, (is_true and ", :result true" or "")
      .. (final and ", :final? true" or "") .. (err and ", :error " .. err or "") .. "}\n"
    rows[at + 1] = process .. "\t:" .. kind .. "\t" .. f .. "\t"
    rows[at + 2], rows[at + 3] = text, err and "\t" .. err .. "\n" or "\n"
    count = count + 1
  end
  local events = nemesis_events(run)
  local function add_faults(until_us)
    while events[1] and events[#events].time_us <= until_us do
      local event = table.remove(events)
      for i = 2, 3 do
        add(event.time_us, "info", ":nemesis", event.operation[1], event.operation[i])
      end
    end
  end

  local by_index, last = {}, 0
  for _, op in ipairs(histories.for_checker(run.history)) do
    by_index[op.invoke_index], by_index[op.complete_index or 0] = op, op
    last = math.max(last, op.complete_index or op.invoke_index)
  end
  local value_of, names, invoked = VALUES[run.workload] or plain_values(text_of), {}, {}
  local is_own = not lists.contains(workloads.names, run.workload)
  for index = 1, last do
    local op = by_index[index]
    if op and op.invoke_index == index then
      names[op.f], invoked[op] = names[op.f] or edn.encode(keyword(op.f)), value_of(op)
      add_faults(op.invoke_us)
      add(op.invoke_us, "invoke", op.process, names[op.f], invoked[op], op.final)
    elseif op then
      add_faults(op.complete_us)
      add(op.complete_us, op.outcome, op.process, names[op.f],
        op.outcome == "ok" and value_of(op, op.result) or invoked[op], op.final,
        op.error and error_of(op.error), is_own and op.result == true)
      invoked[op] = nil
    end
  end
  add_faults(math.maxinteger)
  return { ["history.edn"] = in_pieces(maps), ["history.txt"] = in_pieces(rows) }
end

return jepsen_history
