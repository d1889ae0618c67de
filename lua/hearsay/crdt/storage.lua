--- Implements the option `durable` of hearsay.crdt.gossip, which keeps a replica on disk.
---
--- A script may give the replica to hearsay.durable itself, before or after it starts the gossip.
--- So we decide only when the main part has ended.

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"
local replicas = require "hearsay.crdt.replica"

local storage = {}

-- The library's types, and last the name that stands for any other.
local OWN = "own"
local TYPES = { "g_counter", "g_set", "lww_register", "map", "or_set", "pn_counter", OWN }

---@param replica table
---@return string # one of TYPES
local function type_of(replica)
  local class = getmetatable(replica)
  if type(class) == "table" and rawget(class, "state") == replica.state
    and rawget(class, "merge") == replica.merge then
    for _, name in ipairs(TYPES) do
      if rawget(class, "__name") == "hearsay." .. name then
        return name
      end
    end
  end
  return OWN
end

-- Each type has a file of its own, so that none overwrites the state of another. A message type can
-- have characters that a file's name cannot, so those are written in hexadecimal.
---@param name string the gossip's option `name`
---@param type_name string
---@return string
local function file_of(name, type_name)
  local escaped = name:gsub("[^%w_]", function(char) return ("-%02x"):format(char:byte()) end)
  return ("crdt.%s.%s.log"):format(escaped, type_name)
end

-- Raises an error if an earlier start has stored the replica in a file that the script no longer
-- opens. The node would otherwise serve an empty state beside the stored one.
---@param name string
local function refuse_ignored(name)
  for _, type_name in ipairs(TYPES) do
    local file = file_of(name, type_name)
    if not replicas.is_in_use[file] and dispatch.has_file(file) then
      error(("this node has stored data in %s, which the script would ignore. If the script now "
        .. "names a new file for that replica, give this one that name. Otherwise restore the "
        .. "replica's type and `durable`, or move the file away"):format(file), 0)
    end
  end
end

-- Lets the function that was last given to node.on_init run before all others.
local function run_last_init_first()
  table.insert(dispatch.on_init, 1, table.remove(dispatch.on_init))
end

-- A state is merged after the script's on_init, where a peer's state could arrive too. So a script
-- that rebuilds its counts there does not add them to the stored ones. A set and a map log their
-- changes, and must be loaded before the first one.
---@param replica table
---@param type_name string
---@param file string
local function store(replica, type_name, file)
  local durable = require "hearsay.durable"
  if type_name == "g_set" then
    durable.set(file, replica.elements)
  else
    durable.replica(file, replica)
  end
  if type_name == "g_set" or type_name == "map" then
    run_last_init_first()
  end
end

--- Arranges to store a replica, unless the script does that. Call it in the script's main part, if
--- the node has a disk or the script has asked for `durable`. A class of the script is stored only
--- on request: its state may not be valid after a pause, and each message would have to encode it.
---@param replica table
---@param name string the gossip's option `name`
---@param asked boolean? the gossip's option `durable`
function storage.attach(replica, name, asked)
  table.insert(dispatch.after_main_part, function()
    local type_name = type_of(replica)
    local is_stored = replicas.is_stored[replica]
      or type_name == "g_set" and replicas.is_stored[replica.elements]
    if not is_stored and (asked or asked == nil and type_name ~= OWN) then
      store(replica, type_name, file_of(name, type_name))
    end
    node.on_init(function() refuse_ignored(name) end)
    run_last_init_first()
  end)
end

return storage
