--- Refuses the reads of a kept object in the script's main part, which would miss the stored data.
--- It does so without a disk too, so that a test finds the mistake in either case.
---
--- The guards replace the methods of the object's class until init, so later reads pay nothing.

local gate = require "hearsay.gate"
local registry = require "hearsay.durable.registry"
local startup = require "hearsay.internal.startup"

local READS = { "all", "get", "has", "keys", "parts", "scan", "state", "value" }
local OPERATORS = { __len = "#", __pairs = "pairs" }

local is_unloaded, is_guarded = {}, {}

-- The library calls some methods itself in the main part, but no operators.
---@param class table
---@param name string
local function guard(class, name)
  local method = rawget(class, name)
  local function guarded(self, ...)
    if is_unloaded[self] then
      local misuse = require "hearsay.internal.misuse"
      if OPERATORS[name] or misuse.acts_for_user(2) then
        misuse.raise(("%s: this object is loaded at init, so read it in node.on_init")
          :format(OPERATORS[name] or name))
      end
    end
    return method(self, ...)
  end
  if method then
    class[name] = guarded
    table.insert(startup.at_init, function()
      if class[name] == guarded then -- the script may have put its own method there
        class[name] = method
      end
    end)
  end
end

table.insert(startup.at_init, function() is_unloaded = {} end)

--- Makes the script's reads of an object raise until init. Leaves a class of the script alone.
---@param object any
return function(object)
  if not registry.form_method(object) then
    return
  elseif type(object) == "userdata" then
    if getmetatable(object) == "hearsay.seen" then -- a kept log needs no call
      gate.await_load(object)
    end
    return
  end
  local class = getmetatable(object)
  is_unloaded[object] = true
  for _, field in next, object do -- such as the public `elements` of a g_set
    if getmetatable(field) == "hearsay.seen" then
      gate.await_load(field)
    end
  end
  if not is_guarded[class] then
    is_guarded[class] = true
    for _, name in ipairs({ "__len", "__pairs", table.unpack(READS) }) do
      guard(class, name)
    end
  end
end
