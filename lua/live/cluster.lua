--- A cluster on real machines, as each of its programs sees it: a connection to NATS, and names.
--
-- A message to n2 of the cluster demo goes to the subject `hearsay.demo.n2`. It is a line as
-- Maelstrom's nodes write them: `{"src": "n1", "dest": "n2", "body": {..}}`. A request of NATS has
-- only the body, and so has its answer; there the name of the client is the subject on which NATS
-- expects the answer.
-- @module live.cluster

local json = require "hearsay.json"
local live = require "live.core"
local program = require("sim.run.live").program

local INBOX = "^_INBOX%." -- where clients of NATS expect an answer

local Cluster = {}
Cluster.__index = Cluster

local cluster = {}

local function name(text)
  if not text:find("^[%w_-]+$") then
    return nil, "expected letters, digits, - and _ only"
  end
  return text
end

--- The options of all commands, see sim.cli.options.
cluster.options = {
  { name = "nats", takes = "URL", shown = "nats://127.0.0.1:4222",
    default = os.getenv("NATS_URL") or "nats://127.0.0.1:4222",
    help = "NATS servers, separated by commas. NATS_URL sets another default" },
  { name = "cluster", takes = "NAME", parse = name, default = "demo",
    help = "Name of the cluster. One server can have several" },
  { name = "creds", takes = "FILE", default = os.getenv("NATS_CREDS"),
    shown = "none", help = "NATS credentials. NATS_CREDS sets the default" },
  { name = "ca", takes = "FILE", default = os.getenv("NATS_CA"),
    shown = "those of the system",
    help = "Trusted certificates for tls://. NATS_CA sets the default" },
}

--- The options of a command: its own, and those of the cluster.
-- @tparam {table,...} own
-- @treturn {table,...}
function cluster.with_options(own)
  return table.move(cluster.options, 1, #cluster.options, #own + 1, own)
end

--- A command of ./live for the same cluster.
-- @tparam string command its name
-- @tparam table opts nats, cluster, creds, ca: see cluster.options
-- @treturn {string,...} words
function cluster.command(command, opts)
  local words = { program("live"), command }
  for _, option in ipairs(cluster.options) do
    if opts[option.name] then
      table.move({ "--" .. option.name, opts[option.name] }, 1, 2, #words + 1, words)
    end
  end
  return words
end

--- Connects.
-- @tparam table opts as above
-- @treturn[1] cluster with `connection`, see live.core
-- @treturn[2] nil
-- @treturn[2] string why not
function cluster.join(opts)
  local connection, why = live.connect({ url = opts.nats, creds = opts.creds, ca = opts.ca })
  if not connection then
    return nil, why
  end
  return setmetatable({ connection = connection, name = opts.cluster }, Cluster)
end

--- The subject of a node, service or client.
-- @tparam string id
-- @treturn string; or nil when NATS can have no such subject
function Cluster:subject(id)
  return id:find("^[%w_.*-]+$") and ("hearsay.%s.%s"):format(self.name, id) or nil
end

--- Sends a line to its receiver.
-- @tparam string dest
-- @tparam string line
-- @tparam string body the one in the line
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] string why not
function Cluster:send(dest, line, body)
  if dest:find(INBOX) then
    return self.connection:send(dest, body)
  end
  local subject = self:subject(dest)
  if not subject then
    return nil, ("it sent a message to %q; NATS allows letters, digits, -, _ and ."):format(dest)
  end
  return self.connection:send(subject, line)
end

--- Sends a request and waits for the reply.
-- @tparam string id
-- @tparam table|string body
-- @tparam number seconds
-- @treturn[1] table body of the reply
-- @treturn[1] string its text
-- @treturn[2] nil
-- @treturn[2] string why there is none
-- @treturn[2] boolean whether nobody of that name is there
function Cluster:ask(id, body, seconds)
  local text = type(body) == "string" and body or json.encode(body)
  local answer, why, is_nobody = self.connection:ask(self:subject(id) or "", text, seconds)
  if not answer then
    return nil, is_nobody and ("there is no %s in the cluster %s"):format(id, self.name)
      or ("%s did not reply: %s"):format(id, why), is_nobody
  end
  return json.decode(answer, false, true), answer
end

return cluster
