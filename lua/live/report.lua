--- Builds a host's answer to `live_status`.
-- @module live.report

local json = require "hearsay.json"
local live = require "live.core"
local machine = require "hearsay.machine"
local peers = require "live.peers"
local proc = require "live.proc"
local releases = require "live.releases"

local WITHHELD = "only the NATS user of the nodes gets the reason"

local report = {}

--- The state of a node, as `status` shows it.
---@param host table see live.host
---@return string
function report.state_of(host)
  if host.drain then
    return "draining"
  elseif not host.lease.is_valid then
    return "unconfirmed"
  elseif not host.peers:are_known() then
    return "waiting"
  end
  local state = host.program:state()
  return state == "ready" and host.relay.is_congested and "overloaded" or state
end

-- Returns whether a script that has started has no file, so that its data is in memory or in a
-- service. We cannot know that of another program, which may write anywhere.
---@param host table
---@return true?
local function is_in_memory(host)
  local program = host.program
  return program:is_script() and program.has_answered and not program.has_opened_log
    and not host.folder:may_have_data() or nil
end

--- Returns the whole answer, which goes only to the private subject's users.
---@param host table
---@return table body
function report.of(host)
  local name, pid = live.whoami()
  local program, counts, state = host.program, host.relay.counts, report.state_of(host)
  local process = program.child.process
  return {
    type = "live_status_ok", node_id = host.id, node_ids = host.ids,
    allows_faults = host.opts.allow_faults, has_run = program.has_run,
    state = state, is_ready = state == "ready",
    is_catching_up = process and program:is_catching_up() or nil,
    why = host.hold:why() or state == "unavailable" and program:outage() or program.refusal
      or state == "waiting" and host.peers.regions.waiting or nil,
    script = program.script, script_errors = program:is_script() and program.errors or nil,
    latest_script_error = program:latest_error(),
    problem = process and program:problem(), note = process and program:note(),
    machine = utf8.len(name) and name or host.claim.machine, pid = pid, release = peers.RELEASE,
    region = host.opts.region, graph = process and program:graph(),
    has_old_regions = process and host.peers.regions:have_changed(program.regions) or nil,
    subjects = releases.SUBJECTS, is_in_memory = is_in_memory(host),
    uptime_seconds = math.floor(machine.now() - host.started_at),
    restarts = math.max(0, program.child.starts - 1),
    received = counts.received, received_bytes = counts.received_bytes,
    sent = counts.sent, sent_bytes = counts.sent_bytes,
    refused = counts.refused + program.refused, dropped = host.relay.drops.total,
    unheard = json.array(host.peers.hearing:unheard()),
    reconnects = host.cluster.connection:reconnects(),
    sync_age_seconds = process and program.vitals:longest_wait(machine.now()),
    is_memory_full = process and program.vitals.is_memory_full,
    has_too_many_tasks = process and program.vitals.has_too_many_tasks,
    strangers = process and program.strangers:list(machine.now()),
    long_message_bytes = host.relay:long_message_bytes(),
    services_refuse = host:services_problem(),
    unread_bytes = process and program.unread or 0,
    memory_bytes = process and proc.tree_memory(process:pid()),
    host_memory_bytes = proc.memory(pid),
    measures = program.measures:list(),
  }
end

--- Returns the answer for the public subject. It lacks all texts from the program, since those may
--- quote a Lua error.
---@param host table
---@return table body
function report.for_clients(host)
  local body = report.of(host)
  for _, field in ipairs({ "why", "problem", "note" }) do
    if body[field] then
      body[field], body.has_details = WITHHELD, true
    end
  end
  if body.latest_script_error then
    body.latest_script_error.text, body.has_details = WITHHELD, true
  end
  return body
end

return report
