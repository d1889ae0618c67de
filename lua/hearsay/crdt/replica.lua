--- Names the replica that changes a CRDT, and knows which state of a stored one is on disk.
---
--- A restarted node has forgotten the numbers that it gave out, while its peers remember them. So
--- each life of a node, from a start to its end, is a replica with a name of its own.

local expect = require "hearsay.internal.expect"

local replica = {
  --- For each object that hearsay.durable stores, a function that returns the text of its last
  --- synced state.
  ---@type table<table, fun(): string>
  synced_text = setmetatable({}, { __mode = "k" }),
}

local NAME_BITS = 48

---@type string?
local life

-- The types also work in plain Lua, where there is no node.
---@return string?
local function node_id()
  local node = package.loaded.hearsay
  return node and rawget(node, "id")
end

--- The name of this life of the node. Call it only after init.
---@return string
function replica.life()
  if not life then
    local node = package.loaded.hearsay
    -- The clock is mixed in, since `--seed` repeats the random numbers.
    local bits = node.random(1 << NAME_BITS) ~ math.floor(node.now() * 1e6)
    life = ("%s@%x"):format(node.id, bits & (1 << NAME_BITS) - 1)
  end
  return life
end

--- The name that a script has given, or else that of this life. Nil before init.
---@param name any
---@return any
function replica.or_life(name)
  if name == nil then
    return life or node_id() and replica.life()
  end
  return name
end

--- Whether a name is the id of this node, which its earlier lives had too.
---@param name any
---@return boolean
function replica.is_node_id(name)
  return name ~= nil and name == node_id()
end

--- Splits the arguments of a change whose second one is nil. After init, a node may leave out the
--- replica's name.
---@param object any on which it was called
---@param count integer of the arguments
---@param first any
---@return any name
---@return any value
function replica.arguments(object, count, first)
  if count == 1 and type(object) == "table" and (life or node_id()) then
    return life or replica.life(), first
  end
  return first, nil
end

--- Warns if a script counts under the node's id, and has no means to restore its count after a
--- restart. The name is a key of states that scripts read, so the library cannot replace it.
---@param where string the method
---@param name any
---@param expected string
function replica.check_name(where, name, expected)
  local may_store = package.loaded["hearsay.log"] or package.loaded["hearsay.kv"]
  expect.that(where, may_store or not replica.is_node_id(name), expected, name)
end

--- Raises at the script's line if hearsay.durable has not opened its log, which it does at init.
---@param where string the method
---@param logs hearsay.log.log?
function replica.check_open(where, logs)
  if not logs then
    error(where .. ": its file is not open. Call hearsay.durable in the script's main part, and "
      .. "before a node.on_init that uses it", 3)
  end
end

return replica
