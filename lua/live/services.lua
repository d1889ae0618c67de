--- `./live services`: lin-kv, seq-kv, lww-kv and lin-tso. Each `./live node` starts one, and they
-- share the requests.
--
-- JetStream stores the values, see live.bucket. All stores are linearizable, seq-kv and lww-kv too.
-- Requests for different keys overlap (live.overlap, live.requests).
--
-- The services refuse to write if the server may not sync (live.syncs), and refuse everything if it
-- has lost their bucket (live.history). They tell their host so with a line of JSON on their
-- standard output.
-- @module live.services

local clusters = require "live.cluster"
local drops = require "live.drops"
local errors = require "hearsay.errors"
local history = require "live.history"
local json = require "hearsay.json"
local kv = require "sim.services.kv"
local live = require "live.core"
local names = require("sim.services").names
local overlap = require "live.overlap"
local program = require "cli.program"
local requests = require "live.requests"
local syncs = require "live.syncs"
local value = require "sim.base.value"
local waiting = require "live.waiting"

local MOST_READS = 100 -- the most reads of the socket before we serve what has come
local MOST_TASKS = 32
-- The values that the tasks read must together stay below a server's max_pending, 64 MiB by
-- default, also in Base64. Otherwise it would close our connection.
local MOST_TASK_BYTES = 32 << 20

local services = {
  summary = "answer as lin-kv, seq-kv, lww-kv and lin-tso",
  usage = { "[OPTIONS]" },
  about = { "Each " .. program.live .. " node starts this itself, so you rarely need to." },
  examples = { { "of another cluster", "services --cluster test" } },
  options = clusters.with_options({ syncs.OPTION }),
  status = "0 it was asked to end, 254 bad options, 255 could not start",
}

---@class live.ServicesState what the services tell their host
---@field write_refusal? string why they refuse writes
---@field is_lost boolean whether they refuse everything, since NATS has lost their bucket
---@field is_needed boolean whether a node has sent them a request
---@field has_served boolean whether they have worked on anybody's request, other than a probe

---@class live.Call a request that has been parsed
---@field service string
---@field src string
---@field body table
---@field operation? table the result of kv.parse

---@class live.Services
---@field cluster table see live.cluster
---@field bucket live.Bucket
---@field history live.History
---@field syncs live.Syncs
---@field overlap live.Overlap
---@field queue live.Requests
---@field drops live.Drops
---@field is_needed boolean
---@field has_served boolean
---@field checks integer how many of the tasks check the server's mark
---@field has_begun? boolean whether the first check of the server has ended
---@field reported? string the last line to the host
local Services = {}
Services.__index = Services

local function say(text)
  io.stderr:write(text, "\n")
end

-- Parses a node's message, or the request of a NATS client, which has an inbox and no envelope.
---@param request live.Request
---@return live.Call?
function Services:parse(request)
  local service, text, inbox = request.subject:match("[^.]*$"), request.text, request.inbox
  local src, _ = inbox and live.client(inbox)
  if not inbox then
    src, _, text = live.envelope(text)
  end
  if src and live.is_private(request.subject) and clusters.is_member(src) then
    self.cluster:remember({ src })
    self.is_needed = true
  elseif src and clusters.is_member(src) then
    self.drops:add(service, "a message on the public subject claims to come from " .. src)
    return nil
  end
  local body = src and value.decode(text)
  if type(body) ~= "table" then
    return nil
  end
  return { service = service, src = src, body = body,
    operation = service ~= "lin-tso" and kv.parse(body) or nil }
end

---@param call live.Call
---@param reply table?
---@param err table? the error to send if there is no reply
function Services:reply(call, reply, err)
  reply = reply or errors.body(err)
  reply.in_reply_to = call.body.msg_id or json.null
  local ok, why = pcall(json.encode, { src = call.service, dest = call.src, body = reply })
  if ok then
    ok, why = self.cluster:send(call.src, why, json.encode(reply))
  end
  if not ok then
    self.drops:add(call.src, why)
  end
end

-- Returns the next timestamp. The status sends a probe, which tests the store with the same write.
-- It gets no timestamp, so it may go to a server that does not sync.
---@param call live.Call
---@return table? reply
---@return table? error
function Services:next_timestamp(call)
  local is_probe = call.body.is_probe
  local refusal = not is_probe and self.syncs:refusal()
  if refusal then
    return nil, refusal
  end
  local ts, err = self.bucket:next_number(call.service)
  return ts and { type = "ts_ok", ts = not is_probe and ts or nil }, err
end

-- Carries out a call, in a task.
---@param call live.Call
---@return table? reply
---@return table? error
function Services:answer(call)
  local operation = call.operation
  self.has_served = self.has_served or not call.body.is_probe
  if not operation then
    return self:next_timestamp(call)
  end
  return self.bucket:update(call.service, operation.key, function(text)
    local reply, cell = kv.apply(operation, text and { text = text, value = value.decode(text) })
    local refusal = cell and self.syncs:refusal()
    if refusal then
      return errors.body(refusal)
    end
    return reply, cell and cell.text
  end, operation.type == "write")
end

-- Returns the error for a call that the bucket cannot serve. This may block the process.
---@param call live.Call
---@return table?
function Services:refusal(call)
  local why = self.bucket:check() or self.history:refresh()
  if why then
    return select(2, self.bucket:fail("temporarily_unavailable", why))
  elseif self.history:is_lost() and (call.operation or not call.body.is_probe) then
    return errors.new("abort", "the services refuse " .. history.loss(self.cluster.name))
  end
  return nil
end

-- Answers a request, or starts a task that will. As in Maelstrom, a request of an unknown type gets
-- no reply.
---@param request live.Request
---@param is_too_much boolean?
function Services:serve(request, is_too_much)
  local call = self:parse(request)
  if call and call.body.type == "live_status" then -- see live.probes
    self:reply(call, { type = "live_status_ok" })
    return
  elseif not (call and (call.operation or call.service == "lin-tso")) then
    return
  end
  local err = is_too_much
    and errors.new("temporarily_unavailable", "too many requests wait for the services")
    or self:refusal(call)
  if err then
    self:reply(call, nil, err)
    self.queue:release(request)
  elseif not call.operation or self.queue:hold(request, call.service .. call.operation.key) then
    self.overlap:spawn(function()
      self:reply(call, self:answer(call))
      self.queue:release(request)
    end)
  end
end

-- Whether another task may begin. Near a storage limit we write one value at a time, since the
-- reserve of live.space absorbs only a few concurrent writes.
---@return boolean
function Services:has_room()
  local most = MOST_TASK_BYTES // math.max(1, self.cluster.connection:max_payload())
  if self.bucket.stream.space.limits[1] then
    most = 1
  end
  return self.overlap.count - self.checks < math.max(1, math.min(most, MOST_TASKS))
end

-- Waits for messages. It queues the requests, and gives the answers to their tasks.
---@return boolean goes_on false when this program was asked to end
function Services:read()
  local connection = self.cluster.connection
  for i = 1, MOST_READS do
    if not connection:wait(i == 1 and 1 or 0) then
      return false
    end
    local has_read = false
    for text, inbox, subject in connection.next, connection do
      has_read = true
      if not self.overlap:take_answer(subject, text) then
        self.queue:add(text, inbox, subject)
      end
    end
    if not has_read or self.queue:is_full() then
      break
    end
  end
  self.overlap:expire()
  return true
end

-- Checks the server's mark beside the requests.
function Services:check_syncs()
  self.checks = self.checks + 1
  self.overlap:spawn(function()
    self.syncs:check()
    self.checks, self.has_begun = self.checks - 1, true
  end)
end

-- Tells the host of each change, since it knows whether its script uses the services. The first
-- line follows a round trip, so the server has our subscriptions, and the host starts its program.
function Services:report()
  local line = json.encode({ write_refusal = self.syncs.err and self.syncs.err.text,
    is_lost = self.history:is_lost(), is_needed = self.is_needed, has_served = self.has_served },
    true)
  if self.has_begun and line ~= self.reported then
    self.reported = line
    io.stdout:write(line, "\n"):flush()
  end
end

-- Keeps the state current while no requests come.
function Services:tick()
  if self.syncs:is_due() then
    self:check_syncs()
  end
  if self.bucket:has_reconnected() or self.history:is_behind() or self.history:is_lost() then
    local _ = self.bucket:check() or self.history:refresh() -- the next request reports a failure
  end
  self:report()
  for _, line in ipairs(self.drops:take(os.time())) do
    say("the services " .. line)
  end
end

function Services:run()
  self.history:refresh()
  self:check_syncs()
  while self:read() do
    while true do
      local request, is_too_much = self.queue:take(self:has_room())
      if not request then
        break
      end
      self:serve(request, is_too_much)
    end
    self:tick()
  end
end

-- Subscribes to the subjects of the services, and to the inboxes for their own requests.
---@param bucket live.Bucket
---@param allows_unsynced boolean
---@return live.Services?
---@return string? why
local function open(bucket, allows_unsynced)
  local cluster, connection = bucket.cluster, bucket.connection
  local tasks, channels = overlap.new(cluster), {}
  for _, purpose in ipairs({ "values", "syncs" }) do
    local channel, why = tasks:open_channel()
    if not channel then
      return nil, why
    end
    channels[purpose] = channel
  end
  for _, name in ipairs(names) do
    for _, subject in ipairs({ cluster:private_subject(name), cluster:subject(name) }) do
      local ok, why = connection:subscribe(subject, "services")
      if not ok then
        return nil, why
      end
    end
  end
  bucket.stream.values.channel = channels.values
  return setmetatable({ cluster = cluster, bucket = bucket, history = history.new(bucket),
    syncs = syncs.new(connection, channels.syncs, allows_unsynced), overlap = tasks,
    queue = requests.new(), drops = drops.new(), is_needed = false, has_served = false,
    checks = 0 }, Services)
end

function services.main(opts)
  local bucket, why = waiting.for_bucket(opts, say, say, clusters.PRIVATE)
  if not bucket then
    return not why and 0 or nil, why
  end
  local opened, reason = open(bucket, opts.allow_unsynced == true)
  if not opened then
    return nil, reason
  end
  opened:run()
  return 0
end

return services
