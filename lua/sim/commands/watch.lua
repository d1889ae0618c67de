--- `./sim watch`: runs a script again at each save, and shows what changed in the figures.
-- @module sim.commands.watch

local accounts = require "sim.show.account"
local busted = require "sim.program.busted"
local caches = require "sim.base.caches"
local challenge_runs = require "sim.options.challenge_runs"
local challenges = require "sim.options.challenges"
local changes = require "sim.show.changes"
local clone = require "sim.program.clone"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local header = require "sim.show.header"
local inputs = require "hearsay.inputs"
local last_run = require "sim.store.last_run"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local next_step = require "sim.show.next_step"
local option_table = require "sim.options.table"
local options = require "sim.options"
local pages = require "sim.show.page"
local printer = require "sim.options.printer"
local results = require "sim.run.results"
local runs = require "sim.run"
local saves = require "sim.run.saves"
local spec_runs = require "sim.run.spec_runs"
local system = require "sim.base.system"
local terminal = require "cli.terminal"

local watch = {
  summary = "run a script again at each save, and show what changed",
  usage = { "SCRIPT [OPTIONS] [-- ARGUMENTS]", "SPEC.. [-- BUSTED'S OPTIONS]" },
  about = {
    "Runs the script, and again whenever you save it or a file that it uses. Prints the "
      .. "verdict and the figures beside those of the previous run. When the script does not load, "
      .. "it prints the error with file and line, and waits for the next save. Ctrl-C stops it.",
    "Saving cancels the current run. With --open, one page in the browser shows each new run.",
    "Specs run again, as under test, when you save them or a script or module that they use.",
  },
  examples = {
    { "edit a gossip policy, and see its messages and latency",
      "watch challenges/broadcast_3d.lua --latency 100" },
    { "edit the topology, and check each save against the limits of challenge 3e",
      "watch challenges/broadcast_3e.lua --challenge 3e --open" },
    { "under faults", "watch mine.lua --nemesis partition,loss --time-limit 20" },
  },
  takes_run = true,
  follows_saves = true,
  presets = challenges.presets_of,
  options = {
    challenges.option,
    { name = "verbose", help = "Print all figures and all findings" },
    { name = "log-stderr", help = "Print what nodes write to stderr" },
    { name = "open", help = "Show each run on one page in the browser" },
  },
  status = "0 stopped with Ctrl-C, 254 bad options, 255 could not run",
}

-- Runs ------------------------------------------------------------------------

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
  local asked = opts.asked
  if not asked or asked.nodes or asked["node-count"] then
    return opts.run
  end
  return description.vary(opts.run, { nodes = false, ["node-count"] = false })
end

-- Returns a judged run, whose world may be open. Raises a failure if there is none.
local function make_run(opts)
  caches.clear()
  if opts.run.program then
    saves.follow(opts.run) -- before the build, which may fail
  end
  local resolved = options.resolve(as_asked(opts))
  if resolved.engine.server then -- its file may name other files now
    saves.follow(resolved)
  end
  local run = failure.need(runs.make(resolved, { tells_late = true, on_start = function(world)
    world:journal() -- turns it on, for the page and for the way of a lost value
  end }))
  return results.for_challenge(follow_up.of(run), opts.challenge)
end

local function outcome_of(run, opts)
  local logs = lists.map(run.opts.nodes, function(id) return run.logs[id] end)
  local account = accounts.plain(accounts.of(run))
  local kind = account.next_kind
  local is_at_hand = kind == "watch" or opts.open and kind == "report"
  return {
    account = account, figures = changes.figures(run),
    step = not is_at_hand and next_step.of(kind, run.opts, { challenge = opts.challenge }) or nil,
    additions = opts.challenge and run.decision.mark == "VALID"
      and challenge_runs.additions(opts.challenge, run.opts) or nil,
    graph = run.history[1] and run.spread and run.spread.graph, fingerprint = run.fingerprint,
    policy = run.history[1] and run.spread and run.spread.policy, policy_note = header.policy(run),
    log = opts.log_stderr and table.concat(logs) or "",
    hides_log = not opts.log_stderr and lists.find(logs, function(log) return log ~= "" end) ~= nil,
    command = run.command,
  }
end

--- Runs once, with all files as they are now.
-- @tparam table opts see sim.options.parser
-- @tparam[opt] function show gets the result, and the run
-- @treturn table a sim.Watched, with log, command and seconds (of processor time, unless other
--   processes did the work);
--   or `problem`, why it could not run. Both have `files`, and perhaps a `note`. Nil after a
--   save or ^C
function watch.run(opts, show)
  local start = os.clock()
  inputs.begin()
  inputs.cancel_on_change(true)
  local run, message = failure.catch(make_run, opts)
  inputs.cancel_on_change(false)
  local _ <close> = run and run.world -- ends its processes
  local has_finished = run and not run.interrupted
  if inputs.changed()[1] then
    return nil
  elseif not has_finished and not machine.wait(0) then
    return nil
  end
  local outcome
  if run then
    outcome, message = failure.catch(outcome_of, run, opts) -- it calls a user's `words`
  end
  run = outcome and run
  outcome = outcome or { problem = message }
  outcome.files, outcome.note = saves.files(), saves.note(run)
  outcome.seconds = run and not run.opts.engine.is_process and os.clock() - start or nil
  if show then
    show(outcome, run)
  end
  return outcome
end

-- The command -----------------------------------------------------------------

local function print_line(style, color, text)
  local page = pages.new(style)
  for line in text:gmatch("[^\n]+") do
    page:paragraph(line, { color = color, indent = 2 })
  end
  io.stdout:write(page:text())
end

-- Prints a result beside the last one that had a run.
local function print_result(before, outcome, style)
  if outcome.problem then
    print_line(style, "INVALID", terminal.signs(style).INVALID .. " " .. outcome.problem)
    clone.print_note()
    return
  end
  io.stdout:write(outcome.log, changes.render(before, outcome, style))
end

local function update_page(page, outcome, run)
  local _, why = failure.catch(page.show, page,
    run or { title = "✘ It does not run", text = outcome.problem },
    { clone.note() or outcome.note })
  if why then
    io.stderr:write("hearsay: ", why, "\n")
  end
end

-- A run that a save or ^C has cancelled has no outcome, and has not failed.
local function has_failed(outcome)
  if not outcome then
    return false
  end
  return outcome.problem ~= nil or outcome.account.mark ~= "VALID"
end

--- Watches several specs, if the arguments name nothing else.
function watch.shortcut(args)
  local paths = busted.find(args, option_table.describes_run(args))
  return paths and spec_runs.watch(paths, args)
end

function watch.why_unused(opts, name)
  return name ~= "bin" and busted.is_run_of_spec(opts.run) and busted.WHY_UNUSED or nil
end

function watch.main(opts)
  if busted.is_run_of_spec(opts.run) then
    local path = opts.run.program.words[1]
    return spec_runs.watch({ path }, lists.append({ path, "--" }, opts.run.args))
  end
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
    before = run and changes.baseline(before, outcome) or before
    if page then
      update_page(page, outcome, run)
    end
    last_run.remember({ by = "watch", command = outcome.command or printer.command(opts.run),
      challenge = opts.challenge, fingerprint = outcome.fingerprint, problem = outcome.problem },
      run and run.opts)
    print_line(style, "dim", ("Watching %s. Press Ctrl-C to stop.%s"):format(
      format.count(#outcome.files, "file"), page and " The page is " .. page.path or ""))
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
    local saved = saves.await(has_failed(outcome) and opts.run or nil)
    occasion = saved and table.concat(saved, ", ") .. " saved"
  end
  io.stdout:write(erase) -- the terminal shows ^C
  return 0
end

return watch
