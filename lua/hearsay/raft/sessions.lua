-- Remembers which requests were seen, so that a retry counts once (dissertation, section 6.3).
--
-- A session is one run of a server, from its start to its end. Its name is a random number, and it
-- numbers its requests from 1. So neither a restart nor a new disk makes two requests look alike.
-- Each request also carries a floor: its session waits for no request with a lower number.

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local MIN_SWEEP = 16 -- marks

---@class raft.Session
---@field term integer The term of the session's last entry.
---@field floor integer The session waits for no request with a lower number.
---@field marks table<integer, boolean> The outcomes by number. Those below the floor are stale.
---@field until_sweep integer After so many more marks, the stale ones are dropped.
local Session = {}
Session.__index = Session

---@class raft.Sessions
---@field origins table<string, table<integer, raft.Session>> by server and name
local Sessions = {}
Sessions.__index = Sessions

local sessions = {}

---@param saved? any[][] from `save`
---@return raft.Sessions
function sessions.new(saved)
  local self = setmetatable({ origins = {} }, Sessions)
  for _, row in ipairs(saved or {}) do
    local origin, name, term, floor, numbers = table.unpack(row)
    local session = self:get(origin, name, floor)
    session.term = term
    for _, number in ipairs(numbers) do
      session.marks[number] = true
    end
  end
  return self
end

--- Finds or makes a session, and raises its floor.
---@param origin string
---@param name integer
---@param floor integer
---@return raft.Session
function Sessions:get(origin, name, floor)
  local by_name = self.origins[origin] or {}
  local session = by_name[name]
  if not session then
    session = setmetatable({ term = 0, floor = 0, marks = {}, until_sweep = MIN_SWEEP }, Session)
    self.origins[origin], by_name[name] = by_name, session
  end
  if floor > session.floor then
    session.floor = floor
  end
  return session
end

---@param number integer
---@param mark boolean
function Session:mark(number, mark)
  self.marks[number], self.until_sweep = mark, self.until_sweep - 1
  if self.until_sweep <= 0 then
    local kept, count = {}, 0
    for other, value in pairs(self.marks) do
      if other >= self.floor then
        kept[other], count = value, count + 1
      end
    end
    self.marks, self.until_sweep = kept, count + MIN_SWEEP
  end
end

-- Drops the sessions of a server that can have no more entries, once the log has reached a term.
--
-- A leader takes only requests that were sent to it in its own term. Say that a session's last
-- entry has term a, and another session of that server has one of term b > a. Then the first had
-- ended before the other began, and it never heard of a leader after b.
---@param by_name table<integer, raft.Session>
---@param term integer
local function drop_ended(by_name, term)
  local latest = 0
  for _, session in pairs(by_name) do
    if session.term < term then
      latest = math.max(latest, session.term)
    end
  end
  for name, session in pairs(by_name) do
    if session.term < latest then
      by_name[name] = nil
    end
  end
end

--- Notes the command of a committed entry.
---@param term integer of the entry
---@param command raft.Command
---@return boolean is_new false if it was applied before, or nobody waits for it
function Sessions:apply(term, command)
  local origin, number = command.origin, command.number
  local session = self:get(origin, command.session, command.floor)
  if session.term < term then
    session.term = term
    drop_ended(self.origins[origin], term)
  end
  if number < session.floor or session.marks[number] then
    return false
  end
  session:mark(number, true)
  return true
end

---@return any[][] rows each [origin, name, term, floor, numbers]
function Sessions:save()
  local rows = json.array()
  for _, origin in ipairs(sorted.keys(self.origins)) do
    for _, name in ipairs(sorted.keys(self.origins[origin])) do
      local session, numbers = self.origins[origin][name], json.array()
      for _, number in ipairs(sorted.keys(session.marks)) do
        if number >= session.floor then
          table.insert(numbers, number)
        end
      end
      table.insert(rows, { origin, name, session.term, session.floor, numbers })
    end
  end
  return rows
end

return sessions
