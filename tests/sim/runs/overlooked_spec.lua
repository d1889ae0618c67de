-- Bugs that a run proves although Jepsen's checkers accept it, and the correct programs near them.

local shell = dofile("tests/helpers/shell.lua")

describe("./sim test", function()
  local sh = shell.open(teardown)

  local function test(script, options)
    return sh:run(("./sim test %s --no-report --store %s %s"):format(
      sh:write("mine.lua", 'local node, json = require "hearsay", require "hearsay.json"\n'
        .. script), sh:path("store"), options))
  end

  local function workload(operations, rest)
    return "--node-count 1 --time-limit 20 -w " .. sh:write("workload.lua", ([[
      local any = require("sim.base.schema").any
      return { operations = { %s }, %s }]]):format(operations, rest))
  end

  describe("of a register under the user's workload", function()
    local REGISTER = [[local value, writes = json.null, 0
      node.on("write", function(msg)
        writes = writes + 1
        value = writes %% %d == 0 and json.null or msg.body.value
        return { type = "write_ok" }
      end)
      node.on("delete", function() value = json.null return { type = "delete_ok" } end)
      node.on("read", function() return { type = "read_ok", value = value } end)]]

    local function in_turn(names)
      return workload([[write = { value = any, reply = {} }, delete = { value = any, reply = {} },
        stats = { value = any, reply = {}, is_read = true },
        read = { value = any, reply = { value = any }, is_read = true }]], ([[
        check = require("sim.checkers.linearizable").check,
        generator = function()
          local names, count = { %s }, 0
          return function()
            count = count + 1
            return names[count %% #names + 1], { key = 0, value = count }
          end
        end]]):format(names))
    end

    it("fails if it loses writes, and then reads null", function()
      local ran = test(REGISTER:format(3), in_turn('"read", "write"'))
      assert.matches("INVALID +a key that was written does not exist", ran.out)
      assert.equal(0, test(REGISTER:format(1000), in_turn('"read", "write"')).status)
    end)

    it("also fails beside another operation that only reads", function()
      local script = REGISTER:format(3)
        .. 'node.on("stats", function() return { type = "stats_ok" } end)'
      assert.equal(1, test(script, in_turn('"read", "write", "stats"')).status)
    end)

    it("passes if another operation deletes", function()
      assert.equal(0, test(REGISTER:format(1000), in_turn('"read", "write", "delete"')).status)
    end)
  end)

  describe("of a node that stops answering", function()
    local HANGS = [[local never, count = node.condition(), 0
      node.on("echo", function(msg)
        count = count + 1
        if count > 10 then never:wait() end
        return { type = "echo_ok", echo = msg.body.echo }
      end)]]

    it("fails in a workload of Maelstrom, unless the user asks for its verdict", function()
      local ran = test(HANGS, "--node-count 1 --time-limit 20")
      assert.matches("INVALID +n0 stopped answering", ran.out)
      assert.equal(0, test(HANGS, "--node-count 1 --time-limit 20 --no-strict").status)
    end)

    it("fails although only one request has timed out", function()
      local ran = test(HANGS, "--node-count 1 --concurrency 1 --time-limit 5")
      assert.matches("INVALID +n0 stopped answering.*1 later request timed out", ran.out)
    end)

    it("only warns while a timer may still end the wait", function()
      local ran = test(HANGS .. " node.after(100, function() never:notify() end)",
        "--node-count 1 --time-limit 20")
      assert.matches("WARNING +VALID in Maelstrom, but n0 stopped answering", ran.out)
    end)

    it("passes in the user's workload, whose requests may block", function()
      assert.equal(0, test(HANGS, workload("echo = { reply = {} }", [[
        generator = function() return function() return "echo" end end,
        check = function() return { ["valid?"] = true } end]])).status)
    end)
  end)

  it("says that a crashed node cuts the graph, and how many values miss some node", function()
    local ran = test([[
      local spread = require("hearsay.gossip").start { policy = "batch", topology = "line" }
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("broadcast", function(msg)
        spread:add(msg.body.message)
        return { type = "broadcast_ok" }
      end)
      node.on("read", function() return { type = "read_ok", messages = spread.values } end)]],
      "--node-count 6 --time-limit 5 --rate 20 --faults crash:n1@0.5")
    local text = ran.out:gsub("%s+", " ")
    assert.matches("%d+ values were lost %(%d+ of %d+ miss some node%)", text)
    assert.matches("Without n1, which crashed, it has 2 separate parts", text)
  end)

  it("fails a spec that drops a type of message that does not exist", function()
    local function spec(drop)
      return sh:run("./sim test " .. sh:write("drop_spec.lua", ([[it("resends", function()
        local nodes = require("hearsay.testing").start("challenges/broadcast_3b.lua",
          { nodes = 3, topology = "line" })
        nodes:drop(%s)
        nodes:ask("n0", { type = "broadcast", message = 7 })
        nodes:run(1)
      end)]]):format(drop)))
    end
    local ran = spec('"n0", "n1", "flod"')
    assert.equal(1, ran.status)
    assert.matches('no node has sent a message of the type "flod"', ran.out)
    assert.equal(0, spec('"n0", "n2", "flood"').status)
    assert.equal(0, spec('"n0", "n2"').status)
  end)

  it("does not blame the topology for an error in a spec's own code", function()
    local ran = sh:run("./sim test " .. sh:write("typo_spec.lua", [[it("runs", function()
      require("hearsay.testing").start("challenges/broadcast_3b.lua", { nodes = 2 }):rn(1)
    end)]]))
    assert.matches("attempt to call", ran.out)
    assert.not_matches("topology", ran.out)
  end)
end)
