--- Distinguishes a mistake in a user's workload, fault, graph or network from a bug in our own
--- code.
---
--- An error is the user's if a function from one of those files was on the stack. This module reads
--- that from the traceback, since an error in a callback of the world reaches us only as text.

local excerpt = require "hearsay.excerpt"

local user_code = {}

--- The path of each user's file, by the name that Lua shows for it, which may be shortened.
---@type table<string, string>
local paths = {}

--- Records that a file is the user's.
---@param path string
function user_code.add(path)
  local empty_chunk = assert(load("", "@" .. path))
  paths[debug.getinfo(empty_chunk, "S").short_src] = path
end

--- Whether a value is a function from a user's file.
---@param value any
---@return boolean
function user_code.has(value)
  return type(value) == "function" and paths[debug.getinfo(value, "S").short_src] ~= nil
end

-- Puts a place in a user's file before a message, and quotes the line at that place.
---@param place string such as "mine.lua:3"
---@param message string
---@return string
local function quoted(place, message)
  local text = place .. ": " .. message
  return text .. excerpt(place .. ": " .. message:match("^[^\n]*")):gsub("\n\t", "\n  ")
end

--- Describes an error by the user's file, line and source text. Returns nil if it is ours.
---@param traceback string a message, followed by at least one traceback
---@return string?
function user_code.explain(traceback)
  local message, frames = traceback:match("^(.-)\nstack traceback:(.*)")
  -- drop the list of paths that `require` tried
  message = (message or traceback):gsub("( not found):\n\tno .*", "%1")
  local file, line, rest = message:match("^([^\n]-):(%d+): (.*)")
  if paths[file] then
    return quoted(paths[file] .. ":" .. line, rest)
  end
  for frame_file, frame_line in (frames or ""):gmatch("\n\t([^\n]-):(%d+): in ") do
    if paths[frame_file] then
      local is_ours = file and file:find("%.lua$")
      if is_ours and rest:find("^module '.*' not found$") then
        message = rest
      elseif is_ours then
        message = ("%s (in %s:%s)"):format(rest, file:gsub("^.*%f[%w]lua/", ""), line)
      end
      return quoted(paths[frame_file] .. ":" .. frame_line, message)
    end
  end
  return nil
end

--- A message handler for `xpcall`, for callers that report any error as the fault of a user's file.
---@param err any
---@return string
function user_code.describe(err)
  return user_code.explain(debug.traceback(tostring(err), 2)) or tostring(err)
end

local CALLER = "local fn, pass = ... return function(...) return pass(fn(...)) end"

--- The user's function behind each result of `keep_on_stack`.
---@type table<function, function?>
local originals = setmetatable({}, { __mode = "k" })

---@param ... any
---@return any ...
local function pass(...)
  return ...
end

--- Wraps a user's function so that tracebacks always show it; any other value is returned as it is.
--- A tail call, as in `return partition.apply(..)`, removes the user's function from the stack. The
--- wrapper is therefore compiled with that function's file name and first line.
---@generic T
---@param fn T
---@return T
function user_code.keep_on_stack(fn)
  if not user_code.has(fn) then
    return fn
  end
  local info = debug.getinfo(fn, "S")
  local caller = assert(load(("\n"):rep(info.linedefined - 1) .. CALLER, info.source))(fn, pass)
  originals[caller] = fn
  return caller
end

--- Whether a value is a user's function whose first parameter is `self`, as in `function t:f()`.
---@param fn any
---@return boolean
function user_code.is_method(fn)
  return user_code.has(fn) and debug.getlocal(originals[fn] or fn, 1) == "self"
end

--- Describes a mistake in what a user's function has returned, at the first line of that function.
---@param fn any
---@param message string
---@return string
function user_code.at(fn, message)
  if not user_code.has(fn) then
    return message
  end
  local info = debug.getinfo(fn, "S")
  return quoted(paths[info.short_src] .. ":" .. info.linedefined, message)
end

return user_code
