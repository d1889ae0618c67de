--- A host's side of backups and restores. It answers the requests of live.backups.hosts.
---
--- Each run of a command has a *session* here, which holds a cut or a staging. Several backups can
--- run at once, but a new restore ends the session of an earlier one. The command may be killed, so
--- a session that is not used for a while ends by itself.

local cuts = require "live.backups.cut"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local layout = require "cli.layout"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local parameters = require "hearsay.internal.parameters"
local protocol = require "live.backups.protocol"
local script_hash = require "live.script_hash"
local secrets = require "live.secrets"
local stagings = require "live.backups.staging"

local IDLE_SECONDS = 300
local LOST = "its host has restarted, or another restore has begun"

---@class live.backups.Session
---@field used_at number
---@field cut? live.backups.Cut
---@field texts? string a line with the live.backups.Index of that cut, and then the sources
---@field staging? live.backups.Staging

--- Says what a host has for a backup.
---@class live.backups.Index
---@field files {name: string, bytes: integer, is_log: boolean}[]
---@field sources {name: string, bytes: integer}[] the script and its modules
---@field script? string their hash
---@field words string[] see sim.data.SavedNode
---@field has_run boolean whether the program has run since the host started
---@field uses_services? boolean

---@class live.backups.Agent
---@field host table see live.host
---@field sessions table<string, live.backups.Session>
local Agent = {}
Agent.__index = Agent

local agents = {}

---@param host table
---@return live.backups.Agent
function agents.new(host)
  return setmetatable({ host = host, sessions = {} }, Agent)
end

---@param session live.backups.Session
local function free(session)
  if session.cut then
    session.cut:close()
  end
  if session.staging then
    session.staging:discard()
  end
  session.cut, session.texts, session.staging = nil, nil, nil
end

-- Returns a script's name and parameters, or the command of another program, without passwords.
---@param command string[]
---@return string[]
local function words_of(command)
  local words = command
  for i, word in ipairs(command) do
    if word:find("%.lua$") then
      words = lists.append({ word:match("[^/]*$") },
        parameters.without_hosts(table.move(command, i + 1, #command, 1, {})))
      break
    end
  end
  return secrets.hide(words)
end

--- Describes the program that a command would run now.
---@param command string[]
---@return {script: string?, words: string[]}
function agents.program_of(command)
  return { script = script_hash(command), words = words_of(command) }
end

-- A backup has the layout of store/live/CLUSTER/ID, where a script's files are in a subfolder. With
-- `--data DIR`, the node's folder is that subfolder. Returns the start of each name that it lacks.
---@param folder live.Folder
---@return string
local function missing_start(folder)
  return folder.is_subfolder and folder.id .. "/" or ""
end

--- The steps that a command can request. Each gets the agent, the session, and the head and the
--- bytes of the request. It returns the head and the bytes of its answer, or raises a failure.
---@type table<string, function>
local STEPS = {}

-- `script` is the one that the next start will run.
function STEPS.describe(agent)
  local host = agent.host
  local command = host.program.child.command
  return { ids = host.ids, machine = host.claim.machine, script = script_hash(command),
    words = words_of(command), is_held = host.hold.attempt ~= nil }
end

function STEPS.cut(agent, session)
  local program, folder = agent.host.program, agent.host.folder
  local script, sources = program.script, program.sources -- its files may have been edited since
  if not sources then
    script, sources = script_hash(program.child.command)
  end
  session.cut = cuts.take(folder.data_path, program.child.process)
  local index = json.encode({ script = script, words = words_of(program.child.command),
    has_run = program.has_run, uses_services = program.uses_services,
    files = lists.map(session.cut.files, function(found)
      return { name = missing_start(folder) .. found.name, bytes = found.bytes,
        is_log = found.is_log }
    end),
    sources = lists.map(sources or {}, function(source)
      return { name = source.name, bytes = #source.text }
    end) })
  session.texts = index .. "\n"
    .. table.concat(lists.map(sources or {}, function(source) return source.text end))
  return { texts_bytes = #session.texts }
end

-- Reads a part of a file of the cut. The number 0 stands for the session's `texts`.
function STEPS.read(_, session, request)
  local cut, at = failure.need(session.cut, LOST), request.at
  if request.number == 0 then
    return {}, assert(session.texts):sub(at + 1, at + request.bytes)
  end
  return {}, cut:read(request.number, at, request.bytes)
end

function STEPS.verify(agent, session)
  local cut = failure.need(session.cut, LOST)
  return { changed = cut:changed_file(agent.host.program:is_script()) }
end

function STEPS.prepare(agent, session)
  for _, other in pairs(agent.sessions) do
    if other.staging then
      free(other)
    end
  end
  session.staging = stagings.begin(agent.host.folder.data_path)
end

function STEPS.write(agent, session, request, bytes)
  local staging, start = failure.need(session.staging, LOST), missing_start(agent.host.folder)
  failure.need(request.name:sub(1, #start) == start,
    ("with --data, the node has no place for the file %s"):format(request.name))
  staging:write(request.name:sub(#start + 1), bytes, request.is_last)
end

function STEPS.stop(agent, session, request)
  failure.need(session.staging, LOST)
  agent.host.hold:begin(request.session)
  agent.host.relay.unanswered = 0
end

function STEPS.swap(agent, session, request)
  local staging = failure.need(agent.host.hold.attempt == request.session and session.staging, LOST)
  local kept = staging:swap(request.session)
  session.staging = nil
  agent.host.log:say("has the data of the backup" .. (kept and "; its own is in " .. kept or ""))
  return { kept = kept }
end

-- Only keeps the session alive.
function STEPS.touch() end

function STEPS.close(_, session)
  free(session)
end

--- Handles a request on the private subject.
---@param text string
---@return string? answer nil if the request is not about a backup
function Agent:answer(text)
  local request, bytes = protocol.unpack(text)
  if not request then
    return nil
  elseif not STEPS[request.step] or not tostring(request.session):find("^[%w-]+$") then
    return protocol.pack({ error = "the request is malformed" })
  end
  local session = self.sessions[request.session] or {}
  self.sessions[request.session], session.used_at = session, machine.now()
  local ok, answer = pcall(function()
    failure.need(self.host.lease.is_valid, "it has not yet checked that it still has its id")
    local head, more = STEPS[request.step](self, session, request, bytes)
    return protocol.pack(head or {}, more)
  end)
  if ok then
    return answer
  end
  return protocol.pack({ error = layout.clean(tostring(answer)) })
end

--- Ends the sessions whose commands seem to be gone.
---@param now number
function Agent:tick(now)
  for name, session in pairs(self.sessions) do
    if now > session.used_at + IDLE_SECONDS then
      free(session)
      self.sessions[name] = nil
    end
  end
end

return agents
