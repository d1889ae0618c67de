-- The changes between two waits are one commit, whatever objects they change.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)
local random = require "hearsay.random"

-- A payment counts once in each object. Some handlers send a message halfway, or write a lot.
local PAYMENTS = [[
local done, ids = durable.keep("done", seen.new()), durable.keep("ids", crdt.g_set.new())
local total = durable.keep("total", crdt.g_counter.new())
local open = durable.keep("open", crdt.or_set.new())
local last = durable.keep("last", crdt.lww_register.new())
local map, plain = durable.keep("map", crdt.map.new()), durable.keep("plain", dict.new())
local cells = durable.keep("cells", registers.new())
local own = durable.keep("own", { n = 0, state = function(self) return self.n end,
  merge = function(self, n) self.n = n end })
on("pay", function(body)
  if done:add(body.id) then
    ids:add(body.id)
    total:add(1)
    open:add(body.id)
    if body.sends then node.send("n0", { type = "note" }) end
    last:set((last:value() or 0) + 1)
    map:increment("n")
    plain:set("n", (plain:get("n") or 0) + 1)
    if body.is_large then
      plain:set("large", ("é"):rep(50000))
      map:put("large", ("x"):rep(300000))
    end
    cells:write({ { "n", (cells:get("n") or 0) + 1 } })
    own.n = own.n + 1
  end
end)
node.on("note", function() end)
on("counts", function()
  return { #done, #ids:value(), total:value(), #open:value(), last:value() or 0, map:get("n") or 0,
    plain:get("n") or 0, cells:get("n") or 0, own.n }
end)
]]

-- Returns the count on which all objects agree.
local function agreed(nodes)
  local counts = lab.ask(nodes, "counts")
  assert.equal((counts[1] .. " "):rep(9), table.concat(counts, " ") .. " ")
  return counts[1]
end

local function check_seed(seed)
  local draws, nodes = random.stream(seed, "payments"), lab.start(PAYMENTS, { seed = seed })
  local function payment(id)
    return { type = "pay", id = id, sends = draws:upto(2) == 1,
      is_large = seed > 1 and draws:upto(3) == 1 }
  end
  local acknowledged = draws:upto(3) - 1
  for id = 1, acknowledged do
    lab.ask(nodes, "pay", payment(id))
  end
  nodes:run(1)
  local synced = #nodes:file("n0", lab.STORE)
  nodes.world:disk_rule("n0", "sync", "hangs")
  for id = acknowledged + 1, acknowledged + 2 do
    nodes:tell("n0", payment(id))
    nodes:run(0.3)
  end
  local is_seen = {}
  for _, bytes in ipairs(lab.crashes(nodes:file("n0", lab.STORE), synced)) do
    assert.is_nil(lab.boot(nodes, { [lab.STORE] = bytes }))
    is_seen[agreed(nodes) - acknowledged] = true
    for id = 1, acknowledged + 2 do -- the clients retry
      lab.ask(nodes, "pay", { id = id })
    end
    nodes:restart("n0")
    assert.equal(acknowledged + 2, agreed(nodes))
  end
  assert.same({ [0] = true, true, true }, is_seen)
end

describe("objects that one handler changes, under a power failure at every write,", function()
  for seed = 1, 12 do
    local tag = seed <= 3 and "#slow" or "#full"
    it(("all have the change or none: seed %d %s"):format(seed, tag), function()
      check_seed(seed)
    end)
  end

  it("count a retried payment once", function()
    local nodes = lab.start(PAYMENTS, { sync_time = 5 })
    for id = 1, 8 do
      nodes:tell("n0", { type = "pay", id = id, sends = true })
      nodes:run(id / 1000)
      nodes:restart("n0")
      lab.ask(nodes, "pay", { id = id })
      assert.equal(id, agreed(nodes))
    end
  end)
end)

describe("the store", function()
  local SET = [[local values = durable.keep("values", seen.new())
    on("read", function() return values end) ]]

  it("makes no file without a disk", function()
    local nodes = lab.start(PAYMENTS, { disk = false })
    lab.ask(nodes, "pay", { id = 1 })
    assert.same({ 1, {} }, { agreed(nodes), nodes:files("n0") })
  end)

  it("loads an object before any function of on_init", function()
    local nodes = lab.start([[local count, values
      node.on_init(function() count = #values values:add(count) end)
      values = durable.keep("values", seen.new())
      on("count", function() return count end)]])
    nodes:restart("n0")
    assert.equal(1, lab.ask(nodes, "count"))
  end)

  it("holds a message for a merge in the handler of a peer's message", function()
    local nodes = lab.start(SET .. [[local is_confirmed = false
      on("go", function() node.send("n1", { type = "take" }) end)
      node.on("take", function(msg) values:merge({ 7 }) node.send(msg.src, { type = "got" }) end)
      node.on("got", function() is_confirmed = true end)
      on("confirmed", function() return is_confirmed end)]], { nodes = 2, sync_time = 20 })
    lab.ask(nodes, "go")
    nodes:run(0.015)
    assert.is_false(lab.ask(nodes, "confirmed"))
    nodes:run(0.01)
    assert.is_true(lab.ask(nodes, "confirmed"))
  end)

  it("syncs a change that no message follows, and then does no work", function()
    local nodes = lab.start(PAYMENTS .. 'node.on("quiet", function() done:add(1) own.n = 1 end)')
    nodes:tell("n0", { type = "quiet" })
    nodes:run(1)
    local turns = nodes.world:activity("n0").turns
    nodes:run(60)
    assert.equal(turns, nodes.world:activity("n0").turns)
    nodes:restart("n0")
    local counts = lab.ask(nodes, "counts")
    assert.same({ 1, 1 }, { counts[1], counts[9] })
  end)

  for class, method in pairs({ ["crdt.or_set"] = "add(i)", dict = "set(tostring(i), i)",
    registers = "write({ { i, i } })", seen = "add(i)" }) do
    it("writes only the change of a large " .. class, function()
      local nodes = lab.start(([[local it = durable.keep("it", %s.new())
        on("add", function(body) for i = body.from, body.to do it:%s end end)]])
        :format(class, method))
      lab.ask(nodes, "add", { from = 1, to = 1000 })
      local before = #nodes:file("n0", lab.STORE)
      lab.ask(nodes, "add", { from = 1001, to = 1001 })
      assert.is_true(#nodes:file("n0", lab.STORE) - before < 200)
    end)
  end

  it("takes what the main part puts into a dict only at the first start", function()
    local nodes = lab.start([[local flags = durable.keep("flags", dict.new())
      flags:set("mode", "default")
      flags:set("old", true)
      on("change", function() flags:set("mode", "mine") flags:set("old", nil) end)
      on("read", function() return { mode = flags:get("mode"), old = flags:get("old") } end)]])
    nodes:restart("n0")
    assert.same({ mode = "default", old = true }, lab.ask(nodes, "read"))
    lab.ask(nodes, "change")
    for _ = 1, 2 do
      nodes:restart("n0")
      assert.same({ mode = "mine" }, lab.ask(nodes, "read"))
    end
  end)

  it("refuses a value that is not JSON at the script's line, and goes on", function()
    local nodes = lab.start([[local it = durable.keep("it", dict.new())
      on("set", function(body) it:set("k", body.is_bad and 0 / 0 or 1) end)]])
    assert.has_error(function() lab.ask(nodes, "set", { is_bad = true }) end)
    lab.ask(nodes, "set")
  end)

  it("goes back to its last commit if a class of the script has no valid state", function()
    local nodes = lab.start(SET .. [[
      local mean = durable.keep("mean", { n = 1, state = function(self) return 1 / self.n end,
        merge = function() end })
      on("set", function(body) values:add(body.n) mean.n = body.n end)]])
    assert.error_matches(function() lab.ask(nodes, "set", { n = 0 }) end, "cannot store a change")
    assert.same({}, lab.ask(nodes, "read"))
    lab.ask(nodes, "set", { n = 2 })
    nodes:restart("n0")
    assert.same({ 2 }, lab.ask(nodes, "read"))
  end)
end)

describe("a disk that fills up", function()
  it("refuses each change with error 11, while reads go on", function()
    local nodes = lab.start(PAYMENTS .. [[
      on("count", function() total:add(1) end)
      on("remove", function() open:remove(1) end)
      on("discard", function() map:remove("n") end)
      on("clear", function() plain:clear() end)]])
    lab.ask(nodes, "pay", { id = 1 })
    nodes.world:disk_rule("n0", "append", "full")
    nodes:run(0.001)
    for _, name in ipairs({ "pay", "count", "remove", "discard", "clear" }) do
      assert.equal(11, select(2, nodes:ask("n0", { type = name, id = 2 })).code, name)
    end
    assert.equal(1, agreed(nodes))
    nodes.world:disk_rule("n0", "append", "works")
    nodes:run(0.001)
    lab.ask(nodes, "pay", { id = 2 })
    assert.equal(2, agreed(nodes))
    assert.matches("its disk is full.*its disk has room again", nodes:log("n0"))
  end)
end)

it("a client's value is on disk even if it bypasses gossip's add", function()
  local nodes = lab.start([[local spread = require("hearsay.gossip").start { policy = "push" }
    on("add", function() spread.values:add(7) end)
    on("read", function() return #spread.values end)]])
  lab.ask(nodes, "add")
  nodes:restart("n0")
  assert.equal(1, lab.ask(nodes, "read"))
end)

it("the callbacks of an or_set hear of each loaded element once", function()
  local nodes = lab.start([[local set, heard = durable.keep("set", crdt.or_set.new()), {}
    set:on_change(function(element, is_there) table.insert(heard, { element, is_there }) end)
    on("add", function() set:add("b") set:add("a") set:add("c") set:remove("c") end)
    on("read", function() return heard end)]])
  lab.ask(nodes, "add")
  nodes:restart("n0")
  assert.same({ { "a", true }, { "b", true } }, lab.ask(nodes, "read"))
end)
