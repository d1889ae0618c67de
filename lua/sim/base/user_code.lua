--- Distinguishes a mistake in a user's workload, fault, graph or network from a bug in our own
--- code.
---
--- An error is the user's if a function from one of those files was on the stack. This module reads
--- that from the traceback, since an error in a callback of the world reaches us only as text.

local user_code = {}

--- Maps the name that Lua shows in tracebacks, which may be shortened, to the path of a user's
--- file.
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

-- Returns "mine.lua:3: message", followed by the source line at that place.
---@param place string such as "mine.lua:3"
---@param message string
---@return string
local function quoted(place, message)
  local text = place .. ": " .. message
  local excerpt = require "hearsay.excerpt" -- a node lacks it, and may be given a workload
  return text .. excerpt(place .. ": " .. message:match("^[^\n]*")):gsub("\n\t", "\n  ")
end

--- Describes an error with the file, line and source text of the user's code that caused it.
--- Returns nil if none of the user's code was on the stack.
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

--- A message handler for `xpcall` that points to the user's line if it can, and otherwise returns
--- the plain message. It is for callers that blame every error on a user's file.
---@param err any
---@return string
function user_code.describe(err)
  return user_code.explain(debug.traceback(tostring(err), 2)) or tostring(err)
end

local CALLER = "local fn, pass = ... return function(...) return pass(fn(...)) end"

--- Maps each wrapper from `keep_on_stack` to the user's function that it wraps.
---@type table<function, function?>
local originals = setmetatable({}, { __mode = "k" })

---@param ... any
---@return any ...
local function pass(...)
  return ...
end

--- Wraps a user's function so that tracebacks always show its file and first line. Without that, a
--- tail call such as `return partition.apply(..)` would remove the function from the stack. Any
--- value that is not a user's function is returned unchanged.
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

--- Prefixes a message with the file and line at which a user's function is defined. It is for a
--- wrong return value, which has no traceback.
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
