--- `./sim watch`: runs a script again at each save, and shows what changed in the figures.
-- @module sim.commands.watch

local build = require "sim.program.build"
local challenge_runs = require "sim.options.challenge_runs"
local challenges = require "sim.options.challenges"
local clone = require "sim.program.clone"
local closing = require "sim.show.closing"
local description = require "sim.options.description"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local graphs = require "sim.graph"
local headline = require "sim.show.verdict.headline"
local inputs = require "hearsay.inputs"
local last_run = require "sim.store.last_run"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local next_step = require "sim.show.next_step"
local options = require "sim.options"
local prepared = require "sim.server.prepared"
local printer = require "sim.options.printer"
local results = require "sim.run.results"
local runner = require "sim.run.runner"
local saves = require "sim.run.saves"
local sorted = require "hearsay.sorted"
local spread = require "sim.show.spread"
local system = require "sim.base.system"
local terminal = require "cli.terminal"
local verdicts = require "sim.show.verdict"

local watch = {
  summary = "run a script again at each save, and show what changed",
  usage = { "SCRIPT [OPTIONS] [-- ARGUMENTS]" },
  about = {
    "Runs the script, and again whenever you save it or a file that it uses. Prints the "
      .. "verdict and the figures beside those of the run before. When the script does not load, "
      .. "it prints the error with file and line, and waits for the next save. ^C ends it.",
    "A save cancels the run under way. With --open, one page in the browser shows each new run.",
  },
  examples = {
    { "edit a policy and see what it costs", "watch challenges/broadcast_3d.lua --latency 100" },
    { "edit a topology, against the limits of 3e",
      "watch challenges/broadcast_3e.lua --challenge 3e --open" },
    { "under faults", "watch mine.lua --nemesis partition,loss --time-limit 20" },
  },
  takes_run = true,
  presets = challenges.presets_of,
  options = {
    challenges.option,
    { name = "log-stderr", help = "Print what nodes write to stderr" },
    { name = "open", help = "Show each run on one page in the browser" },
  },
  status = "0 ended by ^C, 254 bad options, 255 could not run",
}

-- Runs ------------------------------------------------------------------------

-- The figures of a run: a list of {name, value, kind}. A kind is "ratio", "ms", "count", "part" or
-- "own", for a measure; more is better only for "part".
local function figures_of(run)
  local of, longest = run.details.figures, run.results.net.servers["longest-line"]
  if of.is_empty then
    return {}
  end
  local names = gauges.without(sorted.keys(run.results.measures or {}))
  local measures = lists.map(names, function(name)
    local measure = run.results.measures[name]
    local key = measure.min == 1 and measure.max == 1 and "count" or "mean"
    return { name = name .. ", " .. key, value = measure[key], kind = "own" }
  end)
  return lists.append({
    { name = "messages/op between servers", value = of.servers, kind = "ratio" },
    { name = "messages/op in all", value = of.all, kind = "ratio" },
    { name = "longest line, bytes", value = longest and longest.bytes or 0, kind = "count" },
    { name = of.unit .. ", median ms", value = of.median, kind = "ms" },
    { name = of.unit .. ", p99 ms", value = of.high, kind = "ms" },
    { name = of.unit .. ", max ms", value = of.most, kind = "ms" },
    { name = "operations ok", value = of.ok, kind = "part" },
  }, measures)
end

-- The source or the script. In a command such as "python3 mine.py" that is the first word with a
-- file after the interpreter.
local function main_file(opts)
  local command = description.command(opts)
  local scripts = lists.filter(opts.engine.is_process and { table.unpack(command, 2) } or {},
    system.is_file)
  return opts.program.source or scripts[1] or command[1]
end

-- The run without the nodes that a graph has named at the start, since a save may change them.
local function as_asked(opts)
  local asked, unnamed = opts.asked, { nodes = false, ["node-count"] = false }
  if opts.has_nodes_of_file then
    return options.with_nodes(description.vary(opts.run, unnamed),
      (failure.catch(graphs.nodes_in, opts.run.topology)))
  elseif not asked or asked.nodes or asked["node-count"] or not opts.run.engine.is_script then
    return opts.run
  end
  return description.vary(opts.run, unnamed)
end

-- Returns a judged run, whose world may be open. Raises a failure if there is none.
local function make_run(opts)
  extension.forget()
  build.built = {}
  prepared.forget()
  if opts.run.program then
    saves.follow(opts.run) -- before the build, which may fail
  end
  local resolved = options.resolve(as_asked(opts))
  if resolved.engine.server then -- its file may name other files now
    saves.follow(resolved)
  end
  local run = failure.need(runner.run(resolved, function(world)
    world:journal() -- turns it on, for the page and for the way of a lost value
  end))
  return results.for_challenge(follow_up.of(run), opts.challenge)
end

local function outcome_of(run, opts)
  local logs = lists.map(run.opts.nodes, function(id) return run.logs[id] end)
  local kind = next_step.kind(run, run.decision)
  local is_on_page = opts.open and kind == "report"
  return {
    verdict = verdicts.plain(verdicts.of(run)), figures = figures_of(run),
    evidence = lists.map(verdicts.blocks(run), function(block)
      return block[1].severity ~= "figure" and lists.map(block, verdicts.sentence) or nil
    end),
    step = not is_on_page and next_step.of(kind, run.opts, { challenge = opts.challenge }) or nil,
    standing = headline.standing(run),
    additions = opts.challenge and run.decision.mark == "VALID"
      and challenge_runs.additions(opts.challenge, run.opts) or nil,
    graph = run.spread and run.spread.graph, fingerprint = run.fingerprint,
    policy = run.spread and run.spread.policy,
    log = opts.log_stderr and table.concat(logs) or "",
    hides_log = not opts.log_stderr and lists.find(logs, function(log) return log ~= "" end) ~= nil,
    command = run.command,
  }
end

--- Runs once, with all files as they are now.
-- @tparam table opts see sim.options.parser
-- @tparam[opt] function show gets the result, and the run
-- @treturn table verdict (see sim.verdict), figures, graph, policy, standing, fingerprint, log,
--   evidence, step, hides_log, command, seconds (of processor time, unless other processes did the
--   work); or `problem`, why it could not run. Both have `files`, and perhaps a `note`. Nil after a
--   save or ^C
function watch.run(opts, show)
  local start = os.clock()
  inputs.begin()
  inputs.cancel_on_change(true)
  local run, message = failure.catch(make_run, opts)
  inputs.cancel_on_change(false)
  local _ <close> = run and run.world -- ends its processes
  if inputs.changed()[1] or not machine.wait(0) and (not run or run.interrupted) then
    return nil
  end
  local outcome = run and outcome_of(run, opts) or { problem = message }
  outcome.files, outcome.note = saves.files(), saves.note(run)
  outcome.seconds = run and not run.opts.engine.is_process and os.clock() - start or nil
  if show then
    show(outcome, run)
  end
  return outcome
end

-- What changed ----------------------------------------------------------------

local LABEL, CELL = 36, 10 -- columns
local BELOW = 4 -- rows that may follow a result
local paint = terminal.paint

local SHOW = {
  ratio = format.ratio, ms = format.milliseconds, count = format.whole, own = format.number,
  part = function(x) return ("%.2f %%"):format(x * 100) end,
}

-- Breaks the lines that are too long for the terminal at spaces. The text starts after `taken`
-- columns.
local function wrapped(text, style, taken)
  local width = (style.width or math.huge) - 2 - (taken or 0)
  return (text:gsub("[^\n]+", function(line)
    return format.columns(line) > width
      and table.concat(format.wrap(line, width), "\n " .. (" "):rep(taken or 0))
  end))
end

-- How much a figure has changed: "▼ 71 %", or "▲ 12 x" for twelve times as much.
local function change(before, now, kind, style)
  if not before or SHOW[kind](before) == SHOW[kind](now) then
    return ""
  end
  local amount
  if before == 0 then
    amount = "from 0"
  elseif now / before >= 10 then
    amount = format.whole(now / before) .. " x"
  else
    local percent = math.abs(now / before - 1) * 100
    amount = (percent >= 10 and format.whole(percent) or ("%.1f"):format(percent)) .. " %"
  end
  local is_better = (now > before) == (kind == "part")
  return "  " .. paint(style, kind ~= "own" and (is_better and "green" or "red") or nil,
    terminal.signs(style)[now > before and "more" or "less"] .. amount)
end

-- The graph that the values took: "tree4, 24 links (was star, 24 links)".
local function describe_graph(before, now, style)
  local function text_of(graph)
    return ("%s, %s"):format(format.clean(graph.name), format.count(graph.links, "link"))
  end
  local is_new = before and text_of(before) ~= text_of(now)
  return "topology " .. paint(style, is_new and "bold", text_of(now))
    .. (is_new and (" (was %s)"):format(text_of(before)) or "")
end

-- "policy batch in place of hub (was hub)"; nil if the policy is the script's, and the same.
local function describe_policy(before, now, style)
  local is_new = before and before.name ~= now.name
  if is_new or now.asked or now.unused then
    return "policy " .. paint(style, is_new and "bold", spread.policy(now))
      .. (is_new and (" (was %s)"):format(format.clean(before.name)) or "")
  end
end

-- The mark with its cause, the evidence, and the next command.
local function closing_lines(before, now, style)
  local verdict, was = now.verdict, nil
  if before and before.verdict.mark ~= verdict.mark then
    was = verdicts.words(before.verdict)
  end
  local word, text = verdicts.words(verdict)
  was = was ~= word and was
  local mark = terminal.signs(style)[verdict.mark] .. " " .. word
    .. (was and " (was " .. was .. ")" or "")
  local lines = { paint(style, verdict.mark, mark) .. "  "
    .. wrapped(text, style, format.columns(mark) + 2),
    now.standing and wrapped(now.standing, style) }
  if now.additions and not (before and before.additions) then
    table.insert(lines, paint(style, "dim", wrapped(now.additions, style)))
  end
  if now.note then
    table.insert(lines, paint(style, "yellow", wrapped("Note: " .. now.note, style)))
  end
  if now.hides_log then
    table.insert(lines, paint(style, "dim", "the nodes logged something; --log-stderr shows it"))
  end
  return closing.lines({
    mark = lines,
    evidence = lists.map(now.evidence or {}, function(block)
      return lists.map(block, function(sentence) return wrapped(sentence, style) end)
    end),
    step = next_step.lines(now.step, (style.width or math.huge) - 1),
    width = style.width and style.width - 1, spare = BELOW })
end

--- Shows a run beside the run before.
-- @tparam[opt] table before what watch.run returned
-- @tparam table now the same
-- @tparam[opt] table style `color`, `ascii`, `width`: see cli.terminal
-- @treturn string lines; each ends with a line feed
function watch.render(before, now, style)
  style = style or {}
  local out = {}
  if now.graph then
    out[#out + 1] = describe_graph(before and before.graph, now.graph, style)
  end
  out[#out + 1] = now.policy and describe_policy(before and before.policy, now.policy, style)
  if before and now.fingerprint and before.fingerprint == now.fingerprint then
    out[#out + 1] = paint(style, "dim", "the same run, to the last message")
  elseif now.figures[1] then
    local old = {}
    for _, figure in ipairs(before and before.figures or {}) do
      old[figure.name] = figure.value
    end
    out[#out + 1] = paint(style, "dim", format.pad("", LABEL)
      .. (before and format.pad_left("before", CELL) or "") .. format.pad_left("now", CELL))
    for _, figure in ipairs(now.figures) do
      local past, show = old[figure.name], SHOW[figure.kind]
      local moved = change(past, figure.value, figure.kind, style)
      out[#out + 1] = format.pad(format.cut(figure.name, LABEL - 1), LABEL)
        .. (before and paint(style, "dim", format.pad_left(past and show(past) or "", CELL)) or "")
        .. paint(style, moved ~= "" and "bold", format.pad_left(show(figure.value), CELL))
        .. moved
    end
  end
  lists.append(out, closing_lines(before, now, style))
  return " " .. table.concat(out, "\n ") .. "\n"
end

-- The command -----------------------------------------------------------------

local function print_line(style, color, text)
  io.stdout:write(" ", paint(style, color, text), "\n")
end

-- Prints a result beside the last one that had a run.
local function print_result(before, outcome, style)
  if outcome.problem then
    print_line(style, "INVALID", terminal.signs(style).INVALID .. " "
      .. wrapped(outcome.problem, style, 2))
    clone.print_note()
    return
  end
  io.stdout:write(outcome.log, watch.render(before, outcome, style))
end

local function update_page(page, outcome, run)
  local _, why = failure.catch(page.show, page,
    run or { title = "✘ It does not run", text = outcome.problem },
    { clone.note() or outcome.note })
  if why then
    io.stderr:write("hearsay: ", why, "\n")
  end
end

function watch.main(opts)
  local style, is_live = terminal.style(opts), terminal.is_live(1)
  local erase = is_live and "\r\27[K" or ""
  local page <close> = opts.open and require("sim.report.live").new(printer.command(opts.run))
  local occasion, before = main_file(opts.run), nil

  local function show(outcome, run)
    io.stdout:write(erase)
    print_line(style, "dim", ("%s  %s%s"):format(os.date("%H:%M:%S"), occasion,
      outcome.seconds and (", in %.1f s"):format(outcome.seconds) or ""))
    print_result(before, outcome, style)
    io.stdout:flush() -- the verdict does not wait for the page
    before = run and outcome or before
    if page then
      update_page(page, outcome, run)
    end
    last_run.remember({ by = "watch", command = outcome.command or printer.command(opts.run),
      challenge = opts.challenge, fingerprint = outcome.fingerprint, problem = outcome.problem },
      run and run.opts)
    print_line(style, "dim", ("watching %s%s; ^C ends"):format(
      format.count(#outcome.files, "file"), page and " for " .. page.path or ""))
    io.stdout:write("\n"):flush()
  end

  while occasion do
    io.stdout:write(is_live and erase .. " running .. " or ""):flush()
    if page then
      page:announce("running")
    end
    local outcome = watch.run(opts, show)
    collectgarbage() -- finalizes the run's world, whose callbacks hold the journal
    collectgarbage() -- frees them, which the next saves would otherwise pile up
    local has_failed = outcome and (outcome.problem or outcome.verdict.mark ~= "VALID")
    local saved = saves.await(has_failed and opts.run or nil)
    occasion = saved and table.concat(saved, ", ") .. " saved"
  end
  io.stdout:write(erase) -- the terminal shows ^C
  return 0
end

return watch
