-- The checks that hold the layers of lua/sim and of core.

local shell = dofile("tests/helpers/shell.lua")

describe("scripts/lint/lua-layers", function()
  local sh = shell.open(teardown)
  local here = { cwd = sh.folder }

  it("finds nothing in our code", function()
    assert.equal("", sh:run("scripts/lint/lua-layers").out)
  end)

  it("finds requires that point upward, unknown layers, new folders and cycles", function()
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
      "lua/sim/run/b.lua:2: sim.lists is not a layer",
      "these modules require each other in a circle:",
      "  lua/sim/base/a.lua:1: requires sim.run.b", "  lua/sim/run/b.lua:1: requires sim.base.a",
    }, shell.lines(sh:run(shell.quote(sh.root) .. "/scripts/lint/lua-layers", here).out))
  end)
end)

describe("scripts/lint/require-cycles", function()
  local sh = shell.open(teardown)
  local here = { cwd = sh.folder }

  local function check(files, command)
    sh:run("rm -rf lua; mkdir -p lua/hearsay/b lua/sim lua/cli", here)
    for name, text in pairs(files) do
      sh:write("lua/" .. name, text)
    end
    return shell.lines(sh:run(shell.quote(sh.root) .. "/scripts/lint/" .. command, here).out)
  end

  it("names each step of a cycle that a require inside a function closes", function()
    assert.same({
      "these modules require each other in a circle:",
      "  lua/hearsay/a.lua:1: requires hearsay.b",
      "  lua/hearsay/b/init.lua:2: requires hearsay",
      "  lua/hearsay/init.lua:1: requires hearsay.a",
    }, check({
      ["hearsay/a.lua"] = 'local b = require "hearsay.b"\n',
      ["hearsay/b/init.lua"] = "return function()\n  return require('hearsay').id\nend\n",
      ["hearsay/init.lua"] = 'require "hearsay.json" pcall(require, "hearsay.a")\n',
    }, "lua-layers"))
  end)

  it("accepts two ways down to one module, and a require in a comment", function()
    assert.same({}, check({
      ["sim/a.lua"] = 'require "sim.b"\nrequire "sim.c"\n',
      ["sim/b.lua"] = 'return function() return require "sim.c" end\n',
      ["sim/c.lua"] = '--     local a = require "sim.a"\n',
    }, "require-cycles lua/sim"))
  end)
end)

describe("the check of layers", function()
  local sh = shell.open(teardown)
  local here = { cwd = sh.folder }

  before_each(function()
    sh:run("rm -rf core lua scripts; mkdir -p core/main core/sim core/store lua/sim lua/hearsay "
      .. "lua/cli; ln -s " .. shell.quote(sh.root .. "/scripts") .. " scripts", here)
  end)

  it("refuses each way in which the library could load the simulator", function()
    local refused = { 'pcall(require, "sim.base.a")', "require [[sim.base.a]]",
      'require "sim/base/a"', 'require("sim." .. name)', 'require "sim.nemesis.faults"',
      'require "playground"', 'pcall(require, "hearsay.world")' }
    sh:write("lua/hearsay/a.lua", table.concat(refused, "\n")
      .. '\nrequire "hearsay.machines"\nrequire "simple"\n')
    local expected = {}
    for line = 1, #refused do
      expected[line] = ("lua/hearsay/a.lua:%d: lua/hearsay must not require the simulator")
        :format(line)
    end
    assert.same(expected, shell.lines(sh:run("scripts/lint/lua-layers", here).out))
  end)

  it("keeps Raft's protocol from the guards", function()
    sh:run("mkdir -p lua/hearsay/raft/protocol", here)
    sh:write("lua/hearsay/raft/server.lua", 'require "hearsay.raft.guards"\n')
    sh:write("lua/hearsay/raft/machine.lua", 'require "hearsay.raft.guards"\nf(guards.setup)\n')
    sh:write("lua/hearsay/raft/protocol/a.lua", table.concat({
      'require("hearsay.raft.guards.verdict")', "f(self.guards.verdict)",
      "f(server.machine.guards)",
      "self.guards:is_outvoted() -- see hearsay.raft.guards.verdict" }, "\n"))
    local required = ": only raft/server.lua and the guards may require the guards"
    local named = ": the protocol may only call methods of the guards that it is given"
    assert.same({
      "lua/hearsay/raft/machine.lua:1" .. required,
      "lua/hearsay/raft/protocol/a.lua:1" .. required,
      "lua/hearsay/raft/protocol/a.lua:2" .. named,
      "lua/hearsay/raft/protocol/a.lua:3" .. named,
    }, shell.lines(sh:run("scripts/lint/lua-layers", here).out))
  end)

  it("refuses each way in which the host could include it", function()
    sh:write("core/main/host.c", '#include "bind/bind.h"\n#include "main/node_main.h"\n'
      .. '#include "main/program.h"\n#include "sim/world.h"\n')
    sh:write("core/store/a.c", '#include <sys/stat.h>\n#include <sim/world.h>\n'
      .. '#include "../sim/world.h"\n')
    assert.same({
      "core/main/host.c:3: includes main/program.h: the host must not use core/main/program",
      "core/main/host.c:4: includes sim/world.h: the host must not use core/sim/world",
      "core/store/a.c:2: includes sim/world.h: core/store must not use core/sim",
      "core/store/a.c:3: includes ../sim/world.h: write its path from core, as layer/file.h",
    }, shell.lines(sh:run("scripts/lint/layers build", here).out))
  end)
end)
