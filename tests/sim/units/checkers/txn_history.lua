-- Writes histories of transactions for the specs of their checkers, a line each:
--
--     local txns = dofile("tests/sim/units/checkers/txn_history.lua")
--     local history = txns.history("registers", [[
--       wx1 wy2            all at the same time, unless the line says when
--       rx_ ry2 | 5-8      from 5 to 8 ms
--       rx1 wx3 | 5-8 p2   by process 2; otherwise each line is a process of its own
--       wx4 | fail         or info, or open: never completed
--     ]])
--
-- wx1: write 1 to x. ax1: append 1 to x. rx12: read 12 from the register x, or [1, 2] from the list
-- x. rx_: read nothing. rx?: a read whose result nobody knows.

local history = dofile("tests/sim/units/checkers/history.lua")
local json = require "hearsay.json"
local txn = require "sim.checkers.txn"

local txns = {}

local function parse_value(kind, f, text)
  if text == "_" or text == "?" then
    return json.null
  elseif kind == "lists" and f == "r" then
    local list = json.array({})
    for digit in text:gmatch("%d") do
      list[#list + 1] = math.tointeger(digit)
    end
    return list
  end
  return math.tointeger(text)
end

local function parse_operations(kind, text, is_result)
  local names, list = { r = "r", w = "w", a = "append" }, {}
  for letter, key, v in text:gmatch("([rwa])(%a)([%d_?]*)") do
    local f = names[letter]
    local known = is_result or f ~= "r"
    list[#list + 1] = { f, key, known and parse_value(kind, f, v) or json.null }
  end
  return list
end

-- The operations of a text.
function txns.history(kind, text)
  local ops = {}
  for line in text:gmatch("[^\n]+") do
    local what, how = line:match("^%s*([^|]-)%s*|%s*(.-)%s*$")
    what, how = what or line, how or ""
    if what:find("%S") then
      local from, to = how:match("(%d+)%-(%d+)")
      local process = tonumber(how:match("p(%d+)") or #ops + 100)
      local outcome = how:match("fail") or how:match("info") or not how:match("open") and "ok"
      ops[#ops + 1] = {
        process = process, worker = process, node = "n" .. process, f = "txn",
        value = parse_operations(kind, what, false), outcome = outcome or nil,
        result = outcome == "ok" and parse_operations(kind, what, true) or nil,
        invoke_us = (tonumber(from) or 0) * 1000,
        complete_us = outcome and (tonumber(to) or 1000000) * 1000 or nil,
      }
    end
  end
  return history.number(ops)
end

-- The result of the checker over a history, or over a text.
function txns.check(kind, ops, ...)
  if type(ops) == "string" then
    ops = txns.history(kind, ops)
  end
  return txn.check(ops, { consistency_models = { ... } }, kind == "lists")
end

-- The names of the anomalies that a model forbids in a text, with spaces between.
function txns.found(kind, text, ...)
  return table.concat(txns.check(kind, text, ...)["anomaly-types"], " ")
end

return txns
