-- The script's state, as lines of JSON. The options `save` and `load` are a state of one part.

local digest = require "hearsay.digest"
local dispatch = require "hearsay.dispatch"
local hashes = require "hearsay.raft.hashes"
local json = require "hearsay.json"
local long_json = require "hearsay.internal.long_json"
local map = require "hearsay.raft.map"
local shortage = require "hearsay.raft.shortage"

local ONE_PART = 64 << 10 -- bytes; a map of this size has one part, whatever the order of its keys
local MAX_DEPTH = 3 -- of the tables that `save` makes around those of the state

---@class raft.State
---@field own table The script's state, which has `parts`, `clear` and `add`.
---@field load function The script's function that takes a part.
---@field has_one_part boolean The script gave `save` and `load`, and no `state`.
---@field is_map boolean The script's state is a hearsay.raft.map.
local State = {}
State.__index = State

local state = {}

-- Calls a function of the script that may go through the whole state. Raises after a shortage.
---@param fn function
---@param ... any
---@return any its first result
local function call(fn, ...)
  local before = dispatch.shortages()
  dispatch.next_slice(true)
  local result = fn(...)
  shortage.check(before)
  return result
end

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
  return setmetatable({ own = own, load = options.load or own.add,
    has_one_part = not options.state, is_map = getmetatable(own) == getmetatable(map.new()),
  }, State)
end

--- Returns an iterator over the parts of the state as it is now. Take the first before any wait,
--- since `save` returns the state and not a copy.
---@param encode? fun(part: any): string by default, as for a snapshot
---@return fun(): string?
function State:lines(encode)
  local next_part = call(self.own.parts, self.own)
  return function()
    local part = call(next_part)
    if part ~= nil then
      return (encode or long_json)(part)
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

--- A hash of one line, to be added to those of the others. It ignores order, since `save` may list
--- keys as `pairs` gives them. A script's own `state` may also split its parts anywhere.
---@param line string
---@return integer
function State:hash(line)
  return digest.unordered(line, self.has_one_part and "whole" or self.is_map and "members" or "any")
end

-- Finds the tables that two results of `save` share. Returns the sum of the hashes of their paths,
-- and one of their contents.
---@param a any
---@param b any
---@param path string
---@param depth integer
---@return integer places
---@return integer contents
local function shared_tables(a, b, path, depth)
  if type(a) ~= "table" or type(b) ~= "table" or depth > MAX_DEPTH then
    return 0, 0
  elseif rawequal(a, b) then
    return digest.bytes(path), hashes.pair(digest.bytes(path), hashes.exact(long_json(a)) or 0)
  end
  local places, contents = 0, 0
  for key, value in next, a do
    if type(key) == "string" then
      local place, content = shared_tables(value, rawget(b, key), path .. "." .. key, depth + 1)
      places, contents = places + place, contents + content
    end
  end
  return places, contents
end

--- A hash in which order counts, of those tables that are the state itself. A table that is made
--- for saving may have any order, and is left out.
---@param lines string[] a copy of the state as it is now
---@return integer? places names the tables; nil if there are none
---@return integer? hash
function State:exact_digest(lines)
  if self.is_map and lines[1] and not lines[2] and #lines[1] < ONE_PART then
    return 0, hashes.exact(lines[1]) or 0
  elseif self.has_one_part then
    local places, hash = shared_tables(call(self.own.parts)(), call(self.own.parts)(), "state", 0)
    return places ~= 0 and places or nil, hash
  end
end

--- Begins to replace the state.
---@param has_parts boolean
function State:clear(has_parts)
  call(self.own.clear, self.own)
  if self.has_one_part and not has_parts then
    call(self.own.add, self.own, nil) -- `save` has returned nil, which is no part
  end
end

---@param line string
---@param watch? fun(part: any): any its result is closed once the script has taken the part
function State:add(line, watch)
  local part, why = json.decode(line)
  assert(part ~= nil, why)
  local _ <close> = watch and watch(part)
  call(self.own.add, self.own, part)
end

--- Replaces the state by a copy.
---@param lines string[]
---@param watch? fun(part: any): any as for `add`
function State:restore(lines, watch)
  self:clear(lines[1] ~= nil)
  for _, line in ipairs(lines) do
    self:add(line, watch)
  end
end

return state
