---@meta hearsay.log
-- Written by `make docs`.

---Append-only logs, one for each key, with committed offsets. Offsets may have gaps. Logs are in
---memory, or in a file of the node.
---
---    local log = require "hearsay.log"
---    local node = require "hearsay"
---
---    local logs = log.new()
---
---    node.on("append", { key = "string", value = "any" }, function(msg)
---      local offset = logs:append(msg.body.key, msg.body.value)
---      return { type = "append_ok", entries = logs:read(msg.body.key, offset) }
---    end)
---
---Entries are stored as JSON text, so reading them into a message only copies bytes. `#logs` is the
---number of entries of all keys. Cost: append is O(1). In memory an entry takes its text and 17
---bytes. In a file it takes 24 bytes of memory, and reads go to the file without yielding.
---@class hearsay.log
local log = {}

---Makes empty logs in memory. To store them together with your other objects, give them to
---`durable.keep`.
---@return hearsay.log.log
function log.new() end

---@class hearsay.log.open.options
---@field gate? boolean (default true) false lets messages leave at once. The script must then call `sync` before it acknowledges or shows a change

---Opens the logs in a file of this node, or makes the file. A simulated node has a simulated disk.
---hearsay node stores the file as DIR/<node id>/<name>, with the folder from --data.
---
---Choose this for logs that are too large for memory. Such a file has commits of its own, so a crash
---can keep an entry without the change of a kept object that belongs to it, and no error undoes an
---entry. If a handler changes both, use `durable.keep(name, log.new())` instead.
---
---Changes are written at once, and later messages wait until they are synced: see
---`hearsay help nodes#commits-and-the-output-gate`. Changes that no message follows are synced within
---a quarter of a second, and when the node's input ends.
---
---A log in an older format is converted. If a crash has torn the last write, its bytes move to
---`<name>+cut1`, `<name>+cut2` and so on, and the node's log says so. You may delete those files.
---If the disk has no room for either, the log opens for reading, and syncs fail until there is room.
---If the file is deleted while it is open, the node writes it again at the next sync.
---
---Raises before init, and outside of a node
---@param name string up to 200 letters, digits, '_', '.' and '-'
---@param options? hearsay.log.open.options
---@return hearsay.log.log|nil
---@return string|nil # the reason: there is no folder, it cannot be written, it is in use, it is damaged or cut, or it has a newer version. The file is then unchanged
---@return string|nil # only for a damaged file: a description of the damage, without the advice to restore or salvage the file that the reason has
function log.open(name, options) end

---@class hearsay.log.log
local a_log = {}

---Adds a value at the end of a log: at offset 0, or one above the highest offset.
---
---Raises if the key is not UTF-8, or the value cannot be encoded as JSON. A client's request gets
---error 12 for a value that is nested too deeply to be read back, and 11 if the memory is full
---@param key string
---@param value any any JSON value
---@return integer|nil # the offset
---@return string|nil # the reason: there is no higher offset
function a_log:append(key, value) end

---Puts a value at a given offset. Offsets may come in any order.
---
---Raises as append, and as read
---@param key string
---@param offset integer from 0
---@param value any any JSON value
---@return boolean|nil # true if it is new, false if the same value was there
---@return string|nil # the reason: the offset has another value
function a_log:insert(key, offset, value) end

---Raises the committed offset of a key. It never goes back.
---@param key string
---@param offset integer from 0
---@return integer # the committed offset now
function a_log:commit(key, offset) end

---Drops the entries of a key below an offset, the start offset. Reads no longer show them, and
---insert ignores late ones. The start offset never goes back. If it lies behind the last entry, the
---next append goes there.
---@param key string
---@param offset integer from 0
---@return integer # the start offset now
function a_log:retain(key, offset) end

---Reads entries of a key in the order of their offsets. Copies their text, and decodes it only
---if the script looks at the entries.
---
---Raises if the file was damaged after opening
---@param key string
---@param from? integer (default 0) the lowest offset
---@param max? integer how many entries at most
---@param below? integer only entries with lower offsets than this
---@param max_bytes? integer how many bytes of JSON at most. The first entry is returned even if it is larger
---@return table # array: {{offset, value}, ..}
---@return integer # the number of entries in it
---@return integer # the offset to read from next: one above the last entry, or `from`
---@return integer # the bytes of the entries as JSON, without the brackets of the array
function a_log:read(key, from, max, below, max_bytes) end

---Reads entries as Lua tables, one for each entry.
---
---Raises as read
---@param key string
---@param from? integer (default 0) the lowest offset
---@param max? integer how many entries at most
---@param below? integer only entries with lower offsets than this
---@param max_bytes? integer how many bytes of JSON at most. The first entry is returned even if it is larger
---@return table[] # {offset, value}, ..
function a_log:entries(key, from, max, below, max_bytes) end

---The highest offset of a key. If all entries were dropped, the offset below its start.
---@param key string
---@return integer? # nil if the key never had entries or a start offset
function a_log:last(key) end

---The committed offset of a key.
---@param key string
---@return integer? # nil if there is none
function a_log:committed(key) end

---The start offset of a key.
---@param key string
---@return integer # 0 unless retain has set it
function a_log:start(key) end

---The number of entries of a key.
---@param key string
---@return integer
function a_log:count(key) end

---The keys that have an entry, a committed or a start offset, in byte order.
---@return table # array of strings
function a_log:keys() end

---Waits until all changes so far are on disk, so that a kill cannot undo them. A script needs
---this only for a log with `gate = false`, or to handle a failure of the disk itself. Handlers that
---wait at the same time share one sync. It returns at once for logs in memory, and if nothing has
---changed.
---
---Raises as node.sleep
---@return boolean|nil # true
---@return string|nil # the fault of the disk. After a failed sync, all later ones fail too, as they do once the file is replaced or cut. After a failed write the next sync tries again. On a full disk, the text says how many bytes to free
function a_log:sync() end

---Writes a new file without dropped entries and old offsets, and waits until it is done. Other
---handlers, timers and syncs go on meanwhile. The node also does this itself when it needs less than
---half of the file's bytes, or when the disk is getting full.
---
---Raises as node.sleep
---@return boolean|nil # true
---@return string|nil # what went wrong. The log stays as it was, and can be used unless the disk has failed
function a_log:compact() end

---The space that the log takes on the disk.
---@return integer # bytes; 0 for logs in memory
---@return integer # the number of its files: 1, or 0 for logs in memory
function a_log:size() end

---What log.open found in the file.
---@return table # `records`, the number of changes that it read back; `cut_bytes`, the length of a torn write that it cut off; and after a salvage `dropped_bytes`, the length of the damage
function a_log:recovered() end

---Closes the file. The logs cannot be used afterwards. A variable with the attribute `<close>`
---does this too. It first syncs the changes that the output gate would wait for, and that blocks the
---node. With `gate = false` it does not sync.
---
---Raises if that sync fails
function a_log:close() end

return log
