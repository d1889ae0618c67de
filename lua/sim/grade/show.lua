-- Renders the results of challenges as text, as JSON, and as test cases for --junit and --markdown.

local challenges = require "sim.options.challenges"
local closing = require "sim.show.closing"
local explanation = require "sim.show.explanation"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local loss_timeline = require "sim.show.loss_timeline"
local races = require "sim.program.races"
local terminal = require "cli.terminal"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

local WIDTH, INDENT = 80, 5 -- columns
local MARGINS = 2 -- columns that the breakdown tables subtract from the width that they get
local FRAME = 4 -- rows around the details: the headline, a blank row and the next command
local REASON = 400 -- the reason in an early result is cut to this many columns
local HEAD, TAIL = 10, 2 -- how many of its first and last lines a long problem keeps
local REMARKS = { DOUBT = " (passed, with warnings)", UNKNOWN = " (cannot judge)" } -- by mark

local HEADINGS = { { "", "", "Hearsay's", "best public" },
  { "this run", "limit", "solution", "solution" } }
local CREDIT = "Best public solution, measured under Maelstrom: %s"
local PLAIN_TABLE = { label = 28, cells = { 11, 11, 11, 13 } }
local TERMINAL_TABLE = { label = 22, cells = { 13, 11, 12, 14 } }

local show = {}

local function total(attempts, field)
  local sum = 0
  for _, attempt in ipairs(attempts) do
    sum = sum + attempt[field]
  end
  return sum
end

-- Returns a phrase that says whether the nodes had the same data at the end. It says that they
-- agree only if every run compared them and found no failure or bug, since agreement on wrong data
-- is no good news. Returns nil if there is nothing to say.
local function agreement(attempts, faulty)
  local function any(test)
    return lists.filter(attempts, test)[1] ~= nil
  end
  if any(function(attempt) return attempt.agree == false and attempt.has_diverged end) then
    return "final node states differ"
  elseif faulty and faulty.verdict.mark ~= "VALID" then
    return nil
  elseif not any(function(attempt)
    return not attempt.agree or attempt.verdict.valid ~= true or attempt.has_defects
      or attempt.verdict["checks-off"][1] ~= nil
  end) then
    return "final node states agree"
  end
end

-- Returns a line such as "10 of 10 seeds passed · 99.8% of operations ok · the nodes agree in the
-- end".
local function summary(result, signs)
  local attempts = result.attempts
  local parts = { ("%d of %s passed"):format(result.passed_count, format.count(#attempts, "seed")) }
  if not result.opts.engine.is_virtual then
    parts[1] = parts[1] .. " in real time"
  elseif result.is_reduced then
    parts[1] = "failed even at a tenth of the challenge's rate"
  end
  if total(attempts, "operations") > 0 then
    local share = total(attempts, "ok") / total(attempts, "operations")
    table.insert(parts, ("%g%% of operations ok"):format(math.floor(share * 1000) / 10))
  end
  parts[#parts + 1] = agreement(attempts, result.faulty)
  return table.concat(parts, signs.dot)
end

-- Returns the lines of a table that compares a run's figures with the challenge's limits. Columns
-- beyond `width` are dropped. If the output is not a terminal, the rows keep their long labels,
-- because users' scripts parse them.
local function limits_table(result, style, width)
  local _, rows, best = challenges.judge(result.task, result.shown.figures)
  local _, our_rows = challenges.judge(result.task, result.ours)
  local form, lines = style.is_terminal and TERMINAL_TABLE or PLAIN_TABLE, {}
  local function add(label, cells)
    local line = format.pad(label, form.label)
    for i, cell in ipairs(cells) do
      if INDENT + format.columns(line) + form.cells[i] > width then
        break
      end
      line = line .. format.pad_left(cell, form.cells[i])
    end
    table.insert(lines, (line:gsub(" +$", "")))
  end
  local seed = #result.attempts > 1 and ("seed %d"):format(result.shown.seed) or ""
  for i, headings in ipairs(HEADINGS) do
    add(i == #HEADINGS and seed or "", headings)
  end
  for i, row in ipairs(lists.filter(rows, function(of) return of.limit end)) do
    local unit = style.is_terminal and row.unit or ""
    add(style.is_terminal and row.name or row.label, {
      (row.is_met and "" or terminal.signs(style).INVALID .. " ") .. row.value .. unit,
      row.limit .. unit, our_rows[i].value .. unit, row.published .. unit })
  end
  return lists.append(lines, format.wrap(CREDIT:format(challenges.links[best]), width - INDENT))
end

local function figures(result, style, width)
  if not result.ours or result.cannot_judge or result.shown.figures.is_empty
    or result.shown.is_cut_short then
    return {}
  elseif result.task.limits then
    return limits_table(result, style, width)
  end
  return { result.ours.servers > 0
    and ("%s messages between nodes per operation; Hearsay's solution sends %s"):format(
      format.ratio(result.shown.figures.servers), format.ratio(result.ours.servers)) or nil }
end

-- Returns the lines that explain a failure on a terminal: its timeline, its errors and its
-- warnings. If they need more than `room` rows, the warnings move to the top, so that the timeline
-- and the errors do not scroll away.
---@param explained sim.Explanation
---@param style table see cli.terminal
---@param width integer
---@param room integer
---@return string[]
local function explained_lines(explained, style, width, room)
  local errors, warnings = explanation.loss(explained, style, width), {}
  for _, block in ipairs(explained.blocks) do
    if block.severity ~= "figure" then
      explanation.shorten(block)
      lists.append(block.severity == "error" and errors or warnings,
        explanation.block(block, style, width))
    end
  end
  if #errors + #warnings > room then
    return lists.append(warnings, errors)
  end
  return lists.append(errors, warnings)
end

-- Returns the lines that show why a run did not pass. On a terminal, if the cause or a timeline is
-- known, the full explanation replaces the run's short notes. `room` is the number of rows left on
-- the screen.
local function evidence(attempt, style, width, room)
  local explained, lines = attempt.explanation, {}
  local is_replaced = style.is_terminal and (explained.cause or explained.timeline)
  for _, table_lines in ipairs(explanation.breakdowns(explained, attempt.figures.spread,
    { width = width + MARGINS, color = style.color })) do
    lists.append(lines, table_lines)
  end
  if is_replaced then
    return lists.append(lines, explained_lines(explained, style, width, room - #lines))
  end
  for _, note in ipairs(attempt.notes) do
    lists.append(lines, format.wrap(note, width))
  end
  if explained.timeline then
    lists.append(lines, loss_timeline.lines(explained.timeline, style, width))
  end
  return lines
end

--- Returns a command in lines that can be copied, each indented by two spaces.
---@param command string
---@param width integer
---@return string[]
function show.command(command, width)
  return lists.map(format.shell_lines(command, width - 2), function(line) return "  " .. line end)
end

local function details(result, style, is_alone)
  local signs, width = terminal.signs(style), math.min(WIDTH, style.width or WIDTH)
  local shown, lines = result.shown, {}
  local function say(text)
    lists.append(lines, format.wrap(text, width - INDENT))
  end
  if result.opts.program.caveat then
    say("Note: " .. format.clean(result.opts.program.caveat))
  end
  for _, notice in ipairs(verdicts.limits(shown.verdict)) do
    say("Simulator limit: " .. notice)
  end
  if not result.cannot_judge then
    say(summary(result, signs))
  end
  if result.is_passed and result.skipped then
    say(("Time ran out with %s left; --for SECONDS allows more time."):format(
      format.count(result.skipped, "seed")))
  end
  local table_lines = figures(result, style, width)
  if not result.is_passed then
    local why = verdicts.line(shown.verdict)
    if shown.verdict.valid == true and shown.is_doubt_first then
      why = shown.doubt
    elseif shown.verdict.valid == true then
      why = table_lines[1] and shown.brief_shortfall or shown.shortfall or why
    end
    say((#result.attempts > 1 and ("seed %d: "):format(shown.seed) or "") .. why)
    if style.is_terminal then
      lists.append(lines, explanation.cause(shown.explanation, width - INDENT, 0))
    end
  end
  lists.append(lines, table_lines)
  if not result.is_passed then
    lists.append(lines, evidence(shown, style, width - INDENT, closing.room(lines) - FRAME))
  end
  if not result.is_passed and shown.verdict.valid == true
    and shown.verdict.kind ~= "over the limits" and not shown.is_doubt_first then
    say("Warning: " .. shown.doubt)
  end
  if not (result.is_passed or result.opts.engine.is_script) and shown.step ~= "report" then
    say("Run it again:") -- the next step is to shrink, which can take minutes for a program
    lists.append(lines, show.command(shown.command, width - INDENT))
  end
  for _, line in ipairs(result.is_passed and tried.lines(result.tried) or {}) do
    say(line)
  end
  local hinted = result.is_passed
    and lists.find(result.attempts, function(attempt) return attempt.hints[1] end)
  for _, hint in ipairs(hinted and hinted.hints or {}) do
    say(hint)
  end
  for i, doubt in ipairs(result.doubts) do
    say("Warning: " .. doubt.text)
    local attempt = result.doubted
    if i == 1 then
      for _, line in ipairs(verdicts.excerpts(attempt.verdict)) do
        say(line)
      end
      for _, line in ipairs(verdicts.pending(attempt.verdict)) do
        say(line)
      end
    end
    local is_next = is_alone and attempt.step and doubt.command == attempt.command
    if not is_next and doubt.command ~= (result.doubts[i + 1] or {}).command then
      local command = doubt.kind == "data race" and races.with_variables(doubt.command)
      lists.append(lines, show.command(command or doubt.command, width - INDENT))
    end
  end
  if result.advice and (result.doubts[1] or not result.is_passed) then
    for _, advice in ipairs(result.advice) do
      say(format.clean(advice.text))
      lists.append(lines, show.command(advice.command, width - INDENT))
    end
  end
  return lines
end

local function sign_of(task, mark, style)
  return terminal.paint(style, mark, (" %s %-2s "):format(terminal.signs(style)[mark], task.name))
end

local function remark_of(result)
  return result.verdict.kind == "interrupted" and " (interrupted)"
    or result.problem and result.cannot_judge and " (could not run)" or REMARKS[result.verdict.mark]
end

-- Returns the first line of a grade: its mark, and the name and title of its challenge.
local function headline(result, style)
  local mark, remark = result.verdict.mark, remark_of(result)
  return sign_of(result.task, mark, style) .. result.task.title
    .. (remark and terminal.paint(style, mark, remark) or "")
end

--- Returns an early result: the mark and the reason of a failure or a warning. The full text is
--- printed later.
---@param result sim.Grade
---@param condition string a prefix for the reason, such as "seed 2: "
---@param style table see cli.terminal
---@param has_program boolean whether to name the program
---@return string
function show.brief(result, condition, style, has_program)
  local where = has_program and " in " .. format.clean(result.bin) or ""
  local mark, why = result.verdict.mark, result.verdict.headline
  if result.problem and why:sub(1, #result.bin + 1) == result.bin .. " " then
    why = "it " .. why:sub(#result.bin + 2):gsub(":$", "")
  end
  local text = ("%s%s%s: %s%s"):format(result.task.title,
    result.is_passed and "" or remark_of(result) or "", where, condition,
    format.cut(format.clean(why), REASON))
  local lines = format.wrap(text, (style.width or math.huge) - #result.task.name - INDENT)
  return sign_of(result.task, mark, style) .. table.concat(lines, "\n" .. (" "):rep(INDENT)) .. "\n"
end

--- Returns the mark and the cause of a grade, for the closing summary.
---@param result sim.Grade
---@param style table
---@param is_one_line boolean whether to cut the cause to one line; a missed limit is never cut
---@return string
function show.row(result, style, is_one_line)
  local mark, room = result.verdict.mark, (style.width or WIDTH) - #result.task.name - INDENT
  local cause = format.clean(result.verdict.headline)
  local ends_with_figures = result.verdict.kind == "over the limits"
  if style.is_terminal and result.verdict.kind == "doubt" and not is_one_line then
    -- the whole warning is just above this row, but the line that says "passed" has scrolled away
    cause, is_one_line = "Passed, with warnings: " .. cause, true
  end
  if is_one_line and not ends_with_figures then
    return sign_of(result.task, mark, style) .. format.cut(cause, room)
  end
  return sign_of(result.task, mark, style)
    .. table.concat(format.wrap(cause, room), "\n" .. (" "):rep(INDENT))
end

--- Returns the line that announces a provisional pass, while further runs may still fail.
---@param entry sim.Entry
---@param text string
---@param style table
---@param has_program boolean
---@return string
function show.provisional(entry, text, style, has_program)
  local line = ("%s%s: %s (provisional)"):format(entry.task.title,
    has_program and " in " .. format.clean(entry.bin) or "", text)
  local lines = format.wrap(line, (style.width or math.huge) - #entry.task.name - INDENT)
  return terminal.paint(style, "dim", (" . %-2s "):format(entry.task.name))
    .. table.concat(lines, "\n" .. (" "):rep(INDENT)) .. "\n"
end

-- Shortens a long problem, such as a compiler's output. It keeps the first lines, which have the
-- first errors, and the last lines, which have our advice.
local function problem_lines(problem)
  local lines = lists.matches(problem, "[^\n]+")
  if #lines <= HEAD + TAIL + 1 then
    return lines
  end
  local kept = table.move(lines, 1, HEAD, 1, {})
  table.insert(kept, (".. and %d more lines"):format(#lines - HEAD - TAIL))
  return table.move(lines, #lines - TAIL + 1, #lines, #kept + 1, kept)
end

--- Returns the text for a grade.
---@param result sim.Grade
---@param style table see cli.terminal
---@param has_program boolean whether to name the program
---@param is_alone boolean? true if this is the only grade. The command that the closing summary
---   suggests is then not repeated here
---@return string
function show.text(result, style, has_program, is_alone)
  local lines = result.problem and problem_lines(result.problem) or details(result, style, is_alone)
  if has_program then
    table.insert(lines, 1, "program: " .. format.clean(result.bin))
  end
  table.insert(lines, 1, headline(result, style))
  return table.concat(lines, "\n" .. (" "):rep(INDENT)) .. "\n\n"
end

--- Converts a grade to a test case for --junit and --markdown.
---@param result sim.Grade
---@return sim.Case
function show.case(result)
  local doubt, shown = result.doubts[1], result.shown
  return { name = result.task.name .. " " .. result.task.title, program = result.bin,
    verdict = result.verdict, caveat = result.opts and result.opts.program.caveat,
    seeds = shown and ("%d of %d"):format(result.passed_count, #result.attempts) or "",
    details = result.problem or table.concat(details(result, {}), "\n"),
    command = doubt and doubt.command or shown and shown.command }
end

--- Returns a grade as --json prints it.
---@param result sim.Grade
---@return table
function show.data(result)
  local runs = lists.map(result.attempts, function(attempt)
    return { seed = attempt.seed, passed = attempt.passes == true,
      ["valid?"] = attempt.verdict.valid, verdict = verdicts.line(attempt.verdict),
      [verdicts.KEY] = attempt.verdict, figures = attempt.figures,
      ["operation-count"] = attempt.operations, ["ok-count"] = attempt.ok,
      ["nodes-agree"] = attempt.agree, notes = attempt.notes, command = attempt.command }
  end)
  return { name = result.task.name, title = result.task.title, program = result.bin,
    passed = result.is_passed, ["seed-count"] = #runs, ["passed-count"] = result.passed_count,
    limits = result.task.limits, doubts = json.array(result.doubts), runs = runs,
    ["cannot-judge"] = result.cannot_judge, engine = result.opts and result.opts.engine.name,
    ["reduced-load"] = result.is_reduced, [verdicts.KEY] = result.verdict,
    tried = result.tried, ["skipped-count"] = result.skipped,
    caveat = result.opts and result.opts.program.caveat,
    problem = result.problem and format.clean(result.problem) }
end

return show
