--- `./sim shrink`: finds the fewest nodes, faults and operations with which a failing run still
-- fails. See sim.shrink.
-- @module sim.commands.shrink

local accounts = require "sim.show.account"
local challenges = require "sim.options.challenges"
local clone = require "sim.program.clone"
local copy_of = require "sim.base.copy"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local follow_up = require "sim.run.follow_up"
local items_of = require "sim.show.account.items"
local last_run = require "sim.store.last_run"
local nemesis = require "sim.nemesis"
local next_step = require "sim.show.next_step"
local open_option = require "sim.report.open_option"
local pages = require "sim.show.page"
local printer = require "sim.options.printer"
local progress = require "sim.base.progress"
local result = require "sim.show.result"
local results = require "sim.run.results"
local runs = require "sim.run"
local shrinker = require "sim.shrink"
local shrunk = require "sim.show.shrunk"
local terminal = require "cli.terminal"
local verdicts = require "sim.show.verdict"

local FAILS = 1

local shrink = {
  summary = "find the smallest run that still fails",
  usage = { "SCRIPT [OPTIONS] [-- ARGUMENTS]", "STORED-RUN [OPTIONS]" },
  about = {
    "Takes the options of a failing run, and finds the fewest nodes, faults and operations with "
      .. "which it still fails. Prints the events that lead to the failure, and the command that "
      .. "repeats the smaller run. In place of a program and options, you can give the folder of "
      .. "a stored run, such as store/latest.",
  },
  examples = {
    { "why it loses values", "shrink challenges/broadcast_3b.lua --node-count 5 "
      .. "--nemesis partition,loss --rate 20" },
    { "why it fails a challenge", "shrink challenges/broadcast_3b.lua --challenge 3c --seed 1" },
  },
  presets = challenges.presets_of,
  options = {
    { name = "challenge", takes = "NAME", shown = "none", values = challenges.option.values,
      help = "Take the options of a challenge, such as 3c" },
    shrunk.option, open_option.option,
    { name = "verbose", is_neutral = true, help = "Print all findings" },
    { name = "json", is_neutral = true, help = "Print the results as JSON and nothing else" },
  },
  takes_run = true, takes_recorded = true, in_virtual_time = true,
  status = "0 the run does not fail, 1 it fails, 2 interrupted or cannot judge, "
    .. "254 bad options, 255 could not run",
}

-- Prints `data` for --json, and otherwise the text of the screen.
local function print_result(opts, data, text)
  if opts.json then
    clone.print_note()
  end
  io.stdout:write(opts.json and results.encode(data) .. "\n" or text)
end

-- A run may pass only because its faults were idle, or because it had too little to judge.
-- Returns the exit status.
local function print_verdict(opts)
  local run = failure.need(runs.make(opts.run, { tells_late = true }))
  local _ <close> = run.world
  run = results.for_challenge(follow_up.of(run), opts.challenge)
  local account, page = accounts.of(run), pages.new(terminal.style(opts))
  page:paragraph(accounts.misses_limits(account) and "A missed limit cannot be shrunk."
    or account.valid == false and "This run has too little evidence to shrink."
    or "This run does not fail: there is nothing to shrink.")
  result.add(page, account,
    { step = next_step.of("report", run.opts, { challenge = opts.challenge }) })
  print_result(opts, { command = run.command, verdict = verdicts.line(account),
    [verdicts.KEY] = verdicts.plain(verdicts.of(run)) }, page:text())
  return account.valid == false and FAILS or 0
end

function shrink.main(opts)
  local shown <close> = progress.new("run")
  local found, _, workload = shrinker.run(opts.run,
    { given = {}, args = opts.args, faults = nemesis.names(opts.run) }, shown)
  if not found then
    local status = print_verdict(opts)
    if opts.open then
      last_run.remember({ by = "shrink", command = printer.command(opts.run),
        challenge = opts.challenge }, opts.run)
    end
    open_option.after(opts)
    return status
  end
  local title = { workload = workload, program = description.title(opts.run),
    remark = ("seed %d"):format(opts.run.seed) }
  local first = found["first-failure"] and items_of.new("condition", "Before shrinking",
    found["first-failure"] .. ". If that is another failure, the checker may rely on a request "
      .. "that was dropped.")
  print_result(opts, copy_of(found, { account = false }), shrunk.render(found, terminal.style(opts),
    { shows_all = opts.all_messages, title = title, items = { first } }))
  last_run.remember({ by = "shrink", command = found.command }, opts.run)
  open_option.after(opts)
  return FAILS
end

return shrink
