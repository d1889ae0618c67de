--- Finds a custom workload that reuses one of our checkers, but has other names for the operations
--- or their fields. The checker skips operations that it does not know, so it may accept any
--- history.

local extension = require "sim.base.extension"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local workloads = require "sim.workloads"

---@alias sim.CheckerName "counter"|"echo"|"kafka"|"linearizable"|"set_full"|"txn"|"unique_ids"

--- Maps each checker to the operations that it needs. One name from each inner list is enough.
---@type table<sim.CheckerName, string[][]>
local NEEDS = {
  counter = { { "add" }, { "read" } },
  echo = { { "echo" } },
  kafka = { { "send" }, { "poll" } },
  linearizable = { { "read" }, { "write", "cas" } },
  set_full = { { "add", "broadcast" }, { "read" } },
  txn = { { "txn" } },
  unique_ids = { { "generate" } },
}

---@param workload table
---@return sim.CheckerName?
local function reused_checker(workload)
  return lists.find(sorted.keys(NEEDS), function(name)
    local checker = package.loaded["sim.checkers." .. name]
    return checker and checker.check == workload.check
  end)
end

---@param checker string
---@param workload table
---@return string? need
local function missing_operations(checker, workload)
  local known, missing = {}, {}
  for _, names in ipairs(NEEDS[checker]) do
    lists.append(known, names)
    if not lists.find(names, function(name) return workload.operations[name] end) then
      table.insert(missing, names[1])
    end
  end
  local others = lists.filter(sorted.keys(workload.operations), function(name)
    return not lists.contains(known, name)
  end)
  return missing[1] and others[1] and ("operations named %s, and the workload has %s")
    :format(format.join(missing, " and "), format.join(others, " and "))
end

---@alias sim.RegisterChange "write"|"cas"

--- Maps each operation to the field in which the linearizability checker finds the new value.
---@type table<sim.RegisterChange, string>
local NEW_VALUE = { write = "value", cas = "to" }

--- If the history has writes or cas operations but none has a new value, returns a phrase that
--- names the missing fields. The checker treats such operations as deletes, so it would never see a
--- value.
---@param history table[]
---@return string? need
local function missing_field(history)
  local changes = lists.filter(history, function(op) return NEW_VALUE[op.f] ~= nil end)
  local with_value = lists.find(changes, function(op)
    return type(op.value) == "table" and op.value[NEW_VALUE[op.f]] ~= nil
  end)
  if changes[1] and not with_value then
    return 'the field "value" in a write or "to" in a cas, and found neither'
  end
  return nil
end

--- Returns whether the register without a key is read, but never changed.
---@param history table[]
---@return boolean
local function is_only_read(history)
  local keyless = lists.filter(history, function(op)
    return type(op.value) ~= "table" or op.value.key == nil
  end)
  return lists.find(keyless, function(op) return op.f == "read" end) ~= nil
    and not lists.find(keyless, function(op) return NEW_VALUE[op.f] ~= nil end)
end

--- Operations without a key share one register. If other operations have a key, and that register
--- fails or is only read, the key is probably missing by mistake. Returns a phrase that says so.
---@param result table the result of the linearizability checker
---@param history table[]
---@return string? need
local function missing_key(result, history)
  if (result["key-count"] or 0) > 1
    and (lists.contains(result.failures, json.null) or is_only_read(history)) then
    return 'the field "key" to tell registers apart, and some operations lack it'
  end
  return nil
end

---@param run sim.Run
---@param checked sim.Checked
---@return sim.CheckerName? checker
---@return string? need
local function find_need(run, checked)
  local workload, field = workloads.get(run.workload), checked.workload["unknown-field"]
  local checker = reused_checker(workload)
  local need = checker and missing_operations(checker, workload)
    or checker == "linearizable"
      and (missing_field(run.history) or missing_key(checked.workload, run.history))
  if need then
    return checker, need
  elseif type(field) == "string" then -- this also covers a custom checker that calls ours
    return "linearizable", ('the field "key" to tell registers apart, so it saw only one. Is "%s" '
      .. "the key?"):format(field)
  end
  return nil, nil
end

---@param run sim.Run
---@param report sim.Report
---@param checked sim.Checked
return function(run, report, checked)
  if not extension.is_file(run.workload) then
    return
  end
  local checker, need = find_need(run, checked)
  if need then
    local summary = ("sim.checkers.%s needs %s"):format(checker, need)
    report("misnamed", { evidence = { summary = format.clean(summary) } })
  end
end
