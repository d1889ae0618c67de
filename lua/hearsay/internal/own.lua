--- Keeps the library's message types, such as "batch" or "link_ack", apart from a script's types.
---
--- If a script handles a type of the same name, the library's type gets the prefix "hearsay.",
--- whichever of the two was registered first. All nodes run the same script, so they agree on the
--- names.
---
---     own.on("flood", { value = "any" }, take)
---     node.send(id, { type = own.types.flood, value = value })

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"

local own = {}

--- Maps the library's name for a message type to the name that is sent.
---@type table<string, string>
own.types = setmetatable({}, {
  __index = function(types, name)
    types[name] = name
    return name
  end,
})

local is_registered = {} ---@type table<string, true?>

--- Like node.on, but for a type that only peers send, so `hearsay new workload` leaves it out. The
--- type keeps its name.
---@param name string
---@param fields table<string, string>
---@param fn fun(msg: table): table?, any
function own.on_peers(name, fields, fn)
  node.on(name, fields, fn)
  dispatch.fields[name] = nil
end

--- Like node.on, but for one of the library's message types.
---@param name string
---@param fields table<string, string>
---@param fn fun(msg: table): table?, any
function own.on(name, fields, fn)
  local function give_way()
    own.types[name] = "hearsay." .. name
    own.on_peers(own.types[name], fields, fn)
  end
  if is_registered[name] then
    error(('node.on: "%s" has a handler already'):format(name), 2)
  elseif dispatch.handlers[name] then
    give_way()
  else
    own.on_peers(name, fields, fn)
    dispatch.give_way[name] = give_way
  end
  is_registered[name] = true
end

return own
