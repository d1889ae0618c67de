-- #slow
-- A real node whose input comes much faster than it can work still reads what it needs to go on.
-- How many requests it admits depends on the clock, so tests/c/test_overload.c checks that.

local shell = dofile("tests/helpers/shell.lua")

describe("an overloaded node", function()
  local sh = shell.open(teardown)

  local function line(body)
    return ('{"src":"c1","dest":"n0","body":{%s}}\n'):format(body)
  end

  local function flood(script, count, last, ids)
    local lines = { line(('"type":"init","msg_id":1,"node_id":"n0","node_ids":[%s]')
      :format(ids or '"n0"')) }
    for i = 1, count do
      table.insert(lines, line(('"type":"put","msg_id":%d'):format(i + 1)))
    end
    return sh:run(("./node --data %s %s <%s"):format(sh.folder, sh:write("node.lua", script),
      sh:write("input", table.concat(lines) .. (last or ""))))
  end

  it("with peers reads a heartbeat behind a backlog while it is still busy", function()
    local ran = flood([[
      local node = require "hearsay"
      local lock, heard = require("hearsay.tasks").lock(), node.condition()
      local left = 100000
      local function work()
        for _ = 1, 20000 do end
        left = left - 1
      end
      node.spawn(function()
        node.spawn(lock.run, lock, node.sleep, 0)
        for _ = 1, 2000 do node.spawn(function() while left > 0 do lock:run(work) end end) end
      end)
      node.on("put", function()
        heard:wait()
        return { type = "put_ok" }
      end)
      node.on("heartbeat", function()
        node.log(left > 0 and "heard while busy" or "heard too late")
        left = 0
        heard:notify()
      end)]], 10000, line('"type":"heartbeat"'), '"n0","n1"')
    assert.matches("heard while busy", ran.err)
  end)

  it("still takes input while its own tasks keep a lock busy for ever", function()
    local ran = flood([[
      local node = require "hearsay"
      local lock = require("hearsay.tasks").lock()
      local function work() for _ = 1, 20000 do end end
      node.spawn(function()
        node.spawn(lock.run, lock, node.sleep, 0)
        for _ = 1, 2000 do node.spawn(function() while true do lock:run(work) end end) end
      end)
      node.on("put", function() return { type = "put_ok" } end)]], 5000)
    assert.equal(5000, select(2, ran.out:gsub("put_ok", "")), ran.err)
  end)

  it("reads on while it waits for a reply, which may be behind the unread requests", function()
    local ran = flood([[
      local node = require "hearsay"
      local lock, ended = require("hearsay.tasks").lock(), node.condition()
      local received, is_open = 0, true
      local function work() for _ = 1, 20000 do end end
      local function finish()
        is_open = false
        ended:notify()
      end
      node.spawn(function()
        node.spawn(lock.run, lock, node.sleep, 0)
        for _ = 1, 2000 do node.spawn(function() while is_open do lock:run(work) end end) end
        node.rpc("n1", { type = "ping" }, 8)
        node.log("timed out after %d requests", received)
        finish()
      end)
      node.on("put", function()
        received = received + 1
        if received == 10000 then finish() end
        while is_open do ended:wait() end
        return { type = "put_ok" }
      end)]], 10000)
    assert.equal(10000, select(2, ran.out:gsub("put_ok", "")), ran.err)
    assert.is_nil(ran.err:match("timed out after %d%d?%d?%d? requests"), ran.err)
  end)

  it("logs how many requests it drops at the end of its input #full", function()
    local ran = flood([[local node = require "hearsay"
      node.on("put", function() node.sleep(99) end)]], 3)
    assert.matches("gave up on 3 unanswered requests after 10 s", ran.err)
  end)
end)
