-- Keeps a script from starting on the data of another service.
--
-- A script declares its service with the option `name` of raft.start. The first script with a name
-- stores it in the journal, as a raft.ServiceRecord in the last record under the key "service".
-- From then on, only scripts of that name may open the journal. Data without a name is open to
-- every script, since nothing shows whose it is.

local KEY = "service"

---@class raft.ServiceRecord
---@field name string
---@field unnamed? string The hash of the script that used the data before it had a name. That
---  script may still open it, so that the deployment which adds the name can be rolled back.

local service = {}

---@param log raft.Log
---@return raft.ServiceRecord?
local function read(log)
  local journal = assert(log.journal)
  local last = journal:last(KEY)
  return last and journal:entries(KEY, last, 1)[1][2]
end

--- Raises if the log belongs to another service.
---@param log raft.Log the log of a durable server
---@param history raft.History
---@param name? string the name that the script declares
function service.check(log, history, name)
  local stored = read(log)
  if stored and stored.name ~= name and stored.unnamed ~= history.script then
    error(("raft: this node does not start, since raft.log has the data of the service %q, and "
      .. "this script %s. Run that service's script, or give this one another folder. If it is the "
      .. "same service, give raft.start the option name = %q"):format(stored.name,
      name and ("is %q"):format(name) or "has no name", stored.name), 0)
  end
end

--- Stores the script's name, unless the log has one. Call it once the server is certain to start,
--- and before the history names the running script.
---@param log raft.Log the log of a durable server
---@param history raft.History
---@param name? string
function service.claim(log, history, name)
  if name and not read(log) then
    log:replace(KEY, { name = name, unnamed = history.scripts.current })
  end
end

--- Records that the log has the data of another service than the one that has claimed it.
---@param log raft.Log the log of a durable server
---@param name string
function service.hand_over(log, name)
  if (read(log) or {}).name ~= name then
    log:replace(KEY, { name = name })
  end
end

return service
