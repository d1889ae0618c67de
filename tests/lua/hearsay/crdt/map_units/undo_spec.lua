-- How a map takes back its own changes. tests/lua/hearsay/durable has whole handlers.

local lab = dofile("tests/lua/hearsay/crdt/map_units/lab.lua")

-- Makes the changes of a function, and takes them back as the host does.
local function undone(host, fn)
  local undo, notes = host.modules["hearsay.internal.undo"], {}
  function undo.note(...) table.insert(notes, 1, table.pack(...)) end
  host.needs_notes = true
  fn()
  host.needs_notes = false
  for _, note in ipairs(notes) do
    if type(note[1]) == "function" then
      note[1](table.unpack(note, 2, note.n))
    else
      note[1][note[2]] = note[3]
    end
  end
end

-- All that a peer or the disk could learn of a map.
local function facts(map)
  local store, lives = map.store, {}
  for name, life in pairs(store.lives) do
    lives[name] = { life.count, life.floor, life.size, { table.unpack(life.removals) } }
  end
  return { map:value(), store:digest(), store.size, store.removal_count, lives }
end

describe("a map whose changes are undone", function()
  it("is as it was, with the removals that it had", function()
    local host = lab.start()
    local map = host.map
    map:merge(lab.writer("b"):state())
    lab.fill(map, 3)
    map:remove("k3")
    local before = facts(map)
    undone(host, function()
      map:put("k1", "new")
      map:remove("b")
      map:add("s", 1)
    end)
    assert.same(before, facts(map))
  end)

  it("keeps its latest write, and forgets its only removal", function()
    local host = lab.start()
    lab.fill(host.map, 2)
    local before = facts(host.map)
    undone(host, function() host.map:remove("k1") end)
    assert.same(before, facts(host.map))
  end)

  it("forgets a writer that had written nothing before", function()
    local host = lab.start()
    undone(host, function() host.map:put("k", 1) end)
    assert.same({}, host.map.store.lives)
  end)

  it("claims no dropped removals beyond its last event", function()
    local host = lab.start()
    host.map:put("k", 1)
    local life = host.map.store.lives[host.life]
    undone(host, function()
      host.map:remove("k")
      host.map.store:drop_removals(life, life.count)
    end)
    assert.same({ 1, 1 }, { life.count, life.floor })
  end)

  it("drops a change that an error has interrupted", function()
    local host = lab.start()
    for element = 1, 3 do
      host.map:add("s", element)
    end
    local before = facts(host.map)
    undone(host, function() lab.interrupt(host.map, 1, "remove", "s") end)
    assert.same(before, facts(host.map))
  end)

  it("lets an entry expire that has come back", function()
    local host = lab.start()
    host.map:put("k", 1, { ttl = 1 })
    undone(host, function()
      host.map:remove("k")
      host.map:get("k") -- nothing can expire now, so this ends the timer
    end)
    host:run(2)
    assert.equal(0, host.map.store.size)
  end)

  it("says that a merge cannot go back", function()
    local host, effects = lab.start(), 0
    host.modules["hearsay.internal.undo"].note_effect = function() effects = effects + 1 end
    undone(host, function() host.map:merge(lab.writer("b"):state()) end)
    assert.equal(1, effects)
  end)
end)

it("a map says what a removal has freed, but not what a write has replaced", function()
  local host, freed = lab.start(), {}
  host.modules["hearsay.internal.intake"].note_freed = function(text) table.insert(freed, text) end
  host.map:put("k", 1)
  host.map:put("k", 2)
  host.map:remove("k")
  assert.same({ "k2" }, freed)
end)
