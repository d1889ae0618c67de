-- #host
-- Each list that a set or a log returns, against each function that takes a list.

local g_set = require "hearsay.crdt.g_set"
local json = require "hearsay.json"
local log = require "hearsay.log"
local seen = require "hearsay.seen"
local topology = require "hearsay.topology"

local VALUES, ENTRIES = { 10, "a,b", false, { x = { 1.5 } } }, { { 0, 7 }, { 1, "x" } }

local function logs()
  local made = log.new()
  made:append("k", 7)
  made:append("k", "x")
  return made
end

local LISTS = {
  ["a set"] = { VALUES, function() return seen.new(VALUES) end, is_set = true },
  since = { VALUES, function() return seen.new({ 1, table.unpack(VALUES) }):since(1) end },
  ["an empty since"] = { {}, function() return seen.new(VALUES):since(9) end },
  difference = { VALUES, function() return seen.new(VALUES):difference(seen.new():digest()) end },
  values = { VALUES, function() return seen.new(VALUES):values() end },
  read = { ENTRIES, function() return logs():read("k") end },
  entries = { ENTRIES, function() return logs():entries("k") end },
  keys = { { "k" }, function() return logs():keys() end },
}

local function collect(...)
  local all = {}
  for key, value in ... do
    all[key] = value
  end
  return all
end

local READERS = {
  length = function(list) return #list end,
  index = function(list) return { list[0], list[1], list[2.0], list[99] } end,
  ipairs = function(list) return collect(ipairs(list)) end,
  pairs = function(list) return collect(pairs(list)) end,
  unpack = function(list) return { table.unpack(list) } end,
  move = function(list) return table.move(list, 1, #list, 1, {}) end,
  encode = json.encode,
  is_array = json.is_array,
  array = function(list) return json.encode(json.array(list)) end,
  new = function(list) return seen.new(list):values() end,
  element = function(list) return seen.new({ list }):values() end,
  merge = function(list)
    local set = seen.new({ 10 })
    return { set:merge(list), set:values() }
  end,
  g_set = function(list)
    local set = g_set.new()
    return { set:merge(list), set:value() }
  end,
  append = function(list)
    local made = log.new()
    made:append("k", list)
    return made:entries("k")
  end,
}

-- These need a table, which a set is not.
local OF_TABLES = {
  next = function(list) return collect(next, list) end,
  rawlen = rawlen,
  same = function(list) return list end,
  insert = function(list)
    table.insert(list, 5)
    return json.encode(list)
  end,
  remove = function(list) return { table.remove(list), #list, json.encode(list) } end,
}

for name, case in pairs(LISTS) do
  it(name .. " behaves as an array", function()
    for _, uses in ipairs(case.is_set and { READERS } or { READERS, OF_TABLES }) do
      for use, fn in pairs(uses) do
        assert.same(fn(json.array({ table.unpack(case[1]) })), fn((case[2]())), use)
      end
    end
  end)
end

describe("a list from a set", function()
  it("can be sorted, joined, and be the ids of a graph", function()
    local set = seen.new({ "b", "a" })
    local list = set:since()
    table.sort(list)
    assert.same({ "a b", "b a" }, { table.concat(list, " "), table.concat(set, " ") })
    assert.same({ a = { "b" }, b = { "a" } }, topology.line(set))
  end)

  it("is counted and encoded without being decoded", function()
    local list = seen.new(VALUES):since()
    local mark = debug.getmetatable(list)
    assert.same({ 4, json.encode(VALUES) }, { #list, json.encode(list) })
    assert.equal(mark, debug.getmetatable(list))
    assert.equal(10, list[1])
    assert.not_equal(mark, debug.getmetatable(list))
  end)
end)

describe("a set", function()
  it("merges with itself", function()
    local set = seen.new(VALUES)
    assert.equal(0, set:merge(set))
  end)

  it("refuses an assignment, and anything but a list", function()
    assert.error_matches(function() table.insert(seen.new(), 1) end, "only by add and merge")
    assert.error_matches(function() seen.new(json.raw("[1]")) end, "expected a list")
    assert.error_matches(function() seen.new(log.new()) end, "table expected")
  end)
end)
