---@meta hearsay.crdt.map
-- Written by `make docs`.

---A replicated map from strings to values, counters and sets. Entries can be removed, and can
---expire. hearsay.crdt describes what all types have in common.
---
---    local node = require "hearsay"
---    local shop = require("hearsay.durable").keep("shop", require("hearsay.crdt.map").new())
---    require("hearsay.crdt.gossip").start(shop)
---
---    shop:on_change(function(key, value) print(key, value) end)
---
---    node.on("open", function()
---      shop:put("motd", { text = "Hello" })
---      shop:increment("visits")
---      shop:add("tills", node.id, { ttl = 5 })  -- gone after 5 s, unless it is added again
---      shop:remove("closed")
---      return { type = "open_ok", theme = shop:get("theme") or "light" }
---    end)
---
---Every node reads and changes its own copy without waiting. A node sees a change only together
---with all changes that its writer had seen (causal consistency). A node without a disk starts
---empty, and may show an older state than before its restart until it has caught up.
---
---**Defaults.** Apply a default when you read, as with the theme above. Never write one at the
---start, even if `has` says that the key is missing. A node with a new disk has not heard of the
---cluster's value yet, so its default would be the later write, and win everywhere.
---
---**Concurrent changes.** The first write decides the kind of a key, until the key is removed.
---
---    put, put             the later one by the writers' wall clocks wins
---    increment, increment both count
---    add, discard         the add wins
---    a write, remove      the write stays. A counter keeps the whole share of the writing node
---    two kinds            a set hides a counter, and both hide a value; each node logs a warning.
---                         The next write drops what is hidden
---
---A counter is the sum of one *share* for each incarnation of a node. An *incarnation* lasts from
---one start of the node to the next. So if n0 adds 2, restarts, and adds 3, there are two shares.
---
---**Time to live.** A write with `ttl` expires after that many seconds. Write it again or `renew`
---it to keep it. Nodes send the time that is left, so no clocks need to agree. A copy at another
---node lasts longer by the delay of its message. Many expiries at once take a lot of CPU time.
---
---A durable node that restarts subtracts its downtime, which it measures by its wall clock and then
---corrects by those of its peers. With a wrong clock, entries can still expire early or late.
---
---**Messages.** Each node sends its changes to every other node, so the map suits tens of nodes.
---Nodes also compare a hash every 5 s. If it differs, a node sends its version vector to one peer
---at a time, and gets what it lacks. hearsay.flow bounds all messages, also with large values.
---
---**Memory and disk** grow and shrink with the live entries. A node also keeps:
---
---  - the latest removals: at most 256, plus one for every two values, shares or elements
---  - a counter's share for each incarnation that has changed it, until the key is removed
---  - a value that has lost against a concurrent one, until the next write to its key
---  - a tombstone for each expired write, for about as long as the write had lived; after a
---    restart, for up to the longest time to live in the map
---  - a name and a count for each incarnation that has writes in the map. Other incarnations are
---    forgotten once all nodes have been up and in contact for about a minute.
---
---**An old copy of a disk**, such as a restored backup, is repaired by the other nodes, and the
---node logs a warning if it detects the case. But if an entry was removed after the copy was made,
---and its writer has since been forgotten, the copy brings that entry back on all nodes. An empty
---disk never brings an entry back.
---@class hearsay.crdt.map
local map = {}

---Creates an empty map. Pass it to `hearsay.crdt.gossip` to replicate it.
---@param options? { replica: string? } `replica` names the writer outside a node. The name must be new for each map
---@return hearsay.crdt.map.Map
function map.new(options) end

---@class hearsay.crdt.map.Map
local a_map = {}

---Returns a copy of the value of a key. A counter is an integer. A set is an array, in the order
---of its elements' JSON texts.
---@param key string
---@return any # value nil if there is none
function a_map:get(key) end

---Whether the map has a key. If `element` is given, whether the key's set contains it. O(1).
---@param key string
---@param element? any
---@return boolean
function a_map:has(key, element) end

---Writes a value, which replaces the key's values that this node has seen. The map stores a copy.
---
---Like the other writes, it raises error 22 (precondition-failed) if the key holds a different
---kind of entry, here a counter or a set. In a handler, that error becomes the reply.
---@param key string
---@param value any any JSON value, including json.null
---@param options? { ttl: number? } `ttl` is the seconds until the value expires; by default it never does
function a_map:put(key, value, options) end

---Adds to a counter, which begins at 0. Raises error 14 (abort) if the counter would leave the
---range of ±2^53.
---@param key string
---@param amount? integer (default 1) may be negative
---@param options? { ttl: number? } `ttl` is the seconds until the total that this node has added since its start expires
---@return integer # the new value
function a_map:increment(key, amount, options) end

---Adds an element to a set. Adding it again replaces its time to live.
---@param key string
---@param element any any JSON value; 1, 1.0 and "1" are different
---@param options? { ttl: number? } `ttl` is the seconds until this element expires
---@return boolean # whether it is new
function a_map:add(key, element, options) end

---Removes an element from a set. Removing the last element also removes the key.
---@param key string
---@param element any
---@return boolean # whether the set had it
function a_map:discard(key, element) end

---Removes a key of any kind, with all writes to it that this node has seen. To remove one element
---of a set, use `discard`.
---@param key string
---@return boolean # whether the map had it
function a_map:remove(key) end

---Gives an entry a new time to live: its value, all elements of its set, or the amount that this
---node has added to its counter. Amounts that the node added before a restart are not renewed.
---This is a write, so it wins over a concurrent remove.
---@param key string
---@param ttl number seconds from now
---@return boolean # false if there is nothing to renew, for example because the entry has expired
function a_map:renew(key, ttl) end

---Returns the keys, in byte order. O(all keys).
---@param prefix? string return only the keys that begin with this prefix
---@return string[]
function a_map:keys(prefix) end

---Returns a copy of all entries. `pairs(map)` visits such a copy, in the order of `keys`.
---@return table<string, any>
function a_map:value() end

---Registers a function to call whenever a key's value changes, whether through this node, another
---node, or expiry. A renewal does not count as a change. hearsay.crdt says how callbacks run.
---
---For a set, the function is called once for each element: `value` is an element that was added,
---or `old` is an element that was removed. A durable map also reports the entries that it loads.
---@param fn fun(key: string, value: any, old: any) nil stands for no entry
function a_map:on_change(fn) end

---Returns the map's whole state, for `merge` on another replica. It includes the time that each
---entry has left.
---@return table
function a_map:state() end

---Merges the result of another replica's `state` into this map. No error undoes that.
---@param state table
---@return boolean? # whether anything was new; nil on an error, which leaves the map unchanged
---@return hearsay.errors.err? # malformed_request
function a_map:merge(state) end

return map
