--- Names the replica that changes a CRDT, and tracks which state of a stored CRDT is on disk.
---
--- A restarted node has forgotten the numbers that it issued, but its peers still remember them. So
--- each incarnation of a node, from one start to the next, is a separate replica with its own name.
--- The code calls an incarnation a `life`.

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

-- Returns this node's id, or nil before init and in plain Lua, where the CRDTs also work.
---@return string?
local function node_id()
  local node = package.loaded.hearsay
  return node and rawget(node, "id")
end

--- Returns the replica name of this incarnation. Call it only after init.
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

--- Returns `name` if the script gave one. Otherwise returns this incarnation's name, or nil before
--- init.
---@param name any
---@return any
function replica.or_life(name)
  if name == nil then
    return life or node_id() and replica.life()
  end
  return name
end

--- Whether `name` is this node's id, which all its incarnations share.
---@param name any
---@return boolean
function replica.is_node_id(name)
  return name ~= nil and name == node_id()
end

--- Works out the replica name and the value for a method call whose second argument is nil. After
--- init, a node may omit the name, so a single argument is the value. Otherwise the first argument
--- is the name, and the value is nil.
---@param object any the method's `self`
---@param count integer the number of arguments, without `self`
---@param first any
---@return any name
---@return any value
function replica.arguments(object, count, first)
  if count == 1 and type(object) == "table" and (life or node_id()) then
    return life or replica.life(), first
  end
  return first, nil
end

--- Warns if a script uses the node's id as its replica name, but has loaded neither hearsay.log nor
--- hearsay.kv, and so cannot restore its count after a restart. The library cannot substitute a
--- safe name, because scripts see the name as a key in the state.
---@param where string the method's name, for the warning
---@param name any
---@param expected string
function replica.check_name(where, name, expected)
  local may_store = package.loaded["hearsay.log"] or package.loaded["hearsay.kv"]
  expect.that(where, may_store or not replica.is_node_id(name), expected, name)
end

--- Raises at the script's line if hearsay.durable has not opened its log, which it does at init.
---@param where string the method's name, for the error message
---@param logs hearsay.log.log?
function replica.check_open(where, logs)
  if not logs then
    error(where .. ": its file is not open. Call hearsay.durable in the script's main part, and "
      .. "before a node.on_init that uses it", 3)
  end
end

return replica
