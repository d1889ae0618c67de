-- Builds source code in Go, Rust or C, for this machine or for WebAssembly.
--
-- Each build runs in a temporary folder. Its result then moves to builds/HASH/NAME in the cache, so
-- a later build never changes a program that is running. The link NAME, at the top of the cache,
-- points to the newest build.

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

-- Shell scripts that run in the cache folder. PREPARE creates the temporary folder of a build and
-- copies the previous program into it, so that Go can skip linking if the program is up to date. It
-- also removes builds that were unused for a week. PUBLISH moves the result into place.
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

--- The target of a build. "any" means WebAssembly if the program can run there, or else native.
---@alias sim.Target "native"|"wasm"|"any"

---@class sim.Source
---@field folder string
---@field attempts string[] alternative compiler arguments, tried in order until a build succeeds
---@field is_library boolean? true if the file is not part of any program
---@field why_native string? why the source cannot run as WebAssembly, if that is known before
---   building

---@class sim.Built
---@field path string the path of the built program
---@field is_wasm boolean
---@field why_native string? why WebAssembly was not possible; nil if a native build was requested

local build = {
  --- The programs built so far, keyed by target and source path. Worker threads get a copy.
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

--- Whether a path is source code that this command has not built yet.
---@param path string
---@return boolean
function build.is_pending(path)
  return not is_built(path) and find(path) ~= nil
end

--- Returns whether a path is unbuilt source code whose build command we would have to guess.
---@param path string
---@return boolean
function build.is_guess(path)
  return not is_built(path) and (find(path) or {}).is_guessed == true
end

local cache -- the folder for built programs, once it exists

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

-- Runs one of a language's shell commands in the source's folder. `output` is a path in the cache,
-- which the command sees as $program. Returns the results of system.run.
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

-- Compiles a source with each of its `attempts` until one succeeds. Returns the built program's
-- path, or nil and the errors of the last attempt.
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

-- Returns the line of a compiler's output that best explains why the build failed.
local function first_error(language, errors)
  return errors:match("%f[%w]error: ([^\n]+)")
    or language.error_pattern and errors:match(language.error_pattern)
    or errors:match("([^\n]*)%s*$")
end

local function uses_threads(language, program)
  return language.uses_threads ~= nil and language.uses_threads(system.read(program))
end

-- Builds for WebAssembly. Returns the program's path, or nil and the reason why that failed.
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
    ("%s is in %s, and %s is not installed"):format(path, language.name, language.compiler),
    language.compiler)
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

--- Builds a source, unless it is already built. If it does not compile, the failure shows the
--- errors of the native build, since those are the errors that the author is used to.
---@param path string a path that build.is_source accepts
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
      why = THREADS -- report the threads, since installing a missing tool would not help
    end
    build.built[key] = { path = program, is_wasm = wasm ~= nil, why_native = why }
  end
  local built = build.built[key]
  failure.need(built.is_wasm or target ~= "wasm",
    ("--wasm: %s cannot run as WebAssembly: %s"):format(path, built.why_native))
  return built
end

-- The source extensions of every language that we build, since Go and Rust programs may include C.
local WATCHED = languages.collect("watched")

---@param folder string
---@return string[]
local function sources_below(folder)
  return lists.filter(tree.files(folder), function(file)
    return lists.contains(WATCHED, tree.extension(file))
  end)
end

--- Lists the source files in and below the folder that a program is built in.
---@param path string?
---@return string[]
function build.files(path)
  local source = path and select(2, find(path))
  return source and sources_below(source.folder) or {}
end

---@type table<string, string[]> the last non-empty result of build.inputs for each source
local last_inputs = {}

--- Lists the user's files that a build reads: the sources in the program's folder, and any that it
--- imports from elsewhere. This also works if the source does not compile.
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
  -- After a bad edit, such as a broken manifest, we may find no program. Keep the previous list.
  last_inputs[path] = files[1] and files or last_inputs[path]
  return last_inputs[path] or {}
end

return build
