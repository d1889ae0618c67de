--- Splits a unit of hearsay.registers (writes that apply together) into parts, as release 94863cd
--- did. Current scripts add a whole unit to an outbox as one entry.
-- @module hearsay.compat.registers

local brief = require "hearsay.brief"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local registers = require "hearsay.registers"

local PART = 100 -- writes per part

local old = {}

--- Splits a list of writes into parts of at most 100 writes. Each part is a table with the fields
--- `writes`, `part` (its number) and `of` (the number of parts). A single part has only `writes`.
---@param unit table[]
---@return table[]
function old.parts(unit)
  local parts, count = {}, (#unit + PART - 1) // PART
  for i = 1, count do
    local first, last = (i - 1) * PART + 1, math.min(i * PART, #unit)
    parts[i] = { writes = table.move(unit, first, last, 1, json.array()) }
    if count > 1 then
      parts[i].part, parts[i].of = i, count
    end
  end
  return parts
end

--- Receives the next part of a sender's list of writes. When the last part arrives, merges all of
--- the writes into the registers together.
---@param values table the registers
---@param src string
---@param part table
---@return table[] # the writes that are new
function old.take(values, src, part)
  values.open_units = values.open_units or {}
  local number, count, open = part.part or 1, part.of or 1, values.open_units[src]
  -- Validate the part by merging it into scratch registers, which raises an error for a bad write.
  registers.new():merge(part.writes)
  if number ~= 1 and not (open and number == open.part + 1 and count == open.of) then
    error(errors.new("malformed_request",
      "expected the next part of a unit, or the first, got " .. brief(part)), 0)
  end
  local writes = number == 1 and json.array() or open.writes
  table.move(part.writes, 1, #part.writes, #writes + 1, writes)
  if number == count then
    values.open_units[src] = nil
    return values:merge(writes)
  end
  values.open_units[src] = { writes = writes, part = number, of = count }
  return json.array()
end

return old
