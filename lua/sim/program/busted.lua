--- Runs a user's busted specs in this process, where they find hearsay.testing.

local bundle = require "hearsay.bundle"
local coverage = require "sim.program.coverage"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local probe = require "sim.program.probe"
local program = require "cli.program"
local spec_files = require "sim.program.spec_files"
local spec_inputs = require "sim.program.spec_inputs"
local surroundings = require "sim.services.surroundings"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local busted = {
  --- Why the options of a run have no effect on a spec.
  WHY_UNUSED = "a spec starts its own nodes. Busted's options go after --",
}

local MISSING = "%s is a busted spec, and busted for Lua 5.4 is not installed. Get it with "
  .. "`sudo apt install lua-busted`, or with `luarocks --lua-version 5.4 install busted`"

---@param path string
---@param field string?
---@return table|string|nil
local function attributes(path, field)
  local mode = system.is_folder(path) and "directory" or system.exists(path) and "file"
  if not mode then
    return nil
  end
  return field and mode or { mode = mode }
end

-- Busted uses a few functions of three C modules. The tarball's executable is statically linked and
-- cannot load C modules, so these tables replace them.
local STAND_INS = {
  lfs = { attributes = attributes, symlinkattributes = attributes,
    dir = function(path)
      return (system.run("ls -a " .. escape.path(path)) or ""):gmatch("[^\n]+")
    end,
    currentdir = function() return system.run("pwd") end,
    chdir = function(path)
      return path == "." or nil, path ~= "." and "cannot change the folder" or nil
    end },
  ["system.core"] = { gettime = machine.now, monotime = machine.now, sleep = machine.wait },
  ["term.core"] = { isatty = function() return false end },
}

---@param path string
---@param args string[]
---@return boolean
local function handles_messages(path, args)
  local node = probe({ path, table.unpack(args) }) or probe({ path })
  return node ~= nil and node.types[1] ~= nil
end

--- Returns whether a script is a spec: its name or its text says so, and it handles no messages.
---@param path string
---@param args string[]
---@return boolean
function busted.is_spec(path, args)
  return spec_files.is_likely(path) and not handles_messages(path, args)
end

--- Returns whether the program on a command line is a spec.
---@param run sim.Description
---@return boolean
function busted.is_run_of_spec(run)
  return run.engine.is_script and busted.is_spec(run.program.words[1], run.args)
end

-- Returns whether a folder that is given the options of a run holds a program. The user then means
-- that program, and gets a note about the specs.
---@param folder string
---@return boolean
local function names_program(folder)
  if not (system.is_folder(folder) and require("sim.program.find.search").programs(folder)[1]) then
    return false
  end
  io.stderr:write(("hearsay: the specs in %s do not run, since they take no options\n")
    :format(format.clean(folder)))
  return true
end

--- Parses a command line that names several specs, or folders of specs. Busted itself chooses the
--- specs in a folder, and all of them if the argument is .busted.
---@param words string[]
---@param describes_run boolean whether the words include an option of a run
---@return string[]? paths # the specs; nil if the command line is not of this kind
---@return string[]? named # the words that name the specs and folders
---@return string[]? options # busted's options
function busted.find(words, describes_run)
  if words[1] == ".busted" and (words[2] or "--") == "--" then
    return {}, {}, { table.unpack(words, 3) }
  end
  local paths, named, at = {}, {}, 1
  while words[at] and not words[at]:find("^%-") do
    local word = words[at]:gsub("(.)/+$", "%1")
    local found = system.is_folder(word) and spec_files.below(word)
      or (words[2] and system.is_file(word) and busted.is_spec(word, {})) and { word } or {}
    if not found[1] then
      return nil
    end
    lists.append(paths, found)
    table.insert(named, word)
    at = at + 1
  end
  local has_options = (words[at] or "--") ~= "--"
  if at == 1 or at == 2 and paths[1] == words[1] or lists.contains(words, "--help")
    or at == 2 and has_options and describes_run and names_program(words[1]) then
    return nil
  end
  failure.need(not has_options,
    ("%s: specs take only busted's options, after --"):format(words[at]), failure.BAD_OPTIONS)
  return paths, named, { table.unpack(words, at + 1) }
end

local SETTINGS = [[
-- Busted's settings. Only Hearsay has hearsay.testing, so this file starts busted again there.
local hearsay = %s

if not package.preload["hearsay.seen"] then
  local words = { hearsay, "test .busted --" }
  for _, word in ipairs(arg) do
    words[#words + 1] = "'" .. word:gsub("'", "'\\''") .. "'"
  end
  local result = os.execute(table.concat(words, " "))
  os.exit((result == true or result == 0) and 0 or 1)
end

return { default = { ROOT = { io.open("spec") and "spec" or "." } } }
]]

--- Returns the text of a .busted file that makes plain `busted` work, under any version of Lua.
---@return string
function busted.settings()
  if program.sim == "hearsay" and tree.has_command("hearsay") then
    return SETTINGS:format('"hearsay"')
  end
  -- The executable may move, and the file may get to another machine. Then the PATH has to serve.
  local words = assert(program.words("sim"))
  return SETTINGS:format(('io.open(%q)\n  and %q or "hearsay"'):format(words[1],
    escape.command(words)))
end

-- Adds our hints about common Lua mistakes to the errors of specs. Busted catches those errors with
-- xpcall, so this function wraps xpcall.
local function explain_errors()
  local plain_xpcall = xpcall
  rawset(_G, "xpcall", function(fn, handler, ...)
    return plain_xpcall(fn, function(err) return handler(machine.explain(err)) end, ...)
  end)
end

-- Lets `require` find busted in vendor/local. `make test` unpacks it there when it has no root
-- privileges to install it.
local function add_unpacked_modules()
  local folder = bundle.root .. "/vendor/local/usr/share/lua/5.4"
  if not bundle.is_embedded and system.is_folder(folder) then
    package.path = ("%s;%s/?.lua;%s/?/init.lua"):format(package.path, folder, folder)
  end
end

--- Runs specs. If a test fails, busted ends the process with status 1.
---@param paths string[]
---@param args string[] the arguments for busted, which name those specs or their folders
---@return integer status
function busted.run(paths, args)
  add_unpacked_modules()
  failure.need(package.searchpath("busted.runner", package.path),
    MISSING:format(paths[1] or "this"))
  for name, stand_in in pairs(STAND_INS) do
    if not pcall(require, name) then
      package.loaded[name] = stand_in
    end
  end
  coverage.stand_in()
  surroundings.allow_seeding()
  explain_errors()
  local exit, list_inputs = os.exit, spec_inputs.record()
  -- The exit status is 0 or 1, never the number of failed tests.
  rawset(os, "exit", function(failed)
    list_inputs()
    exit(math.min(failed, 1), true)
  end)
  rawset(_G, "arg", args)
  require("busted.runner")({ standalone = false })
  list_inputs()
  return 0
end

-- Runs `test` for some specs in a process of its own, in another working folder.
---@param folder string
---@param named string[]
---@param options string[]
---@return boolean has_passed
local function run_in(folder, named, options)
  local words = lists.append(lists.append(assert(program.words("sim")), { "test" }), named)
  lists.append(lists.append(words, { "--" }), options)
  -- The child writes to our own output. Unlike os.execute, io.popen lets Ctrl-C reach us too.
  local child = failure.need(io.popen(("CDPATH= cd -- %s && exec %s"):format(kinds.quote(folder),
    escape.command(words)), "w"))
  local has_passed = child:close()
  spec_inputs.adopt(folder)
  return has_passed == true
end

--- Runs what `busted.find` has found. A folder with a .busted file is a project of its own. That
--- file and its specs have paths from that folder, so they run there.
---@param paths string[]
---@param named string[]
---@param options string[]
---@return integer status
function busted.run_found(paths, named, options)
  local projects, others = {}, {}
  for _, word in ipairs(named) do
    table.insert(word ~= "." and system.is_file(word .. "/.busted") and projects or others, word)
  end
  if not projects[1] then
    return busted.run(paths, lists.append(others, options))
  end
  local has_passed = not others[1] or run_in(".", others, options)
  for _, folder in ipairs(projects) do
    has_passed = machine.wait(0) and run_in(folder, { "." }, options) and has_passed
  end
  return has_passed and 0 or 1
end

return busted
