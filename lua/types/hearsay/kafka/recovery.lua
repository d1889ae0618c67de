---@meta hearsay.kafka.recovery
-- Written by `make docs`.

---Recovers a restarted node of the durable 5c variant. This module serves only that script, which
---shows how to use it: `hearsay new kafka_5c_durable` writes a copy.
---
---A starting node cannot tell whether its disk is an old copy. If it is, the node would assign some
---offsets a second time. So before it serves, it gets a snapshot from its peers, with a summary of
---each key:
---
---- It waits for the snapshot of every peer that shows signs of life. Once the remaining peers have
---  been silent for 3 s, a majority that includes the node itself is enough. So one dead machine
---  does not block a restart.
---- Its disk is *behind* if it is empty, or if a peer has a message or a clock that this node once
---  had and now lacks. In that case the node waits for all peers, because it may have sent its last
---  message to only one of them. It then fetches what it has lost.
---- An empty disk is not behind if `init` proves that the cluster is new, as under Maelstrom.
---
---If only an absent peer could show that the disk is behind, two messages may get the same offset.
---The nodes report this conflict once they are in contact again.
---
---A message is *stable* once every node has stored it. A snapshot does not carry the stable
---messages, but only their count.
---@class hearsay.kafka.recovery
local recovery = {}

---Creates the recovery, and registers its message handlers. Call it in the script's main part.
---@param replica table the script's `logs`, its outbox `box`, the `clock` of its newest message, and the `clocks` of all nodes, in the order of node.ids
---@param announce fun() syncs the logs, and sends the clocks to the peers
---@return hearsay.kafka.recovery.Recovery
function recovery.new(replica, announce) end

---@class hearsay.kafka.recovery.Recovery
local a_recovery = {}

---Inserts a message into the logs, and raises the replica's clock to at least the message's clock.
---Reports a conflict if the offset already holds a different message.
---@param key string
---@param offset integer
---@param message any
---@return boolean? # is_new
function a_recovery:insert(key, offset, message) end

---Restores the clock from the logs, and begins to catch up unless this is known to be the node's
---first start. Call it at init, once the logs are open.
function a_recovery:start() end

---Returns the entries of a snapshot for a peer: this node's own messages that are not yet stable
---(stored by every node), and a summary of each key. A summary has the number of the key's stable
---messages, each node's last offset among the messages that are not stable, and the key's
---committed offset.
---@param unsynced table[] entries that are not on disk yet; the snapshot omits their messages
---@return table[] # entries
function a_recovery:snapshot(unsynced) end

---Checks a peer's entries for signs that this node's disk has lost data, and starts a recovery if
---so. Also advances the offset below which every node has stored all messages. Call it once the
---script has stored the entries.
---@param id string
---@param entries table[]
function a_recovery:receive(id, entries) end

---Returns the clock for a new message. It exceeds the clock of every message in the logs, and any
---clock that the peers' snapshots show this node to have announced before its restart.
---@return integer
function a_recovery:next_clock() end

---Whether this node may announce a higher clock. That is safe only once it has recovered its own
---recent messages, and queued them for its peers.
---@return boolean
function a_recovery:may_announce() end

---Waits briefly for the end of the recovery. Raises error 11 (temporarily-unavailable) if it takes
---longer.
function a_recovery:wait() end

---Reads messages as kafka.read does, but also works right after a restart. Normally a read returns
---only the messages below the watermark, the offset up to which this node has every message. A
---restarted node cannot compute the watermark until it has heard from all peers. Meanwhile it
---returns the messages that every node is known to have stored. An empty result could then hide
---messages that clients saw before the restart. So the node raises error 11
---(temporarily-unavailable) if it finds nothing to return, but has such messages.
---@param offsets table<string, integer>
---@param keys string[]
---@param max integer
---@param below integer the watermark: this node has every message below this offset
---@return table
function a_recovery:read(offsets, keys, max, below) end

return recovery
