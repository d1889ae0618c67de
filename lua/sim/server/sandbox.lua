--- The sandbox of a server file. Like a script's sandbox, it has no files, processes, clock or
--- finalizers, it stops endless loops, and it is deterministic.
---
--- A server file runs in the simulator's own Lua state. So it gets copies of library tables such as
--- `string`, which keeps it from changing the simulator's tables.

local escape = require "sim.base.escape"
local json = require "hearsay.json"
local randoms = require "hearsay.random"
local sorted = require "hearsay.sorted"
local user_text = require "hearsay.internal.user_text"

---@class sim.Sandbox
---@field on_catch fun(err: any)? gets each error that the file's pcall catches
---@field private globals table
---@field private is_user_source table<string, true> the chunk names of the user's loaded files
local Sandbox = {}
Sandbox.__index = Sandbox

local sandbox = {}

local MAX_INSTRUCTIONS = 100000000 -- the limit per call, as for a script
local STEP = 10000 -- instructions between two checks of the limits
local MAX_GROWTH_KB = 1 << 20

local HARMLESS = { "assert", "error", "ipairs", "next", "rawequal", "rawget", "rawlen",
  "rawset", "select", "tonumber", "tostring", "type", "_VERSION" }
local ABSENT = { io = true, os = true, debug = true, coroutine = true, package = true, load = true,
  dofile = true, loadfile = true, collectgarbage = true, xpcall = true }

---@param t table
---@return table
local function copy(t)
  local new = {}
  for key, value in pairs(t) do
    new[key] = value
  end
  return new
end

---@param a any
---@param b any
---@return boolean
local function precedes(a, b)
  if type(a) ~= type(b) then
    return type(a) < type(b)
  elseif type(a) == "boolean" then
    return b and not a
  end
  return (type(a) == "number" or type(a) == "string") and a < b
end

---@param t table
---@return fun(): any, any
local function ordered_pairs(t)
  if type(t) ~= "table" then
    error("bad argument #1 to 'pairs' (table expected, got " .. type(t) .. ")", 2)
  end
  local keys, at = sorted.keys(t, precedes), 0
  return function()
    repeat
      at = at + 1
    until keys[at] == nil or t[keys[at]] ~= nil
    return keys[at], keys[at] ~= nil and t[keys[at]]
  end
end

---@param seed integer
---@return table
local function new_math(seed)
  local library, random = copy(math), randoms.stream(seed, "server file")
  library.randomseed = nil
  function library.random(m, n)
    if not m then
      return random:unit()
    end
    return n and m - 1 + random:upto(n - m + 1) or random:upto(m)
  end
  return library
end

-- Adds setmetatable and getmetatable. The server file can read only metatables that it has set
-- itself, since the others belong to the simulator.
---@param globals table
local function add_metatables(globals)
  local is_own = setmetatable({}, { __mode = "k" })
  function globals.setmetatable(t, meta)
    if type(meta) == "table" and rawget(meta, "__gc") ~= nil then
      error("a finalizer (__gc) is not available to a server file", 2)
    elseif meta then
      is_own[meta] = true
    end
    return setmetatable(t, meta)
  end
  function globals.getmetatable(value)
    local meta = getmetatable(value)
    return meta and is_own[meta] and meta or nil
  end
end

--- Creates a sandbox. Its `require` calls `find`, which returns either the module's value, or nil
--- followed by the module's source code and path.
---@param seed integer for math.random
---@param find fun(name: string): any, string?, string?
---@return sim.Sandbox
function sandbox.new(seed, find)
  local globals = { string = copy(string), table = copy(table), utf8 = copy(utf8),
    math = new_math(seed), pairs = ordered_pairs, print = function(...)
      local words = table.pack(...)
      for i = 1, words.n do
        words[i] = escape.terminal(tostring(words[i]))
      end
      io.stderr:write(table.concat(words, "\t"), "\n")
    end }
  local self = setmetatable({ globals = globals, is_user_source = {} }, Sandbox)
  local modules = { ["hearsay.json"] = copy(json) }
  for _, name in ipairs(HARMLESS) do
    globals[name] = _G[name]
  end
  add_metatables(globals)
  local function report(ok, ...)
    if not ok and self.on_catch then
      self.on_catch((...))
    end
    return ok, ...
  end
  function globals.pcall(...)
    return report(pcall(...))
  end
  function globals.require(name)
    if modules[name] == nil then
      local value, source, path = find(name)
      modules[name] = value or assert(self:load(assert(source), assert(path)))(name) or true
    end
    return modules[name]
  end
  setmetatable(globals, {
    __index = function(_, name)
      error((ABSENT[name] and "%s is not available to a server file" or "%s is not defined")
        :format(tostring(name)), 2)
    end,
    __newindex = function(_, name)
      error(("%s is not declared; write local %s"):format(tostring(name), tostring(name)), 2)
    end,
  })
  return self
end

--- Compiles source code. Returns the function, or nil and a message with the line.
---@param source string
---@param path string
---@return function?, string?
function Sandbox:load(source, path)
  self.is_user_source["@" .. path] = true
  return load(user_text.lua_code(source), "@" .. path, "t", self.globals)
end

--- Creates a coroutine that raises an error once it has run for too long or used too much memory.
--- The code inside cannot suppress that error with pcall.
---@param fn function
---@return thread
function sandbox.thread(fn)
  local thread, steps, start_kb = coroutine.create(fn), 0, collectgarbage("count")
  local function watch()
    steps = steps + 1
    local is_large = collectgarbage("count") - start_kb > MAX_GROWTH_KB
    if steps * STEP > MAX_INSTRUCTIONS or is_large then
      debug.sethook(thread, watch, "", 1)
      error(is_large and "it uses more than 1 GiB of memory"
        or "it runs for more than 100,000,000 instructions, as in an endless loop", 0)
    end
  end
  debug.sethook(thread, watch, "", STEP)
  return thread
end

--- Returns whether a suspended coroutine is inside a pcall of the server file.
---@param thread thread
---@return boolean
function Sandbox:is_in_pcall(thread)
  local level, frame = 0, debug.getinfo(thread, 0, "f")
  while frame and frame.func ~= self.globals.pcall do
    level = level + 1
    frame = debug.getinfo(thread, level, "f")
  end
  return frame ~= nil
end

--- Formats an error as "file:line: message", with the line of the user's code at which the
--- coroutine has stopped.
---@param thread thread
---@param err any
---@return string
function Sandbox:explain(thread, err)
  local text = type(err) == "table" and not getmetatable(err) and "a table was raised as an error"
    or tostring(err)
  for level = 0, math.maxinteger do
    local frame = debug.getinfo(thread, level, "Sl")
    if not frame then
      break
    elseif self.is_user_source[frame.source] then
      return ("%s:%d: %s"):format(frame.source:sub(2), frame.currentline,
        (text:gsub("^[^\n]-%.lua:%d+: ", "")))
    end
  end
  return text
end

--- Calls a function of the server file that may not sleep or wait for the network. Returns true and
--- its result, or false and an error message.
---@param fn function
---@param ... any
---@return boolean, any
function Sandbox:call(fn, ...)
  local thread = sandbox.thread(fn)
  local ok, result = coroutine.resume(thread, ...)
  if ok and coroutine.status(thread) == "dead" then
    return true, result
  end
  return false, self:explain(thread, ok and "only ready, setup and operations can wait" or result)
end

--- Wraps one of our objects in a proxy, through which the server file can call only the named
--- methods.
---@param object table
---@param names string[]
---@param fields table? further public fields; this table itself becomes the proxy
---@return table
function sandbox.expose(object, names, fields)
  local public = fields or {}
  for _, name in ipairs(names) do
    public[name] = function(self, ...)
      if self ~= public then
        error(("call %s with a colon, as in x:%s(..)"):format(name, name), 0)
      end
      return object[name](object, ...)
    end
  end
  return public
end

return sandbox
