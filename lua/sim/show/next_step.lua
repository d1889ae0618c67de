--- Chooses every command that a screen suggests after its result. sim.show.page lays it out.

local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local escape = require "sim.base.escape"
local finding = require "sim.verdict.finding"
local lists = require "sim.base.lists"
local printer = require "sim.options.printer"
local program = require "cli.program"
local sorted = require "hearsay.sorted"
local wordings = require "sim.show.account.wordings"

--- The kind of command to suggest after a run. "story" shrinks the run to show the steps that led
--- to its failure. "inside" dumps the state of its nodes. "report" opens its report. "watch"
--- repeats the run whenever the user saves a fix. "pass" runs the program under Go's race detector
--- if that is possible, and otherwise opens the report. "virtual time" repeats a run in real time
--- with a clock that lets it wait longer.
---@alias sim.StepKind "story"|"inside"|"report"|"watch"|"pass"|"virtual time"

---@class (exact) sim.NextStep
---@field heading string?
---@field command string the command, quoted for a shell

local next_step = {}

local LOOK_INSIDE = "To look inside the nodes"
-- The suggested longer search takes LONGER times the user's --for, and at least LONG seconds.
local LONGER, LONG = 4, 600

--- Returns a step with a command that a result has recorded.
---@param heading string?
---@param command string
---@return sim.NextStep
function next_step.recorded(heading, command)
  return { heading = heading, command = command }
end

---@param heading string
---@param words string[] each quoted for a shell
---@return sim.NextStep
local function step_of(heading, words)
  return next_step.recorded(heading, table.concat(words, " "))
end

-- Returns a step that gives the run of a `test` command to another subcommand.
---@param heading string
---@param words string[] the words of the `test` command, from printer.shell_words
---@param subcommand string
---@return sim.NextStep
local function step_with(heading, words, subcommand)
  return step_of(heading, { words[1], subcommand, table.unpack(words, 3) })
end

-- After a run -------------------------------------------------------------------------------------

--- Returns whether a closer look at a run is worth it: the run has failed, has a defect, or
--- continued after a program exited.
---@param run sim.Run
---@return boolean
function next_step.is_worth_a_look(run)
  local mark = run.decision.mark
  if finding.first({ run.decision.cause }, "over the limits") then -- the figures explain it
    return false
  end
  return mark == "INVALID" or mark == "DEFECT"
    or mark == "DOUBT" and finding.with(run.findings or {}, "survived exit") ~= nil
end

---@param run sim.Run
---@param decision sim.Decision
---@return boolean
local function shows_faulty_line(run, decision)
  local raised = finding.first(decision.findings, "script error")
  local incident = raised and raised.evidence.incident
  if incident and incident.excerpt and incident.excerpt[1] then
    return true
  end
  return finding.first(decision.findings, "endless loop") ~= nil
    and (run.opts.engine or {}).is_script == true
end

--- Chooses the kind of command to suggest. If the screen shows the line of an error, and that error
--- explains all else, the next thing to do is to fix that line.
---@param run sim.Run
---@param decision sim.Decision
---@param items sim.AccountItem[]
---@return sim.StepKind?
function next_step.kind(run, decision, items)
  local cause, engine = decision.cause, run.opts.engine or {}
  local wanted = cause and wordings[cause.code].next or "report"
  if wanted == "none" then
    return nil
  elseif shows_faulty_line(run, decision) then
    local has_more = lists.find(items, function(item)
      return not item.explained_by and (item.role == "symptom" or item.role == "limit")
    end)
    return has_more and "report" or "watch"
  elseif not cause then
    return "pass"
  elseif cause.code == "unsettled" and run.wait.is_real_time and engine.is_simulated then
    return "virtual time"
  elseif not (engine.is_virtual and next_step.is_worth_a_look(run)) or run.interrupted then
    return "report"
  elseif engine.server or run.opts.load then
    return "inside" -- servers take minutes to shrink, and an explicit load is already shrunk
  end
  return wanted --[[@as sim.StepKind]]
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
  return variables and step_of("To check for data races"
    .. (has_compiler and "" or ", install a C compiler for Go's detector, and run"),
    lists.append({ variables }, printer.shell_words(opts, form)))
end

--- Returns the command that replays a run and dumps its nodes; see sim.dump. Returns nil for a run
--- in real time, which cannot be replayed.
---@param opts sim.Description
---@param stored string? the folder of the stored run; the dump is written there too
---@return sim.NextStep?
function next_step.look_inside(opts, stored)
  if not (opts.engine and opts.engine.is_virtual) then
    return nil
  elseif stored then
    return step_of(LOOK_INSIDE,
      { program.sim, "replay", escape.path(stored), "--dump", escape.path(stored .. "/dump") })
  end
  return step_of(LOOK_INSIDE, printer.shell_words(opts, { command = "replay --dump dump" }))
end

--- Returns the command to try after a run.
---@param kind sim.StepKind?
---@param opts sim.Description the description of the run
---@param where {challenge: string?, store: string?} the user's --challenge, and the run's folder
---@return sim.NextStep?
function next_step.of(kind, opts, where)
  local function form(command)
    return { command = command, challenge = where.challenge,
      presets = where.challenge and challenges.presets(where.challenge, opts.given) }
  end
  local detector = kind == "pass" and next_step.race_detector(opts, form("test"))
  if detector then
    return detector
  elseif kind == "story" then
    return step_of("See the steps that lead to this", printer.shell_words(opts, form("shrink")))
  elseif kind == "watch" then
    return step_of("To run it again whenever you save", printer.shell_words(opts, form("watch")))
  elseif kind == "virtual time" then
    local is_default = opts.program.script and opts.program.script[1]:find("%.lua$")
    local virtual = description.vary(opts,
      { ["real-time"] = false, ["virtual-time"] = not is_default })
    return step_of("To wait until the result is final", printer.shell_words(virtual, form("test")))
  elseif kind == "inside" then
    return next_step.look_inside(opts, where.store)
  elseif kind and where.store then
    return step_of("Open the report", { program.sim, "report", "--open", escape.path(where.store) })
  end
  return kind and step_of("Open the report", printer.shell_words(opts, form("test --open")))
end

--- Returns the command with which to try a remedy.
---@param words string[] the words of the `test` command that repeats the run
---@param options table<string, string>? the texts of the remedy's options, by name; nil if the user
---   has to choose them
---@return sim.NextStep
function next_step.with_remedy(words, options)
  if not options then
    return step_of("Make that change to this command", words)
  end
  local changed = lists.append({}, words)
  for _, name in ipairs(sorted.keys(options)) do
    local flag, at = "--" .. name, 1
    while changed[at] and changed[at] ~= flag and changed[at] ~= "--" do
      at = at + 1
    end
    if changed[at] == flag then
      changed[at + 1] = options[name]
    else
      table.insert(changed, at, flag)
      table.insert(changed, at + 1, options[name])
    end
  end
  return step_of("Try that with this command", changed)
end

-- After several runs ------------------------------------------------------------------------------

--- Returns the command to try after a challenge that passed without a warning. It looks for more
--- bugs.
---@param opts sim.Description the description of the challenge's first run
---@param challenge string
---@return sim.NextStep
function next_step.after_pass(opts, challenge)
  local bare = description.only(opts, { "bin", "native", "wasm", "real-time" })
  return next_step.race_detector(bare,
    { command = "challenge " .. challenge .. " --seeds 1", any_seed = true })
    or step_of("Other seeds or faults may still break it. To search for a failure",
      printer.shell_words(bare, { command = "explore --challenge " .. challenge, any_seed = true }))
end

--- Returns the command that repeats a run, and shows what its nodes print.
---@param words string[] the words of the `test` command that repeats the run
---@return sim.NextStep
function next_step.show_output(words)
  return step_with("To see what the nodes printed", words, "test --log-stderr")
end

--- Returns the user's own search again, with more time.
---@param line sim.CommandLine the command line of `explore`
---@return sim.NextStep
function next_step.longer_search(line)
  local seconds = math.max(LONG, LONGER * (line.duration or 0))
  local words = { "explore", "--for", ("%.0f"):format(seconds) }
  for _, name in ipairs({ "also", "without" }) do
    if line.given[name] then
      lists.append(words, { "--" .. name, line.given[name] })
    end
  end
  local asked = setmetatable({ given = line.asked }, { __index = line.run })
  return step_of("To search longer", printer.shell_words(asked, {
    command = escape.command(words), any_seed = true, challenge = line.challenge,
    presets = line.challenge and challenges.search_presets(line.challenge, line.asked) }))
end

--- Returns the command to try after a search has found a failure, but has not shrunk it.
---@param failed sim.Failure
---@param can_shrink boolean whether the run repeats exactly
---@return sim.NextStep
function next_step.after_failure(failed, can_shrink)
  local heading, command = "To find the smallest run that still fails", "shrink"
  if failed.style == "challenge" then
    heading, command = "The challenge's own test fails. To see the report", "test --open"
  elseif not can_shrink then
    heading, command = "This run may not repeat exactly, so it cannot be shrunk. Rerun it", "test"
  end
  return step_with(heading, failed.words, command)
end

--- Returns the command to try after a failure was shrunk, and before it any other commands that may
--- help.
---@param found sim.Shrunk
---@param shows_lines boolean whether the story shows the lines of a script
---@return sim.NextStep step
---@return sim.NextStep[] others
function next_step.after_shrinking(found, shows_lines)
  local others = {}
  if found["go-on"] then
    table.insert(others, next_step.recorded("To resume shrinking", found["go-on"]))
  end
  if found["look-inside"] and not (found.parting or shows_lines) then
    table.insert(others, next_step.recorded(LOOK_INSIDE, found["look-inside"]))
  end
  return next_step.recorded("Run it again after a fix", found.command), others
end

return next_step
