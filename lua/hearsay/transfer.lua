--- Sends a list of any length to one peer, in bounded parts and in order, under hearsay.flow.
---
---     { transfer = t, from = 3, items = [..], total = 9, stamp = s }   NAME
---     { transfer = t, got = 5, stamp = s }                             NAME_ack
---
--- A transfer outlasts partitions. If its receiver restarts, it begins again.

local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"

---@class hearsay.transfer.Sending
---@field transfer integer a random name
---@field texts string[] the items as JSON
---@field timer? table

---@class hearsay.transfer.Receiving
---@field transfer integer
---@field got integer the number of items that were delivered
---@field early table<integer, any> the items behind a gap, by position

--- Gets the next items of a list. `from` items came before; `is_last` ends the list.
---@alias hearsay.transfer.Receive fun(src: string, items: any[], from: integer, is_last: boolean)

---@class hearsay.transfer.Transfers
---@field name string
---@field flows table<string, hearsay.flow.Flow> by peer; they keep what earlier transfers measured
---@field sending table<string, hearsay.transfer.Sending?> by peer
---@field receiving table<string, hearsay.transfer.Receiving?> by peer
local Transfers = {}
Transfers.__index = Transfers

local transfer = {}

-- Sends the items that fit `room`; for 0, a probe.
---@param self hearsay.transfer.Transfers
---@param id string
---@param room integer
local function send_part(self, id, room)
  local sending, peer = assert(self.sending[id]), self.flows[id]
  local from, items, bytes = peer.sent, json.array(), 0
  for i = from + 1, room > 0 and #sending.texts or 0 do
    local text = sending.texts[i]
    if items[1] and bytes + #text > room then
      break
    end
    items[#items + 1], bytes = json.raw(text), bytes + #text + 1
  end
  local stamp = room > 0 and peer:record(from + #items, bytes) or peer:stamp()
  node.send(id, { type = self.name, transfer = sending.transfer, from = from, items = items,
    total = #sending.texts, stamp = stamp })
end

-- Fills the window, or ends the transfer.
---@param self hearsay.transfer.Transfers
---@param id string
local function proceed(self, id)
  local sending, peer = assert(self.sending[id]), self.flows[id]
  if sending.timer then
    sending.timer:cancel()
  end
  if peer.confirmed >= #sending.texts then
    self.sending[id] = nil
    return
  end
  while peer.sent < #sending.texts and peer:room() > 0 do
    send_part(self, id, peer:room())
  end
  sending.timer = node.every(peer:timeout(), function() send_part(self, id, 0) end)
end

---@param self hearsay.transfer.Transfers
---@param src string
---@param body table
---@param receive hearsay.transfer.Receive
local function take_part(self, src, body, receive)
  local list = self.receiving[src]
  if not list or list.transfer ~= body.transfer then
    list = { transfer = body.transfer, got = 0, early = {} }
    self.receiving[src] = list
  end
  for i, item in ipairs(body.items) do
    if body.from + i > list.got then
      list.early[body.from + i] = item
    end
  end
  local from, items = list.got, {}
  while list.early[list.got + 1] ~= nil do
    list.got = list.got + 1
    items[#items + 1], list.early[list.got] = list.early[list.got], nil
  end
  node.send(src, { type = self.name .. "_ack", transfer = body.transfer, got = list.got,
    stamp = body.stamp })
  if list.got > from then
    receive(src, items, from, list.got == body.total)
  end
end

--- Registers the handlers. Call it in the script's main part.
---@param name string the type of the messages
---@param receive hearsay.transfer.Receive a late duplicate can make a list begin again
---@return hearsay.transfer.Transfers
function transfer.start(name, receive)
  local self = setmetatable({ name = name, flows = {}, sending = {}, receiving = {} }, Transfers)
  node.on(name, { transfer = "integer", from = "natural", items = "array", total = "natural",
    stamp = "number" }, function(msg) take_part(self, msg.src, msg.body, receive) end)
  node.on(name .. "_ack", { transfer = "integer", got = "natural", stamp = "number" }, function(msg)
    local sending = self.sending[msg.src]
    if sending and sending.transfer == msg.body.transfer then
      self.flows[msg.src]:confirm(msg.body.got, msg.body.stamp)
      proceed(self, msg.src)
    end
  end)
  return self
end

--- Whether a list is on its way to a peer.
---@param id string
---@return boolean
function Transfers:is_busy(id)
  return self.sending[id] ~= nil
end

--- Begins to send a list to a peer that is not busy.
---@param id string
---@param texts string[] the items as JSON; the transport must be able to carry each
function Transfers:send(id, texts)
  self.flows[id] = self.flows[id] or flow.new()
  self.flows[id]:rewind(0)
  self.sending[id] = { transfer = node.random(1 << 53), texts = texts }
  proceed(self, id)
end

return transfer
