-- #slow
-- A bug that needs many operations of one kind is shrunk to that kind.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("shrink", function()
  local sh = shell.open(teardown)

  it("leaves out whole kinds of operations, and its command repeats the failure", function()
    sh:write("shop.lua", [[local node, orders = require "hearsay", 0
      node.on("show", function() return { type = "show_ok" } end)
      node.on("cancel", function() return { type = "cancel_ok" } end)
      node.on("order", function()
        orders = orders + 1
        assert(orders < 42, "the shop is full")
        return { type = "order_ok" }
      end)]])
    sh:write("requests.lua", [[return require("sim.workloads").from_fields {
      order = { id = "natural" }, show = { id = "natural" }, cancel = { id = "natural" } }]])
    local function sim(words)
      return sh:run(("%s/sim %s"):format(sh.root, words), { cwd = sh.folder })
    end
    local shrunk = json.decode(sim("shrink shop.lua -w requests.lua --node-count 1 --rate 100 "
      .. "--time-limit 2 --json").out)
    shrunk = shrunk.shrunk or shrunk
    assert.equal(42, shrunk.operations)
    assert.matches("the shop is full", sim(shrunk.command:match("test .*") .. " --no-report").out)
  end)
end)
