--- Records what a run depends on besides its options: the programs, libraries and Lua modules that
--- its nodes ran, and search paths such as PATH. Stored runs and findings keep this record, so that
--- `replay` can say what has changed.

local escape = require "sim.base.escape"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local printer = require "sim.options.printer"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

local VARIABLES = { "PATH", "LD_LIBRARY_PATH" }
local LUA_VARIABLES = { "LUA_PATH", "LUA_PATH_5_4" }
local PATHS_AT_ONCE = 100 -- the number of paths in one cksum command

---@class sim.Provenance
---@field arguments string[] the arguments with which `test` repeats the run
---@field fingerprint string
---@field programs table<string, string> each file's CRC and size, as cksum prints them, by path
---@field environment table<string, string>

local provenance = {}

provenance.schema = schema.object({
  arguments = schema.list(schema.text), fingerprint = schema.text,
  programs = schema.map(schema.text), environment = schema.map(schema.text),
}, nil, schema.any)

--- The real files that the nodes of a run have executed or loaded; nil if none are known.
---@param run sim.Run a run whose world is still open
---@return string[]?
function provenance.programs(run)
  local modules = run.world:modules()
  if not run.opts.engine.is_virtual or run.opts.engine.is_exact then
    return modules[1] and modules or nil
  end
  local is_program, servers = {}, run.cluster.servers
  for _, path in ipairs(modules) do
    is_program[path] = true
  end
  for _, id in ipairs(lists.append({ servers and servers.client_host or nil }, run.opts.nodes)) do
    for _, note in ipairs(run.world:notes(id, "program")) do
      is_program[note.text] = true
    end
  end
  if servers then
    is_program[run.opts.engine.server.path] = true
  end
  return sorted.keys(is_program)
end

-- Returns the checksum of each file by its path. Unreadable files are left out.
---@param paths string[]
---@return table<string, string>
local function hashes_of(paths)
  local hashes = {}
  for first = 1, #paths, PATHS_AT_ONCE do
    local some = table.move(paths, first, first + PATHS_AT_ONCE - 1, 1, {})
    local listing = system.run(("cksum -- %s 2>/dev/null; true"):format(escape.command(some)))
    for hash, path in (listing or ""):gmatch("(%d+ %d+) ([^\n]+)") do
      hashes[format.clean(path)] = hash
    end
  end
  return hashes
end

--- Returns the provenance of a run, with checksums of its programs; nil if no program is known.
---@param run sim.Run
---@return sim.Provenance?
function provenance.of(run)
  if not run.programs then
    return nil
  end
  local environment = {}
  for _, name in ipairs(run.opts.engine.is_exact and LUA_VARIABLES or VARIABLES) do
    environment[name] = format.clean(os.getenv(name) or "")
  end
  return { arguments = json.array(printer.words(run.opts)), fingerprint = run.fingerprint,
    programs = hashes_of(run.programs), environment = environment }
end

---@class sim.Change
---@field kind "variable"|"changed"|"gone"|"new"
---@field name string the name of the environment variable, or the path of the program
---@field before string? the old value of a variable

--- Lists the environment variables and programs that differ between two runs.
---@param old sim.Provenance
---@param new sim.Provenance
---@return sim.Change[]
function provenance.changes(old, new)
  local changes = {}
  for _, name in ipairs(lists.append(lists.append({}, VARIABLES), LUA_VARIABLES)) do
    if old.environment[name] ~= new.environment[name] then
      table.insert(changes, { kind = "variable", name = name, before = old.environment[name] })
    end
  end
  for _, path in ipairs(sorted.keys(old.programs)) do
    if old.programs[path] ~= new.programs[path] then
      table.insert(changes, { kind = new.programs[path] and "changed" or "gone", name = path })
    end
  end
  for _, path in ipairs(sorted.keys(new.programs)) do
    if not old.programs[path] then
      table.insert(changes, { kind = "new", name = path })
    end
  end
  return changes
end

return provenance
