--- `./sim test`: runs a test, or several, judges them, shows and stores what they found.
-- @module sim.commands.test

local accounts = require "sim.show.account"
local busted = require "sim.program.busted"
local challenge_runs = require "sim.options.challenge_runs"
local challenges = require "sim.options.challenges"
local clone = require "sim.program.clone"
local description = require "sim.options.description"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local keys = require "sim.store.keys"
local kinds = require "sim.base.kinds"
local last_run = require "sim.store.last_run"
local lists = require "sim.base.lists"
local load_error = require "sim.show.load_error"
local machine = require "hearsay.machine"
local maelstrom_start = require "sim.options.maelstrom_start"
local marks = require "sim.verdict.marks"
local next_step = require "sim.show.next_step"
local option_table = require "sim.options.table"
local pages = require "sim.show.page"
local profile = require "sim.show.profile"
local program = require "cli.program"
local progress = require "sim.base.progress"
local result = require "sim.show.result"
local results = require "sim.run.results"
local runs = require "sim.run"
local stage = require "sim.run.stage"
local screen = require "sim.show.screen"
local store = require "sim.store"
local terminal = require "cli.terminal"

local INVALID = 1
local PROFILE_ROWS = 10
local SLOW = 5000 -- nodes; with more, a simulated second may take a minute

local test = {
  summary = "run nodes under a workload and check the results, like Maelstrom",
  usage = { "SCRIPT [NAME=VALUE ..] [OPTIONS] [-- ARGUMENTS]", "PROGRAM [OPTIONS] [-- ARGUMENTS]",
    '--bin "PROGRAM ARGUMENTS" [OPTIONS]',
    "NAME_spec.lua .. | FOLDER [-- BUSTED'S OPTIONS]" },
  about = {
    "Runs a cluster of nodes under a workload, injects faults, and checks the history. Lua "
      .. "scripts and programs in WebAssembly run in virtual time: the same seed gives the same "
      .. "run. So does source code in Go, Rust or C, which is built first. Other programs run as "
      .. "processes, in real time.",
    "It takes Maelstrom's options. Without -w it infers the workload from the program; "
      .. program.sim .. " help maelstrom lists the other differences.",
    "The result fits on one screen. --verbose adds the details, and programs read --json.",
    "Each run saves its files in store/WORKLOAD/TIME; " .. program.sim
      .. " help format describes them.",
  },
  examples = {
    { "a first run", "test challenges/echo_1.lua" },
    { "25 nodes that broadcast through partitions", "test challenges/broadcast_3e.lua "
      .. "--node-count 25 --rate 100 --time-limit 20 --latency 100 --nemesis partition" },
    { "a parameter of the script", "test challenges/broadcast_3e.lua window=0.5" },
    { "as challenge 3e runs it", "test --challenge 3e challenges/broadcast_3e.lua" },
    { "arguments of the script", "test challenges/unique_ids_2.lua -- counter" },
    { "a Maelstrom command line", 'test -w broadcast --bin "' .. program.node
      .. ' challenges/broadcast_3c.lua" --topology tree4 --seed 7' },
    { "a program in Go, in virtual time", "test ./my-go-node -w broadcast" },
    { "a program in any language", 'test -w echo --bin "python3 mine.py" --time-limit 5' },
  },
  takes_run = true,
  presets = challenges.presets_of,
  options = {
    challenges.option,
    { name = "test-count", takes = "N", parse = kinds.integer(1, 1000000), default = 1,
      help = "Number of runs, with seeds from --seed up" },
    { name = "verbose", help = "Print all findings and tables, and where time and messages went" },
    { name = "json", help = "Print the results as JSON and nothing else" },
    { name = "store", takes = "DIR",
      default = "store", help = "Folder for results, history and logs" },
    { name = "log-stderr", help = "Print what nodes write to stderr" },
    { name = "log-net-send", help = "Print messages as they are sent" },
    { name = "log-net-recv", help = "Print messages as they are received" },
    { name = "no-report", key = "report", default = true,
      help = "Do not write report.html; " .. program.sim .. " report can write it later" },
    { name = "edn", help = "Write history.edn and history.txt, however large the history is" },
    { name = "profile", help = "Count the Lua instructions of scripts, by handler and by line" },
    { name = "open", help = "Open the HTML report in the browser" },
  },
  status = "0 valid, 1 invalid, 2 unknown (no verdict), 254 bad options, 255 could not run "
    .. "or store",
}

-- Prints the nodes' diagnostics and the messages, where the options ask for them.
local function log(run, opts)
  for _, id in ipairs(opts.log_stderr and run.opts.nodes or {}) do
    io.stderr:write(run.logs[id])
  end
  local is_shown = { send = opts.log_net_send, recv = opts.log_net_recv }
  if is_shown.send or is_shown.recv then -- the journal is megabytes
    for line in run.journal:gmatch("[^\n]+\n") do
      io.stderr:write(is_shown[line:match('"event":"(%l+)"')] and line or "")
    end
  end
end

-- Runs a test, and updates its progress once for each simulated second. In virtual time the
-- progress appears after two real seconds; most runs have ended by then.
local function run_with_progress(opts, line)
  local shown <close> = progress.new("s", opts.time_limit)
  local shown_from = opts.engine.is_virtual and os.time() + 2 or 0
  local steps = #opts.nodes > SLOW and 64 or 1 -- in a simulated second
  local function on_start(world, _, get_run)
    local function step()
      if os.time() >= shown_from then
        local seconds, text = stage.of(get_run())
        shown:step(seconds,
          text or steps > 1 and format.count(world:counts().servers.sent, "message") or nil)
      end
      world:after(1 / steps, step)
    end
    world:journal() -- turns it on
    if line.profile then
      world:profile()
    end
    step()
  end
  local run, message = runs.make(opts, { on_start = on_start, tells_late = true })
  return run or failure.raise(load_error(message, opts, line.challenge, terminal.style(line)))
end

-- Advice if Maelstrom could not run a script with the same options.
local function for_maelstrom(run, opts)
  local how = run.cluster.opts -- it is lenient if no release of Maelstrom has the run's faults
  return run.opts.engine.is_script and how.starts_as_maelstrom and not how.lenient
    and maelstrom_start.advice(opts, run.workload) or nil
end

local function render(run, opts)
  local text = screen.render(run, terminal.style(opts), { challenge = opts.challenge,
    for_maelstrom = for_maelstrom(run, opts),
    stack = run.opts.engine.is_process and require("sim.dump.crash").lines(run) or nil,
    additions = opts.challenge and run.decision.valid == true
      and challenge_runs.additions(opts.challenge, run.opts) or nil })
  if not run.profile then
    return text
  end
  return ("\n%s%s\n\n%s"):format(profile.tables(run.profile, PROFILE_ROWS),
    run.store and "\n The run's folder has profile.txt and profile.folded." or "", text)
end

-- Runs, prints and stores one test. Returns it, why it could not be stored, and whether ^C came.
local function run_once(opts, seed)
  local run = run_with_progress(description.vary(opts.run, { seed = seed }), opts)
  run.profile = opts.profile and run.world:profile() or nil
  local has_story = (run.opts.strict or run.opts.load) -- as the options of a shrunk run have
    and next_step.is_worth_a_look(run)
  -- A second run would call the user's workload again, and that may print or keep state.
  if has_story and extension.is_file(run.workload) then
    run.story = require("sim.show.story").build(run, true)
  end
  run = results.for_challenge(follow_up.of(run), opts.challenge)
  if has_story and not run.story then
    run.story = require("sim.show.story").rebuild(run)
  end
  local is_interrupted = not machine.wait(0)
  if is_interrupted and not run.interrupted then -- the verdict stands, and gets time to be stored
    machine.forget_interrupt()
  end
  run.has_report = opts.report or opts.open
  local _, unsaved = failure.catch(store.save, run, opts.store, opts.edn)
  run.has_report = run.has_report and not unsaved
  log(run, opts)
  io.stdout:write(seed ~= opts.run.seed and not opts.json and "\n" or "") -- after an earlier run
  io.stdout:write(opts.json and results.encode(keys.printed(run)) .. "\n" or render(run, opts))
  if opts.json then
    clone.print_note()
  end
  io.stdout:flush() -- the verdict need not wait for the page
  if opts.store == "store" and not unsaved then
    last_run.remember({ by = "test", is_stored = true }, run.opts)
  end
  if run.has_report then
    _, unsaved = failure.catch(require("sim.report").make, run, opts.open)
  end
  return run, unsaved, is_interrupted
end

-- After several runs, since the last one may have passed.
local function print_failed(failed, opts)
  local page, first = pages.new(terminal.style(opts)), failed[1]
  page:line()
  result.add(page, accounts.new("INVALID", "failure", ("%d of %d runs failed, first seed %d: %s")
    :format(#failed, opts.test_count, first.seed, first.headline)),
    { step = first.step })
  io.stdout:write(page:text())
end

--- Runs several specs, if the arguments name nothing else.
function test.shortcut(args)
  local paths, named, options = busted.find(args, option_table.describes_run(args))
  return paths and busted.run_found(paths, named or {}, options or {})
end

function test.why_unused(opts, name)
  if name ~= "bin" and busted.is_run_of_spec(opts.run) then
    return busted.WHY_UNUSED
  elseif name == "no-report" and opts.open then
    return "--open needs the report"
  end
end

function test.main(opts)
  if busted.is_run_of_spec(opts.run) then
    local path = opts.run.program.words[1]
    return busted.run({ path }, lists.append({ path }, opts.run.args))
  end
  local has_script = lists.find(opts.run.engine.parts or { opts.run.engine }, function(engine)
    return engine.is_script
  end)
  failure.need(has_script or not opts.profile,
    "--profile: only for Lua scripts in the simulator's sandbox", failure.BAD_OPTIONS)
  local worst, failed = 0, {}
  for i = 1, opts.test_count do
    local run, unsaved, is_interrupted = run_once(opts, opts.run.seed + i - 1)
    local status = marks.status(run.decision.valid)
    worst = (worst == INVALID or status == INVALID) and INVALID or math.max(worst, status)
    if unsaved then
      return nil, unsaved, worst == INVALID and INVALID or failure.COULD_NOT_RUN
    elseif is_interrupted then
      return worst
    elseif status == INVALID then
      local account = accounts.of(run)
      table.insert(failed, { seed = run.opts.seed, headline = account.headline,
        step = next_step.of(account.next_kind, run.opts,
          { challenge = opts.challenge, store = run.store }) })
    end
  end
  if failed[1] and opts.test_count > 1 and not opts.json then
    print_failed(failed, opts)
  end
  return worst
end

return test
