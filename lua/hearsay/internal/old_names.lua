--- Connects a module to its adapter in lua/hearsay/compat, which keeps the function and option
--- names of earlier releases working. The adapter loads when a script first uses an old name. A
--- module needs one line at its end:
--
--     old_names.fields(GSet, "g_set", { "version", "since" })
--     old_names.options(direct, "gossip", "direct", { "resend", "backup" })
--
-- compat/README.md lists each old name with its new one.
-- @module hearsay.internal.old_names

local old_names = {}

--- Makes a module or class look up its old functions, methods or fields in an adapter.
---@param target table a module or a class, without a metatable
---@param adapter string a module of hearsay.compat, which returns a table with these names
---@param names string[]
function old_names.fields(target, adapter, names)
  setmetatable(target, {
    __index = function(_, key)
      for _, name in ipairs(names) do
        if name == key then
          return require("hearsay.compat." .. adapter)[name]
        end
      end
    end,
  })
end

--- Wraps `module.start(options)`, so that calls with an old option go to an adapter.
---@param module table
---@param adapter string a module of hearsay.compat
---@param entry string the adapter's function, which is called with the real `start` and the options
---@param names string[] the old options
function old_names.options(module, adapter, entry, names)
  local start = module.start
  function module.start(options)
    -- Not ipairs: a generic `for` prevents the tail call below, so errors would name this file
    -- instead of the script.
    for i = 1, #names do
      if type(options) == "table" and options[names[i]] ~= nil then
        return require("hearsay.compat." .. adapter)[entry](start, options)
      end
    end
    return start(options)
  end
end

--- Runs the old version of a shipped script, if one of its arguments is an old parameter.
--- Copies of kafka_5c.lua from releases up to f38f7161 call this.
---@param adapter string a module of hearsay.compat that returns a function of the arguments
---@param names string[] the old parameters
---@param ... string the script's arguments
---@return boolean # whether it ran the old version; the script must then return
function old_names.script(adapter, names, ...)
  for _, argument in ipairs({ ... }) do
    for _, name in ipairs(names) do
      if argument:match("^(.-)=") == name then
        require("hearsay.compat." .. adapter)(...)
        return true
      end
    end
  end
  return false
end

return old_names
