--- Implements the option `durable` of hearsay.crdt.gossip, which keeps a replica on disk.
---
--- A script may give the replica to hearsay.durable itself, before or after it starts the gossip.
--- So we decide only when the main part has ended.

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"
local replicas = require "hearsay.crdt.replica"

local storage = {}

--- How a replica is stored. A set and a map write their changes, and any other its whole state.
---@alias hearsay.crdt.storage.Form "set"|"map"|"whole"

---@type hearsay.crdt.storage.Form[]
local FORMS = { "set", "map", "whole" }

-- Each form has a file of its own, since its log cannot be read as that of another form. A message
-- type can have characters that a file's name cannot, so those are written in hexadecimal.
---@param name string the gossip's option `name`
---@param form hearsay.crdt.storage.Form
---@return string
local function file_of(name, form)
  local escaped = name:gsub("[^%w_]", function(char) return ("-%02x"):format(char:byte()) end)
  return ("crdt.%s.%s.log"):format(escaped, form)
end

-- Raises an error if an earlier start has stored the replica in a file that the script no longer
-- opens. The node would otherwise serve an empty state beside the stored one.
---@param name string
local function refuse_ignored(name)
  for _, form in ipairs(FORMS) do
    local file = file_of(name, form)
    if not replicas.is_in_use[file] and dispatch.has_file(file) then
      error(("this node has stored data in %s, which the script would ignore. Keep `durable` on "
        .. "and the replica's type unchanged, give that file to hearsay.durable, or move it away")
        :format(file), 0)
    end
  end
end

--- Arranges to store a replica, unless the script does that. Call it in the script's main part.
---@param replica table
---@param form hearsay.crdt.storage.Form
---@param options { name: string, durable: boolean } the options of gossip.start
function storage.attach(replica, form, options)
  table.insert(dispatch.after_main_part, function()
    node.on_init(function() refuse_ignored(options.name) end)
    local data = form == "set" and replica.elements or replica
    if options.durable and not (replicas.is_stored[replica] or replicas.is_stored[data]) then
      local durable = require "hearsay.durable"
      local store = form == "set" and durable.set or durable.replica
      store(file_of(options.name, form), data)
    end
  end)
end

return storage
