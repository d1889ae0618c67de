-- Runs a command, then each command that it prints, and so on, as a user who pastes them would.
--
--     local next_steps = dofile("tests/helpers/next_steps.lua")
--     local ran = next_steps.follow("hearsay new 3b")
--
-- Each chain has an empty folder, with the links that a clone has. A step may find a bug, since a
-- starter solves nothing, but it must not be refused or fail to run. Searches get few seeds.

local built = dofile("tests/helpers/built.lua")
local shell = dofile("tests/helpers/shell.lua")

local DEPTH = 3 -- of the steps that follow the first command
local SEEDS = { challenge = 1, explore = 2 }

local next_steps = {}

--- The commands in an output: each begins a line or follows its heading. Two spaces divide it from
--- its description.
function next_steps.find(output)
  local commands = {}
  for _, line in ipairs(shell.lines((output:gsub(" \\\n +", " ")))) do
    local text = line:match("^ ?%u[^:]*: ( %S.*)") or line
    local command = text:match("^ +(hearsay %l.*)") or text:match("^ +(%./sim %l.*)")
    commands[#commands + 1] = command and command:gsub("  +%l.*", "")
  end
  return commands
end

local function with_few_seeds(command)
  local seeds = SEEDS[command:match("^%S+ (%l+)")]
  if not seeds or command:find(" --seeds ", 1, true) then
    return command
  end
  -- Further threads give the same result, and spend time on runs that a failure makes needless.
  local threads = command:find("^%S+ explore") and " --threads 1" or ""
  return (command:gsub("^%S+ %l+", "%0 --seeds " .. seeds .. threads))
end

local function open_folder()
  local sh = shell.open()
  assert(sh:run(("mkdir bin && cp %s/%s bin && for f in sim challenges scripts tests; do "
    .. "ln -s %s/$f .; done"):format(shell.quote(sh.root), built.executable, shell.quote(sh.root)),
    { cwd = sh.folder }).status == 0)
  sh:write("bin/xdg-open", '#!/bin/sh\ntest -s "$1"\n') -- in place of a browser
  os.execute("chmod +x " .. shell.quote(sh:path("bin/xdg-open")))
  return sh
end

--- Returns the commands that ran, in lines. Raises if one could not run.
-- @param first the first command, which runs as it is
-- @param depth how many steps follow it at most
function next_steps.follow(first, depth)
  local sh, ran, has_run = open_folder(), {}, {}
  local _ <close> = setmetatable({}, { __close = function() sh:close() end })
  local commands = { first }
  for level = 0, depth or DEPTH do -- by levels, since a test replaces store/latest
    local printed = {}
    for _, command in ipairs(commands) do
      if not has_run[command] then
        has_run[command], ran[#ran + 1] = true, command
        local result = sh:run('PATH="$PWD/bin:$PATH"; '
          .. (level == 0 and command or with_few_seeds(command)), { cwd = sh.folder })
        if result.status > 2 or ("\n" .. result.err):find("\nhearsay: ") then
          error(("exit status %d after:\n%s\n%s"):format(result.status, table.concat(ran, "\n"),
            result.err), 0)
        end
        local steps = command:find("^%S+ help ") and {} or next_steps.find(result.out)
        table.move(steps, 1, #steps, #printed + 1, printed)
      end
    end
    commands = printed
  end
  return table.concat(ran, "\n")
end

return next_steps
