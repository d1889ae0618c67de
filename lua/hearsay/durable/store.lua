--- The one store of a node: it loads the objects of hearsay.durable, and commits their changes.
---
--- A commit takes the changes of all objects. It happens only while no task is halfway between two
--- waits: the output gate (core/node/disk/gate.h) asks for it between tasks, and a task asks for it
--- only when it is about to wait. So after a crash, either all changes that a task has made between
--- two waits are there, or none.

local cluster = require "hearsay.internal.cluster"
local file = require "hearsay.durable.file"
local gate = require "hearsay.gate"
local host = require "hearsay.host"
local intake = require "hearsay.internal.intake"
local lists = require "hearsay.internal.lists"
local names = require "hearsay.durable.names"
local node = require "hearsay"
local shelves = require "hearsay.durable.shelf"

---@class hearsay.durable.store
---@field file hearsay.durable.file.File nil until the store is open
local store = {}

local all = {} ---@type hearsay.durable.shelf.Shelf[]
local by_name = {} ---@type table<string, hearsay.durable.shelf.Shelf?>
local dropped = {} ---@type table<string, true?>
local has_opaque_change = false -- whether a gated opaque object has a piece that waits
local run_note ---@type hearsay.durable.names.Note? says that this script has run

-- An opaque object that is not gated may be large, or have no valid state at present. So it must
-- neither slow down nor fail the commits of others.
---@param shelf hearsay.durable.shelf.Shelf
local function collect_apart(shelf)
  local ok, why = pcall(shelf.form.collect, shelf.form)
  if not ok and shelf.failure ~= why then
    node.log("hearsay: warning cannot store %s: %s", shelf.name, why)
  end
  shelf.failure = not ok and why or nil
end

---@param add fun(key: string, piece: string)
local function add_queues(add)
  for _, shelf in ipairs(all) do
    shelf.first = shelf.is_replacing and store.file:next_offset(shelf.key) or nil
    for _, piece in ipairs(shelf.queue) do
      add(shelf.key, piece)
    end
  end
end

local function write_queues()
  store.file:commit(add_queues)
  for _, shelf in ipairs(all) do
    if shelf.queue[1] then
      shelf.queue = {}
    end
    local first = shelf.first
    if first then
      store.file.logs:retain(shelf.key, shelf.spare or first)
      shelf.spare = shelf.spare and first
    end
    shelf.is_wanted, shelf.is_replacing, shelf.first = nil, nil, nil
  end
end

--- Writes all changes so far as one commit. Raises if an object has a state that is not JSON. Call
--- it only in a task that has no changes of its own, or that is about to wait.
---@param is_background? boolean whether no message waits for it
function store.commit(is_background)
  host.next_slice(true)
  for _, shelf in ipairs(all) do
    local form = shelf.form
    if shelf.is_loaded and (shelf.is_gated or shelf.is_wanted or not form.is_opaque) then
      has_opaque_change = form:collect() and form.is_opaque and shelf.is_gated or has_opaque_change
    elseif shelf.is_loaded and is_background then
      collect_apart(shelf)
    end
  end
  for _, shelf in ipairs(all) do
    if shelf.queue[1] or shelf.is_replacing or shelf.is_wanted then
      write_queues()
      break
    end
  end
  gate.committed(has_opaque_change)
  has_opaque_change = false
end

--- Commits, and waits until all changes so far are on disk.
---@param shelf hearsay.durable.shelf.Shelf the object that the caller is interested in
---@return boolean? ok
---@return string? why
function store.save(shelf)
  if shelf.form.is_opaque and not shelf.is_gated then
    shelf.form:collect() -- if this raises, only the caller fails
  end
  store.commit()
  return store.file.logs:sync()
end

---@return boolean
local function has_unreported_change()
  for _, shelf in ipairs(all) do
    if shelf.is_loaded and shelf.is_gated and shelf.form.is_opaque and shelf.form:has_changed() then
      return true
    end
  end
  return false
end

-- Returns the names of the files in which release 0.18.0 has kept the script's objects.
---@return string[]
local function find_old_files()
  local found = {}
  for _, shelf in ipairs(all) do
    found[#found + 1] = not shelf.form.is_new_kind and shelf:find_old_file() or nil
  end
  return found
end

--- Opens the store, unless it is open. Raises if it has an object that the script does not keep.
---@return hearsay.durable.file.File
function store.open()
  if store.file then
    return store.file
  end
  local is_missing = not (host.has_file(file.NAME) or host.has_file(file.NAME .. "+salvage"))
  local old_files = is_missing and find_old_files() or {}
  if old_files[1] then
    require("hearsay.durable.import").refuse_moved(old_files)
  end
  local opened = file.open()
  local has_objects
  has_objects, run_note = names.settle(opened, by_name, dropped)
  if has_objects then
    cluster.note_all_started()
  end
  if opened.logs:recovered().dropped_bytes then
    node.log("hearsay: warning %s is salvaged. Any object may have lost its latest changes, and "
      .. "objects that were changed together may no longer agree", file.NAME)
  end
  store.file = opened
  gate.open(opened.logs, store.commit, has_unreported_change)
  return opened
end

--- Raises if one of these files has an object of release 0.18.0 that the script does not drop.
---@param file_names string[] logs that the script has not opened
function store.settle_old_files(file_names)
  if store.file and names.is_fresh(store.file) then
    return
  end
  local why = require("hearsay.durable.import").settle_rest(file_names, dropped, store)
  if why then
    all = {} -- an object that had stored its first state could no longer take over that file
    error(why, 0)
  end
end

-- Loads an object from the store's file. After a salvage, it writes the object again without gaps.
---@param shelf hearsay.durable.shelf.Shelf
local function load_stored(shelf)
  local form, lost, kept = shelf.form, 0, 0
  local pieces = store.file:pieces(shelf.key, function(count)
    lost = lost + count
    return not form.needs_order
  end)
  local function counted()
    local piece, offset = pieces()
    kept = kept + (piece and 1 or 0)
    return piece, offset
  end
  local source = { name = ('"%s" in %s'):format(shelf.name, file.NAME), pieces = counted,
    logs = store.file.logs, chunks = shelves.chunks_key(shelf.name) }
  form:load(source)
  if lost == 0 and not source.is_cut_short then
    return
  end
  node.log("hearsay: warning %s", form.needs_order
    and ("%s has lost all changes since its first damaged write. Its peers will send it what they "
      .. "have"):format(source.name)
    or ("%s has lost the changes of up to %d of its %d writes"):format(source.name, lost,
      lost + kept))
  form:rewrite()
end

--- Loads an object, and stores its changes from then on. Call it at init.
---@param shelf hearsay.durable.shelf.Shelf
function store.load(shelf)
  store.open()
  local was_changed = shelf.is_changed
  intake.is_loading, shelf.is_merging_stored = true, true
  local old_file = not shelf.form.is_new_kind and shelf:find_old_file()
  if not (old_file and require("hearsay.durable.import").load(store.file, shelf, old_file)) then
    load_stored(shelf)
  end
  intake.is_loading, shelf.is_merging_stored, shelf.is_loaded = false, false, true
  if shelf.form.is_opaque then
    gate.add_opaque(shelf.is_gated)
  end
  if run_note and not lists.find(all, function(other) return not other.is_loaded end) then
    names.commit(store.file, run_note)
  end
  if was_changed or shelf.queue[1] then
    shelf:hold_messages()
  end
end

--- Gives an object its place in the store. Call it in the script's main part.
---@param shelf hearsay.durable.shelf.Shelf
---@param form hearsay.durable.Form
function store.add(shelf, form)
  if by_name[shelf.name] then
    require("hearsay.internal.misuse").raise(
      ('hearsay.durable: two objects have the name "%s"'):format(shelf.name))
  end
  shelf.form, shelf.key = form, shelf.name .. " " .. form.kind
  by_name[shelf.name] = shelf
  table.insert(all, shelf)
end

--- Deletes the object of this name when the store opens, unless the script keeps one.
---@param name string
function store.drop(name)
  dropped[name] = true
end

return store
