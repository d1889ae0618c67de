--- Chooses the tables in which the simulator looks for misspelt field names (internal.misreads).

local node = require "hearsay.core"

local WATCHED_NODES, WATCHED_MESSAGES, WATCHED_TYPES = 3, 8, 100 -- messages of each type

local watch = {}

--- Whether this node may watch tables. Only the sandbox hides the metatable of a watched table from
--- scripts.
---@type boolean
watch.is_possible = node.is_checked
  and not getmetatable(setmetatable({}, { __hearsay_watch = true }))

--- Another hint may put its check here. The nodes that watch messages call it before each.
---@type function?
watch.before_message = nil

--- Another hint may put a function here, which then calls the handlers of the watched messages.
---@type (fun(handler: function, msg: table): table?, any)?
watch.run_handler = nil

local watchers = {} ---@type table<string, table> metatables, by what their tables are
local watched ---@type table<string, integer>? counts by type; nil if it watches no messages
local watched_types = 0

---@param ... any
---@return nil
local function examine(...)
  return require("hearsay.internal.misreads")(...)
end

--- Returns the metatable that looks at the reads of a table that find nothing. Like all hints it
--- runs in a pcall, since a script may be at its memory limit or have replaced a global.
---@param owner string what the table is, such as "message"
---@return table? metatable nil unless `is_possible`
function watch.metatable(owner)
  if watch.is_possible and not watchers[owner] then
    watchers[owner] = { __hearsay_watch = true, __index = function(t, name)
      pcall(examine, t, name, owner)
    end }
  end
  return watchers[owner]
end

--- Watches a table, unless it has a metatable.
---@param fields table
---@param owner string as for `metatable`
---@return table fields
function watch.fields(fields, owner)
  if watch.is_possible and not getmetatable(fields) then
    setmetatable(fields, watch.metatable(owner))
  end
  return fields
end

--- Begins to watch messages, if this is one of the cluster's first nodes.
---@param place integer the node's place among the ids
function watch.begin_messages(place)
  watched = watch.is_possible and place <= WATCHED_NODES and {} or nil
end

--- Watches the first messages of each type. A few show a misspelt name as well as all do, and the
--- rest stay fast.
---@param body table
---@param msg? table the envelope around the body
---@return boolean is_watched
function watch.message(body, msg)
  if not watched then
    return false
  elseif watch.before_message then
    pcall(watch.before_message)
  end
  local count = watched[body.type] or watched_types < WATCHED_TYPES and 0
  if count and count < WATCHED_MESSAGES then
    watched[body.type], watched_types = count + 1, watched_types + (count == 0 and 1 or 0)
    watch.fields(body, "message")
    if msg then
      watch.fields(msg, "envelope")
    end
    return true
  end
  return false
end

return watch
