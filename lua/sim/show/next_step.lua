--- Chooses the command that the screen suggests after a verdict.

local challenges = require "sim.options.challenges"
local escape = require "sim.base.escape"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local look_inside = require "sim.show.look_inside"
local printer = require "sim.options.printer"
local program = require "cli.program"
local verdicts = require "sim.show.verdict"

--- The kind of command to suggest next. "story" shrinks the run to show the steps that led to its
--- failure. "inside" dumps the state of its nodes. "report" opens its report. "pass" runs the
--- program under Go's race detector if that is possible, and otherwise opens the report.
---@alias sim.StepKind "story"|"inside"|"report"|"pass"

---@class sim.NextStep
---@field heading string
---@field command string

local next_step = {}

---@type sim.Code[]
local HAS_STORY = { "broken fact", "script error", "late", "late recovery", "stuck", "history",
  "defect", "inconclusive", "availability", "diverged", "no success" }

--- Chooses the kind of command to suggest. Returns nil after an interrupt or a data race, and for
--- an error whose source line is already on the screen.
---@param run sim.Run
---@param decision sim.Decision
---@return sim.StepKind?
function next_step.kind(run, decision)
  local cause, engine = decision.cause, run.opts.engine or {}
  local shows_line = finding.first(decision.findings, "endless loop") and engine.is_script
    or finding.first(decision.findings, "script error")
      and verdicts.excerpts(verdicts.of(run, decision))[1]
  if shows_line or finding.first({ cause }, "interrupted", "data race") then
    return nil
  elseif not cause then
    return "pass"
  elseif not (engine.is_virtual and look_inside.is_worth(run)) or run.interrupted then
    return "report"
  elseif engine.server or run.opts.load or cause.code == "exited" then
    return "inside" -- servers take minutes to shrink, and an explicit load is already shrunk
  end
  return lists.contains(HAS_STORY, cause.code) and "story" or "report"
end

--- Suggests a run with the race detector after a program given as Go source has passed. Returns nil
--- for any other program.
---@param opts sim.Description
---@param form sim.CommandForm the subcommand and challenge with which to print the suggestion
---@return sim.NextStep?
function next_step.race_detector(opts, form)
  local source = opts.program and not opts.wasm and opts.program.source
  local variables, has_compiler
  if source then
    variables, has_compiler = require("sim.program.races").variables(source)
  end
  return variables and { command = variables .. " " .. printer.command(opts, form),
    heading = "To check for data races"
      .. (has_compiler and "" or ", install a C compiler for Go's detector, and run") }
end

---@param kind sim.StepKind?
---@param opts sim.Description the description of the run
---@param where {challenge: string?, store: string?} the user's --challenge, and the run's folder
---@return sim.NextStep?
function next_step.of(kind, opts, where)
  local function form(words)
    return { command = words, challenge = where.challenge,
      presets = where.challenge and challenges.presets(where.challenge, opts.given) }
  end
  local function command(words)
    return printer.command(opts, form(words))
  end
  local detector = kind == "pass" and next_step.race_detector(opts, form("test"))
  if detector then
    return detector
  elseif kind == "story" then
    return { heading = "See the steps that lead to this", command = command("shrink") }
  elseif kind == "inside" then
    return { heading = look_inside.HEADING,
      command = assert(look_inside.command(opts, where.store)) }
  end
  return kind and { heading = "Open the report", command = where.store
    and ("%s report --open %s"):format(program.sim, escape.path(where.store))
    or command("test --open") }
end

--- Returns the heading and the command of a step, in lines that can be pasted into a shell.
---@param step sim.NextStep?
---@param width integer
---@return string[]
function next_step.lines(step, width)
  return step and lists.append({ step.heading .. ":" },
    lists.map(format.shell_lines(step.command, width - 2), function(line) return "  " .. line end))
    or {}
end

return next_step
