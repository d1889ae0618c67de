-- #slow
-- Libraries, C modules and debug hooks in ./node.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

local INIT = '{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0"]}}\n'
local GO = '{"src":"c1","dest":"n0","body":{"type":"go","msg_id":2}}\n'

-- Runs a script with a handler. Returns the handler's value, or the text of an error.
local function run(main, handler, command)
  local script = sh:write("script.lua", ([[local node = require "hearsay" %s
    local function go() %s end
    node.on("go", function() return { type = "go_ok", value = go() } end)]]):format(main, handler))
  local ran = sh:run(("%s %s"):format(command or "./node", script), { input = INIT .. GO })
  local reply = shell.lines(ran.out)[2]
  local body = reply and json.decode(reply).body or { text = ran.err }
  return body.text or body.value
end

describe("./node", function()
  it("loads LPeg, LuaFileSystem and Penlight", function()
    assert.same({ 3, "directory", true }, run("", [[return { require("lpeg").P("ab"):match("ab"),
      require("lfs").attributes(".", "mode"), require("pl.path").isdir(".") }]]))
  end)

  it("loads no installed module with --sandbox", function()
    assert.matches("'dkjson' not found", run("", 'require "dkjson"', "./node --sandbox"))
    assert.matches("not available", run("", "debug.getregistry()", "./node --sandbox"))
  end)
end)

describe("an undeclared global", function()
  sh:run("mkdir " .. sh:path("rocks"))
  local MODULE = "local unpack = unpack or table.unpack return function() return ngx or 1 end"
  sh:write("beside.lua", MODULE)
  sh:write("rocks/rock.lua", MODULE)

  it("is nil for a library, even below the script's folder", function()
    assert.equal(1, run("", 'return require("rock")()',
      ("LUA_PATH='%s' ./node"):format(sh:path("rocks/?.lua"))))
  end)

  it("is an error in a module beside the script, once that has loaded", function()
    for _, command in ipairs({ "./node", "./node --sandbox" }) do
      assert.matches("beside.lua:1: undeclared global 'ngx'",
        run("", 'return require("beside")()', command))
    end
  end)

  it("is no error if Lua 5.1 or LuaJIT has it", function()
    for _, command in ipairs({ "./node", "./node --sandbox" }) do
      assert.equal(7, run("local unpack = unpack or table.unpack loadstring = loadstring or load",
        'return not (jit or setfenv) and loadstring("return ...")(unpack({ 7 }))', command))
    end
    assert.matches("global 'unpack'%); Lua 5.4 has table.unpack", run("", "return unpack({})"))
  end)

  it("is an error in the script, unless that turns the check off", function()
    assert.matches("undeclared global 'count'", run("", "count = 1 return count"))
    assert.equal(1, run("setmetatable(_G, nil)", "count = 1 return count"))
  end)
end)

describe("debug.sethook", function()
  local HOOK = [[
    local calls = 0
    local function marked() end
    local function hook()
      calls = calls + (debug.getinfo(2, "f").func == marked and 1 or 0)
    end
  ]]

  it("reaches handlers, timers and tasks, until one of them removes it", function()
    assert.same({ 3, true, "c", 0 }, run(HOOK .. 'debug.sethook(hook, "c")', [[
      local own, mask, count = debug.gethook()
      marked() node.after(0, marked) node.spawn(marked) node.sleep(0.01)
      debug.sethook()
      marked() node.spawn(marked) node.sleep(0.01)
      return { calls, own == hook, mask, count, debug.gethook() }]]))
  end)

  it("keeps to a coroutine that it names", function()
    assert.equal(1, run(HOOK, [[
      local co = coroutine.create(marked)
      debug.sethook(co, hook, "c")
      marked() coroutine.resume(co)
      return calls]]))
  end)

  it("leaves the watchdog on", function()
    assert.matches("an endless loop", run(HOOK, [[
      coroutine.wrap(function() while true do debug.sethook(hook, "l") end end)()]],
      "./node --max-instructions 1000000"))
  end)
end)
