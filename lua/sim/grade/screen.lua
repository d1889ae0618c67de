--- Prints the results of `challenge` while it runs. The full text of a challenge goes to stdout, in
--- the order of the challenges, when all its seeds are done. Until then, stderr gets its first
--- result, and each worse one with its reason.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local grade = require "sim.grade"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local show = require "sim.grade.show"
local terminal = require "cli.terminal"

---@class sim.Screen: sim.Listener
---@field finish fun(): sim.Grade[], sim.Entry[] prints the rest. Returns the grades, and the
--- entries that an interrupt has left without one
---@field light_doubts fun(): sim.Grade[] of those entries, at a tenth of the load

local screen = {}

local LIGHT = "at a tenth of the challenge's rate, "

-- A problem without the program's name. Programs that lack the same tool have the same one.
---@param sheet sim.Sheet
---@return string
local function gist(sheet)
  local problem = sheet.problem or ""
  local from, to = problem:find(sheet.entry.bin, 1, true)
  return from and problem:sub(1, from - 1) .. problem:sub(to + 1) or problem
end

-- The challenges after a sheet that have its problem too.
---@param sheets sim.Sheet[]
---@param at integer
---@return sim.Sheet[]
local function fellows_of(sheets, at)
  local fellows = {}
  for i = at + 1, sheets[at].problem and #sheets or 0 do
    if gist(sheets[i]) == gist(sheets[at]) then
      table.insert(fellows, sheets[i])
    end
  end
  return fellows
end

-- The grade of a sheet by one of its seeds.
---@param sheet sim.Sheet
---@param attempt sim.Attempt?
---@return sim.Grade
local function grade_by(sheet, attempt)
  return grade.of(setmetatable({ attempts = { attempt }, is_partial = true }, { __index = sheet }))
end

---@param sheets sim.Sheet[]
---@param opts table of the command
---@param has_program boolean whether to name the program of each challenge
---@param shows_problems boolean? a program that cannot run is a result, and ends nothing
---@return sim.Screen
function screen.new(sheets, opts, has_program, shows_problems)
  local style, printed, has_briefs = terminal.style(opts), 0, false
  local is_told, is_covered = {}, {}
  local told_marks = {} ---@type table<sim.Sheet, sim.Mark>
  local self = {}

  local function print_next()
    printed = printed + 1
    local sheet = sheets[printed]
    if opts.json or is_covered[sheet] or not sheet.problem and not sheet.attempts[1] then
      return
    end
    local result, fellows = grade.of(sheet), fellows_of(sheets, printed)
    if fellows[1] then
      result.problem = ("%s\nThe same goes for %s."):format(result.problem,
        format.list(fellows, #fellows, function(fellow) return fellow.entry.task.name end))
    end
    for _, fellow in ipairs(fellows) do
      is_covered[fellow] = true
    end
    io.stderr:write(has_briefs and "\n" or "")
    io.stdout:write(show.text(result, style, has_program, #sheets == 1)):flush()
    has_briefs = false
  end

  function self.note(text)
    io.stderr:write(is_told[text] and "" or "hearsay: " .. text .. "\n")
    is_told[text] = true
  end

  -- A problem waits for the end, since later challenges may have it too.
  function self.done()
    while printed < #sheets and sheets[printed + 1].is_final and not sheets[printed + 1].problem do
      print_next()
    end
  end

  local function brief(line)
    io.stderr:write(line)
    has_briefs = true
  end

  local brief_style = { ascii = style.ascii, width = style.width } -- stderr takes no colours

  local function is_quick(sheet)
    return #sheets == 1 and sheet.opts.engine.is_script
  end

  local function tell_pass(sheet, text)
    if not is_quick(sheet) then
      brief(show.provisional(sheet.entry, text, brief_style, has_program))
    end
  end

  -- Tells what one run shows, unless the user already knows as much.
  local function tell(sheet, attempt, condition)
    local result = grade_by(sheet, attempt)
    local mark, told = result.verdict.mark, told_marks[sheet]
    if told and not marks.is_worse(mark, told) then
      return
    end
    told_marks[sheet] = mark
    if mark == "VALID" then
      tell_pass(sheet, ("seed %d passes"):format(attempt.seed))
    else
      brief(show.brief(result, condition, brief_style, has_program))
    end
  end

  function self.light(sheet)
    if opts.json then
      return
    elseif sheet.light then
      tell(sheet, sheet.light, LIGHT)
    else
      tell_pass(sheet, "passes at a tenth of the challenge's rate")
    end
  end

  function self.ran(sheet, attempt)
    failure.need(shows_problems or not sheet.problem, sheet.problem, sheet.status)
    local is_next = sheet == sheets[printed + 1] and sheet.is_final and not sheet.problem
    if not (opts.json or is_next) then
      local is_later = attempt and attempt.seed ~= opts.seed
      tell(sheet, attempt or sheet.attempts[1],
        is_later and ("seed %d: "):format(attempt.seed) or sheet.is_reduced and LIGHT or "")
    end
    self.done()
  end

  function self.more(seconds)
    if has_briefs then
      io.stderr:write(("More seeds follow%s; Ctrl-C prints what is known.\n"):format(
        seconds and (" for at most %.0f s"):format(math.ceil(seconds)) or ""))
    end
  end

  function self.finish()
    local graded, not_run = {}, {}
    for _, sheet in ipairs(sheets) do
      local is_short = #sheet.attempts < (sheet.seeds or 0) or sheet.awaits_faulty == true
      sheet.is_interrupted = is_short and interrupts.is_pending()
      sheet.is_out_of_time = is_short and not sheet.is_interrupted
    end
    while printed < #sheets do
      print_next()
    end
    for _, sheet in ipairs(sheets) do
      if sheet.problem or sheet.attempts[1] then
        table.insert(graded, grade.of(sheet))
      else
        table.insert(not_run, sheet.entry)
      end
    end
    return graded, not_run
  end

  function self.light_doubts()
    return lists.map(sheets, function(sheet)
      return sheet.light and not (sheet.problem or sheet.attempts[1])
        and grade_by(sheet, sheet.light) or nil
    end)
  end

  return self
end

return screen
