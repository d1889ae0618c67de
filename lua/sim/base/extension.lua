--- Workloads and faults of your own. Wherever an option takes the name of a workload or a fault, it
-- also takes the path of a Lua file that returns one:
--
--     ./sim test -w leader.lua --nemesis one_link.lua,kill --bin "./node mine.lua"
--
-- sim.workloads and sim.nemesis.faults describe these tables. The file runs as a part of the
-- simulator, outside of the sandbox.
-- @module sim.base.extension

local caches = require "sim.base.caches"
local sources = require "sim.base.sources"
local user_code = require "sim.base.user_code"

local extension = {}

-- The files of one run share a scope: their globals and the user's modules. `loaded` has their
-- tables by path, so that a run and its report use the same table.
local function new_scope()
  return { run = sources.new_scope(), loaded = {}, is_used = false }
end

local scope = new_scope()
local last_loaded = {} -- by path, from any scope

-- Whether a file has returned one of our modules. It may have changed that module in place, which
-- must not happen twice.
local function is_ours(found)
  for _, module in pairs(package.loaded) do
    if module == found then
      return true
    end
  end
  return false
end

--- Returns a function that loads a file, which must return a table with these fields: {name, type}.
-- That function returns the table, or nil and what is wrong. `convert` gets the table and the path
-- first, and returns the table to use, or raises. The second result is a function that loads the
-- file once more, with variables of its own.
function extension.loader(what, fields, convert)
  local function load_by(run, path)
    if last_loaded[path] and is_ours(last_loaded[path]) then
      return last_loaded[path]
    end
    local ok, found = xpcall(run, user_code.describe, path, last_loaded[path] ~= nil)
    if not ok then
      return nil, found
    elseif type(found) ~= "table" then
      return nil, ("%s: the file must return a %s as a table; it returned %s"):format(path, what,
        found == nil and "nothing" or "a " .. type(found))
    end
    for name, field in next, found do
      rawset(found, name, user_code.keep_on_stack(field))
    end
    ok, found = pcall(convert, found, path)
    if not ok then
      return nil, ("%s: %s"):format(path, found)
    end
    for _, field in ipairs(fields) do
      if type(found[field[1]]) ~= field[2] then
        return nil, ("%s: a %s needs the field %s, which must be a %s"):format(path, what,
          table.unpack(field))
      end
    end
    return found
  end
  local function load_once(path)
    if not scope.loaded[path] then
      local found, why = load_by(scope.run, path)
      if not found then
        sources.reject(path)
        return nil, why
      end
      scope.loaded[path], last_loaded[path] = found, found
    end
    return scope.loaded[path]
  end
  return load_once, function(path) return load_by(sources.new_scope(), path) end
end

--- Begins a run. If an earlier run has used the files, they are loaded again when they are next
--- asked for, so that their variables do not carry over.
function extension.begin_run()
  if scope.is_used then
    scope = new_scope()
  end
  scope.is_used = true
end

--- Returns a value that brings back the present run's files when it is closed. Use it around a
--- second run that is made before the first has been reported.
function extension.keep()
  local kept = scope
  return setmetatable({}, { __close = function() scope = kept end })
end

--- Reads all files again when they are next asked for.
function extension.forget()
  scope, last_loaded = new_scope(), {}
  sources.reset()
end

caches.register(extension.forget)

--- Whether a name is that of a file.
function extension.is_file(name)
  return name:find("%.lua$") ~= nil
end

return extension
