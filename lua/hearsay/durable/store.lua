--- The one store of a node: it loads the objects of hearsay.durable, and commits their changes.
---
--- A change takes this way from a handler to the disk:
---
--- 1. The object's method calls `note_change` of registry.lua, which finds the object's shelf.
--- 2. The shelf (shelf.lua) closes the output gate (core/node/disk/gate.h), so the reply is held.
--- 3. Between two tasks, the gate calls `store.commit`. The form of each object (keyed.lua,
---    set.lua, state.lua or crdt/map/disk.lua) turns its changes into pieces of text.
--- 4. file.lua appends all pieces to the store's log as one commit.
--- 5. That log is an ordinary hearsay.log (core/store/log.h), which writes each entry as a record
---    of its file (core/store/wal.h).
--- 6. The gate has that file synced (core/process/sync_thread.h), and lets the reply go.
---
--- A commit happens only while no task is halfway between two waits: a task asks for one only when
--- it is about to wait. So after a crash, either all changes that a task has made between two waits
--- are there, or none.

local cluster = require "hearsay.internal.cluster"
local file = require "hearsay.durable.file"
local folder = require "hearsay.internal.folder"
local gate = require "hearsay.gate"
local host = require "hearsay.host"
local intake = require "hearsay.internal.intake"
local lists = require "hearsay.internal.lists"
local names = require "hearsay.durable.names"
local node = require "hearsay.core"
local registry = require "hearsay.durable.registry"
local room = require "hearsay.durable.room"

---@class hearsay.durable.store
---@field file hearsay.durable.file.File nil until the store is open
---@field before_commit? fun() see hearsay.durable.own_class
local store = {}

local has_opaque_change = false -- whether an opaque object has a piece that waits
local run_note ---@type hearsay.durable.names.Note? says that this script has run
local old_files ---@type hearsay.durable.old_files? nil unless the folder has other files

---@param add fun(key: string, piece: string)
local function add_queues(add)
  for _, shelf in ipairs(registry.all) do
    shelf.first = shelf.is_replacing and store.file:next_offset(shelf.key) or nil
    for _, piece in ipairs(shelf.queue) do
      add(shelf.key, piece)
    end
  end
end

local function write_queues()
  store.file:commit(add_queues)
  for _, shelf in ipairs(registry.all) do
    if shelf.queue[1] then
      shelf.queue = {}
    end
    local first = shelf.first
    if first then
      store.file.logs:retain(shelf.key, shelf.spare or first)
      shelf.spare = shelf.spare and first
    end
    shelf.is_replacing, shelf.first = nil, nil
  end
end

--- Call this after each change of the file that is not a commit.
store.note_sizes = room.note_sizes

--- Call this with the length of a chunk that goes into the file ahead of its commit.
store.expect = room.expect

--- Writes all changes so far as one commit. Raises if an object has a state that is not JSON. Call
--- it only in a task that has no changes of its own, or that is about to wait.
function store.commit()
  host.next_slice(true)
  if store.before_commit then
    store.before_commit()
  end
  for _, shelf in ipairs(registry.all) do
    if shelf.is_loaded and shelf.form:collect() and shelf.form.is_opaque then
      has_opaque_change = true
    end
  end
  local bytes = 0
  for _, shelf in ipairs(registry.all) do
    for _, piece in ipairs(shelf.queue) do
      bytes = bytes + #piece
    end
  end
  if store.file then
    room.write(write_queues, bytes)
  end
  gate.committed(has_opaque_change)
  has_opaque_change = false
end

---@return boolean
local function has_unreported_change()
  for _, shelf in ipairs(registry.all) do
    if shelf.is_loaded and shelf.form.is_opaque and shelf.form:has_changed() then
      return true
    end
  end
  return false
end

--- Opens the store, unless it is open. Raises if it has an object that the script does not keep.
---@return hearsay.durable.file.File
function store.open()
  if store.file then
    return store.file
  end
  old_files = folder.other_files()[1] and require "hearsay.durable.old_files"
  if old_files and not (host.has_file(file.NAME) or host.has_file(file.NAME .. "+salvage")) then
    old_files.refuse_moved()
  end
  local opened = file.open()
  local has_objects
  has_objects, run_note = names.settle(opened, registry.by_name, registry.dropped)
  if has_objects then
    cluster.note_all_started()
  elseif not opened:keys()[1] and not (old_files and old_files.find()[1]) then
    names.commit(opened, { is_fresh = true })
  end
  if opened.logs:recovered().dropped_bytes then
    node.log("hearsay: warning %s is salvaged. Any object may have lost its latest changes, and "
      .. "objects that were changed together may no longer agree", file.NAME)
  end
  store.file = opened
  gate.open(opened.logs, store.commit, has_unreported_change)
  return opened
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
    logs = store.file.logs, chunks = file.chunks_key(shelf.name) }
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

--- Loads an object, and stores its changes from then on. Call it at init, once the store is open.
---@param shelf hearsay.durable.shelf.Shelf
function store.load(shelf)
  local was_changed = shelf.is_changed
  intake.is_loading, shelf.is_merging_stored = true, true
  if not (old_files and old_files.import(store.file, shelf)) then
    load_stored(shelf)
  end
  intake.is_loading, shelf.is_merging_stored, shelf.is_loaded = false, false, true
  store.note_sizes()
  if shelf.form.is_opaque then
    gate.add_opaque()
  end
  if run_note and not lists.find(registry.all, function(other) return not other.is_loaded end) then
    names.commit(store.file, run_note)
  end
  if was_changed or shelf.queue[1] then
    gate.change()
  end
end

return store
