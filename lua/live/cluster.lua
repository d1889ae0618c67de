--- A cluster on real machines, as each of its programs sees it: a connection to NATS, and names.
--
-- The members of a cluster are its nodes and the services such as lin-kv. Each has two subjects, so
-- that NATS permissions can keep clients from posing as members. For n2 of the cluster demo:
--
--     hearsay.demo.n2         the public subject, for clients and outside services
--     hearsay-nodes.demo.n2   the private subject, for the other members and the hosts
--
-- A message is a line as Maelstrom's nodes write them: `{"src": "n1", "dest": "n2", "body": {..}}`.
-- A request of NATS has only the body, and so has its answer; there the name of the client is the
-- subject on which NATS expects the answer. core/live/rules.h has the rules for those names.
--
-- Clients may subscribe to the usual inboxes, `_INBOX.>`. So a program that gets stored values in
-- its answers has its inboxes below one of the cluster's two prefixes instead.
-- @module live.cluster

local brief = require "hearsay.brief"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local live = require "live.core"
local program = require("sim.engines.live").program
local services = require "sim.services"
local system = require "sim.base.system"
local urls = require "sim.base.urls"

local NAME_BYTES = 244 -- the bucket's stream, KV_hearsay-NAME, may have 255

local Cluster = {}
Cluster.__index = Cluster

local cluster = {
  --- In place of an id: whichever node is ready.
  ANY = "any",
  --- For `join`: inboxes that no client can reach. Members answer them only on private subjects.
  PRIVATE = live.PRIVATE_PREFIX,
  --- For `join`: inboxes that no client can read, which members answer on any subject.
  UNREADABLE = live.PUBLIC_PREFIX,
}

local function name(text)
  if not text:find("^[%w_-]+$") then
    return nil, "expected letters, digits, - and _ only"
  elseif #text > NAME_BYTES then
    return nil, ("expected at most %d characters"):format(NAME_BYTES)
  end
  return text
end

-- The option cannot have a login. So if NATS_URL names the same servers, its login counts.
---@param text string
---@return string? servers
---@return string? why
local function with_known_login(text)
  local known = os.getenv("NATS_URL")
  local list, why = urls.without_login(text)
  if known and list == urls.hide(known) then
    return known
  end
  return list, why
end

--- The options of all commands, see sim.options.table.
cluster.options = {
  { name = "nats", takes = "URL", shown = "nats://127.0.0.1:4222", hide = urls.hide,
    parse = with_known_login, default = os.getenv("NATS_URL") or "nats://127.0.0.1:4222",
    help = "NATS servers, separated by commas. NATS_URL sets the default, and may have a login" },
  { name = "cluster", takes = "NAME", parse = name, default = "demo",
    help = "Name of the cluster. One server can have several" },
  { name = "creds", takes = "FILE", default = os.getenv("NATS_CREDS"),
    shown = "none", help = "NATS credentials. NATS_CREDS sets the default" },
  { name = "ca", takes = "FILE", default = os.getenv("NATS_CA"),
    shown = "none",
    help = "Require TLS, and trust these certificates besides the system's. "
      .. "NATS_CA sets the default" },
}

--- The options of a command: its own, and those of the cluster.
-- @tparam {table,...} own
-- @treturn {table,...}
function cluster.with_options(own)
  return table.move(cluster.options, 1, #cluster.options, #own + 1, own)
end

--- A command of ./live for the same cluster. It takes the servers from NATS_URL, since any user can
-- read the arguments of a process, and a URL may have a password.
-- @tparam string command its name
-- @tparam table opts nats, cluster, creds, ca: see cluster.options
-- @treturn {string,...} words
function cluster.command(command, opts)
  local words = { program("live"), command }
  for _, option in ipairs(cluster.options) do
    if opts[option.name] and option.name ~= "nats" then
      table.move({ "--" .. option.name, opts[option.name] }, 1, 2, #words + 1, words)
    end
  end
  return words
end

--- Connects.
-- @tparam table opts as above
-- @tparam[opt] string inboxes cluster.PRIVATE or cluster.UNREADABLE
-- @treturn[1] cluster with `connection`, see live.core
-- @treturn[2] nil
-- @treturn[2] string why not
function cluster.join(opts, inboxes)
  local joined, why = cluster.try_to_join(opts, inboxes)
  return joined, why
end

--- The same, with a third result: whether a later try may succeed.
function cluster.try_to_join(opts, inboxes)
  if opts.ca and not system.is_file(opts.ca) then
    return nil, ("--ca or NATS_CA: there is no file %q"):format(opts.ca), false
  end
  local servers, why = urls.split(opts.nats)
  local connection, may_pass = servers, false
  local inbox_prefix = inboxes and inboxes .. opts.cluster .. "._INBOX"
  if servers then
    connection, why, may_pass = live.connect(servers, opts.creds, opts.ca, inbox_prefix)
  end
  if not connection then
    return nil, ("%s: %s"):format(urls.hide(opts.nats), why),
      may_pass and (not opts.creds or system.is_file(opts.creds))
  end
  return setmetatable({ connection = connection, name = opts.cluster, subjects = {},
    server_count = #servers, inbox_prefix = inbox_prefix }, Cluster)
end

-- Returns the subject; or nil if it would break the protocol, or has an empty part.
local function subject_of(prefix, cluster_name, id)
  local subject = ("%s%s.%s"):format(prefix, cluster_name, id)
  return id:find("^[%w_.*-]+$") and live.is_subject(subject) and subject or nil
end

--- The public subject of a node, service or client.
-- @tparam string id
-- @treturn string; or nil when NATS can have no such subject
function Cluster:subject(id)
  return subject_of(live.PUBLIC_PREFIX, self.name, id)
end

--- The private subject of a member, or of a host's process.
-- @tparam string id
-- @treturn string; or nil when NATS can have no such subject
function Cluster:private_subject(id)
  return subject_of(live.PRIVATE_PREFIX, self.name, id)
end

--- Whether a name is that of a member. A message on a public subject must not come from one.
-- @tparam string id
-- @treturn boolean
function cluster.is_member(id)
  return id:find("^n%d+$") ~= nil or lists.contains(services.names, id)
end

--- Makes `send` use the private subjects of these members. Only a member calls this.
-- @tparam {string,...} ids
function Cluster:remember(ids)
  for _, id in ipairs(ids) do
    self.subjects[id] = self:private_subject(id)
  end
end

local NO_SUBJECT = ("a name in NATS has letters, digits, -, _ and ., and its subject at most %d "
  .. "bytes"):format(live.SUBJECT_BYTES)

local FORBIDDEN_INBOX = ("a client's inbox cannot begin with $ or %s, or be a service's subject")
  :format(live.PRIVATE_PREFIX)

-- Returns as connection:send.
local function publish(self, dest, line, body)
  if self.subjects[dest] then
    return self.connection:send(self.subjects[dest], line)
  elseif live.is_client(dest) then
    local inbox, is_forbidden = live.inbox(dest, services.names)
    if not inbox then
      return nil, is_forbidden and FORBIDDEN_INBOX or NO_SUBJECT
    end
    return self.connection:send(inbox, body)
  end
  local subject = self:subject(dest)
  if not subject then
    return nil, NO_SUBJECT
  end
  return self.connection:send(subject, line)
end

--- What to do about a reply that is too long.
cluster.LONG_REMEDY = "Raise max_payload in nats.conf and restart NATS, or let the script send "
  .. "less at once"

--- Returns the body of the error that replaces a reply which is too long.
-- @tparam string why the reply's length and the limit
-- @treturn table
function cluster.long_reply_error(why)
  return errors.body(errors.new("crash",
    ("the reply is too long: %s. %s"):format(why, cluster.LONG_REMEDY)))
end

-- The error that stands for a reply which is too long; nil if the body is not a reply.
local function error_for(body, why)
  local reply = json.decode(body, false, true) or {}
  if math.type(reply.in_reply_to) ~= "integer" and reply.in_reply_to ~= json.null then
    return nil
  end
  local err = cluster.long_reply_error(why)
  err.in_reply_to = reply.in_reply_to
  if reply.type == "error" and math.type(reply.code) == "integer" then
    err.code = reply.code
  end
  return err
end

--- Sends a line to its receiver, or drops it. The receiver of a reply that is too long gets an
-- error in its place.
-- @tparam string dest
-- @tparam string line
-- @tparam string body the one in the line
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] string why it is dropped
-- @treturn[2] boolean whether it is too long
function Cluster:send(dest, line, body)
  local ok, why, is_too_long = publish(self, dest, line, body)
  local err = is_too_long and error_for(body, why)
  if err then
    publish(self, dest, json.encode({ src = live.envelope(line), dest = dest, body = err }),
      json.encode(err))
  end
  return ok, why, is_too_long
end

--- Sends a request and waits for the reply.
-- @tparam string id
-- @tparam table|string body
-- @tparam number seconds
-- @tparam[opt] boolean is_private whether to use the private subject
-- @treturn[1] table body of the reply
-- @treturn[1] string its text
-- @treturn[2] nil
-- @treturn[2] string why there is none
-- @treturn[2] boolean whether nobody of that name is there
function Cluster:ask(id, body, seconds, is_private)
  local text = type(body) == "string" and body or json.encode(body)
  local subject, most = self:subject(id), self.connection:max_payload()
  if is_private then
    subject = self:private_subject(id)
  end
  if not subject then
    return nil, ("cannot ask %s: %s"):format(brief(id), NO_SUBJECT)
  elseif #text > most then
    return nil, ("%d bytes are more than the server allows: max_payload is %d"):format(#text, most)
  end
  local answer, why, is_nobody = self.connection:ask(subject, text, seconds)
  if is_nobody and id == cluster.ANY then
    return nil, ("no node of the cluster %s is ready"):format(self.name), true
  elseif not answer then
    return nil, is_nobody and ("%s is not running in the cluster %s"):format(id, self.name)
      or ("%s did not reply: %s"):format(id, why), is_nobody
  end
  local reply = json.decode(answer, false, true)
  if type(reply) ~= "table" then
    return nil, ("%s replied with something that is not a body: %s"):format(id, brief(answer))
  end
  return reply, answer
end

return cluster
