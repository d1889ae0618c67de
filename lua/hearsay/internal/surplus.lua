--- Judges an argument that a function of the reference would ignore. The simulator makes each such
--- function call this module when it gets one: see core/sim/bind/surplus.h.

local expect = require "hearsay.internal.expect"

local STARTS_EMPTY = "It starts empty, so change it afterwards"

-- The advice for the functions whose surplus argument usually comes from one misunderstanding.
local ADVICE = {
  ["server:change"] = "It takes no callback, but waits for the result. Write "
    .. "`local result, err = group:change(operation)` in a handler, or in node.spawn",
  ["server:read"] = "It takes no callback, but waits until the state is current. Write "
    .. "`local ok, err = group:read()` in a handler, or in node.spawn",
  ["nodes:heal"] = "It ends all cuts, so repeat those that you want to keep",
  ["nodes:journal"] = "It lists all messages",
  ["nodes:sent"] = "It lists all messages",
  ["log.new"] = "These logs are in memory, and have no name or options: see log.open",
}

-- Whether an argument is the module of the function `name`. A call with a colon, such as
-- `tasks:lock()`, passes it, and does what it seems to do.
---@param name string
---@param argument any
---@return boolean
local function is_module(name, argument)
  local field = name:match("%.([%w_]+)$")
  return field ~= nil and type(argument) == "table" and type(rawget(argument, field)) == "function"
end

--- Raises an error at the script's line, unless the argument is harmless. A number after another
--- argument passes, since it is usually the second result of a call, such as `text:gsub(..)` or
--- `set:since(0)`.
---@param name string the function's name in the reference
---@param count integer how many arguments the function takes, without `self`
---@param argument any the first argument after those
return function(name, count, argument)
  if count == 0 then
    expect.that(name, is_module(name, argument), "no argument", argument,
      ADVICE[name] or name:find("%.new$") and STARTS_EMPTY or nil)
  elseif type(argument) ~= "number" then
    expect.that(name, false, "no further argument", argument,
      ADVICE[name] or "If it is a further result of a call, put that call in parentheses")
  end
end
