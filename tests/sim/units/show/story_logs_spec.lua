local bench = dofile("tests/helpers/bench.lua")
local logs = require "sim.show.story.logs"

describe("a line of node.log in a story", function()
  it("has no time of its own, since the story's times count from the load", function()
    local run = bench.run([[node.on("echo", function(msg)
        node.log("1.500 apples")
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]], "-w echo --node-count 1 --operations 1", function(world) world:journal() end)
    assert.equal("1.500 apples", logs.read(run)[1].text)
  end)
end)
