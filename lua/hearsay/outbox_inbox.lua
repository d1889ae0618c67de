-- The receiving side of an outbox, for one peer: puts its messages in order, and joins the parts of
-- long entries.

local arrivals = require "hearsay.arrivals"
local json = require "hearsay.json"

---@class outbox.Inbox
---@field got integer the items that have arrived, without a gap
---@field has_more? boolean the peer had further items when it sent the last of them
---@field arrivals hearsay.arrivals.Arrivals
---@field texts string[] the parts of the current entry
---@field on_items fun(count: integer, last: any)
local Inbox = {}
Inbox.__index = Inbox

local inbox = {}

---@param on_items fun(count: integer, last: any) called for the new items of each message
---@return outbox.Inbox
function inbox.new(on_items)
  return setmetatable({ got = 0, arrivals = arrivals.new(), texts = {}, on_items = on_items },
    Inbox)
end

--- A sender may abandon an entry for a snapshot, so a first part drops the parts before it.
---@param part { offset: integer, total: integer, text: string }
---@param news any[] gets the entry, once it is whole
function Inbox:join(part, news)
  if part.offset == 0 then
    self.texts = {}
  end
  table.insert(self.texts, part.text)
  if part.offset + #part.text == part.total then
    local entry, why = json.decode(table.concat(self.texts), false, true)
    self.texts = {}
    assert(entry ~= nil, why)
    table.insert(news, entry)
  end
end

--- Takes a message that has items.
---@param message table its body
---@return any[] # the entries that are new, in order
function Inbox:take(message)
  local news = json.array()
  local count = message.part and 1 or #message.entries
  self.arrivals:take(message.from, message.from + count, message, function(body, known)
    local items = body.part and { body.part } or body.entries
    self.got, self.has_more = self.arrivals.got, body.more
    self.on_items(#items - known, items[#items])
    if body.part then
      self:join(body.part, news)
    else
      table.move(items, known + 1, #items, #news + 1, news)
    end
  end)
  return news
end

return inbox
