--- Lets commands find the hosts that wait for an id, as those do that lack their data. Such a host
--- has no subject on which it could be asked. So it announces itself after each failed try, on a
--- private subject.

local agents = require "live.backups.agent"
local json = require "hearsay.json"

local SUBJECT = "waiting" -- in place of an id

---@class live.Announcement
---@field process string the host's unique name
---@field machine string
---@field why string completes the sentence "It waits for .."
---@field nodes integer its --nodes
---@field program? {script: string?, words: string[]} nil if it depends on the id, through {data}

---@class live.Listener
---@field connection table see live.connection
---@field subject string
---@field hosts live.Announcement[] one for each host that we have heard
---@field is_heard table<string, boolean> by the name of the process
local Listener = {}
Listener.__index = Listener

local announcements = {}

---@param claim live.Claim
---@param opts table those of `./live node`
---@param why string
function announcements.send(claim, opts, why)
  local program = agents.program_of(opts.args)
  local line = table.concat(program.words, " ")
  local is_known = utf8.len(line) and not line:find("{data}", 1, true)
  claim.cluster.connection:send(claim.cluster:private_subject(SUBJECT),
    json.encode({ process = claim.process, machine = claim.machine, nodes = opts.nodes,
      program = is_known and program or nil, why = utf8.len(why) and why or "an id; see its log" }))
end

--- Subscribes to the announcements until the result is closed. The clients' login hears none.
---@param cluster table see live.cluster
---@return live.Listener?
---@return string? why
function announcements.listen(cluster)
  local subject = cluster:private_subject(SUBJECT)
  local ok, why = cluster.connection:subscribe(subject)
  if not ok then
    return nil, why
  end
  local self = setmetatable({ connection = cluster.connection, subject = subject, hosts = {},
    is_heard = {} }, Listener)
  return self
end

--- Notes a message if it is an announcement.
---@param subject string
---@param text string
function Listener:take(subject, text)
  local host = subject == self.subject and json.decode(text)
  if type(host) == "table" and host.process and not self.is_heard[host.process] then
    self.is_heard[host.process] = true
    table.insert(self.hosts, host)
  end
end

function Listener:__close()
  self.connection:unsubscribe(self.subject)
end

return announcements
