-- Decides whether two scripts compute the same state from the same entries. When in doubt, they do
-- not. A fingerprint is one or two hashes, and two fingerprints are "alike" if they share one.
--
-- The first hash covers `version`, and all that `apply`, `save`, `load` and `state` reach when the
-- main part has ended (fingerprint/reach.lua). It includes the functions of on_init that share a
-- variable or a table with those, since they may set up what `apply` reads. If something cannot be
-- hashed, or a variable is still nil and none of these functions sets it, it also includes the
-- whole script.
--
-- The second hash covers the whole script, with its modules and parameters. So a script is alike to
-- itself even if `apply` reaches a value that differs at each start, such as the time of that
-- start. A script that can read files or the environment gets no second hash.
--
-- Neither hash covers what a script reads after its main part, from a file or from a service.

local code = require "hearsay.raft.fingerprint.code"
local digest = require "hearsay.digest"
local parameters = require "hearsay.internal.parameters"
local reach = require "hearsay.raft.fingerprint.reach"
local script_hash = require "hearsay.internal.script_hash"
local sorted = require "hearsay.sorted"
local startup = require "hearsay.internal.startup"
local text_parts = require "hearsay.internal.text_parts"

local DIGITS = 16 -- of one hash
local MAX_NAME = 200 -- bytes
local INPUTS = { io = true, getenv = true, dofile = true, loadfile = true }

--- Identifies an `apply`. The log stores this record.
---@class raft.Rules
---@field fingerprint string
---@field script string Names the script for the operator.

local fingerprint = {}

---@param a string
---@param b string
---@return boolean
function fingerprint.are_alike(a, b)
  return a:sub(1, DIGITS) == b:sub(1, DIGITS)
    or #a > DIGITS and a:sub(DIGITS + 1) == b:sub(DIGITS + 1)
end

-- Returns the file in which `require` finds a module.
---@param name string
---@return string?
local function path_of(name)
  for _, search in ipairs(package.searchers) do
    local _, loader, path = pcall(search, name)
    if type(loader) == "function" then
      return path
    end
  end
end

-- Hashes the whole script.
---@param sources raft.Code
---@return integer hash
---@return boolean is_complete whether that decides what the main part does, apart from chance
local function hash_script(sources)
  local is_complete = true
  local function read(path)
    local file = sources:file("@" .. path)
    is_complete = is_complete and file ~= false
    for _, token in ipairs(file and file.tokens or {}) do
      is_complete = is_complete and not INPUTS[token]
    end
    return file and table.concat(file.tokens, " ") or nil
  end
  local hash = script_hash.of(read(arg[0]) or script_hash.running(), arg, function(name)
    local path = not reach.is_library_module(name) and path_of(name)
    return path and read(path) or nil
  end, sorted.keys(package.loaded))
  return hash, is_complete
end

-- Adds the functions of on_init that may change what a reach covers, directly or through others.
---@param found raft.Reach
local function add_setup(found)
  for _, fn in ipairs(startup.on_init) do
    if not (reach.is_library_function(fn) or found.serials[fn]) then
      local its = reach.new(found.code, found.group)
      its:add(fn)
      if found:overlaps(its) then
        found:add(fn)
        return add_setup(found)
      end
    end
  end
end

-- Names the script by its file, its parameters, and the hash that `hearsay live status` shows. It
-- leaves out the parameters' texts, since one may be a secret.
---@return string
local function describe()
  local words = { arg[0]:match("[^/]*$") }
  for _, argument in ipairs(parameters.without_hosts(arg)) do
    local name, value = argument:match("^([%w_]+=)(.*)$")
    local is_plain = tonumber(value) or value == "true" or value == "false"
    table.insert(words, is_plain and argument or (name or "") .. "..")
  end
  local name = table.concat(words, " "):gsub("[\x80-\xff]", "?")
  return ("%s (script %s)"):format(text_parts.at(name, 0, MAX_NAME), script_hash.running():sub(-8))
end

--- Returns the rules of the running script. Call it between the main part and on_init.
---@param group raft.Server
---@return raft.Rules
function fingerprint.take(group)
  local options, sources = group.options, code.new()
  local found = reach.new(sources, group)
  for _, name in ipairs({ "apply", "save", "load", "state" }) do
    found:add(options[name])
  end
  add_setup(found)
  for name in pairs(found.unset) do
    found.is_in_doubt = found.is_in_doubt or not found.assigned[name]
  end
  local whole, is_complete = hash_script(sources)
  local first = digest.bytes(("%d %d %d"):format(found.hash, options.version or 0,
    found.is_in_doubt and whole or 0))
  return { fingerprint = (is_complete and "%016x%016x" or "%016x"):format(first, whole),
    script = describe() }
end

return fingerprint
