-- The simulator warns of a changed copy that goes nowhere, and of no other use of a copy.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

-- Each object has the value { items = { 3, 1, 2 } }. The handler's code is on line 14.
local SCRIPT = [[
local d, map = durable.keep("d", dict.new()), crdt.map.new()
local values, register, cache = registers.new(), crdt.lww_register.new(), {}
node.on_init(function()
  local value = { items = { 3, 1, 2 } }
  d:set("k", value) map:put("k", value) values:write({ { "k", value } }) register:set(value)
end)
node.on("go", function(msg)
  %s
  return { type = "ok" }
end)]]

local function log_of(code)
  local nodes = lab.start(SCRIPT:format(code), { disk = false })
  for _ = 1, 3 do
    assert(nodes:ask("n0", { type = "go", user = "k" }))
  end
  return nodes:log("n0")
end

for _, case in ipairs({
  { 'table.insert(d:get("k").items, 4)', "dict:set" },
  { 'local cart = d:get("k") cart.items = nil', "dict:set" },
  { 'd:set("new", {}) table.insert(d:get("new"), 1) do return { type = "ok", user = "k", '
    .. 'cart = d:get("new") } end', "dict:set" },
  { "for _, cart in pairs(d) do cart.is_old = true end", "dict:set" },
  { 'map:get("k").items[1] = 7', "map:put" },
  { 'values:get("k").count = 1', "registers:write" },
  { "table.remove(register:value().items)", "register:set" },
}) do
  it("warns once of " .. case[1], function()
    local log = log_of(case[1])
    assert.matches("%.lua:14: this read returns a copy[^\n]*" .. case[2], log)
    assert.equal(1, select(2, log:gsub("returns a copy", "")))
  end)
end

for _, code in ipairs({
  'local cart = d:get("k") cart.count = 1 d:set("k", cart)',
  'local cart = d:get("k") table.sort(cart.items) do return { type = "ok", cart = cart } end',
  'local items = d:get("k").items table.sort(items) cache.least = items[1]',
  'local items = d:get("k").items table.remove(items) do return { type = "ok", n = #items } end',
  'local cart = d:get("k") cart.items = nil do return { type = "ok", cart = cart } end',
  'local cart = d:get("k") cart.type = "ok" do return cart end',
  'local cart = d:get("k") cart.count = 1 node.send("c1", { type = "cart", cart = cart })',
  'local cart = d:get("k") cart.count = 1 map:put("other", cart)',
  'cache.items = d:get("k").items table.insert(cache.items, 4)',
}) do
  it("says nothing of " .. code, function()
    assert.not_matches("returns a copy", log_of(code))
  end)
end
