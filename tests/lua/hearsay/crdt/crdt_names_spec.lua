-- Each object of a node is its own replica, and states do not collect needless names.

local node_lab = dofile("tests/lua/hearsay/node_lab.lua")

-- In each script, `new()` makes an object, `change(it, i)` makes its i-th change, and `size(it)`
-- counts the changes that it has.
local TYPES = {
  g_counter = { "crdt.g_counter", "it:add(1)", "it:value()" },
  pn_counter = { "crdt.pn_counter", "it:add(i % 2 == 0 and -1 or 1 << 20)",
    "(it:value() + 9999 >> 20) + (-it:value() & 0xfffff)" },
  or_set = { "crdt.or_set", "it:add(i)", "#it:value()" },
  map = { "crdt.map", "it:add('set', i)", "#it:get('set')" },
  ["map of counters"] = { "crdt.map", "it:increment('count')", "it:get('count')" },
  version_vector = { "clock.version_vector", "it:advance()", "sum(it:values())" },
}

local SCRIPT = [[
local json, new = require "hearsay.json", require("hearsay.%s").new
local function sum(list)
  local total = 0
  for _, count in ipairs(list) do total = total + count end
  return total
end
local function change(it, i) %s end
local function size(it) return %s end
local function copy_of(it)
  local copy = new()
  copy:merge(json.decode(json.encode(it:state())))
  return copy
end
local function count_names(it)
  local found = require("hearsay.seen").new()
  for name in json.encode(it:state()):gmatch('"n0@[^"]*"') do found:add(name) end
  return #found
end
node.on("go", function()
  local it = new()
  %s
  return { type = "go_ok", size = size(it), names = count_names(it) }
end)
]]

for title, parts in pairs(TYPES) do
  describe("a " .. title, function()
    --- Runs code that changes the object `it`. Returns its number of changes and of names.
    ---@param code string
    ---@return integer[]
    local function run(code)
      local reply = assert(node_lab.answer(SCRIPT:format(parts[1], parts[2], parts[3], code)))
      return { reply.size, reply.names }
    end

    it("keeps the changes of another object of its node in a merge", function()
      assert.same({ 7, 2 }, run([[
        local other = new()
        for i = 1, 7 do change(i <= 3 and it or other, i) end
        it:merge(other:state())]]))
    end)

    it("keeps the changes of two copies of itself", function()
      assert.same({ 4, 3 }, run([[
        change(it, 1)
        local a, b = copy_of(it), copy_of(it)
        change(a, 2) change(b, 3) change(it, 4)
        it:merge(a:state()) it:merge(b:state())]]))
    end)

    it("has one name if each change loads the state into a new object", function()
      assert.same({ 50, 1 }, run("for i = 1, 50 do it = copy_of(it) change(it, i) end"))
    end)

    it("has two names if copies are changed and dropped between its changes", function()
      assert.same({ 50, 2 }, run("for i = 1, 50 do change(it, i) change(copy_of(it), 99) end"))
    end)

    it("gets no name from an object that only merges", function()
      assert.same({ 1, 1 }, run("change(it, 1) it:merge(copy_of(it):state()) it = copy_of(it)"))
    end)

    it("loses nothing among random copies, changes and merges", function()
      assert.equal(300, run([[
        local all = { it, new(), new(), new() }
        for i = 1, 300 do
          local a, b = node.random(4), node.random(4)
          change(all[a], i)
          if i % 3 == 0 then
            all[b] = copy_of(all[b])
          elseif i % 3 == 1 then
            all[b]:merge(all[a]:state())
          end
        end
        it = new()
        for _, other in ipairs(all) do it:merge(other:state()) end]])[1])
    end)
  end)
end

it("of two registers of a node, the one that was written later wins", function()
  assert.same({ "last", "last" }, node_lab.answer([[
    node.on("go", function()
      local new = require("hearsay.crdt.lww_register").new
      local new_many = require("hearsay.registers").new
      local a, b, many_a, many_b = new(), new(), new_many(), new_many()
      for _, value in ipairs({ "x", "y", "z" }) do
        b:set(value)
        many_b:write({ { 1, value } })
      end
      a:set("last")
      b:merge(a:state())
      many_b:merge(many_a:write({ { 1, "last" } }))
      return { type = "go_ok", values = { b:value(), many_b:get(1) } }
    end)]]).values)
end)

for _, clock in ipairs({ "lamport", "hybrid" }) do
  it("two " .. clock .. " clocks of a node give different stamps", function()
    assert.not_equal(0, node_lab.answer(([[
      local clock = require "hearsay.clock.%s"
      local options = clock.is_stamp == nil and { now = node.now } or nil
      node.on("go", function()
        local order = clock.compare(clock.new(options):stamp(), clock.new(options):stamp())
        return { type = "go_ok", order = order }
      end)]]):format(clock)).order)
  end)
end

it("two replicated maps of a node keep their changes in a merge", function()
  local nodes = node_lab.start([[
    local gossip, map = require "hearsay.crdt.gossip", require "hearsay.crdt.map"
    local a, b = map.new(), map.new()
    gossip.start(a, { name = "a" })
    gossip.start(b, { name = "b" })
    node.on("go", function()
      a:increment("count", 3)
      b:increment("count", 4)
      a:merge(b:state())
      return { type = "go_ok" }
    end)
    node.on("read", function()
      return { type = "read_ok", counts = { a:get("count"), b:get("count") } }
    end)
  ]], { nodes = 3, strict = true })
  assert(nodes:ask("n0", { type = "go" }))
  nodes:run(15)
  assert.same({ 7, 4 }, nodes:ask("n2", { type = "read" }).counts)
end)

it("a counter keeps its counts after the node has forgotten its name #slow", function()
  assert.equal(5, node_lab.answer([[
    local new = require("hearsay.crdt.g_counter").new
    node.on("go", function()
      local it, copy, other = new(), new(), nil
      it:add(1)
      copy:merge(it:state())
      for i = 1, 1 << 18 do -- the last of these takes the first name's place in the node's memory
        other = new()
        other:add(1)
        if i % 1000 == 0 then node.sleep(0) end
      end
      it:add(1) copy:add(1) other:add(1)
      it:merge(copy:state()) it:merge(other:state())
      return { type = "go_ok", value = it:value() }
    end)]]).value)
end)
