-- #full
-- explore and shrink keep to what the user asked for, and to the bug that they found.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")

describe("./sim explore", function()
  local at = desk.open(teardown)

  it("does not turn a kill into a partition that is excluded", function()
    local ran = at:run("./sim explore challenges/broadcast_3b.lua --nemesis kill "
      .. "--without partition")
    assert.matches("The kill fault causes this failure", ran.text)
    assert.not_matches("partition", ran.text)
  end)

  it("does not bring a crashed node back in a story", function()
    local ran = at:run("./sim shrink challenges/broadcast_3e.lua --rate 50 --time-limit 3 "
      .. "--faults crash:n2@1-2")
    assert.matches("killed permanently", ran.text)
    assert.not_matches("fault ends, and", ran.text)
  end)

  local function story_of_program(work)
    at.sh:write("clock.lua", ([[local node = require "hearsay"
      node.on("generate", function()
        local id = node.now() // 1 %s
        return { type = "generate_ok", id = id }
      end)]]):format(work))
    local ran = at:run([=[./sim shrink --bin "env $PWD/node $PWD/clock.lua" -w unique-ids \
      --node-count 1 --time-limit 1 --load '[[0.1,0,"generate",{}],[0.2,0,"generate",{}]]']=])
    return (ran.text:gsub("%s+", " "))
  end

  it("says that the passing run has only spread the operations out", function()
    assert.matches("the first difference: n0 sends write.*With the operations 2 s apart",
      story_of_program('require("hearsay.kv").lin:write("last", id)'))
  end)

  it("does not take a reply to a client for the first difference", function()
    local text = story_of_program("")
    assert.matches("n0 gets generate", text)
    assert.not_matches("first difference", text)
  end)

  it("draws enough nodes for a network that names some", function()
    at.sh:write("net.lua", 'return { regions = { "a", "b" }, nodes = { n0 = "a", n2 = "b" } }')
    local ran = at:run("./sim explore challenges/broadcast_3c.lua --network net.lua --seeds 12 "
      .. "--verbose")
    assert.matches("12 seeds: 12 valid", ran.text)
  end)

  it("takes a file in --also and --without", function()
    at.sh:write("bomb.lua", [[return { begin = function(cluster)
      cluster.world:kill(cluster.nodes[1])
      return "a bomb", function() cluster:restart(cluster.nodes[1]) end
    end, shrink = { simpler = false } }]])
    local command = "./sim explore challenges/broadcast_3a.lua durable=false --node-count 1 "
      .. "--seeds 60 "
    assert.matches("The bomb.lua fault causes", at:run(command .. "--also bomb.lua").text)
    assert.equal(0, at:run(command .. "--also bomb.lua --without ./bomb.lua").status)
  end)
end)

describe("a story of a program on the library's Raft", function()
  local at = desk.open(teardown)
  -- In a cluster, it acknowledges a second write to a key, and ignores it.
  at.sh:write("skips.lua", [=[local node, raft = require "hearsay", require "hearsay.raft"
    local values = {}
    local group = raft.start { save = function() return values end,
      load = function(saved) values = saved end,
      apply = function(change)
        values[change[1]] = node.ids[2] and values[change[1]] or change[2]
      end }
    node.on("write", function(msg)
      local result, err = group:change({ tostring(msg.body.key), msg.body.value })
      return result and { type = "write_ok" }, err
    end)
    node.on("cas", function() return { type = "error", code = 11 } end)
    node.on("read", function(msg)
      local ok, err = group:read()
      return ok and { type = "read_ok", value = values[tostring(msg.body.key)] }, err
    end)]=])

  it("tells what its messages have achieved, and has them all on request", function()
    local command = [=[./sim shrink skips.lua -w lin-kv --node-count 3 --time-limit 4 --load '[
      [1,0,"write",{"key":0,"value":1}], [2,1,"write",{"key":0,"value":2}],
      [3,2,"read",{"key":0}]]']=]
    local text = at:run(command).text
    assert.matches("n%d becomes leader.*has committed.*%-%-all%-messages shows them", text)
    assert.not_matches("sends raft_", text)
    assert.matches("sends raft_", at:run(command .. " --all-messages").text)
  end)
end)

describe("./sim shrink", function()
  local at = desk.open(teardown)

  it("does not turn into a bug that fails in another way", function()
    at.sh:write("two.lua", [[local node = require "hearsay"
      local count = 0
      node.on("echo", function(msg)
        count = count + 1
        if #node.ids == 1 then error("alone") end
        if count == 3 then error("the third") end
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    local ran = at:run("./sim shrink two.lua --node-count 3 --time-limit 5")
    assert.matches("two.lua:6", ran.text)
    assert.not_matches("two.lua:5", ran.text)
  end)
end)

describe("the example of --faults", function()
  local at = desk.open(teardown)

  it("runs, and so does one that names n0", function()
    local example = at:run("./sim help test").text:match("kill:%S+")
    for _, faults in ipairs({ example, "partition:n0+n1@12-15" }) do
      assert.equal(0, at:run("./sim test challenges/echo_1.lua --faults " .. faults).status)
    end
  end)
end)
