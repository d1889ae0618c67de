--- Lets Kafka with `keep`, Raft and a durable counter each write a hundred times the size of a
-- small tmpfs, with kills in between. No request may fail, and nothing acknowledged may be lost. It
-- mounts the tmpfs in a mount namespace of its own, and skips where that is not permitted.
--
--     (trap '' PIPE; ./node --lua tests/node/crash/small_disk.lua)

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local TIMES, KILLS = 100, 20
local TEXT = ("x"):rep(4000)

local folder = arg[1]
if not folder then
  folder = shell.output("mktemp -d"):match("[^\n]+")
  local probe = ("unshare -rm mount -t tmpfs none %s 2>/dev/null"):format(shell.quote(folder))
  local ok = true ---@type boolean?
  if os.execute(probe) then
    ok = os.execute(("unshare -rm ./node --lua %s %s"):format(arg[0], shell.quote(folder)))
    if not ok then
      os.execute("tail -n 20 " .. shell.quote(folder .. "/errors"))
    end
  else
    print("small disk: skipped, since it cannot mount a tmpfs here")
  end
  os.execute("rm -rf " .. shell.quote(folder))
  os.exit(ok and 0 or 1)
end

local data, fifo = shell.quote(folder .. "/data"), folder .. "/replies"
assert(os.execute(("mkdir %s && mkfifo %s"):format(data, shell.quote(fifo))))

---@param script string with its parameters
---@return table node
local function start(script)
  local input = assert(io.popen(("exec >%s; echo $$; exec ./node --data %s %s 2>>%s"):format(
    shell.quote(fifo), data, script, shell.quote(folder .. "/errors")), "w"))
  local output = assert(io.open(fifo))
  local node, pid = {}, output:read("l")

  function node.send(bodies)
    for i, body in ipairs(bodies) do
      body.msg_id = i
      input:write(json.encode({ src = "c1", dest = "n1", body = body }), "\n")
    end
    input:flush()
  end

  -- Returns the last reply.
  function node.ask(bodies)
    local reply
    node.send(bodies)
    for _ = 1, #bodies do
      reply = assert(json.decode((assert(output:read("l"), "the node has ended")))).body
      assert(reply.type ~= "error", reply.text)
    end
    return reply
  end

  function node.kill()
    os.execute("kill -9 " .. pid)
    input:close()
    output:close()
  end

  node.ask({ { type = "init", node_id = "n1", node_ids = { "n1" } } })
  return node
end

-- `batch(n)` makes the requests that follow n stored changes. `stored(node, n)` reads how many
-- there are, given the acknowledged ones. A change takes at least `change_bytes` in the file.
local CASES = {
  {
    script = "challenges/kafka_5a.lua durable=true keep=40", -- a third of the disk is live
    disk_bytes = 512 << 10, change_bytes = #TEXT, changes = 8,
    batch = function(n)
      local bodies = { { type = "commit_offsets", offsets = { k = math.max(n - 1, 0) } } }
      for i = 1, 8 do
        bodies[i + 1] = { type = "send", key = "k", msg = TEXT .. n + i }
      end
      return bodies
    end,
    stored = function(node, n)
      local last = 0
      local reply = node.ask({ { type = "poll", offsets = { k = math.max(n - 10, 0) } } })
      for i, pair in ipairs(reply.msgs.k) do
        last = pair[1] + 1
        assert(last == math.max(n - 10, 0) + i and pair[2] == TEXT .. last, "a message is wrong")
      end
      return last
    end,
  },
  {
    script = "challenges/lin_kv.lua durable=true window=0 election=0.02 snapshot=20",
    disk_bytes = 512 << 10, change_bytes = #TEXT, changes = 8,
    batch = function(n)
      local bodies = {}
      for i = 1, 8 do
        bodies[i] = { type = "write", key = 1, value = { n + i, TEXT } }
      end
      return bodies
    end,
    stored = function(node)
      return node.ask({ { type = "read", key = 1 } }).value[1]
    end,
  },
  {
    script = "challenges/g_counter_4.lua durable=true",
    disk_bytes = 256 << 10, -- half of it is the reserve of core/node/disk/reserve.h
    change_bytes = 64, changes = 100,
    batch = function()
      local bodies = {}
      for i = 1, 100 do
        bodies[i] = { type = "add", delta = 1 }
      end
      return bodies
    end,
    stored = function(node)
      return node.ask({ { type = "read" } }).value
    end,
  },
}

for _, case in ipairs(CASES) do
  assert(os.execute(("mount -t tmpfs -o size=%d none %s"):format(case.disk_bytes, data)))
  local node, count = start(case.script), 0
  for kill = 1, KILLS do
    while count * case.change_bytes < TIMES * case.disk_bytes * kill / KILLS do
      node.ask(case.batch(count))
      count = count + case.changes
    end
    for i = 0, kill % 4 do -- the kill strikes among these
      node.send(case.batch(count + i * case.changes))
    end
    node.kill()
    node = start(case.script)
    local stored = case.stored(node, count)
    assert(stored >= count and stored <= count + 4 * case.changes,
      ("%s: %d changes were acknowledged, and %d are stored"):format(case.script, count, stored))
    count = stored
  end
  node.kill()
  assert(os.execute("umount " .. data))
  print(("%s: %d changes on a disk of %d KiB"):format(case.script, count, case.disk_bytes >> 10))
end
print(("%d passed, 0 failed"):format(#CASES))
