-- #full
-- What the screen says of the slips in a script.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local FLOOD = [[
local node = require "hearsay"
local values = require("hearsay.seen").new()
local parameters = node.parameters({ window = 0.5 }, ...)
node.on("broadcast", function(msg)
  values:add(msg.body.message)
  for _, peer in ipairs(node.peers) do
    node.send(peer, { type = "news", value = msg.body.message })
  end
  return { type = "broadcast_ok" }
end)
node.on("news", { value = "any" }, function(msg) values:add(msg.body.value) end)
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
]]

describe("the screen", function()
  local sh = shell.open(teardown)

  local function test(source, words)
    sh:write("mine.lua", source)
    local ran = sh:run(("%s/sim test mine.lua --no-report %s"):format(sh.root,
      words or "--time-limit 2"), { cwd = sh.folder })
    return ran.out:gsub("%s+", " "), json.decode(sh:read("store/latest/results.json"))
  end

  local function with(old, new)
    local from, to = assert(FLOOD:find(old, 1, true))
    return FLOOD:sub(1, from - 1) .. new .. FLOOD:sub(to + 1)
  end

  local function has_finding(results, code)
    return require("hearsay.internal.lists").find(results["verdict-record"].findings,
      function(found) return found.code == code end) ~= nil
  end

  it("has nothing on a correct script, also if it reads an optional field", function()
    local screen = test(with("values:add(msg.body.value)",
      "values:add(msg.body.values or msg.body.value)"))
    assert.matches("✔ VALID [^:]*: none lost, none twice Open the report", screen)
  end)

  it("counts the messages without a handler, and names the nearest type", function()
    local screen, results = test(with('type = "news"', 'type = "nwes"'))
    assert.matches(('%d messages of the type "nwes" had no handler.* similar name is "news"')
      :format(results.net.servers["send-count"]), screen)
    assert.matches("INVALID %d+ values lost", screen) -- the run does not prove the cause
    assert.is_true(has_finding(results, "no handler"))
  end)

  it("names a declared field that messages lack", function()
    local screen, results = test(with("value = msg", "message = msg"))
    assert.matches('lacked the field "value".* its fields are "?message', screen)
    assert.is_true(has_finding(results, "bad field"))
  end)

  it("has a doubt if such a message does no harm, also after check", function()
    local screen = test(with("values:add(msg.body.value)",
      'values:add(msg.body.value) node.send(msg.src, { type = "ack" })'))
    local doubt = '! WARNING:? VALID in Maelstrom, but %d+ messages of the type "ack" '
      .. 'had no handler'
    assert.matches(doubt, screen)
    assert.matches(doubt,
      (sh:run("./sim check " .. sh:path("store/latest")).out:gsub("%s+", " ")))
  end)

  it("names the line that reads a misspelt field", function()
    assert.matches('mine.lua:7 uses the field "mesage", which does not exist; '
      .. 'the message has "message" instead',
      test(with("value = msg.body.message", "value = msg.body.mesage")), 1, true)
    assert.matches('✔ VALID.* mine.lua:14 uses the field "widnow".* the parameters have "window"',
      (test(FLOOD .. "node.every(parameters.widnow or 1, function() end)")))
  end)

  it("names a misspelt type of a body, and the script's line of an error in the library", function()
    assert.matches('this one has "tpye"', (test(with('type = "read_ok"', 'tpye = "read_ok"'))))
    assert.matches("%(from mine.lua:5%)", (test(with("values:add(msg.body.message)",
      'require("hearsay.crdt.g_set").new():add(nil)'))))
  end)

  it("says that messages grow without bound, and ends the run early", function()
    local screen = test(FLOOD .. [[
      node.every(0.5, function()
        node.send(node.peers[1], { type = "news", value = { values, values, ("x"):rep(999) } })
      end)]], "--time-limit 60 --node-count 2")
    assert.matches("INVALID a message storm: messages grow without bound.* at %d%.%d+ s:", screen)
  end)

  it("names json.null for a read that nil has shortened", function()
    assert.matches("a missing key reads as null, which a Lua script writes as json.null", (test([[
      require("hearsay").on("txn", function(msg)
        for _, step in ipairs(msg.body.txn) do step[3] = step[1] == "w" and step[3] or nil end
        return { type = "txn_ok", txn = msg.body.txn }
      end)]], "-w txn-rw-register --time-limit 2")))
  end)

  it("says where a float comes from, and has cjson.safe", function()
    local counter = [[
      local node, sum = require "hearsay", 0
      node.on("add", function(msg) sum = sum + msg.body.delta return { type = "add_ok" } end)
      node.on("read", function() return { type = "read_ok", value = %s } end)]]
    local words = "-w g-counter --node-count 1 --time-limit 2"
    assert.matches("not a whole number. lua%-cjson decodes every number as a float; hearsay.json",
      (test(counter:format('require("cjson.safe").decode(tostring(sum))'), words)))
    assert.matches("not a whole number. In Lua, /", (test(counter:format("sum / 1"), words)))
    assert.is_nil(test(counter:format("sum + 0.5"), words):find("In Lua"))
  end)
end)
