-- #slow
-- A store refuses new data while it can still compact, so removing data always frees it.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

local DISK_BYTES = 4 << 20

-- Each kind has `put` and `remove`. A value has many quotes, which the store's file escapes again.
local KINDS = {
  dict = [[local it = durable.keep("it", dict.new())
    local function put(key, value) it:set(key, value) end
    local function remove(key) it:set(key, nil) end
    on("count", function() return #it end)
    on("clear", function() it:clear() end)]],
  map = [[local it = durable.keep("it", crdt.map.new())
    local function put(key, value) it:put(key, value) end
    local function remove(key) it:remove(key) end
    on("count", function() return #it:keys() end)]],
  or_set = [[local it = durable.keep("it", crdt.or_set.new())
    local function put(key, value) it:add({ key, value }) end
    local function remove(key) it:remove({ key, VALUE }) end
    on("count", function() return #it:value() end)]],
}
local HANDLERS = [[
  on("put", function(body) for key = body.from, body.to do put("k" .. key, VALUE) end end)
  on("remove", function(body) for key = body.from, body.to do remove("k" .. key) end end)
  on("move", function(body) remove("k" .. body.from) put("new", { VALUE, VALUE }) end)
  local removals = durable.keep("removals", crdt.g_counter.new())
  on("tally", function(body) remove("k" .. body.from) removals:add(1) put("last", body.from) end)
  on("read", function() end)

  -- Stops a compaction in the background for good, once the file has reached a length.
  local is_stalled, sleep = false, node.sleep
  on("stall", function(body)
    function node.sleep(seconds)
      is_stalled = require("hearsay.durable.store").file.logs:size() > body.bytes
      sleep(is_stalled and 1000 or seconds)
    end
  end)
  on("is_stalled", function() return is_stalled end)]]

local ITEM_BYTES, BATCH = 1000, 10
local VALUE = 'local VALUE = {} for i = 1, 50 do VALUE[i] = ("x"):rep(17) end '

-- A full simulated disk has only the room of the files that were deleted since.
local function start(kind)
  local nodes = lab.start(VALUE .. KINDS[kind] .. "\n" .. HANDLERS)
  nodes:kill("n0")
  nodes:file("n0", "ballast", ("x"):rep(DISK_BYTES))
  nodes.world:disk_rule("n0", "append", "full")
  nodes:file("n0", "ballast", false)
  nodes:start("n0")
  return nodes
end

-- Returns the code of the error, if there is one.
local function try(nodes, name, from, to)
  local _, err = nodes:ask("n0", { type = name, from = from, to = to or from })
  return err and err.code
end

-- Adds keys until the store refuses them for good. Returns their number.
local function fill(nodes)
  for count = 0, DISK_BYTES // ITEM_BYTES, BATCH do
    if try(nodes, "put", count, count + BATCH - 1) then
      nodes:run(2)
      if try(nodes, "put", count, count + BATCH - 1) == 11 then
        return count
      end
    end
  end
end

for kind in pairs(KINDS) do
  describe("a full store with a " .. kind, function()
    it("undoes a removal that more data follows, but takes a note of it", function()
      local nodes = start(kind)
      fill(nodes)
      local before = lab.files(nodes)
      for key = 0, 20 do
        assert.equal(11, try(nodes, "move", key))
      end
      assert.same(before, lab.files(nodes))
      assert.is_nil(try(nodes, "tally", 0))
    end)

    it("takes single removals, also across restarts, and then new data", function()
      local nodes = start(kind)
      local count = fill(nodes)
      assert.is_true(count * ITEM_BYTES > DISK_BYTES * 0.3, count)
      assert.matches("its store needs the rest of its disk", nodes:log("n0"))
      assert.is_nil(try(nodes, "read"))
      for key = 0, count // 2 do
        assert.is_nil(try(nodes, "remove", key), key)
        if key % 150 == 0 then
          nodes:restart("n0")
        end
      end
      nodes:run(2)
      for key = 0, count // 3, BATCH do
        assert.is_nil(try(nodes, "put", key, key + BATCH - 1), key)
      end
    end)

    it("takes the removal of all keys at once", function()
      local nodes = start(kind)
      local count = fill(nodes)
      assert.is_nil(try(nodes, "remove", 0, count))
      nodes:run(2)
      assert.is_true(fill(nodes) > 0.9 * count)
    end)

    it("takes changes after a kill has left most of a copy in its file", function()
      -- About 22% of the disk. The file escapes the elements of an or_set twice.
      local nodes, count = start(kind), kind == "or_set" and 700 or 830
      lab.ask(nodes, "stall", { bytes = DISK_BYTES * 0.56 })
      local key = 0
      while not lab.ask(nodes, "is_stalled") do
        assert.is_true(key < 3 * count, "no compaction has begun")
        assert.is_nil(try(nodes, "put", key % count, key % count + BATCH - 1), key)
        nodes:run(0.01)
        key = key + BATCH
      end
      nodes:restart("n0")
      for from = 0, count - BATCH, BATCH do
        assert.is_nil(try(nodes, "put", from, from + BATCH - 1), from)
      end
      nodes:restart("n0")
      assert.equal(count, lab.ask(nodes, "count"))
    end)

    it("takes overwrites of all its keys at once", function()
      local nodes, count = start(kind), DISK_BYTES // ITEM_BYTES * 3 // 10
      for _ = 1, 4 do
        assert.is_nil(try(nodes, "put", 1, count), nodes:log("n0"))
      end
      nodes:restart("n0")
      assert.equal(count, lab.ask(nodes, "count"))
    end)

    it("can be overwritten for ever if it is nearly full", function()
      local count = fill(start(kind)) * 9 // 10
      local nodes = start(kind)
      for _ = 1, 4 do
        for key = 0, count - BATCH, BATCH do
          assert.is_nil(try(nodes, "put", key, key + BATCH - 1), key)
          nodes:run(0.01)
        end
      end
    end)
  end)
end

it("a full store takes the clear of a dict", function()
  local nodes = start("dict")
  local count = fill(nodes)
  assert.is_nil(try(nodes, "clear"))
  nodes:run(2)
  assert.is_true(fill(nodes) > 0.9 * count)
end)
