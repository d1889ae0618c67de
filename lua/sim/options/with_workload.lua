--- Chooses the workload of a program that runs as a process, unless the user has named one.

local description = require "sim.options.description"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local names = require "sim.program.find.names"
local own = require "cli.program"
local system = require "sim.base.system"
local workloads = require "sim.workloads"

-- Returns the message types that a script handles, by running `node --check` on it. Returns nil and
-- the reason if the script does not load.
---@param script string[]
---@return string[]?
---@return string
local function handled_types(script)
  local command = lists.append(lists.append(assert(own.words("node")), { "--check", "--" }), script)
  local printed, why = system.run(escape.command(command) .. " </dev/null")
  local list = printed and printed:match(".*: handles ([^\n]*)")
  return list and lists.matches(list, " ?([^,]+)"), why or "name the workload with -w"
end

-- Returns the words that may name the workload. A script's parameters do not, and neither does a
-- graph or a file in the parameters of another program: ./c5.csv is no hint of challenge 5.
---@param opts sim.Description
---@return string
local function title_of(opts)
  return (description.title(opts):gsub(" ([%a_][%w_]*)=(%S*)", function(name, value)
    return (opts.program.script or name == "topology" or value:find("[./]")) and "" or nil
  end))
end

---@param opts sim.Description a description whose program has been located
---@param notes string[] the notes for the user, to which a guess from the program's name is added
---@return sim.Description
return function(opts, notes)
  if opts.workload then
    return opts
  end
  local name = title_of(opts):gsub("/src/main%.%a+", ""):match("[^/]*/?[^/]*/*$")
  local first, second = table.unpack(names.readings(name))
  if first then
    table.insert(notes, ("taking -w %s from the program's name; %s"):format(first.workload,
      second and "it may also mean -w " .. second.workload or "if that is wrong, use -w"))
    return description.vary(opts, { workload = first.workload })
  elseif opts.program.script then
    local types = failure.need(handled_types(opts.program.script))
    local workload = failure.need(workloads.infer(types, opts.program.script[1]))
    return description.vary(opts, { workload = workload })
  end
  return opts
end
