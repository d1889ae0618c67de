-- Logs from log.new can be kept, and are then part of the store's commits.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

local KEPT = 'local events = durable.keep("events", require("hearsay.log").new())\n'
local SEPARATE = [[local events
  node.on_init(function() events = assert(require("hearsay.log").open("events")) end)
]]
local APPEND = [[local ids = durable.keep("ids", seen.new())
  on("append", function(body)
    if ids:add(body.id) then events:append("all", body.id) end
    return events:count("all")
  end)]]

it("an entry and its id survive a power failure together", function()
  local nodes = lab.start(KEPT .. APPEND)
  lab.ask(nodes, "append", { id = "a" })
  nodes:run(1)
  local synced = #nodes:file("n0", lab.STORE)
  nodes.world:disk_rule("n0", "sync", "hangs")
  nodes:tell("n0", { type = "append", id = "b" })
  nodes:run(0.5)
  local crashes = lab.crashes(nodes:file("n0", lab.STORE), synced)
  assert.is_true(#crashes >= 5)
  for _, bytes in ipairs(crashes) do
    assert.is_nil(lab.boot(nodes, { [lab.STORE] = bytes }))
    assert.equal(2, lab.ask(nodes, "append", { id = "b" }))
  end
  assert.not_matches("changes both", nodes:log("n0"))
end)

it("the simulator warns once of a handler that changes a kept object and a separate log", function()
  local nodes = lab.start(SEPARATE .. APPEND)
  lab.ask(nodes, "append", { id = "a" })
  lab.ask(nodes, "append", { id = "b" })
  assert.equal(1, select(2, nodes:log("n0"):gsub('"append" changes both a kept object', "")))
end)

it("a node does not ignore the file of a separate log with the same name", function()
  local nodes = lab.start(SEPARATE .. APPEND)
  lab.ask(nodes, "append", { id = "a" })
  assert.matches("events is a file of log.open", (select(2, lab.deploy(nodes, KEPT .. APPEND))))
end)

it("keeps its entries and offsets through compactions, and frees the disk #slow", function()
  local nodes = lab.start(KEPT .. [[
    on("churn", function()
      for _ = 1, 200 do events:append("a b", ("x"):rep(200)) end
      local last = events:last("a b")
      events:insert("gaps", 2 * last, { json.array(), {}, 1.5 })
      events:retain("a b", math.max(last - 300, 0))
      events:commit("a b", last - 5)
    end)
    on("view", function()
      return json.encode({ events:keys(), events:start("a b"), events:committed("a b"),
        events:entries("a b"), events:entries("gaps") })
    end)]])
  for round = 1, 96 do
    lab.ask(nodes, "churn")
    if round % 24 == 0 then
      local before = lab.ask(nodes, "view")
      nodes:restart("n0")
      assert.equal(before, lab.ask(nodes, "view"))
    end
  end
  nodes:run(5)
  assert.is_true(#nodes:file("n0", lab.STORE) < 96 * 200 * 200 / 2)
end)

it("takes the entries of the main part only at the first start", function()
  local nodes = lab.start(KEPT .. 'events:append("all", "first")\n' .. APPEND)
  assert.equal(2, lab.ask(nodes, "append", { id = "a" }))
  nodes:restart("n0")
  assert.equal(3, lab.ask(nodes, "append", { id = "b" }))
end)

it("cannot be read in the main part, and cannot be closed", function()
  assert.error_matches(function() lab.start(KEPT .. 'events:last("all")', { disk = false }) end,
    "loaded at init")
  local nodes = lab.start(KEPT .. 'on("close", function() events:close() end)')
  assert.matches("stays open", select(2, nodes:ask("n0", { type = "close" })).text)
end)
