-- The simulator warns if a script replaces a kept object by a new one.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

local KEEP = 'durable.keep("visitors", seen.new())'

-- Returns the node's log after some calls of a handler with this code.
local function log_of(main_part, code, disk)
  local nodes = lab.start(("%s\non('go', function() %s end)"):format(main_part, code),
    { disk = disk })
  for _ = 1, 3 do
    lab.ask(nodes, "go")
  end
  return nodes:log("n0")
end

for variable, main_part in pairs({ today = "local today = " .. KEEP,
  global = "setmetatable(_G, nil) global = " .. KEEP,
  ["app.db.today"] = ("local app = { db = { today = %s } }"):format(KEEP),
  ["state.today"] = ("local state = { today = %s }"):format(KEEP) }) do
  it(("warns once of a new set in %s, with and without a disk"):format(variable), function()
    for _, disk in ipairs({ true, false }) do
      local log = log_of(main_part, variable .. " = seen.new()", disk)
      assert.matches(variable .. ' has a new object in place of the kept "visitors"', log, 1, true)
      assert.equal(1, select(2, log:gsub("keep a hearsay.dict", "")))
    end
  end)
end

it("warns if the script replaces a table around the object", function()
  assert.matches("app.db.today has a new object", log_of(("local app = { db = { today = %s } }")
    :format(KEEP), "app.db = { today = seen.new() }", false), 1, true)
end)

it("says nothing while the script still has the object", function()
  assert.not_matches("warning", log_of(("local all = %s local shown = all"):format(KEEP),
    "all:add(1) shown = seen.new()", true))
  assert.not_matches("warning",
    log_of(('local a, b = %s, durable.keep("b", seen.new())'):format(KEEP), "a, b = b, a", true))
  assert.not_matches("warning", log_of(("local all = { %s } local shown = all[1]"):format(KEEP),
    "all[1]:add(1) shown = seen.new()", true))
end)
