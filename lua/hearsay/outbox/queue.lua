-- The items that an outbox keeps for one peer, numbered from 1. An item is an entry, or a part of
-- an entry that is too long for one message.

local flow = require "hearsay.flow"
local json = require "hearsay.json"
local text_parts = require "hearsay.internal.text_parts"

---@class outbox.Item
---@field text string JSON of an entry, or of a part: {offset, total, text}
---@field parts? outbox.Item[] if this item is one part of a long entry, the list of all its parts
---@field position? integer the entry's position, as the outbox's `add` returned it. A peer that has
---   this item has all entries up to that position

---@class outbox.Queue
---@field items table<integer, outbox.Item>
---@field first integer
---@field last integer
---@field taken integer the highest item number that has been sent
---@field bytes integer the total size of the items' texts
local Queue = {}
Queue.__index = Queue

local queue = {}

--- Encodes an entry as one or more items, which queues may share.
---@param entry any
---@param position? integer
---@return outbox.Item[]
function queue.items_of(entry, position)
  local text, limit = text_parts.encode(entry), flow.limit()
  if #text <= limit then
    return { { text = text, position = position } }
  end
  local parts, offset = {}, 0
  while offset < #text do
    local part = text_parts.at(text, offset, limit)
    table.insert(parts,
      { text = json.encode({ offset = offset, total = #text, text = part }), parts = parts })
    offset = offset + #part
  end
  parts[#parts].position = position
  return parts
end

---@return outbox.Queue
function queue.new()
  return setmetatable({ items = {}, first = 1, last = 0, taken = 0, bytes = 0 }, Queue)
end

---@param items outbox.Item[]
function Queue:push(items)
  -- Grow the table before updating the counters, since growing may run out of memory.
  table.move(items, 1, #items, self.last + 1, self.items)
  for i = 1, #items do
    self.last, self.bytes = self.last + 1, self.bytes + #items[i].text
  end
end

--- Returns a new queue with the same entries, numbered from 1. If a long entry was only partly
--- acknowledged, the new queue has all of its parts again.
---@return outbox.Queue
function Queue:renumbered()
  local new = queue.new()
  for number = self.first, self.last do
    local item = self.items[number]
    if not item.parts or item == item.parts[#item.parts] then
      new:push(item.parts or { item })
    end
  end
  return new
end

--- Fills a message with the items after `body.from`: either one part, or as many whole entries as
--- fit.
---@param body table the body of the message; its list `entries` must be empty
---@param room number how many bytes the items may take; the first item may exceed this limit
---@return integer last the number of the last item
---@return integer bytes
function Queue:fill(body, room)
  local last, bytes = body.from, 0
  while last < self.last and not body.part do
    local item = self.items[last + 1]
    if bytes > 0 and (item.parts or bytes + #item.text > room) then
      break
    elseif item.parts then
      body.part = json.raw(item.text)
    else
      table.insert(body.entries, json.raw(item.text))
    end
    last, bytes = last + 1, bytes + #item.text + 1
  end
  self.taken = math.max(self.taken, last)
  return last, bytes
end

--- Drops the items up to a number.
---@param number integer
---@return integer? position the highest `position` among the dropped items
function Queue:drop_to(number)
  local position
  while self.first <= number do
    local item = self.items[self.first]
    position, self.bytes = item.position or position, self.bytes - #item.text
    self.items[self.first], self.first = nil, self.first + 1
  end
  return position
end

--- Drops the items that were never sent. Their numbers can be used again.
---@param kept integer the items up to this number stay
function Queue:drop_unsent(kept)
  kept = math.max(kept, self.taken)
  for number = kept + 1, self.last do
    self.bytes = self.bytes - #self.items[number].text
  end
  self.items, self.last = table.move(self.items, self.first, kept, self.first, {}), kept
end

return queue
