--- The state machine of a server: applies committed entries in order, and each change once.
--
-- A change may be in the log twice, because a server forwards its requests again to a new leader.
-- So a command says whose request it is (hearsay.raft.sessions):
--
--     {origin, number, floor, operation, session}
--
-- The text of a snapshot has one JSON value a line: first {sessions}, then each part of the state.
-- Long work is done in steps, between which the server answers its messages.
-- @module hearsay.raft.machine

local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local long_json = require "hearsay.raft.long_json"
local node = require "hearsay"
local sessions = require "hearsay.raft.sessions"
local text_parts = require "hearsay.text_parts"

local SMALL_SNAPSHOT = 65536 -- bytes
local ENTRY_OVERHEAD = 200 -- bytes of memory that an entry takes besides its text, roughly
local USUAL_ENTRY = 1024 -- bytes; larger entries make a snapshot due sooner
local STEP_ENTRIES, STEP_BYTES = 5000, 512 << 10 -- the work of a step
local MIN_PIECE = 4096 -- bytes
local PAUSE = 0.001 -- seconds between two steps
local LOAD_RETRY = 1 -- seconds

local Machine = {}
Machine.__index = Machine

local machine = {}

-- The options `save` and `load` as a state of one part.
local function whole_state(options)
  return {
    parts = function()
      local parts = { (options.save()) }
      return function() return table.remove(parts) end
    end,
    clear = function() end,
    add = function(_, saved) options.load(saved) end,
  }
end

--- @tparam table server see hearsay.raft
function machine.new(server)
  return setmetatable({
    server = server,
    state = server.options.state or whole_state(server.options),
    sessions = sessions.new(),
    applied = 0, -- the index of the last entry that the state has
    loading = nil, -- the snapshot that replaces the state; nobody may read that meanwhile
    is_saving = false,
    saved = 0, -- the index of the last snapshot that was begun or loaded
    applied_bytes = 0, -- of the entries since then
    timer = nil, -- of the next step of `advance`
  }, Machine)
end

-- Returns what the script's `apply` returned, or true if that was nothing; or nil and what it
-- raised or returned instead. That is the same at every server.
function Machine:run(operation)
  local ok, result, err = pcall(self.server.options.apply, operation)
  if not ok then
    result, err = nil, result
  end
  if err ~= nil and not errors.is(err) then
    node.log("raft: a change could not be applied: %s", tostring(err))
    err = errors.new("crash", "the change could not be applied")
  end
  if result == nil and err == nil then
    result = true
  end
  return result, err
end

function Machine:apply(index)
  local log = self.server.log
  local term, command = log:term_at(index), log:command_at(index)
  local is_new = command and self.sessions:apply(term, command)
  if node.is_checked then
    node.claim("the term of committed entry", index, term)
    node.claim("the request applied at entry", index, is_new and command[2])
    if is_new then
      node.claim("the entry that applies request", command[2], "of", command[1], command[5] or 0,
        index)
    end
  end
  if is_new then
    self.server.requests:applied(command, self:run(command[4]))
  end
end

-- A snapshot costs as much as the state is large. So a large one waits until the log has grown by
-- its size, which makes the cost of a write constant (dissertation, section 5.1).
function Machine:is_snapshot_due()
  local count, size = self.server.options.snapshot, self.server.log.snapshot.size
  return (self.applied - self.saved >= count or self.applied_bytes >= count * USUAL_ENTRY)
    and (size <= SMALL_SNAPSHOT or self.applied_bytes >= size)
end

--- Applies the committed entries (section 5.3), and begins a snapshot when one is due.
function Machine:advance()
  if self.loading then
    return
  end
  local server, log = self.server, self.server.log
  for index = self.applied + 1, math.min(server.commit, self.applied + STEP_ENTRIES) do
    self.applied = index
    self.applied_bytes = self.applied_bytes + log:size_at(index) + ENTRY_OVERHEAD
    self:apply(index)
  end
  server.requests:answer_reads()
  if self.applied < server.commit and not self.timer then
    self.timer = node.after(PAUSE, function()
      self.timer = nil
      self:advance()
    end)
  end
  if not self.is_saving and self:is_snapshot_due() then
    node.spawn(function() self:save() end)
    self.is_saving = true
  end
end

-- Adds a line to the draft. Returns false if a snapshot of the leader has replaced the draft.
function Machine:write(draft, line)
  local server, snapshots = self.server, self.server.log.snapshots
  local limit, offset = math.max(server:limit(), math.min(MIN_PIECE, flow.limit())), 0
  while offset < #line and snapshots.draft == draft do
    local piece, steps = text_parts.at(line, offset, limit), draft.size // STEP_BYTES
    snapshots:add(piece)
    offset = offset + #piece
    if draft.size // STEP_BYTES > steps then
      server.log:sync() -- so that the sync of an entry never has much else to write
      node.sleep(PAUSE)
    end
  end
  return snapshots.draft == draft
end

-- Writes a snapshot of the state as it is now. After a failure, the next one is due as usual.
function Machine:save()
  local _ <close> = setmetatable({}, { __close = function() self.is_saving = false end })
  local server, log = self.server, self.server.log
  if self.loading or self.applied <= log.snapshot.index then
    return
  end
  self.saved, self.applied_bytes = self.applied, 0
  local draft = log.snapshots:begin(self.applied, log:term_at(self.applied))
  local line, next_part = long_json({ sessions = self.sessions:save() }), self.state:parts()
  local part = next_part()
  if part ~= nil then -- before the first wait, since `save` returns the state and not a copy
    line = line .. long_json(part)
    server.status:note_part(#line)
  end
  while self:write(draft, line) do
    part = next_part()
    if part == nil then
      return server:compact(draft)
    end
    line = long_json(part)
  end
end

-- Replaces the state by a snapshot. It waits between steps, and gives way to a newer snapshot.
function Machine:read(snapshot)
  local next_line, bytes = self.server.log.snapshots:lines(snapshot), 0
  local first = next_line()
  local head = assert(json.decode(first))
  self.state:clear()
  if head.origins then -- version 2 has all in one line
    head.sessions = require("hearsay.compat.raft_origins")(head.origins)
    self.state:add(head.state)
  elseif #first == snapshot.size and not self.server.options.state then
    self.state:add(nil) -- `save` has returned nil, which is no part
  end
  for line in next_line do
    if bytes >= STEP_BYTES then
      bytes = 0
      node.sleep(PAUSE)
    end
    if self.loading ~= snapshot then
      return
    end
    local part, why = json.decode(line)
    assert(part ~= nil, why)
    self.state:add(part)
    bytes = bytes + #line
  end
  self.sessions, self.loading = sessions.new(head.sessions), nil
  self.applied, self.saved, self.applied_bytes = snapshot.index, snapshot.index, 0
  self:advance()
end

--- Replaces the state by the snapshot of the log, and waits until that is done.
function Machine:load()
  self.loading = self.server.log.snapshot
  self:read(self.loading)
end

-- Reads a snapshot unless a newer one has come. If that raises, it tries again later.
function Machine:try_to_read(snapshot)
  local _ <close> = setmetatable({}, { __close = function()
    if self.loading == snapshot then
      node.after(LOAD_RETRY, function() self:try_to_read(snapshot) end)
    end
  end })
  if self.loading == snapshot then
    self:read(snapshot)
  end
end

--- As `load`, in the background.
function Machine:begin_load()
  self.loading = self.server.log.snapshot
  node.spawn(self.try_to_read, self, self.loading)
end

return machine
