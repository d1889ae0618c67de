-- Works out the command that starts a file: the file itself, or an interpreter and the file. If
-- nothing can start it, the failure says why and what to type.

local binaries = require "sim.program.binaries"
local failure = require "sim.base.failure"
local kinds = require "sim.base.kinds"
local languages = require "sim.program.languages"
local lists = require "sim.base.lists"
local obstacles = require "sim.program.obstacles"
local ours = require "cli.program"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local HEAD = 512 -- bytes to read for the first line

local launch = {}

--- Returns the first line of a file, without the newline.
---@param path string
---@return string
function launch.first_line(path)
  local file <close> = io.open(path, "rb")
  return (file and file:read(HEAD) or ""):match("^[^\n]*")
end

--- Whether a file has the #! line of a Lua script, which makes it one under any name.
---@param path string
---@return boolean
function launch.is_our_script(path)
  return launch.first_line(path):find("^#!.* hearsay node$") ~= nil
end

local function refuse(text, path, ...)
  failure.raise(text:gsub("FILE", "%%s", 1):format(kinds.quote(path), ...))
end

-- Checks a #! line, and returns its interpreter and arguments. It explains a byte order mark, a
-- carriage return or a missing interpreter, because the system's own errors for these are
-- misleading.
local function read_first_line(path, line)
  if line:find("^\xEF\xBB\xBF") then
    refuse("FILE begins with a byte order mark, which hides its #! line; save it as UTF-8 without "
      .. "BOM", path)
  elseif line:find("\r") then
    refuse("the first line of FILE ends with a carriage return (Windows line ends), so the system "
      .. "looks for an interpreter called \"%s\\r\". To fix it: perl -pi -e 's/\\r$//' %s", path,
      line:match("([^%s!]*)%s*$"), kinds.quote(path))
  end
  local words = lists.matches(line:sub(3), "%S+")
  local needed = words[1] or ""
  if tree.name(needed) == "env" and system.is_file(needed) then
    needed = lists.filter({ table.unpack(words, 2) }, function(word)
      return not word:find("^%-") and not word:find("=")
    end)[1] or needed
  end
  if not tree.has_command(needed) then
    local usual = languages.interpreter(tree.extension(path))
    local instead = type(usual) == "table" and tree.has_command(usual[1]) and usual[1]
    obstacles.need(false, path, ("the first line of %s names the interpreter %s, which is not "
      .. "installed; %s"):format(kinds.quote(path), kinds.quote(needed), instead
        and "write #!/usr/bin/env " .. instead .. " there" or "install it, or correct that line"),
      needed)
  end
  return words
end

local function interpreter_of(path)
  local words = languages.interpreter(tree.extension(path))
  if type(words) == "function" then
    words = words(path)
  end
  if words then
    obstacles.need(tree.has_command(words[1]), path,
      ("%s needs %s, which is not installed"):format(kinds.quote(path), words[1]), words[1])
  end
  return words
end

--- Returns the command that the user can run to build a source file.
---@param path string
---@param language sim.Language
---@return string
function launch.by_hand(path, language)
  return (language.by_hand.command:gsub("%u%u%u%u",
    { FILE = kinds.quote(path), NAME = kinds.quote(path:match("^(.*)%.")) }))
end

-- Returns whether a file is a Procfile, a Dockerfile, a Containerfile or a Compose file.
---@param path string
---@return boolean
local function describes_services(path)
  local name = path:match("[^/]*$")
  return lists.contains({ "Procfile", "Dockerfile", "Containerfile" }, name:match("^[^.]*"))
    or name:find("compose.*%.ya?ml$") ~= nil
end

--- Returns the command that starts a file as a process. Raises a failure if the file cannot run.
---@param path string the path of a file, containing a slash
---@return string[] words # the command, whose last argument is the file
---@return string? note # a remark about the file for the user
function launch.command(path)
  if path:find("^<hearsay>/") or launch.is_our_script(path) then
    return lists.append(ours.words("node"), { path }) -- hearsay need not be in PATH
  end
  local line, quoted = launch.first_line(path), kinds.quote(path)
  local is_executable = system.run("test -x " .. quoted) ~= nil
  if line:find("^#!") or line:find("^\xEF\xBB\xBF#!") then
    local words = read_first_line(path, line)
    if is_executable then
      return { path }
    end
    return lists.append(words, { path }),
      ("%s runs here, but Maelstrom needs chmod +x %s"):format(quoted, quoted)
  end
  local interpreter, compiled = interpreter_of(path), languages.built_by_hand(tree.extension(path))
  if interpreter then
    return lists.append({ table.unpack(interpreter) }, { path })
  end
  binaries.check(path)
  if compiled then
    refuse("FILE is source code in %s. Build it, for example with %s, and pass the program", path,
      compiled.name, launch.by_hand(path, compiled))
  elseif path:lower():find("%.lua$") then
    refuse("FILE: the name of a Lua script must end in .lua, in lower case. Rename it to %s", path,
      kinds.quote(path:sub(1, -4) .. "lua"))
  elseif describes_services(path) then
    refuse("FILE describes services, and Hearsay starts those from a server file. `%s new app` "
      .. "writes an example. The guide: %s help servers", path, ours.sim, ours.sim)
  elseif not is_executable and line:find("\0") then
    refuse("FILE is not executable; type chmod +x %s", path, quoted)
  elseif not is_executable then
    refuse("FILE is not a program, and has no #! line. Name its interpreter: --bin %s", path,
      kinds.quote("INTERPRETER " .. quoted))
  end
  return { path }
end

return launch
