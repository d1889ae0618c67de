--- `./sim replay`: runs a test and prints its operations, faults and messages in the order in which
-- they happened; or dumps its nodes, see sim.dump.
-- @module sim.commands.replay

local accounts = require "sim.show.account"
local challenges = require "sim.options.challenges"
local drops = require "sim.record.drops"
local dump = require "sim.dump"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local groups = require "sim.show.groups"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local list_steps = require "sim.show.story.script.listing"
local lists = require "sim.base.lists"
local pages = require "sim.show.page"
local planned = require "sim.record.planned"
local provenance = require "sim.run.provenance"
local reads = require "sim.base.reads"
local recording = require "sim.run.recording"
local reloads = require "sim.diagnosis.reloads"
local runs = require "sim.run"
local stale = require "sim.services.stale"
local story = require "sim.show.story"
local summary = require "sim.dump.summary"
local terminal = require "cli.terminal"
local trace = require "cli.trace"
local value = require "sim.base.value"

local COLUMNS = 120 -- of a line, if standard output is not a terminal
local MINIMUM = 40
local TIME = 13 -- columns of the time
local EFFORT = 10 -- times the record of a story

local replay = {
  summary = "print a run step by step, or look inside its nodes",
  usage = { "SCRIPT [OPTIONS] [-- ARGUMENTS]", "STORED-RUN", "FINDING.json" },
  about = {
    "Runs a test and prints what happened, in order: operations, faults and messages, one per "
      .. "line, with the time in seconds since the load began. -> marks a sent message, <- a "
      .. "received message, and -x a lost message. Stale replies from seq-kv are marked too.",
    "You can also replay a stored run from its folder. For a native program or a server, you can "
      .. "replay a failure from the output of explore --json. If the replay "
      .. "differs from the original, it lists the programs and search paths that have changed "
      .. "since. Options that you add, such as --seed, replace the stored ones.",
    "With --steps it prints what Lua scripts do, in place of the messages: what wakes each task, "
      .. "each line that it runs, and what that line changes or sends.",
    "With --dump it saves the state of the nodes at the failure: their files, their calls to the "
      .. "disk, core files or Lua stacks and variables, and the packets of servers. That does "
      .. "not change the run.",
  },
  examples = {
    { "how a value spreads", "replay challenges/broadcast_3d.lua --node-count 3 --time-limit 1" },
    { "the messages of a shrunk run", "replay challenges/broadcast_3b.lua --node-count 2 "
      .. "--operations 3 --nemesis loss | less" },
    { "the files and tasks of the nodes after 2 s",
      "replay challenges/kafka_5b.lua --time-limit 3 --until 2 --dump dump" },
  },
  takes_run = true, takes_recorded = true, prefers_virtual_time = true,
  presets = challenges.presets_of,
  options = {
    { name = "challenge", takes = "NAME", shown = "none", values = challenges.option.values,
      help = "Take the options of a challenge, such as 3c" },
    { name = "full", help = "Print whole messages, however wide the terminal is" },
    { name = "steps", help = "Print each step of Lua scripts, with its lines and variables" },
    { name = "until", key = "until_s", takes = "SECONDS", parse = kinds.number(0, 1000000),
      help = "Stop this many seconds after the load began" },
    { name = "dump", takes = "DIR",
      help = "Save the nodes' state in this new folder, at the failure or at --until" },
  },
  status = "0 it ran, 2 interrupted, 254 bad options, 255 could not run or write",
}

function replay.why_unused(opts, name)
  if name == "full" and opts.dump and not opts.steps then
    return "--dump prints no messages, and never shortens the messages in its steps.txt"
  end
end

local function text_of(v)
  return v == nil and "" or " " .. value.text(v)
end

-- The result of an operation, or enough of a long list to fill `columns`. The reads of a set grow
-- with the run, so encoding all of them would take time in proportion to its square.
local function result_text(op, columns)
  if not columns or (reads.count(op) or 0) <= columns then
    return text_of(op.result)
  elseif reads.text(op) then -- it has only integers, so each byte is a column
    return " " .. reads.text(op):sub(1, columns)
  end
  return text_of(table.move(reads.values(op), 1, columns, 1, {}))
end

-- Operations, faults, and trials of `save` and `load`.
local function each_event(run, columns, say, say_outcome)
  for _, fault in ipairs(run.faults) do
    local name = ("fault %d, %s: %s"):format(fault.number, fault.fault, fault.text)
    say(fault.from_us, "yellow", name .. " begins")
    say(fault.to_us, "yellow", name .. " ends")
  end
  for _, reload in ipairs(run.reloads) do
    say(reload.time_us - run.start_us, "yellow", reloads.describe(reload))
  end
  for _, op in ipairs(run.history) do
    local who = ("client %d"):format(op.process)
    if planned.is_restart(op) then
      say(op.invoke_us, "bold", ("%s of %s: %s"):format(who, op.node, planned.RESTART))
    else
      say(op.invoke_us, "bold", ("%s asks %s: %s%s"):format(who, op.node, op.f, text_of(op.value)))
      if op.complete_us then
        say_outcome(op.complete_us, "bold", ("%s gets %s: %s%s"):format(who, op.outcome, op.f,
          op.error and " " .. op.error.text or result_text(op, columns)))
      end
    end
  end
end

-- Marks each answer of seq-kv from an old state, and those that made the verdict wrong.
local function each_stale_answer(run, say)
  local is_blamed = {}
  for _, read in ipairs(stale.blamed(run) or {}) do
    is_blamed[read.node .. " " .. read.time_us] = true
  end
  for _, answer in ipairs(run.cluster.stale_answers or {}) do
    local time_us = answer.time_us - run.start_us
    local is_cause = is_blamed[answer.node .. " " .. time_us]
    say(time_us, is_cause and "red" or "yellow",
      (is_cause and "STALE, the cause: " or "stale: ") .. stale.brief(answer))
  end
end

-- A segment between real servers, without what only their kernels need; nil if that is all of it.
local function without_kernel(message)
  local body = message.body
  if body.type ~= "tcp_ack" and body.type ~= "tcp_probe" then
    local shown = { type = body.type, kind = body.kind, data = body.data }
    shown[body.is_reply and "from" or "at"] = body.port
    return json.encode({ src = message.src, dest = message.dest, body = shown }, true)
  end
end

-- Messages between nodes and services. Client messages already appear as operations.
local function each_message(run, style, add)
  local lost, steps = drops.read(run), {}
  for line in run.journal:gmatch("[^\n]+") do
    local step = value.decode(line)
    local message = step.message
    if step.event == "recv" then
      lost[step.id] = nil -- a copy of it has arrived
    end
    if not message.src:find("^c%d") and not message.dest:find("^c%d") then
      step.node, step.message = step.event == "recv" and message.dest or message.src, nil
      if run.opts.engine.server then
        step.text = without_kernel(message)
      else
        step.text = line:match('"message":(.*)}$')
      end
      steps[#steps + 1] = step.text and step
    end
  end
  for _, step in ipairs(steps) do
    local direction = step.event == "recv" and "in" or lost[step.id] and "lost" or "out"
    local who = format.pad(format.clean(step.node), 6)
    add(step.time, who .. " " .. trace.format(direction, step.text,
      { columns = style.columns, used = TIME + #who + 1, color = style.color }))
  end
end

local CHANGES = { variable = "  %s has changed; it was %q", changed = "  %s has changed",
  gone = "  %s no longer runs", new = "  %s did not run before" }

-- Says whether the run is the recorded one, and if not, what has changed.
local function compare(recorded, run)
  if recorded.changes[1] then
    return { ("This is not the recorded run, since you gave %s."):format(
      format.join(recorded.changes, " and ")) }
  elseif not recorded.fingerprint then
    return { "The recorded run was interrupted or in real time, so this one may differ." }
  elseif recorded.fingerprint == run.fingerprint then
    return { "This run repeats the recorded one." }
  end
  local lines, now = { "This run differs from the recorded one." }, provenance.of(run)
  if recorded.provenance and now then
    for _, change in ipairs(provenance.changes(recorded.provenance, now)) do
      lines[#lines + 1] = CHANGES[change.kind]:format(change.name, change.before)
    end
    lines[2] = lines[2] or "The programs and PATH are the same. Has another file changed, the "
      .. "environment, or the version of Hearsay?"
  end
  return lines
end

-- The lines of a run up to a time. `style.columns` cuts them. The steps of scripts, if given, stand
-- for the messages.
local function steps_of(run, style, until_us, script_steps)
  local steps, lines = {}, groups.sentences(run.layout.groups)
  local function add(time_us, text) -- `order` is for steps of one instant
    if time_us <= (until_us or math.huge) then
      steps[#steps + 1] = { time_us = time_us, order = #steps, text = text }
    end
  end
  local function cut(text)
    return style.columns and format.cut(text, style.columns - TIME) or text
  end
  local function say(time_us, color, text)
    add(time_us, terminal.paint(style, color, cut(format.clean(text))))
  end
  if script_steps then
    local outcomes = {} -- they follow the steps of their instant
    each_event(run, style.columns, say, function(...) table.insert(outcomes, { ... }) end)
    for _, step in ipairs(script_steps) do
      step.lines[1] = cut(step.lines[1])
      add(step.time_us, table.concat(step.lines, "\n" .. (" "):rep(TIME)))
    end
    for _, outcome in ipairs(outcomes) do
      say(table.unpack(outcome))
    end
  else
    each_event(run, style.columns, say, say)
    each_message(run, style, function(time_us, text)
      add(time_us - run.start_us, text)
    end)
  end
  each_stale_answer(run, say)
  local fatal = finding.fatal(run.findings) -- what ended the run early, such as the exit of a node
  if fatal then
    say(fatal.time // 1000, "red", fatal.evidence.problem.text)
  end
  table.sort(steps, function(a, b)
    return a.time_us < b.time_us or a.time_us == b.time_us and a.order < b.order
  end)
  for _, step in ipairs(steps) do
    lines[#lines + 1] = ("%11.6f  %s"):format(step.time_us / 1e6, step.text)
  end
  return lines
end

local function print_lines(lines)
  for _, line in ipairs(lines) do
    io.stdout:write(line, "\n")
  end
end

-- Returns whether it was interrupted.
local function print_script_steps(first, style, until_us)
  local run = failure.need(recording.repeat_run(first, EFFORT))
  local _ <close> = run.world
  local script_steps, gaps = list_steps(run, until_us or math.huge,
    style.columns and style.columns - TIME)
  print_lines(steps_of(run, style, until_us, script_steps))
  print_lines(gaps)
  return run.interrupted
end

-- Returns whether it was interrupted. Raises a failure if a part of the dump is missing.
local function write_dump(run, folder, until_us)
  local time_us = until_us or story.failure_us(run)
  local _ <close> = run.world
  local made = dump.make(run, folder, time_us)
  if made.is_interrupted then
    return true
  end
  local moment = "its end"
  if made.time_us == time_us then
    moment = until_us and "as --until asks" or "when it fails"
  end
  made:write(nil, "steps.txt", table.concat(steps_of(run, {}, made.time_us), "\n") .. "\n")
  if not until_us and run.decision.mark ~= "VALID" then
    local page = pages.new({}, { margin = 0 })
    page:paragraph(accounts.line(accounts.of(follow_up.of(run))))
    print_lines(page.lines)
  end
  print_lines(summary.lines(made, run.opts, moment))
  failure.need(not made.errors[1], format.clean(format.list(made.errors, 3, tostring, "; ")))
  return false
end

function replay.main(opts)
  local until_us = opts.until_s and math.floor(opts.until_s * 1e6 + 0.5)
  if opts.dump then
    dump.check(opts.run, opts.dump)
  end
  failure.need(not opts.steps or recording.has_scripts(opts.run),
    "--steps: only for Lua scripts in the simulator", failure.BAD_OPTIONS)
  local run = failure.need(runs.make(opts.run, { tells_late = true, on_start = function(world)
    world:journal() -- turns it on
  end }))
  local is_interrupted = run.interrupted
  if opts.steps or not opts.dump then
    local style = terminal.style(opts)
    style.columns = not opts.full and math.max(MINIMUM, style.width or COLUMNS) or nil
    if opts.steps and not is_interrupted then
      is_interrupted = print_script_steps(run, style, until_us)
    else
      print_lines(steps_of(run, style, until_us))
    end
  end
  if opts.dump and not is_interrupted then
    is_interrupted = write_dump(run, opts.dump, until_us)
  end
  if opts.recorded and not is_interrupted then
    print_lines(lists.map(compare(opts.recorded, run), format.clean))
  end
  return is_interrupted and failure.INTERRUPTED or 0
end

return replay
