--- The workload that `new workload` writes for a script, from the handlers and the fields that the
--- script declares.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local probe = require "sim.program.probe"
local program = require "cli.program"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

local FILE = [[
-- Random requests for %s. To search for bugs with them:
--
--     %s

local workloads = require "sim.workloads"

-- Each line is a request that clients send. Remove those that only peers send.
--
-- A field with a type gets a few small values, and values from earlier replies. To choose the
-- values yourself, list them, as in key = { "x", "y" }.
local workload = workloads.from_fields {
%s
}
%s
-- Without a model, a run finds errors, broken invariants and replicas that differ. To judge the
-- replies too, say what one correct server would answer (%s help testing):
--
-- workload.model = {
--   init = function() return {} end, -- the first state
--   step = function(state, op)
--     -- op.f is the request's type, and op.value has its fields. op.result is the reply, and
--     -- op.error a refusal. After a time-out both are nil, and the request may have succeeded.
--     -- Change `state`, and return whether the reply or the refusal fits.
--     return true
--   end,
-- }
--
-- If replies may be stale, write a function workload.check instead (%s help extending).

return workload
]]

local TOPOLOGY = [[

-- Each node first gets the message `topology`.
workload.setup, workload.has_topology = require("sim.workloads.broadcast").setup, true
]]

---@param name string
---@return string # the name as the key in a table constructor
local function key_of(name)
  local is_plain = name:find("^[%a_][%w_]*$") and load(("local %s"):format(name))
  return is_plain and name or ("[%q]"):format(name)
end

---@param name string
---@param fields table<string, string>
---@return string
local function request_line(name, fields)
  local names = sorted.keys(fields)
  if not names[1] then
    return ("  %s = {}, -- add any fields that its handler reads"):format(key_of(name))
  end
  local texts = lists.map(names, function(field)
    return ("%s = %q"):format(key_of(field), fields[field])
  end)
  local empty = lists.filter(names, function(field)
    return fields[field]:find("^array") or fields[field]:find("^object")
  end)
  return ("  %s = { %s },%s"):format(key_of(name), table.concat(texts, ", "),
    empty[1] and (" -- list some values for %s"):format(format.clean(format.join(empty, " and ")))
      or "")
end

--- Returns the text of the workload. Raises a failure if the script does not load, or serves no
--- clients.
---@param words string[] the script and its parameters
---@param command string the command that searches with the workload
---@return string
return function(words, command)
  local path = words[1]
  failure.need(system.is_file(path), path .. ": no such file", failure.BAD_OPTIONS)
  failure.need(path:find("%.lua$"), ("%s is not a Lua script, so its handlers are unknown. Write "
    .. "its workload by hand (%s help extending)"):format(path, program.sim), failure.BAD_OPTIONS)
  local script, load_error = probe(words)
  failure.need(script, load_error and load_error.why or path .. " does not load as a node")
  ---@cast script -?
  local lines = lists.map(sorted.keys(script.fields), function(name)
    return name ~= "topology" and request_line(name, script.fields[name]) or nil
  end)
  failure.need(lines[1], path .. " handles no requests; its main part must call node.on")
  return FILE:format(format.clean(path), format.clean(command), table.concat(lines, "\n"),
    script.fields.topology and TOPOLOGY or "", program.sim, program.sim)
end
