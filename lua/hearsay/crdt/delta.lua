--- The difference between two JSON texts of a state, for hearsay.crdt.gossip.
---
--- A delta is a list of items that concatenate to the new text. An item is either a literal string,
--- or a pair [first, last] that copies this range of bytes from the old text. This needs no
--- knowledge of the data type, and no tombstones.

local json = require "hearsay.json"

local PIECE = "()([^,]*,?)" -- texts are split at commas, and compared piece by piece
-- The minimum length in bytes of a match that is encoded as a range of the old text. For a shorter
-- match, the range would save nothing over the literal text.
local MIN_COPY = 24

local delta = {}

-- Appends literal text to a delta, split into strings of about `max_bytes`. It never splits a UTF-8
-- character.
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

--- Returns the delta that turns `old` into `new`. Takes time linear in the length of both texts.
---@param old string
---@param new string
---@param max_bytes integer the approximate size limit of each literal string; at least 1
---@return any[]
function delta.make(old, new, max_bytes)
  local places = {}
  for at, piece in old:gmatch(PIECE) do
    places[piece] = places[piece] or at
  end
  local list, done = {}, 0 -- `list` covers the first `done` bytes of the new text
  local source, length = nil, 0 -- the current match: its start in the old text, and its size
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

--- Rebuilds the new text from the old text and a delta.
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
