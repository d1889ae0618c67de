--- The contents of a hearsay.dict, for hearsay.durable.keyed. The C code notes the keys that
--- change, and writes and reads the pieces, whose format is in core/store/dict.h.

local keyed = require "hearsay.durable.keyed"

---@class hearsay.durable.dict.Contents: hearsay.durable.keyed.Contents
---@field items any see core/bind/dict.c
local Contents = { kind = "dict", is_replaced_by_load = true }
Contents.__index = Contents

-- The writer remembers only a key between two pieces, so each piece has the values of its moment.
---@param items any
---@param only_changed boolean
---@return hearsay.durable.keyed.Writer
local function writer(items, only_changed)
  local first = ""
  return function(bytes)
    local piece
    piece, first = items:piece(only_changed, first, bytes)
    return piece, first == nil
  end
end

function Contents:all()
  return writer(self.items, false)
end

function Contents:changes()
  return writer(self.items, true)
end

function Contents:has_changes()
  return self.items:has_changes()
end

function Contents:forget_changes()
  self.items:forget_changes()
end

function Contents:live_bytes()
  return self.items:piece_bytes()
end

---@param pieces fun(): string?
---@param name string
function Contents:load(pieces, name)
  local is_first = true
  for piece in pieces do
    if is_first or piece == keyed.START_OVER then
      self.items:clear()
    end
    is_first = false
    local why = piece ~= keyed.START_OVER and self.items:load(piece)
    if why then
      error(("cannot load %s: %s"):format(name, why), 0)
    end
  end
end

---@param items any
---@param shelf hearsay.durable.shelf.Shelf
---@return hearsay.durable.keyed.Form
return function(items, shelf)
  items:keep()
  return keyed.new(setmetatable({ items = items }, Contents), shelf)
end
