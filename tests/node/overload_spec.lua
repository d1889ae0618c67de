-- #slow
-- A real node whose input comes much faster than it can work keeps few requests in memory,
-- whatever its handlers wait for, and answers them all.

local shell = dofile("tests/helpers/shell.lua")

local REQUESTS = 50000 -- all at once; one read of the input has about a thousand
local MAX_WAITING = 13000 -- two batches, each of a few reads

-- `WAIT` handles a request, and calls `work` when it has waited. The work for the first 4,096
-- requests must take well over a tick, or core/node/admission.c sees no overload and admits more.
local SCRIPT = [[
local node, tasks = require "hearsay", require "hearsay.tasks"
local waiting, most, done, ticked_at, most_between_ticks = 0, 0, 0, 0, 0
local function work()
  local sum = 0
  for i = 1, 6000 do sum = sum + i %% 7 end
  waiting, done = waiting - 1, done + 1
  if done == %d then node.log("most %%d, between ticks %%d", most, most_between_ticks) end
end
node.every(0.001, function()
  most_between_ticks, ticked_at = math.max(most_between_ticks, done - ticked_at), done
end)
local lock, ready, logs = tasks.lock(), node.condition(), nil
local group = tasks.group_commit { flush = function(items) return items end }
local slow_group = tasks.group_commit { flush = function(items) node.sleep(0) return items end }
node.on_init(function() logs = assert(require("hearsay.log").open("log")) end)
node.on("put", function()
  waiting = waiting + 1
  most = math.max(most, waiting)
  %s
  return { type = "put_ok" }
end)
]]

local WAITS = {
  { "a group commit", "group:add(1) work()" },
  { "a lock", "lock:run(function() if done == 0 then node.sleep(0) end work() end)" },
  { "a group commit whose flush waits #full", "slow_group:add(1) work()" },
  { "a group commit in a spawned task #full", "node.spawn(function() group:add(1) work() end)" },
  { "a sleep #full", "node.sleep(0) work()" },
  { "a timer #full", "node.after(0, work)" },
  { "a condition #full", "node.spawn(ready.notify, ready) ready:wait() work()" },
  { "a condition's time-out #full", "ready:wait(0.0001) work()" },
  { "a reply that does not come #full", "node.rpc('n1', { type = 'ping' }, 0.0001) work()" },
  -- The node takes 4 MiB during one sync, and counts 512 bytes for each task.
  { "the disk #full", "logs:append('k', 1) assert(logs:sync()) work()", 17000 },
}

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

  for _, wait in ipairs(WAITS) do
    it("stays small while its handlers wait for " .. wait[1], function()
      -- The last request keeps the node alive for the spawned tasks.
      local ran = flood(SCRIPT:format(REQUESTS, wait[2])
        .. 'node.on("last", function() while waiting > 0 do node.sleep(0.01) end end)',
        REQUESTS, line('"type":"last"'))
      local most, between_ticks = ran.err:match("most (%d+), between ticks (%d+)")
      assert.equal(REQUESTS, select(2, ran.out:gsub("put_ok", "")), ran.err)
      assert.is_true(tonumber(most) <= (wait[3] or MAX_WAITING), ran.err)
      assert.is_true(tonumber(between_ticks) <= (wait[3] or MAX_WAITING), ran.err)
    end)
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
      node.on_init(function()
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

  it("with peers still bounds its memory #full", function()
    local requests = 2 * REQUESTS
    local ran = flood(SCRIPT:format(requests, WAITS[1][2]), requests, nil, '"n0","n1"')
    assert.equal(requests, select(2, ran.out:gsub("put_ok", "")), ran.err)
    assert.is_true(tonumber(ran.err:match("most (%d+)")) <= 32768 + MAX_WAITING, ran.err)
  end)

  it("still takes input while its own tasks keep a lock busy for ever", function()
    local ran = flood([[
      local node = require "hearsay"
      local lock = require("hearsay.tasks").lock()
      local function work() for _ = 1, 20000 do end end
      node.on_init(function()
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
      node.on_init(function()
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
