--- Lets the set checker visit only the new values of a read. Long reads at one node share a list
--- that only grows (see sim.base.reads), so the checker indexes each value of that list once.
---
--- An element's *place* is its number in the order in which the adds began.

local value = require "sim.base.value"

--- The index of one shared list.
---@class sim.SharedIndex
---@field position table<integer, integer> maps an element's place to its position in the list
---@field places integer[] the place of each indexed value
---@field newest integer[] for each position, the highest place up to that position
---@field last_read table<integer, integer> maps a length to the last read of that length

---@class sim.SharedReads
---@field private place_of table<any, integer> maps the key of an element to its place
---@field private indexes table<integer[], sim.SharedIndex> maps each shared list to its index
local SharedReads = {}
SharedReads.__index = SharedReads

local shared_reads = {}

---@param place_of table<any, integer> maps the key of an element to its place
---@return sim.SharedReads
function shared_reads.new(place_of)
  return setmetatable({ place_of = place_of, indexes = {} }, SharedReads)
end

--- Notes that a read shows the first `count` values of a shared list. Declines a read with a
--- duplicate, or with a value whose add had not begun; the checker must visit such a read whole.
---@param read integer the read's number in the history, which grows from call to call
---@param list integer[]
---@param count integer
---@param added integer the number of elements whose add began before the read ended
---@return table<integer, integer>? # the position of each place in the list, or nil if it declines
function SharedReads:note(read, list, count, added)
  local index = self.indexes[list] or { position = {}, places = {}, newest = {}, last_read = {} }
  self.indexes[list] = index
  for i = #index.places + 1, count do
    local place = self.place_of[value.key(list[i])]
    if not place or index.position[place] then
      return nil
    end
    index.position[place], index.places[i] = i, place
    index.newest[i] = math.max(place, index.newest[i - 1] or 0)
  end
  if index.newest[count] > added then
    return nil
  end
  index.last_read[count] = read
  return index.position
end

--- Raises each element's entry in `last_present` to the last noted read that shows the element.
---@param last_present integer[] maps a place to the number of a read in the history
function SharedReads:update(last_present)
  for _, index in pairs(self.indexes) do -- a maximum does not depend on the order
    local last = 0
    for i = #index.places, 1, -1 do
      local place = index.places[i]
      last = math.max(last, index.last_read[i] or 0)
      last_present[place] = math.max(last_present[place], last)
    end
  end
end

return shared_reads
