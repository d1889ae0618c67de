--- Remembers the run that the user saw last, and its files, so that `report` can show that run.

local assets = require "sim.base.assets"
local bundle = require "hearsay.bundle"
local clone = require "sim.program.clone"
local digest = require "hearsay.digest"
local escape = require "sim.base.escape"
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
---@field by string the command that showed it, such as "watch"
---@field command string? the `test` command that repeats it
---@field challenge string? whose limits count
---@field fingerprint string?
---@field problem string? why there was no run
---@field is_stored boolean? as store/latest

---@class sim.LastRun
---@field by string
---@field arguments string[]? those of `test`
---@field fingerprint string?
---@field problem string? why it cannot be repeated
---@field is_stored boolean?
---@field program string such as "./sim"
---@field note string? see sim.program.clone
---@field files table<string, string> the hash of each file that it read or looked for
---@field after string where store/latest led at that time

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

-- The folders that may hold the file: the store, and its stand-in for a read-only folder.
---@return string[]
local function places()
  local cache = assets.user_cache()
  return { STORE, cache and ("%s/stores/%s"):format(cache, hash_of((system.run("pwd -P")))) }
end

--- Makes the store, or else a folder in the user's cache.
---@return string? folder nil if neither can be written
function last_run.folder()
  return lists.find(places(), function(folder)
    local path = escape.path(folder)
    return system.run(("mkdir -p %s && test -w %s"):format(path, path))
  end)
end

-- `test` and Maelstrom move this link, so it shows whether one of them has run since.
---@return string
local function latest()
  return escape.terminal(system.run(("readlink %s/latest"):format(STORE)) or "")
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

--- Remembers a run. That is a convenience, so it is no failure if nothing can be written.
---@param seen sim.SeenRun
---@param opts sim.Description? with its program; nil if there was no run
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

--- Remembers the run that `explore` has shown: its finding or doubt, or else its first run.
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

--- The remembered run, unless store/latest is newer.
---@return sim.LastRun?
function last_run.read()
  local written = lists.find(places(), function(folder)
    return system.run("test -w " .. escape.path(folder .. "/."))
  end)
  local last = json.decode(system.read((written or STORE) .. "/" .. NAME) or "null")
  return type(last) == "table" and not check(last) and last.after == latest() and last or nil
end

--- The files that differ from those that a run has read.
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
