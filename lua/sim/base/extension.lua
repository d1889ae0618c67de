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

local loaded = {} -- by path, so that a run and its report use the same table

--- Returns a function that loads a file, which must return a table with these fields: {name, type}.
-- That function returns the table, or nil and what is wrong. `convert` gets the table and the path
-- first, and returns the table to use, or raises. The second result is a function that loads the
-- file once more, with variables of its own.
function extension.loader(what, fields, convert)
  local function load_by(run, path)
    local ok, found = xpcall(run, user_code.describe, path)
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
    if not loaded[path] then
      local found, why = load_by(sources.run, path)
      if not found then
        sources.reject(path)
        return nil, why
      end
      loaded[path] = found
    end
    return loaded[path]
  end
  return load_once, function(path) return load_by(sources.run_apart, path) end
end

--- Reads all files again when they are next asked for.
function extension.forget()
  loaded = {}
  sources.reset()
end

caches.register(extension.forget)

--- Whether a name is that of a file.
function extension.is_file(name)
  return name:find("%.lua$") ~= nil
end

return extension
