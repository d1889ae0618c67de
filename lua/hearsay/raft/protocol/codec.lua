-- Encodes and decodes the arrays that Raft sends and stores. No other module knows their layout.
--
--     entry     [term, command, time_us, ties, version, rules]
--     command   [origin, number, floor, operation, session]
--     request   [number, expires_ms, operation]
--     read      [session, number]
--
-- A leader also writes entries whose command is false: to begin its term, to advance the group's
-- time, or to change a setting. Only these entries have the last three elements:
--
-- - `ties` selects how hearsay.raft.machine.schedule orders operations that are due at the same
--   time: by "name" or by "call". "keep" leaves the rule unchanged. Any other value, or none, means
--   "call".
-- - `version`, if present, is the group's new data version: see hearsay.raft.guards.versions.
-- - `rules`, if present, puts an `apply` in force: see hearsay.raft.guards.deployment. `version` is
--   then false unless it rises. Release 0.19.0 refuses that, and so cannot overlook the rules.
--
-- A stored entry may lack its time, and a stored command its session, which then counts as 0. See
-- hearsay.raft.protocol.log_migration.

local json = require "hearsay.json"

---@alias raft.Entry any[] An entry in the form in which it is stored and sent.

---@class raft.Forwarded
---@field number integer The request's number within its session.
---@field deadline number The time, on the leader's clock, when the origin gives up on the request.
---@field operation any The value that `apply` gets, or nil for a read.
---@field bytes? integer The size of the operation as JSON, if this server has already encoded it.

local codec = {}

---@param value any
---@return boolean
function codec.is_natural(value)
  return math.type(value) == "integer" and value >= 0
end

local is_natural = codec.is_natural

--- Encodes the entry for a client's change.
---@param term integer
---@param time_us integer
---@param origin string
---@param sender raft.Sender
---@param number integer
---@param operation any
---@return raft.Entry
function codec.change_entry(term, time_us, origin, sender, number, operation)
  return { term, { origin, number, sender.floor, operation, sender.session }, time_us }
end

--- Encodes an entry that holds no client's change. A leader writes such entries to begin its term,
--- to advance the group's time, or to change a setting.
---@param term integer
---@param time_us integer
---@param ties? raft.Ties
---@param version? integer
---@param rules? raft.Rules
---@return raft.Entry
function codec.empty_entry(term, time_us, ties, version, rules)
  return { term, false, time_us, ties or "keep", version or rules and false, rules }
end

---@param entry raft.Entry
---@return integer?
function codec.version(entry)
  return entry[5] or nil
end

---@param entry raft.Entry
---@return raft.Rules?
function codec.rules(entry)
  return entry[6]
end

---@param entry raft.Entry
---@return integer
function codec.term(entry)
  return entry[1]
end

--- Returns the parts of an entry's command, or nothing if it has none. The first three identify the
--- request. Every server decodes every entry, so this makes no table.
---@param entry raft.Entry
---@return string? origin the server whose client asked for the change
---@return integer? session the incarnation of that server: see hearsay.raft.machine.sessions
---@return integer? number the request's number within the session
---@return integer? floor all requests of the session with a lower number have ended
---@return any operation the value that `apply` gets
function codec.command(entry)
  local list = entry[2]
  if list then
    return list[1], list[5] or 0, list[2], list[3], list[4]
  end
end

---@param entry raft.Entry
---@return string|false origin the server that submitted the entry's command; false if the entry has
---  no command
function codec.origin(entry)
  return entry[2] and entry[2][1]
end

---@param entry raft.Entry
---@return integer? time_us the group's time: see hearsay.raft.protocol.clock
function codec.time_us(entry)
  return entry[3]
end

---@param entry raft.Entry an entry without a command
---@return raft.Ties? ties the schedule's new tie-breaking rule; nil if the entry keeps the old rule
function codec.ties(entry)
  if entry[4] ~= "keep" then
    return entry[4] == "name" and "name" or "call"
  end
end

---@param value any
---@return boolean
local function is_command(value)
  local has_shape = json.is_array(value) and (#value == 4 or #value == 5 and is_natural(value[5]))
  return has_shape and type(value[1]) == "string" and is_natural(value[2]) and is_natural(value[3])
end

---@param value any
---@return boolean
local function is_rules(value)
  return type(value) == "table" and type(value.fingerprint) == "string"
    and type(value.script) == "string"
end

---@param value any
---@return boolean
function codec.is_entry(value)
  if not (json.is_array(value) and is_natural(value[1])) then
    return false
  end
  local command, time_us, version, rules = value[2], value[3], value[5], value[6]
  if command ~= false and not is_command(command) or rules ~= nil and not is_rules(rules) then
    return false
  end
  return (time_us == nil or is_natural(time_us)) and (not version or is_natural(version))
end

--- Encodes a request that a follower forwards to the leader.
---@param number integer
---@param expires_ms integer the request's deadline, on the leader's clock
---@param operation any nil for a read
---@return any[]
function codec.encode_request(number, expires_ms, operation)
  return { number, expires_ms, operation }
end

---@param list any[]
---@return raft.Forwarded
function codec.decode_request(list)
  return { number = list[1], deadline = list[2] / 1000, operation = list[3] }
end

---@param value any
---@return boolean
function codec.is_request(value)
  return json.is_array(value) and is_natural(value[1]) and type(value[2]) == "number"
end

--- Encodes the id of a read. The leader sends this id back when the read may be answered.
---@param session integer
---@param number integer
---@return integer[]
function codec.encode_read(session, number)
  return { session, number }
end

---@param list integer[]
---@return integer session
---@return integer number
function codec.decode_read(list)
  return list[1], list[2]
end

---@param value any
---@return boolean
function codec.is_read(value)
  return json.is_array(value) and is_natural(value[1]) and is_natural(value[2])
end

return codec
