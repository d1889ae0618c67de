-- Finds the messages that a node of the durable Kafka variant (challenge 5c) has lost, and fetches
-- them back from a peer. hearsay.kafka.recovery decides when to do so.

local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"

local FETCH_KEYS = 200 -- the maximum number of keys in one request
local MIN_TIMEOUT, MAX_TIMEOUT, PING_TIMEOUT, PAUSE = 1, 120, 5, 0.1 -- seconds

--- A gap summarizes the messages that a peer has for one key, so that this node can check whether
--- it has lost any. The peer has `count` messages with offsets less than `below`. Among its
--- messages from `below` on, `last` is the offset of the last one that this node created. The gap
--- is *open* if this node lacks some of these messages.
---@alias kafka.Gap { key: string, count: integer, below: integer, last: integer? }

---@class kafka.Gaps
---@field replica kafka.Replica
---@field take fun(gap: kafka.Gap, offset: integer, message: any) the callback that stores each
---  message that was fetched from a peer
---@field own table<string, string[]> for each peer, the gaps that may include recent messages that
---  this node itself created. Each gap is encoded as JSON to save memory
---@field stable table<string, string[]> for each peer, the gaps that consist only of stable
---  messages, which every node had stored. Each gap is encoded as JSON
---@field timeout number seconds to wait for a reply. It adapts to the duration of the last request,
---   because retries with a fixed timeout could saturate a slow link
local Gaps = {}
Gaps.__index = Gaps
Gaps.__hearsay_data = false

local gaps = {}

-- Builds the reply to a peer's `fetch` request. It reads each key's messages from the requested
-- offset on, until the reply reaches the size limit of a message.
---@param logs hearsay.log.log
---@param offsets table<string, integer>
---@return table<string, table>
local function read_for_peer(logs, offsets)
  local found, room = {}, flow.limit()
  for key, from in pairs(offsets) do
    local list, count, after, bytes = logs:read(key, from, nil, nil, room)
    bytes = bytes + #json.encode(key)
    if bytes > room and next(found) then
      break
    elseif count > 0 and bytes > flow.capacity() then -- too large: the peer must use fetch_part
      found[key], room = { { after - 1 } }, 0
    elseif count > 0 then
      found[key], room = list, math.max(room - bytes, 0)
    end
  end
  return found
end

--- Creates an empty record of gaps, and registers the handlers of `fetch` and `fetch_part`.
---@param replica kafka.Replica
---@param take fun(gap: kafka.Gap, offset: integer, message: any)
---@return kafka.Gaps
function gaps.start(replica, take)
  own.on_peers("fetch", { offsets = "object" }, function(msg)
    return { type = "fetch_ok", found = read_for_peer(replica.logs, msg.body.offsets) }
  end)
  own.on_peers("fetch_part", { key = "string", offset = "natural", at = "natural" }, function(msg)
    local text, at = json.encode((replica.logs:read(msg.body.key, msg.body.offset, 1))), msg.body.at
    local after = utf8.offset(text, 0, math.min(at + flow.limit(), #text) + 1)
    return { type = "fetch_part_ok", text = text:sub(at + 1, after - 1) }
  end)
  return setmetatable({ replica = replica, take = take, own = {}, stable = {},
    timeout = MIN_TIMEOUT }, Gaps)
end

---@param id string
---@return boolean # whether that peer answers an empty request
function gaps.ping(id)
  return node.rpc(id, { type = "fetch", offsets = {} }, PING_TIMEOUT) ~= nil
end

---@param logs hearsay.log.log
---@param key string
---@param offset integer
---@return integer
local function count_below(logs, key, offset)
  local count = logs:count(key)
  repeat
    local _, found, after = logs:read(key, offset, nil, nil, flow.limit())
    count, offset = count - found, after
  until found == 0
  return count
end

---@param gap kafka.Gap
---@return boolean
function Gaps:is_open(gap)
  local logs = self.replica.logs
  if gap.last and select(2, logs:read(gap.key, gap.last, 1, gap.last + 1)) == 0 then
    return true
  end
  return logs:count(gap.key) < gap.count
    or gap.count > 0 and count_below(logs, gap.key, gap.below) < gap.count
end

--- Records that this node lacks messages of a key, and can fetch them from the peer `id`.
---@param id string
---@param gap kafka.Gap
function Gaps:add(id, gap)
  local by_peer = gap.last and self.own or self.stable
  by_peer[id] = by_peer[id] or {}
  table.insert(by_peer[id], json.encode({ gap.key, gap.count, gap.below, gap.last }))
end

--- Repeats a request until it is answered.
---@param id string
---@param body table
---@return table
function Gaps:insist(id, body)
  while true do
    local began = node.now()
    local reply = node.rpc(id, body, self.timeout)
    self.timeout = math.max(MIN_TIMEOUT, math.min(2 * (node.now() - began), MAX_TIMEOUT))
    if reply then
      return reply
    end
    -- Ping until the peer is reachable again. Retrying the request during an outage would double
    -- the timeout each time.
    repeat
      node.sleep(PAUSE)
    until gaps.ping(id)
  end
end

---@param id string
---@param key string
---@param offset integer
---@return any message
function Gaps:fetch_in_parts(id, key, offset)
  local text = ""
  repeat
    local reply = self:insist(id, { type = "fetch_part", key = key, offset = offset, at = #text })
    text = text .. reply.text
  until reply.text == ""
  return assert(json.decode(text))[1][2]
end

--- Passes the messages of one key from a `fetch` reply to `take`.
---@param id string
---@param gap kafka.Gap
---@param list table[] the fetched pairs {offset, message}. A pair lacks its message if that was too
---  large
---@return integer? # the next offset to fetch, or nil if there is no more to fetch for this gap
function Gaps:take_fetched(id, gap, list)
  for i, pair in ipairs(list) do
    local offset, message = pair[1], pair[2]
    if message == nil then
      message = self:fetch_in_parts(id, gap.key, offset)
    end
    self.take(gap, offset, message)
    if i % 100 == 1 then
      node.sleep(0)
    end
  end
  local from = list[#list][1] + 1
  if from <= (gap.last or gap.below - 1) and self:is_open(gap) then
    return from
  end
  return nil
end

---@param id string
---@param by_key table<string, kafka.Gap>
---@param from integer the offset at which to start fetching
function Gaps:fetch(id, by_key, from)
  local offsets = {}
  for key, gap in pairs(by_key) do
    offsets[key] = self:is_open(gap) and from or nil
    node.sleep(0)
  end
  while next(offsets) do
    local found = self:insist(id, { type = "fetch", offsets = offsets }).found
    if not next(found) then
      return
    end
    for key, list in pairs(found) do
      offsets[key] = self:take_fetched(id, by_key[key], list)
    end
  end
end

--- Fetches from the peer `id` the messages that this node lacks, for all the gaps in `texts`, and
--- empties that list. It first fetches from the offset `from` on. If a key still lacks messages
--- after that, it fetches that key again from offset 0.
---@param id string
---@param texts string[] the gaps as JSON, from `own` or `stable`
---@param from integer the offset at which to start. Even a log that was restored from a backup
---  should have all messages below this offset
function Gaps:fill(id, texts, from)
  while texts[1] do
    local by_key, bytes = {}, 0
    for _ = 1, math.min(#texts, FETCH_KEYS) do
      local key, count, below, last = table.unpack((assert(json.decode(texts[#texts]))))
      if by_key[key] or bytes > flow.limit() then
        break
      end
      by_key[key] = { key = key, count = count, below = below, last = last }
      bytes = bytes + #table.remove(texts)
    end
    self:fetch(id, by_key, from)
    -- A log that was repaired after damage may lack messages at any offset.
    self:fetch(id, by_key, 0)
  end
end

return gaps
