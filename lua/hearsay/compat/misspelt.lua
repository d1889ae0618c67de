--- Handles `neighbors` where it is meant as `neighbours`, but is another field: in a user's own
--- policy, or after a script has stored an empty table there.

local dispatch = require "hearsay.dispatch"
local graph = require "hearsay.gossip.graph"
local node = require "hearsay"
local spelling = require "hearsay.internal.spelling"

local getinfo = package.loaded.debug.getinfo -- a script may have a global `debug` of its own

local MAX_CLASSES = 5 -- that an object inherits from

local UNUSED = "hearsay: warning the script sets `neighbors` to a list of nodes, but Hearsay keeps "
  .. "the neighbours in another field; if you mean those, write `neighbours`"

local misspelt = {}

local has_warned = false

-- Whether a function in the object, or in one of its classes, has a name in its code.
---@param object any
---@param name string
---@return boolean
local function mentions(object, name)
  -- A dumped string follows its size, so a longer text with that word does not match.
  local dumped = string.char(0x80 | (#name + 1)) .. name
  for _ = 0, MAX_CLASSES do
    if type(object) ~= "table" then
      break
    end
    for key, value in next, object do
      local is_lua, code = pcall(string.dump, value, true)
      if is_lua and key ~= "take_topology" and code:find(dumped, 1, true) then -- that one is ours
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

-- Reads a field, also an inherited one. A strict object may raise for one that it lacks.
---@param object table
---@param name string
---@return any
local function read(object, name)
  local ok, value = pcall(function() return object[name] end)
  if ok then
    return value
  end
end

-- Searches the script and the policy's file.
---@param policy table
---@return boolean has_american whether one of them has `neighbors`
---@return boolean has_both whether one of them has both spellings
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

--- Makes a function that copies the neighbours to the spelling that a spread lacks, and keeps that
--- copy up to date. A policy whose code has both spellings means two things, and gets no copy.
--- `neighbors` is set only if the searched code has it, since another module may own that field.
---@param spread table
---@param policy table a user's own
---@return function
local function filler(spread, policy)
  local has_american = uses(spread, policy, "neighbors")
  local has_british = uses(spread, policy, "neighbours")
  local is_wanted, may_own = true, false
  if not has_american then -- the methods may call local functions that have it
    is_wanted, may_own = search_files(policy)
  end
  if has_american and has_british or may_own and not has_british then
    return function() end
  end
  local copies = {} -- by field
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

--- Warns if the script has set `neighbors` to nodes, and the policy does not read that.
---@param spread table
---@param policy? table a user's own
local function check(spread, policy)
  local own = rawget(spread, "neighbors")
  if not has_warned and spelling.is_list_of_nodes(own)
    and not is_same(own, read(spread, "neighbours")) and not uses(spread, policy, "neighbors") then
    has_warned = true
    node.log(UNUSED)
  end
end

--- Warns if `neighbors` seems to be meant as `neighbours`, once the code that runs now is done.
---@param object table
---@param policy? table the user's policy that has made it
function misspelt.check_soon(object, policy)
  pcall(node.after, 0, function() -- a hint must not fail, as at the memory limit
    pcall(spelling.fill)
    pcall(check, object, policy)
  end)
end

--- Gives the spread of a user's own policy the spelling that it lacks, whenever the graph changes.
---@param spread table
---@param policy table
function misspelt.follow(spread, policy)
  table.insert(spelling.fills, filler(spread, policy))
  graph.on_change(function() misspelt.check_soon(spread, policy) end)
end

return misspelt
