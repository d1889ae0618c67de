-- #slow
-- The lane, on which a host carries the usual messages in C. tests/live/units/host_spec.lua checks
-- when the host opens it.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local LEASE = 2 -- seconds, as in live.claim

-- Numbers its requests.
local COUNTER = [[
local node = require "hearsay"
local count = 0
node.on("count", function(msg)
  count = count + 1
  return { type = "count_ok", count = count, sent_as = msg.body.number }
end)]]

-- Freezes its host as soon as that has passed on a request, and answers while it is frozen.
local FREEZER = [[
read -r init
echo '{"src":"n0","dest":"live","body":{"type":"init_ok","in_reply_to":1}}'
read -r request
kill -STOP $PPID
until ps -o stat= -p $PPID | grep -q T; do sleep 0.1; done
echo '{"src":"n0","dest":"_INBOX.a","body":{"type":"stale","in_reply_to":1}}'
echo '{"src":"n0","dest":"n0","body":{"type":"stale"}}'
: >frozen
cat >input]]

-- Reads no input until the test says so.
local SLEEPER = [[
read -r init
echo '{"src":"n0","dest":"live","body":{"type":"init_ok","in_reply_to":1}}'
until [ -e awake ]; do sleep 0.1; done
cat >input]]

describe("the lane of a host", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local function request(inbox, text)
    return ("PUB hearsay.demo.n0 %s %d\r\n%s\r\n"):format(inbox, #text, text)
  end

  -- Subscribes to some subjects. Returns a function that gives all that has come so far.
  local function listen(cluster, subjects)
    local lines = { 'CONNECT {"verbose":false}' }
    for i, subject in ipairs(subjects) do
      table.insert(lines, ("SUB %s %d"):format(subject, i))
    end
    local hello = sh:write("hello", table.concat(lines, "\r\n") .. "\r\nPING\r\n")
    lab.spawn(("bash -c 'exec 3<>/dev/tcp/127.0.0.1/%s; cat %s >&3; exec cat <&3'")
      :format(cluster.server.port, hello), "heard.out")
    local function heard() return sh:read("heard.out") or "" end
    lab.await("a subscription", function() return heard():find("PONG") end)
    return heard
  end

  it("answers at any inbox, keeps the order among unusual messages, and counts all", function()
    local cluster = machines.cluster("order", { nodes = 1,
      program = machines.NODE .. " " .. sh:write("counter.lua", COUNTER) })
    cluster:boot("a"):id()
    local usual = '{"type":"count",\n"number":%d}'
    local ways = {
      { inbox = "_INBOX.a", text = usual },
      { inbox = "mine.a", text = usual },
      { inbox = "_INBOX:a", text = usual },
      { inbox = "mine.a", text = '{"type":"count","number":%d,"msg_id":7}' },
      { inbox = "hearsay.demo.c2", text = usual },
      { inbox = "", replies_at = "hearsay.demo.c1",
        text = '{"src":"c1","dest":"n0","body":{"type":"count","number":%d,"msg_id":7}}' },
    }
    local requests, expected = {}, {}
    for i = 1, 600 do
      local way = ways[(i - 1) // 2 % #ways + 1]
      requests[i] = request(way.inbox, way.text:format(i))
      expected[i] = ("%s %d %d"):format(way.replies_at or way.inbox, i, i)
    end
    local replies, found = cluster:raw("SUB _INBOX.a 1\r\nSUB mine.a 2\r\nSUB _INBOX:a 3\r\n"
      .. "SUB hearsay.demo.c1 4\r\nSUB hearsay.demo.c2 5\r\n" .. table.concat(requests), "count_ok",
      #requests), {}
    for subject, text in replies:gmatch("MSG (%S+)[^\n]*\n([^\r]*)") do
      local reply = json.decode(text)
      reply = reply.body or reply
      table.insert(found, ("%s %d %d"):format(subject, reply.count, reply.sent_as))
    end
    assert.same(expected, found)

    local before = cluster:ask("n0", { type = "live_status" })
    assert.same({ 600, 600, 0 }, { before.received, before.sent, before.dropped })
    local reply = cluster:publish("hearsay.demo.n0", '{"type":"count"}', "a"):match("\n({[^\r]*)")
    local after = cluster:ask("n0", { type = "live_status" })
    assert.equal(#'{"src":"_INBOX:a","dest":"n0","body":{"type":"count","msg_id":1}}',
      after.received_bytes - before.received_bytes)
    assert.equal(#'{"src":"n0","dest":"_INBOX:a","body":}' + #reply,
      after.sent_bytes - before.sent_bytes)
  end)

  for way, fields in pairs({ ["on the lane"] = "", ["off the lane"] = ',"msg_id":1' }) do
    it("lets a peer overtake the requests that wait for the program, " .. way, function()
      local name = way:match("%a+")
      local cluster = machines.cluster(name, { nodes = 1,
        program = "sh " .. sh:write("sleeper", SLEEPER) })
      cluster:boot("a"):said(" runs\n")
      local function await_count(count)
        return lab.await("the messages", function()
          local status = cluster:ask("n0", { type = "live_status" })
          return status.received == count and status
        end)
      end
      local requests, padding = {}, ("x"):rep(1000)
      for i = 1, 3000 do -- more than any pipe holds
        requests[i] = request("_INBOX.a",
          ('{"type":"add","number":%d,"padding":"%s"%s}'):format(i, padding, fields))
      end
      cluster:raw(table.concat(requests))
      local status = await_count(3000)
      lab.await("all requests among the unread bytes", function()
        return cluster:ask("n0", { type = "live_status" }).unread_bytes > status.received_bytes
      end)
      cluster:publish("hearsay-nodes.demo.n0", '{"src":"n0","dest":"n0","body":{"type":"beat"}}')
      await_count(3001)

      sh:write(name .. "/a/awake", "")
      local input = lab.await("the input", function()
        local text = sh:read(name .. "/a/input") or ""
        return select(2, text:gsub("\n", "")) == 3001 and text
      end)
      assert.is_true(input:find('"beat"') < #input / 2)
      local count = 0
      for number in input:gmatch('"number":(%d+)') do
        count = count + 1
        assert.equal(count, tonumber(number))
      end
      assert.equal(3000, count)
    end)
  end

  -- The test takes the id by writing the claim. A real successor would send probes and heartbeats,
  -- and those would close the lane whether or not it checks the lease.
  it("invariant 3: carries nothing after a freeze that has outlasted the lease", function()
    local cluster = machines.cluster("frozen", { nodes = 1,
      program = "sh " .. sh:write("freezer", FREEZER) })
    local host = cluster:boot("a"):said(" runs\n")
    local heard = listen(cluster, { "_INBOX.a", "hearsay-nodes.demo.n0" })
    cluster:raw(request("_INBOX.a", '{"type":"freeze"}'))
    lab.await("the freeze", function() return sh:read("frozen/a/frozen") end)
    cluster:raw(request("_INBOX.a", '{"type":"late"}'))
    assert.matches('"seq"', cluster:publish("$KV.hearsay-demo.seat.n0", "other-9-e.d", "_INBOX.b"))
    sh:run("sleep " .. LEASE)

    local _, why = host:signal("CONT"):ended()
    assert.matches("^n0 was replaced, by other", why)
    cluster:publish("_INBOX.a", "the end")
    lab.await("the end", function() return heard():find("the end") end)
    assert.is_nil(heard():match("[^\n]*stale[^\n]*"))
    assert.equal("", sh:read("frozen/a/input"))
  end)
end)
