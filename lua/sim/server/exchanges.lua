--- Records what a client sent and received during one call into the server file. Error messages
--- about the file quote this record.

local format = require "sim.base.format"
local wording = require "sim.server.wording"

---@class sim.Exchanges
---@field has_sent boolean true once the client has sent any bytes
---@field repeats integer how many times in a row the last request was sent without a sleep
---@field error string? the latest error that a server returned or that the file's pcall caught
---@field is_rejected boolean true if the server answered the last request with an error
---@field private request string?
---@field private reply string? the first bytes of the latest reply
---@field private replier string?
---@field private is_answered boolean
local Exchanges = {}
Exchanges.__index = Exchanges

local exchanges = {}

local KEPT_BYTES, COLUMNS = 2000, 160 -- how much of a reply is kept, and how much is quoted

---@return sim.Exchanges
function exchanges.new()
  return setmetatable({ has_sent = false, repeats = 0, is_rejected = false, is_answered = false },
    Exchanges)
end

---@param bytes string
function Exchanges:note_sent(bytes)
  self.repeats = bytes == self.request and self.repeats + 1 or 1
  self.request, self.has_sent = bytes, true
  self.is_answered, self.is_rejected = false, false
end

---@param address string such as n0:6379
---@param bytes string
function Exchanges:note_received(address, bytes)
  self.reply = ((self.is_answered and self.reply or "") .. bytes):sub(1, KEPT_BYTES)
  self.replier, self.is_answered = address, true
end

--- Records that the last reply was an error.
---@param text string
function Exchanges:note_rejected(text)
  self.error, self.is_rejected = text, true
end

--- Returns a clause to append to an error message, such as '; the last reply of n0:6379 was "+OK"'.
--- Returns "" if there was no reply.
---@return string
function Exchanges:last_reply()
  if not self.reply then
    return ""
  end
  return ("; the last reply of %s was %s"):format(self.replier,
    wording.quote(self.reply, COLUMNS) or format.count(#self.reply, "byte"))
end

return exchanges
