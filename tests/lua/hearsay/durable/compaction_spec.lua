-- #slow
-- Objects that are stored key by key are compacted in slices, while the script goes on.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

-- Each kind has 40 large keys. `put` overwrites some of them, and `read` returns their versions.
local KINDS = {
  dict = [[local it = durable.keep("it", dict.new())
    local function put(key, version) it:set(tostring(key), { version, PAD }) end
    local function get(key) return it:get(tostring(key))[1] end]],
  registers = [[local it = durable.keep("it", registers.new())
    local function put(key, version) it:write({ { key, { version, PAD } } }) end
    local function get(key) return it:get(key)[1] end]],
  or_set = [[local it = durable.keep("it", crdt.or_set.new())
    local function put(key, version)
      it:remove({ key, version - 1, PAD })
      it:add({ key, version, PAD })
    end
    local function get(key)
      local found
      for _, element in ipairs(it:value()) do
        found = element[1] == key and (found and -1 or element[2]) or found
      end
      return found
    end]],
  map = [[local it = durable.keep("it", crdt.map.new())
    local function put(key, version) it:put(tostring(key), { version, PAD }) end
    local function get(key) return it:get(tostring(key))[1] end]],
}
local HANDLERS = [[
  on("put", function(body) for key = 1, 40 do put(key, body.version) end end)
  on("read", function()
    for key = 2, 40 do assert(get(key) == get(1), "the keys differ") end
    return get(1)
  end)]]

for name, kind in pairs(KINDS) do
  local script = 'local PAD = ("x"):rep(2500) ' .. kind .. "\n" .. HANDLERS

  describe("the compaction of a " .. name, function()
    it("bounds the file, also across restarts", function()
      local nodes = lab.start(script)
      for version = 1, 100 do -- 10 MB
        lab.ask(nodes, "put", { version = version })
        nodes:run(0.3)
        if version % 2 == 0 then
          nodes:restart("n0")
        end
      end
      assert.is_true(#nodes:file("n0", lab.STORE) < 6 << 20)
      assert.equal(100, lab.ask(nodes, "read"))
    end)

    it("loses nothing in a power failure at any write", function()
      local nodes = lab.start(script)
      lab.ask(nodes, "put", { version = 1 })
      nodes:run(1)
      local synced = #nodes:file("n0", lab.STORE)
      nodes.world:disk_rule("n0", "sync", "hangs")
      for version = 2, 4 do
        nodes:tell("n0", { type = "put", version = version })
        nodes:run(0.3)
      end
      local all, latest = nodes:file("n0", lab.STORE), 1
      assert.is_true(#all > 450000, "four versions, and a copy")
      for _, bytes in ipairs(lab.crashes(all, synced)) do
        assert.is_nil(lab.boot(nodes, { [lab.STORE] = bytes }))
        local version = lab.ask(nodes, "read")
        assert.is_true(version >= latest)
        latest = version
      end
      assert.equal(4, latest)
    end)
  end)
end

it("a dict that is changed and cleared during its compaction keeps its last contents", function()
  local nodes = lab.start([[local it = durable.keep("it", dict.new())
    on("churn", function(body)
      for step = 1, 300 do
        for _ = 1, 30 do
          local key = tostring(node.random(600))
          it:set(key, node.random(4) > 1 and ("x"):rep(300) .. step or nil)
        end
        if step == body.clear_at then it:clear() end
        node.send("n0", { type = "note" })
        node.sleep(0)
      end
    end)
    node.on("note", function() end)
    on("read", function()
      local all = {}
      for part in it:parts() do for key, value in pairs(part) do all[key] = value end end
      return all
    end)]])
  for clear_at = 250, 310, 10 do
    lab.ask(nodes, "churn", { clear_at = clear_at })
    local before = lab.ask(nodes, "read")
    nodes:restart("n0")
    assert.same(before, lab.ask(nodes, "read"))
  end
end)

it("removing the keys of a dict frees their room on disk #slow", function()
  local nodes = lab.start([[local values = durable.keep("values", dict.new())
    on("set", function(body)
      for i = body.from, body.from + 99 do
        values:set("k" .. i, body.size and ("x"):rep(body.size))
      end
    end)]])
  for _, size in ipairs({ 10000, false }) do
    for from = 0, 1900, 100 do
      lab.ask(nodes, "set", { from = from, size = size or nil })
      nodes:run(0.5)
    end
  end
  nodes:run(5)
  assert.is_true(#nodes:file("n0", lab.STORE) < 5e6)
end)
