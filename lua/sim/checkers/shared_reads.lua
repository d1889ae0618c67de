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
---@field reads sim.SharedRead[] the noted reads, in the order of the history

--- A read that shows the start of a shared list.
---@class sim.SharedRead
---@field at integer its number in the history
---@field count integer how many values it shows
---@field added integer the number of elements whose add began before the read ended
---@field most_added integer the highest `added` among this read and the earlier reads of its list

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
  local index = self.indexes[list] or { position = {}, places = {}, newest = {}, reads = {} }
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
  local before = index.reads[#index.reads]
  table.insert(index.reads, { at = read, count = count, added = added,
    most_added = math.max(added, before and before.most_added or 0) })
  return index.position
end

--- Raises each element's entry in `last_present` to the last read of a list that shows the element.
---@param index sim.SharedIndex
---@param last_present integer[]
local function update_present(index, last_present)
  local done = 0 -- later reads have shown the values up to this position
  for i = #index.reads, 1, -1 do
    local read = index.reads[i]
    for position = done + 1, read.count do
      local place = index.places[position]
      last_present[place] = math.max(last_present[place], read.at)
    end
    done = math.max(done, read.count)
  end
end

--- Raises each element's entry in `last_absent` to the last read of a list that misses the element.
--- We go back from the last read, so the first read that misses an element settles it, and a lost
--- element is not visited again for each read.
---@param index sim.SharedIndex
---@param last_absent table<integer, integer>
local function update_absent(index, last_absent)
  local reads, position = index.reads, index.position
  local open = {} -- the unsettled places that some read so far has not shown
  for place = 1, reads[1] and reads[#reads].most_added or 0 do
    if not position[place] then
      table.insert(open, place)
    end
  end
  local shortest = #index.places
  for i = #reads, 1, -1 do
    local read, still_open = reads[i], {}
    table.move(index.places, read.count + 1, shortest, #open + 1, open)
    shortest = math.min(shortest, read.count)
    for _, place in ipairs(open) do
      if place <= read.added and (position[place] or math.maxinteger) > read.count then
        last_absent[place] = math.max(last_absent[place] or 0, read.at)
      elseif place <= read.most_added then
        table.insert(still_open, place)
      end
    end
    open = still_open
  end
end

--- Raises each element's entries to the last noted reads that show and miss the element.
---@param last_present integer[] maps a place to the number of a read in the history
---@param last_absent table<integer, integer> does the same
function SharedReads:update(last_present, last_absent)
  for _, index in pairs(self.indexes) do -- a maximum does not depend on the order
    update_present(index, last_present)
    update_absent(index, last_absent)
  end
end

return shared_reads
