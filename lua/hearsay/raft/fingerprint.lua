-- Decides whether two scripts compute the same state from the same entries. When in doubt, they do
-- not. A fingerprint is one or two hashes, and two fingerprints are "alike" if they share one.
--
-- The first hash covers `version`, and all that `apply`, `save`, `load` and `state` reach when the
-- main part has ended (fingerprint/reach.lua). It includes the calls that the main part has left
-- to on_init, node.spawn or node.after, if they may change any of that (fingerprint/effects.lua).
-- If this code calls os.getenv, the variables that it names count too. If something cannot be
-- hashed, or a variable is still nil and none of these functions sets it, the first hash also
-- includes the second.
--
-- The second hash covers the whole script: its modules and parameters, and the files and variables
-- that it has read. So a script is alike to itself even if `apply` reaches a value that differs at
-- each start, such as the time of that start. If the script has read a pipe, or its source is not
-- known, this hash proves nothing, and the fingerprint has only the first.
--
-- Neither hash covers what a script reads after its main part from a file or from a service.

local code = require "hearsay.raft.fingerprint.code"
local digest = require "hearsay.digest"
local effects = require "hearsay.raft.fingerprint.effects"
local inputs = require "hearsay.raft.fingerprint.inputs"
local lists = require "hearsay.internal.lists"
local parameters = require "hearsay.internal.parameters"
local reach = require "hearsay.raft.fingerprint.reach"
local script_hash = require "hearsay.internal.script_hash"
local sorted = require "hearsay.sorted"
local startup = require "hearsay.internal.startup"
local text_parts = require "hearsay.internal.text_parts"

local DIGITS = 16 -- of one hash
local MAX_NAME = 200 -- bytes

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
---@return boolean is_complete whether all its sources could be read
local function hash_script(sources)
  local is_complete = true
  local function read(path)
    local file = sources:file("@" .. path)
    is_complete = is_complete and file ~= false
    return file and table.concat(file.tokens, " ") or nil
  end
  local hash = script_hash.of(read(arg[0]) or script_hash.running(), arg, function(name)
    local path = not reach.is_library_module(name) and path_of(name)
    return path and read(path) or nil
  end, sorted.keys(package.loaded))
  return hash, is_complete
end

-- Returns the script's calls that are due once the node has its id.
---@param main_part hearsay.internal.MainPart
---@return any[][] calls each is a function and its arguments
local function deferred_calls(main_part)
  local calls = lists.map(startup.on_init, function(fn) return { fn } end)
  lists.append(calls, main_part.calls or {})
  return lists.filter(calls, function(call) return not reach.is_library_function(call[1]) end)
end

-- Adds the calls that may change what a reach covers, directly or through other calls.
---@param found raft.Reach
---@param calls any[][] it loses those calls
local function add_setup(found, calls)
  for place, call in ipairs(calls) do
    if effects.may_change(call, found) then
      found:add(table.remove(calls, place))
      add_setup(found, calls)
      return
    end
  end
end

-- Hashes what the main part has read, apart from the script's own source.
---@param read raft.Inputs
---@param main_part hearsay.internal.MainPart
---@param sources raft.Code those that hash_script has read
local function add_inputs(read, main_part, sources)
  read:add_variables(main_part.variables or {})
  for _, path in ipairs(sorted.keys(main_part.files or {})) do
    if not sources.files["@" .. path] then
      read:add_file(path)
    end
  end
end

---@param words string[]
---@return string
local function short_text(words)
  return text_parts.at((table.concat(words, " "):gsub("[\x80-\xff]", "?")), 0, MAX_NAME)
end

-- Names the script by its file, its parameters, the hash that `hearsay live status` shows, and what
-- it has read. It leaves out the parameters' texts, since one may be a secret.
---@param read raft.Inputs
---@return string
local function describe(read)
  local words = { arg[0]:match("[^/]*$") }
  for _, argument in ipairs(parameters.without_hosts(arg)) do
    local name, value = argument:match("^([%w_]+=)(.*)$")
    local is_plain = tonumber(value) or value == "true" or value == "false"
    table.insert(words, is_plain and argument or (name or "") .. "..")
  end
  local settings = read.names[1]
    and (", with settings %04x from %s"):format(read.hash & 0xffff, short_text(read.names))
  return ("%s (script %s%s)"):format(short_text(words), script_hash.running():sub(-8),
    settings or "")
end

--- Returns the rules of the running script. Call it between the main part and on_init.
---@param group raft.Server
---@param main_part hearsay.internal.MainPart
---@return raft.Rules
function fingerprint.take(group, main_part)
  local options, sources, read = group.options, code.new(), inputs.new()
  local whole, is_complete = hash_script(sources)
  add_inputs(read, main_part, sources)
  local found = reach.new(sources, group)
  for _, name in ipairs({ "apply", "save", "load", "state" }) do
    found:add(options[name])
  end
  add_setup(found, deferred_calls(main_part))
  for name in pairs(found.unset) do
    found.is_in_doubt = found.is_in_doubt or not found.assigned[name]
  end
  local later = inputs.new()
  later:add_variables(found.reads_environment and found.words or {})
  lists.append(read.names, later.names)
  read.hash = read.hash + later.hash
  whole = whole + read.hash
  local first = digest.bytes(("%d %d %d"):format(found.hash + later.hash, options.version or 0,
    found.is_in_doubt and whole or 0))
  local has_second = is_complete and not main_part.has_stream
  return { fingerprint = (has_second and "%016x%016x" or "%016x"):format(first, whole),
    script = describe(read) }
end

return fingerprint
