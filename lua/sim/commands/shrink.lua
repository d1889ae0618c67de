--- `./sim shrink`: finds the fewest nodes, faults and operations with which a failing run still
-- fails. See sim.explore.shrinker.
-- @module sim.commands.shrink

local clone = require "sim.program.clone"
local failure = require "sim.base.failure"
local follow_up = require "sim.run.follow_up"
local last_run = require "sim.store.last_run"
local nemesis = require "sim.nemesis"
local progress = require "sim.base.progress"
local runner = require "sim.run.runner"
local shrinker = require "sim.explore.shrinker"
local shrunk = require "sim.show.shrunk"
local terminal = require "cli.terminal"
local verdicts = require "sim.show.verdict"

local FAILS = 1

local shrink = {
  summary = "find the smallest run that still fails",
  usage = { "SCRIPT [OPTIONS] [-- ARGUMENTS]" },
  about = {
    "Takes the options of a failing run, and finds the fewest nodes, faults and operations with "
      .. "which it still fails. Prints the events that lead to the failure, and the command that "
      .. "repeats the smaller run.",
  },
  examples = {
    { "why it loses values", "shrink challenges/broadcast_3b.lua --node-count 5 "
      .. "--nemesis partition,loss --rate 20" },
  },
  options = { shrunk.option },
  takes_run = true, in_virtual_time = true,
  status = "0 it does not fail, 1 it fails and was shrunk, 2 interrupted or cannot judge, "
    .. "254 bad options, 255 could not run",
}

-- A run may pass only because its faults were idle, or because it had too little to judge.
local function print_caveats(opts)
  local run = failure.need(runner.run(opts))
  local _ <close> = run.world
  local verdict = verdicts.of((follow_up.of(run)))
  if verdict.mark ~= "VALID" then
    io.stdout:write(verdicts.line(verdict), "\n")
  end
  for _, note in ipairs(verdicts.notes(verdict)) do
    io.stdout:write(note, "\n")
  end
end

function shrink.main(opts)
  local shown <close> = progress.new("run")
  local found = shrinker.run(opts.run,
    { given = {}, args = opts.args, faults = nemesis.names(opts.run) }, shown)
  clone.print_note()
  if not found then
    io.stdout:write("This run does not fail: there is nothing to shrink.\n")
    print_caveats(opts.run)
    return 0
  end
  io.stdout:write(shrunk.render(found, terminal.style(opts), opts.all_messages))
  last_run.remember({ by = "shrink", command = found.command }, opts.run)
  return FAILS
end

return shrink
