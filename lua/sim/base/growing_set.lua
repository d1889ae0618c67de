--- Follows a set of integers that only grows, through reads that list it in any order. A node that
--- keeps its set in a hash table answers like that. Such reads can share one list, which has the
--- values in the order in which the reads first showed them.

---@class sim.GrowingSet
---@field values integer[] the shared list, to which values are only ever appended
---@field private position table<integer, integer> maps a value to its position in `values`
---@field private last_read integer[] for each position, the last read that has shown its value
---@field private reads integer the number of reads so far
local GrowingSet = {}
GrowingSet.__index = GrowingSet

local growing_set = {}

---@return sim.GrowingSet
function growing_set.new()
  return setmetatable({ values = {}, position = {}, last_read = {}, reads = 0 }, GrowingSet)
end

--- Whether a read shows the set as it is now or as it once was, with each value once. In that case
--- the read has the same values as the start of `values`, after its new values were appended.
---@param result any[]
---@return boolean # false if the read lacks a value, repeats a value, or has one that is no integer
function GrowingSet:take(result)
  self.reads = self.reads + 1
  local position, last_read, read, count = self.position, self.last_read, self.reads, #result
  local new, is_new, sum = {}, {}, 0
  for i = 1, count do
    local v = result[i]
    local at = position[v]
    if at and at <= count and last_read[at] ~= read then
      last_read[at] = read
      sum = sum + v -- 1.0 finds the position of 1, but makes the sum a float
    elseif not at and math.type(v) == "integer" and not is_new[v] then
      new[#new + 1], is_new[v] = v, true
    else
      return false
    end
  end
  if math.type(sum) ~= "integer" or new[1] and #self.values + #new ~= count then
    return false
  end
  for _, v in ipairs(new) do
    table.insert(self.values, v)
    position[v], last_read[#self.values] = #self.values, read
  end
  return true
end

return growing_set
