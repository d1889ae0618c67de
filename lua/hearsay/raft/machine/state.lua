-- Converts the script's state to lines of JSON and back, one line for each part of the state. If
-- the script gives `save` and `load` instead of a `state`, they are wrapped as a state of one part.

local digest = require "hearsay.digest"
local host = require "hearsay.host"
local hashes = require "hearsay.raft.machine.hashes"
local json = require "hearsay.json"
local long_json = require "hearsay.internal.long_json"
local map = require "hearsay.dict"
local shortage = require "hearsay.raft.machine.shortage"

-- A dict with fewer bytes than this is always saved as a single part, whatever the order of its
-- keys.
local ONE_PART = 64 << 10
local FLOAT_FORMAT = "%.10g" -- leaves out the digits that rounding errors of a long sum can reach
local MAX_DEPTH = 3 -- how deep `shared_tables` searches in the result of `save`

---@class raft.State
---@field own table The script's state, which has `parts`, `clear` and `add`.
---@field load function The script's function that loads a part. Error reports point to it.
---@field has_one_part boolean The script gave `save` and `load`, and no `state`.
---@field is_map boolean The script's state is a hearsay.dict.
local State = {}
State.__index = State

local state = {}

-- Calls a function of the script. It first resets the watchdog's time limit, because the function
-- may traverse the whole state. Raises if the node ran out of memory, coroutines or timers during
-- the call.
---@param fn function
---@param ... any
---@return any its first result
local function call(fn, ...)
  local before = host.shortages()
  host.next_slice(true)
  local result = fn(...)
  shortage.check(before)
  return result
end

---@param options table the options of raft.start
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

--- Returns an iterator over the encoded parts of the current state. Fetch the first line before
--- yielding, because `save` may return the live state and not a copy.
---@param encode? fun(part: any): string defaults to the encoding that snapshots use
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

--- Returns all lines of the state in a list, or nil if together they exceed `max_bytes`.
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

--- Hashes one line. The sum over all lines is the hash of the state. The hash ignores order, since
--- `save` may list keys in the order of `pairs`. For a script's own `state`, it also ignores how
--- the values are grouped into parts.
---@param line string
---@return integer
function State:hash(line)
  return digest.unordered(line, self.has_one_part and "whole" or self.is_map and "members" or "any")
end

---@param text string
---@return string
local function round(text)
  return FLOAT_FORMAT:format(tonumber(text))
end

--- Rounds the floats in a line, since the last digits of a sum depend on the order of `pairs`.
---@param line string
---@return string
function state.rounded(line)
  host.next_slice(true)
  return line:find(".", 1, true) and line:gsub("%f[^\0:,%[]%-?%d+%.%d+", round) or line
end

--- Hashes one line as `hash` does, but ignores all that may differ between equal states: how the
--- values are grouped into parts and rows, and the last digits of floats. A server acts only on a
--- difference in this hash.
---@param line string
---@return integer
function state.tolerant_hash(line)
  return digest.unordered(state.rounded(line), "any")
end

-- Compares the results of two calls of `save`, and finds the tables that are the same object at the
-- same path in both. Such tables belong to the script's live state, because `save` did not build
-- them anew. Returns two sums of hashes: one over the paths of these tables, and one over their
-- contents. The search follows only string keys, and at most MAX_DEPTH of them.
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

--- Returns an order-sensitive hash of the tables that belong to the live state. Tables that `save`
--- builds are left out, because their order may come from `pairs`.
---@param lines string[] the current state, from `copy`
---@return integer? places identifies which tables were hashed; nil if none were
---@return integer? hash
function State:exact_digest(lines)
  if self.is_map and lines[1] and not lines[2] and #lines[1] < ONE_PART then
    return 0, hashes.exact(lines[1]) or 0
  elseif self.has_one_part then
    local places, hash = shared_tables(call(self.own.parts)(), call(self.own.parts)(), "state", 0)
    return places ~= 0 and places or nil, hash
  end
end

--- Clears the state before the parts of a snapshot or a copy are added.
---@param has_parts boolean whether any parts will follow
function State:clear(has_parts)
  call(self.own.clear, self.own)
  if self.has_one_part and not has_parts then
    call(self.own.add, self.own, nil) -- `save` returned nil, so pass nil to `load`
  end
end

--- Decodes a line, and adds that part to the script's state.
---@param line string
---@param watch? fun(part: any): any is called with the decoded part. Its result is a to-be-closed
---  value, which is closed once the script has loaded the part
function State:add(line, watch)
  local part, why = json.decode(line)
  assert(part ~= nil, why)
  local _ <close> = watch and watch(part)
  call(self.own.add, self.own, part)
end

--- Replaces the state with lines that `copy` returned.
---@param lines string[]
---@param watch? fun(part: any): any is passed on to `add`
function State:restore(lines, watch)
  self:clear(lines[1] ~= nil)
  for _, line in ipairs(lines) do
    self:add(line, watch)
  end
end

return state
