-- Starts an executable script in both ways in which kernels split a #! line. Linux passes all that
-- follows the interpreter as one argument. macOS ends the line at a #, and splits it at blanks.

local shell = dofile("tests/helpers/shell.lua")

local INIT = '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0"]}}\n'

local preamble = {}

--- Returns the commands that Linux and macOS run for a script, in that order.
function preamble.commands(path)
  local line = assert(shell.read(path):match("^#![ \t]*([^\n]*)"), path .. " has no #! line")
  local interpreter, argument = line:match("^(%S+)%s*(.-)%s*$")
  local linux = { shell.quote(interpreter), argument ~= "" and shell.quote(argument) or nil }
  local macos = {}
  for word in line:match("^[^#]*"):gmatch("%S+") do
    table.insert(macos, shell.quote(word))
  end
  local last = " " .. shell.quote(path)
  return { table.concat(linux, " ") .. last, table.concat(macos, " ") .. last }
end

--- Raises unless the script answers init in both ways. `before` and `after` surround the command.
function preamble.check_node(sh, path, before, after)
  for _, command in ipairs(preamble.commands(path)) do
    command = ("%s %s %s"):format(before or "", command, after or "")
    local ran = sh:run(command, { input = INIT, cwd = "/" })
    assert(ran.out:find('"init_ok"', 1, true) and ran.status == 0,
      ("%s\nended with status %d:\n%s"):format(command, ran.status, ran.err))
  end
end

return preamble
