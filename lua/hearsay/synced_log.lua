--- Logs whose readers see only what is on disk, so that a crash never loses data that was read.
--
--     local node = require "hearsay"
--     local synced_log = require "hearsay.synced_log"
--
--     local logs = synced_log.new { name = "events" }
--
--     node.on("record", { event = "any" }, function(msg)
--       return { type = "record_ok", offset = logs:append("events", msg.body.event) }
--     end)
--
--     node.on("history", function()
--       return { type = "history_ok", events = logs:read("events", 0, 100) }
--     end)
--
-- hearsay.log makes a change visible at once, so its readers' replies wait for the next sync. Here
-- a change becomes visible only after it is synced. So reads never wait, even while the disk is
-- slow or full. A change that has failed may still appear later. The file has the same format as
-- with `log.open`.
-- @module hearsay.synced_log

local brief = require "hearsay.brief"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local misuse = require "hearsay.internal.misuse"
local node = require "hearsay"
local take_options = require "hearsay.take_options"

local OPTIONS = { file = { "string" }, name = { "string", default = "synced" },
  keep = { "number", default = math.huge } }

local UNOPENED = setmetatable({}, { __index = function()
  error("synced_log: the file opens at init, so use it in a handler or a later node.on_init", 3)
end })

local synced_log = {}

local is_taken = {} ---@type table<string, true?> the names of the logs on disk

---@class hearsay.synced_log.Logs
---@field logs hearsay.log.log the underlying logs, which include the unsynced changes
---@field keep number
---@field has_file boolean
---@field made_at? string the file and line at which the script created the logs, for errors
---@field ends table<string, integer> for each key that was appended to: all of its entries below
---   this offset are on disk
---@field commits table<string, integer> for each key that was committed: the latest committed
---   offset that is on disk, or -1 if there is none
local Logs = { __name = "hearsay.synced_log" }
Logs.__index = Logs

--- Creates the logs, and opens their file at init. Call it in the script's main part.
---@param options? { name: string?, file: string?, keep: number? } if `node.has_disk`, the logs are
---   in the file NAME.log, by default synced.log, and otherwise in memory. `file` names a file that
---   is used in any case. With `keep`, a commit drops all but the last `keep` committed entries of
---   its key
---@return hearsay.synced_log.Logs
function synced_log.new(options)
  local given = take_options("synced_log.new", OPTIONS, options or {})
  local file = given.file or node.has_disk and given.name .. ".log"
  local self = setmetatable({ logs = file and UNOPENED or log.new(), keep = given.keep,
    has_file = not not file, ends = {}, commits = {}, made_at = misuse.caller() }, Logs)
  if file and node.id then
    error("synced_log.new: call it in the script's main part, since the file opens at init", 2)
  elseif file and is_taken[file] then
    error(("synced_log.new: other logs are in %s already. Give each a name"):format(file), 2)
  elseif file then
    is_taken[file] = true
    node.on_init(function() self.logs = assert(log.open(file, { gate = false })) end)
  elseif node.has_folder and not node.id then
    require("hearsay.durable").refuse_stored(given.name .. ".log")
  end
  return self
end

---@param self any
---@param method string
---@param wanted string
---@param got any
local function refuse(self, method, wanted, got)
  misuse.raise(("logs:%s: expected %s, got %s"):format(method, wanted, brief(got)),
    type(self) == "table" and self.made_at or nil)
end

--- Appends a value to a key's log, and waits until it is on disk. Raises an error if the disk
--- fails.
---@param key string
---@param value any any JSON value
---@return integer # the offset of the new entry; offsets start at 0
function Logs:append(key, value)
  if type(key) ~= "string" then
    refuse(self, "append", "a string as the key", key)
  elseif value == nil then
    refuse(self, "append", "a value", value)
  elseif not utf8.len(key) then
    expect.encodable("logs:append", "a key", key)
  end
  if not self.has_file then -- nothing is ever unsynced, and such a log does its own checks
    local offset, why = self.logs:append(key, value)
    return offset or error(why, 0)
  end
  intake.check_entry(value)
  intake.check_memory()
  local logs, ends = self.logs, self.ends
  ends[key] = ends[key] or (logs:last(key) or -1) + 1
  local offset = assert(logs:append(key, value))
  assert(logs:sync())
  if offset >= ends[key] then
    ends[key] = offset + 1
  end
  return offset
end

---@param self hearsay.synced_log.Logs
---@param key string
local function sync_commit(self, key)
  local offset = self.logs:committed(key) or -1
  assert(self.logs:sync())
  self.commits[key] = math.max(self.commits[key], offset)
end

--- Advances the committed offset of a key, and waits until it is on disk. Raises an error if the
--- disk fails.
---@param key string
---@param offset integer from 0
function Logs:commit(key, offset)
  if type(key) ~= "string" then
    refuse(self, "commit", "a string as the key", key)
  elseif (math.tointeger(tonumber(offset)) or -1) < 0 then
    refuse(self, "commit", "an integer from 0 as the offset", offset)
  end
  self.commits[key] = self.commits[key] or self.logs:committed(key) or -1
  self.logs:commit(key, offset)
  -- Drop old entries before the sync, which may need the disk space that this frees.
  kafka.retain(self.logs, key, self.keep)
  sync_commit(self, key)
end

--- Returns the committed offset of a key, ignoring commits that are not yet on disk.
---@param key string
---@return integer? # nil if there is none
function Logs:committed(key)
  if type(key) ~= "string" then
    refuse(self, "committed", "a string as the key", key)
  end
  local offset = self.commits[key] or self.logs:committed(key)
  return offset ~= -1 and offset or nil
end

--- Reads the entries of a key that are on disk. This normally does not wait. The exception is when
--- a commit that is not yet on disk has dropped some of the requested entries. The read then syncs
--- that commit before it returns, and raises an error if the disk fails.
---@param key string
---@param from? integer the lowest offset; default 0
---@param max? integer the max number of entries
---@param below? integer only entries with lower offsets than this
---@param max_bytes? integer the max bytes of JSON; a larger first entry is still returned
---@return table # array: {{offset, value}, ..}
---@return integer # the number of entries returned
---@return integer # the offset to read from next
---@return integer # the bytes of the entries as JSON
function Logs:read(key, from, max, below, max_bytes)
  if type(key) ~= "string" then
    refuse(self, "read", "a string as the key", key)
  end
  local logs, stop, commit = self.logs, self.ends[key], self.commits[key]
  if below then
    stop = math.min(below, stop or below)
  end
  local entries, count, after, bytes = logs:read(key, from, max, stop, max_bytes)
  if commit and commit ~= logs:committed(key) and (from or 0) < logs:start(key) then
    sync_commit(self, key)
  end
  return entries, count, after, bytes
end

return synced_log
