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
