--- The languages that we know: each is a file in this folder that returns a record.

local lists = require "sim.base.lists"
local system = require "sim.base.system"

--- A language may be one that we build (`compiler` and the fields after it), one that an
--- interpreter runs, or one that the user builds.
---
--- The commands of a build are for a shell in the source's folder. A build gets the words of one
--- attempt as its arguments, and writes the file $program. It may keep files in the folder $cache.
---@class sim.Language
---@field name string
---@field interpreters table<string, string[]|fun(path: string): string[]>? by extension, the words
--- in front of such a file. A function may raise a failure that says what to install
---@field no_entries string[]? extensions of scripts that a search of a repository passes over
---@field by_hand {extensions: string[], command: string}? source that the user builds. FILE and
--- NAME in the command stand for the source and the program
---@field tools sim.Tool[]? its build tools
---@field is_entry? fun(path: string): boolean false for a script that a search passes over
---@field crashes table[]? how a crash looks in a log, see sim.program.crashes
---@field lacks string[]? patterns of a program's last error when it misses a package or a command
---@field caches sim.Cache[]? where its runtimes keep files of their own, outside any .cache
---@field compiler string? the command that must be installed
---@field manifest string? the name of the file at the top of a package
---@field is_guessed boolean? the language has no rule for how to build a folder, so we guess
---@field set string? commands that go before all others
---@field wasm string? builds for WebAssembly
---@field native string? builds for this machine
---@field has_wasm string? succeeds if the compiler can build for WebAssembly
---@field wasm_needs string? what to install if it cannot
---@field watched string[]? extensions of the files that a build reads
---@field imports string? prints the user's files and folders that a build reads, one a line
---@field error_pattern string? finds the first error of its compiler, if no "error: " marks it
---@field download_errors string[]? patterns of the errors when a dependency cannot be downloaded
---@field library_error string? the pattern of the error when a header is missing
---@field link_error string? the same when a function is missing, which its own build may supply
---@field advise? fun(source: sim.Source): string? what may help when a source does not compile
---@field find? fun(path: string): sim.Source? the one program that a file or folder stands for
---@field programs? fun(files: string[]): string[], table<string, string>? the paths of all programs
--- among some files, and the names that their build files give them
---@field built_from? fun(binary: string): string[]? the sources that its compiler has recorded for
--- a binary, as absolute paths; nil if there is no such record, or they are not on this machine
---@field uses_threads? fun(program: string): boolean takes the bytes of a built program

---@class sim.Cache
---@field variable string? of the environment; the cache is below the folder that it names
---@field pattern string? a Lua pattern for a path, or for what follows that folder

--- A build tool, which runs only when the user asks for it.
---@class sim.Tool
---@field file string a Lua pattern for the name of its project file
---@field command string|fun(folder: string): string? its usual build; nil: nothing needs one here
---@field sources string[] the extensions of the files that it builds
---@field places string[]? patterns of the shell for its programs, where a search does not look
---@field built? fun(folder: string, files: string[]): string[] its programs that are not executable
---@field is_general boolean? it is used for other tasks too, so any other tool comes first

-- Where two fit a folder, the earlier one counts.
local NAMES = {
  "rust", "go", "c", "lua", "python", "ruby", "javascript", "typescript", "java", "kotlin", "scala",
  "clojure", "elixir", "erlang", "haskell", "zig", "ocaml", "csharp", "fsharp", "swift", "cpp",
  "dart", "php", "perl", "julia", "shell",
}

local languages = {
  ---@type sim.Language[]
  all = lists.map(NAMES, function(name) return (require("sim.program.languages." .. name)) end),
}

--- The languages that we build.
---@type sim.Language[]
languages.compiled = lists.filter(languages.all, function(language) return language.compiler end)

--- Joins a field that is a list, over all languages.
---@param field string
---@return any[]
function languages.collect(field)
  local joined = {}
  for _, language in ipairs(languages.all) do
    lists.append(joined, language[field] or {})
  end
  return joined
end

--- Whether the compiler of a language that we build is installed.
---@param language sim.Language
---@return boolean
function languages.has_compiler(language)
  return system.run(("%s\ncommand -v %s"):format(language.set or "", language.compiler)) ~= nil
end

--- Returns what runs files with an extension.
---@param extension string?
---@return (string[]|fun(path: string): string[])?
function languages.interpreter(extension)
  for _, language in ipairs(languages.all) do
    local interpreter = language.interpreters and language.interpreters[extension]
    if interpreter then
      return interpreter
    end
  end
  return nil
end

--- Returns the language of source files that the user builds.
---@param extension string?
---@return sim.Language?
function languages.built_by_hand(extension)
  return lists.filter(languages.all, function(language)
    return language.by_hand and lists.contains(language.by_hand.extensions, extension)
  end)[1]
end

return languages
