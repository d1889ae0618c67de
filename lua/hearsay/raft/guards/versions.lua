-- Upgrades the group's data when a script with a higher `version` is put in force.
--
-- The entry that names the new script (hearsay.raft.guards.deployment) also has its version. At
-- that entry, a server backs up its state if it is durable, calls the script's `upgrade`, and takes
-- a snapshot. A new group upgrades at its first entry, before any change.

local codec = require "hearsay.raft.protocol.codec"
local copies = require "hearsay.raft.guards.copies"
local host = require "hearsay.host"
local node = require "hearsay"
local snapshot_text = require "hearsay.raft.machine.snapshot_text"

---@class raft.Versions
---@field server raft.Server
---@field history raft.History|false
---@field own integer The script's version.
---@field group integer The version of this server's state.
---@field copied integer The index of the last upgrade entry for which a backup was attempted.
local Versions = {}
Versions.__index = Versions

local versions = {}

---@param server raft.Server
---@param history raft.History|false
---@return raft.Versions
function versions.new(server, history)
  local own = server.options.version or 0
  host.declare("script version", own)
  return setmetatable({ server = server, history = history, own = own, group = 0, copied = 0 },
    Versions)
end

--- Returns an error message if data of this version is too new for the script, and otherwise nil.
---@param version integer
---@return string?
function Versions:why_too_new(version)
  if version > self.own then
    return ("the data has version %d, and the script has version %d. Run a script of version %d or "
      .. "higher"):format(version, self.own, version)
  end
end

--- Raises if the data on disk has been upgraded to a higher version than the script's.
---@return integer version of that data
function Versions:check_disk()
  local log = self.server.log
  local version = snapshot_text.head(log).version or 0
  for index = log.snapshot.index + 1, self.history and self.history.applied or 0 do
    host.next_slice()
    version = codec.version(log:entry_at(index)) or version
  end
  local why = self:why_too_new(version)
  if why then
    error("raft: this node does not start, since " .. why, 0)
  end
  return version
end

--- Notes that `upgrade` has failed at an entry. The record lets a corrected script apply it.
---@param index integer
---@param from integer the version before the entry
function Versions:note_failure(index, from)
  self.group = from
  if self.history then
    self.history:note(index, 1, "`upgrade` failed")
  end
end

-- Backs up the state while the machine waits before the upgrade entry at `index`. A failed backup
-- is logged, and does not prevent the upgrade.
---@param self raft.Versions
---@param index integer
local function copy_state(self, index)
  host.will_retry()
  local machine, key = self.server.machine, "upgrade " .. index
  if self.copied == index or machine.applied ~= index - 1 or not machine:can_read_state() then
    return
  end
  local ok, why = copies.write_state(machine, key)
  self.copied = index
  if ok then
    node.log('raft: %s has the state of version %d, as "%s"', copies.FILE, self.group, key)
  else
    node.log("hearsay: warning raft: cannot copy the state before the upgrade: %s", tostring(why))
  end
end

--- Returns whether the machine may apply an upgrade entry yet. If the state needs a backup first,
--- this starts the backup, and the machine asks again at its next step. If the version is too new
--- for the script, this halts the machine.
---@param index integer
---@param version integer
---@return boolean may_apply
function Versions:prepare(index, version)
  local history, why = self.history, self:why_too_new(version)
  if why then
    self.server.machine:halt("has stopped, since " .. why)
    return false
  elseif history and index > math.max(1, history.applied) and self.copied ~= index then
    node.spawn(copy_state, self, index)
    return false
  end
  host.declare("converted data", version)
  return true
end

return versions
