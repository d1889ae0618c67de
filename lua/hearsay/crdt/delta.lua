--- The difference between two JSON texts of a state, for hearsay.crdt.gossip.
---
--- A delta is a list of strings, which are new text, and of pairs [first, last], which are bytes of
--- the old text. It needs no knowledge of the data type, and keeps no tombstones.

local json = require "hearsay.json"

local PIECE = "()([^,]*,?)" -- texts are compared from comma to comma
local MIN_COPY = 24 -- bytes; a shorter copy is no smaller than its text

local delta = {}

-- Appends new text in strings of about `max_bytes` at most, which end between characters.
---@param list any[]
---@param text string
---@param max_bytes integer
local function add_text(list, text, max_bytes)
  local at = 1
  while at <= #text do
    local after = text:find("[^\x80-\xbf]", at + max_bytes) or #text + 1
    list[#list + 1], at = text:sub(at, after - 1), after
  end
end

--- O(length of both texts).
---@param old string
---@param new string
---@param max_bytes integer of each string in the delta, from 1
---@return any[]
function delta.make(old, new, max_bytes)
  local places = {}
  for at, piece in old:gmatch(PIECE) do
    places[piece] = places[piece] or at
  end
  local list, done = {}, 0 -- the list has the first `done` bytes of the new text
  local source, length = nil, 0 -- the bytes of the old text that match those before `at`
  local function end_copy(at)
    if source and length >= MIN_COPY then
      add_text(list, new:sub(done + 1, at - length - 1), max_bytes)
      list[#list + 1], done = { source, source + length - 1 }, at - 1
    end
  end
  for at, piece in new:gmatch(PIECE) do
    if source and old:sub(source + length, source + length + #piece - 1) == piece then
      length = length + #piece
    else
      end_copy(at)
      source, length = places[piece], #piece
    end
  end
  end_copy(#new + 1)
  add_text(list, new:sub(done + 1), max_bytes)
  return list
end

---@param old string
---@param list any[] a delta
---@return string? new nil if the delta is malformed
function delta.apply(old, list)
  local texts = {}
  for i, item in ipairs(list) do
    if type(item) == "string" then
      texts[i] = item
    elseif json.is_array(item) and math.type(item[1]) == "integer"
      and math.type(item[2]) == "integer" then
      texts[i] = old:sub(item[1], item[2])
    else
      return nil
    end
  end
  return table.concat(texts)
end

return delta
