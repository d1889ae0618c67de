-- Finds the classes of a module, each as its table of methods, without making an object.

-- Classes that the functions of a module use: tables that are their own __index, by the names of
-- the variables that hold them.
local function find_classes(value, classes, visited, depth)
  if visited[value] or depth > 4 then
    return
  end
  visited[value] = true
  if type(value) == "function" then
    for i = 1, math.huge do
      local name, held = debug.getupvalue(value, i)
      if not name then
        break
      elseif type(held) == "table" and rawget(held, "__index") == held then
        classes[name] = classes[name] or held
        find_classes(held, classes, visited, depth + 1)
      elseif type(held) == "function" then
        find_classes(held, classes, visited, depth + 1)
      end
    end
  elseif type(value) == "table" then
    for _, held in pairs(value) do
      find_classes(held, classes, visited, depth + 1)
    end
    local metatable = getmetatable(value)
    if type(metatable) == "table" then
      find_classes(metatable, classes, visited, depth + 1)
    end
  end
end

---@param name string the module's name
---@return table<string, table> classes by name
return function(name)
  local classes = {}
  find_classes(require(name), classes, {}, 0)
  -- Classes in C: their metatables have the module's name, or one behind it: hearsay.world.event.
  for key, metatable in pairs(debug.getregistry()) do
    local class = type(key) == "string" and (key == name and name:match("[^.]+$")
      or key:match("^" .. name:gsub("%.", "%%.") .. "%.(%l+)$"))
    if class and type(metatable) == "table" and metatable.__index
      and (name ~= "hearsay" or class == "timer" or class == "condition") then
      local methods = metatable.__index
      if type(methods) == "function" then -- of a set, which is a list too: see core/bind/seen.c
        methods = select(2, debug.getupvalue(methods, 2))
      end
      classes[class] = methods
    end
  end
  return classes
end
