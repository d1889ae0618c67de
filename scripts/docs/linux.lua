--- What the supervisor does not support, read from its tables of calls and socket options, and from
--- the texts of its warnings.

local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

local FOLDER = "core/sim/supervisor/"

local linux = {}

---@param source string
---@param pattern string that captures a name
---@param effect string
---@return string row
local function row(source, pattern, effect)
  local names = {}
  for name in source:gmatch(pattern) do
    names[#names + 1] = "`" .. name .. "`"
  end
  assert(names[1], "docs: the supervisor has no row like " .. pattern)
  return ("| %s | %s |"):format(effect, table.concat(names, ", "))
end

---@return string
function linux.calls()
  local source = assert(system.read(FOLDER .. "main/call_table.c"))
  return table.concat({ "| what happens | calls |", "| --- | --- |",
    row(source, "\n  REFUSE%(([%w_]+)", "refused"),
    row(source, "\n  WARN%(([%w_]+)", "refused in a server, which has only shared memory. Other "
      .. "programs get the machine's objects, and a warning"),
    row(source, "\n  ABSENT%(([%w_]+)", "absent, as is any other call from Linux 5.1 on that the "
      .. "supervisor does not know"),
    row(source, "\n  ANSWER%(([%w_]+), E", "fails silently, as on an older kernel or a simpler "
      .. "file system"),
    row(source, "\n  ANSWER%(([%w_]+), 0", "succeeds, and does nothing"),
    row(source, "\n  MAY_BLOCK%(([%w_]+)", "ends the run if it blocks"),
  }, "\n")
end

---@return string
function linux.options()
  local source = assert(system.read(FOLDER .. "net/options.c"))
    :gsub('{"([%w_]+)", [%u_]+, %d+,', "{%1,"):gsub("{%u+%(([%w_]+)%),", "{%1,")
  return table.concat({ "| what happens | options |", "| --- | --- |",
    row(source, "{([%w_]+), REFUSED", "refused"),
    row(source, "{([%w_]+), ONLY", "refused, except for the default value"),
    row(source, "{([%w_]+), FAILS", "fails silently, as without the feature or the privilege"),
    row(source:match("only remembered(.-)\n\n"), "{([%w_]+),", "accepted, without an effect"),
  }, "\n")
end

--- All other refusals, in the words of their warnings.
---@return string
function linux.refusals()
  local source = assert(system.run("cat " .. FOLDER .. "*/*.c"))
  local is_line = {}
  for text in source:gmatch('notes_refuse%([^;"{]*"([^"]*)"') do
    local is_in_a_table = text:find("^called %%s$") or text:find("^called %%s to reach")
      or text:find("sockopt for %%s$")
    if not is_in_a_table then
      is_line[text:gsub("%%[#.%d]*(%l)", { s = "NAME", d = "N", x = "N" })] = true
    end
  end
  return "```text\n" .. table.concat(sorted.keys(is_line), "\n") .. "\n```"
end

return linux
