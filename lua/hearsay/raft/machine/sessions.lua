-- Remembers which requests have been seen, so that a retried request takes effect only once
-- (dissertation, section 6.3).
--
-- A session is one incarnation of a server, from its start until it stops. Its name is a random
-- number, and it numbers its requests from 1. So two requests never have the same identity, even
-- after a restart or the loss of a disk.
--
-- Each request also carries a "floor": all requests of its session with lower numbers have ended.
-- The receiver can forget those requests, and ignores them if they arrive late.

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

-- A session records at least this many requests between two cleanups, which drop the records of the
-- requests that have ended.
local MIN_SWEEP = 16

---@class raft.Session
---@field term integer The term of the session's last entry.
---@field floor integer All requests with a lower number have ended.
---@field marks table<integer, boolean> Whether each request was accepted, by number. The entries
---  for numbers below `floor` are no longer needed.
---@field until_sweep integer How many more requests are recorded before the entries below `floor`
---  are dropped from `marks`.
local Session = {}
Session.__index = Session

---@class raft.Sessions
---@field origins table<string, table<integer, raft.Session>> The sessions, by server id and then by
---  session name.
local Sessions = {}
Sessions.__index = Sessions

local sessions = {}

---@param saved? any[][] the result of `save`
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

--- Returns a session (one incarnation of the server `origin`), and creates it if necessary. Also
--- records that all of the session's requests with a number below `floor` have ended.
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

--- Records whether a request was accepted, and occasionally drops the records of the requests that
--- have ended.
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

-- Drops those sessions of one server that cannot get any more entries, now that the log has reached
-- `term`.
--
-- A leader accepts only requests that were sent to it in its own term. Suppose that the last entry
-- of session A has term a, and session B of the same server has an entry of term b > a. Then A
-- ended before B began, so A never heard of a leader after term b. Once the log is past term b, no
-- entry of A can follow.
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

--- Records the command of a committed entry, and returns whether the machine should apply it.
---@param term integer the entry's term
---@param origin string
---@param name integer the session's name
---@param number integer
---@param floor integer
---@return boolean is_new false if the command was applied before, or its origin has given up on it
function Sessions:apply(term, origin, name, number, floor)
  local session = self:get(origin, name, floor)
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

-- Returns the numbers of a session's recorded requests from its floor on, in order. Under load
-- there are thousands, but most follow the floor without a gap, and so need no sorting.
---@param session raft.Session
---@return integer[]
local function marked_numbers(session)
  local marks, numbers, gap = session.marks, json.array(), session.floor
  while marks[gap] ~= nil do
    numbers[#numbers + 1], gap = gap, gap + 1
  end
  local later = {}
  for number in pairs(marks) do
    if number > gap then
      later[#later + 1] = number
    end
  end
  table.sort(later)
  return table.move(later, 1, #later, #numbers + 1, numbers)
end

---@return any[][] rows each [origin, name, term, floor, numbers]
function Sessions:save()
  local rows = json.array()
  for _, origin in ipairs(sorted.keys(self.origins)) do
    for _, name in ipairs(sorted.keys(self.origins[origin])) do
      local session = self.origins[origin][name]
      table.insert(rows, { origin, name, session.term, session.floor, marked_numbers(session) })
    end
  end
  return rows
end

return sessions
