-- A folder in which the seeded tests type commands, as a user would. A function raises when the
-- simulator makes a mistake.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local Workspace = {}
Workspace.__index = Workspace

local workspace = {}

-- Words that no screen may have: they are what a slip in formatting looks like.
local SLIPS = { "stack traceback", "%f[%w]nil%f[%W]", "%f[%w]nan%f[%W]", "%f[%w]inf%f[%W]",
  "table: 0x" }

--- Makes the folder. It has the repository's `node`, `challenges` and `tests`.
function workspace.open(teardown)
  local sh = shell.open(teardown)
  sh:run(('ln -s "$PWD/node" "$PWD/challenges" "$PWD/tests" %s'):format(shell.quote(sh.folder)))
  return setmetatable({ sh = sh }, Workspace)
end

function Workspace:close()
  self.sh:close()
end

--- Raises unless a condition holds for a command that has run.
function workspace.expect(condition, ran, what)
  if not condition then
    error(("%s:\n  %s\nstatus %d\n%s%s"):format(what, ran.command, ran.status, ran.err,
      ran.out:sub(1, 3000)), 0)
  end
end

--- Runs a command that begins with ./sim. Returns what shell.lua does, with `command`, and `text`:
-- the output without its line breaks.
function Workspace:run(command)
  local ran = self.sh:run((command:gsub("^%./sim", function()
    return shell.quote(self.sh.root .. "/sim")
  end)), { cwd = self.sh.folder })
  ran.command, ran.text = command, ran.out:gsub("%s+", " ")
  local text = (ran.out .. ran.err):gsub(" = nil", "") -- a variable of a script may be that
  text = text:gsub("returns [^\n]*", function(row) return (row:gsub(" nil%f[%W]", "")) end)
  text = text:gsub("\n +%d+  [^\n]*", function(row) -- and so may a result, and quoted source
    return (row:gsub("^(\n +%d+  )(.-)  ", "%1  "):gsub("^(\n +%d+  )%S.*", "%1"))
  end)
  for _, slip in ipairs(SLIPS) do
    workspace.expect(not text:find(slip), ran, "the output has " .. slip)
  end
  return ran
end

--- A file of the last stored run.
function Workspace:stored(name)
  return json.decode(self.sh:read("store/latest/" .. name), false, true)
end

--- Removes the stored runs.
function Workspace:clear()
  self.sh:run("rm -rf store", { cwd = self.sh.folder })
end

--- The last `./sim test` that a command has printed.
function workspace.printed(ran)
  local found
  for command in ran.out:gsub("\\\n +", ""):gmatch("  (%./sim test [^\n]*)") do
    found = command
  end
  workspace.expect(found, ran, "it prints no command")
  return found
end

--- The first line of the verdict on a screen, with single spaces.
function workspace.verdict(ran)
  local line = ("\n" .. ran.out):match("\n (%S+ %u%u%u%u%u+  [^\n]*)")
  workspace.expect(line, ran, "it has no verdict")
  return (line:gsub(" +", " "))
end

--- Checks the last stored run again, and expects its verdict. Returns what `check --json` prints.
function Workspace:check_again(status)
  local checked = self:run("./sim check --json")
  local again, stored = json.decode(checked.out), self:stored("results.json")["verdict-record"]
  local record = again and again["verdict-record"]
  workspace.expect(checked.status == status and record.mark == stored.mark
    and record.headline == stored.headline, checked, "it is not " .. stored.headline)
  return again
end

--- Checks that the command which `explore` or `shrink` has printed is a regression test: it fails
-- in the same way, and passes with a right program in place of the wrong one.
function Workspace:check_regression_test(ran, wrong, right)
  workspace.expect(ran.status == 1, ran, "it finds nothing")
  local command = workspace.printed(ran)
  local again = self:run(command)
  workspace.expect(again.status == 1 and ran.text:find(workspace.verdict(again), 1, true), again,
    "the printed command does not fail in the same way")
  local from, to = assert(command:find(wrong, 1, true))
  local fixed = self:run(command:sub(1, from - 1) .. right .. command:sub(to + 1))
  workspace.expect(fixed.status == 0, fixed, "the printed command does not pass without the bug")
end

return workspace
