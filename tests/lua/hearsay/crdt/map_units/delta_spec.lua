-- Making, checking and applying the deltas of a map.

local json = require "hearsay.json"
local lab = dofile("tests/lua/hearsay/crdt/map_units/lab.lua")

local function start()
  return lab.start({ wall = 0 }), lab.module("map.delta"), lab.replicas("a", "b", "c")
end

describe("a map's delta", function()
  it("invariant 9: has only the cells and removals beyond a vector", function()
    local _, deltas, a, b = start()
    b:put("other", 1)
    a:merge(b:state())
    for value = 1, 3 do
      a:put("k", value, { ttl = 2 })
    end
    assert.same({ false, { "a", 3, 5, { 5, "k", 1, "3", 0, 2000 }, { 4, "a", 3 } } },
      lab.delta(a, { a = 3, b = 1 }))
    assert.same({ 2, false }, { deltas.measure(a.store, { a = 3, b = 9 }) })
  end)

  it("invariant 6: is full if removals were dropped, also when it is passed on", function()
    local _, _, a, b, c = start()
    lab.fill(a, 7)
    b:merge(a:state())
    c:merge(a:state())
    for _, key in ipairs({ "k1", "k4", "k7" }) do
      a:remove(key)
    end
    b:merge(a:state())
    local delta = lab.delta(b, { a = 7 })
    assert.same({ true, { "a", 7, 10, {}, { 1, 2, 1, 2 } } }, delta)
    c:merge(delta)
    assert.same({ "k2", "k3", "k5", "k6" }, c:keys())
  end)

  it("changes nothing when it is old", function()
    local _, _, a, b = start()
    a:put("k", 1)
    local old = a:state()
    a:put("k", 2)
    assert.is_true(b:merge(lab.delta(a)))
    assert.same({ false, false }, { b:merge(old), b:merge(a:state()) })
    assert.same(lab.delta(a), lab.delta(b))
    a:put("k", 3)
    assert.is_true(b:merge(a:state()))
  end)

  it("invariant 6: deletes a cell that the sender lacks, although the events are equal", function()
    local _, _, a = start()
    a:put("k", 1)
    assert.is_true(a:merge(json.decode('[true,["a",1,1,[],[]]]')))
    assert.same({}, a:keys())
  end)

  it("may remove a cell of a life that the store has forgotten", function()
    local _, _, a = start()
    assert.is_true(a:merge(json.decode('[false,["b",0,1,[],[1,"gone",1]]]')))
    assert.same({ b = 1 }, a.store:vector())
  end)

  it("invariant 3: does not turn an expiry into a removal, also through a third node", function()
    local _, deltas, a, b, c = start()
    a:put("k", 1, { ttl = 100 })
    b:merge(a:state())
    b.store:expire(100)
    c:merge(b:state())
    c.store:expire(200)
    a:merge(b:state())
    a:merge(c:state())
    assert.same({ { k = 1 }, {} }, { a:value(), c:value() })
    local late = lab.replicas("late")
    deltas.apply(late.store, a:state(), 0, 150)
    a:merge(late:state())
    assert.same({ { k = 1 }, {} }, { a:value(), late:value() })
  end)

  it("invariant 10: takes time by the fewer of its events and the live cells", function()
    local _, deltas, a, b = start()
    lab.fill(a, 200)
    assert.equal(6, #lab.delta(a, { a = 199 })[2][4])
    lab.within(500, function() deltas.make(a.store, { a = 199 }, 0) end)
    b:merge(json.decode('[false,["a",0,9000,[1,"x",1,"1",0,false,8000,"y",1,"1",0,false],[]]]'))
    lab.within(500, function() deltas.make(b.store, { a = 1 }, 0) end)
    assert.same({ 8000, "y", 1, "1", 0, false }, lab.delta(b, { a = 1 })[2][4])
    b:merge(json.decode('[true,["a",0,500,[],[]]]'))
    assert.same({ "y" }, b:keys())
  end)

  it("is large only by the bytes of the cells that it would have", function()
    local _, deltas, a = start()
    a:put("long", ("x"):rep(300000))
    a:put("short", 1)
    assert.is_true(deltas.is_large(a.store, {}))
    assert.is_false(deltas.is_large(a.store, { a = 1 }))
    lab.within(10000, function() assert(not deltas.is_large(a.store, { a = math.maxinteger })) end)
  end)

  it("is sized without a look at each event of a retired life", function()
    local _, deltas, a = start()
    local life = a.store:life("old")
    life.count, life.retired_at = 10000, 0
    assert.is_false(deltas.is_large(a.store, {}))
    lab.within(10000, function() deltas.is_large(a.store, {}) end)
  end)

  it("invariant 1: has the changes that were made between its chunks", function()
    local _, deltas, a, b, c = start()
    c:put("ended", 1)
    b:merge(c:state())
    a:put("early", 1)
    b:merge(a:state())
    lab.fill(b, 5, ("x"):rep(33000))
    local chunks, sizes = {}, {}
    local chunked = deltas.chunk(b.store, { c = 1 }, 0, function(text)
      table.insert(chunks, (json.decode(text)))
      sizes[#chunks] = #chunks[#chunks][2] // 6
      if #chunks == 2 then
        b:put("k1", "new")
        b:remove("k3")
        b:remove("early")
        b.store:forget(b.store.lives.a)
      end
    end)
    assert.same({ 1, 2, 2 }, sizes)
    c:apply(deltas.make(b.store, { c = 1 }, 0, false, chunked), 0,
      function(place) return chunks[place] end)
    assert.same(b:state(), c:state())
  end)

  it("is refused if it is malformed", function()
    local _, deltas, a = start()
    local function refuses(expected, form, ...)
      for _, part in ipairs({ ... }) do
        local ok, err = a:merge((assert(json.decode(form:format(part)))))
        assert(not ok and tostring(err):find(expected, 1, true), form:format(part))
      end
    end
    refuses("the state of a map", "%s", "5", "{}", "[1]")
    refuses("for each replica", "[true,[%s]]", "1,0,1,[],[]", '"b",0.5,1,[],[]', '"b",0,1.5,[],[]',
      '"b",-1,1,[],[]', '"b",2,1,[],[]', '"b",0,1,{},[]', '"b",0,1,[]',
      '"b",0,1,[],[]],["b",0,1,[],[]')
    refuses("cells of", '[true,["b",0,2,[%s],[]]]', '1.5,"k",1,"1",0,false', '3,"k",1,"1",0,false',
      '1,"k",1,"1",0,false,1,"k",1,"1",0,false', '1,5,1,"1",0,false', '1,"k",1,5,0,false',
      '1,"k",1,"{",0,false', '1,"k",1,"1",0.5,false', '1,"k",1,"1",0,true', '1,"k",4,"1",0,false',
      '1,"k",2,"1.5",0,false')
    refuses("pairs of lengths", '[true,["b",0,1,[],[%s]]]', "1", "0.5,1", "-1,1")
    refuses("removals of", '[false,["b",0,2,[],[%s]]]', '1.5,"a",1', '3,"a",1', "1,2,3",
      '1,"a",1.5', '1,"a",1,1,"a",2')
    refuses("a whole state", "%s", '[false,["b",1,2,[],[]]]')
    assert.same({ true }, a:state())
    for _, text in ipairs({ "5", "[1,[]]", '["a",{}]', '["a",[1]]' }) do
      assert.is_false(deltas.is_chunk((json.decode(text))), text)
    end
  end)

  it("has all of a life's few cells, in order", function()
    local _, _, a = start()
    local cells = {}
    for i = 1, 9 do
      table.move({ 1000 * i, "k" .. i, 1, "1", 0, false }, 1, 6, #cells + 1, cells)
    end
    a:apply({ false, { "b", 0, 9000, cells, {} } }, 0)
    assert.same(cells, lab.delta(a)[2][4])
  end)

  it("is well formed for each vector, also one that is ahead", function()
    local _, deltas, a = start()
    a:put("k", 1)
    a:put("k", 2)
    for from = 0, 4 do
      assert(deltas.check(lab.delta(a, { a = from })))
      assert(deltas.check(deltas.make(a.store, { a = from }, 0, true)))
    end
  end)

  it("does not bring back a life's last write, which another life has removed", function()
    local _, _, a, b = start()
    a:put("k", 1)
    b:merge(a:state())
    b:remove("k")
    b:merge(a:state())
    assert.same({}, b:keys())
  end)
end)
