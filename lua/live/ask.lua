--- `./live ask`: sends a node a request, and prints the reply.
-- @module live.ask

local clusters = require "live.cluster"
local json = require "hearsay.json"
local program = require "cli.program"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local services = require "sim.services"

local ask = {
  summary = "send a node a request",
  usage = { "[OPTIONS] [NODE] BODY" },
  about = { "Prints the body of the reply. Without NODE it asks a node that is ready. Any client "
    .. "of NATS can do the same: the subject is hearsay.CLUSTER.NODE, or hearsay.CLUSTER.any." },
  examples = {
    { "what has n1 seen?", [[ask n1 '{"type": "read"}']] },
    { "ask any node that is ready", [[ask '{"type": "read"}']] },
    { "how is n1?", [[ask n1 '{"type": "live_status"}']] },
  },
  operand = { name = "NODE" },
  takes_words = true,
  options = clusters.with_options({
    { name = "timeout", takes = "S", parse = kinds.above_zero, default = 5,
      help = "Seconds to wait for the reply" },
  }),
  status = "0 the node replied, 1 it replied with an error, 254 bad options, 255 no reply",
}

function ask.main(opts)
  local id, body = opts.operand, opts.args[1]
  if not body then
    id, body = clusters.ANY, id
  end
  local value, why_no_json = json.decode(body or "")
  if not value then
    return nil, (body and body:find("^%s*{") and ("the body is not JSON: %s; "):format(why_no_json)
      or "") .. "expected a body, or a node and a body, as in " .. program.live
      .. [[ ask n1 '{"type": "read"}']], 254
  end
  local is_service = lists.contains(services.names, id)
  local cluster, why = clusters.join(opts, is_service and clusters.UNREADABLE or nil)
  if not cluster then
    return nil, why
  end
  local reply, text = cluster:ask(id, body, opts.timeout)
  if not reply then
    return nil, text
  end
  io.stdout:write(text, "\n")
  return reply.type == "error" and 1 or 0
end

return ask
