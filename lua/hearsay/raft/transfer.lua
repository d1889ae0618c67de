-- A snapshot that is too long for one message, in parts (figure 13, InstallSnapshot). The receiver
-- answers each part with the number of bytes that it has, and the sender continues from there.

local text_parts = require "hearsay.text_parts"

local transfer = {}

---@class raft.Snapshot
---@field index integer
---@field term integer
---@field text string

---@class raft.Part
---@field offset integer bytes before this part
---@field total integer bytes of the snapshot
---@field text string

---@class raft.Sender
---@field snapshot raft.Snapshot stays the same when the leader makes a newer one
---@field offset integer
local Sender = {}
Sender.__index = Sender

---@class raft.Receiver
---@field term? integer of the leader that sends
---@field index? integer of the snapshot
---@field parts string[]
---@field size integer
local Receiver = {}
Receiver.__index = Receiver

---@param snapshot raft.Snapshot
---@return raft.Sender
function transfer.sender(snapshot)
  return setmetatable({ snapshot = snapshot, offset = 0 }, Sender)
end

--- The next part.
---@param limit? number bytes; nil for an empty part, which only asks what the receiver has
---@return raft.Part
function Sender:part(limit)
  local text = self.snapshot.text
  return { offset = self.offset, total = #text,
    text = limit and text_parts.at(text, self.offset, limit) or "" }
end

--- Takes the answer to a part.
---@param part raft.Part
---@param received? integer nil if the receiver needs no more parts
---@return boolean is_news false for a late answer, or a second one to the same part
function Sender:confirm(part, received)
  if part.offset ~= self.offset or received == self.offset then
    return false
  end
  self.offset = received or self.offset
  return true
end

---@return raft.Receiver
function transfer.receiver()
  return setmetatable({ parts = {}, size = 0 }, Receiver)
end

--- Takes a part, if it is the next one. Parts of different leaders are never mixed: their texts of
--- one state may differ.
---@param term integer of the leader
---@param index integer of the snapshot
---@param part raft.Part
---@return string? text the snapshot, once it is whole
---@return integer received bytes so far
function Receiver:take(term, index, part)
  if term ~= self.term or index ~= self.index then
    self.term, self.index, self.parts, self.size = term, index, {}, 0
  end
  if part.offset == self.size then
    table.insert(self.parts, part.text)
    self.size = self.size + #part.text
  end
  if self.size < part.total then
    return nil, self.size
  end
  local text = table.concat(self.parts)
  self.parts, self.size = {}, 0
  return text, #text
end

return transfer
