-- #slow
-- A dict that is used like a plain table neither loses data nor shows its insides.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)
local shell = dofile("tests/helpers/shell.lua")

describe("a dict", function()
  local SCRIPT = [[local stock = durable.keep("stock", dict.new())
    on("assign", function() stock.milk = 1 end)
    on("nest", function() stock:set("cart", dict.new()) end)
    on("fill", function(body)
      for i = 1, body.count do stock:set("item " .. i, { i, ("x"):rep(100) }) end
    end)
    on("sum", function()
      local sum = 0
      for key, value in pairs(stock) do
        sum = sum + value[1]
        stock:set(key, nil)
      end
      return sum
    end)]]

  it("refuses an assignment, which it would not store", function()
    assert.error_matches(function() lab.ask(lab.start(SCRIPT), "assign") end,
      "%.lua:%d+: a dict has no fields. Write map:set")
  end)

  it("is no JSON value, since its fields are not its contents", function()
    assert.error_matches(function() lab.ask(lab.start(SCRIPT), "nest") end,
      "cannot encode an object of the library")
  end)

  it("gives its contents to pairs, also while the loop removes them", function()
    local nodes = lab.start(SCRIPT)
    for _, count in ipairs({ 0, 1, 5000 }) do
      lab.ask(nodes, "fill", { count = count })
      assert.equal(count * (count + 1) // 2, lab.ask(nodes, "sum"))
    end
    assert.equal(0, lab.ask(nodes, "sum"))
  end)

  it("is not forgotten without a word, in a spec without a disk", function()
    local sh = shell.open(finally)
    local function warnings(options)
      local spec = sh:write("kill_spec.lua", ([[it("restarts", function()
        require("hearsay.testing").start(%q, %s):restart("n0")
      end)]]):format(lab.script(SCRIPT), options))
      return sh:run("./sim test " .. spec).err
    end
    assert.matches("forgets the objects of durable.keep", warnings("{}"))
    assert.equal("", warnings("{ args = { durable = true } }"))
    assert.equal("", warnings("{ args = { durable = false } }"))
  end)
end)
