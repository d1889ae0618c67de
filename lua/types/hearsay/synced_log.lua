---@meta hearsay.synced_log
-- Written by `make docs`.

---Logs whose readers see only what is on disk, so that a kill takes back nothing that they saw.
---
---    local logs = synced_log.new { file = "events.log" }
---
---    node.on("record", { event = "any" }, function(msg)
---      return { type = "record_ok", offset = logs:append("events", msg.body.event) }
---    end)
---
---    node.on("history", function()
---      return { type = "history_ok", events = logs:read("events", 0, 100) }
---    end)
---
---A log of hearsay.log shows a change at once, even while another handler still waits for its sync.
---Here a change waits for the disk, and only then becomes visible. Reads go on while the disk is
---slow or full. A change that has failed may still appear later. The file is that of `log.open`.
---@class hearsay.synced_log
local synced_log = {}

---Makes the logs, and opens their file at init. Call it in the script's main part.
---@param options? { file: string?, keep: number? } without `file` the logs are in memory. With `keep`, a commit drops the committed entries of its key, except for that many
---@return hearsay.synced_log.Logs
function synced_log.new(options) end

---@class hearsay.synced_log.Logs
local a_logs = {}

---Adds a value at the end of a log, and waits until it is on disk. Raises the disk's error.
---@param key string
---@param value any any JSON value
---@return integer # its offset, from 0
function a_logs:append(key, value) end

---Raises the committed offset of a key, and waits until it is on disk. Raises the disk's error.
---@param key string
---@param offset integer from 0
function a_logs:commit(key, offset) end

---The committed offset of a key, as the disk has it.
---@param key string
---@return integer? # nil if there is none
function a_logs:committed(key) end

---Reads the synced entries of a key. It waits for the disk, and raises its error, only if it skips
---entries that an unsynced commit has dropped.
---@param key string
---@param from? integer the lowest offset; default 0
---@param max? integer how many entries at most
---@param below? integer only entries with lower offsets than this
---@param max_bytes? integer how many bytes of JSON at most, but at least one entry
---@return table # array: {{offset, value}, ..}
---@return integer # the number of entries in it
---@return integer # the offset to read from next
---@return integer # the bytes of the entries as JSON
function a_logs:read(key, from, max, below, max_bytes) end

return synced_log
