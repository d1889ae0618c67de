-- A dict in a node: its memory, and its keys on disk. raft/units/dict_spec.lua tests its methods.

local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")
local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

describe("a dict in a node", function()
  it("has the same values after a restart", function()
    local nodes = lab.start([[local it = durable.keep("it", dict.new())
      local values = { 2.0, -0.0, 0.1 + 0.2, math.mininteger, false, json.null, "", "a\0\n\"é", {},
        json.array(), json.raw(" [1, 2] "), seen.new({ 1 }), ("x"):rep(100000) }
      on("fill", function() for i, value in ipairs(values) do it:set('"\n' .. i, value) end end)
      on("read", function()
        local texts = {}
        for key, value in pairs(it) do table.insert(texts, key .. json.encode(value)) end
        return texts
      end)]])
    lab.ask(nodes, "fill")
    local before = lab.ask(nodes, "read")
    assert.equal(13, #before)
    nodes:restart("n0")
    assert.same(before, lab.ask(nodes, "read"))
  end)

  it("refuses a value that is too deep for a message, if it is stored", function()
    local nodes = lab.start([[local it = durable.keep("it", dict.new())
      on("set", function(body)
        local value = 1
        for _ = 1, body.depth do value = { value } end
        it:set("k", value)
      end)]])
    lab.ask(nodes, "set", { depth = 124 })
    for _, depth in ipairs({ 125, 200 }) do
      assert.equal(12, select(2, nodes:ask("n0", { type = "set", depth = depth })).code)
    end
  end)

  local MEMORY = [[local it = dict.new()
    local function fill(from)
      for i = from, from + 99 do it:set("k" .. i, ("x"):rep(1000)) end
    end
    on("fill", function(body) fill(body.from) return collectgarbage("count") end)
    on("flood", function() for from = 0, 1e9, 100 do fill(from) end end)
    on("clear", function(body) it:clear() return #("x"):rep(body.bytes) end)
    on("replace", function() it = dict.new() end)]]

  local function start_small()
    return limits_lab.start({ "--max-memory", "4000000" }, lab.script(MEMORY), { strict = false })
  end

  local function fill_up(nodes)
    for from = 0, 10000, 100 do
      local reply, err = nodes:ask("n0", { type = "fill", from = from })
      if not reply then
        assert.equal(11, err.code)
        return from
      end
      assert.is_true(reply.value < 2500, "the items are outside Lua's heap")
    end
  end

  it("counts towards the memory limit, until it is cleared or dropped", function()
    local nodes = start_small()
    for _, way in ipairs({ "clear", "replace", "clear" }) do
      local count = fill_up(nodes)
      assert.is_true(count > 2500 and count <= 4000, count)
      lab.ask(nodes, way, { bytes = 0 })
      nodes:run(1)
    end
  end)

  it("stops at the hard limit, and its garbage makes room at once", function()
    local nodes = start_small()
    assert.equal(13, select(2, nodes:ask("n0", { type = "flood" })).code)
    assert.equal(2000000, lab.ask(nodes, "clear", { bytes = 2000000 }))
  end)
end)
