--- The parts of the manual that are made from the simulator's own records. In a page, such a part
--- stands between `<!-- make docs: NAME -->` and `<!-- end -->`. An argument may follow the name.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local messages = require "docs.messages"
local options = require "docs.options"
local pages = require "sim.cli.manual"
local verdicts = require "docs.verdicts"

local DRAWN = { ["by the adversary"] = "only in runs that aim at single messages (`--adversary`)" }

local manual = {}

local TOPICS = { "commands", "faults", "messages", "results" }
local PART = "(<!%-%- make docs: (%S+) (%S-) ?%-%->\n).-(<!%-%- end)"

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
  local lines = { "| fault | what happens | runs | `explore` tries it |",
    "| --- | --- | --- | --- |" }
  for _, name in ipairs(faults.all) do
    local fault = faults.get(name)
    lines[#lines + 1] = ("| `%s` | %s | %s | %s |"):format(name, fault.help,
      where_it_runs(fault), DRAWN[fault.explore.drawn] or fault.explore.drawn
        or fault.explore.own_share and "always"
        or name == "stutter" and "for `unique-ids`, except on servers, or with `--also`"
        or fault.explore.declared_share and "for a script on Raft, or with `--also`"
        or "with `--also`")
  end
  return table.concat(lines, "\n")
end

PARTS.messages, PARTS.service = messages.of_workload, messages.of_service
PARTS.start, PARTS.errors = messages.of_start, messages.errors
PARTS.codes = verdicts
PARTS.commands, PARTS.options = options.overview, options.reference

--- The pages, with their parts made anew.
---@return {path: string, text: string}[]
function manual.texts()
  return lists.map(TOPICS, function(topic)
    local old, page = pages.find(topic)
    local text = assert(old):gsub(PART, function(first, name, argument, last)
      return first .. PARTS[name](argument) .. "\n" .. last
    end)
    return { path = assert(page).path, text = text }
  end)
end

return manual
