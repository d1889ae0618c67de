--- Prints the results of `challenge` while it runs. The full text of a challenge goes to stdout
--- when all its seeds are done, in the order of the challenges. Until then, stderr gets a brief
--- line for the first result, and another line with the reason whenever the result gets worse.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local grade = require "sim.challenge"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local load_error = require "sim.show.load_error"
local marks = require "sim.verdict.marks"
local show = require "sim.challenge.show"
local terminal = require "cli.terminal"

---@class sim.Screen: sim.Listener
---@field finish fun(): sim.Grade[], sim.Entry[], sim.GradeState[] prints the remaining
---   challenges. Returns the grades, the entries that Ctrl-C has left without a grade, and the
---   states whose guessed program was no node
---@field light_doubts fun(): sim.Grade[] returns a grade for each of those ungraded entries whose
---   trial run, at a tenth of the challenge's rate, passed with a warning

local screen = {}

local LIGHT = "at a tenth of the challenge's rate, "

-- Returns the states after position `at` whose programs cannot run for the same reason.
---@param states sim.GradeState[]
---@param at integer
---@return sim.GradeState[]
local function with_same_problem(states, at)
  local others = {}
  for i = at + 1, states[at].problem and #states or 0 do
    if grade.have_same_problem(states[at], states[i]) then
      table.insert(others, states[i])
    end
  end
  return others
end

-- Grades a program by a single run, so that a result can be printed before all seeds have finished.
---@param state sim.GradeState
---@param attempt sim.Attempt?
---@return sim.Grade
local function grade_by(state, attempt)
  return grade.of(setmetatable({ attempts = { attempt }, is_partial = true }, { __index = state }))
end

---@param states sim.GradeState[]
---@param opts table the parsed command line of `challenge`
---@param has_program boolean whether to name the program of each challenge
---@param shows_problems boolean? if true, a program that cannot run is printed as a result, and
---   does not end the command
---@return sim.Screen
function screen.new(states, opts, has_program, shows_problems)
  local style, printed, has_briefs = terminal.style(opts), 0, false
  local is_noted, is_covered = {}, {}
  local reported_marks = {} ---@type table<sim.GradeState, sim.Mark>
  local self = {}

  local function print_next()
    printed = printed + 1
    local state = states[printed]
    if opts.json or is_covered[state] or not state.problem and not state.attempts[1]
      or grade.is_wrong_guess(state) then
      return
    end
    local result, others = grade.of(state), with_same_problem(states, printed)
    if others[1] then
      result.problem = ("%s\nThe same goes for %s."):format(result.problem,
        format.list(others, #others, function(other) return other.entry.task.name end))
    end
    for _, other in ipairs(others) do
      is_covered[other] = true
    end
    io.stderr:write(has_briefs and "\n" or "")
    io.stdout:write(show.text(result, style, has_program, #states == 1)):flush()
    has_briefs = false
  end

  function self.note(text)
    io.stderr:write(is_noted[text] and "" or "hearsay: " .. text .. "\n")
    is_noted[text] = true
  end

  -- Prints the challenges that have finished, in order. It stops at a program that cannot run,
  -- since later challenges may have the same problem and are then reported with it at the end.
  function self.done()
    while printed < #states and states[printed + 1].is_final and not states[printed + 1].problem do
      print_next()
    end
  end

  local function brief(line)
    io.stderr:write(line)
    has_briefs = true
  end

  local brief_style = { ascii = style.ascii, width = style.width } -- stderr takes no colours

  local function is_quick(state)
    return #states == 1 and state.opts.engine.is_script
  end

  local function report_pass(state, text)
    if not is_quick(state) then
      brief(show.provisional(state.entry, text, brief_style, has_program))
    end
  end

  -- Prints the result of one run to stderr, unless this challenge has already printed a result that
  -- is as bad or worse.
  local function report(state, attempt, condition)
    local result = grade_by(state, attempt)
    local mark, reported = result.verdict.mark, reported_marks[state]
    if reported and not marks.is_worse(mark, reported) then
      return
    end
    reported_marks[state] = mark
    if mark == "VALID" then
      report_pass(state, ("seed %d passes"):format(attempt.seed))
    else
      brief(show.brief(result, condition, brief_style, has_program))
    end
  end

  function self.light(state)
    if opts.json then
      return
    elseif state.light then
      report(state, state.light, LIGHT)
    else
      report_pass(state, "passes at a tenth of the challenge's rate")
    end
  end

  function self.ran(state, attempt)
    if state.problem and not shows_problems then
      failure.raise(load_error(state.problem, state.opts, state.entry.task.name, style),
        state.status)
    end
    local is_next = state == states[printed + 1] and state.is_final and not state.problem
    if not (opts.json or is_next or grade.is_wrong_guess(state)) then
      local is_later = attempt and attempt.seed ~= opts.seed
      report(state, attempt or state.attempts[1],
        is_later and ("seed %d: "):format(attempt.seed) or state.is_reduced and LIGHT or "")
    end
    self.done()
  end

  function self.more(seconds)
    if has_briefs then
      io.stderr:write(("More seeds follow%s; press Ctrl-C for the results so far.\n"):format(
        seconds and (" for at most %.0f s"):format(math.ceil(seconds)) or ""))
    end
  end

  function self.finish()
    local graded, not_run, not_found = {}, {}, {}
    for _, state in ipairs(states) do
      local is_short = #state.attempts < (state.seeds or 0) or state.awaits_faulty == true
      state.is_interrupted = is_short and interrupts.is_pending()
      state.is_out_of_time = is_short and not state.is_interrupted
    end
    while printed < #states do
      print_next()
    end
    for _, state in ipairs(states) do
      if grade.is_wrong_guess(state) then
        table.insert(not_found, state)
      elseif state.problem or state.attempts[1] then
        table.insert(graded, grade.of(state))
      else
        table.insert(not_run, state.entry)
      end
    end
    return graded, not_run, not_found
  end

  function self.light_doubts()
    return lists.map(states, function(state)
      return state.light and not (state.problem or state.attempts[1])
        and grade_by(state, state.light) or nil
    end)
  end

  return self
end

return screen
