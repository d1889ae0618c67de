-- #slow
-- Random requests change kept objects of every kind on three nodes. Each request first fails after
-- each of its changes in turn, and then succeeds. The nodes must always show what a model of the
-- successful requests has, also after restarts and gossip, and so must their callbacks.

local json = require "hearsay.json"
local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

local SCRIPT = [==[
local o = { seen = seen.new(), dict = dict.new(), registers = registers.new(),
  log = require("hearsay.log").new(), up = crdt.g_counter.new(), sum = crdt.pn_counter.new(),
  g_set = crdt.g_set.new(), or_set = crdt.or_set.new(), last = crdt.lww_register.new(),
  map = crdt.map.new() }
for _, name in ipairs({ "seen", "dict", "registers", "log" }) do durable.keep(name, o[name]) end
for _, name in ipairs({ "up", "sum", "g_set", "or_set", "last", "map" }) do
  require("hearsay.crdt.gossip").start(durable.keep(name, o[name]), { name = name, window = 0.2 })
end

local heard = { or_set = {}, g_set = {}, map = {}, up = 0, sum = 0, last = 0, failed = 0 }
local function hear(value) -- only requests that fail have values below 0
  heard.failed = heard.failed + (type(value) == "number" and value < 0 and 1 or 0)
  return value
end
o.or_set:on_change(function(e, is_there) heard.or_set["e" .. hear(e)] = is_there or nil end)
o.g_set:on_change(function(e) heard.g_set["e" .. hear(e)] = true end)
o.up:on_change(function(value) heard.up = value end)
o.sum:on_change(function(value) heard.sum = value end)
o.last:on_change(function(value) heard.last = hear(value) end)
o.map:on_change(function(key, value)
  if key:find("^[vc]") then heard.map[key] = hear(value) end
end)

local function other(class, change) -- the state of another replica
  local replica = class.new()
  change(replica)
  return replica:state()
end
local OPS = {
  seen_add = function(k, v) o.seen:add(v + k) end,
  seen_merge = function(_, v) for i = 1, 3 do o.seen:merge({ v * 9 + i, "s" .. v }) end end,
  dict_set = function(k, v) o.dict:set("k" .. k, { v }) end,
  dict_fill = function(_, v) for i = 1, 40 do o.dict:set("k" .. i, { v }) end end,
  dict_remove = function(k) o.dict:set("k" .. k, nil) end,
  dict_clear = function() o.dict:clear() end,
  write = function(k, v) o.registers:write({ { "k" .. k, v } }) end,
  append = function(k, v) o.log:append("k" .. k % 2, v) end,
  insert = function(k, v) o.log:insert("gaps", 3 * k, v) end,
  commit = function(k) o.log:commit("k" .. k % 2, k) end,
  retain = function(k) o.log:retain("k" .. k % 2, k) end,
  up = function(k) o.up:add(k) end,
  sum = function(k) o.sum:add(k - 3) end,
  sum_merge = function(k) o.sum:merge(other(crdt.pn_counter, function(c) c:add(k) end)) end,
  g_set = function(_, v) o.g_set:add(v) end,
  or_add = function(k, v) o.or_set:add(v < 0 and v or k) end,
  or_merge = function(_, v) o.or_set:merge(other(crdt.or_set, function(s) s:add(v) end)) end,
  or_remove = function(k) o.or_set:remove(k) end,
  last = function(_, v) o.last:set(v) end,
  put = function(k, v) o.map:put("v" .. k, v, { ttl = k % 2 == 0 and 1e6 or nil }) end,
  increment = function(k) o.map:increment("c" .. k % 2, k) end,
  map_add = function(k) o.map:add("s", k) end,
  discard = function(k) o.map:discard("s", k) end,
  map_remove = function(k) o.map:remove(({ "v" .. k, "c0", "s" })[k % 3 + 1]) end,
}
local FAILURES = {
  bug = function() local _ = {} + 1 end,
  refusal = function() o.up:add(-1) end,
  limit = function() return ("x"):rep(1 << 40) end,
  reply = function() return 0 / 0 end,
}
on("change", function(body)
  for _, op in ipairs(body.ops) do OPS[op[1]](op[2], op[3]) end
  return body.failure and FAILURES[body.failure]()
end)

local function as_set(list)
  local set = {}
  for _, value in ipairs(list) do set["e" .. value] = true end
  return set
end
on("view", function()
  local own = { seen = as_set(o.seen:values()), dict = {}, registers = {}, log = {} }
  for _, value in ipairs(o.seen:values()) do assert(o.seen:has(value)) end
  for key, value in pairs(o.dict) do own.dict[key] = value end
  for _, write in ipairs(o.registers:all()) do own.registers[write[1]] = write[2] end
  for _, key in ipairs(o.log:keys()) do
    own.log[key] = { start = o.log:start(key), committed = o.log:committed(key), at = {} }
    for _, entry in ipairs(o.log:entries(key)) do own.log[key].at["o" .. entry[1]] = entry[2] end
  end
  local map = o.map:value()
  map.s = nil
  return { own = own, heard = heard, elements = as_set(o.map:get("s") or {}),
    shared = { up = o.up:value(), sum = o.sum:value(), g_set = as_set(o.g_set:value()),
      or_set = as_set(o.or_set:value()), last = o.last:value() or 0, map = map, failed = 0 } }
end)]==]

local function log_of(own, key)
  own.log[key] = own.log[key] or { start = 0, at = {} }
  return own.log[key]
end

-- What each operation does to the model: `own` is one node's, and `all` is the cluster's.
local MODEL = {
  seen_add = function(own, _, k, v) own.seen["e" .. v + k] = true end,
  seen_merge = function(own, _, _, v)
    for i = 1, 3 do own.seen["e" .. v * 9 + i], own.seen["es" .. v] = true, true end
  end,
  dict_set = function(own, _, k, v) own.dict["k" .. k] = { v } end,
  dict_fill = function(own, _, _, v) for i = 1, 40 do own.dict["k" .. i] = { v } end end,
  dict_remove = function(own, _, k) own.dict["k" .. k] = nil end,
  dict_clear = function(own) own.dict = {} end,
  write = function(own, _, k, v) own.registers["k" .. k] = v end,
  append = function(own, _, k, v)
    local log = log_of(own, "k" .. k % 2)
    local offset = log.start
    while log.at["o" .. offset] do offset = offset + 1 end
    log.at["o" .. offset] = v
  end,
  insert = function(own, _, k, v)
    local at = log_of(own, "gaps").at
    at["o" .. 3 * k] = at["o" .. 3 * k] or v
  end,
  commit = function(own, _, k)
    local log = log_of(own, "k" .. k % 2)
    log.committed = math.max(log.committed or 0, k)
  end,
  retain = function(own, _, k)
    local log = log_of(own, "k" .. k % 2)
    log.start = math.max(log.start, k)
    for offset = 0, k - 1 do log.at["o" .. offset] = nil end
  end,
  up = function(_, all, k) all.shared.up = all.shared.up + k end,
  sum = function(_, all, k) all.shared.sum = all.shared.sum + k - 3 end,
  sum_merge = function(_, all, k) all.shared.sum = all.shared.sum + k end,
  g_set = function(_, all, _, v) all.shared.g_set["e" .. v] = true end,
  or_add = function(_, all, k) all.shared.or_set["e" .. k] = true end,
  or_merge = function(_, all, _, v) all.shared.or_set["e" .. v] = true end,
  or_remove = function(_, all, k) all.shared.or_set["e" .. k] = nil end,
  last = function(_, all, _, v) all.shared.last = v end,
  put = function(_, all, k, v) all.shared.map["v" .. k] = v end,
  increment = function(_, all, k)
    all.shared.map["c" .. k % 2] = (all.shared.map["c" .. k % 2] or 0) + k
  end,
  map_add = function(_, all, k) all.elements["e" .. k] = true end,
  discard = function(_, all, k) all.elements["e" .. k] = nil end,
  map_remove = function(_, all, k)
    if k % 3 == 2 then
      all.elements = {}
    else
      all.shared.map[k % 3 == 0 and "v" .. k or "c0"] = nil
    end
  end,
}

local NAMES = require("hearsay.sorted").keys(MODEL)
local IDS, FAILURES = { "n0", "n1", "n2" }, { "bug", "refusal", "limit", "reply" }

local function check(seed, rounds)
  local has_disk = seed % 4 ~= 0
  local nodes = lab.start(SCRIPT, { nodes = 3, disk = has_disk, seed = seed, latency = 5 })
  local owns, all = {}, { elements = {},
    shared = { up = 0, sum = 0, last = 0, failed = 0, g_set = {}, or_set = {}, map = {} } }
  for _, id in ipairs(IDS) do
    owns[id] = { seen = {}, dict = {}, registers = {}, log = {} }
  end
  local function compare(id)
    assert.same({ own = owns[id], shared = all.shared, heard = all.shared,
      elements = all.elements }, assert(nodes:ask(id, { type = "view" })).value)
  end
  math.randomseed(seed)
  nodes:run(2)
  for round = 1, rounds do
    local id, ops, failing = IDS[math.random(#IDS)], json.array(), json.array()
    for place = 1, math.random(8) do
      ops[place] = { NAMES[math.random(#NAMES)], math.random(6), 100 * round + place }
      failing[place] = { ops[place][1], ops[place][2], -ops[place][3] }
      local failure = FAILURES[math.random(#FAILURES)]
      local _, err = nodes:ask(id, { type = "change", ops = failing, failure = failure })
      assert.equal(failure == "refusal" and 12 or 13, err.code)
      nodes:run(math.random() / 4)
      compare(id)
    end
    assert(nodes:ask(id, { type = "change", ops = ops }))
    for _, op in ipairs(ops) do
      MODEL[op[1]](owns[id], all, op[2], op[3])
    end
    -- Another failure comes before the peers and the callbacks have heard of that success.
    assert.is_nil((nodes:ask(id, { type = "change", ops = failing, failure = "bug" })))
    if has_disk and math.random(3) == 1 then
      nodes:restart(id)
    end
    nodes:run(6)
    for _, other in ipairs(IDS) do
      compare(other)
    end
  end
  assert.not_matches("stays", nodes:log("n0") .. nodes:log("n1") .. nodes:log("n2"))
end

for seed = 1, 24 do
  it(("seed %d%s"):format(seed, seed <= 4 and "" or " #full"), function()
    check(seed, seed <= 4 and 12 or 30)
  end)
end
