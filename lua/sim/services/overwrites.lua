--- Records the lost updates of lin-kv and seq-kv: a node reads a key, another node changes it, and
--- the first node then writes it without a cas. Some programs do that on purpose, so it never
--- changes a verdict, and is shown only beside a wrong history.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local value = require "sim.base.value"

---@class (exact) sim.KeyAccess a read or a change of a key, as a service has handled it
---@field node string
---@field time_us integer by the world's clock
---@field order integer its place among the recorded accesses
---@field value any the value that a read returned; nil if the key did not exist
---@field text string? the value that a change stored, as JSON
---@field read sim.KeyAccess? the read by the same node that came before a change

---@class (exact) sim.OverwriteStep
---@field node string
---@field time_us integer by the world's clock
---@field verb "reads"|"writes"
---@field value string a short form of the value

---@class (exact) sim.Overwrites
---@field count integer the writes that replaced a value which their node had not read
---@field service string? the service of the first example
---@field key string? its key, as JSON
---@field steps sim.OverwriteStep[]? its two reads and two writes, in the order of the service

---@alias sim.WatchAccess fun(service: string, node: string, request: table, reply: table)

local overwrites = {}

local WIDTH = 40 -- the columns that a key or a value may take

-- The replicas of lww-kv never meet, so a write there need not replace the previous write.
local HAS_ONE_COPY = { ["lin-kv"] = true, ["seq-kv"] = true }

overwrites.schema = schema.object({ count = schema.integer, service = schema.text,
  key = schema.text, steps = schema.list(schema.object({ node = schema.text,
    time_us = schema.integer, verb = schema.text, value = schema.text })) })

-- Returns the position of the last comma in the beginning that all texts share, or nil.
---@param texts string[]
---@return integer?
local function last_shared_comma(texts)
  local last, at = nil, texts[1]:find(",", 1, true)
  while at do
    local start = texts[1]:sub(last or 1, at)
    if lists.find(texts, function(text) return text:sub(last or 1, at) ~= start end) then
      break
    end
    last, at = at, texts[1]:find(",", at + 1, true)
  end
  return last
end

---@param access sim.KeyAccess
---@return string? # nil for a read of a key that did not exist
local function text_of(access)
  return access.text or access.value ~= nil and value.text(access.value) or nil
end

-- Long values, such as logs, often differ only at their ends, so their shared beginning is cut.
---@param accesses sim.KeyAccess[]
---@return sim.OverwriteStep[]
local function steps_of(accesses)
  table.sort(accesses, function(a, b) return a.order < b.order end)
  local texts = lists.map(accesses, text_of)
  local comma = lists.find(texts, function(text) return #text > WIDTH end)
    and last_shared_comma(texts)
  return lists.map(accesses, function(access)
    local text = text_of(access)
    text = text and comma and ".." .. text:sub(comma) or text or "nothing"
    return { node = access.node, time_us = access.time_us,
      verb = access.text and "writes" or "reads", value = format.cut(format.clean(text), WIDTH) }
  end)
end

-- Counts a write if it replaces another node's value unseen. It becomes the example only if its
-- read came before that value, since otherwise a stale read is to blame.
---@param found sim.Overwrites
---@param write sim.KeyAccess
---@param replaced sim.KeyAccess?
---@return sim.OverwriteStep[]? # the steps, if this is the first example
local function judge(found, write, replaced)
  local read = write.read
  if not (read and replaced) or replaced.node == write.node or text_of(read) == replaced.text then
    return nil
  end
  found.count = found.count + 1
  if found.steps or not replaced.read or read.order > replaced.order then
    return nil
  end
  return steps_of({ replaced.read, read, replaced, write })
end

--- Returns a callback for each request that a store has answered, and the record that it fills.
---@param now_us fun(): integer
---@return sim.WatchAccess
---@return sim.Overwrites
function overwrites.recorder(now_us)
  local found, order = { count = 0 }, 0
  -- for each service and each key that was read: the nodes' last reads, and the last change
  local stores = {}
  for service in pairs(HAS_ONE_COPY) do
    stores[service] = {}
  end
  return function(service, node, request, reply)
    local keys = stores[service]
    local key = keys and keys[request.key]
    order = order + 1
    if keys and request.type == "read" then
      key = key or { reads = {} }
      keys[request.key] = key
      key.reads[node] = { node = node, time_us = now_us(), order = order, value = reply.value }
    elseif key and reply.type ~= "error" then
      local change = { node = node, time_us = now_us(), order = order, text = request.cell.text,
        read = key.reads[node] }
      local steps = request.type == "write" and judge(found, change, key.change)
      if steps then
        found.service, found.steps = service, steps
        found.key = format.cut(format.clean(request.key), WIDTH)
      end
      key.reads[node] = nil
      if not (key.change and key.change.text == change.text) then
        key.change = change
      end
    end
  end, found
end

return overwrites
