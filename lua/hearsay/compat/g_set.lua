--- The methods that hearsay.crdt.g_set had in release 94863cd. Each calls the method of the same
--- name on the underlying hearsay.seen set.
-- @module hearsay.compat.g_set

local old = {}

---@param set table
---@return integer # the number of elements
function old.version(set)
  return set.elements:version()
end

---@param set table
---@param version integer
---@return any # the elements added after that version, ready for a message's body
function old.since(set, version)
  return (set.elements:since(version))
end

return old
