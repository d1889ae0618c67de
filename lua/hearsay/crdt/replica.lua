--- Names the replica that changes a CRDT.
---
--- A restarted node has forgotten the numbers that it issued, but its peers still remember them. So
--- each incarnation of a node, from one start to the next, is a separate replica with its own name.
--- The code calls an incarnation a `life`. hearsay.crdt.names derives the names of the node's
--- objects from that name.

local replica = {}

local NAME_BITS = 48

---@type string?
local life

---@type string?
local known_id

--- The methods that `check_name` has warned about.
---@type table<string, true?>
local has_warned = {}

-- Returns this node's id, or nil before init and in plain Lua, where the CRDTs also work.
---@return string?
local function node_id()
  if not known_id then
    local node = package.loaded.hearsay
    known_id = node and rawget(node, "id")
  end
  return known_id
end

--- Returns the replica name of this incarnation. Call it only after init.
---@return string
function replica.life()
  if not life then
    local node = package.loaded.hearsay
    -- Mix in the clock, because with `--seed` a restarted node draws the same random numbers again.
    local bits = node.random(1 << NAME_BITS) ~ math.floor(node.now() * 1e6)
    life = ("%s@%x"):format(node.id, bits & (1 << NAME_BITS) - 1)
  end
  return life
end

--- Whether the code runs in a node that has had its init. Only then can the library choose names.
---@return boolean
function replica.is_in_node()
  return life ~= nil or node_id() ~= nil
end

--- Warns if a script uses node.id as a clock's replica name without storing the clock. The script
--- would count from 0 again after a restart, and reuse numbers that its peers have already seen. We
--- assume that a script stores its state if it has loaded hearsay.log or hearsay.kv. The library
--- cannot substitute a safe name, because scripts see the name as a key in the state. Since
--- we only guess how the script stores its state, this is no error.
---@param where string the method's name, for the warning
---@param name any
---@param expected string
function replica.check_name(where, name, expected)
  local may_store = package.loaded["hearsay.log"] or package.loaded["hearsay.kv"]
  if may_store or has_warned[where] or name == nil or name ~= node_id() then
    return
  end
  has_warned[where] = true
  local place = require("hearsay.internal.misuse").caller()
  package.loaded.hearsay.log("hearsay: warning %s%s: expected %s, got %q",
    place and place .. ": " or "", where, expected, name)
end

return replica
