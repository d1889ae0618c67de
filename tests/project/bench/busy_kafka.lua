-- One real 5b node that is saturated: each of many clients always has a request under way. This
-- process plays them and lin-kv. The simulator cannot show this, since work takes no time there.

local json = require "hearsay.json"

local NAME = "5b, 200 senders and 1,000 pollers"
local SENDERS, POLLERS, SECONDS = 200, 1000, 4
local LINES_A_WRITE = 100 -- fewer than there are clients, so the node never runs out of requests

local function line(src, body)
  return json.encode({ src = src, dest = "n0", body = body }) .. "\n"
end

local SEND = line("c1", { type = "send", msg_id = 1, key = "k", msg = 1 })
local POLL = line("c2", { type = "poll", msg_id = 1, offsets = { a = 0, b = 0, c = 0, d = 0 } })

-- With one writer, each cas succeeds.
local function answer(store, request)
  local reply = { type = request.type .. "_ok", in_reply_to = request.msg_id }
  if request.type == "cas" then
    store[request.key] = request.to
  elseif store[request.key] then
    reply.value = store[request.key]
  else
    reply.type, reply.code = "error", 20
  end
  return line("lin-kv", reply)
end

local function sends_a_second(fifo)
  os.remove(fifo)
  assert(os.execute("mkfifo " .. fifo))
  local input <close> =
    assert(io.popen("./node challenges/kafka_5b.lua refresh=1000 >" .. fifo, "w"))
  local output <close> = assert(io.open(fifo))
  input:write(line("c0", { type = "init", msg_id = 1, node_id = "n0", node_ids = { "n0" } }),
    SEND:rep(SENDERS), POLL:rep(POLLERS)):flush()
  local store, sends, start = {}, 0, os.time() + 1
  while os.time() < start + SECONDS do
    for _ = 1, LINES_A_WRITE do
      local text = assert(output:read())
      if text:find('"dest":"c2"', 1, true) then
        input:write(POLL)
      elseif text:find('"dest":"c1"', 1, true) then
        assert(text:find("send_ok", 1, true), text)
        sends = sends + (os.time() >= start and 1 or 0)
        input:write(SEND)
      elseif text:find('"dest":"lin-kv"', 1, true) then
        input:write(answer(store, json.decode(text).body))
      end
    end
    input:flush()
  end
  return sends / SECONDS
end

return { run = function(bench)
  if bench.wants(NAME) then
    bench.report({ group = "processes", name = NAME, unit = "sends/s", faster = true,
      figure = sends_a_second(bench.folder .. "/busy_kafka.fifo") })
  end
end }
