-- Inspects a loaded module: its functions and classes, with the names of their parameters. Modules
-- of a node exist only in one, so this is run as a script, too:
--
--     ./node tests/project/docs/api.lua hearsay hearsay.kv ..  writes {module: description} as JSON
local classes_of = dofile("tests/project/docs/classes.lua")
local json = require "hearsay.json"

-- The names of a Lua function's parameters, `...` for more; nil for a C function.
local function params_of(fn)
  local info = debug.getinfo(fn, "Su")
  if info.what == "C" then
    return nil
  end
  local names = json.array()
  for i = 1, info.nparams do
    names[i] = debug.getlocal(fn, i)
  end
  if info.isvararg then
    names[#names + 1] = "..."
  end
  return names
end

local function functions_of(t)
  local functions = {}
  for name, value in pairs(t) do
    if type(value) == "function" and not name:find("^__") then
      functions[name] = params_of(value) or "C"
    end
  end
  return functions
end

local function describe(name)
  local module = require(name)
  local description = { functions = functions_of(module), fields = json.array(), classes = {} }
  for key, value in pairs(module) do
    if type(value) ~= "function" then
      description.fields[#description.fields + 1] = key
    end
  end
  table.sort(description.fields)
  for class, methods in pairs(classes_of(name)) do
    description.classes[class] = functions_of(methods)
  end
  return description
end

local names = { ... }
if not names[1] then
  return describe
end
local all = {}
for _, name in ipairs(names) do
  all[name] = describe(name)
end
io.stdout:write(json.encode(all), "\n")
os.exit(0)
