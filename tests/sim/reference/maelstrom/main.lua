-- Runs the solutions under the real Maelstrom: make test-maelstrom
--
-- The argument is the folder for the runs. MAELSTROM names the launcher, and ONLY one case.
--
-- The simulator gets the same command line, with seed 1. A case passes if both reach its expected
-- verdict and stay within the challenge's limits, and if `hearsay check` reaches Maelstrom's
-- verdict from Maelstrom's history. The figures need not agree, since each side draws its own
-- operations and partitions. Maelstrom needs Java, gnuplot and Graphviz.

local cases = dofile("tests/sim/reference/maelstrom/cases.lua")
local format = require "sim.base.format"
local isolation = dofile("tests/helpers/isolation.lua")
local lists = require "sim.base.lists"
local report = dofile("tests/sim/reference/maelstrom/report.lua")
local run = dofile("tests/sim/reference/maelstrom/run.lua")
local shell = dofile("tests/helpers/shell.lua")
local system = require "sim.base.system"

local FOLDER = assert(arg[1], "usage: main.lua FOLDER")
local HOW_TO_GET = [[
Install Java, gnuplot and Graphviz, and unpack maelstrom.tar.bz2 from
  https://github.com/jepsen-io/maelstrom/releases
Then add its folder to the PATH, or run
  make test-maelstrom MAELSTROM=/path/to/maelstrom/maelstrom]]

---@param message string
local function refuse(message)
  io.stderr:write(message, "\n")
  os.exit(2)
end

---@param name string
---@return string? value nil if it is empty
local function variable(name)
  local value = os.getenv(name)
  return value ~= "" and value or nil
end

---@param only? string
---@return maelstrom.Case[]
local function choose(only)
  local chosen = lists.filter(cases, function(case) return not only or case.name == only end)
  if #chosen == 0 then
    local names = lists.map(cases, function(case) return case.name end)
    refuse(("ONLY=%s names no row. The rows are:\n%s"):format(only,
      table.concat(format.wrap(table.concat(names, " "), 80), "\n")))
  end
  return chosen
end

-- Resolves links, since the launcher of Maelstrom 0.2.3 would look for its jar beside the link.
---@param given? string a command, a path, or the folder of a release
---@return string path absolute
local function find_launcher(given)
  local name = given or "maelstrom"
  if given and system.is_folder(given) then
    name = given .. "/maelstrom"
  end
  local path = shell.output(('path=$(command -v -- %s) && [ -f "$path" ] && [ -x "$path" ] '
    .. '&& realpath "$path"'):format(shell.quote(name)))
  if path == "" then
    refuse((given and ("MAELSTROM: %s is not an executable file.\n"):format(name)
      or "There is no maelstrom in the PATH, and MAELSTROM is not set.\n") .. HOW_TO_GET)
  end
  return path
end

-- Whether Maelstrom's nemesis can kill nodes. Release 0.2.4 has only partitions.
---@param launcher string
---@return boolean
local function can_kill(launcher)
  local help = shell.output(shell.quote(launcher) .. " test --help 2>&1 </dev/null")
  return help:find("`kill`", 1, true) ~= nil
end

local chosen, launcher = choose(variable("ONLY")), find_launcher(variable("MAELSTROM"))
local has_kills = lists.find(chosen, function(case) return case.has_kills end)
  and can_kill(launcher)
local failed, skipped = 0, 0
io.stdout:setvbuf("line")
print(report.HEADER)
for _, case in ipairs(chosen) do
  if case.is_from_readme and isolation.obstacle() then
    print(case.name .. " is " .. isolation.obstacle())
    skipped = skipped + 1
  elseif case.has_kills and not has_kills then
    print(case.name .. " is skipped, since this Maelstrom has no --nemesis kill")
    skipped = skipped + 1
  else
    local is_passed, text = report.row(case, run(case, launcher, FOLDER .. "/" .. case.name))
    print(text)
    if not is_passed then
      failed = failed + 1
    end
  end
end
print(("\nThe runs are in %s.\n%d passed, %d failed%s"):format(FOLDER, #chosen - failed - skipped,
  failed, skipped > 0 and (", %d skipped"):format(skipped) or ""))
os.exit(failed == 0 and 0 or 1)
