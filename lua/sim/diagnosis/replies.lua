-- Works out why a node did not answer a request, from its output and from the faults that affected
-- it. If the node wrote a faulty reply, the explanation quotes it.

local crashes = require "sim.program.crashes"
local ending = require "sim.diagnosis.ending"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local timeline = require "sim.record.timeline"
local value = require "sim.base.value"
local witness = require "sim.diagnosis.witness"
local workloads = require "sim.workloads"

local QUOTED = 160 -- columns that a quoted message may take
local HEADLINE = 300 -- columns that a headline may take

--- The reason why a request timed out. The history keeps it, so a stored run gives the same reason.
---@class sim.Cause
---@field kind "reply"|"ignored"|"silent"|"unanswered" the category. "reply" means that the node's
---   reply was malformed or misaddressed, "ignored" that the simulator no longer reads the node,
---   "silent" that the node wrote nothing after the request, and "unanswered" that it wrote other
---   messages but no reply
---@field text string

---@class sim.Asked a request that a client has sent
---@field src string
---@field dest string
---@field body table
---@field sent_us integer when the request was sent, by the clock of the world

local replies = {}

local function quote(text)
  return format.cut(format.clean(text), QUOTED)
end

-- Returns a key in the message body that looks like a misspelling of in_reply_to, or nil.
local function misspelt_key(body)
  return lists.filter(sorted.keys(body), function(key)
    return key:lower():gsub("[^%l]", ""):find("repl[yi]")
  end)[1]
end

-- Says why a client did not accept a message as the reply to its request.
local function unmatched(request, body)
  local id, wanted, shown = body.in_reply_to, request.body.msg_id, quote(value.text(body))
  if id == nil and misspelt_key(body) then
    return ("its reply says %s, which must be spelt in_reply_to: %s"):format(
      quote(value.text(misspelt_key(body))), shown)
  elseif id == nil then
    return ("the body of its reply has no in_reply_to, which must be the request's msg_id, %d: %s")
      :format(wanted, shown)
  elseif math.type(id) ~= "integer" then
    return ("in_reply_to is %s in its reply, and must be the integer %d: %s"):format(
      format.short(id), wanted, shown)
  end
  return ("in_reply_to is %d in its reply, and must be the request's msg_id, %d: %s"):format(id,
    wanted, shown)
end

-- Describes a reply that a node sent to itself instead of to a client. The recorded line may be
-- truncated, so this matches patterns instead of decoding the JSON.
local function misaddressed(output, request_type)
  local line = output.to_itself
  if not line or not line:find(('"%s_ok"'):format(request_type), 1, true) then
    return nil
  elseif line:find('^{"src":"c%d+"') then
    return "src and dest of its reply are not swapped, so the reply went to itself: " .. quote(line)
  end
  return request_type == "init" and "it sent its reply to itself; dest must be the request's src: "
    .. quote(line) or nil
end

local function unfinished(output)
  return output.unfinished and "it wrote bytes without a newline, which must end each message: "
    .. quote(output.unfinished)
end

-- Looks for the reply to `init` on a node's stderr. If it is there, returns advice to use stdout.
local function on_stderr(world, request)
  local line = world:log(request.dest):match('{[^\n]*"init_ok"[^\n]*')
  return line and "it wrote nothing to stdout, and its reply is on stderr: " .. quote(line)
    .. ". Write it to stdout, and flush after each line"
end

-- Returns whether the receiver of a request has a handler that has not returned yet.
local function has_waiting_handler(world, request)
  return lists.find(select(3, world:timers(request.dest)), function(wait)
    return wait.kind == "handler"
  end) ~= nil
end

local function silence(world, request, output)
  if not world:is_running(request.dest) then
    return request.dest .. " is down"
  elseif pcall(world.types, world, request.dest) then -- this succeeds only for a Lua script
    return "it has sent nothing since" .. (has_waiting_handler(world, request) and ""
      or ". A handler must return its reply")
  elseif output.unread_bytes then
    return ("it has not read its input, where %s. Does it read stdin, or is it %s?"):format(
      format.count(output.unread_bytes, "byte waits", "bytes wait"),
      output.wrote_us and "stuck on an earlier message" or "slow to start on this machine")
  elseif output.wrote_us then
    return ("it wrote nothing since this request. Does it handle %s, and flush after each line?")
      :format(value.text(request.body.type))
  end
  return on_stderr(world, request) or "it wrote nothing at all. Flush stdout after each line"
end

--- Finds the cause of a time-out from the node's output. The client calls this at the moment when
--- its request times out. Faults are considered later, by replies.why_timed_out.
---@param world table the simulated world (hearsay.world)
---@param request sim.Asked
---@param stray table? the body of a message that the client got in place of its reply
---@return sim.Cause? # the cause; nil if the request went to something other than a node
function replies.observe(world, request, stray)
  local is_node, output = pcall(world.output, world, request.dest)
  if not is_node then
    return nil
  end
  local warning, _, is_ignored = world:warning(request.dest)
  local mistake = stray and unmatched(request, stray) or misaddressed(output, request.body.type)
  local is_silent = (output.wrote_us or -1) < request.sent_us
  if mistake then
    return { kind = "reply", text = mistake }
  elseif is_ignored then
    return { kind = "ignored", text = format.clean(warning) }
  -- blame a missing newline only if the node wrote no complete line after the request; an active
  -- node may just be in the middle of a line
  elseif output.unfinished and is_silent then
    return { kind = "reply", text = unfinished(output) }
  elseif is_silent then
    return { kind = "silent", text = silence(world, request, output) }
  end
  return { kind = "unanswered", text = ("it sent other messages since, but none to %s. Does it "
    .. "wait for an answer, or forget to reply?"):format(request.src) }
end

local function is_cut_off(fault, node)
  local is_searched = {} -- many receivers share one list of senders
  for receiver, senders in pairs(fault.cut or {}) do
    if receiver == node and senders[1]
      or not is_searched[senders] and lists.contains(senders, node) then
      return true
    end
    is_searched[senders] = true
  end
  return false
end

-- Describes a fault that affected a node while an operation waited for its reply. A fault that took
-- the node down is preferred to a fault that only cut it off.
local function describe_fault(windows, op)
  local cut
  for _, fault in ipairs(windows) do
    for _, absence in ipairs(fault.absences or {}) do
      if absence.text and absence.node == op.node
        and fault.from_us + absence.from_us <= op.complete_us
        and op.invoke_us <= fault.from_us + (absence.to_us or math.huge) then
        return ("it was down (%s: %s)"):format(fault.fault, absence.text)
      end
    end
    if fault.from_us <= op.complete_us and op.invoke_us <= faults.end_us(fault) then
      local span = ending.span(fault)
      if lists.contains(fault.silenced or {}, op.node) then
        return ("the nemesis had %s it %s"):format(faults.traits(fault.fault).stopped, span)
      elseif not cut and timeline.took_effect(fault) and is_cut_off(fault, op.node) then
        cut = ("it was cut off from other nodes %s (%s)"):format(span, fault.text)
      end
    end
  end
  return cut
end

--- Says why an operation timed out. If there are several explanations, a mistake in the node's
--- output is preferred, then an injected fault, and then the node's silence.
---@param run table the run (sim.run.runner)
---@param op sim.Operation
---@return string? # the explanation; nil if there is none, or if the error was not a time-out
function replies.why_timed_out(run, op)
  if op.error.name ~= "timeout" then
    return nil
  end
  local cause = op.error.cause
  if cause and (cause.kind == "reply" or cause.kind == "ignored") then
    return cause.text
  end
  return describe_fault(run.faults, op) or cause and cause.text
end

--- Says which node ended a run early, and why.
---@param run table the run (sim.run.runner)
---@param message string the error that ended the run
---@return string node # the id of the node, or "the cluster"
---@return string text
function replies.of_end(run, message)
  local world, failed = run.world, run.cluster.failed or {}
  local culprit = world:ending()
  local id = culprit or failed.node
  if not lists.contains(run.opts.nodes, id) then
    return "the cluster", message
  end
  local cause, parts = failed.error and failed.error.cause, { message }
  parts[2] = cause and cause.text or misaddressed(world:output(id), "init")
  -- an "ignored" cause already contains this warning
  if not (cause and cause.kind == "ignored") then
    parts[#parts + 1] = world:warning(id)
  end
  if run.opts.engine.server then
    local tail = crashes.tail(world:log(id))
    return id, message .. (tail and "; its log ends: " .. tail or "; its log is empty")
  end
  local last = not run.layout:engine_of(id).is_script and crashes.last_words(world:log(id))
  parts[#parts + 1] = last and "its stderr ends: " .. last or nil
  return id, table.concat(parts, "; ")
end

--- Adds the `headline` to the problem that ended a run early. For a node that runs as a program, it
--- also adds the crash message and the path of the log.
---@param run table the run (sim.run.runner)
---@param problem sim.Problem
---@param message string the error that ended the run
function replies.add_headline(run, problem, message)
  local id, clause = problem.node, message:match("^(.-)[.;] ") or message:gsub("%.$", "")
  local is_program = lists.contains(run.opts.nodes, id) and not run.opts.engine.server
    and not run.layout:engine_of(id).is_script
  local log = is_program and run.world:log(id) or ""
  local crash = select(2, crashes.find(log))
  local last = problem.code == "exited" and crashes.last_words(log)
  if crash and last then
    clause = ("%s crashed%s %s"):format(id, crash:find("^%S+:%d+: ") and " at" or ":", crash)
    problem.crash, problem.brief = format.clean(crash), format.clean(message)
  elseif crash or last then
    clause = ("%s; its stderr has: %s"):format(clause, crash or last)
  end
  problem.headline = format.cut(format.clean(clause), HEADLINE)
  local answer = (run.cluster.failed or {}).error or {}
  problem.follows_error = (crash ~= nil or answer.name == "crash") or nil
  problem.log = log ~= "" and ("node-logs/%s.log"):format(id) or nil
end

-- Calls describe(op) for each operation. Returns the first operation that got a text, with that
-- text and the number of operations that got one. Returns nil if no operation got a text.
local function first_of(history, describe)
  local found
  for _, op in ipairs(history) do
    local text = describe(op)
    if text then
      found = found or { count = 0, op = op, text = text }
      found.count = found.count + 1
    end
  end
  return found
end

--- Finds well-formed replies that do not match their requests, such as a transaction's reply that
--- lists other operations than the request did.
---@param run table the run (sim.run.runner)
---@return {count: integer, op: table, text: string}? # the number of such replies, and the first
---   one's operation and description
function replies.misfit(run)
  local operations = workloads.get(run.workload).operations
  return first_of(frozen.original(run.history), function(op)
    local misfit = op.outcome == "ok" and operations[op.f].misfit
    return misfit and misfit(op.value, op.result)
  end)
end

--- Lists the mistakes in replies that did not end the run, such as a wrong in_reply_to. The verdict
--- would not mention them otherwise.
---@param run table the run (sim.run.runner)
---@return {label: string, text: string, case: table}[]
function replies.mistakes(run)
  local by_f, mistakes = run.results.stats["by-f"], {}
  local function add(label, found)
    if found then
      local op = found.op
      mistakes[#mistakes + 1] = { label = label, case = witness.case(op),
        text = ("%s%s at %s: %s"):format(
          found.count > 1 and format.whole(found.count) .. ", starting with " or "", op.node,
          format.seconds(op.invoke_us * 1000), found.text) }
    end
  end
  add("Unmatched replies", first_of(frozen.original(run.history), function(op)
    local cause = op.error and op.error.cause
    return cause and cause.kind == "reply" and not by_f[op.f]["first-error"] and cause.text
  end))
  add("Wrong replies", replies.misfit(run))
  return mistakes
end

return replies
