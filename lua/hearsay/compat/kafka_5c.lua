--- challenges/kafka_5c.lua with the parameters of release 94863cd, and with its files on disk.
--
-- Offsets and the watermark work as in today's script. `acks` says when a send is answered: at once
-- ("none"), when a majority has the message ("majority"), or when every node's polls show it
-- ("all").
--
-- A node without a disk cannot know which offsets it assigned before a restart. So it accepts
-- messages only after all other nodes have sent it their messages, and then advances its clock by
-- `leap`. With `durable`, a node announces a message and its clock only after a sync, so it need
-- not wait for other nodes after a restart. With `keep`, a node drops old committed messages that
-- are below the watermark.
-- @module hearsay.compat.kafka_5c

local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"
local outbox = require "hearsay.outbox"
local sorted = require "hearsay.sorted"

local DEFAULTS = {
  window = 0.11, acks = "none", most = 200, durable = false, keep = math.huge, leap = 1 << 20,
  segment = 0, -- ignored, because a log is no longer split into segment files
}

local parameters, box, place
local logs = log.new()
-- A log that stores, under "clock", the logical clock at which this node began to accept sends.
local memo = log.new()
-- All of this node's messages up to the clock value `settled` are on disk.
local clock, settled, is_serving = 0, 0, false
local serving = node.condition()
local given = {} -- {clock, entry} of the messages that wait for the disk, oldest first
-- By node id: the node's logical clock, and the highest clock value that its polls show.
local clocks, shown = {}, {}
-- The keys whose offset was committed in the current window: at this node, and at any node.
local committed, consumed = {}, {}
-- {clock, offset, msg} of each send whose reply waits until all nodes show it, oldest first.
local unanswered = {}

---@param by_id table<string, integer>
---@return integer
local function lowest(by_id)
  local low = math.maxinteger
  for _, id in ipairs(node.ids) do
    low = math.min(low, by_id[id] or -1)
  end
  return low
end

---@return integer # the lowest logical clock among all nodes; polls show messages only up to it
local function watermark()
  clocks[node.id] = is_serving and settled or -1
  return lowest(clocks)
end

-- Waits for the disk, and then sends the synced messages to the other nodes.
local function settle()
  local upto = clock
  assert(memo:sync())
  assert(logs:sync())
  local count = 0
  while given[count + 1] and given[count + 1].clock <= upto do
    count = count + 1
    given[count].position = box:add(given[count].entry)
  end
  given = table.move(given, count + 1, #given, 1, {})
  settled = math.max(settled, upto)
end

local function begin_to_serve()
  if not is_serving and box:is_ready() then
    is_serving = true
    clock = clock + (box:is_restarted() and parameters.leap or 0)
    memo:commit("clock", clock)
    serving:notify()
  end
end

local function wait_to_serve()
  while not is_serving do
    serving:wait()
  end
end

local function answer_shown()
  shown[node.id] = watermark()
  while unanswered[1] and unanswered[1].clock <= lowest(shown) do
    local send = table.remove(unanswered, 1)
    node.reply(send.msg, { type = "send_ok", offset = send.offset })
  end
end

---@param entry any[] {key, offset, message}, or {key, offset} for a commit
local function take(entry)
  local key, offset, message = entry[1], entry[2], entry[3]
  if message == nil then
    logs:commit(key, offset)
    consumed[key] = true
    return
  end
  clock = math.max(clock, offset // #node.ids)
  if logs:insert(key, offset, message) and offset % #node.ids == place then
    -- This node created the entry before a restart, so resend it: some nodes may lack it.
    box:add(entry)
  end
end

---@param only_own? boolean whether to leave out the messages of other nodes
---@return any[][]
local function all_entries(only_own)
  local entries = {}
  for _, key in ipairs(logs:keys()) do
    for _, pair in ipairs(logs:entries(key)) do
      if not only_own or pair[1] % #node.ids == place then
        entries[#entries + 1] = { key, pair[1], pair[2] }
      end
    end
    if logs:committed(key) then
      entries[#entries + 1] = { key, logs:committed(key) }
    end
  end
  return entries
end

local function recover()
  for i, id in ipairs(node.ids) do
    place = id == node.id and i - 1 or place
  end
  if parameters.durable then
    logs, memo = assert(log.open("kafka.log")), assert(log.open("kafka.memo"))
    is_serving = memo:committed("clock") ~= nil
  end
  clock = memo:committed("clock") or 0
  for _, key in ipairs(logs:keys()) do
    clock = math.max(clock, (logs:last(key) or 0) // #node.ids)
  end
  -- Resend all of our own entries, since we cannot know which reached the other nodes before the
  -- restart.
  for i, entry in ipairs(all_entries(true)) do
    given[i] = { clock = 0, entry = entry }
  end
end

---@param src string
---@param entries any[][]
---@param extra? table
local function receive(src, entries, extra)
  for _, entry in ipairs(entries) do
    take(entry)
  end
  if extra and extra.clock then
    clocks[src], shown[src] = extra.clock, extra.shown
  end
  begin_to_serve()
  settle()
  answer_shown()
end

---@return table # the clocks that this node announces
local function end_window()
  begin_to_serve()
  for _, key in ipairs(sorted.keys(committed)) do
    box:add({ key, logs:committed(key) })
  end
  for _, key in ipairs(sorted.keys(consumed)) do
    kafka.retain(logs, key, parameters.keep, (watermark() + 1) * #node.ids)
  end
  committed, consumed = {}, {}
  return {
    clock = is_serving and settled or nil,
    shown = parameters.acks == "all" and watermark() or nil,
  }
end

local handlers = {}

---@param key string
---@param message any
---@param msg table the request
---@return integer? # the offset, if the reply need not wait for other nodes
function handlers.send(key, message, msg)
  wait_to_serve()
  clock = clock + 1
  local offset = clock * #node.ids + place
  local own = { clock = clock, entry = { key, offset, message } }
  logs:insert(key, offset, message)
  given[#given + 1] = own
  if parameters.acks == "all" then
    unanswered[#unanswered + 1] = { clock = clock, offset = offset, msg = msg }
  end
  settle()
  if parameters.acks == "all" then
    return answer_shown()
  elseif parameters.acks == "majority" then
    box:wait(own.position, "majority")
  end
  return offset
end

---@param offsets table<string, integer>
---@param keys string[]
---@return table
function handlers.poll_all(offsets, keys)
  return kafka.read(logs, offsets, keys, parameters.most, (watermark() + 1) * #node.ids)
end

---@param key string
---@param offset integer
function handlers.commit(key, offset)
  if offset > (logs:committed(key) or -1) then
    take({ key, offset })
    committed[key] = true
  end
  settle()
end

---@param key string
---@return integer?
function handlers.committed(key)
  wait_to_serve()
  local offset = logs:committed(key)
  settle()
  return offset
end

---@param ... string the script's arguments
return function(...)
  parameters = node.parameters(DEFAULTS, ...)
  if not ({ none = true, majority = true, all = true })[parameters.acks] then
    error(('acks must be "none", "majority" or "all", not %s'):format(parameters.acks), 0)
  end
  node.on_init(recover)
  box = outbox.start {
    name = "replicate", window = parameters.window,
    receive = receive, extra = end_window, snapshot = all_entries,
  }
  node.on_init(settle)
  kafka.serve(handlers)
end
