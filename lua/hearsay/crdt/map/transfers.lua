--- Encodes a map's messages as items of hearsay.internal.transfer. Each transfer carries one JSON
--- array, either as a single item or split into strings. The chunks of a large delta may precede
--- the array. Each chunk is split into strings, and ends with the item `true`.

local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local map_delta = require "hearsay.crdt.map.delta"
local text_parts = require "hearsay.internal.text_parts"
local transfer = require "hearsay.internal.transfer"

local PART_BYTES = 2048

---@class hearsay.crdt.map.transfers.Message
---@field list any[]
---@field stamp number the sender's clock when it sent the last part
---@field chunks? hearsay.crdt.map.delta.Chunks

local map_transfers = {}

---@param items string[]
---@param text string
local function add_parts(items, text)
  local offset = 0
  while offset < #text do
    local part = text_parts.at(text, offset, math.min(PART_BYTES, flow.limit()))
    items[#items + 1], offset = json.encode(part), offset + #part
  end
end

---@param items string[]
---@param text string
function map_transfers.add_chunk(items, text)
  add_parts(items, text)
  table.insert(items, "true")
end

---@param items string[]
---@param text string
---@return string[] items
function map_transfers.add_list(items, text)
  if #text <= math.min(PART_BYTES, flow.limit()) then
    table.insert(items, text)
  else
    add_parts(items, text)
  end
  return items
end

---@param name string the type of the messages
---@param take fun(src: string, message: hearsay.crdt.map.transfers.Message?) is called with each
---   complete message, and with nil when a part other than the last has arrived
---@return hearsay.internal.transfer.Transfers
function map_transfers.start(name, take)
  local unfinished = {} -- by peer
  return transfer.start(name, function(src, items, from, is_last, stamp)
    local got = from == 0 and { parts = {}, chunks = {}, count = 0 } or unfinished[src]
    if not got or got.count ~= from then
      return -- an earlier error has lost some items of this transfer
    end
    for _, item in ipairs(items) do
      if item == true then
        local text = text_parts.join(got.parts)
        if not map_delta.is_chunk((json.decode(text))) then
          error(errors.new("malformed_request", name .. ": expected a chunk, [name, cells]"), 0)
        end
        got.chunks[#got.chunks + 1], got.parts = text, {}
      else
        table.insert(got.parts, item)
      end
    end
    got.count, unfinished[src] = from + #items, not is_last and got or nil
    if not is_last then
      return take(src)
    end
    local list, texts = got.parts[1], got.chunks
    if type(list) == "string" then
      list = json.decode(text_parts.join(got.parts))
    end
    take(src, { list = json.is_array(list) and list or {}, stamp = stamp,
      chunks = texts[1] and function(place) return texts[place] and json.decode(texts[place]) end })
  end)
end

return map_transfers
