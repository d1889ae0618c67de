-- A node never ignores or misreads what its store has.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

local function script(set, map)
  return ([[local values, map = durable.keep(%s), durable.keep(%s)
    on("add", function()
      values:add(#values)
      map:put("large", ("x"):rep(300000))
      map:increment("n")
    end)
    on("read", function() return { #values, map:get("n") or 0, #(map:get("large") or "") } end)]])
    :format(set or '"a", seen.new()', map or '"m", crdt.map.new()')
end
local RENAMED = script('"b", seen.new(), { was = "a" }', '"n", crdt.map.new(), { was = "m" }')
local ONE = { 1, 1, 300000 }

describe("a node with stored objects", function()
  local old
  before_each(function()
    old = lab.start(script() .. ' durable.keep("unused", crdt.g_counter.new())')
    lab.ask(old, "add")
    old:run(1)
  end)

  local function refusal(text, options)
    local nodes, why = lab.deploy(old, text, options)
    assert.equal(old:file("n0", lab.STORE), nodes:file("n0", lab.STORE))
    return why
  end

  it("refuses a script that has renamed one, and names both remedies", function()
    assert.matches('has the object "a", which this script does not keep.* { was = "a" }.* '
      .. 'durable.drop%("a"%)', refusal(script('"b", seen.new()')))
  end)

  it("refuses a script that keeps nothing, or runs with durable=false", function()
    assert.matches('the start failed: .*has the object "a"', refusal(""))
    assert.matches("`durable` is off", refusal(script(), { args = { durable = false } }))
  end)

  it("refuses an object of another kind", function()
    assert.matches('"a" in hearsay.store has the state of another type',
      refusal(script('"a", dict.new()')))
  end)

  it("refuses a file that is cut to nothing", function()
    assert.matches("it is empty, so its data is gone", lab.boot(old, { [lab.STORE] = "" }))
  end)

  describe("after a script that has added an object", function()
    local ADDED = script() .. [[ local hits = durable.keep("hits", crdt.g_counter.new())
      on("hit", function() hits:add(1) return hits:value() end)]]
    local FIRST = script() .. ' durable.keep("unused", crdt.g_counter.new())'

    before_each(function()
      old = lab.deploy(old, ADDED .. ' durable.keep("unused", crdt.g_counter.new())')
      lab.ask(old, "hit")
      old:run(1)
    end)

    it("can be rolled back, and keeps that object for the next deployment", function()
      local nodes, why = lab.deploy(old, FIRST)
      assert.is_nil(why)
      assert.same(ONE, lab.ask(nodes, "read"))
      assert.matches('"hits" of a later script', nodes:log("n0"))
      nodes:restart("n0")
      lab.ask(nodes, "add")
      assert.equal(2, lab.ask(lab.deploy(nodes, ADDED), "hit"))
    end)

    it("refuses an edited script without that object, and one without a disk", function()
      assert.matches('has the object "hits"', refusal(FIRST .. " local _ = seen.new()"))
      assert.matches("`durable` is off", refusal(FIRST, { args = { durable = false } }))
    end)

    it("refuses a rollback across a rename", function()
      old = lab.deploy(old, RENAMED .. ' durable.drop("hits")')
      old:run(1)
      assert.matches('has the object "b"', select(2, lab.deploy(old, FIRST)))
    end)
  end)

  it("renames them, and back again", function()
    local nodes = lab.deploy(old, RENAMED)
    assert.same(ONE, lab.ask(nodes, "read"))
    lab.ask(nodes, "add")
    nodes = lab.deploy(nodes,
      script('"a", seen.new(), { was = "b" }', '"m", crdt.map.new(), { was = "n" }'))
    nodes:restart("n0")
    assert.same({ 2, 2, 300000 }, lab.ask(nodes, "read"))
  end)

  it("renames them whenever the power fails #slow", function()
    local before = old:file("n0", lab.STORE)
    local nodes = lab.deploy(old, RENAMED)
    local after = before .. nodes:file("n0", lab.STORE):sub(#before + 1) -- with the old header
    for _, bytes in ipairs(lab.crashes(after, #before)) do
      assert.is_nil(lab.boot(nodes, { [lab.STORE] = bytes }))
      assert.same(ONE, lab.ask(nodes, "read"))
    end
  end)

  it("refuses an earlier name if both names have data", function()
    local nodes = lab.deploy(old, script() .. ' durable.keep("b", seen.new({ 1 }))')
    nodes:run(1)
    assert.matches('has both "a" and "b"', select(2, lab.deploy(nodes, RENAMED)))
  end)

  it("drops them for good", function()
    local nodes, why = lab.deploy(old, 'durable.drop("a") durable.drop("m")')
    assert.is_nil(why)
    nodes = lab.deploy(nodes, script())
    assert.same({ 0, 0, 0 }, lab.ask(nodes, "read"))
    lab.ask(nodes, "add")
    nodes:restart("n0")
    assert.same(ONE, lab.ask(nodes, "read"))
  end)
end)

describe("durable.keep", function()
  for code, expected in pairs({
    ['durable.keep("a", {})'] = "expected a set of hearsay.seen",
    ['durable.keep("a b", seen.new())'] = "expected a name",
    ['durable.keep("a", seen.new()) durable.keep("a", dict.new())'] = 'two objects have the name',
    ['durable.keep("b", durable.keep("a", dict.new()))'] = 'is stored as "a" already',
  }) do
    it("raises at the script's line: " .. expected, function()
      assert.error_matches(function() lab.start(code) end, "lua:7: .*" .. expected)
    end)
  end
end)

describe("a salvaged store", function()
  local SCRIPT = [[
    local values, set = durable.keep("values", seen.new()), durable.keep("set", crdt.or_set.new())
    local map = durable.keep("map", crdt.map.new())
    on("add", function(body)
      values:add("value" .. body.n)
      set:add("element" .. body.n)
      map:put("key" .. body.n, 1)
    end)
    on("read", function() return { #values, #set:value(), #map:keys() } end)]]

  for damaged, case in pairs({
    value2 = { { 2, 3, 3 }, '"values" in hearsay.store has lost the changes of up to 1 of its 3' },
    element2 = { { 3, 1, 3 }, '"set" in hearsay.store has lost all changes since its first' },
    key2 = { { 3, 3, 1 }, '"map" in hearsay.store has lost all changes since its first' },
    value3 = { { 2, 3, 3 }, "Any object may have lost its latest changes" },
  }) do
    it("keeps what is safe, and says what is lost: " .. damaged, function()
      local nodes = lab.start(SCRIPT)
      for n = 1, 3 do
        lab.ask(nodes, "add", { n = n })
      end
      local bytes = nodes:file("n0", lab.STORE):gsub(damaged, damaged:upper())
      assert.matches("cannot use hearsay.store", lab.boot(nodes, { [lab.STORE] = bytes }))
      assert.is_nil(lab.boot(nodes, { [lab.STORE .. "+salvage"] = bytes }))
      assert.same(case[1], lab.ask(nodes, "read"))
      assert.matches(case[2], nodes:log("n0"), 1, true)
      lab.ask(nodes, "add", { n = 4 })
      nodes:restart("n0")
      assert.same({ case[1][1] + 1, case[1][2] + 1, case[1][3] + 1 }, lab.ask(nodes, "read"))
    end)
  end

  it("has the state before a damaged last one", function()
    local nodes = lab.start([[local it = durable.keep("it", crdt.lww_register.new())
      on("set", function(body) it:set("state" .. body.n) end)
      on("read", function() return it:value() end)]])
    for n = 1, 4 do
      lab.ask(nodes, "set", { n = n })
      nodes:restart("n0")
    end
    local bytes = nodes:file("n0", lab.STORE):gsub("state4", "STATE4")
    assert.is_nil(lab.boot(nodes, { [lab.STORE .. "+salvage"] = bytes }))
    assert.equal("state3", lab.ask(nodes, "read"))
  end)
end)
