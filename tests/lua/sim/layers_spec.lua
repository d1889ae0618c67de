-- The check that holds the layers of lua/sim.

local shell = dofile("tests/cli/shell.lua")

describe("scripts/lua-layers", function()
  local sh = shell.open(teardown)
  local here = { cwd = sh.folder }

  it("finds nothing in our code", function()
    assert.equal("", sh:run("scripts/lua-layers").out)
  end)

  it("finds requires that point upward, old names and new folders", function()
    sh:run("mkdir -p lua/sim/base lua/sim/run lua/sim/extra lua/hearsay lua/cli", here)
    sh:write("lua/sim/base/a.lua", 'local b = require "sim.base.b", require("sim.run.b")\n')
    sh:write("lua/sim/run/b.lua", 'require "sim.base.a"\nrequire "sim.lists"\n')
    sh:write("lua/sim/extra/c.lua", "return {}\n")
    sh:write("lua/hearsay/d.lua", "require 'sim.base.a'\nrequire 'hearsay.world'\n")
    sh:write("lua/hearsay/testing.lua", 'require "sim.run.b"\n')
    assert.same({
      "lua/hearsay/d.lua:1: lua/hearsay must not require the simulator",
      "lua/hearsay/d.lua:2: lua/hearsay must not require the simulator",
      "lua/sim/base/a.lua:1: sim.base must not require sim.run, which is above it",
      "lua/sim/extra/c.lua: lua/sim/extra is not in the list of layers",
      "lua/sim/run/b.lua:2: sim.lists is not a layer; is it an old name?",
    }, shell.lines(sh:run(shell.quote(sh.root) .. "/scripts/lua-layers", here).out))
  end)
end)
