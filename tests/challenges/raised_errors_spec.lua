-- One call that raises must not leave a flag set that stops a node for good.

local bench = dofile("tests/helpers/bench.lua")
local testing = require "hearsay.testing"

-- A script in which the next node.rpc or sync of a log raises, after a message "trap".
local TRAPPED = [[
  local node = require "hearsay"
  local log, is_set = require "hearsay.log", false
  local function trapped(fn)
    return function(...)
      if is_set then
        is_set = false
        error("trapped")
      end
      return fn(...)
    end
  end
  local open = log.open
  function log.open(...)
    local real = assert(open(...))
    return setmetatable({ sync = trapped(function() return real:sync() end) }, {
      __index = function(_, name) return function(_, ...) return real[name](real, ...) end end,
    })
  end
  node.rpc = trapped(node.rpc)
  node.on("trap", function()
    is_set = true
    return { type = "trap_ok" }
  end)
]]

-- Runs a script whose first call for a request raises, and returns its nodes after a later request.
local function after_an_error(path, request)
  local file <close> = assert(io.open(path))
  local text = TRAPPED .. "do\n" .. file:read("a"):gsub("^#![^\n]*", "") .. "end\n"
  return bench.with_script(text, function(script)
    local nodes = testing.start(script, { nodes = 2, strict = false })
    nodes:run(3) -- until the nodes have greeted each other
    assert(nodes:ask("n0", { type = "trap" }))
    nodes:ask("n0", request(1), 1)
    assert.truthy(nodes:log("n0"):find("trapped", 1, true))
    assert(nodes:ask("n0", request(2)))
    nodes:run(2)
    return nodes
  end)
end

describe("after a call that raised", function()
  it("kafka_5b takes further messages", function()
    local nodes = after_an_error("challenges/kafka_5b.lua",
      function(i) return { type = "send", key = "k", msg = i } end)
    assert.same({ k = { { 0, 2 } } }, nodes:ask("n1", { type = "poll", offsets = { k = 0 } }).msgs)
  end)

  it("the durable kafka passes on what it has acknowledged", function()
    local nodes = after_an_error("challenges/variants/kafka_5c_durable.lua",
      function(i) return { type = "send", key = "k", msg = i } end)
    assert.same({ k = { { 2, 1 }, { 4, 2 } } },
      nodes:ask("n1", { type = "poll", offsets = { k = 0 } }).msgs)
  end)

  it("the policy push repeats the values of that call", function()
    local nodes = after_an_error("challenges/broadcast_3c.lua",
      function(i) return { type = "broadcast", message = i } end)
    local messages = nodes:ask("n1", { type = "read" }).messages
    table.sort(messages)
    assert.same({ 1, 2 }, messages)
  end)

  it("the counter with a key per node writes again", function()
    local nodes = after_an_error("challenges/variants/counter_key_per_node.lua",
      function(i) return { type = "add", delta = i } end)
    assert.equal(3, nodes:ask("n1", { type = "read" }).value)
  end)

  it("the transactions with a root pointer run further batches", function()
    local nodes = after_an_error("challenges/variants/txn_root_pointer.lua",
      function(i) return { type = "txn", txn = { { "append", 1, i } } } end)
    local read = { type = "txn", txn = { { "r", 1, require("hearsay.json").null } } }
    assert.same({ 2 }, nodes:ask("n1", read).txn[1][3])
  end)
end)
