--- `./live services`: lin-kv, seq-kv, lww-kv and lin-tso. Each `./live node` starts one, and they
-- share the requests.
--
-- JetStream stores the values, see live.bucket. All stores are linearizable, seq-kv and lww-kv too.
-- They refuse to write if the server may not sync (live.syncs), and tell their host so with a line
-- of JSON on their standard output.
-- @module live.services

local clusters = require "live.cluster"
local drops = require "live.drops"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local kv = require "sim.services.kv"
local live = require "live.core"
local names = require("sim.services").names
local program = require "cli.program"
local requests = require "live.requests"
local syncs = require "live.syncs"
local value = require "sim.base.value"
local waiting = require "live.waiting"

local services = {
  summary = "answer as lin-kv, seq-kv, lww-kv and lin-tso",
  usage = { "[OPTIONS]" },
  about = { "Each " .. program.live .. " node starts this itself, so you rarely need to." },
  examples = { { "of another cluster", "services --cluster test" } },
  options = clusters.with_options({ syncs.OPTION }),
  status = "0 it was asked to end, 254 bad options, 255 could not start",
}

-- Returns the next timestamp. The status sends a probe, which tests the store with the same write.
-- It gets no timestamp, so it may go to a server that does not sync.
local function answer_ts(store, name, body)
  local refusal = not body.is_probe and store.syncs:refusal()
  if refusal then
    return nil, refusal
  end
  local ts, err = store.bucket:next_number(name)
  return ts and { type = "ts_ok", ts = not body.is_probe and ts or nil }, err
end

-- As in Maelstrom, a request of an unknown type gets no reply.
local function answer(store, name, body, is_too_much)
  local request = name ~= "lin-tso" and kv.parse(body)
  if body.type == "live_status" then -- see live.probes
    return { type = "live_status_ok" }
  elseif is_too_much and (request or name == "lin-tso") then
    return nil, errors.new("temporarily_unavailable", "too many requests wait for the services")
  elseif name == "lin-tso" then
    return answer_ts(store, name, body)
  elseif request then
    return store.bucket:update(name, request.key, function(text)
      local reply, cell = kv.apply(request, text and { text = text, value = value.decode(text) })
      local refusal = cell and store.syncs:refusal()
      if refusal then
        return errors.body(refusal)
      end
      return reply, cell and cell.text
    end, body.type == "write")
  end
end

-- Answers a node's message, or the request of a NATS client, which has an inbox and no envelope.
-- Returns nil; or the receiver of a message that was dropped, and why.
local function serve(cluster, store, request, is_too_much)
  local name, text, inbox = request.subject:match("[^.]*$"), request.text, request.inbox
  local src, _ = inbox and live.client(inbox)
  if not inbox then
    src, _, text = live.envelope(text)
  end
  if src and live.is_private(request.subject) and clusters.is_member(src) then
    cluster:remember({ src })
  elseif src and clusters.is_member(src) then
    return name, "a message on the public subject claims to come from " .. src
  end
  local body = src and value.decode(text)
  if type(body) ~= "table" then
    return
  end
  local reply, err = answer(store, name, body, is_too_much)
  reply = reply or err and errors.body(err)
  if not reply then
    return
  end
  reply.in_reply_to = body.msg_id or json.null
  local ok, why = pcall(json.encode, { src = name, dest = src, body = reply })
  if ok then
    ok, why = cluster:send(src, why, json.encode(reply))
  end
  return not ok and src or nil, why
end

local function say(text)
  io.stderr:write(text, "\n")
end

-- Tells the host, which knows whether its script uses the services.
---@param state live.SyncState
local function report_syncs(state)
  io.stdout:write(json.encode(state), "\n"):flush()
end

function services.main(opts)
  local bucket, why = waiting.for_bucket(opts, say, say)
  if not bucket then
    return not why and 0 or nil, why
  end
  local cluster, connection, ok = bucket.cluster, bucket.connection, true
  for _, name in ipairs(names) do
    if ok then
      ok, why = connection:subscribe(cluster:private_subject(name), "services")
    end
    if ok then
      ok, why = connection:subscribe(cluster:subject(name), "services")
    end
  end
  if not ok then
    return nil, why
  end
  local dropped, queue = drops.new(), requests.new(connection)
  local store = { bucket = bucket,
    syncs = syncs.new(connection, opts.allow_unsynced == true, report_syncs) }
  store.syncs:begin() -- the host waits for this before it starts its program
  while queue:read() do
    store.syncs:tick()
    for request, is_too_much in queue.take, queue do
      local dest, reason = serve(cluster, store, request, is_too_much)
      if dest then
        dropped:add(dest, reason)
      end
      if not is_too_much then
        break
      end
    end
    for _, line in ipairs(dropped:take(os.time())) do
      say("the services " .. line)
    end
  end
  return 0
end

return services
