--- The form of an object with the methods `state` and `merge` in the store. Each piece is its
--- whole state. That suits counters and registers, and is all that we know of a script's own class.
--- The last piece counts, and the one before it stays in case the last is damaged.

local host = require "hearsay.host"
local json = require "hearsay.json"

---@class hearsay.durable.state.Form: hearsay.durable.Form
---@field shelf hearsay.durable.shelf.Shelf
---@field object table
---@field text? string the state that the shelf has had last
---@field next_text? string the present state, if the commit under way has encoded it already
local Form = { kind = "state" }
Form.__index = Form

---@return string
function Form:encode()
  host.next_slice(true)
  return json.encode(self.object:state(), true)
end

--- Merges a stored state into the object. Returns as the object's `merge`.
---@param text string
---@return boolean?, any
function Form:merge(text)
  host.next_slice(true)
  return self.object:merge((json.decode(text, false, true)))
end

function Form:collect()
  if not (self.is_opaque or self.shelf.is_changed) then
    return false
  end
  local text = self.next_text or self:encode()
  local is_new = text ~= self.text
  if is_new then
    self.shelf:start_over()
    self.shelf:add(text)
  end
  self.text, self.next_text, self.shelf.is_changed = text, nil, false
  return is_new
end

---@return boolean
function Form:has_changed()
  return self:encode() ~= self.text
end

function Form:rewrite()
  self.text, self.shelf.is_changed = nil, true
  self:collect()
end

---@param source hearsay.durable.Source
function Form:load(source)
  local last, next_offset = nil, 0
  self.shelf.spare = 0
  for piece, offset in source.pieces do
    last, self.shelf.spare, next_offset = piece, next_offset, (offset or -1) + 1
  end
  local has_early_change = self.shelf.is_changed
  if last then
    local is_changed, err = self:merge(last)
    if is_changed == nil and err then -- the script's own `merge` may return nothing
      error(("%s has the state of another type: %s"):format(source.name, err), 0)
    end
  end
  -- An opaque object may have been changed before the load, so only the stored text is saved.
  self.text = (self.is_opaque or has_early_change) and (last or "") or self:encode()
end

---@param object table
---@param shelf hearsay.durable.shelf.Shelf
---@param is_opaque? boolean true unless the object reports its changes to the shelf
---@return hearsay.durable.state.Form
return function(object, shelf, is_opaque)
  return setmetatable({ shelf = shelf, object = object, is_opaque = is_opaque }, Form)
end
