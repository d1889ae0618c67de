--- The state machine of a server: applies each change once, and makes snapshots.
--
-- A change may be in the log twice, because a server forwards a request again when it hears
-- nothing. So a command says whose request it is, and every server remembers which ones it has
-- applied (dissertation, section 6.3):
--
--     {origin, number, floor, operation, session}
--
-- hearsay.raft.sessions explains the number, the floor and the session of the server `origin`.
-- @module hearsay.raft.machine

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local node = require "hearsay"
local sessions = require "hearsay.raft.sessions"

local Machine = {}
Machine.__index = Machine

local machine = {}

--- @tparam table options of raft.start: apply, save and load
function machine.new(options)
  return setmetatable({ options = options, sessions = sessions.new() }, Machine)
end

--- Applies a command.
-- @tparam integer term of its entry
-- @tparam table command
-- @treturn boolean false when it was ignored
-- @return what the script's `apply` returned, or true if that was nothing
-- @treturn ?err what it raised or returned instead. It is the same at every server
function Machine:apply(term, command)
  if not self.sessions:apply(term, command) then
    return false
  end
  local ok, result, err = pcall(self.options.apply, command[4])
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
  return true, result, err
end

--- The state as text.
function Machine:save()
  return json.encode({ state = self.options.save(), sessions = self.sessions:save() }, true)
end

--- Replaces the state by a saved one.
function Machine:load(text)
  local saved = assert(json.decode(text))
  self.options.load(saved.state)
  self.sessions = sessions.new(saved.sessions
    or require("hearsay.compat.raft_origins")(saved.origins))
end

return machine
