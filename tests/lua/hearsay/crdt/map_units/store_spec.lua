-- The cells of a map, their deadlines, and what they leave behind.

local lab = dofile("tests/lua/hearsay/crdt/map_units/lab.lua")

describe("a map's store", function()
  it("invariant 6: has a digest of its events and lasting cells", function()
    local host = lab.start()
    local a, b, c = lab.replicas("a", "b", "c")
    a:put("k", 1)
    b:put("k", 1)
    assert.not_equal(a.store:digest(), b.store:digest())
    a:put("k", 2)
    local before = a.store:digest()
    a:put("brief", 1, { ttl = 1 })
    assert.not_equal(before, a.store:digest())
    c:merge(a:state())
    host.time = 2
    a:refresh()
    local late = lab.replicas("late")
    late:merge(a:state())
    assert.same({ a.store:digest(), a.store:digest() }, { c.store:digest(), late.store:digest() })
    c.store:clear(c.store.lives.a, 3)
    assert.not_equal(a.store:digest(), c.store:digest())
  end)

  it("invariant 5: counts a life as an owner until its last marker has gone", function()
    local host = lab.start()
    local nobody = host.map.store:owners()
    host.map:put("k", 1, { ttl = 10 })
    for _, step in ipairs({ { 9, true }, { 10, true }, { 24, true }, { 26, false } }) do
      host.time = step[1]
      host.map:refresh()
      assert.equal(step[2], host.map.store:owners() ~= nobody)
    end
  end)

  it("expires entries in the order of their deadlines", function()
    for _, stride in ipairs({ 5, 7, 12, 22 }) do
      local host = lab.start()
      for i = 1, 22 do
        local ttl = i * stride % 23
        host.map:put("k" .. ttl, 1, { ttl = ttl })
      end
      host.map:put("k3", "stays")
      for time = 1, 22 do
        host.time = time
        assert(host.map:has("k" .. time) == (time == 3), time)
        assert(time == 22 or host.map:has("k" .. time + 1), time)
      end
    end
  end)

  it("invariant 1: drops the deadline of a cell that an error has kept out", function()
    local store = lab.start().map.store
    store.deadlines:add({ life = store:life("a"), number = 1, expires_at = 1 })
    assert.is_nil(store.deadlines:first_due(2))
  end)

  it("invariant 10: frees the deadline of a renewed entry, and keeps the others", function()
    local host = lab.start()
    host.map:put("other", 1, { ttl = 1 })
    local heap = host.map.store.deadlines.heap
    for _ = 1, 10 do
      host.map:put("k", 1, { ttl = 5 })
    end
    assert.is_true(#host.map.store.deadlines.heap <= 4)
    assert.is_false(heap == host.map.store.deadlines.heap)
    host.time = 1
    assert.same({ "k" }, host.map:keys())
  end)

  it("invariant 10: frees removed entries with deadlines once memory is short", function()
    local host, sizes = lab.start(), {}
    lab.fill(host.map, 8, 1, { ttl = 5 })
    for i, shortages in ipairs({ 0, 1, 1 }) do
      host.map:remove("k" .. i)
      host.shortages = shortages
      host:run(0.1)
      sizes[i] = #host.map.store.deadlines.heap
    end
    assert.same({ 8, 6, 6 }, sizes)
  end)

  it("invariant 10: does not visit all entries for a read or a removal", function()
    local host = lab.start()
    local store = host.map.store
    lab.fill(host.map, 60, 1, { ttl = 100 })
    host.map:put("brief", 1, { ttl = 5 })
    host.map:remove("k60")
    lab.within(300, function() store:clear(store.lives[host.life], 1) end)
    lab.within(100, function() store:expire(4) end)
    store:expire(5)
    lab.within(100, function() store:expire(5.5) end)
  end)

  -- Lua frees the room of deleted keys only with their table.
  it("invariant 10: replaces a large table once, when a quarter of it is left", function()
    local host = lab.start()
    local store, copied_at = host.map.store, { {}, {}, {}, {} }
    local function tables()
      return { store.kinds, store.kinds[3].s, store.set_sizes, store.lives[host.life].cells }
    end
    for i = 1, 40 do
      host.map:add("s", i)
    end
    for left = 39, 1, -1 do
      local before = tables()
      host.map:discard("s", left)
      for place, now in ipairs(tables()) do
        if now ~= before[place] then
          table.insert(copied_at[place], left)
        end
      end
    end
    assert.same({ { 10 }, { 10 }, { 10 }, { 10 } }, copied_at)
    assert.same({ 40 }, host.map:get("s"))
    host.map:remove("s")
    assert.same({ {}, {} }, { store.set_sizes, store.set_peaks })
  end)

  it("invariant 10: does the same with a table of markers", function()
    local store = lab.start().map.store
    local life = store:life("a")
    local cells = life.cells
    for number = 1, 40 do
      store:mark(life, number, 5)
    end
    for left = 39, 1, -1 do
      store:clear(life, left)
      store:clear(life, left)
      assert(left > 10 == (life.cells == cells), left)
    end
    assert.same({ 1, 1 }, { life.size, store.markers })
  end)

  it("invariant 10: drops the older half of too many removals", function()
    local store = lab.start().map.store
    local life, idle = store:life("a"), store:life("b")
    for event = 1, 257 do
      store:note_removal(life, event, "c", event)
    end
    assert.same({ 129, 130, 128, 0 },
      { life.floor, life.removals[1], store.removal_count, idle.floor })
    life.count = 257
    store:forget(life)
    assert.same({ 0, { b = 0 } }, { store.removal_count, store:vector() })
  end)

  it("invariant 1: leaves room on the stack for a hook while it changes a cell", function()
    local host, grown = lab.start(), {}
    local as_a_hook = load("local _" .. (", _"):rep(64))
    function host.map.store.before_change()
      local before = collectgarbage("count")
      as_a_hook()
      table.insert(grown, collectgarbage("count") - before > 0.5)
    end
    local apply, state = lab.module("map.delta").apply, lab.writer("a", { ttl = 1 }):state()
    collectgarbage("stop") -- it may shrink a stack
    pcall(lab.within, 9999, function() apply(host.map.store, state, 0, 0) end) -- on a new stack
    pcall(lab.within, 9999, function() host.map.store:expire(2) end)
    collectgarbage("restart")
    assert.same({ false, false }, grown)
  end)

  it("invariant 1: shows no half of a cell if a table cannot grow", function()
    local host = lab.start()
    local store = host.map.store
    local cells = setmetatable(store:life("b").cells,
      { __newindex = function() error("not enough memory") end })
    local other = lab.replicas("b")
    other:increment("n")
    assert.error_matches(function() host.map:merge(other:state()) end, "not enough memory")
    setmetatable(cells, nil)
    assert.equal(1, host.map:get("n"))
  end)

  it("invariant 3: knows the longest grace of its cells, whichever expires last", function()
    local host = lab.start()
    host.map:put("old", 1, { ttl = 100 })
    host.time = 99
    host.map:put("new", 1, { ttl = 2 })
    assert.equal(105, host.map.store.deadlines:max_grace())
  end)

  it("drops the cells of a life that it forgets", function()
    local host = lab.start()
    host.map:put("k", 1, { ttl = 5 })
    host.map.store:forget(host.map.store.lives[host.life])
    assert.same({}, host.map:keys())
  end)

  it("makes room on the stack before it frees deadlines, so that none is lost", function()
    local host, calls = lab.start(), {}
    host.map:put("k", 1, { ttl = 5 })
    lab.module("map.store").grow_stack = function() table.insert(calls, "grow") end
    function host.map.store.deadlines.purge() table.insert(calls, "purge") end
    host.shortages = 1
    host:run(0.05)
    assert.same({ "grow", "purge" }, { calls[1], calls[2] })
  end)
end)
