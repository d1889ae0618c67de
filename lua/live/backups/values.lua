--- Copies the values of the services out of the bucket, and back. The other keys describe the hosts
--- that run now, so a backup leaves them alone. live.bucket lists the keys.

local archives = require "sim.data.archive"
local buckets = require "live.bucket"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local names = require("sim.services").names
local token = require "live.token"

local BATCH_COUNT, BATCH_BYTES = 2000, 4 << 20 -- of the values that are under way at once
local PATIENCE = 10 -- seconds to wait for the next message
local NS = 1000000000
local ENVELOPE_BYTES = 2048 -- more than the subjects and headers of a message take
local HEADROOM = 1024 -- bytes of a message for JetStream's own

local values = {}

-- Subscribes to a new private inbox, until the result is closed.
---@param cluster table
---@return {subject: string}
local function open_inbox(cluster)
  local subject = cluster:private_subject("values." .. token())
  failure.need(cluster.connection:subscribe(subject))
  return setmetatable({ subject = subject },
    { __close = function() cluster.connection:unsubscribe(subject) end })
end

-- Waits for a message. Returns as connection:next, or nil after a timeout.
---@param connection table
---@return string? text
---@return string? inbox
---@return string? subject
local function receive(connection)
  local deadline = machine.now() + PATIENCE
  repeat
    local text, inbox, subject = connection:next()
    if text then
      return text, inbox, subject
    end
    failure.need(connection:wait(1), "interrupted")
  until machine.now() > deadline
  return nil
end

--- A pass over the stream behind the bucket, with a consumer of JetStream.
---@class live.backups.Scan
---@field stream live.Stream
---@field consumer string
---@field inbox string
---@field take fun(key: string, text: string)
---@field count integer the messages so far
---@field revision integer that of the last message

-- Fetches a batch of messages. The server ends it early, with a notice, if it has no more messages
-- or if the next would exceed `max_bytes`. We cannot read the notice's header, but the size of the
-- batch tells the two apart. The count of pending messages would too, but NATS 2.9 gets it wrong.
---@param scan live.backups.Scan
---@return boolean is_at_end true if the server had no more messages; false if it may have
---@return string? why
local function fetch(scan)
  local stream, bytes = scan.stream, 0
  local connection = stream.cluster.connection
  connection:send(("$JS.API.CONSUMER.MSG.NEXT.%s.%s"):format(stream.name, scan.consumer),
    json.encode({ batch = BATCH_COUNT, no_wait = true,
      max_bytes = BATCH_BYTES + connection:max_payload() + ENVELOPE_BYTES }), scan.inbox)
  for _ = 1, BATCH_COUNT do
    local text, reply, subject = receive(connection)
    if not text then
      return false, "JetStream does not answer"
    elseif subject == scan.inbox then
      return bytes > 0 and bytes < BATCH_BYTES
    end
    -- $JS.ACK.STREAM.CONSUMER.DELIVERIES.REVISION.NUMBER.TIME.PENDING
    local revision, number = (reply or ""):match("%.(%d+)%.(%d+)%.%d+%.%d+$")
    if tonumber(number) ~= scan.count + 1 then
      return false, "a message of JetStream was lost"
    end
    scan.count, scan.revision = scan.count + 1, tonumber(revision) --[[@as integer]]
    bytes = bytes + #text + ENVELOPE_BYTES
    scan.take(assert(subject):match("^[^.]*%.[^.]*%.(.*)$"), text)
  end
  return false
end

-- Fetches batches up to the end of the stream.
---@param scan live.backups.Scan
---@param goal integer a revision that the end cannot precede, although a replica's end can
---@return string? why
local function fetch_all(scan, goal)
  local deadline = machine.now() + PATIENCE
  while true do
    local count = scan.count
    local is_at_end, why = fetch(scan)
    if why or is_at_end and scan.revision >= goal then
      return why
    end
    local info, reason = scan.stream:info()
    if not info or scan.revision >= math.max(info.state.last_seq, goal) then
      return reason
    elseif scan.count > count then
      deadline = machine.now() + PATIENCE
    elseif machine.now() > deadline then
      return "a replica of the bucket is behind"
    end
  end
end

-- Passes each key of the bucket to a function. A write moves its key to the end of the stream, so a
-- scan that reaches the end has the latest value of each key at that instant.
---@param bucket live.Bucket
---@param take fun(key: string, text: string) may get a key several times
---@return integer? revision the highest so far
---@return string? why
local function scan_all(bucket, take)
  local stream = bucket.stream
  local info, why = stream:info()
  if not info then
    return nil, why
  end
  local goal = stream:probe() or info.state.last_seq
  local consumer
  consumer, why = stream:call("CONSUMER.CREATE." .. stream.name, { stream_name = stream.name,
    config = { deliver_policy = "all", ack_policy = "none", mem_storage = true, num_replicas = 1,
      inactive_threshold = 6 * PATIENCE * NS } }, PATIENCE)
  if not consumer then
    return nil, why
  end
  local inbox <close> = open_inbox(bucket.cluster)
  local scan = { stream = stream, consumer = consumer.name, inbox = inbox.subject, take = take,
    count = 0, revision = 0 }
  why = fetch_all(scan, goal)
  stream:call(("CONSUMER.DELETE.%s.%s"):format(stream.name, consumer.name))
  return not why and scan.revision or nil, why
end

--- Adds the services' values to a backup.
---@param hosts live.backups.Hosts
---@param bucket live.Bucket
---@param writer live.backups.Writer
---@return sim.data.SavedServices?
---@return string? why they could not be read
function values.save(hosts, bucket, writer)
  local saved, revision, why = { count = 0, largest_bytes = 0, bucket = bucket.id }, nil, nil
  writer:add(archives.SERVICES, function(write)
    revision, why = scan_all(bucket, function(key, text)
      if text ~= "" and lists.contains(names, key:match("^[^.]*")) then
        write(json.encode({ key, text }) .. "\n")
        saved.count, saved.largest_bytes = saved.count + 1, math.max(saved.largest_bytes, #text)
        hosts:advance(#text)
      end
    end)
  end)
  saved.timestamp = revision and revision + bucket.tso_offset
  return revision and saved, why
end

--- Raises a failure if this NATS could not take all values of a backup.
---@param hosts live.backups.Hosts
---@param saved sim.data.SavedServices
function values.check_fit(hosts, saved)
  local bytes, most = saved.largest_bytes + HEADROOM, hosts.cluster.connection:max_payload()
  failure.need(bytes <= most, ("a value of the services needs a max_payload of %d bytes, and NATS "
    .. "has %d. Raise it in nats.conf, and restart NATS"):format(bytes, most))
end

---@param connection table
---@param count integer
local function await_acks(connection, count)
  for _ = 1, count do
    local text = failure.need(receive(connection), "JetStream does not answer")
    local ack = json.decode(text) or {}
    failure.need(ack.seq and not ack.error, "NATS refuses a value of the services: "
      .. (ack.error and ack.error.description or text))
  end
end

-- Keeps lin-tso from repeating a timestamp. The bucket of the backup may have given out more since
-- then. But it gives out less than one in a microsecond, so the wall clock is ahead of them all.
---@param bucket live.Bucket
---@param saved sim.data.SavedServices
local function raise_timestamps(bucket, saved)
  local revision = failure.need(bucket.stream:probe())
  local current = revision + bucket.tso_offset
  local floor = math.max(saved.timestamp, (os.time() + 1) * 1000000)
  if (bucket.id ~= saved.bucket or current < saved.timestamp) and current < floor then
    failure.need(bucket:put(buckets.TSO_OFFSET, tostring(floor - revision)))
  end
end

--- Replaces the services' values by those of a backup. No service may run. Raises a failure if that
--- does not succeed.
---@param hosts live.backups.Hosts
---@param bucket live.Bucket
---@param archive sim.data.Archive
---@param confirm fun() raises a failure if another restore has taken over
function values.load(hosts, bucket, archive, confirm)
  local connection = bucket.cluster.connection
  for _, name in ipairs(names) do
    failure.need(bucket.stream:purge(name))
  end
  local inbox <close> = open_inbox(bucket.cluster)
  local count, bytes = 0, 0
  for key, text in archive:values() do
    failure.need(connection:send(("$KV.%s.%s"):format(bucket.name, key), text, inbox.subject))
    count, bytes = count + 1, bytes + #text
    if count == BATCH_COUNT or bytes >= BATCH_BYTES then
      await_acks(connection, count)
      hosts:advance(bytes)
      confirm()
      count, bytes = 0, 0
    end
  end
  await_acks(connection, count)
  raise_timestamps(bucket, assert(archive.manifest.services))
end

return values
