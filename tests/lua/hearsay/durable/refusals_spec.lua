-- A kept object refuses what it cannot store before it changes, so the node goes on serving.

local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")
local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

it("registers refuse a write without a value", function()
  local nodes = lab.start([[local values = durable.keep("values", registers.new())
    on("set", function(body) values:write({ { "key", body.value } }) end)
    on("get", function() return values:get("key") end)]])
  lab.ask(nodes, "set", { value = 1 })
  assert.matches("expected a value", select(2, nodes:ask("n0", { type = "set" })).text)
  assert.equal(1, lab.ask(nodes, "get"))
end)

for _, disk in ipairs({ true, false }) do
  it("a dict refuses new data when the memory is full, with disk=" .. tostring(disk), function()
    local nodes = limits_lab.start({ "--max-memory", "4000000" }, lab.script([[
      local values = durable.keep("values", dict.new())
      on("set", function(body) values:set(body.key, body.key .. ("x"):rep(20000)) end)
      on("move", function() values:set("k1", nil) values:set("moved", ("x"):rep(30000)) end)
      on("remove", function(body) values:set(body.key, nil) end)]]),
      { disk = disk, strict = false })
    local count, err = 0, nil
    while not err and count < 1000 do
      count = count + 1
      err = select(2, nodes:ask("n0", { type = "set", key = "k" .. count }))
    end
    assert.equal(11, err.code)
    assert.equal(11, select(2, nodes:ask("n0", { type = "move" })).code) -- its removal is undone
    for i = 1, count // 2 do
      lab.ask(nodes, "remove", { key = "k" .. i })
    end
    nodes:run(5)
    lab.ask(nodes, "set", { key = "again" })
  end)
end

it("a request that has changed a class of the script is not cut in half by a full memory",
  function()
    local nodes = limits_lab.start({ "--max-memory", "4000000" }, lab.script([[
      local own, done = { n = 0 }, durable.keep("done", dict.new())
      function own:state() return { n = self.n } end
      function own:merge(state) self.n = state.n end
      durable.keep("own", own)
      on("fill", function(body) done:set(body.key, body.key .. ("x"):rep(20000)) end)
      on("pay", function() own.n = own.n + 1 done:set("paid", true) end)
      on("get", function() return { own.n, done:get("paid") } end)]]),
      { disk = true, strict = false })
    local count, err = 0, nil
    while not err and count < 1000 do
      count = count + 1
      err = select(2, nodes:ask("n0", { type = "fill", key = "k" .. count }))
    end
    assert.equal(11, err.code)
    lab.ask(nodes, "pay")
    assert.same({ 1, true }, lab.ask(nodes, "get"))
  end)

it("a register refuses the stored state of a counter", function()
  local nodes = lab.start([[local it = durable.keep("it", crdt.g_counter.new())
    on("add", function() it:add(4) end)]])
  lab.ask(nodes, "add")
  assert.matches("the state of another type",
    (select(2, lab.deploy(nodes, 'durable.keep("it", crdt.lww_register.new())'))))
  assert.matches('"it" cannot be the earlier name of "new"', (select(2, lab.deploy(nodes, [[
    durable.keep("it", crdt.g_counter.new())
    durable.keep("new", crdt.g_counter.new(), { was = "it" })]]))))
end)

it("the main part may fill a kept object, but not read it", function()
  local keep = 'local it = durable.keep("it", crdt.or_set.new()) it:remove("a")\n'
  assert.is_false(lab.ask(lab.start(keep .. 'on("has", function() return it:has("a") end)'), "has"))
  assert.error_matches(function() lab.start(keep .. 'it:has("a")') end,
    "lua:8: has: this object is loaded at init")
  assert.error_matches(function() lab.start('print(#durable.keep("it", seen.new()))') end,
    "lua:7: this object is loaded at init")
end)

it("the state of Raft cannot also be kept", function()
  local keep = 'durable.keep("it", it)\n'
  local raft = 'require("hearsay.raft").start { state = it, apply = print }\n'
  for _, both in ipairs({ keep .. raft, raft .. keep }) do
    assert.error_matches(function() lab.start("local it = dict.new()\n" .. both) end,
      "Raft stores its state itself")
  end
end)
