-- Calls every function of the reference with one argument too many, and with an unknown option if
-- it takes options. Most modules exist only in a node, so this also runs as a simulated node's
-- script. It then writes its results as JSON to the file that its argument names.

package.path = "scripts/?.lua;" .. package.path

local classes_of = dofile("tests/project/docs/classes.lua")
local json = require "hearsay.json"

local SURPLUS, UNKNOWN = "one too many", { no_such_option = 1 }

-- These functions use any number of arguments.
local TAKES_ALL = {}
for name in ([[hearsay.log hearsay.spawn hearsay.claim hearsay.always hearsay.parameters
  hearsay.tasks.run hearsay.tasks.spawn hearsay.testing.isolate hearsay.testing.kill
  hearsay.testing.stop
  hearsay.testing.pause hearsay.testing.resume hearsay.testing.restart Nodes.start
  hearsay.topology.build sim.base.schema.tuple]]):gmatch("%S+") do
  TAKES_ALL[name] = true
end

local function new(module)
  return require("hearsay." .. module).new()
end

local function do_nothing() end

-- Right arguments, for the functions that look at them before they meet the mistake. The list ends
-- before the options, or is complete.
local RIGHT = {
  ["hearsay.crdt.map.remove"] = function() return new("crdt.map"), "key" end,
}

local function named_map()
  return require("hearsay.crdt.map").new { replica = "a" }, "key", 1
end

local BEFORE_OPTIONS = {
  ["hearsay.errors.define"] = function() return 1000, "mine" end,
  ["hearsay.log.open"] = function() return "file" end,
  ["hearsay.testing.load"] = function() return "challenges/echo_1.lua" end,
  ["hearsay.testing.start"] = function() return "challenges/echo_1.lua" end,
  ["hearsay.crdt.map.put"] = named_map,
  ["hearsay.crdt.map.increment"] = named_map,
  ["hearsay.crdt.map.add"] = named_map,
  ["hearsay.crdt.gossip.start"] = function() return new("crdt.g_set") end,
  ["hearsay.durable.keep"] = function() return "file", new("crdt.g_set") end,
  ["hearsay.quorum.ask"] = function() return { "n1" }, { type = "ping" } end,
  ["hearsay.kv.with"] = function() return require("hearsay.kv").lin end,
  ["hearsay.retry.call"] = function() return do_nothing end,
}

-- Calls a function with these arguments and one more. Returns its error, or else nil.
local function error_of(fn, arguments, last)
  arguments[arguments.n + 1] = last
  local ok, err = pcall(fn, table.unpack(arguments, 1, arguments.n + 1))
  return not ok and tostring(err) or nil
end

-- Adds what is wrong with one function to `faults`.
local function check(faults, module, item)
  local name = module .. "." .. item.name
  local fn = (item.class and classes_of(module)[item.class] or require(module))[item.name]
  local count, last = #item.params, item.params[#item.params] or {}
  if not (TAKES_ALL[name] or TAKES_ALL[(item.class or "") .. "." .. item.name]) then
    count = count + (item.class and 1 or 0) - (last.name == "..." and 1 or 0)
    local err = error_of(fn, RIGHT[name] and table.pack(RIGHT[name]()) or { n = count }, SURPLUS)
    if not (err and (err:find(SURPLUS, 1, true) or err:find("wrong number of arguments"))) then
      table.insert(faults, ("%s with a surplus argument: %s"):format(name, err or "no error"))
    end
  end
  if last.name == "options" then
    local err = error_of(fn, table.pack((BEFORE_OPTIONS[name] or do_nothing)()), UNKNOWN)
    if not (err and err:find("no_such_option")) then
      table.insert(faults, ("%s with an unknown option: %s"):format(name, err or "no error"))
    end
  end
end

--- Checks the modules that exist in a node, or those that do not.
---@param is_node boolean
---@return { checked: integer, faults: string[] }
local function check_all(is_node)
  local result = { checked = 0, faults = json.array() }
  for _, module in ipairs(require("docs.files").reference()) do
    local is_of_simulator = module.name:find("^sim%.") or module.name == "hearsay.testing"
      or module.name == "hearsay.random" or module.name == "hearsay.world"
    for _, item in ipairs(module.items) do
      if item.kind == "function" and is_node == not is_of_simulator then
        check(result.faults, module.name, item)
        result.checked = result.checked + 1
      end
    end
  end
  return result
end

local result_path = ...
if result_path then
  local file <close> = assert(io.open(result_path, "w"))
  assert(file:write(json.encode(check_all(true))))
end
return check_all
