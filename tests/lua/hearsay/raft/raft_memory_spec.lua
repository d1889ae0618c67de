-- #slow
-- A group whose nodes reach --max-memory.
local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")

local sh = dofile("tests/helpers/shell.lua").open(teardown)

local QUEUE = [[
  local node, raft = require "hearsay", require "hearsay.raft"
  local jobs = {}
  local group = raft.start {
    apply = function(op)
      if op.job then table.insert(jobs, op.job) else table.remove(jobs) end
      return { type = "ok", count = #jobs }
    end,
    save = function() return jobs end,
    load = function(saved) jobs = saved end,
  }
  node.on("push", function(msg)
    assert(group:read()) -- an earlier request to the group must not hide the limit
    return group:change({ job = msg.body.job })
  end)
  node.on("pop", function() return group:change({}) end)
]]

local function start(options, limit)
  local nodes = limits_lab.start({ "--max-memory", tostring(limit) }, sh:write("queue.lua", QUEUE),
    options)
  nodes:run(3)
  return nodes
end

local function push(nodes, number)
  return nodes:ask("n0", { type = "push", job = number .. ("x"):rep(20000) })
end

-- Pushes jobs until one is refused. Returns how many were taken.
local function fill(nodes)
  for number = 1, 400 do
    local reply, err = push(nodes, number)
    if not reply then
      assert.same({ 11, "the node's memory has no room for new data" }, { err.code, err.text })
      return number - 1
    end
  end
  error("the group took twice its limit")
end

it("a large state and a long log of small changes fit the memory together", function()
  local nodes = limits_lab.start({ "--max-memory", "4000000" }, [[
    local node, values = require "hearsay", require("hearsay.dict").new()
    local group = require("hearsay.raft").start { state = values,
      apply = function(op) values:set(op[1], op[2]) end }
    node.on_init(function() require("hearsay.internal.cluster").skips_reloads = true end)
    node.on("write", function(msg)
      for _ = 1, msg.body.count do
        assert(group:change({ msg.body.key, msg.body.key .. ("x"):rep(msg.body.bytes) }))
      end
      return { type = "ok" }
    end)]], { nodes = 1, disk = true })
  for key = 1, 70 do
    assert(nodes:ask("n0", { type = "write", key = "k" .. key, bytes = 20000, count = 1 }))
  end
  for _ = 1, 150 do
    assert(nodes:ask("n0", { type = "write", key = "status", bytes = 100, count = 100 }, 60))
    assert(nodes:ask("n0", { type = "write", key = "k1", bytes = 2000, count = 1 }))
  end
end)

describe("a group whose memory is full", function()
  for _, has_disk in ipairs({ true, false }) do
    it("refuses data, can be drained, and takes data again" .. (has_disk and ", on disk" or ""),
      function()
        local nodes = start({ nodes = 3, disk = has_disk }, 4000000)
        local count = fill(nodes)
        assert.is_true(count > 30, count)
        for left = count - 1, 0, -1 do
          assert.equal(left, assert(nodes:ask("n0", { type = "pop" })).count)
        end
        for number = 1, count // 2 do
          nodes:eventually(10, function() return push(nodes, number) end)
        end
      end)
  end

  for _, limit in ipairs({ 3000000, 4000000, 5000000, 6000000 }) do
    it("restarts with all its data, at a limit of " .. limit, function()
      local nodes = start({ disk = true }, limit)
      local count = fill(nodes)
      nodes:run(30)
      nodes:restart("n0")
      nodes:run(3)
      assert.equal(count - 1, assert(nodes:ask("n0", { type = "pop" })).count)
    end)
  end
end)
