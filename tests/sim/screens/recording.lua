-- Reads, runs and writes a recording: a file with a script, some commands, and their whole output.
-- The file begins with a sentence about its script. Sections follow, each with a heading:
--
--   ==== file NAME         the text of a file in the commands' folder
--   ==== copy PATH NAME    has no text, and copies a file of this repository into that folder
--   ==== terminal COMMAND  what the command shows in a terminal of 80 by 24, and its exit status
--   ==== export COMMAND    what it writes for another program, such as JSON, and its exit status
--
-- To add a screen, write its heading, and run screens_spec.lua with UPDATE=1. Keep the run small.
-- Each command starts without stored runs. Under `watch`, the files mine.lua.2, mine.lua.3 and so
-- on are saved as mine.lua in turn.

local shell = dofile("tests/helpers/shell.lua")

local recording = {}

-- Runs `watch`. After each result it saves the next version of mine.lua, or else presses Ctrl-C.
local WATCH = [[
cp mine.lua .first; : >.screen
%s >.screen &
runner=$! results=1
while kill -0 $runner 2>/dev/null; do
  if [ "$(grep -c Ctrl-C .screen)" -ge $results ]; then
    results=$((results + 1))
    [ -e mine.lua.$results ] || { kill -INT "$(cat .pid)"; break; }
    cp mine.lua.$results .next && mv .next mine.lua
  fi
  sleep 0.02
done
wait $runner; status=$?
mv .first mine.lua; cat .screen; exit $status]]

--- Whether this machine has the program `script` of util-linux, which provides a terminal.
function recording.has_terminal()
  return os.execute("script -qec 'test -t 1' /dev/null </dev/null >/dev/null 2>&1") == true
end

--- Returns the comment at the top of a recording, and its sections. Each section has a `kind`, the
--- rest of its heading as `words`, and the `text` below that heading.
function recording.parse(text)
  local comment, sections = {}, {}
  local lines = comment
  for _, line in ipairs(shell.lines(text)) do
    local kind, words = line:match("^==== (%l+) (.*)$")
    if kind then
      lines = {}
      table.insert(sections, { kind = kind, words = words, lines = lines })
    else
      table.insert(lines, line)
    end
  end
  for _, section in ipairs(sections) do
    section.text, section.lines = table.concat(section.lines, "\n"):gsub("\n+$", ""), nil
  end
  return { comment = table.concat(comment, "\n"):gsub("\n+$", ""), sections = sections }
end

--- Returns the text of the file for a parsed recording.
function recording.format(parsed)
  local parts = { parsed.comment }
  for _, section in ipairs(parsed.sections) do
    table.insert(parts, ("==== %s %s%s"):format(section.kind, section.words,
      section.text == "" and "" or "\n" .. section.text))
  end
  return table.concat(parts, "\n\n") .. "\n"
end

--- Whether a section is a command with its output.
function recording.is_command(section)
  return section.kind == "terminal" or section.kind == "export"
end

--- Makes a temporary folder with the files of a recording, and with the links that a clone has.
function recording.open(parsed)
  local sh = shell.open()
  local commands = { ("ln -s %s/sim %s/challenges ."):format(sh.root, sh.root) }
  for _, section in ipairs(parsed.sections) do
    if section.kind == "file" then
      sh:write(section.words, section.text .. "\n")
    elseif section.kind == "copy" then
      table.insert(commands, ("cp %s/%s"):format(sh.root, section.words))
    else
      assert(recording.is_command(section), "unknown section: " .. section.kind)
    end
  end
  local ran = sh:run(table.concat(commands, " && "), { cwd = sh.folder })
  assert(ran.status == 0, ran.err)
  return setmetatable({ sh = sh }, { __close = function() sh:close() end })
end

-- Removes whatever differs between two runs of a command: progress lines, dates and durations.
-- The number of watched files goes too, since each new module of the library would change it.
local function stable(output)
  return (output:gsub("\r\n", "\n"):gsub("\r[^\r\n]*\27%[K", ""):gsub(" running %.%. ", "")
    :gsub("%d%d%d%d%d%d%d%dT%d%d%d%d%d%d", "YYYYMMDDTHHMMSS")
    :gsub("%d%d:%d%d:%d%d(  [^\n]-), in [%d.]+ s", "HH:MM:SS%1")
    :gsub("%d%d:%d%d:%d%d  ", "HH:MM:SS  "):gsub("Watching %d+ files", "Watching N files")
    :gsub("\n+$", ""))
end

--- Runs the command of a section in a folder from recording.open, which it first clears of earlier
--- runs. Returns the output, and the exit status. An export has only standard output.
-- @param terminal `columns`, and `has_color`; by default 80 columns without colours
function recording.run(folder, section, terminal)
  terminal = terminal or { columns = 80 }
  local command = section.words
  local is_watch = command:find("^%./sim watch ")
  if is_watch then
    command = "echo $$ >.pid; exec " .. command
  end
  if section.kind == "terminal" then
    command = ("script -qfec %s /dev/null </dev/null"):format(
      shell.quote(("stty cols %d rows 24; %s"):format(terminal.columns, command)))
  else
    command = "sh -c " .. shell.quote(command)
  end
  local ran = folder.sh:run(("rm -rf store*; export SHELL=/bin/sh TERM=xterm LC_ALL=C.UTF-8 "
    .. "NO_COLOR=%s; %s"):format(terminal.has_color and "" or "1",
      is_watch and WATCH:format(command) or command), { cwd = folder.sh.folder })
  return stable(ran.out), ran.status
end

return recording
