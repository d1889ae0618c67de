-- A class of the script whose state is no longer JSON goes back to its stored state.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

local CLASSES = {
  fields = [[local Names = {}
    Names.__index = Names
    function Names:state() return self.by_id end
    function Names:merge(state) for id, name in pairs(state) do self.by_id[id] = name end end
    local names = durable.keep("names", setmetatable({ by_id = {}, options = {} }, Names))
    local by_id = names.by_id]],
  ["a local table"] = [[local by_id = {}
    local names = durable.keep("names", { options = {}, state = function() return by_id end,
      merge = function(_, state) for id, name in pairs(state) do by_id[id] = name end end })]],
}
local HANDLERS = [[

  local ids = durable.keep("ids", seen.new())
  node.on_init(function() names.owner, names.options.length = node.id, 4 end)
  on("name", function(body)
    if ids:add(body.id) then by_id[body.id] = body.name:sub(1, names.options.length) end
    if body.waits then node.sleep(1) end
  end)
  on("read", function() return { by_id, ids:values(), names.owner } end)]]

for name, class in pairs(CLASSES) do
  it("a class with its data in " .. name .. " goes back, with the other objects", function()
    local nodes = lab.start(class .. HANDLERS)
    lab.ask(nodes, "name", { id = "a", name = "anna" })
    assert.equal(13, select(2, nodes:ask("n0", { type = "name", id = "b", name = "café" })).code)
    assert.same({ { a = "anna" }, { "a" }, "n0" }, lab.ask(nodes, "read"))
    assert.matches('"names" has gone back to its stored state', nodes:log("n0"))
    lab.ask(nodes, "name", { id = "b", name = "cafeteria" })
    nodes:restart("n0")
    assert.same({ { a = "anna", b = "cafe" }, { "a", "b" }, "n0" }, lab.ask(nodes, "read"))
  end)
end

it("a handler that waits meanwhile does not acknowledge its lost change", function()
  local nodes = lab.start(CLASSES.fields .. HANDLERS)
  local _, err = nodes:ask("n0", { type = "name", id = "b", name = "café", waits = true })
  assert.equal(13, err.code)
  assert.same({ {}, {}, "n0" }, lab.ask(nodes, "read"))
end)

it("the log asks for a restart if the data is out of reach", function()
  local nodes = lab.start([[local name = "anna"
    durable.keep("name", { state = function() return { name } end, merge = function() end })
    on("spoil", function() name = "\xff" end)]])
  assert.equal(13, select(2, nodes:ask("n0", { type = "spoil" })).code)
  assert.matches('"name" cannot go back to its stored state', nodes:log("n0"))
end)
