---@meta hearsay.outbox
-- Written by `make docs`.

---Sends entries to all other nodes: each entry once, in order, in few messages.
---
---    local node = require "hearsay"
---    local outbox = require "hearsay.outbox"
---
---    local box = outbox.start {
---      name = "replicate", window = 0.1,
---      receive = function(src, entries) node.log("%d entries from %s", #entries, src) end,
---    }
---
---    node.on("publish", { entry = "any" }, function(msg)
---      box:add(msg.body.entry)
---      return { type = "publish_ok" }
---    end)
---
---Once a window a node sends each peer the entries that are new for it. Every message also says how
---many of the peer's entries have arrived, so confirmations are free while both sides have news.
---hearsay.flow bounds each message and the bytes in flight. A peer that confirms nothing for
---`retry` seconds gets only probes, and a peer that is behind catches up at the speed of its link.
---
---An entry may have any size. If it exceeds `flow.limit()`, it travels in parts, and `receive` gets
---it once it is whole. So put into one entry what a peer must apply in one step.
---
---If there is a `snapshot` function, a restarted peer first gets what that returns, and so gets
---back what it has forgotten. Entries may then come a second time: taking an entry twice must do
---no harm. Without a snapshot a restarted peer gets only what it had not confirmed.
---
---Cost: n(n-1) messages a window, more while a peer catches up, and none when there is no news. A
---node keeps the entries that a peer has not confirmed. With a `snapshot` function it keeps at most
---4 full messages (256 KiB) plus twice a snapshot for a peer that is absent, or has been behind for
---`retry` seconds. Beyond that it drops them, and sends a snapshot next. Without that function, the
---memory has no bound. A `receive` that waits, as for a reply, costs more CPU time.
---@class hearsay.outbox
local outbox = {}

---@class hearsay.outbox.start.options
---@field name string the type of its messages; each outbox of a script needs another
---@field receive fun(src:string,entries:table) gets new entries of a peer, an array, in the order in which the peer added them. They do not come again if it raises, except with a `snapshot` function, and when the node has met a limit such as its memory
---@field snapshot? fun():table returns a list of entries with the whole state of this node; must not wait
---@field window? number (default 0.05) seconds from one message to a peer to the next
---@field retry? number (default 1) seconds without a confirmation after which a peer is probed, at least; should exceed two windows

---Starts an outbox. Call it in the script's main part.
---
---Raises on invalid options
---@param options hearsay.outbox.start.options
---@return hearsay.outbox.Outbox
function outbox.start(options) end

---@class hearsay.outbox.Outbox
local a_outbox = {}

---Adds an entry to the next message for each peer.
---
---Raises when it cannot be encoded or is nested more than 126 deep, and before init
---@param entry any any JSON value; it is encoded at once
---@return integer # its position: the number of entries so far
function a_outbox:add(entry) end

return outbox
