-- The replicated map: its merges beside those of Yjs (map.js), the bytes of a change, and its
-- memory after many removals. A merge starts from the bytes of a message.

local json = require "hearsay.json"
local map = require "hearsay.crdt.map"
local map_delta = require "hearsay.crdt.map.delta"
local sample = require "sample"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local ENTRIES, CHANGES, ROUNDS = 100000, 20000, 3
local KEYS, PUTS = 1000, 1000000

local NODE = [[
local node = require "hearsay"
local entries = require("hearsay.crdt.map").new()
require("hearsay.crdt.gossip").start(entries)
node.on("put", function(msg)
  for i = msg.body.first, msg.body.last do entries:put("key " .. i, "value " .. i) end
  return { type = "put_ok" }
end)
]]

local bench_map = {}

local function merge_all(reader, texts)
  collectgarbage()
  local start = os.clock()
  for _, text in ipairs(texts) do
    assert(reader:merge(json.decode(text)))
  end
  return os.clock() - start
end

local function our_merges()
  local writer, reader = map.new({ replica = "writer" }), map.new({ replica = "reader" })
  for i = 1, ENTRIES do
    writer:put("key " .. i, "value " .. i)
  end
  local state, updates = json.encode(writer:state()), {}
  for i = 1, CHANGES do
    local before = writer.store:vector()
    writer:put("key " .. i * 7919 % ENTRIES + 1, "other " .. i)
    updates[i] = json.encode(map_delta.make(writer.store, before, 0))
  end
  local seconds = { whole = merge_all(reader, { state }), single = merge_all(reader, updates) }
  assert(#reader:keys() == ENTRIES and reader:get("key " .. 7919 % ENTRIES + 1) == "other 1")
  return seconds
end

local function compare_merges(bench)
  local has_yjs = os.execute("[ -d vendor/local/bench/node_modules/yjs ] && command -v node "
    .. ">/dev/null")
  if not has_yjs then
    print("map: no baseline, since Node.js or Yjs is missing; scripts/deps bench gets Yjs with npm")
  end
  local ours, theirs = { whole = {}, single = {} }, { whole = {}, single = {} }
  for round = 1, ROUNDS do
    for name, seconds in pairs(our_merges()) do
      ours[name][round] = seconds
    end
    if has_yjs then
      local line = shell.output(("node tests/project/bench/map.js %d %d"):format(ENTRIES, CHANGES))
      for name, seconds in pairs(assert(json.decode(line))) do
        theirs[name][round] = seconds
      end
    end
  end
  for _, row in ipairs({ { "whole", "100,000 entries", ENTRIES },
    { "single", "single changes", CHANGES } }) do
    local key, name, count = table.unpack(row)
    bench.report({ group = "map", name = "map, merge of " .. name, unit = "us/entry", target = 1,
      figure = sample.median(ours[key]) / count * 1e6,
      baseline = has_yjs and sample.median(theirs[key]) / count * 1e6 or nil })
  end
end

-- The messages that a peer gets within a second, without the offers that also come when idle.
local function bytes_of_a_change()
  local nodes, bytes = testing.start(NODE, { nodes = 2, strict = true }), 0
  assert(nodes:ask("n0", { type = "put", first = 1, last = ENTRIES }))
  nodes:run(10)
  nodes:sent()
  assert(nodes:ask("n0", { type = "put", first = ENTRIES // 2, last = ENTRIES // 2 }))
  nodes:run(1)
  for _, msg in ipairs(nodes:sent()) do
    if msg.dest == "n1" and msg.body.type ~= "state_offer" then
      bytes = bytes + #json.encode({ src = msg.src, dest = msg.dest, body = msg.body })
    end
  end
  return bytes
end

local function kilobytes()
  collectgarbage()
  collectgarbage() -- what the first one has finalized
  return collectgarbage("count")
end

-- The memory that dropping the map frees.
local function memory_after(puts)
  local held = { map.new({ replica = "writer" }) }
  for i = 1, puts do
    held[1]:remove("key " .. i % KEYS)
    held[1]:put("key " .. i % KEYS, "value " .. i)
  end
  local with_map = kilobytes()
  held[1] = nil
  return with_map - kilobytes()
end

function bench_map.run(bench)
  if bench.wants("map, merge") then
    compare_merges(bench)
  end
  if bench.wants("map, one change") then
    bench.report({ group = "map", name = "map, one change of 100,000", unit = "bytes", most = 300,
      figure = bytes_of_a_change() })
  end
  if bench.wants("map, memory") then
    bench.report({ group = "map", name = "map, memory after a million removals",
      unit = "x a fresh map", most = 2, figure = memory_after(PUTS) / memory_after(KEYS) })
  end
end

return bench_map
