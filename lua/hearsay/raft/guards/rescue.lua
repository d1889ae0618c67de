-- Protects the data from a script whose `load` drops or alters part of a snapshot. (For the
-- recovery of a lost disk, see hearsay.raft.protocol.rejoin.)
--
-- When a script loads a snapshot that another script wrote, the server calls `save` and compares
-- the result with the snapshot. If data is lost (hearsay.raft.guards.losses), the server halts its
-- machine. So it neither serves that state nor saves it, and the earlier script finds its snapshot
-- intact.
--
-- The server goes on if the script has a higher version than the snapshot, if the snapshot does not
-- name its script, or if a default, a clock or the order of `pairs` could explain the difference.
-- The next snapshot would then make any loss permanent. So the server backs the snapshot up
-- (hearsay.raft.guards.copies), and warns the operator.
--
-- A rollback may drop the defaults that the newer script added when this server deployed it, as
-- long as they have kept their values. The server records them for that purpose.
--
-- After a restart, a script is also checked against its own snapshot. The server then goes on even
-- if data is lost: that may be a cache, and no other script is known to do better. But it backs the
-- snapshot up, and is not healthy.
--
-- This guard also backs up the entries that the server has applied, if a leader replaces them. That
-- happens only after a disk has gone back in time, and this server may have their last copy.
--
-- The warning is cleared when a script loads that same snapshot without altering it, or when the
-- server restarts and finds no backup: the operator has removed it, or it could not be written. The
-- outcome of the last check is stored in the journal as a raft.Checked, in the last record under
-- the key "checked".

local brief = require "hearsay.brief"
local copies = require "hearsay.raft.guards.copies"
local json = require "hearsay.json"
local losses = require "hearsay.raft.guards.losses"
local node = require "hearsay"
local snapshot_text = require "hearsay.raft.machine.snapshot_text"
local sorted = require "hearsay.sorted"
local states = require "hearsay.raft.machine.state"

local KEY = "checked"
-- For a snapshot with more bytes than this, the warning does not name the field that has changed,
-- because that requires decoding the snapshot.
local MAX_DECODED = 1 << 20

---@class raft.Change
---@field index integer The log index of the snapshot whose data a script has altered.
---@field is_problem boolean Whether the altered data makes the node unhealthy. That is the case if
---  the script declares a `version`, because such a script should alter data only in `upgrade`.
---  A default or a clock is no problem. Data that a script has lost of its own snapshot always is.
---@field field? string The first field of the state that differs, quoted.
---@field failure? string The error that prevented the backup, if there was one.

---@class raft.Defaults
---@field script string The hash of the script whose snapshot lacked them.
---@field values integer[] Their hashes, from hearsay.raft.guards.losses.

---@class raft.Checked
---@field index? integer The log index of the snapshot that was checked last.
---@field script? string The hash of the script that was running at that check.
---@field altered? integer The index of the last snapshot whose data that script has surely altered.
---@field is_inexact? true That script has lost nothing of a snapshot, but saved other data than it
---  had loaded.
---@field change? raft.Change The change that the node's status warns about.
---@field replaced? {last: integer, failure: string?} The last applied entry that a leader has
---  replaced, and the error that prevented its backup.
---@field defaults? raft.Defaults The values that a deployment has last added to a snapshot.

---@class raft.Rescue
---@field log raft.Log
---@field script string The hash of the running script.
---@field checked raft.Checked
---@field stored string `checked` in JSON, as it was read from the journal or last written to it.
---@field first_index integer The index of the snapshot that was on the disk at the start.
---@field found? raft.Change A detected change whose snapshot has not been backed up yet.
---@field report? fun() Updates the node's status. `start` sets it.
local Rescue = {}
Rescue.__index = Rescue

local rescue = {}

--- Reads the outcome of the last check from the journal.
---@param log raft.Log the log of a durable server
---@param script string the hash of the running script
---@return raft.Rescue
function rescue.read(log, script)
  local journal = assert(log.journal)
  local last = journal:last(KEY)
  local checked = last and journal:entries(KEY, last, 1)[1][2] or {}
  if checked.script ~= script then
    checked.altered, checked.is_inexact = nil, nil
  end
  -- The journal keeps those two fields until this script has passed a check. If it is refused, the
  -- previous script needs them again.
  return setmetatable({ log = log, script = script, checked = checked,
    stored = json.encode(checked, true), first_index = log.snapshot.index }, Rescue)
end

---@param change raft.Change
---@return string
local function describe(change)
  return ("a script changed the data of snapshot %d when it loaded it%s. %s. See hearsay help "
    .. "operations"):format(change.index, change.field and ", in the field " .. change.field or "",
    change.failure and "It has no copy: " .. change.failure or copies.FILE .. " has a copy")
end

--- Returns the warning about an altered snapshot, or nil if there is nothing to warn about.
---@return string?
---@return boolean? is_problem
function Rescue:warning()
  local change = self.checked.change
  return change and describe(change), change and change.is_problem
end

--- Returns the problem of a server whose applied entries a leader has replaced.
---@return string?
function Rescue:loss()
  local replaced = self.checked.replaced
  return replaced and ("the leader has replaced changes that this node had applied, as after a "
    .. "disk went back in time, so acknowledged writes may be lost. %s; see hearsay help "
    .. "clusters#raft-on-real-machines"):format(replaced.failure
      and "There is no copy: " .. replaced.failure
      or ('%s has a copy, as "entries %d"'):format(copies.FILE, replaced.last))
end

--- Whether the running script adds a default or the time to the data of a snapshot. Its state may
--- then differ from that of a server which has not loaded one, although both are right.
---@return boolean
function Rescue:is_inexact()
  return self.checked.is_inexact == true
end

--- Whether the running script has altered the data of the snapshot at this index.
---@param index integer
---@return boolean
function Rescue:has_altered(index)
  return self.checked.altered == index
end

-- Updates the status, and writes `checked` to the journal if it has changed.
---@param self raft.Rescue
local function store(self)
  self.report()
  local journal, text = assert(self.log.journal), json.encode(self.checked, true)
  if text ~= self.stored then
    journal:retain(KEY, (assert(journal:append(KEY, self.checked))))
    self.stored = text
  end
end

-- Backs up the snapshot if the script has altered its data, and stores the outcome of the check.
-- This function does not yield until it has read the whole snapshot, so a newer snapshot cannot
-- replace the old one in the middle of the backup.
---@param self raft.Rescue
local function save(self)
  local log, checked, found = self.log, self.checked, self.found
  if found then
    self.found = nil
    if not (checked.change and checked.change.is_problem) then
      checked.change = found
    end
    self.report()
    local ok, why = pcall(copies.write, "snapshot " .. found.index,
      log.snapshots:pieces_of(log.snapshot))
    if not ok then
      -- Clearing `script` makes the next start repeat the check and the backup, unless a newer
      -- snapshot has replaced this one by then.
      found.failure, checked.script = tostring(why), nil
    end
    node.log("hearsay: warning raft: %s", describe(found))
  end
  store(self)
end

--- Backs up the snapshot, and the entries up to `last`, before a leader replaces them. It does not
--- wait.
---@param last integer
function Rescue:keep_replaced(last)
  local ok, why = pcall(copies.write_log, self.log, last)
  self.checked.replaced = { last = last, failure = not ok and tostring(why) or nil }
  store(self)
end

--- Clears a warning whose backup is gone. Call it before the server loads a snapshot.
---@param report fun() is called when `warning` may have changed
function Rescue:start(report)
  local change = self.checked.change
  if change and (change.failure or copies.was_removed("snapshot " .. change.index)) then
    self.checked.change = nil
  end
  local replaced = self.checked.replaced
  if replaced and (replaced.failure or copies.was_removed("entries " .. replaced.last)) then
    self.checked.replaced = nil
  end
  self.report = report
  save(self)
end

-- Whether loading the snapshot has altered its data. Call it right after the script has loaded the
-- log's snapshot. It saves the script's state again, and compares the result with the snapshot.
---@param log raft.Log
---@param state raft.State
---@param goes_on fun(): boolean
---@return "surely"|"maybe"|false
local function differs(log, state, goes_on)
  local next_line, difference, proof, lost_bytes = log.snapshots:lines(log.snapshot), 0, 0, 0
  local function add(line, sign)
    line = states.rounded(line)
    difference, lost_bytes = difference + sign * state:hash(line), lost_bytes + sign * #line
    proof = proof + sign * states.tolerant_hash(line)
  end
  next_line() -- skip the snapshot's header
  for line in snapshot_text.in_steps(next_line, goes_on) do
    add(line, 1)
  end
  collectgarbage() -- free the garbage from `load` first, since `save` allocates as much again
  for line in snapshot_text.in_steps(state:lines(), goes_on) do
    add(line, -1)
  end
  if proof ~= 0 then
    return "surely"
  end
  -- The hash ignores empty tables, so also check whether the text has shrunk. We can compare sizes
  -- only if the state is saved as a single part. With several parts, the total size also depends on
  -- how the state is split.
  return (difference ~= 0 or state.has_one_part and lost_bytes > 0) and "maybe"
end

-- Returns the quoted name of the first top-level field in which the state differs from the
-- snapshot. The state must consist of one part.
---@param log raft.Log
---@param state raft.State
---@return string?
local function changed_field(log, state)
  local next_line = log.snapshots:lines(log.snapshot)
  next_line() -- skip the snapshot's header
  local old, new = json.decode(next_line() or "{}"), json.decode(state:lines()() or "{}")
  local function hash(fields, key)
    return state:hash(states.rounded(json.encode({ [key] = fields[key] })))
  end
  for _, fields in ipairs(type(old) == "table" and type(new) == "table" and { old, new } or {}) do
    for _, key in ipairs(sorted.keys(fields)) do
      if type(key) == "string" and hash(old, key) ~= hash(new, key) then
        return brief(key)
      end
    end
  end
end

-- Returns the quoted name of a field that the script has altered, if that is cheap to find.
---@param log raft.Log
---@param state raft.State
---@return string?
local function find_field(log, state)
  if state.has_one_part and log.snapshot.size <= MAX_DECODED then
    local has_looked, field = pcall(changed_field, log, state)
    return has_looked and field or nil
  end
end

---@param machine raft.Machine
---@param field? string
local function refuse(machine, field)
  local log = machine.server.log
  local why = ("does not serve, since a script changed the data of snapshot %d when it loaded "
    .. "it%s. Run the script that wrote the snapshot (after a rollback, the newer one), or raise "
    .. "`version` above %d"):format(log.snapshot.index,
    field and ", in the field " .. brief(field) or "", machine.guards.versions.group)
  node.log("hearsay: warning raft: this node %s", why)
  machine:halt(why)
end

--- Checks whether the script has altered the snapshot's data. The machine calls this right after it
--- has loaded the snapshot. It may halt the machine. It waits if data seems lost, and for the disk
--- if it writes a backup.
---@param machine raft.Machine
---@param writer? string the hash of the script that wrote the snapshot
---@param goes_on fun(): boolean returns false if the load was abandoned; see snapshot_text.read
function Rescue:check(machine, writer, goes_on)
  local log, checked, state = self.log, self.checked, machine.state
  local index, script = log.snapshot.index, self.script
  if checked.index == index and checked.script == script then
    return
  end
  -- A leader that runs this script still has the data of its snapshot, and the comparison of the
  -- states shows a loss. So such a snapshot is not checked, which would delay catching up.
  local is_own = writer == script
  local may_alter = not state.is_map and (not is_own or index == self.first_index)
  ---@type boolean, any
  local ok, has_changed = true, false
  if may_alter then -- a dict never alters what it loads
    ok, has_changed = pcall(differs, log, state, goes_on)
  end
  local must_keep = ok and has_changed == "surely" and writer ~= nil
    and (is_own or machine.guards.versions.own <= machine.guards.versions.group)
  local defaults = checked.defaults
  local droppable = defaults and defaults.script == script and not is_own and defaults.values or nil
  local outcome = { has_lost = false } ---@type raft.Losses
  if must_keep then
    local has_looked, found = pcall(losses.find, log, state, droppable, goes_on)
    outcome = has_looked and found or { has_lost = true }
  end
  if not goes_on() then
    return
  elseif not ok then
    node.log("hearsay: warning raft: cannot check whether the script keeps the data of snapshot "
      .. "%d: %s", index, tostring(has_changed))
    return
  elseif outcome.has_lost and not is_own then
    refuse(machine, outcome.field)
    return
  elseif checked.change and checked.change.index == index then
    checked.change = nil
  end
  checked.index, checked.script = index, script
  if outcome.has_lost then
    checked.altered = index
    self.found = { index = index, field = outcome.field and brief(outcome.field),
      is_problem = true }
  elseif has_changed and not is_own then
    if must_keep then
      checked.is_inexact = true
    elseif has_changed == "surely" then
      checked.altered = index
    end
    local added = outcome.added
    if writer and added and not droppable then
      checked.defaults = { script = writer, values = added }
    end
    self.found = { index = index, field = find_field(log, state),
      is_problem = machine.server.options.version ~= nil and not must_keep }
  end
  save(self)
end

return rescue
