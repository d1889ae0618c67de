-- Runs with --nemesis kill, in which nodes restart as under Maelstrom's main branch.

local clusters = require "sim.run.cluster"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local options = require "sim.options"
local runs = require "sim.run"

local sh = dofile("tests/helpers/shell.lua").open(teardown)

-- Each node logs what it gets, and keeps sending numbered messages to its peers.
local SCRIPT = [[
  local node = require "hearsay"
  local began
  node.on_init(function()
    began = node.wall_time()
    node.log("init %s", node.all_started())
  end)
  node.on("note", function(msg)
    if msg.body.at < began - 0.01 then node.log("old") end
  end)
  node.every(0.01, function()
    for _, id in ipairs(node.all_started() and node.peers or {}) do
      node.send(id, { type = "note", at = node.wall_time() })
    end
  end)
  node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)]]

local function logs_of(...)
  local run = assert(runs.make(options.describe({ sh:write("notes.lua", SCRIPT), "-w", "echo",
    "--node-count", "3", "--time-limit", "6", "--seed", "1", ... })))
  return table.concat(lists.map(run.opts.nodes, function(id) return run.logs[id] end))
end

-- The most messages from before its start that a node has got after one restart.
local function largest_backlog(logs)
  local most = 0
  for life in (logs:gsub("init", "\0")):gmatch("[^\0]+") do
    most = math.max(most, select(2, life:gsub("old", "")))
  end
  return most
end

describe("a node that --nemesis kill restarts", function()
  it("learns from init that all nodes run, and then gets up to 10 waiting messages", function()
    local logs = logs_of("--nemesis", "kill,pause", "--nemesis-interval", "1")
    assert.equal(3, select(2, logs:gsub("init false", "")))
    assert.matches("init true", logs)
    assert.equal(10, largest_backlog(logs))
  end)

  it("gets no waiting messages in a run that Maelstrom could not make", function()
    assert.equal(0, largest_backlog(logs_of("--faults", "kill:n0@1-2")))
  end)
end)

describe("a solution without a disk that Maelstrom restarts in a quiet cluster", function()
  local BROADCAST = { { type = "broadcast", message = 7 }, { type = "read" }, '"messages":[7]' }
  local ADD = { { type = "add", delta = 7 }, { type = "read" }, '"value":7' }
  local TXN = { { type = "txn", txn = { { "w", 1, 7 } } },
    { type = "txn", txn = { { "r", 1, json.null } } }, '["r",1,7]' }

  for name, case in pairs({ broadcast_3c = BROADCAST, broadcast_3d = BROADCAST,
    broadcast_3e = BROADCAST, g_counter_4 = ADD, pn_counter = ADD, txn_6b = TXN, txn_6c = TXN,
    g_set = { { type = "add", element = 7 }, { type = "read" }, '"value":[7]' } }) do
    it("gets back what its peers have: " .. name, function()
      local write, read, expected = table.unpack(case)
      local cluster = assert(clusters.new({ command = { "challenges/" .. name .. ".lua" }, seed = 1,
        nodes = { "n0", "n1", "n2" }, starts_as_maelstrom = true }))
      local function ask(id, body)
        local answer
        cluster:client():request(id, body, 5, function(reply) answer = reply end)
        cluster.world:run(10)
        return json.encode(answer)
      end
      assert(cluster:init())
      for _, id in ipairs(case == BROADCAST and cluster.nodes or {}) do
        ask(id, { type = "topology",
          topology = { n0 = { "n1" }, n1 = { "n0", "n2" }, n2 = { "n1" } } })
      end
      ask("n0", write)
      for _, id in ipairs(cluster.nodes) do
        cluster.world:kill(id)
        cluster:restart(id)
        cluster.world:run(10) -- Maelstrom's time for recovery
        assert.matches(expected, ask(id, read), 1, true)
      end
    end)
  end
end)
