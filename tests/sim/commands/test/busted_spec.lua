-- #slow
-- ./sim test on a user's busted spec.

local shell = dofile("tests/helpers/shell.lua")

describe("a spec that is given to test", function()
  local sh = shell.open(teardown)
  sh:write("mine_spec.lua", [[
    local nodes = require("hearsay.testing").start("challenges/echo_1.lua", { nodes = 1 })
    describe("mine", function()
      it("echoes", function()
        assert.equal(7, nodes:ask("n0", { type = "echo", echo = 7 }).echo)
      end)
      it("fails", function() assert.equal(1, 2) end)
      it("fails again", function() assert.equal(1, 2) end)
    end)]])
  local command = "./sim test " .. sh:path("mine_spec.lua")

  it("runs in busted, also where no C module can be loaded", function()
    for _, environment in ipairs({ "", "env LUA_CPATH=/none " }) do
      local ran = sh:run(environment .. command)
      assert.equal(1, ran.status)
      assert.matches("1 success / 2 failures", ran.out)
      assert.equal(0, sh:run(environment .. command .. " -- --filter echoes").status)
    end
  end)

  it("runs with others, also as a folder", function()
    os.execute("mkdir -p " .. sh:path("spec/deep"))
    local first = sh:write("spec/a_spec.lua", 'it("a", function() assert.is_true(true) end)')
    local second = sh:write("spec/deep/b_spec.lua", 'it("b", function() assert.equal(1, 2) end)')
    for _, words in ipairs({ sh:path("spec"), sh:path("spec/"), first .. " " .. second }) do
      local ran = sh:run("env LUA_CPATH=/none ./sim test " .. words)
      assert.same({ 1, "1 success / 1 failure" }, { ran.status, ran.out:match("1 succ.-failure") })
      assert.equal(0, sh:run("./sim test " .. words .. " -- --filter a").status)
    end
    assert.matches("after %-%-", sh:run("./sim test " .. sh:path("spec") .. " --seed 2").err)
  end)

  it("may seed its random numbers, as busted's --shuffle does", function()
    local ran = sh:run("./sim test " .. sh:write("seeded_spec.lua", [[
      randomize()
      it("one", function() end)
      it("repeats a seeded case", function()
        math.randomseed(7)
        local first = math.random(1 << 40)
        math.randomseed(7)
        assert.equal(first, math.random(1 << 40))
      end)]]) .. " -- --shuffle")
    assert.same({ 0, "2 successes" }, { ran.status, ran.out:match("%d+ successes") })
  end)

  it("runs with its folder wherever busted would find it, even beside a program", function()
    local own = shell.open(finally)
    local specs = { "a_spec.lua", "tests/a_spec.lua", "test/a_spec.lua", "examples/a_spec.lua",
      "store/a_spec.lua", "a/b/c/d/e/f/g/a_spec.lua", "raft_specs.lua", "raft_spec_slow.lua" }
    for _, path in ipairs({ ".hidden/a_spec.lua", table.unpack(specs) }) do
      os.execute("mkdir -p " .. shell.quote(own:path(path):match("^(.*)/")))
      own:write(path, 'it("fails", function() assert.equal(1, 2) end)')
    end
    own:write("echo.lua", shell.read("challenges/echo_1.lua"))
    local ran = own:run(own.root .. "/sim test .", { cwd = own.folder })
    assert.same({ 1, #specs .. " failures" }, { ran.status, ran.out:match("%d+ failures") })
    ran = own:run(own.root .. "/sim test . --verbose", { cwd = own.folder })
    assert.same({ 254, "specs take only" }, { ran.status, ran.err:match("specs take only") })
    ran = own:run(own.root .. "/sim test . -w echo --time-limit 1 --no-report",
      { cwd = own.folder })
    assert.equal(0, ran.status)
    assert.matches("the specs in . do not run", ran.err, 1, true)
  end)

  it("gets all settings of its folder's .busted, and none of the working folder's", function()
    local own = shell.open(finally)
    own:run("mkdir -p quick/src quick/deep whole", { cwd = own.folder })
    local slow = 'it("fails #slow", function() assert.equal(1, 2) end)\n'
    own:write(".busted", 'return { default = { ["exclude-tags"] = "slow" } }')
    own:write("quick/.busted",
      'return { default = { ["exclude-tags"] = "slow", recursive = false, lpath = "src/?.lua" } }')
    own:write("quick/src/seven.lua", "return 7")
    own:write("quick/a_spec.lua",
      slow .. 'it("passes", function() assert.equal(7, (require "seven")) end)')
    own:write("quick/deep/a_spec.lua", 'error("too deep")')
    own:write("whole/.busted", "return { default = {} }")
    own:write("whole/a_spec.lua", slow)
    for words, status in pairs({ quick = 0, whole = 1, ["whole quick"] = 1,
      ["quick whole/a_spec.lua"] = 0 }) do
      local ran = own:run(own.root .. "/sim test " .. words, { cwd = own.folder })
      assert.equal(status, ran.status, words .. ran.out .. ran.err)
    end
  end)

  it("runs from .busted with the hearsay in the PATH, if the executable has moved", function()
    local own = shell.open(finally)
    own:run(own.root .. "/sim new 3b", { cwd = own.folder })
    local settings, count = own:read(".busted"):gsub('"/', '"/moved/')
    assert.is_true(count > 0)
    own:write(".busted", settings)
    own:write("hearsay", '#!/bin/sh\necho "started with $*"\n')
    local ran = own:run(("chmod +x hearsay && PATH=$PWD:$PATH %s/node --lua %s"):format(own.root,
      own:write("plain.lua", 'package.preload["hearsay.seen"] = nil dofile(".busted")')),
      { cwd = own.folder })
    assert.equal("started with test .busted --\n", ran.out)
  end)

  it("runs as a node if it is one", function()
    local ran = sh:run(("./sim test %s --time-limit 1 --json --no-report --store %s"):format(
      sh:write("node_spec.lua", shell.read("challenges/echo_1.lua")), sh:path("store")))
    assert.is_true(require("hearsay.json").decode(ran.out)["valid?"])
  end)

  it("also runs in plain busted, with its flags", function()
    if sh:run("busted --version", { cwd = sh.folder }).status ~= 0 then
      return pending("needs busted as a program")
    end
    local plain = "busted " .. sh:path("mine_spec.lua")
    local ran = sh:run(plain .. " --filter 'fails again'")
    assert.equal(1, ran.status)
    assert.matches("0 successes / 1 failure / 0 errors", ran.out)
    assert.equal(0, sh:run(plain .. " --filter echoes").status)
  end)

  local function test_in_clone(name)
    local clone = sh:path(name)
    return sh:run(('mkdir -p %s; cp sim %s; ln -s "$PWD/lua" %s; '):format(clone, clone, clone)
      .. ("LUA_PATH=/none/?.lua %s/sim test %s"):format(clone, sh:path("mine_spec.lua")))
  end

  it("says how to get busted", function()
    assert.matches("install lua%-busted", test_in_clone("bare").err)
  end)

  it("finds the busted that make test has unpacked", function()
    local modules = "unpacked/vendor/local/usr/share/lua/5.4/busted"
    sh:run("mkdir -p " .. sh:path(modules))
    sh:write(modules .. "/runner.lua", 'return function() print("the unpacked one") end')
    assert.equal("the unpacked one\n", test_in_clone("unpacked").out)
  end)
end)
