--- Sends a list of any length to one peer, in order and in parts of limited size, with hearsay.flow
--- as flow control. The messages are:
---
---     { transfer = t, from = 3, items = [..], total = 9, stamp = s }   NAME
---     { transfer = t, got = 5, stamp = s }                             NAME_ack
---
--- A transfer resumes after a partition. If the receiver restarts, the transfer starts over.

local arrivals = require "hearsay.internal.arrivals"
local channel = require "hearsay.internal.channel"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"

---@class hearsay.internal.transfer.Sending: hearsay.internal.channel.Source
---@field id string the peer
---@field name string the message type
---@field transfer integer a random id that distinguishes this transfer from earlier ones
---@field texts string[] the items as JSON
local Sending = { is_persistent = true }
Sending.__index = Sending

---@class hearsay.internal.transfer.Receiving
---@field transfer integer
---@field arrivals hearsay.internal.arrivals.Arrivals

--- A callback that receives the next items of a list. `from` is the number of items before them,
--- and `is_last` is true if they complete the list. `at` is the sender's clock when it sent the
--- message that has just arrived.
---@alias hearsay.internal.transfer.Receive
---| fun(src: string, items: any[], from: integer, is_last: boolean, at: number)

---@class hearsay.internal.transfer.Transfers
---@field name string
---@field flows table<string, hearsay.flow.Flow> by peer; reused so that a transfer starts with the
---   RTT and window of the previous one
---@field sending table<string, hearsay.internal.transfer.Sending?> by peer
---@field receiving table<string, hearsay.internal.transfer.Receiving?> by peer
local Transfers = {}
Transfers.__index = Transfers

local transfer = {}

---@param from integer
---@param items any[]
---@param stamp number
function Sending:send(from, items, stamp)
  node.send(self.id, { type = own.types[self.name], transfer = self.transfer, from = from,
    items = items, total = #self.texts, stamp = stamp })
end

---@return boolean
function Sending:has_more()
  return self.flow.sent < #self.texts
end

function Sending:send_next()
  local from, room, items, bytes = self.flow.sent, self.flow:room(), json.array(), 0
  for i = from + 1, #self.texts do
    local text = self.texts[i]
    if items[1] and bytes + #text > room then
      break
    end
    items[#items + 1], bytes = json.raw(text), bytes + #text + 1
  end
  self:send(from, items, self.flow:record(from + #items, bytes))
end

function Sending:probe()
  self:send(self.flow.sent, json.array(), self.flow:stamp())
end

-- Sends as much as the window allows, or ends the transfer if the peer has confirmed all items.
---@param self hearsay.internal.transfer.Transfers
---@param sending hearsay.internal.transfer.Sending
local function proceed(self, sending)
  if sending.flow.confirmed < #sending.texts then
    channel.fill(sending)
  else
    channel.stop(sending)
    self.sending[sending.id] = nil
  end
end

---@param self hearsay.internal.transfer.Transfers
---@param src string
---@param body table
---@param receive hearsay.internal.transfer.Receive
local function take_part(self, src, body, receive)
  local list = self.receiving[src]
  if not list or list.transfer ~= body.transfer then
    list = { transfer = body.transfer, arrivals = arrivals.new() }
    self.receiving[src] = list
  end
  local from, news = list.arrivals.got, {}
  list.arrivals:take(body.from, body.from + #body.items, body.items, function(items, known)
    table.move(items, known + 1, #items, #news + 1, news)
  end)
  node.send(src, { type = own.types[self.name .. "_ack"], transfer = body.transfer,
    got = list.arrivals.got, stamp = body.stamp })
  if #news > 0 then
    receive(src, news, from, list.arrivals.got == body.total, body.stamp)
  end
end

--- Registers the handlers. Call it in the script's main part.
---@param name string the type of the messages
---@param receive hearsay.internal.transfer.Receive called with the items as they arrive. After a
---   late duplicate message, it may be given the same list again from the start
---@return hearsay.internal.transfer.Transfers
function transfer.start(name, receive)
  local self = setmetatable({ name = name, flows = {}, sending = {}, receiving = {} }, Transfers)
  own.on(name, { transfer = "integer", from = "natural", items = "array", total = "natural",
    stamp = "number" }, function(msg) take_part(self, msg.src, msg.body, receive) end)
  own.on(name .. "_ack", { transfer = "integer", got = "natural", stamp = "number" }, function(msg)
    local sending = self.sending[msg.src]
    if sending and sending.transfer == msg.body.transfer then
      sending.flow:confirm(msg.body.got, msg.body.stamp)
      proceed(self, sending)
    end
  end)
  return self
end

--- Whether a transfer to a peer is in progress.
---@param id string
---@return boolean
function Transfers:is_busy(id)
  return self.sending[id] ~= nil
end

--- Cancels the transfer to a peer, if one is in progress.
---@param id string
function Transfers:cancel(id)
  if self.sending[id] then
    channel.stop(self.sending[id])
    self.sending[id] = nil
  end
end

--- Starts to send a list to a peer. No other transfer to that peer may be in progress.
---@param id string
---@param texts string[] the items as JSON; the transport must be able to carry each
function Transfers:send(id, texts)
  self.flows[id] = self.flows[id] or flow.new()
  self.flows[id]:rewind(0)
  self.sending[id] = setmetatable({ id = id, name = self.name, flow = self.flows[id],
    transfer = node.random(1 << 53), texts = texts }, Sending)
  proceed(self, self.sending[id])
end

return transfer
