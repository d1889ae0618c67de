--- Adds a program's files to hearsay.inputs, the list of files that a run depends on. The sandbox
--- records what a Lua script reads. We cannot see what a compiler or an interpreter reads, so this
--- module works that out.

local graph = require "sim.graph"
local inputs = require "hearsay.inputs"
local lists = require "sim.base.lists"
local probe = require "sim.program.probe"
local script_files = require "hearsay.internal.script_files"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local DEPTH = 3 -- how deep to look for an interpreted program's modules

local files = {}

-- Lists the files that a command probably reads. For `python3 app/main.py`, these are python3,
-- app/main.py, and the other .py files in and below app.
---@param words string[]
---@return string[]
local function of_command(words)
  local paths, languages = {}, require "sim.program.languages"
  for at, word in ipairs(words) do
    local extension = tree.extension(word)
    local is_code = extension == "lua" or languages.interpreter(extension)
    if at == 1 or is_code then
      table.insert(paths, word)
    end
    if is_code and system.is_file(word) then
      lists.append(paths, lists.filter(tree.files(tree.parent(word), DEPTH, nil, true),
        function(path) return tree.extension(path) == extension end))
    end
  end
  return paths
end

--- Lists the files that a program may read, based on what is on disk now.
---@param opts sim.Description a description with a single program
---@return string[]
function files.list(opts)
  local program = opts.program
  if opts.engine.server then
    return lists.append({ opts.engine.server.path },
      require("sim.program.application").files(opts.engine.server))
  elseif program.source then
    return lists.append({ program.source },
      require("sim.program.build").inputs(program.source))
  elseif opts.engine.is_script then
    return { program.words[1] }
  end
  return of_command(lists.append(lists.append({}, program.words), opts.args))
end

--- Records in hearsay.inputs the files that a program may read. For a Lua script, these include its
--- modules and its graph files.
---@param opts sim.Description a description with a single program
function files.note(opts)
  for _, path in ipairs(files.list(opts)) do
    inputs.note(path)
  end
  -- Loading the script in the sandbox records its modules as a side effect.
  local found = opts.program.script and probe(opts.program.script)
  for _, file in ipairs(found and found.graphs.files or {}) do
    for _, path in ipairs(script_files.places(graph.path(file.name), file.script)) do
      inputs.note(path)
    end
  end
end

return files
