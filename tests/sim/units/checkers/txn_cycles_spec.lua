-- #slow
-- The search for cycles, against one that looks at every cycle there is.

local json = require "hearsay.json"
local models = require "sim.checkers.txn.models"
local number = dofile("tests/sim/units/checkers/history.lua").number
local randoms = require "hearsay.random"
local sorted = require "hearsay.sorted"
local txns = dofile("tests/sim/units/checkers/txn_history.lua")

local SEEDS = 300

-- Returns a transaction's first read of each key before its own writes, and its last writes; null
-- is false. One that may have failed has no effects, as in Elle.
local function effects(op)
  local reads, writes, read = {}, {}, {}
  for _, micro in ipairs(op.outcome == "ok" and op.result or {}) do
    local f, key, v = table.unpack(micro)
    if f == "w" then
      writes[key] = v
    elseif not writes[key] and not read[key] then
      read[key] = true
      reads[key] = math.type(v) == "integer" and v or false
    end
  end
  return reads, writes
end

-- Keys of which versions replace each other in a circle.
local function cyclic_keys(all)
  local replaced, bad = {}, {}
  for _, txn in ipairs(all) do
    for key, v in pairs(txn.writes) do
      if txn.reads[key] and txn.reads[key] ~= v then
        replaced[key] = replaced[key] or {}
        replaced[key][v] = txn.reads[key]
      end
    end
  end
  for key, before in pairs(replaced) do
    for v in pairs(before) do
      local at, steps = before[v], 0
      while at and at ~= v and steps < 100 do
        at, steps = before[at], steps + 1
      end
      bad[key] = bad[key] or at == v
    end
  end
  return bad
end

-- Calls add(i, j, label) for each dependency between transactions over registers.
local function register_dependencies(history, add)
  local all = {}
  for i, op in ipairs(history) do
    local reads, writes = effects(op)
    all[i] = { reads = reads, writes = writes }
  end
  local bad = cyclic_keys(all)
  for i, a in ipairs(all) do
    for j, b in ipairs(all) do
      for key, v in pairs(a.writes) do
        if b.reads[key] == v then
          add(i, j, "wr")
          if b.writes[key] and not bad[key] then
            add(i, j, "ww")
          end
        end
      end
      for key, v in pairs(a.reads) do
        local is_next = v == false or (b.reads[key] == v and not bad[key])
        if b.writes[key] and b.writes[key] ~= v and is_next then
          add(i, j, "rw")
        end
      end
    end
  end
end

-- The same over lists.
local function list_dependencies(history, add)
  local longest, appended = {}, {} -- by key
  for i, op in ipairs(history) do
    for _, micro in ipairs(op.result or op.value) do
      local f, key, v = table.unpack(micro)
      if f == "append" then
        appended[key] = appended[key] or {}
        appended[key][v] = i
      elseif type(v) == "table" and #v >= #(longest[key] or {}) then
        longest[key] = v
      end
    end
  end
  -- Calls f with each transaction whose append may follow v.
  local function each_next(key, v, f)
    local order, place = longest[key] or {}, {}
    for at, element in ipairs(order) do
      place[element] = at
    end
    local at = v and place[v] or 0
    for element, writer in pairs(appended[key] or {}) do
      if (place[element] or #order + 1) == at + 1 then
        f(writer)
      end
    end
  end
  for i, op in ipairs(history) do
    for _, micro in ipairs(op.result or op.value) do
      local f, key, v = table.unpack(micro)
      if f == "append" then
        local is_seen = false
        for _, element in ipairs(longest[key] or {}) do
          is_seen = is_seen or element == v
        end
        if is_seen then
          each_next(key, v, function(writer) add(i, writer, "ww") end)
        end
      elseif op.outcome == "ok" then
        local last = type(v) == "table" and v[#v] or nil
        if last then
          add(appended[key][last], i, "wr")
        end
        each_next(key, last, function(writer) add(i, writer, "rw") end)
      end
    end
  end
end

-- By definition: labels[a][b] is the set of reasons why a comes before b.
local function dependencies(kind, history, by)
  local labels = {}
  for i, a in ipairs(history) do
    labels[i] = {}
    for j, b in ipairs(history) do
      local is_before = by and a.outcome == "ok" and a.complete_index < b.invoke_index
        and (by == "realtime" or a.process == b.process)
      labels[i][j] = { order = is_before or nil }
    end
  end
  local build = kind == "lists" and list_dependencies or register_dependencies
  build(history, function(i, j, label)
    if i ~= j then
      labels[i][j][label] = true
    end
  end)
  return labels
end

-- Adds the classes of a cycle to a set. `reasons` are the labels of its edges: "wr rw ".
local function classify(reasons, by, found)
  local _, rw = reasons:gsub("rw ", "")
  local form = reasons:find("order") and "-" .. by or ""
  local name = rw > 1 and "G2-item" or rw == 1 and "G-single"
    or reasons:find("wr") and "G1c" or "G0"
  found[name .. form] = true
  if rw > 1 and not (reasons .. reasons):find("rw rw") then
    found["G-nonadjacent" .. form] = true
  end
end

-- The names of all classes of which there is a cycle.
local function all_classes(labels, by)
  local found, on_path = {}, {}
  local function walk(at, first, reasons)
    on_path[at] = true
    for to, set in ipairs(labels[at]) do
      for label in pairs(to >= first and set or {}) do
        if to == first then
          classify(reasons .. label .. " ", by, found)
        elseif not on_path[to] then
          walk(to, first, reasons .. label .. " ")
        end
      end
    end
    on_path[at] = nil
  end
  for first = 1, #labels do
    walk(first, first, "")
  end
  return found
end

local function prefix(list, length)
  return json.array(table.move(list, 1, length, 1, {}))
end

-- A history in which reads show anything that was written to the key, of lists any beginning.
local function random_history(kind, random)
  local ops, values = {}, {}
  for key = 1, 3 do
    values[key] = {}
  end
  for i = 1, 2 + random:upto(4) do
    local list = {}
    for at = 1, random:upto(4) do
      local key = random:upto(3)
      if random:upto(2) == 1 then
        local v = #values[key] + 1
        values[key][v] = v
        list[at] = { kind == "lists" and "append" or "w", key, v }
      else
        list[at] = { "r", key, json.null }
      end
    end
    ops[i] = { f = "txn", value = list, process = i % 3 + 1, node = "n" .. i % 3,
      outcome = random:upto(8) == 1 and "info" or "ok" }
  end
  for key = 1, 3 do
    random:shuffle(values[key])
  end
  for _, op in ipairs(ops) do
    op.result = op.outcome == "ok" and {} or nil
    for at, micro in ipairs(op.result and op.value or {}) do
      local f, key = micro[1], micro[2]
      local length = random:upto(#values[key] + 1) - 1
      local v = kind == "lists" and prefix(values[key], length) or values[key][length] or json.null
      op.result[at] = f == "r" and { f, key, v } or micro
    end
  end
  local clocks = { 0, 0, 0 } -- each process does one after the other
  for _, op in ipairs(ops) do
    op.invoke_us = clocks[op.process] + random:upto(20)
    op.complete_us = op.invoke_us + random:upto(20)
    clocks[op.process] = op.complete_us
  end
  return number(ops)
end

local function closure(names)
  local list = {}
  for name in pairs(names) do
    list[#list + 1] = name
  end
  return table.concat(sorted.keys(models.implied(list)), " ")
end

-- The cycles among the anomalies that were found, as a set.
local function cycles_in(result)
  local found = {}
  for _, name in ipairs(result["anomaly-types"]) do
    if result.anomalies[name][1] and result.anomalies[name][1].cycle then
      found[name] = true
    end
  end
  return found
end

describe("the search for cycles", function()
  for _, kind in ipairs({ "registers", "lists" }) do
    for by, model in pairs({ [false] = "serializable", process = "strong-session-serializable",
      realtime = "strict-serializable" }) do
      it(("finds the classes that there are over %s%s"):format(kind, by and " by " .. by or ""),
        function()
          local invalid = 0
          for seed = 1, SEEDS do
            local history = random_history(kind, randoms.stream(seed, "cycles"))
            local expected = all_classes(dependencies(kind, history, by or nil), by or nil)
            local result = txns.check(kind, history, model)
            assert.equal(closure(expected), closure(cycles_in(result)), "seed " .. seed)
            invalid = invalid + (next(expected) and 1 or 0)
          end
          assert.is_true(invalid > SEEDS // 10 and invalid < SEEDS, invalid .. " have a cycle")
        end)
    end
  end
end)
