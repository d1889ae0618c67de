-- #slow
-- SIGUSR1 makes ./node describe itself.

local running = dofile("tests/helpers/running.lua")
local shell = dofile("tests/helpers/shell.lua")

local WHOLE = "describes itself:\n.-received\n"

describe("at SIGUSR1 a node", function()
  local sh = shell.open(teardown)
  local talk = dofile("tests/helpers/talk.lua")(sh)

  local script = sh:write("n.lua", [[
    local node = require "hearsay"
    local opened, stop = node.condition(), ...
    node.on("wait", function()
      opened:wait()
      return { type = "wait_ok" }
    end)
    node.on("open", function() opened:notify() end)
    node.on("ping", function() return { type = "pong" } end)
    local function spin()
      local say, seen = print, stop .. ".seen" -- the signal may come before `print` has returned
      repeat say("spinning") say = type for _ = 1, 10000 do end until os.rename(stop, seen)
    end
    local ways = {
      plain = spin,
      coroutine = function() coroutine.wrap(spin)() end,
      hooked = function() debug.sethook(function() end, "r") spin() end,
    }
    node.on("spin", function(msg)
      local now = node.now()
      ways[msg.body.way]()
      return { type = "spin_ok", is_same = node.now() == now, hook = select(2, debug.gethook()) }
    end)
    node.on("memory", function()
      collectgarbage("stop")
      local before = collectgarbage("count")
      node.rpc("n2", { type = "later" }, 1000)
      return { type = "memory_ok", grown = collectgarbage("count") - before }
    end)
    if select(2, ...) then spin() end
  ]])

  local function start(words)
    local node = running.start(sh, ("./node --seed 1 --max-instructions 1000000000000 "
      .. "--max-stuck 1000 --max-tasks 200000 %s %s %s")
      :format(script, sh:path("stop"), words or ""))
    node:write(talk.init() .. "\n")
    return node
  end

  local function send(node, body)
    node:write(talk.message(body) .. "\n")
  end

  it("describes 100,000 waiting handlers in a screenful, and then answers them", function()
    local node <close> = start()
    for i = 1, 100000 do
      node:write(talk.message(('{"type":"wait","msg_id":%d}'):format(i)) .. "\n")
    end
    send(node, { type = "ping", msg_id = 1 })
    node:expect("pong")
    node:signal("USR1")
    node:expect(WHOLE)
    local text = node:output():match("describes itself:\n.*")
    assert.matches('^describes itself:\nwaiting handlers: 100,000\n  100,000 for "wait" in wait, '
      .. 'the oldest begun [%d.]+ s ago\n    from "c1": {.-}\n    %S*n.lua:4: in a function\n',
      text)
    assert.matches('\n  "wait": 100,000\n', text)
    assert.is_true(#shell.lines(text) <= 24, text)
    send(node, { type = "open" })
    assert.equal(0, node:finish())
    assert.equal(100000, select(2, node:output():gsub("wait_ok", "")))
  end)

  for way, hook in pairs({ plain = "", coroutine = "", hooked = "r" }) do
    it("shows a handler that computes, which notices nothing: " .. way, function()
      local node <close> = start()
      send(node, { type = "spin", msg_id = 2, way = way })
      node:expect("spinning")
      for _ = 1, 2 do
        node:signal("USR1")
        assert.matches('\nrunning: a handler for "spin", begun [%d.]+ s ago\n    from "c1": .-'
          .. 'n.lua:11: .*n.lua:20: ', node:expect(WHOLE))
      end
      sh:write("stop", "")
      local reply = node:expect("{[^\n]*spin_ok[^\n]*\n")
      assert.matches('"is_same":true', reply)
      assert.equal(hook, reply:match('"hook":"(.-)"') or "")
      assert.equal(0, node:finish())
      assert.equal(2, select(2, node:output():gsub("describes itself", "")))
    end)
  end

  it("shows a main part that computes", function()
    local node <close> = start("spin")
    node:expect("spinning")
    node:signal("USR1")
    assert.matches("\nrunning: the main part of the script\n.*n.lua:29: ", node:expect(WHOLE))
    sh:write("stop", "")
    node:expect("init_ok")
  end)

  it("takes no memory of Lua for it", function()
    local function grown(is_signalled)
      local node <close> = start()
      send(node, { type = "memory", msg_id = 2 })
      local id = node:expect('{[^\n]*"later"[^\n]*\n'):match('.*"msg_id":(%d+)')
      if is_signalled then
        node:signal("USR1")
        assert.matches('\n  1 "later" to "n2", times out in ', node:expect(WHOLE))
      end
      node:write(talk.message(('{"type":"later_ok","in_reply_to":%s}'):format(id), "n2") .. "\n")
      return node:expect('"grown":[^,}]+'):match('"grown":(.*)')
    end
    assert.equal(grown(false), grown(true))
  end)
end)
