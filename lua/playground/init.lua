--- Runs a test in the browser, and writes its page. core/main/browser.c calls it, and bench.js
-- reads the files.
--
-- The Lua state stays from test to test. In the page, main.js has the controls, and runner.js runs
-- the tests in workers. The header of each other script in this folder says which part it draws.
--
-- scripts/playground builds the page: emscripten compiles the core and Lua, esbuild joins the
-- scripts with CodeMirror, and scripts/playground.lua puts everything into one file.
-- tests/sim/pages/same.lua compares its runs with those of the native simulator.
-- @module playground

local accounts = require "sim.show.account"
local arguments = require "sim.cli.arguments"
local challenges = require "sim.options.challenges"
local commands = require "sim.commands"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local graph = require "sim.graph"
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local lists = require "sim.base.lists"
local own_topology = require "sim.run.own_topology"
local report = require "sim.report"
local results = require "sim.run.results"
local runs = require "sim.run"
local system = require "sim.base.system"
local unused = require "sim.options.unused"
local verdicts = require "sim.show.verdict"

local FOLDER = "run"
local NO_HELP = "The playground has no --help. It takes the options of hearsay test, such as "
  .. "--node-count 5, --rate 100, --time-limit 20, --latency 100 and --seed 2. The manual's page "
  .. "of commands lists them all."
local NO_TEST_COUNT = "The playground makes one run at a time, so it has no --test-count. Choose "
  .. "that run with --seed."

-- These options change only what the command prints or stores, so the run is the same without them.
local OF_TERMINAL = { "color", "edn", "json", "log-net-recv", "log-net-send", "log-stderr", "open",
  "profile", "store", "verbose" }

-- The page has no other command. The parser would load them all to explain an unknown option.
commands.names, commands.program = { "test" }, "hearsay"

graph.max_seconds = 3

-- Returns why the run ended early, or the first error in the script, as the terminal says it.
local function complaint_of(run)
  local verdict = verdicts.of(run)
  local sentences = lists.append({ verdict.headline }, verdicts.notes(verdict))
  return lists.find(sentences, function(sentence) return sentence:find("mine%.lua:%d+: ") end)
    or finding.fatal(run.findings) and verdict.headline
end

-- Prints the part of the load that is done, each second of virtual time.
local function show_progress(world, seconds)
  local done = 0
  local function step()
    print(done / seconds)
    done = done + 1
    world:after(1, step)
  end
  step()
end

-- Returns the warnings that a terminal would print about the options, and one about the options
-- that need a terminal.
local function notes_of(opts)
  local flags = lists.map(opts.typed, function(name)
    return lists.contains(OF_TERMINAL, name) and "--" .. name or nil
  end)
  return lists.append({ flags[1] and unused.warning(flags, "the playground has no terminal") },
    lists.filter(opts.notes, function(note) return note:find("^warning: ") end))
end

local last, last_notes -- the last run and the notes about its options, for its page

local function test(name, words)
  local opts, message = failure.catch(arguments.read, words, "test")
  local run
  if opts and opts.help then
    message = NO_HELP
  elseif opts and opts.test_count > 1 then
    message = NO_TEST_COUNT
  elseif opts then
    run, message = runs.make(opts.run, { tells_late = true, on_start = function(world)
      if opts.report then
        world:journal() -- turns it on
        show_progress(world, opts.run.time_limit)
      end
    end })
  end
  if not run then
    return { problem = message }
  end
  local task = challenges.tasks[opts.challenge or name]
  run = results.for_challenge(follow_up.of(run), task and task.name)
  last, last_notes = run, notes_of(opts)
  local of, account = keys.figures(run), accounts.of(run)
  local judged = task and (account.challenge or not task.limits) and task or nil
  local is_passed, rows = challenges.judge(judged or {}, of)
  return {
    isShown = opts.report, task = task and task.name, passes = judged and is_passed, rows = rows,
    isCorrect = of.valid == true or accounts.misses_limits(account),
    exemption = not judged and account.standing or nil,
    figures = of, fingerprint = run.fingerprint, complaint = complaint_of(run),
    ignoresGraph = not run.rules.has_topology or own_topology.warning(run) ~= nil,
    hasOwnGraph = (run.results.spread or {})["chosen-graph"] ~= nil,
  }
end

local function write_page()
  for _, id in ipairs(last.opts.nodes) do
    assert(system.write(("%s/node-logs/%s.log"):format(FOLDER, id), last.logs[id]))
  end
  last.store = FOLDER
  report.make(last, false, last_notes)
end

--- Runs a test and writes `run/results.json`: `problem`, why it could not run; or
--
--   - figures: see sim.run.results
--   - task, passes, rows: the challenge, whether the run passes it, and the figures as texts, see
--     sim.options.challenges
--   - exemption: why the challenge's limits do not apply. Such a run has no `passes`
--   - isCorrect: whether it is valid, or only misses a limit
--   - fingerprint
--   - complaint: what ended the run, or an error in the script
--   - ignoresGraph: whether the nodes made no use of --topology
--   - hasOwnGraph: whether the script chose a graph itself
--   - isShown: whether it has a page, which `--no-report` prevents
--
-- Without arguments it writes the page of the last test, `run/report.html`.
-- @tparam[opt] string task the name of a challenge that is to be passed, or ""
-- @tparam string ... the arguments of ./sim test
return function(task, ...)
  if task then
    assert(system.write(FOLDER .. "/results.json", json.encode(test(task, { ... }))))
  else
    write_page()
  end
end
