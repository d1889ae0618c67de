--- What a server file gets from `require "sim.server"`. docs/servers.md describes it.

local base64 = require "sim.server.protocols.base64"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local msgpack = require "sim.server.protocols.msgpack"
local sorted = require "hearsay.sorted"

local library = {}

local FROM_TEXT = {
  number = tonumber,
  boolean = function(text) return ({ ["true"] = true, ["false"] = false })[text] end,
  string = tostring,
}

--- Replaces {id}, {ip} and {index} by those of a node.
---@param text string
---@param node {id: string, ip: string, index: integer}
---@return string
function library.fill(text, node)
  return (text:gsub("{(%l+)}", { id = node.id, ip = node.ip, index = node.index }))
end

-- The value that an argument gives to a parameter. Raises if it cannot have it.
---@param name string
---@param default any a value, or the list of all that are allowed
---@param text string
---@return any
local function parse(name, default, text)
  local choices = type(default) == "table" and default or nil
  local kind = type(choices and choices[1] or default)
  local value = FROM_TEXT[kind](text)
  if value == nil or choices and not lists.contains(choices, value) then
    error(("%s=%s: expected %s"):format(name, text, choices
      and "one of " .. table.concat(lists.map(choices, tostring), ", ") or "a " .. kind), 0)
  end
  return value
end

---@param defaults table<string, any>
---@param args string[]
---@return table<string, any>
local function read_parameters(defaults, args)
  local values, names = {}, sorted.keys(defaults)
  for _, name in ipairs(names) do
    values[name] = defaults[name]
    if type(values[name]) == "table" then
      values[name] = values[name][1]
    end
    if not FROM_TEXT[type(values[name])] then
      error(("the parameter %s must be a number, a string, a boolean or a list of them")
        :format(name), 0)
    end
  end
  for _, argument in ipairs(args) do
    local name, text = argument:match("^([%w_]+)=(.*)$")
    if defaults[name] == nil then
      error(("expected arguments of the form name=value, with one of the names %s; got %s")
        :format(table.concat(names, ", "), argument), 0)
    end
    values[name] = parse(name, defaults[name], text)
  end
  return values
end

--- Makes the module for one run of a file.
---@param on_parameters fun() called when the file reads its arguments
---@return table
function library.new(on_parameters)
  local server = { array = json.array, unbase64 = base64.decode, map = msgpack.map,
    binary = msgpack.binary, extension = msgpack.extension }

  function server.parameters(defaults, ...)
    on_parameters()
    return read_parameters(defaults, { ... })
  end

  function server.fail(name, text)
    error(errors.new(name, text and tostring(text)), 0)
  end

  function server.sleep(seconds)
    if type(seconds) ~= "number" or not (seconds >= 0 and seconds <= 1e6) then
      error("sleep: expected seconds, got " .. tostring(seconds), 0)
    end
    repeat
      local has_passed = coroutine.yield(seconds)
      seconds = nil
    until has_passed
  end

  function server.each(nodes, text, between)
    return table.concat(lists.map(nodes, function(node) return library.fill(text, node) end),
      between)
  end

  function server.base64(value)
    if type(value) ~= "string" and type(value) ~= "number" then
      error("base64: expected a string or a number, got " .. type(value), 0)
    end
    return base64.encode(tostring(value))
  end

  return server
end

return library
