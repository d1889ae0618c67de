--- The parts of the manual that are made from the simulator's own records. In a page, such a part
--- stands between `<!-- make docs: NAME -->` and `<!-- end -->`. An argument may follow the name.

local ambush = require "sim.nemesis.ambush"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local linux = require "docs.linux"
local lists = require "sim.base.lists"
local messages = require "docs.messages"
local options = require "docs.options"
local styles = require "docs.styles"
local system = require "sim.base.system"
local verdicts = require "docs.verdicts"

local manual = {}

local PAGES = { "commands", "faults", "linux", "protocol", "search", "services", "verdicts",
  "workloads" }
local PART = "(<!%-%- make docs: (%S+) (%S-) ?%-%->\n).-(<!%-%- end)"

---@param names string[]
---@return string
local function listed(names)
  return format.join(lists.map(names, function(name) return "`" .. name .. "`" end), " and ")
end

---@param fault sim.Fault
---@return string
local function where_it_runs(fault)
  local engines = assert(fault.engines)
  if lists.contains(engines, "live") then
    return "everywhere"
  elseif lists.contains(engines, "process") then
    return "in the simulator"
  end
  if fault.needs_servers then
    return "servers"
  end
  return lists.contains(engines, "lua") and "in virtual time" or "native programs in virtual time"
end

local PARTS = {}

function PARTS.faults()
  local lines = { "| fault | what happens | strikes | runs | `explore` draws it |",
    "| --- | --- | --- | --- | --- |" }
  for _, name in ipairs(faults.all) do
    local fault = faults.get(name)
    lines[#lines + 1] = ("| `%s` | %s | %s | %s | %s |"):format(name, fault.help, fault.strikes,
      where_it_runs(fault), fault.explore.drawn or fault.explore.own_share and "always"
        or "with `--also`")
  end
  return table.concat(lines, "\n")
end

function PARTS.ambushes()
  return "It takes " .. listed(ambush.names) .. "."
end

PARTS.messages, PARTS.service = messages.of_workload, messages.of_service
PARTS.start, PARTS.errors = messages.of_start, messages.errors
PARTS.codes, PARTS.styles = verdicts, styles
PARTS.linux_calls, PARTS.linux_options = linux.calls, linux.options
PARTS.linux_refusals = linux.refusals
PARTS.commands, PARTS.options = options.overview, options.reference

--- The pages, with their parts made anew.
---@return {path: string, text: string}[]
function manual.texts()
  return lists.map(PAGES, function(page)
    local path = ("lua/sim/docs/%s.md"):format(page)
    local text = assert(system.read(path)):gsub(PART, function(first, name, argument, last)
      return first .. PARTS[name](argument) .. "\n" .. last
    end)
    return { path = path, text = text }
  end)
end

return manual
