-- The table of ./sim compare, on a wide terminal and on a narrow one.

local compare = require "sim.commands.compare"

local ROWS = {
  { script = "./node a.lua", topology = "grid", msgs_per_op = 1.5, median = 100, most = 2000,
    valid = "valid", fault_msgs_per_op = 12.25, fault_most = 3, fault_valid = "INVALID" },
  { script = "b.lua", topology = "tree4", msgs_per_op = 10, median = 1, most = 2, valid = "unknown",
    fault_msgs_per_op = 1, fault_most = 3, fault_valid = "valid" },
}

describe("the table of a comparison", function()
  it("has a line for each row where they fit", function()
    -- luacheck: push ignore 631
    local wide = [[
script        topology  messages/op  median ms  max ms  verdict  under faults: messages/op  max ms  verdict
./node a.lua  grid            1.500        100    2000  valid                       12.250       3  INVALID
b.lua         tree4          10.000          1       2  unknown                      1.000       3  valid
]]
    -- luacheck: pop
    assert.equal(wide, compare.render(ROWS, {}))
  end)

  it("has two lines for each row on a narrow terminal, and a bold heading in colour", function()
    assert.equal("\27[1m"
      .. "  msgs/op  median ms  max ms  verdict  faults: msgs/op  max ms  verdict\27[0m" .. [[

./node a.lua  grid
    1.500        100    2000  valid             12.250       3  INVALID
b.lua  tree4
   10.000          1       2  unknown            1.000       3  valid
]], compare.render(ROWS, { width = 80, color = true }))
  end)

  it("keeps the name of a parameter on the line of its own", function()
    local rows = {}
    for i, row in ipairs(ROWS) do
      rows[i] = {}
      for key, value in pairs(row) do rows[i][key] = value end
      rows[i].script, rows[i].topology = "a.lua window=" .. i, "grid"
    end
    assert.matches("\nwindow=2\n", compare.render(rows, { width = 60 }))
  end)

  it("names a row in a terminal only by what varies", function()
    for expected, case in pairs({
      ["window: 1, 2"] = { "x/a.lua k=3 window=1", "x/a.lua k=3 window=2" },
      [": a.lua, b.lua"] = { "./node x/a.lua", "./node x/b.lua" },
      [": default, k=1"] = { "a.lua", "a.lua k=1" },
      [": --rate 5, --rate 9"] = { "a.lua --rate 5 --loss 5", "a.lua --rate 9 --loss 5" },
      ["graph: grid, line"] = { "a.lua", "a.lua", "line" },
      ["topology: grid, line"] = { "a.lua topology=grid", "a.lua topology=line", "line" },
      ["k: 1, 2; graph: grid, line"] = { "a.lua k=1", "a.lua k=2", "line" },
    }) do
      local a = { script = case[1], topology = "grid", plain = {} }
      local b = { script = case[2], topology = case[3] or "grid", plain = {} }
      local texts = {}
      for i, column in ipairs(require("sim.compare.labels").columns({ a, b })) do
        texts[i] = ("%s: %s, %s"):format(column.heading, column.text(a), column.text(b))
      end
      assert.equal(expected, table.concat(texts, "; "))
    end
  end)
end)

it("among rows of equal cost, the quickest is the best", function()
  local limits = require "sim.compare.limits"
  local rows = {}
  for i, case in ipairs({ { "line", 7, 266, 686 }, { "ring", 7, 0, 400 }, { "star", 7, 0, 199 },
    { "total", 9, 0, 100 } }) do
    rows[i] = require("sim.compare.output").decode({ script = "a.lua", topology = case[1],
      msgs_per_op = case[2], median = case[3], most = case[4], valid = "valid" })
  end
  local goal = { bounds = {}, cost = require("sim.compare.figures").named("messages") }
  limits.sort(rows, goal)
  assert.same({ "star", "ring", "line", "total" },
    require("sim.base.lists").map(rows, function(row) return row.topology end))
  assert.equal("star", limits.mark(rows, goal).topology)
end)
