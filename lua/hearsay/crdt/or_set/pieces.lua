--- Reads the pieces that an or_set has in the store of hearsay.durable.
---
--- A change is [the element's text, its dots], [the element's text] for a removal, or [false, the
--- version vector]. A piece may also be a whole state, which is an object.
---
--- If a piece is missing, the vector of a later one covers its adds. The peers would take those for
--- removed, so the pieces after a gap must not be used.

local json = require "hearsay.json"

local host = package.loaded["hearsay.host"] -- nil in `hearsay data`, which has no node

---@param into hearsay.crdt.or_set.ORSet
---@param changes any[]
local function apply_dots(into, changes)
  for _, change in ipairs(changes) do
    if change[1] then
      into.entries[change[1]] = change[2]
    else
      into.seen:merge(change[2])
    end
  end
end

--- Returns a new set with the contents of the stored pieces.
---@param new fun(): hearsay.crdt.or_set.ORSet
---@param lists fun(): any
---@param name string where the set is stored
---@return hearsay.crdt.or_set.ORSet
return function(new, lists, name)
  local stored = new()
  for changes in lists do
    if changes == json.null then
      stored = new()
    elseif json.is_array(changes) and json.is_array(changes[1]) and changes[1][1] == false then
      apply_dots(stored, changes)
    else
      if host then
        host.next_slice(true)
      end
      local is_changed, err = stored:merge(changes)
      if is_changed == nil then
        error(("%s has the state of another type: %s"):format(name, err), 0)
      end
    end
  end
  return stored
end
