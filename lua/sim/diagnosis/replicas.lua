--- Explains why two Raft replicas differ, from the statements that they made about one log entry.
--- See hearsay.raft.guards.agreement.

local format = require "sim.base.format"
local json = require "hearsay.json"

---@class sim.ReplicaNote
---@field entry integer
---@field operation string
---@field what "result"|"state"|"state's checksum"
---@field text string the result, the state or the checksum, as text
---@field input string? the last nondeterministic input that the script read, such as "the clock"
---@field reader ("apply"|"save")? the function that read this input
---@field place string? the file and line of that read
---@field has_loaded boolean? whether the replica's state has been through `save` and `load`

local replicas = {}

local QUOTED = 60 -- columns that a quoted value may take
local NOT_KEPT = "not kept"
local LOST_LOG = "a majority lost its log, as when nodes restart without a disk"

---@param statement sim.Statement
---@return sim.ReplicaNote
local function note_of(statement)
  local note = json.decode(statement.value:match("^%S+ (.*)") or "")
  return type(note) == "table" and note -- a note is missing if the simulator had no room for it
    or { entry = tonumber(statement.subject:match("%d+$")), operation = NOT_KEPT, what = "result",
      text = "?" }
end

--- Returns a sentence with the likely reasons why two replicas differ, for example that `apply`
--- reads the clock.
---@param later sim.Statement
---@param earlier sim.Statement
---@return string
function replicas.cause(later, earlier)
  local a, b = note_of(later), note_of(earlier)
  if a.operation ~= b.operation and a.operation ~= NOT_KEPT and b.operation ~= NOT_KEPT then
    return "They applied different operations. Likely cause: " .. LOST_LOG
  end
  local causes, reader = {}, a.input and a or b
  if reader.input then
    local has_remedy = reader.reader == "apply" and reader.input == "the clock"
    table.insert(causes, ("`%s` reads %s at %s%s"):format(reader.reader, reader.input, reader.place,
      has_remedy and " (use group:time())" or ""))
  end
  if a.has_loaded ~= b.has_loaded or a.has_loaded and not causes[1] then
    table.insert(causes, "`save` and `load` lose a part of the state")
  end
  if not reader.input then
    table.insert(causes, "`apply` depends on the node's id, on the order of pairs(), or on a "
      .. "variable that handlers change")
  end
  if later.node == earlier.node then
    table.insert(causes, LOST_LOG)
  end
  return format.clean("Likely cause: " .. table.concat(causes, ", or "))
end

--- Describes one replica's side of a disagreement, such as "has the result 7 at entry 5".
---@param statement sim.Statement
---@param other_side sim.Statement?
---@return string
function replicas.describe(statement, other_side)
  local note = note_of(statement)
  return ("has the %s %s at entry %d"):format(note.what,
    format.excerpt(note.text, other_side and note_of(other_side).text, QUOTED), note.entry)
end

--- Returns a headline for two replicas that disagree, such as "replicas differ at entry 5".
---@param statement sim.Statement
---@return string
function replicas.summarize(statement)
  return ("replicas differ at entry %d"):format(note_of(statement).entry)
end

--- Describes in full how two replicas differ, as in "differs from n1 at entry 5, ..". The caller
--- puts the name of the later replica in front.
---@param later sim.Statement
---@param earlier sim.Statement
---@return string
function replicas.explain(later, earlier)
  local note, other = note_of(later), note_of(earlier)
  local other_side = earlier.node .. (later.node == earlier.node and " (before a restart)" or "")
  return format.clean(("differs from %s at entry %d, the operation %s: its %s is %s, and that of "
    .. "%s is %s. %s"):format(other_side, note.entry,
    format.cut(note.operation, 2 * QUOTED), note.what,
    format.excerpt(note.text, other.text, QUOTED), other_side,
    format.excerpt(other.text, note.text, QUOTED), replicas.cause(later, earlier)))
end

return replicas
