-- #slow
-- The services of challenges/examples. `make test-false-alarms` searches them with their workloads.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

describe("the example", function()
  local sh = shell.open(teardown)

  for _, name in ipairs({ "cart", "registry", "lock" }) do
    local path = "challenges/examples/" .. name

    it(name .. " fits a page, and passes its workload under faults", function()
      assert.is_true(select(2, shell.read(path .. ".lua"):gsub("\n", "")) <= 60)
      local results = json.decode(shell.output(("./sim test %s.lua -w %s_workload.lua --json "
        .. "--node-count 3 --time-limit 8 --rate 20 --seed 1 --strict --no-report --store %s "
        .. "--faults partition:n0@1-4,kill:n1@5-6"):format(path, path, sh:path("store"))))
      assert.is_true(results["valid?"], results["verdict-record"].headline)
    end)
  end

  it("cart gives a retried checkout the same items, whenever the power fails", function()
    local checkout = { type = "checkout", cart = "bob", order = 1 }
    for ms = 0, 7 do
      local nodes = testing.start("challenges/examples/cart.lua",
        { disk = true, sync_time = 5, seed = ms + 1 })
      assert(nodes:ask("n0", { type = "add", cart = "bob", item = "milk" }))
      nodes:tell("n0", checkout)
      nodes:run(ms / 1000)
      nodes:restart("n0")
      assert.same({ "milk" }, nodes:ask("n0", checkout).items)
      assert(nodes:ask("n0", { type = "add", cart = "bob", item = "tea" }))
      assert.same({ "milk" }, nodes:ask("n0", checkout).items)
      assert.same({ "tea" }, nodes:ask("n0", { type = "read", cart = "bob" }).items)
    end
  end)

  it("cart takes no more items than a reply can carry", function()
    local nodes = testing.start("challenges/examples/cart.lua",
      { nodes = 2, disk = true, max_line = 20000 })
    local function add(name)
      return nodes:ask("n0", { type = "add", cart = "bob", item = name:rep(12000) })
    end
    assert(add("a"))
    assert.equal(12, select(2, add("b")).code)
    assert.equal(1, #nodes:ask("n0", { type = "checkout", cart = "bob", order = 1 }).items)
  end)

  it("cart loses no item if a checkout is retried at a node that lacks it", function()
    local nodes = testing.start("challenges/examples/cart.lua", { nodes = 2 })
    local checkout = { type = "checkout", cart = "bob", order = 1 }
    assert(nodes:ask("n0", { type = "add", cart = "bob", item = "milk" }))
    nodes:run(2)
    nodes:isolate("n0")
    assert(nodes:ask("n0", { type = "add", cart = "bob", item = "tea" }))
    assert(nodes:ask("n0", checkout))
    nodes:run(1)
    assert.same({ "milk" }, nodes:ask("n1", checkout).items)
    nodes:heal()
    nodes:run(20)
    assert.same({ "milk", "tea" }, nodes:ask("n1", checkout).items)
  end)

  it("cart keeps its items in a checkout on a full disk", function()
    local nodes = testing.start("challenges/examples/cart.lua",
      { nodes = 2, disk = true, strict = false })
    assert(nodes:ask("n0", { type = "add", cart = "bob", item = "milk" }))
    nodes:run(1)
    nodes.world:disk_rule("n0", "append", "full")
    local checkout = { type = "checkout", cart = "bob", order = 1 }
    assert.equal(11, select(2, nodes:ask("n0", checkout)).code)
    assert.same({ "milk" }, nodes:ask("n0", { type = "read", cart = "bob" }).items)
    nodes.world:disk_rule("n0", "append", "works")
    nodes:run(3)
    assert.same({ "milk" }, nodes:ask("n1", checkout).items)
  end)

  it("registry answers a watch when an address comes at another node, and when it expires",
    function()
      local nodes = testing.start("challenges/examples/registry.lua", { nodes = 2, strict = true })
      local function watch(known)
        local began = nodes:now()
        local reply = nodes:ask("n1", { type = "watch", service = "db", known = known, wait = 20 },
          30)
        return { reply.addresses, math.floor(nodes:now() - began + 0.5) }
      end
      nodes:run(2)
      nodes:tell("n0", { type = "register", service = "db", address = "a", ttl = 3 })
      assert.same({ { "a" }, 0 }, watch(json.array()))
      assert.same({ {}, 3 }, watch({ "a" }))
      assert.same({ {}, 20 }, watch(json.array()))
    end)
end)
