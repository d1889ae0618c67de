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

  it("cart loses no items in a checkout on a full disk", function()
    local nodes = testing.start("challenges/examples/cart.lua", { nodes = 2, strict = false })
    for i = 1, 600 do
      assert(nodes:ask("n0", { type = "add", cart = "c" .. i, item = i }))
    end
    assert(nodes:ask("n0", { type = "add", cart = "bob", item = "milk" }))
    nodes:run(1)
    nodes.world:disk_rule("n0", "append", "full")
    local failed = 0
    repeat -- until the room that the log has reserved is used up
      nodes:journal()
      failed = failed + 1
    until failed > 600 or not nodes:ask("n0", { type = "checkout", cart = "c" .. failed })
    nodes:collect_journal() -- `ask` shows only an error's code and text
    assert.matches(('"items":[%d]'):format(failed), table.concat(nodes.unread), 1, true)
    assert.is_nil((nodes:ask("n0", { type = "checkout", cart = "bob" })))
    nodes.world:disk_rule("n0", "append", "works")
    nodes:run(3)
    assert.same({ "milk" }, nodes:ask("n1", { type = "checkout", cart = "bob" }).items)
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
