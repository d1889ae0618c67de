-- #full
-- What a Lua programmer brings to the simulator: modules, coverage, profiles and plain busted.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
local SIM = shell.quote(sh.root .. "/sim")

local function here(command)
  return sh:run((command:gsub("%./sim", function() return SIM end)), { cwd = sh.folder })
end

local function test(words, variables)
  return here(("%s ./sim test %s --time-limit 1 --no-report"):format(variables or "", words))
end

-- Line 2 is in the main part, and line 4 in the handler.
local function script(main, handler)
  sh:write("mine.lua", ([[local node = require "hearsay"
    %s
    node.on("echo", function(msg)
      %s
      return { type = "echo_ok", echo = msg.body.echo }
    end)]]):format(main, handler or ""))
end

describe("a module in LUA_PATH", function()
  it("is recorded, and replay tells of its change", function()
    here("mkdir rocks")
    sh:write("rocks/rock.lua", "return 0.1")
    script("", 'node.sleep((require "rock"))')
    assert.matches("✔ VALID", test("mine.lua", "LUA_PATH='rocks/?.lua'").out)
    local stored = json.decode(sh:read("store/latest/run.json"))
    assert.is_string(stored.provenance.programs["rocks/rock.lua"])
    sh:write("rocks/rock.lua", "return 0.2")
    assert.matches("rocks/rock.lua", here("LUA_PATH='rocks/?.lua' ./sim replay store/latest").out)
  end)

  it("that is missing leaves no trace of the path in the run", function()
    script('pcall(require, "absent")', "msg.body.echo = tostring({})")
    assert.equal(assert(json.decode(test("mine.lua --json").out).fingerprint),
      json.decode(test("mine.lua --json", "LUA_PATH='a/long/path/?.lua;;'").out).fingerprint)
  end)
end)

describe("a C module", function()
  it("beside the script runs with the command that the sandbox prints", function()
    sh:write("seven.c", [[void lua_pushinteger(void *L, long long n);
      int luaopen_seven(void *L) { lua_pushinteger(L, 7); return 1; }]])
    local flags = shell.output("uname") == "Darwin" and " -undefined dynamic_lookup" or ""
    assert.equal(0, here("cc -shared -fPIC seven.c -o seven.so" .. flags).status)
    script('assert(require "seven" == 7)')
    local refused = sh:run("./sim test --virtual-time --time-limit 1 " .. sh:path("mine.lua"))
    assert.equal(255, refused.status)
    assert.matches("seven is a C module", refused.err)
    assert.matches("✔ VALID",
      sh:run(refused.err:match("%./sim [^\n]+") .. " --no-report --store " .. sh:path("store")).out)
  end)

  it("is named if a library or a handler needs it, and not if it is optional", function()
    script('require "pl.path"')
    assert.matches("lfs is a C module.*sim explore mine.lua %-%-",
      here("./sim explore mine.lua").err)
    script("", 'require "lpeg"')
    assert.matches("lpeg is a C module", shell.flat(test("mine.lua").out))
    script('pcall(require, "lpeg")')
    local out = test("mine.lua").out
    assert.matches("✔ VALID", out)
    assert.not_matches("C module", out)
  end)
end)

describe("test", function()
  it("infers the workload of a script in real time", function()
    script("")
    assert.matches("every echo came back", test("mine.lua --real-time").out)
  end)

  it("takes the workload from a script's folder, and loads it only for its graph", function()
    script([[assert(io.open("loads", "a")):write("x"):close()
      node.on_init(function()
        node.on("generate", function() return { type = "generate_ok", id = 1 } end)
      end)]])
    here("mkdir ids && cp mine.lua ids")
    local ran = test("ids/mine.lua --real-time --node-count 1 --rate 50")
    assert.matches("taking -w unique-ids", ran.err, 1, true)
    assert.matches("if that is wrong, use -w", ran.err, 1, true)
    assert.matches("handed out more than once", ran.out)
    assert.equal("xx", sh:read("loads")) -- once to plan the network, and once as the node
  end)

  it("calls no name unknown that the script assigns", function()
    script("", "local _ = node.sent")
    assert.matches("Unknown names", test("mine.lua").out)
    script("", "node.sent = (node.sent or 0) + 1")
    assert.not_matches("Unknown names", test("mine.lua").out)
  end)

  it("shows a reply to a node that cannot be sent", function()
    script('node.on("ping", function() return { tyep = "ping_ok" } end)',
      'node.rpc(node.id, { type = "ping" })')
    assert.matches('✘ INVALID.*"tyep".*Script errors', test("mine.lua --verbose").out)
  end)
end)

describe("test --profile", function()
  it("counts by handler and line, repeats, and leaves the run as it is", function()
    script("node.after(0.5, function() for _ = 1, 50000 do end end)",
      'msg.body.type = nil for _ = 1, 100000 do end node.sleep(("%p"):format({}) % 997 / 1e6)')
    local words = "mine.lua --node-count 1 --operations 2 --rate 50 --verbose"
    local plain, out = test(words).out, test(words .. " --profile").out
    assert.equal(assert(plain:match("Fingerprint +%x+")), out:match("Fingerprint +%x+"))
    assert.matches("%%  on echo\n.*%%  task mine.lua:2\n.* line\n[^\n]*%%  mine.lua:4\n", out)
    local folded = sh:read("store/latest/profile.folded")
    assert.near(200000, tonumber(folded:match("on echo;mine.lua:4 (%d+)\n")), 2000)
    test(words .. " --profile")
    assert.equal(folded, sh:read("store/latest/profile.folded"))
  end)

  it("refuses processes", function()
    assert.matches("only for Lua scripts", test("mine.lua --profile --real-time").err)
  end)
end)

describe("busted, in a folder of the command new,", function()
  lazy_setup(function()
    here("./sim new 1")
    script("", "if not msg.body.echo then\nprint()\nend")
    sh:write("my_spec.lua", [[it("echoes", function()
      local nodes = require("hearsay.testing").start("mine.lua", { nodes = 2 })
      for i = 1, 3 do
        nodes:restart("n0")
        assert.equal(i, nodes:ask("n0", { type = "echo", echo = i }).echo)
      end
      print("fingerprint", nodes.world:fingerprint())
      assert(not os.getenv("FAIL"))
    end)]])
  end)

  it("counts the lines of nodes, and adds to the counts also after a failure", function()
    local plain = here("busted")
    assert.equal(0, plain.status)
    assert.is_nil(sh:read("luacov.stats.out"))
    assert.matches(plain.out:match("fingerprint\t%x+"), here("busted --coverage").out)
    assert.matches(":mine.lua\n5 0 %d+ 3 0 0 3 ", sh:read("luacov.stats.out"))
    assert.equal(1, here("FAIL=1 busted --coverage my_spec.lua").status)
    assert.matches(":mine.lua\n10 0 %d+ 6 0 0 6 ", sh:read("luacov.stats.out"))
  end)

  it("hands the counts to an installed LuaCov", function()
    here("mkdir -p mock/luacov")
    sh:write("mock/luacov/runner.lua", [[
      local runner = { data = {}, configuration = { exclude = {} } }
      function runner.file_included(name) return name == "mine.lua" end
      function runner.save_stats() print("saved", runner.data["mine.lua"][4]) end
      return setmetatable(runner, { __call = function() runner.initialized = true end,
        __gc = function() runner.save_stats() end })]])
    assert.matches("saved\t3",
      here("LUA_PATH='mock/?.lua;;' ./sim test my_spec.lua -- --coverage").out)
  end)
end)

describe("a register without cas", function()
  sh:write("register.lua", [[
    local node, store = require "hearsay", require("hearsay.kv")[...]
    node.on("write", function(msg)
      assert(store:write(msg.body.key, msg.body.value))
      return { type = "write_ok" }
    end)
    node.on("read", function(msg)
      return { type = "read_ok", value = assert(store:read(msg.body.key)) }
    end)]])

  it("is searched with reads and writes", function()
    local right = here("./sim explore register.lua --seeds 6 -- lin")
    assert.equal(0, right.status)
    assert.matches("answer cas with not_supported.*Not checked +cas in 6 seeds", right.out)
    local wrong = here("./sim explore register.lua --seeds 30 --no-shrink -- seq").out
    assert.matches("not linearizable",
      here(wrong:gsub("\\\n", ""):match("%./sim test [^\n]*leave%-out[^\n]*")).out)
  end)

  it("still fails Maelstrom's load, and needs its reads", function()
    assert.matches("no cas succeeded", test("--bin 'register.lua lin' --rate 50").out)
    assert.matches("no such optional", test("--bin 'register.lua lin' --leave-out read").err)
    assert.matches("leave%-out delete: .* no such optional",
      test("--bin 'register.lua lin' --operations 9 --leave-out read,delete").err)
  end)
end)

describe("challenge", function()
  it("reads a script without an extension, and lists the programs that it leaves out", function()
    script("")
    here("mkdir -p repo/scripts; { echo '#!/usr/bin/env -S hearsay node'; cat mine.lua; } | "
      .. "tee repo/first.lua >repo/other.lua; chmod +x repo/*.lua")
    sh:write("repo/scripts/go", "#!/bin/sh\nmaelstrom test -w echo --bin first.lua\n")
    local said = here("./sim challenge repo --seeds 1").err
    assert.matches("first.lua is for 1", said)
    assert.matches("skipped.*other.lua", said)
  end)
end)
