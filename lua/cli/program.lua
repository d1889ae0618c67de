--- The program's name, for messages, and the words that start its parts. A clone has ./sim, ./node
--- and ./live; the one executable has hearsay, hearsay node and hearsay live.

local bundle = require "hearsay.bundle"

---@class cli.program
---@field sim string what the user types before a command of the simulator, such as test
---@field node string what the user types before a script
---@field live string what the user types before a command for real machines
---@field executables string[] the names for which a shell completes
local program = { sim = "./sim", node = "./node", live = "./live" }
program.executables = { program.sim, program.node }

if bundle.is_embedded then
  program.sim, program.executables = bundle.name, { bundle.name }
  program.node, program.live = bundle.name .. " node", bundle.name .. " live"
end

--- Returns the words that start a part of the program from any folder.
---@param part "sim"|"node"|"live"
---@return string[]? words nil for live, if it was not built
function program.words(part)
  if part == "live" then
    local path = bundle.find_live()
    return path and { path }
  elseif bundle.is_embedded then
    return { bundle.executable, part == "node" and part or nil }
  end
  return { bundle.root .. "/" .. part }
end

-- A #! line cannot hold a command with quotes: Linux passes its arguments as one word, while macOS
-- splits them at every blank and ends the line at a #. So such a command goes on the second line,
-- which is a comment to Lua. The shell fails silently to run "--", and then runs the command.
local THROUGH_SHELL = '#!/bin/sh\n-- 2>/dev/null; exec %s "$0" "$@"\n'
local SHELL_LINE = "^%-%- 2>/dev/null; exec [^\n]*\n"
local LONGEST_INTERPRETER = 125 -- Linux before 5.1 reads only 127 bytes of a #! line

--- Returns the preamble that makes a script a program, which Maelstrom can start: a #! line, and
--- a line for the shell if the path of ./node does not fit into a #! line.
---@return string
function program.preamble()
  local node = program.words("node")[1]
  if bundle.is_embedded or node:find("%c") then
    return "#!/usr/bin/env -S hearsay node\n"
  elseif node:find("[ #]") or #node > LONGEST_INTERPRETER then
    return THROUGH_SHELL:format("'" .. node:gsub("'", [['\'']]) .. "'")
  end
  return "#!" .. node .. "\n"
end

--- Splits a script into its preamble, which is empty without a #! line, and the rest.
---@param text string
---@return string preamble
---@return string rest
function program.split_preamble(text)
  local preamble = text:match("^#![^\n]*\n")
  if not preamble then
    return "", text
  end
  preamble = preamble .. (text:match(SHELL_LINE, #preamble + 1) or "")
  return preamble, text:sub(#preamble + 1)
end

return program
