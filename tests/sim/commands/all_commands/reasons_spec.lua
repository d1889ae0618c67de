-- #slow
-- The reasons that `challenge`, `compare` and the list of runs give, where tests/sim/screens cannot
-- record them: in JSON, in the store, or after a long run.

local json = require "hearsay.json"
local recording = dofile("tests/sim/screens/recording.lua")
local shell = dofile("tests/helpers/shell.lua")

-- The arguments of its handler for gossip are left open.
local GOSSIP = [[
local node = require "hearsay"
local values = require("hearsay.seen").new()
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg)
  values:add(msg.body.message)
  for _, id in ipairs(node.peers) do
    node.send(id, { type = "gossip", value = msg.body.message })
  end
  return { type = "broadcast_ok" }
end)
node.on(%s)
node.on("read", function() return { type = "read_ok", messages = values } end)
]]
-- With these lines, GOSSIP loses no value, but is too slow for 3e if its handler does not work.
local SLOW_REPAIR = [[
node.on("repair", function(msg) values:merge(msg.body.all) end)
node.every(3, function()
  for _, id in ipairs(node.id == node.ids[1] and node.peers or { node.ids[1] }) do
    node.send(id, { type = "repair", all = values })
  end
end)
]]

-- It sends too many messages for 3e, and shows one value twice.
local WARNED = [[
local node = require "hearsay"
local values = require("hearsay.json").array({})
node.on("topology", function() return { type = "topology_ok" } end)
node.on("copy", function(msg)
  table.insert(values, msg.body.value)
  node.send(msg.src, { type = "thanks" })
end)
node.on("thanks", function() end)
node.on("broadcast", function(msg)
  for _ = 1, msg.body.message == 5 and 2 or 1 do table.insert(values, msg.body.message) end
  for _, id in ipairs(node.peers) do node.send(id, { type = "copy", value = msg.body.message }) end
  return { type = "broadcast_ok" }
end)
node.on("read", function() return { type = "read_ok", messages = values } end)
]]

local sh = shell.open(teardown)
os.execute(("ln -s %s/sim %s/challenges %s/tests %s"):format(sh.root, sh.root, sh.root, sh.folder))

local function run(command)
  return sh:run(command, { cwd = sh.folder })
end

describe("challenge #full", function()
  it("keeps the timeline and the cause on its last screen", function()
    if not recording.has_terminal() then
      return pending("needs the program script of util-linux, for a terminal")
    end
    sh:write("blocking.lua", [[
      local node = require "hearsay"
      local values, graph = require("hearsay.seen").new(), nil
      node.on("topology", function(msg)
        graph = msg.body.topology
        return { type = "topology_ok" }
      end)
      node.on("broadcast", function(msg)
        local value = msg.body.message
        for _, id in ipairs(values:add(value) and graph[node.id] or {}) do
          if id ~= msg.src then node.rpc(id, { type = "broadcast", message = value }, 5) end
        end
        return { type = "broadcast_ok" }
      end)
      node.on("read", function() return { type = "read_ok", messages = values } end)]])
    local rows = shell.lines((recording.run({ sh = sh },
      { kind = "terminal", words = "./sim challenge 3d blocking.lua --seeds 1" })) .. "\n")
    local screen = table.concat(rows, " ", math.max(1, #rows - 22)):gsub("%s+", " ")
    assert.matches("Stopped: .* Does a handler .* For example, value %d+ .* %./sim shrink", screen)
  end)

  it("names a defect, and then the missed limit", function()
    sh:write("warned.lua", WARNED)
    local graded = json.decode(run("./sim challenge 3e warned.lua --seeds 1 --json").out)
    assert.matches("^INVALID: 1 value appears more than once.*; too many messages for challenge "
      .. "3e: messages per operation [%d.]+ %(limit 20%)",
      graded.challenges[1]["verdict-record"].headline)
  end)

  for reason, handler in pairs({
    ["no handler"] = '"gosip", function(msg) values:add(msg.body.value) end',
    ["script error"] = '"gossip", function(msg) values:add(msg.bdy.value) end',
  }) do
    it(('gives "%s" as its reason before a missed limit'):format(reason), function()
      sh:write("repaired.lua", GOSSIP:format(handler) .. SLOW_REPAIR)
      local ran = run("./sim challenge 3e repaired.lua --seeds 1 --json")
      assert.equal(1, ran.status)
      assert.matches(reason .. ".*; too slow",
        json.decode(ran.out).challenges[1]["verdict-record"].headline)
    end)
  end
end)

describe("the list of runs", function()
  it("says that a run with a warning is valid", function()
    run("./sim test tests/sim/costly/deep_graph.lua --challenge 3d --time-limit 3 --no-report "
      .. "--no-strict")
    local runs = require("sim.store.list")(sh:path("store"))
    assert.matches("^Valid in Maelstrom, but too slow", runs[1].text)
  end)
end)

describe("compare", function()
  it("calls rows tied that ran the same graph", function()
    local rows = json.decode(run("./sim compare challenges/broadcast_3e.lua --topology "
      .. "ring,tree4,star --limits messages=20 --seeds 1 --node-count 6 --time-limit 2 --json "
      .. "--strict").out)
    assert.same({ "star", "tied", "tied", "tied" },
      { rows[1].given_topology, rows[1].standing, rows[2].standing, rows[3].standing })
  end)
end)
