--- Lists the supported languages. Each language is a file in this folder that returns a
--- sim.Language.

local lists = require "sim.base.lists"
local system = require "sim.base.system"

--- Describes how to run programs in one language. Either Hearsay builds them, or an interpreter
--- runs them, or the user builds them. `compiler` and the fields after it apply only if Hearsay
--- builds them.
---
--- Build commands are shell code that runs in the source's folder. A build gets one entry of
--- sim.Source's `attempts` as its arguments, and must write the file $program. It may keep files in
--- the folder $cache.
---@class sim.Language
---@field name string
---@field interpreters table<string, string[]|fun(path: string): string[]>? for each extension, the
---   command that runs such a file. A function may raise a failure that says what to install
---@field no_entries string[]? extensions of scripts that the repository search skips
---@field by_hand {extensions: string[], command: string}? how the user builds a source. In the
---   command, FILE stands for the source and NAME for the program
---@field tools sim.Tool[]? the language's build tools, such as Maven
---@field is_entry? fun(path: string): boolean returns false for a script that the search must skip
---@field crashes table[]? the formats of crash reports in a log; see sim.program.crashes
---@field uncaught string[]? texts that a runtime logs only with an error that nobody caught
---@field lacks string[]? patterns for the error of a program that lacks a package or a command
---@field caches sim.Cache[]? where the language's runtimes cache files, other than under .cache
---@field compiler string? the command that must be installed
---@field manifest string? the name of the file at the top of a package, such as go.mod
---@field is_guessed boolean? true if there is no standard way to build a folder, so we guess
---@field set string? shell code that runs before each of the language's commands
---@field wasm string? the command that builds for WebAssembly
---@field native string? the command that builds for this machine
---@field has_wasm string? a command that succeeds if the compiler can build for WebAssembly
---@field wasm_needs string? what the user must install if `has_wasm` fails
---@field watched string[]? extensions of the files that a build reads
---@field imports string? a command that lists the user's files and folders that a build reads
---@field error_pattern string? a pattern that captures the compiler's first error, used if no line
---   has "error: "
---@field download_errors string[]? patterns of the errors when a dependency cannot be downloaded
---@field library_error string? the pattern of the error when a header is missing
---@field link_error string? the pattern of the linker's error when a function is missing; the
---   project's own build system may supply that function
---@field advise? fun(source: sim.Source): string? returns a hint for a source that does not compile
---@field find? fun(path: string): sim.Source? returns the single program of a file or folder
---@field programs? fun(files: string[]): string[], table<string, string>? returns the paths of all
---   programs among the files, and the names that their build files give them
---@field built_from? fun(binary: string): string[]? returns the absolute source paths that the
---   compiler recorded for a binary; nil if there is no record, or the files are not on this
---   machine
---@field uses_threads? fun(program: string): boolean checks the bytes of a built program for
---   threads

---@class sim.Cache
---@field variable string? an environment variable, such as GOCACHE, whose folder holds the cache
---@field pattern string? a Lua pattern for the paths of cached files. With `variable`, it matches
---   the part of the path below that folder

--- A build tool, which runs only when the user asks for it.
---@class sim.Tool
---@field file string a Lua pattern for the name of its project file
---@field command string|fun(folder: string): string? the usual build command. A function returns
---   nil if the folder needs no build
---@field sources string[] the extensions of the files that it builds
---@field places string[]? shell globs for built programs in folders that the search skips
---@field built? fun(folder: string, files: string[]): string[] lists built programs that are not
---   executable files, such as jars
---@field is_general boolean? true for a general-purpose tool such as make, which is used only if no
---   other tool applies

-- If two languages match a folder, the one listed first wins.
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

--- Joins the lists that all languages have in one field, such as "tools", into a single list.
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

--- Returns the command that runs files with an extension, such as { "python3" } for "py". For some
--- languages it returns a function that finds the command for a given file.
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

--- Returns the language of a source file extension such as "cpp", if Hearsay cannot build that
--- language and the user has to.
---@param extension string?
---@return sim.Language?
function languages.built_by_hand(extension)
  return lists.filter(languages.all, function(language)
    return language.by_hand and lists.contains(language.by_hand.extensions, extension)
  end)[1]
end

return languages
