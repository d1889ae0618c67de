-- Reads how a run of release 0.19.0 has ended. Its log names no `apply`, so only this record shows
-- that a crash has left changes which the running script must not apply.
--
-- The record is the journal's last under the key "run". It has the `code` of the script, which is
-- its hash without comments, and its `version`. After a clean stop it also has `stopped_at`, the
-- last entry that the server had applied by then.

local codec = require "hearsay.raft.protocol.codec"
local host = require "hearsay.host"
local schedule = require "hearsay.raft.machine.schedule"
local script_hash = require "hearsay.internal.script_hash"
local snapshot_text = require "hearsay.raft.machine.snapshot_text"

local KEY = "run"

local ALL = 1 << 53 -- as `stopped_at`, it says that no entry is in doubt

local old_crash = {}

---@param journal hearsay.log.log
---@return {code: string, version: integer, stopped_at: integer?}?
local function read(journal)
  local offset = journal:last(KEY)
  return offset and journal:entries(KEY, offset, 1)[1][2]
end

--- Whether another script has crashed with changes that the snapshot lacks. A script with a higher
--- version than the data had to keep the earlier behaviour, so it does not count as another one.
---@param server raft.Server a durable server
---@param data_version integer
---@return boolean
function old_crash.has_left_changes(server, data_version)
  local log = server.log
  local run = read(assert(log.journal))
  if not run or run.code == script_hash.running_code()
    or math.max(run.version, server.options.version or 0) > data_version then
    return false
  end
  local due_us = schedule.new(snapshot_text.head(log).schedule):next_us() or math.huge
  for index = math.max(log.snapshot.index, run.stopped_at or 0) + 1, log:last() do
    host.next_slice()
    if codec.origin(log:entry_at(index)) or log:time_at(index) >= due_us then
      return true
    end
  end
  return false
end

--- Voids the record, once the server may use all that its log has. Release 0.19.0 could not start
--- again if it were dropped.
---@param log raft.Log the log of a durable server
function old_crash.forget(log)
  local run = read(assert(log.journal))
  if run and run.stopped_at ~= ALL then
    log:replace(KEY, { code = run.code, version = run.version, stopped_at = ALL })
  end
end

return old_crash
