-- #slow
-- Whole clusters that compare their states: with damage, a changed script, and tight limits.

local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")

local function start(args, strict)
  local nodes = limits_lab.start(limits_lab.FEW_INSTRUCTIONS, "tests/lua/fixtures/raft_store.lua",
    { nodes = 3, latency = 1, args = args, strict = strict })
  nodes:run(2)
  return nodes
end

local function write(key, value)
  return { type = "change", op = { kind = "write", key = key, value = value } }
end

local function read_all(nodes, key)
  local values = {}
  for i, id in ipairs(nodes.ids) do
    values[i] = assert(nodes:ask(id, { type = "read", key = key })).value
  end
  return values
end

local function logs(nodes)
  return nodes:log("n0") .. nodes:log("n1") .. nodes:log("n2")
end

describe("a damaged Raft node", function()
  for kind, victim in pairs({ map = "n0", tables = "n1", plain = "n2", parts = "n1" }) do
    it("invariant 13: is reported and repaired: " .. kind, function()
      local nodes = start({ kind = kind }, false)
      for key in ("abcdef"):gmatch(".") do
        assert(nodes:ask("n0", write(key, "right")))
      end
      nodes:run(1)
      nodes:ask(victim, { type = "damage", key = "a" })
      nodes:run(20)
      for _, id in ipairs(nodes.ids) do
        assert.matches("states differ[^\n]*%[" .. victim .. "%]", nodes:log(id))
        assert(nodes:ask(id, write("b", id)))
      end
      nodes:run(3)
      assert.equal(3, select(2, logs(nodes):gsub("agree again", "")))
      assert.same({ "right", "right", "right" }, read_all(nodes, "a"))
    end)
  end
end)

describe("a changed script, deployed node by node under load,", function()
  -- Returns the keys whose writes were acknowledged.
  local function deploy(nodes)
    local keys, count = {}, 0
    local function load(seconds)
      for _ = 1, 20 * seconds do
        count = count + 1
        local key = "k" .. count
        nodes.cluster:client():request(nodes.ids[count % 3 + 1], write(key, "v"), 5, function(reply)
          if reply then
            table.insert(keys, key)
          end
        end)
        nodes:run(0.05)
      end
    end
    for _, id in ipairs(nodes.ids) do
      load(11)
      assert(nodes:ask(id, { type = "install" }))
      nodes:restart(id)
    end
    load(2)
    assert(#keys > 0.95 * count, #keys)
    return keys
  end

  it("loses no write, and can then use an operation that it adds", function()
    local nodes = start({ snapshot = 50 }, true)
    local keys = deploy(nodes)
    for _, key in ipairs(keys) do
      assert.equal("v", nodes:ask("n1", { type = "read", key = key }).value)
    end
    assert(nodes:ask("n1", { type = "change", op = { kind = "append", key = "k1", value = "w" } }))
    assert.same({ "vw", "vw", "vw" }, read_all(nodes, "k1"))
    assert.not_matches("differ", logs(nodes))
  end)

  it("invariant 13: is reported, and serves in the end, if it changes an operation", function()
    local nodes = start({ snapshot = 50, changes_write = true }, false)
    deploy(nodes)
    nodes:run(20)
    assert.matches("states differ", logs(nodes))
    assert.equal(3, #read_all(nodes, "k1"))
  end)
end)

describe("the limit of instructions", function()
  for _, kind in ipairs({ "map", "plain" }) do
    it("ends no burst of timers, comparison, snapshot or restart: " .. kind, function()
      local nodes = start({ kind = kind, snapshot = 11 }, true)
      for i = 1, 15 do
        assert(nodes:ask("n0",
          { type = "change", op = { kind = "later", key = i .. "/", count = 400, at = 23 } }))
      end
      nodes:run(42)
      nodes:restart(nodes.ids)
      nodes:run(3)
      assert.same({ "due", "due", "due" }, read_all(nodes, "15/400"))
      assert.not_matches("differ", logs(nodes))
      assert.not_matches("instructions", logs(nodes))
    end)
  end
end)

describe("a state with `save` and `load`", function()
  it("is compared and saved in six times its size of memory", function()
    local nodes = limits_lab.start({ "--max-memory", "30000000" }, [[
      local node, state = require "hearsay", {}
      local group = require("hearsay.raft").start { durable = true, snapshot = 2,
        apply = function() for i = 1, 1000 do state[i] = ("x"):rep(10000) end end,
        save = function() return state end, load = function(saved) state = saved end }
      node.on("fill", function() return group:change(1) and { type = "fill_ok" } end)
      node.on("sizes", function()
        return { type = "sizes_ok", saved = group.log.snapshot.size,
          compared = group.machine.guards.comparison.bytes }
      end)
    ]], { nodes = 2, strict = true })
    nodes:run(2)
    assert(nodes:ask("n0", { type = "fill" }))
    nodes:run(22)
    local sizes = nodes:ask("n1", { type = "sizes" })
    assert.is_true(math.min(sizes.saved, sizes.compared) > 10000000)
  end)
end)
