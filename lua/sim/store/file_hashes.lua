--- Hashes the files that the runs of a merge file have read, so that --merge can refuse parts
--- between which a graph, a network or a module was edited.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local from = require "sim.options.from"
local graph = require "sim.graph"
local groups = require "sim.options.groups"
local scripts = require "sim.options.scripts"
local sorted = require "hearsay.sorted"
local sources = require "sim.base.sources"
local system = require "sim.base.system"

local FNV_BASIS, FNV_PRIME = 0xcbf29ce484222325, 0x100000001b3
local BLOCK = 4096 -- bytes; a call for each byte of an executable would take seconds

local file_hashes = {}

---@type table<string, string> the hash of each text, since all rows of a comparison may have it
local known = {}

-- Continues an FNV-1a hash.
---@param hash integer
---@param text string
---@return integer
local function add(hash, text)
  for at = 1, #text, BLOCK do
    local bytes = { text:byte(at, at + BLOCK - 1) }
    for i = 1, #bytes do
      hash = (hash ~ bytes[i]) * FNV_PRIME
    end
  end
  return hash
end

--- Returns one hash of the contents of files. Their names are left out, since those may differ
--- between machines.
---@param paths string[]
---@return string
function file_hashes.of_files(paths)
  local hash = FNV_BASIS
  for _, path in ipairs(paths) do
    hash = add(hash, system.read(path) or path)
  end
  return ("%016x"):format(hash)
end

-- Adds the texts of the graph files and the modules that a run's script loads. They are named from
-- the script's folder, which may differ between machines.
---@param opts sim.Description a description with a single program
---@param texts table<string, string>
local function add_script_files(opts, texts)
  local found = scripts.graph(opts)
  if not found then
    return
  end
  local folder = assert(scripts.words(opts))[1]:match("^.*/") or ""
  for _, path in ipairs(found.paths) do
    local name = path:sub(1, #folder) == folder and path:sub(#folder + 1) or path
    texts[name] = system.read(path)
  end
end

--- Returns a hash for each file that a run reads besides its program, by the name of the file.
---@param opts sim.Description a run that has been resolved, so that its options' files were read
---@return table<string, string>? # nil if there is no such file
function file_hashes.of_run(opts)
  local texts, hashes = {}, {}
  for name, text in pairs(sources.all()) do -- such as --network, and what that file loads
    texts[name] = text
  end
  for _, one in ipairs(groups.all(opts)) do
    add_script_files(one, texts)
    for _, word in ipairs(one.program.script and {} or description.command(one)) do
      local path = word:match("^topology=(.+)")
      if path and system.is_file(graph.path(path)) then
        texts[path] = system.read(graph.path(path))
      end
    end
  end
  if opts.from then -- its modules may have the names of the new script's
    local old = {}
    add_script_files(from.old_alone(opts), old)
    for name, text in pairs(old) do
      texts["the old " .. name] = text
    end
  end
  for name, text in pairs(texts) do
    known[text] = known[text] or ("%016x"):format(add(FNV_BASIS, text))
    hashes[format.clean((name:gsub("^[./]*/", "")))] = known[text]
  end
  return next(hashes) and hashes or nil
end

--- Returns the hashes of several parts together. Raises a failure if they differ in a file. Parts
--- of releases up to 0.18.0 have no such hashes.
---@param list sim.Part[]
---@return table<string, string>?
function file_hashes.join(list)
  local hashes, firsts = {}, {}
  for _, part in ipairs(list) do
    local own = part.data["file-hashes"] or {}
    for _, name in ipairs(sorted.keys(own)) do
      hashes[name], firsts[name] = hashes[name] or own[name], firsts[name] or part.path
      if hashes[name] ~= own[name] then
        failure.raise(format.clean(("%s and %s ran with different versions of %s")
          :format(firsts[name], part.path, (name:gsub("^require ", "the module ")))))
      end
    end
  end
  return next(hashes) and hashes or nil
end

return file_hashes
