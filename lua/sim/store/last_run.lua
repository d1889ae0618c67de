--- Remembers the run that the user saw last, and its files, so that `report` can show that run.

local assets = require "sim.base.assets"
local bundle = require "hearsay.bundle"
local clone = require "sim.program.clone"
local digest = require "hearsay.digest"
local escape = require "sim.base.escape"
local folders = require "hearsay.folders"
local groups = require "sim.options.groups"
local inputs = require "hearsay.inputs"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local program = require "cli.program"
local program_files = require "sim.program.files"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local STORE, NAME, FORMAT = "store", "last-run.json", 1

---@class sim.SeenRun
---@field by string the command that showed the run, such as "watch"
---@field command string? the `test` command that repeats the run
---@field challenge string? the challenge whose limits apply
---@field fingerprint string?
---@field problem string? the error that prevented the run
---@field is_stored boolean? true if the run was saved as store/latest

---@class sim.LastRun
---@field by string
---@field arguments string[]? the arguments of `test` that repeat the run
---@field fingerprint string?
---@field problem string? why the run cannot be repeated
---@field is_stored boolean?
---@field program string such as "./sim"
---@field note string? a warning that edited files in a clone of Hearsay did not run
---@field files table<string, string> the hash of each file that the run read or looked for
---@field after string the target of store/latest when the run was remembered

local text = schema.text
local check = schema.object(
  { format = schema.exactly(FORMAT), by = text, program = text, files = schema.map(text),
    after = text },
  { arguments = schema.list(text), fingerprint = text, problem = text, note = text }, schema.any)

local last_run = {
  --- Whether this process has remembered a run.
  is_fresh = false,
}

---@param content string?
---@return string
local function hash_of(content)
  return content and ("%016x"):format(digest.bytes(content)) or "missing"
end

-- Returns the folders that may hold last-run.json: the store, and a fallback in the user's cache
-- for a read-only working folder.
---@return string[]
local function places()
  local cache = assets.user_cache()
  return { STORE, cache and ("%s/stores/%s"):format(cache, hash_of(folders.current())) }
end

--- Creates and returns the store folder, or a folder in the user's cache if the store is not
--- writable.
---@return string? # the folder; nil if neither is writable
function last_run.folder()
  return lists.find(places(), function(folder)
    return folders.make_all(folder) and folders.is_writable(folder)
  end)
end

-- Returns the target of store/latest. `test` and Maelstrom update this link, so a new target shows
-- that one of them has run.
---@return string
local function latest()
  return escape.terminal(folders.read_link(STORE .. "/latest") or "")
end

---@return table<string, string>
local function hashes_of_inputs()
  local hashes = {}
  for _, path in ipairs(lists.filter(inputs.all(), utf8.len)) do
    if not (bundle.is_embedded and tree.is_below(path, bundle.root)) then
      hashes[path] = hash_of((system.read(path)))
    end
  end
  for _, path in ipairs(lists.filter(inputs.changed(), utf8.len)) do
    hashes[path] = "changed during the run"
  end
  return hashes
end

---@param seen sim.SeenRun
---@return string[]?
local function arguments_of(seen)
  local words = seen.command and kinds.command_words(seen.command:sub(#(program.sim .. " test ")))
  if words and seen.challenge and not lists.contains(words, "--challenge") then
    return lists.append({ "--challenge", seen.challenge }, words)
  end
  return words
end

--- Saves a run in last-run.json. This is only a convenience, so a failed write is ignored.
---@param seen sim.SeenRun
---@param opts sim.Description? the run's options, including its program; nil if nothing ran
function last_run.remember(seen, opts)
  local folder, problem = last_run.folder(), seen.problem
  if not folder then
    return
  end
  if opts then
    for _, one in ipairs(groups.programs(opts)) do
      program_files.note(one)
    end
    if not (problem or opts.engine.is_virtual) then
      problem = "it ran in real time"
    end
  end
  local note = clone.note() -- adds to the inputs
  local is_text, encoded = pcall(json.encode, { format = FORMAT, by = seen.by,
    arguments = arguments_of(seen), fingerprint = seen.fingerprint,
    problem = problem and escape.terminal(problem), files = hashes_of_inputs(),
    is_stored = seen.is_stored, program = program.sim, note = note, after = latest() }, true)
  system.write(folder .. "/" .. NAME, is_text and encoded .. "\n" or "")
  last_run.is_fresh = true
end

--- Remembers the run that `challenge` has shown.
---@param result sim.Grade?
function last_run.remember_grade(result)
  if not result then
    return
  end
  local shown = result.shown and result.shown.command
  local command = result.is_passed and result.doubts[1] and result.doubts[1].command or shown
  last_run.remember({ by = "challenge", command = command, problem = result.problem,
    challenge = command == shown and result.task.limits and result.task.name or nil }, result.opts)
end

--- Remembers the run that `explore` has shown. This is the first failure, or else the first
--- doubtful pass, or else the first run.
---@param totals sim.Totals
---@param first_command string?
---@param opts sim.Description
function last_run.remember_search(totals, first_command, opts)
  local failed = totals.failures[1]
  local shown = failed and (failed.shrunk or failed) or totals.doubts[1]
  local command = shown and shown.command or first_command
  if command then
    last_run.remember({ by = "explore", command = command }, opts)
  end
end

--- Returns the remembered run, or nil if there is none or store/latest is newer.
---@return sim.LastRun?
function last_run.read()
  local written = lists.find(places(), function(folder)
    return folders.is_writable(folder .. "/.")
  end)
  local last = json.decode(system.read((written or STORE) .. "/" .. NAME) or "null")
  return type(last) == "table" and not check(last) and last.after == latest() and last or nil
end

--- Returns the files that have changed since the remembered run read them.
---@param last sim.LastRun
---@return string[]
function last_run.changed_files(last)
  local changed = lists.filter(sorted.keys(last.files), function(path)
    return hash_of((system.read(path))) ~= last.files[path]
  end)
  local is_named = {}
  for _, path in ipairs(tree.shortened(changed)) do
    is_named[path] = true
  end
  return sorted.keys(is_named)
end

return last_run
