-- Writes histories for the specs of the checkers, event by event: events get their place among all
-- events from the order of the calls, and their times in milliseconds.
--
--     local history = dofile("tests/sim/units/checkers/history.lua")
--     local h = history.new()
--     local add = h:invoke(10, "n1", "add", 7)
--     h:ok(h:invoke(12, "n2", "read"), 15, { 7 })
--     h:ok(add, 20)
--     checker.check(h.ops)

local History = {}
History.__index = History

local function new()
  return setmetatable({ ops = {}, events = 0 }, History)
end

function History:invoke(ms, node, f, value)
  self.events = self.events + 1
  local worker = tonumber(node:match("%d+"))
  local op = {
    process = worker, worker = worker, node = node, f = f, value = value,
    invoke_us = math.floor(ms * 1000), invoke_index = self.events,
  }
  self.ops[#self.ops + 1] = op
  return op
end

local function complete(history, op, ms, outcome)
  history.events = history.events + 1
  op.complete_us, op.complete_index, op.outcome = math.floor(ms * 1000), history.events, outcome
  return op
end

function History:ok(op, ms, result)
  op.result = result
  return complete(self, op, ms, "ok")
end

function History:fail(op, ms, name)
  op.error = { code = 11, name = name or "temporarily_unavailable", text = "" }
  return complete(self, op, ms, "fail")
end

function History:info(op, ms, name)
  op.error = { code = 0, name = name or "timeout", text = "" }
  return complete(self, op, ms, "info")
end

-- A whole operation that takes a millisecond and meets no other.
function History:did(ms, node, f, value, result)
  return self:ok(self:invoke(ms, node, f, value), ms + 1, result)
end

-- Numbers the beginnings and ends of operations by their times. Returns the operations in the order
-- of their invocation.
local function number(ops)
  local events = {}
  for _, op in ipairs(ops) do
    events[#events + 1] = { us = op.invoke_us, op = op, key = "invoke_index", place = #events }
    if op.complete_us then
      events[#events + 1] = { us = op.complete_us, op = op, key = "complete_index",
        place = #events }
    end
  end
  table.sort(events, function(a, b) return a.us < b.us or a.us == b.us and a.place < b.place end)
  for i, event in ipairs(events) do
    event.op[event.key] = i
  end
  table.sort(ops, function(a, b) return a.invoke_index < b.invoke_index end)
  return ops
end

-- Describes a result as the screen does: what is wrong, and then a line "label: text" for each row.
local function say(workload, result)
  local words, lines = require("sim.diagnosis.words")[workload], {}
  if result["valid?"] == false then
    words.bad(result, lines)
  end
  lines = { table.concat(lines, ", ") }
  local page = { row = function(_, label, said) lines[#lines + 1] = label .. ": " .. said end,
    run = { history = {}, faults = {} } }
  words.explain(result, page)
  local defects = require("sim.workloads").get(workload).defects
  if defects then
    defects(result, { row = page.row, defect = function() end, run = page.run })
  end
  if words.note then
    words.note(result, page)
  end
  return table.concat(lines, "\n")
end

return { new = new, number = number, say = say }
