-- The spelling `neighbors` is refused wherever it would make a node use another graph.

local node_lab = dofile("tests/lua/hearsay/node_lab.lua")

local REFUSAL = ":%d+: the field with a node's neighbours is spelt `neighbours`"

-- Returns the text of a script whose `it` is the object of a policy with these fields.
local function own_policy(fields, topology)
  return ([[
    local Class = { add = function() end, __len = function() return 7 end }
    Class.__index = Class
    local it = require("hearsay.gossip").start { topology = %s, policy = { start = function()
      return setmetatable({ values = {}, %s }, Class)
    end } }
  ]]):format(topology, fields)
end

-- Runs code in a handler, and returns its result or its error.
local function result_of(script, code)
  local nodes = node_lab.start(script .. ([[ node.on("go", function()
    return { type = "go_ok", result = select(2, pcall(function() %s end)) }
  end)]]):format(code), { nodes = 3, strict = true })
  return nodes:ask("n0", { type = "go" }).result
end

for name, script in pairs({
  ["a built-in policy"] = 'local it = require("hearsay.gossip").start { policy = "flood" }',
  ["a durable policy"] =
    'local it = require("hearsay.gossip").start { policy = "batch", durable = true }',
  ["a graph"] = 'local it = require("hearsay.gossip").graph("line")',
  ["a partial view"] = 'local it = require("hearsay.membership").start()',
  ["a user's policy"] = own_policy("", nil),
  ["a user's policy with a topology"] = own_policy("", '"line"'),
}) do
  describe(name, function()
    it("refuses to read and to set neighbors", function()
      assert.matches(REFUSAL, result_of(script, "return it.neighbors"))
      -- An object of the user's own class raises only when a method is looked up.
      local use = name:find("user's") and " return it.add" or ""
      assert.matches(REFUSAL, result_of(script, 'it.neighbors = { "n2" }' .. use))
    end)

    it("takes other fields", function()
      assert.equal(1, result_of(script, "it.visits = (it.visits or 0) + 1 return it.visits"))
    end)
  end)
end

describe("a user's policy", function()
  it("keeps its class and its metamethods", function()
    assert.same({ true, 7, { "n1" } }, result_of(own_policy("", '"line"'),
      "return { getmetatable(it) == Class, #it, it.neighbours }"))
  end)

  it("can change its class, and does not affect other objects of that class", function()
    assert.same({ 1, 2 }, result_of(own_policy("", '"line"'), [[
      local other = setmetatable({}, Class)
      other.neighbors = other.neighbors or 1
      return { other.neighbors, setmetatable(it, { __index = { role = 2 } }).role }]]))
  end)

  it("may have a field neighbors of its own, unless it is given a graph", function()
    assert.same({ "n2" }, result_of(own_policy("neighbors = {}", nil),
      'it.neighbors = { "n2" } return it.neighbors'))
    assert.error_matches(function() result_of(own_policy("neighbors = {}", '"line"'), "") end,
      REFUSAL)
  end)
end)
