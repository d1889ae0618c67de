--- Handles scripts that write `neighbors` for `neighbours`. hearsay.internal.spelling normally
--- makes the two fields aliases. This module covers the two cases where that is impossible: a
--- gossip policy that the user wrote, and a script that has stored an empty table in `neighbors`.

local dispatch = require "hearsay.dispatch"
local graph = require "hearsay.gossip.graph"
local node = require "hearsay"
local spelling = require "hearsay.internal.spelling"

local getinfo = package.loaded.debug.getinfo -- a script may have a global `debug` of its own

local MAX_CLASSES = 5 -- how far up an object's inheritance chain to search

local UNUSED = "hearsay: warning the script sets `neighbors` to a list of nodes, but Hearsay keeps "
  .. "the neighbours in another field; if you mean those, write `neighbours`"

local misspelt = {}

local has_warned = false

-- Whether the bytecode of a function in the object, or in one of its classes, contains `name`.
---@param object any
---@param name string
---@return boolean
local function mentions(object, name)
  -- Bytecode stores each string after its length. We search for the length and the name together,
  -- so that a longer string that contains the name does not match.
  local dumped = string.char(0x80 | (#name + 1)) .. name
  for _ = 0, MAX_CLASSES do
    if type(object) ~= "table" then
      break
    end
    for key, value in next, object do
      local is_lua, code = pcall(string.dump, value, true)
      -- Skip take_topology, because the library adds that method; it is not the user's code.
      if is_lua and key ~= "take_topology" and code:find(dumped, 1, true) then
        return true
      end
    end
    local class = getmetatable(object)
    object = type(class) == "table" and rawget(class, "__index")
  end
  return false
end

---@param list string[]
---@param other any
---@return boolean
local function is_same(list, other)
  if type(other) ~= "table" or rawlen(other) ~= rawlen(list) then
    return false
  end
  for i, id in next, list do
    if rawget(other, i) ~= id then
      return false
    end
  end
  return true
end

---@param spread table
---@param policy? table
---@param name string
---@return boolean
local function uses(spread, policy, name)
  return policy ~= nil and (mentions(policy, name) or mentions(spread, name))
end

-- Reads a field, which may be inherited. Returns nil if the object raises an error for missing
-- fields.
---@param object table
---@param name string
---@return any
local function read(object, name)
  local ok, value = pcall(function() return object[name] end)
  if ok then
    return value
  end
end

-- Searches the code of the script and of the policy's file for the two spellings.
---@param policy table
---@return boolean has_american whether either file uses `neighbors`
---@return boolean has_both whether one file uses both spellings
local function search_files(policy)
  local start, has_american = read(policy, "start"), false
  local source = type(start) == "function" and getinfo(start, "S").source or ""
  for _, path in ipairs({ arg and arg[0] or false, source:match("^@(.*)") }) do
    local file = { pcall(dispatch.load_file, path) }
    if mentions(file, "neighbors") then
      has_american = true
      if mentions(file, "neighbours") then
        return true, true
      end
    end
  end
  return has_american, false
end

--- Returns a function that keeps the fields `neighbours` and `neighbors` of a gossip object equal,
--- by copying the field that was set to the other field. If the policy's methods use both
--- spellings, they mean different things, so nothing is copied. Other code may use a field
--- `neighbors` for something else. So that field is written only if the script or the policy
--- mentions `neighbors`, and does not mention `neighbours` beside it.
---@param spread table
---@param policy table a policy that the user wrote
---@return function
local function filler(spread, policy)
  local has_american = uses(spread, policy, "neighbors")
  local has_british = uses(spread, policy, "neighbours")
  local is_wanted, may_own = true, false
  if not has_american then -- the policy's methods may call local functions that use `neighbors`
    is_wanted, may_own = search_files(policy)
  end
  if has_american and has_british or may_own and not has_british then
    return function() end
  end
  local copies = {} -- the list that we last copied into each field
  return function()
    local british, american = read(spread, "neighbours"), read(spread, "neighbors")
    if american == copies.neighbors and is_wanted and not may_own then
      copies.neighbors = british
      rawset(spread, "neighbors", british)
    elseif british == copies.neighbours and spelling.is_list_of_nodes(american) then
      copies.neighbours = american
      rawset(spread, "neighbours", american)
    end
  end
end

--- Warns if the script has set `neighbors` to a list of nodes that the policy does not read.
---@param spread table
---@param policy? table a policy that the user wrote
local function check(spread, policy)
  local own = rawget(spread, "neighbors")
  if not has_warned and spelling.is_list_of_nodes(own)
    and not is_same(own, read(spread, "neighbours")) and not uses(spread, policy, "neighbors") then
    has_warned = true
    node.log(UNUSED)
  end
end

--- Schedules a check for when the current task has finished or waits. The check warns if the script
--- seems to have written `neighbors` where it meant `neighbours`.
---@param object table
---@param policy? table the user's policy that created the object
function misspelt.check_soon(object, policy)
  -- A failed warning must not raise an error, even at the memory limit.
  pcall(node.after, 0, function()
    pcall(spelling.fill)
    pcall(check, object, policy)
  end)
end

--- Keeps `neighbours` and `neighbors` equal whenever the graph changes. `spread` is the object that
--- the `start` function of a user-written policy returned.
---@param spread table
---@param policy table
function misspelt.follow(spread, policy)
  table.insert(spelling.fills, filler(spread, policy))
  graph.on_change(function() misspelt.check_soon(spread, policy) end)
end

return misspelt
