--- Names the replica that changes a CRDT, and reports the changes of a stored one to the store.
---
--- A restarted node has forgotten the numbers that it issued, but its peers still remember them. So
--- each incarnation of a node, from one start to the next, is a separate replica with its own name.
--- The code calls an incarnation a `life`. hearsay.crdt.names derives the names of the node's
--- objects from that name.

local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local malformed = require "hearsay.malformed"

local getmetatable, math_type, next, type = getmetatable, math.type, next, type

local replica = {
  --- The place in the store of each object that hearsay.durable stores.
  ---@type table<any, hearsay.durable.shelf.Shelf?>
  shelves = setmetatable({}, { __mode = "k" }),
  --- Whether the script has given a counter's `add` the name node.id.
  has_added_as_node = false,
}

local shelves, note_effect = replica.shelves, intake.note_effect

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

---@type table<any, string?>
local owners = setmetatable({}, { __mode = "k" })

--- Notes which function restores an object after a restart. Raises if another one does, since the
--- object would then get its changes twice.
---@param object any
---@param where string
function replica.note_owner(object, where)
  if owners[object] and owners[object] ~= where then
    require("hearsay.internal.misuse").raise("Raft stores its state itself, so do not give that "
      .. "object to durable.keep")
  end
  owners[object] = where
end

--- Call this in each method that changes an object, also in `merge`, before it changes anything. If
--- the object is stored, the node's messages then wait until the change is on disk. Raises error 11
--- if the disk cannot take a client's change.
---@param object table
---@return hearsay.durable.keyed.Form? form if the object is stored key by key; tell it which keys
function replica.note_change(object)
  local shelf = shelves[object]
  if not shelf then
    note_effect()
    return nil
  end
  shelf:note_change()
  note_effect()
  local form = shelf.form --[[@as hearsay.durable.keyed.Form]]
  return form.note_key and form
end

local Merging = { __close = function(self) self.shelf.is_merging_stored = false end }

--- Merges a state that is already on a disk, so that no message waits for it. Returns as `merge`.
---@param object table
---@param state any
---@return boolean?, table?
function replica.merge_stored(object, state)
  local shelf = replica.shelves[object]
  local _ <close> = shelf and setmetatable({ shelf = shelf }, Merging)
  if shelf then
    shelf.is_merging_stored = true
  end
  return object:merge(state)
end

--- Whether the code runs in a node that has had its init. Only then can the library choose names.
---@return boolean
function replica.is_in_node()
  return life ~= nil or node_id() ~= nil
end

--- Whether `name` is this node's id, which all its incarnations share.
---@param name any
---@return boolean
function replica.is_node_id(name)
  return name ~= nil and name == (known_id or node_id())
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
  if may_store or has_warned[where] or not replica.is_node_id(name) then
    return
  end
  has_warned[where] = true
  local place = require("hearsay.internal.misuse").caller()
  package.loaded.hearsay.log("hearsay: warning %s%s: expected %s, got %q",
    place and place .. ": " or "", where, expected, name)
end

-- Whether a value is the options of crdt.map, as in `present:add(node.id, { ttl = 5 })`.
---@param value table
---@return boolean
local function is_options(value)
  return next(value) == "ttl" and next(value, "ttl") == nil
end

--- Reads the arguments `[name,] value` of a method whose value may be a string too.
---
--- After init the library names the replica, so a first argument other than node.id is an error. In
--- `cart:add("milk", { ttl = 5 })` it would be the value that the script meant to keep. Before init
--- and in plain Lua, the name is needed.
---@param where string the method's name, for errors
---@param what string how errors call the value, such as "an element"
---@param object any the method's `self`
---@param count integer the number of the method's arguments, without `self`; they follow
---@param name any
---@param value any
---@return string? name nil if it was left out
---@return any value
function replica.name_and_value(where, what, object, count, name, value)
  if count == 1 and name ~= nil and type(object) == "table" and (life or node_id()) then
    return nil, name
  end
  if value ~= nil and name ~= (known_id or node_id() or name) then
    expect.that(where, false, "only " .. what, value, "After init, the node names its replica")
  elseif type(value) == "table" and is_options(value) then
    expect.that(where, false, "only " .. what, value, "Only hearsay.crdt.map takes a ttl")
  elseif type(name) ~= "string" or value == nil then
    error(("%s: expected a replica's id, a string, and %s. After init, a node may leave out the id")
      :format(where, what), 3)
  end
  return name, value
end

---@type table<string, true?>?
local peers

---@param name string
---@return boolean?
local function is_peer(name)
  if not peers and node_id() then
    peers = {}
    for _, id in ipairs(package.loaded.hearsay.peers) do
      peers[id] = true
    end
  end
  return peers and peers[name]
end

--- Reads the arguments `[name,] delta` of a counter's `add`. A delta that is no integer may come
--- from a client, so it raises error 12, which becomes the reply.
---
--- node.id counts as no name. A restarted node would count from 0 again under it, and its peers
--- would ignore the smaller number. A peer's id is refused, since its add would count twice.
---@param where string the method's name, for errors
---@param object any the method's `self`
---@param name any
---@param delta any
---@return string? name nil if the library must choose it
---@return integer delta
function replica.name_and_delta(where, object, name, delta)
  if type(object) ~= "table" or not getmetatable(object) then
    expect.object(object, "add")
  elseif delta == nil and (life or node_id()) then
    name, delta = nil, name
  elseif name and name == (known_id or node_id()) then
    name, replica.has_added_as_node = nil, true
  elseif type(name) ~= "string" then
    expect.that(where, false, "a replica's id, a string", name,
      "After init, a node passes only the delta")
  elseif is_peer(name) then
    expect.that(where, false, "only a delta", name, "That node counts under a name of its own")
  end
  if math_type(delta) ~= "integer" then
    error(select(2, malformed("add", "a delta, an integer", delta)), 0)
  end
  return name, delta
end

return replica
