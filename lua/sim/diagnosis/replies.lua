-- Works out why a node did not answer, from what it wrote and what happened to it. Each answer
-- quotes its evidence.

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

local QUOTED = 160 -- columns of a message
local HEADLINE = 300 -- columns

--- Why a request timed out. The history keeps it, so a stored run says the same.
---@class sim.Cause
---@field kind "reply"|"ignored"|"silent"|"unanswered" a reply that the client cannot match; output
--- that the world no longer reads; no output since the request; output, but no reply
---@field text string

---@class sim.Asked
---@field src string
---@field dest string
---@field body table
---@field sent_us integer by the world's clock

local replies = {}

local function quote(text)
  return format.cut(format.clean(text), QUOTED)
end

-- Returns a key of a body that is in_reply_to in another spelling.
local function misspelt_key(body)
  return lists.filter(sorted.keys(body), function(key)
    return key:lower():gsub("[^%l]", ""):find("repl[yi]")
  end)[1]
end

-- Says why a client did not take a message for its reply.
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

-- Finds a reply that a node sent to itself in place of a client. The line may be cut.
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

-- Finds the reply to init in the log of a node that wrote nothing to stdout.
local function on_stderr(world, request)
  local line = world:log(request.dest):match('{[^\n]*"init_ok"[^\n]*')
  return line and "it wrote nothing to stdout, and its reply is on stderr: " .. quote(line)
    .. ". Write it to stdout, and flush after each line"
end

-- Whether some handler of the node that got a request has not returned.
local function has_waiting_handler(world, request)
  return lists.find(select(3, world:timers(request.dest)), function(wait)
    return wait.kind == "handler"
  end) ~= nil
end

local function silence(world, request, output)
  if not world:is_running(request.dest) then
    return request.dest .. " is down"
  elseif pcall(world.types, world, request.dest) then -- only a script has handlers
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

--- Finds the cause when a request has just timed out. It knows nothing of faults: see
--- replies.why_timed_out.
---@param world table see hearsay.world
---@param request sim.Asked
---@param stray table? the body of a message that the client got in place of its reply
---@return sim.Cause? cause nil if the request did not go to a node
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
  elseif output.unfinished and is_silent then -- else it ends its lines, and is just writing one
    return { kind = "reply", text = unfinished(output) }
  elseif is_silent then
    return { kind = "silent", text = silence(world, request, output) }
  end
  return { kind = "unanswered", text = ("it sent other messages since, but none to %s. Does it "
    .. "wait for an answer, or forget to reply?"):format(request.src) }
end

local function is_cut_off(fault, node)
  local is_searched = {} -- many receivers share a list
  for receiver, senders in pairs(fault.cut or {}) do
    if receiver == node and senders[1]
      or not is_searched[senders] and lists.contains(senders, node) then
      return true
    end
    is_searched[senders] = true
  end
  return false
end

-- Describes a fault that struck a node while an operation waited for it. A node that was down
-- explains more than one that was cut off.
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
      elseif not cut and timeline.has_struck(fault) and is_cut_off(fault, op.node) then
        cut = ("it was cut off from other nodes %s (%s)"):format(span, fault.text)
      end
    end
  end
  return cut
end

--- Says why an operation that failed got no reply. A mistake in the node's output
--- comes first, then a fault, and only then its silence.
---@param run table see sim.run.runner
---@param op sim.Operation
---@return string? cause nil if it did not time out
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

--- Says who ended a run early, and why.
---@param run table see sim.run.runner
---@param message string the failure that ended it
---@return string node or "the cluster"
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
  if not (cause and cause.kind == "ignored") then -- else the cause has said it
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

--- Adds the `headline` to the problem that ended a run early, and for a program its crash and log.
---@param run table see sim.run.runner
---@param problem sim.Problem
---@param message string the failure that ended it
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
  problem.log = log ~= "" and ("node-logs/%s.log"):format(id) or nil
end

-- Counts the operations for which describe(op) has a text. Returns the first and the count.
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

--- Finds the replies that have the right form and yet do not fit their requests.
---@param run table see sim.run.runner
---@return {count: integer, op: table, text: string}? first
function replies.misfit(run)
  local operations = workloads.get(run.workload).operations
  return first_of(frozen.original(run.history), function(op)
    local misfit = op.outcome == "ok" and operations[op.f].misfit
    return misfit and misfit(op.value, op.result)
  end)
end

--- Lists mistakes in replies that nothing else reports, since the run went on.
---@param run table see sim.run.runner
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
