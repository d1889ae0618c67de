-- Runs with --nemesis kill, in which nodes restart as under Maelstrom's main branch.

local lists = require "sim.base.lists"
local options = require "sim.options"
local runner = require "sim.run.runner"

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
  local run = assert(runner.run(options.describe({ sh:write("notes.lua", SCRIPT), "-w", "echo",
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
