-- Classes as in "Programming in Lua": class(Parent) makes one, and calling it makes an object.
return function(parent)
  local class = setmetatable({}, {
    __index = parent,
    __call = function(cls, ...)
      local object = setmetatable({}, cls)
      object:init(...)
      return object
    end,
  })
  class.__index = class
  return class
end
