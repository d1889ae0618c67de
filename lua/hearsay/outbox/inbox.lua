-- The receiving side of an outbox, for one peer: puts its messages in order, joins the parts of
-- long entries, and hands the entries to the script.
--
-- A limit of the node may end that work anywhere. An item counts only once it is in `news`.
-- Entries go back there if `receive` was ended, and may get them twice. The inbox then pauses, and
-- the peer keeps the rest.

local arrivals = require "hearsay.internal.arrivals"
local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local node = require "hearsay"
local text_parts = require "hearsay.internal.text_parts"

local FIRST_PAUSE, MAX_PAUSE = 1, 60 -- seconds
local FEW = 100 -- entries; `receive` gets a bulk slice for more, or for a long one

--- Its first element is the error that ended it. A function in C notes that, since no Lua code runs
--- in a call that the watchdog ends.
---@alias outbox.Attempt { [1]: any, shortages: integer, entries: any[]? }
local Attempt = { __close = table.insert }

---@class outbox.Inbox
---@field got integer the items that have arrived, without a gap
---@field has_more? boolean the peer had further items when it sent the last of them
---@field arrivals hearsay.internal.arrivals.Arrivals
---@field texts string[] the parts of the current entry
---@field before_parts integer `got` before the first of them
---@field news any[] the entries for `receive`
---@field count integer how many of those are counted in `got`
---@field has_joined boolean whether one of them came in parts
---@field attempt? outbox.Attempt the latest
---@field overtaken outbox.Attempt[] earlier ones, whose `receive` was still waiting
---@field pause number seconds after the next failure
---@field paused_until? number
---@field receive fun(entries: any[])
---@field may_repeat boolean
---@field on_items fun(count: integer, last: any)
local Inbox = {}
Inbox.__index = Inbox

local inbox = {}

---@param receive fun(entries: any[])
---@param may_repeat boolean whether it does no harm if that gets an entry twice
---@return outbox.Inbox
function inbox.new(receive, may_repeat)
  return setmetatable({ receive = receive, may_repeat = may_repeat, news = json.array(), count = 0,
    has_joined = false, overtaken = {}, pause = FIRST_PAUSE }, Inbox)
end

--- Counts from 0, for a new pair of sessions.
---@param on_items fun(count: integer, last: any) called for the new items of each message
function Inbox:begin(on_items)
  self.got, self.arrivals, self.on_items, self.has_more = 0, arrivals.new(), on_items, nil
  self.texts, self.before_parts = {}, 0
end

---@param entries any[]? that the attempt hands to the script
---@return outbox.Attempt
function Inbox:new_attempt(entries)
  if self.may_repeat and self.attempt and self.attempt.entries then
    table.insert(self.overtaken, self.attempt)
  end
  self.attempt = setmetatable({ nil, shortages = dispatch.shortages(), entries = entries }, Attempt)
  return self.attempt
end

---@param entries any[] they come before those in `news`
function Inbox:put_back(entries)
  table.move(self.news, 1, self.count, #entries + 1, entries)
  self.news, self.count = entries, #entries
end

function Inbox:back_off()
  self.paused_until, self.pause = node.now() + self.pause, math.min(2 * self.pause, MAX_PAUSE)
end

function Inbox:recover_latest()
  local attempt = self.attempt
  if not attempt or not attempt[1] then
    return
  elseif attempt.shortages < dispatch.shortages() then
    if attempt.entries and self.may_repeat then
      self:put_back(attempt.entries)
    end
    for i = #self.news, self.count + 1, -1 do
      self.news[i] = nil
    end
    self.arrivals.got = self.got
    self:back_off()
  end
  self.got, self.attempt = self.arrivals.got, nil
end

--- Takes back the attempts that a limit has ended. Call it before `take` and `deliver`.
function Inbox:recover()
  self:recover_latest()
  for at = #self.overtaken, 1, -1 do
    local attempt = self.overtaken[at]
    if attempt[1] and attempt.entries and attempt.shortages < dispatch.shortages() then
      self:put_back(attempt.entries)
      self:back_off()
    end
    if attempt[1] or not attempt.entries then
      table.remove(self.overtaken, at)
    end
  end
end

---@return boolean
function Inbox:is_paused()
  return self.paused_until ~= nil and node.now() < self.paused_until
end

--- A sender may abandon an entry for a snapshot, so a first part drops the parts before it.
---@param part { offset: integer, total: integer, text: string }
function Inbox:join(part)
  if part.offset == 0 then
    self.texts, self.before_parts = {}, self.got
  end
  self.texts[self.got - self.before_parts + 1] = part.text
  if part.offset + #part.text == part.total then
    local entry, why = json.decode(text_parts.join(self.texts), false, true)
    assert(entry ~= nil, why)
    self.news[self.count + 1] = entry
    self.texts, self.has_joined = {}, true
  end
end

--- Takes a message that has items.
---@param message table its body
function Inbox:take(message)
  local _ <close> = self:new_attempt()
  local count = message.part and 1 or #message.entries
  self.arrivals:take(message.from, message.from + count, message, function(body, known)
    local items = body.part and { body.part } or body.entries
    if body.part then
      self:join(body.part)
    else
      table.move(items, known + 1, #items, self.count + 1, self.news)
    end
    self.got, self.count, self.has_more = self.arrivals.got, #self.news, body.more
    self.on_items(#items - known, items[#items])
  end)
end

--- Hands the new entries to the script, which may wait.
function Inbox:deliver()
  if self.count == 0 then
    return
  end
  local entries, empty = self.news, json.array()
  local attempt <close> = self:new_attempt(entries)
  self.news, self.count = empty, 0
  dispatch.next_slice(#entries > FEW or self.has_joined)
  self.has_joined = false
  self.receive(entries)
  attempt.entries, self.pause = nil, FIRST_PAUSE
end

return inbox
