--- Helps the library report a wrong call with the file and line of that call in the user's script.

local getinfo = package.loaded.debug.getinfo -- a script may have a global `debug` of its own

local misuse = {}

--- Where a function is defined, as in "mine.lua:8".
---@param fn any
---@return string? # nil unless `fn` is a Lua function
function misuse.place_of(fn)
  local at = type(fn) == "function" and getinfo(fn, "S")
  return at and at.linedefined > 0 and at.short_src .. ":" .. at.linedefined or nil
end

---@param source string
---@return boolean
local function is_users_source(source)
  return not source:find("lua/hearsay/") or source:find("_spec%.lua$") ~= nil
end

-- Whether a stack frame runs a line of the user's code.
---@param at debuginfo
---@return boolean
local function is_users(at)
  return at.currentline > 0 and is_users_source(at.source)
end

--- Whether a value is a function that the user's code defines.
---@param fn any
---@return boolean
function misuse.is_users_function(fn)
  local at = type(fn) == "function" and getinfo(fn, "S")
  return at and at.what ~= "C" and is_users_source(at.source) or false
end

--- Whether the function at this level of the caller's stack is the user's.
---@param level integer
---@return boolean
function misuse.is_users_call(level)
  local at = getinfo(level + 1, "Sl")
  return at ~= nil and is_users(at)
end

--- Like `is_users_call`, but a function in C, such as `pcall`, acts for its caller.
---@param level integer
---@return boolean
function misuse.acts_for_user(level)
  local at = getinfo(level + 1, "Sl")
  while at and at.what == "C" do
    level = level + 1
    at = getinfo(level + 1, "Sl")
  end
  return at ~= nil and is_users(at)
end

--- Returns the innermost line of the user's code at which a coroutine waits, as in "mine.lua:8".
---@param task thread
---@return string? # nil if only the library is on its stack
function misuse.waiting_at(task)
  for level = 0, math.huge do
    local at = getinfo(task, level, "Sl")
    if not at or is_users(at) then
      return at and at.short_src .. ":" .. at.currentline
    end
  end
end

--- Returns the file and line of the innermost caller outside the library.
---@param fallback string? the result if a tail call, such as `return lock:run(fn)`, has removed the
---   caller from the stack
---@return string?
function misuse.caller(fallback)
  for level = 2, math.huge do
    local at = getinfo(level, "Slt")
    if at and is_users(at) then
      return at.short_src .. ":" .. at.currentline
    elseif not at or at.istailcall and fallback then
      return fallback
    end
  end
end

--- Raises an error whose message begins with the file and line from which the user's script called
--- the library.
---@param text string
---@param fallback string? the file and line to use if a tail call has hidden the caller
function misuse.raise(text, fallback)
  local place = misuse.caller(fallback)
  error(place and place .. ": " .. text or text, 0)
end

return misuse
