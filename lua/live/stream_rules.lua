--- Checks the settings of the JetStream stream behind a cluster's bucket, since an operator may
-- have created or changed that stream. These are pure functions of the server's answer to
-- STREAM.INFO.
-- @module live.stream_rules

local MIN_DUPLICATE_WINDOW_NS = 10e9 -- longer than any request; see live.values
local SILENT_NS = 10e9 -- a replica sends its leader a sign of life every second

local rules = { REPLICAS = 3 }

---@param limit number? a limit of the stream, where 0 and -1 mean unlimited
---@return boolean
local function is_set(limit)
  return limit ~= nil and limit > 0
end

--- Describes a setting that makes the bucket unusable: it would lose acknowledged writes, refuse
--- writes, or grow without bound. Returns nil if there is no such setting.
---@param config table the stream's settings
---@return string?
function rules.defect(config)
  if is_set(config.max_age) then
    return "max_age, so its values expire"
  elseif config.retention ~= "limits" then
    return ("retention %s, so it drops values"):format(config.retention)
  elseif config.discard ~= "new" and (is_set(config.max_msgs) or is_set(config.max_bytes)) then
    return ("%s with discard old, so it drops values"):format(
      is_set(config.max_msgs) and "max_msgs" or "max_bytes")
  elseif not is_set(config.max_msgs_per_subject) then
    return "no max_msgs_per_subject, so every request makes it grow"
  end
  for _, name in ipairs({ "sealed", "mirror", "no_ack", "discard_new_per_subject" }) do
    if config[name] then
      return name .. " set, so writes fail"
    end
  end
  return nil
end

--- Returns whether writes need message ids (see live.values). They do if the stream's leader is
--- older than NATS 2.10, which we recognise by the missing timestamp in its answer.
---@param info table
---@return boolean
function rules.needs_message_ids(info)
  return info.ts == nil
end

--- Describes the risky settings, with which the bucket works only until something else goes wrong.
---@param info table
---@return string[]
function rules.risks(info)
  local config, risks = info.config, {}
  if info.cluster and info.cluster.name and config.num_replicas < rules.REPLICAS then
    table.insert(risks, ("num_replicas %d, so the loss of one server can stop it. With three "
      .. "servers, run: nats stream edit %s --replicas 3"):format(config.num_replicas, config.name))
  end
  if config.storage == "memory" then
    table.insert(risks, "storage memory, so a restart of NATS loses its values")
  end
  if config.persist_mode == "async" then
    table.insert(risks, "persist_mode async, so a crash of NATS loses acknowledged writes, even "
      .. "with sync_interval: always")
  end
  if config.sources then
    table.insert(risks, "sources, so other streams can overwrite its values")
  end
  if config.num_replicas > 1 and (config.duplicate_window or 0) < MIN_DUPLICATE_WINDOW_NS then
    table.insert(risks, "a duplicate_window below 10 s, so NATS 2.9 may accept conflicting writes")
  end
  return risks
end

--- Returns the names of the servers that have a replica of the stream, but are out of reach of its
--- leader. A replica that only lags is not among them.
---@param info table
---@return string[]
function rules.absent_servers(info)
  local names = {}
  for _, replica in ipairs(info.cluster and info.cluster.replicas or {}) do
    local was_never_heard = replica.active == 0 and not replica.current
    if replica.offline or was_never_heard or replica.active > SILENT_NS then
      -- A leader that has not met the server since its start has a sentence in place of the name.
      local peer_id = replica.name:match("%(peerID: (%w+)%)$")
      table.insert(names, peer_id and "with the peer id " .. peer_id or replica.name)
    end
  end
  table.sort(names)
  return names
end

return rules
