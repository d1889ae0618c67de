-- Builds source code in Go, Rust or C, for this machine or for WebAssembly.
--
-- A build happens in a folder of its own, and is then renamed to builds/HASH/NAME in the cache.
-- So a program never changes under a command that runs it. NAME links to the newest build.

local caches = require "sim.base.caches"
local engine = require "sim.engines.wasm"
local failure = require "sim.base.failure"
local interrupts = require "sim.base.interrupts"
local kinds = require "sim.base.kinds"
local languages = require "sim.program.languages"
local lists = require "sim.base.lists"
local obstacles = require "sim.program.obstacles"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local CACHE = "store/programs"
local THREADS = "it uses threads, which WebAssembly does not have"
local LONGEST_NAME = 100 -- bytes

-- Commands for a shell in the cache. The first makes the folder of a build, with a copy of the last
-- one, since Go does not link a program again that is up to date. It also removes builds that no
-- command has asked for in a week.
local PREPARE = [[
mkdir -p builds && work=$(mktemp -d builds/new-XXXXXX) || exit
find builds -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -rf {} + 2>/dev/null
cp "$name" "$work/" 2>/dev/null
echo "$work"]]
local PUBLISH = [[
hash=$({ sha256sum || shasum -a 256; } <"$work/$name" 2>/dev/null | cut -c 1-16)
[ -n "$hash" ] && mkdir -p "builds/$hash" && touch "builds/$hash" || exit
[ -e "builds/$hash/$name" ] || mv "$work/$name" "builds/$hash/" || exit
ln -s "builds/$hash/$name" "$work/link" && mv -f "$work/link" "$name"
echo "builds/$hash/$name"]]

--- What to build for. "any": WebAssembly if the program can run there, and otherwise this machine.
---@alias sim.Target "native"|"wasm"|"any"

---@class sim.Source
---@field folder string
---@field attempts string[] arguments for the compiler; the first that build are used
---@field is_library boolean? the file belongs to no program
---@field why_native string? why it certainly cannot run as WebAssembly

---@class sim.Built
---@field path string of the program
---@field is_wasm boolean
---@field why_native string? why it is not WebAssembly, unless the caller asked for a native build

local build = {
  --- What was built so far, by target and source. The threads of a sweep get a copy.
  ---@type table<string, sim.Built>
  built = {},
}

caches.register(function() build.built = {} end)

local function key_of(path, is_wasm)
  return (is_wasm and "wasm " or "native ") .. path
end

local function is_built(path)
  return (build.built[key_of(path, true)] or build.built[key_of(path, false)]) ~= nil
end

local function find(path)
  for _, language in ipairs(languages.compiled) do
    local source = language.find(path)
    if source then
      return language, source
    end
  end
end

--- Whether a file or folder is the source of exactly one program.
---@param path string
---@return boolean
function build.is_source(path)
  return is_built(path) or find(path) ~= nil
end

--- Whether a path is source code that is not built yet.
---@param path string
---@return boolean
function build.is_pending(path)
  return not is_built(path) and find(path) ~= nil
end

--- Whether a path is source code that is not built yet, and we would have to guess how to do that.
---@param path string
---@return boolean
function build.is_guess(path)
  return not is_built(path) and (find(path) or {}).is_guessed == true
end

local cache -- the folder for programs, once it is made

local function make_cache()
  cache = cache or system.run(("mkdir -p %s && test -w %s"):format(CACHE, CACHE)) and CACHE
    or failure.need(system.run("mktemp -d")) -- the current folder is read-only
  return cache
end

local function name_for(path, extension)
  local name = path:gsub("%W+", "-"):gsub("^%-", ""):gsub("%-$", "")
  return (name == "" and "main" or name:sub(-LONGEST_NAME):gsub("^%-", "")) .. extension
end

local function need_no_interrupt()
  interrupts.raise_if_pending()
end

-- Runs a command of a language. `output` is a path in the cache. Returns as system.run does.
local function run(language, source, command, output)
  local text, why = system.run(("cache=$(cd %s && pwd) || exit\nprogram=$cache/%s\n"
    .. "cd -- %s || exit\n%s\n%s"):format(kinds.quote(make_cache()), kinds.quote(output or "none"),
    kinds.quote(source.folder), language.set or "", command))
  need_no_interrupt()
  return text, why
end

-- Runs PREPARE or PUBLISH, and returns the path that it prints.
local function in_cache(command, name, work)
  local path, why = system.run(("cd %s || exit\nname=%s work=%s\n%s"):format(
    kinds.quote(make_cache()), name, kinds.quote(work or "none"), command))
  need_no_interrupt()
  return failure.need(path, ("cannot build in %s: %s"):format(make_cache(), why))
end

-- Returns the program's path, or nil and the errors of the last attempt.
local function compile(language, source, command, name)
  io.stderr:write(("building %s/%s\n"):format(make_cache(), name))
  local printed, errors
  local work = in_cache(PREPARE, name)
  local _ <close> = setmetatable({}, { __close = function()
    system.run("rm -rf " .. kinds.quote(make_cache() .. "/" .. work))
  end })
  for _, arguments in ipairs(source.attempts) do
    printed, errors = run(language, source, ("set -- %s\n%s"):format(arguments, command),
      work .. "/" .. name)
    if printed then
      for warning in printed:gmatch("hearsay: warning: [^\n]*") do
        io.stderr:write(warning, "\n")
      end
      return make_cache() .. "/" .. in_cache(PUBLISH, name, work)
    end
  end
  return nil, errors
end

-- The line of a compiler's output that says most about why it failed.
local function first_error(language, errors)
  return errors:match("%f[%w]error: ([^\n]+)")
    or language.error_pattern and errors:match(language.error_pattern)
    or errors:match("([^\n]*)%s*$")
end

local function uses_threads(language, program)
  return language.uses_threads ~= nil and language.uses_threads(system.read(program))
end

-- Returns the program in WebAssembly, or nil and why there is none.
local function try_wasm(language, source, path)
  if source.why_native then
    return nil, source.why_native
  elseif not run(language, source, language.has_wasm) then
    return nil, "WebAssembly needs " .. language.wasm_needs
  end
  local has_engine, why = failure.catch(engine.launcher)
  if not has_engine then
    return nil, why
  end
  local program, errors = compile(language, source, language.wasm, name_for(path, ".wasm"))
  if not program then
    return nil, ("it does not build for WebAssembly (%s)"):format(first_error(language, errors))
  elseif uses_threads(language, program) then
    return nil, THREADS
  end
  return program
end

local function build_native(language, source, path)
  obstacles.need(languages.has_compiler(language), path,
    ("%s is in %s, and %s is not installed"):format(path, language.name, language.compiler))
  local program, errors = compile(language, source, language.native, name_for(path, ".bin"))
  if program then
    return program
  end
  local lacks_download = lists.find(language.download_errors or {}, function(pattern)
    return errors and errors:find(pattern)
  end)
  obstacles.need(not lacks_download, path,
    ("%s needs a dependency or a newer compiler, which cannot be downloaded:\n%s")
      :format(path, errors))
  local advice = language.advise and language.advise(source)
  local details = ("%s%s"):format(errors, advice and "\n" .. advice or "")
  local lacks_library = language.library_error and errors and errors:find(language.library_error)
    or advice and language.link_error and errors and errors:find(language.link_error)
  obstacles.need(not lacks_library, path,
    ("%s needs a header, a library or its own build system:\n%s"):format(path, details))
  failure.raise(("%s does not compile:\n%s"):format(path, details))
end

--- Builds a source unless that was done before. Raises a failure with the errors of the native
--- build, which are those that the author knows.
---@param path string for which build.is_source holds
---@param target sim.Target
---@return sim.Built
function build.program(path, target)
  local key = key_of(path, target ~= "native")
  if not build.built[key] then
    local language, source = find(path)
    assert(language and source, "expected a source")
    failure.need(not source.is_library, ("%s is part of a library; give the file or folder of a "
      .. "program, or the whole project"):format(path))
    local wasm, why
    if target ~= "native" then
      wasm, why = try_wasm(language, source, path)
    end
    local program = wasm or build_native(language, source, path)
    if why and not source.why_native and uses_threads(language, program) then
      why = THREADS -- so installing a missing tool would not help
    end
    build.built[key] = { path = program, is_wasm = wasm ~= nil, why_native = why }
  end
  local built = build.built[key]
  failure.need(built.is_wasm or target ~= "wasm",
    ("--wasm: %s cannot run as WebAssembly: %s"):format(path, built.why_native))
  return built
end

local WATCHED = languages.collect("watched") -- of all languages, since Go and Rust may include C

---@param folder string
---@return string[]
local function sources_below(folder)
  return lists.filter(tree.files(folder), function(file)
    return lists.contains(WATCHED, tree.extension(file))
  end)
end

--- Lists the files in the folder of a source.
---@param path string?
---@return string[]
function build.files(path)
  local source = path and select(2, find(path))
  return source and sources_below(source.folder) or {}
end

---@type table<string, string[]> by source
local last_inputs = {}

--- Lists those files, and the user's other files that the build reads. The source need not compile.
---@param path string
---@return string[]
function build.inputs(path)
  local files = {}
  failure.catch(function()
    local language, source = find(path)
    if not (language and source) then
      return
    end
    files = sources_below(source.folder)
    local listed = run(language, source, ("set -- %s\n{\n%s\n} 2>/dev/null; true"):format(
      source.attempts[#source.attempts] or "", language.imports))
    for name in (listed or ""):gmatch("[^\n]+") do
      local found = name:find("^/") and name or source.folder .. "/" .. name
      lists.append(files, system.is_folder(found) and sources_below(found) or { found })
    end
  end)
  -- An edit may leave no program to find, as when it breaks the manifest.
  last_inputs[path] = files[1] and files or last_inputs[path]
  return last_inputs[path] or {}
end

return build
