---@meta hearsay.synced_log
-- Written by `make docs`.

---Logs whose readers see only what is on disk, so that a crash never loses data that was read.
---
---    local node = require "hearsay"
---    local synced_log = require "hearsay.synced_log"
---
---    local logs = synced_log.new { name = "events" }
---
---    node.on("record", { event = "any" }, function(msg)
---      return { type = "record_ok", offset = logs:append("events", msg.body.event) }
---    end)
---
---    node.on("history", function()
---      return { type = "history_ok", events = logs:read("events", 0, 100) }
---    end)
---
---hearsay.log makes a change visible at once, so its readers' replies wait for the next sync. Here
---a change becomes visible only after it is synced. So reads never wait, even while the disk is
---slow or full. A change that has failed may still appear later. The file has the same format as
---with `log.open`.
---@class hearsay.synced_log
local synced_log = {}

---Creates the logs, and opens their file at init. Call it in the script's main part.
---@param options? { name: string?, file: string?, keep: number? } if `node.has_disk`, the logs are in the file NAME.log, by default synced.log, and otherwise in memory. `file` names a file that is used in any case. With `keep`, a commit drops all but the last `keep` committed entries of its key
---@return hearsay.synced_log.Logs
function synced_log.new(options) end

---@class hearsay.synced_log.Logs
local a_logs = {}

---Appends a value to a key's log, and waits until it is on disk. Raises an error if the disk
---fails.
---@param key string
---@param value any any JSON value
---@return integer # the offset of the new entry; offsets start at 0
function a_logs:append(key, value) end

---Advances the committed offset of a key, and waits until it is on disk. Raises an error if the
---disk fails.
---@param key string
---@param offset integer from 0
function a_logs:commit(key, offset) end

---Returns the committed offset of a key, ignoring commits that are not yet on disk.
---@param key string
---@return integer? # nil if there is none
function a_logs:committed(key) end

---Reads the entries of a key that are on disk. This normally does not wait. The exception is when
---a commit that is not yet on disk has dropped some of the requested entries. The read then syncs
---that commit before it returns, and raises an error if the disk fails.
---@param key string
---@param from? integer the lowest offset; default 0
---@param max? integer the max number of entries
---@param below? integer only entries with lower offsets than this
---@param max_bytes? integer the max bytes of JSON; a larger first entry is still returned
---@return table # array: {{offset, value}, ..}
---@return integer # the number of entries returned
---@return integer # the offset to read from next
---@return integer # the bytes of the entries as JSON
function a_logs:read(key, from, max, below, max_bytes) end

return synced_log
