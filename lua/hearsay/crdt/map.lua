--- A replicated map from strings to values, counters and sets. Entries can be removed, and can
--- expire. hearsay.crdt describes what all types have in common.
--
--     local node = require "hearsay"
--     local shop = require("hearsay.durable").keep("shop", require("hearsay.crdt.map").new())
--     require("hearsay.crdt.gossip").start(shop)
--
--     shop:on_change(function(key, value) print(key, value) end)
--
--     node.on("open", function()
--       shop:put("motd", { text = "Hello" })
--       shop:increment("visits")
--       shop:add("tills", node.id, { ttl = 5 })  -- gone after 5 s, unless it is added again
--       shop:remove("closed")
--       return { type = "open_ok", theme = shop:get("theme") or "light" }
--     end)
--
-- Every node reads and changes its own copy without waiting. A node sees a change only together
-- with all changes that its writer had seen (causal consistency). A node without a disk starts
-- empty, and may show an older state than before its restart until it has caught up.
--
-- **Defaults.** Apply a default when you read, as with the theme above. Never write one at the
-- start, even if `has` says that the key is missing. A node with a new disk has not heard of the
-- cluster's value yet, so its default would be the later write, and win everywhere.
--
-- **Concurrent changes.** The first write decides the kind of a key, until the key is removed.
--
--     put, put             the later one by the writers' wall clocks wins
--     increment, increment both count
--     add, discard         the add wins
--     a write, remove      the write stays. A counter keeps the whole share of the writing node
--     two kinds            a set hides a counter, and both hide a value; each node logs a warning.
--                          The next write drops what is hidden
--
-- A counter is the sum of one *share* for each incarnation of a node. An *incarnation* lasts from
-- one start of the node to the next. So if n0 adds 2, restarts, and adds 3, there are two shares.
--
-- **Time to live.** A write with `ttl` expires after that many seconds. Write it again or `renew`
-- it to keep it. Nodes send the time that is left, so no clocks need to agree. A copy at another
-- node lasts longer by the delay of its message. Many expiries at once take a lot of CPU time.
--
-- A durable node that restarts subtracts its downtime, which it measures by its wall clock and then
-- corrects by those of its peers. With a wrong clock, entries can still expire early or late.
--
-- **Messages.** Each node sends its changes to every other node, so the map suits tens of nodes.
-- Nodes also compare a hash every 5 s. If it differs, a node sends its version vector to one peer
-- at a time, and gets what it lacks. hearsay.flow bounds all messages, also with large values.
--
-- **Memory and disk** grow and shrink with the live entries. A node also keeps:
--
--   - the latest removals: at most 256, plus one for every two values, shares or elements
--   - a counter's share for each incarnation that has changed it, until the key is removed
--   - a value that has lost against a concurrent one, until the next write to its key
--   - a tombstone for each expired write, for about as long as the write had lived; after a
--     restart, for up to the longest time to live in the map
--   - a name and a count for each incarnation that has writes in the map. Other incarnations are
--     forgotten once all nodes have been up and in contact for about a minute.
--
-- **An old copy of a disk**, such as a restored backup, is repaired by the other nodes, and the
-- node logs a warning if it detects the case. But if an entry was removed after the copy was made,
-- and its writer has since been forgotten, the copy brings that entry back on all nodes. An empty
-- disk never brings an entry back.
-- @module hearsay.crdt.map

-- A durable node that restarts subtracts its downtime, which it measures by its wall clock. Once it
-- hears from its peers, it corrects this estimate using the median of all wall clocks:
--
--   - If it has subtracted too much, entries get the time back, up to what they had on disk.
--   - If it has subtracted too little, it subtracts the rest only if its clock went back by more
--     than a minute.
--   - With an even number of nodes there are two medians. The node uses the median that keeps
--     entries longer.
--   - Writes that the node stored before it heard from any peer are dated by its uncorrected clock.
--     If that clock was behind, they expire early by the same amount after the next restart. But if
--     the clock had stepped back by 10 s or more, the node subtracts no downtime from these writes.
--   - If the node writes 16 MiB before it hears from a peer, the correction no longer restores
--     entries that have expired.

-- **Invariants:**
--
-- 1. A node shows a change only together with all changes that its writer had seen, and never shows
--    half of a change.
-- 2. A durable node sends only what is on its disk.
-- 3. A local expiry removes nothing from other nodes, unless the clock runs over twice as fast.
-- 4. A single wrong wall clock hides entries only at its own node, and only until that node hears
--    from the others. The exceptions are under "Time to live".
-- 5. Apart from that, a write that has expired at a running node does not return there.
-- 6. Nodes that can communicate eventually agree, even if one starts from an old copy of its disk.
-- 7. An incarnation is forgotten only once no node has its writes or lacks its removals.
-- 8. A node serves either all of its stored map or none of it, however large the map is.
-- 9. A change costs each peer about the same, however many nodes there are, unless links fail.
-- 10. Memory, disk space and time are proportional to the live entries and set elements.
--
-- Sources: P. S. Almeida, A. Shoker, C. Baquero, Delta State Replicated Data Types, JPDC 111, 2018,
-- for dot stores, causal contexts and delta intervals. V. Enes, C. Baquero, P. S. Almeida,
-- A. Shoker, Join Decompositions for Efficient Synchronization of CRDTs after a Network Partition,
-- 2016, for digest-driven repair. `lua/hearsay/crdt/map/sync.lua` explains the protocol.

local brief = require "hearsay.brief"
local changes = require "hearsay.crdt.changes"
local codes = require "hearsay.codes"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"
local malformed = require "hearsay.malformed"
local map_delta = require "hearsay.crdt.map.delta"
local map_store = require "hearsay.crdt.map.store"
local misuse = require "hearsay.internal.misuse"
local names = require "hearsay.crdt.names"
local registry = require "hearsay.durable.registry"
local slots = require "hearsay.crdt.map.slots"
local sorted = require "hearsay.sorted"
local table_use = require "hearsay.internal.table_use"
local take_options = require "hearsay.take_options"
local undo = require "hearsay.internal.undo"
local updates = require "hearsay.crdt.map.updates"

local change, now, refresh = updates.change, updates.now, updates.refresh
local VALUE, COUNTER, SET = map_store.VALUE, map_store.COUNTER, map_store.SET
local KIND_NAMES = { "a value", "a counter", "a set" }
local MAX_COUNT = 1 << 53
local MAX_TTL = 1e9 -- seconds
local MAX_WARNINGS = 10

---@class hearsay.crdt.map.Map
---@field store hearsay.crdt.map.store.Store
---@field node? table the hearsay module; nil in plain Lua
---@field _replica? string the writer's name, if the script has chosen one
---@field changes? hearsay.crdt.changes.Changes
---@field touched string[] the keys and set elements ("slots", see hearsay.crdt.map.slots) that the
---  current change has modified; empty unless there are callbacks
---@field olds table<string, string|false> the JSON text that each item of `touched` had before the
---  change, or false if it had no value
---@field timer? table the periodic timer that deletes expired entries
---@field pending? hearsay.crdt.map.Pending
---@field disk? hearsay.crdt.map.disk.Disk
---@field _wall_clocks? hearsay.crdt.map.clocks.Clocks the peers' wall clocks; nil unless the map is
---  replicated
local Map = { __name = "hearsay.map" }
Map.__index = Map
Map.__hearsay_data = false

local map = {}

--- Creates an empty map. Pass it to `hearsay.crdt.gossip` to replicate it.
---@param options? { replica: string? } `replica` names the writer outside a node. The name must be
---   new for each map
---@return hearsay.crdt.map.Map
function map.new(options)
  options = take_options("map.new", { replica = { "string" } }, options or {})
  local node = package.loaded.hearsay
  local store, warnings = map_store.new(), 0
  function store.on_conflict(key)
    warnings = warnings + 1
    if node and warnings <= MAX_WARNINGS then
      node.log("hearsay: warning map: nodes have written different kinds to the key %s at the same "
        .. "time. It is now %s", brief(key), KIND_NAMES[store:kind_of(key)])
    end
  end
  return registry.note_new(setmetatable({ store = store, node = node, _replica = options.replica,
    touched = {}, olds = {} }, Map))
end

-- Every public method calls this first. It validates `self` and the key, completes any interrupted
-- change, and deletes expired entries. Its errors point to the line of the script that called the
-- method.
---@param self hearsay.crdt.map.Map
---@param method string
---@param key any
local function begin(self, method, key)
  if getmetatable(self) ~= Map then
    misuse.raise(("map.%s: expected its map, so call it with a colon"):format(method))
  elseif type(key) ~= "string" or not utf8.len(key) then
    misuse.raise(("map.%s: expected a key, a string of UTF-8, got %s"):format(method,
      type(key) == "string" and "other bytes" or type(key)))
  end
  refresh(self)
end

---@param method string
---@param value any
---@return string
local function encode(method, value)
  local ok, text = pcall(json.encode, value, true)
  if not ok then
    error(("map.%s: expected a JSON value: %s"):format(method, text), 3)
  end
  intake.check_depth(value)
  return text
end

---@param text string?
---@return any
local function decode(text)
  return text and (json.decode(text, false, true))
end

---@param method string
---@param options any
---@return number|false # the time to live in milliseconds, or false if the write does not expire
local function time_to_live(method, options)
  if options == nil then
    return false
  end
  local first = type(options) == "table" and next(options)
  if first ~= nil and (first ~= "ttl" or next(options, first) ~= nil) then
    error(("map.%s: expected options such as { ttl = 5 }, got %s"):format(method,
      brief(options)), 3)
  end
  local ttl = options.ttl
  if ttl ~= nil and not (type(ttl) == "number" and ttl >= 0 and ttl <= MAX_TTL) then
    error(("map.%s: ttl must be seconds from 0 to 10^9, got %s"):format(method, brief(ttl)), 3)
  end
  return ttl ~= nil and ttl * 1000
end

---@param self hearsay.crdt.map.Map
---@param name string
---@return integer # how many events of this replica the map has applied
local function count_of(self, name)
  local life = self.store.lives[name]
  return life and life.count or 0
end

---@param self hearsay.crdt.map.Map
---@param method string
---@return string
local function writer(self, method)
  if not self._replica and not (self.node and rawget(self.node, "id")) then
    error(("map.%s: a node can change a map only after init, so use node.on_init. Outside a node, "
      .. "give map.new a replica"):format(method), 3)
  elseif self._wall_clocks then -- peers know a replicated map by its name, so it must not change
    return names.reserved(self)
  end
  return self._replica or names.for_change(self, count_of, self.store.lives)
end

-- Raises if the key already holds a different kind of entry (value, counter or set). That need not
-- be a bug in the script, since another node may have written the key first. So the error is a
-- Maelstrom protocol error, which a handler returns to its client.
---@param self hearsay.crdt.map.Map
---@param method string
---@param key string
---@param kind integer
local function check_kind(self, method, key, kind)
  local found = self.store:kind_of(key)
  if found and found ~= kind then
    codes.refuse(errors.new("precondition_failed",
      ("map.%s: the key %s holds %s, not %s; remove it first")
        :format(method, brief(key), KIND_NAMES[found], KIND_NAMES[kind])))
  end
end

---@param self hearsay.crdt.map.Map
---@param name string the writer's name
---@param key string
---@return hearsay.crdt.map.store.Cell?
local function own_share(self, name, key)
  for _, cell in ipairs(self.store:collect({}, key, COUNTER)) do
    if cell.life.name == name then
      return cell
    end
  end
end

--- Returns a copy of the value of a key. A counter is an integer. A set is an array, in the order
--- of its elements' JSON texts.
---@param key string
---@return any value nil if there is none
function Map:get(key)
  begin(self, "get", key)
  return decode(self.store:text_of(key))
end

--- Whether the map has a key. If `element` is given, whether the key's set contains it. O(1).
---@param key string
---@param element? any
---@return boolean
function Map:has(key, element)
  begin(self, "has", key)
  if element == nil then
    return self.store:kind_of(key) ~= nil
  end
  return self.store:collect({}, key, SET, encode("has", element))[1] ~= nil
end

--- Writes a value, which replaces the key's values that this node has seen. The map stores a copy.
---
--- Like the other writes, it raises error 22 (precondition-failed) if the key holds a different
--- kind of entry, here a counter or a set. In a handler, that error becomes the reply.
---@param key string
---@param value any any JSON value, including json.null
---@param options? { ttl: number? } `ttl` is the seconds until the value expires; by default it
---  never does
function Map:put(key, value, options)
  begin(self, "put", key)
  local name, text = writer(self, "put"), encode("put", value)
  local ms = time_to_live("put", options)
  check_kind(self, "put", key, VALUE)
  if #text > #(self.store:text_of(key) or "") then
    intake.check_memory(key, value)
  end
  local time = math.floor((self.node and self.node.wall_time() or os.time()) * 1000)
  change(self, name, key, self.store:collect({}, key, VALUE),
    { kind = VALUE, texts = { text }, ms = ms, time = time })
end

--- Adds to a counter, which begins at 0. Raises error 14 (abort) if the counter would leave the
--- range of ±2^53.
---@param key string
---@param amount? integer (default 1) may be negative
---@param options? { ttl: number? } `ttl` is the seconds until the total that this node has added
---  since its start expires
---@return integer # the new value
function Map:increment(key, amount, options)
  begin(self, "increment", key)
  if amount == nil then
    amount = 1
  elseif math.type(amount) ~= "integer" then
    error("map.increment: expected an integer, got " .. brief(amount), 2)
  end
  local name, ms = writer(self, "increment"), time_to_live("increment", options)
  check_kind(self, "increment", key, COUNTER)
  local own = own_share(self, name, key)
  if not own then
    intake.check_memory(key)
  end
  local share, sum = own and decode(own.text) or 0, decode(self.store:text_of(key)) or 0
  if math.max(math.abs(share + 0.0 + amount), math.abs(sum + 0.0 + amount)) >= MAX_COUNT then
    codes.refuse(errors.new("abort", ("map.increment: %d and %d exceed 2^53"):format(sum, amount)))
  end
  change(self, name, key, { own },
    { kind = COUNTER, texts = { tostring(share + amount) }, ms = ms })
  return sum + amount
end

--- Adds an element to a set. Adding it again replaces its time to live.
---@param key string
---@param element any any JSON value; 1, 1.0 and "1" are different
---@param options? { ttl: number? } `ttl` is the seconds until this element expires
---@return boolean # whether it is new
function Map:add(key, element, options)
  begin(self, "add", key)
  local name, text = writer(self, "add"), encode("add", element)
  local ms = time_to_live("add", options)
  check_kind(self, "add", key, SET)
  local cells = self.store:collect({}, key, SET, text)
  local is_new = cells[1] == nil
  if is_new then
    intake.check_memory(key, element)
  end
  change(self, name, key, cells, { kind = SET, texts = { text }, ms = ms })
  return is_new
end

--- Removes an element from a set. Removing the last element also removes the key.
---@param key string
---@param element any
---@return boolean # whether the set had it
function Map:discard(key, element)
  begin(self, "discard", key)
  local name, text = writer(self, "discard"), encode("discard", element)
  check_kind(self, "discard", key, SET)
  local cells = self.store:collect({}, key, SET, text)
  local was_there = cells[1] ~= nil
  change(self, name, key, cells)
  return was_there
end

--- Removes a key of any kind, with all writes to it that this node has seen. To remove one element
--- of a set, use `discard`.
---@param key string
---@param ... any
---@return boolean # whether the map had it
function Map:remove(key, ...)
  begin(self, "remove", key)
  -- Real nodes check this too: with an element, the call would remove the whole set.
  expect.that("map.remove", ... == nil, "only a key", ..., "discard removes one element of a set")
  local name, kind = writer(self, "remove"), self.store:kind_of(key)
  if kind then
    change(self, name, key, self.store:collect({}, key, kind))
  end
  return kind ~= nil
end

--- Gives an entry a new time to live: its value, all elements of its set, or the amount that this
--- node has added to its counter. Amounts that the node added before a restart are not renewed.
--- This is a write, so it wins over a concurrent remove.
---@param key string
---@param ttl number seconds from now
---@return boolean # false if there is nothing to renew, for example because the entry has expired
function Map:renew(key, ttl)
  begin(self, "renew", key)
  local name, ms = writer(self, "renew"), time_to_live("renew", { ttl = ttl or false })
  local store = self.store
  local kind, own = store:kind_of(key), own_share(self, name, key)
  if kind == VALUE then
    -- The renewed value keeps its original timestamp, so that a concurrent put still wins.
    local cell = store:winner(key)
    change(self, name, key, store:collect({}, key, VALUE),
      { kind = VALUE, texts = { cell.text }, ms = ms, time = cell.time })
  elseif kind == SET then
    change(self, name, key, store:collect({}, key, SET),
      { kind = SET, texts = sorted.keys(store.kinds[SET][key]), ms = ms })
  elseif own then
    change(self, name, key, { own }, { kind = COUNTER, texts = { own.text }, ms = ms })
  else
    return false
  end
  return true
end

--- Returns the keys, in byte order. O(all keys).
---@param prefix? string return only the keys that begin with this prefix
---@return string[]
function Map:keys(prefix)
  prefix = prefix or ""
  begin(self, "keys", prefix)
  local found = {}
  for _, entries in ipairs(self.store.kinds) do
    for key in pairs(entries) do
      if key:sub(1, #prefix) == prefix then
        found[key] = true
      end
    end
  end
  return json.array(sorted.keys(found))
end

--- Returns a copy of all entries. `pairs(map)` visits such a copy, in the order of `keys`.
---@return table<string, any>
function Map:value()
  begin(self, "value", "")
  local entries = {}
  for _, key in ipairs(self:keys()) do
    entries[key] = decode(self.store:text_of(key))
  end
  return entries
end

-- Visits the entries as they are now, in the order of `keys`.
---@return fun(): string?, any
function Map:__pairs()
  local entries, place = self:value(), 0
  local keys = sorted.keys(entries)
  return function()
    place = place + 1
    return keys[place], entries[keys[place]]
  end
end

--- Registers a function to call whenever a key's value changes, whether through this node, another
--- node, or expiry. A renewal does not count as a change. hearsay.crdt says how callbacks run.
---
--- For a set, the function is called once for each element: `value` is an element that was added,
--- or `old` is an element that was removed. A durable map also reports the entries that it loads.
---@param fn fun(key: string, value: any, old: any) nil stands for no entry
function Map:on_change(fn)
  begin(self, "on_change", "")
  self.changes = changes.listen(self.changes, fn, function(slot, new, old)
    return slots.split(slot), decode(new), decode(old)
  end)
  slots.watch(self)
end

--- Returns the map's whole state, for `merge` on another replica. It includes the time that each
--- entry has left.
---@return table
function Map:state()
  begin(self, "state", "")
  return map_delta.make(self.store, {}, now(self), true)
end

-- Applies a delta. hearsay.crdt.map.receiver calls this for the deltas of peers.
---@param delta any[] a delta that has passed map_delta.check and map_delta.fits
---@param origin number the time on this node's clock to which the delta's deadlines are relative
---@param chunks? hearsay.crdt.map.delta.Chunks
---@return boolean # whether anything was new
function Map:apply(delta, origin, chunks)
  refresh(self)
  self.pending = { delta = delta, origin = origin, chunks = chunks }
  return updates.complete(self)
end

-- Reports the loaded entries to the callbacks; hearsay.crdt.map.disk calls this after loading. It
-- uses an iterator, because queueing a change for each entry would take more memory than the map.
function Map:_report_loaded()
  if self.changes then
    local shown, place = slots.shown_cells(self.store), 0
    function self.changes.backlog()
      place = place + 1
      local cell = shown[place]
      if cell then
        return cell.key, cell.text
      end
    end
    self.changes:deliver()
  end
  updates.finish(self)
end

-- Completes any interrupted change, and deletes expired entries. The replication and disk modules
-- call this before they read the store.
function Map:refresh()
  refresh(self)
end

--- Merges the result of another replica's `state` into this map. No error undoes that.
---@param state table
---@return boolean? # whether anything was new; nil on an error, which leaves the map unchanged
---@return hearsay.errors.err? # malformed_request
function Map:merge(state)
  begin(self, "merge", "")
  local ok, err = map_delta.check(state)
  if not ok then
    return nil, err
  elseif not map_delta.fits(self.store, state) then
    return malformed("map", "a whole state", state)
  end
  intake.check_memory(state)
  if select(2, registry.note_change(self)) then
    undo.note_effect() -- a map can take back only its own writes
  end
  return self:apply(state, now(self))
end

-- Tells hearsay.durable how to store the map.
Map["hearsay.form"] = function(self, shelf)
  return require("hearsay.crdt.map.disk").new(self, shelf)
end

table_use.restrict(Map, { "changes", "disk", "node", "pending", "timer", "_replica",
  "_wall_clocks" })

return map
