--- Lists the objects that the library shares or stores for a script, so that the simulator can
--- compare them between the nodes. Only a simulated node loads this module.

local host = require "hearsay.host"

---@class hearsay.internal.replicas.Entry
---@field object any
---@field name string the name under which it is stored, or else shared
---@field window number? set if the library shares it: the seconds between a node's messages
---@field spread table? the result of gossip.start, if the object is its set of values

local replicas = {
  ---@type hearsay.internal.replicas.Entry[]
  all = {},
}

---@param object any
---@param name string
---@return hearsay.internal.replicas.Entry
local function entry_of(object, name)
  for _, entry in ipairs(replicas.all) do
    if rawequal(entry.object, object) then
      return entry
    end
  end
  table.insert(replicas.all, { object = object, name = name })
  return replicas.all[#replicas.all]
end

--- Records that the library makes an object equal on all nodes.
---@param object any
---@param name string
---@param window number
---@param spread table?
function replicas.note_shared(object, name, window, spread)
  local entry = entry_of(object, name)
  entry.window, entry.spread = window, spread
  host.declare("shared replica")
end

--- Records that the library stores an object.
---@param object any
---@param name string
function replicas.note_stored(object, name)
  entry_of(object, name).name = name
end

return replicas
