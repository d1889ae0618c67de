-- The script's state, as lines of JSON. The options `save` and `load` are a state of one part.

local digest = require "hearsay.digest"
local json = require "hearsay.json"
local long_json = require "hearsay.raft.long_json"
local map = require "hearsay.raft.map"

---@class raft.State
---@field own table has `parts`, `clear` and `add`
---@field is_whole boolean whether it stands for `save` and `load`
---@field is_map boolean whether it is a hearsay.raft.map
local State = {}
State.__index = State

local state = {}

---@param options table of raft.start
---@return raft.State
function state.new(options)
  local own = options.state or {
    parts = function()
      local parts = { (options.save()) }
      return function() return table.remove(parts) end
    end,
    clear = function() end,
    add = function(_, saved) options.load(saved) end,
  }
  return setmetatable({ own = own, is_whole = not options.state,
    is_map = getmetatable(own) == getmetatable(map.new()) }, State)
end

--- Returns an iterator over the parts of the state as it is now. Take the first before any wait,
--- since `save` returns the state and not a copy.
---@return fun(): string?
function State:lines()
  local next_part = self.own:parts()
  return function()
    local part = next_part()
    if part ~= nil then
      return long_json(part)
    end
  end
end

--- All lines at once; nil if they are longer than a limit.
---@param max_bytes number
---@return string[]?
function State:copy(max_bytes)
  local lines, bytes = {}, 0
  for line in self:lines() do
    bytes = bytes + #line
    if bytes > max_bytes then
      return nil
    end
    table.insert(lines, line)
  end
  return lines
end

--- A hash of the whole state. It ignores order, since `save` may list keys as `pairs` gives them.
---@return integer
function State:digest()
  local sum = 0
  for line in self:lines() do
    sum = sum + digest.words(line)
  end
  return sum
end

--- A number that changes with each value that is set in a hearsay.raft.map; else 0.
---@return integer
function State:checksum()
  return self.is_map and self.own.checksum or 0
end

--- Begins to replace the state.
---@param has_parts boolean
function State:clear(has_parts)
  self.own:clear()
  if self.is_whole and not has_parts then
    self.own:add(nil) -- `save` has returned nil, which is no part
  end
end

---@param line string
function State:add(line)
  local part, why = json.decode(line)
  assert(part ~= nil, why)
  self.own:add(part)
end

--- Replaces the state by a copy.
---@param lines string[]
function State:restore(lines)
  self:clear(lines[1] ~= nil)
  for _, line in ipairs(lines) do
    self:add(line)
  end
end

return state
