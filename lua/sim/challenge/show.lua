-- Renders the results of challenges as text, as JSON, and as test cases for --junit and --markdown.

local accounts = require "sim.show.account"
local challenges = require "sim.options.challenges"
local figures_of = require "sim.show.account.figures"
local format = require "sim.base.format"
local items_of = require "sim.show.account.items"
local json = require "hearsay.json"
local key_figures = require "sim.show.key_figures"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local races = require "sim.program.races"
local reasons = require "sim.show.account.reasons"
local results = require "sim.show.result"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

local INDENT = 5 -- the columns before the details of a grade
local FRAME = 4 -- the rows around the details: the title, a blank row and the next command
local REASON = 400 -- the reason in an early result is cut to this many columns
local HEAD, TAIL = 10, 2 -- how many of its first and last lines a long problem keeps
local REMARKS = { DOUBT = " (passed, with warnings)", UNKNOWN = " (cannot judge)" } -- by mark

local CREDIT = "Best public solution, measured under Maelstrom: %s"
local NAME, CELLS = 22, { 13, 11, 12, 14 } -- the widths of the columns of the limits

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
  elseif faulty and faulty.account.mark ~= "VALID" then
    return nil
  elseif not any(function(attempt)
    local is_correct = attempt.account.valid == true or accounts.misses_limits(attempt.account)
    return not (attempt.agree and is_correct) or attempt.account["checks-off"][1] ~= nil
  end) then
    return "final node states agree"
  end
end

-- Returns phrases such as "10 of 10 seeds passed" and "99.8% of operations ok".
local function summary(result)
  local attempts = result.attempts
  local parts = { ("%d of %s passed"):format(result.passed_count, format.count(#attempts, "seed")) }
  if not result.opts.engine.is_virtual then
    parts[1] = parts[1] .. " in real time"
  elseif result.is_reduced then
    parts[1] = "failed even at a tenth of the challenge's rate"
  end
  if result.shown == result.faulty then
    parts[1] = ("%s without %ss"):format(parts[1], result.task.also.fault)
  end
  if total(attempts, "operations") > 0 then
    local share = total(attempts, "ok") / total(attempts, "operations")
    table.insert(parts, ("%g%% of operations ok"):format(math.floor(share * 1000) / 10))
  end
  parts[#parts + 1] = agreement(attempts, result.faulty)
  return parts
end

-- Adds a table that compares a run's figures with the challenge's limits.
---@param page sim.ScreenPage
---@param result sim.Grade
local function add_limits(page, result)
  local figures, author = figures_of.judged(result.shown.figures, result.task)
  local ours = {}
  for _, figure in ipairs((figures_of.judged(result.ours, result.task))) do
    ours[figure.key] = figure.text
  end
  local columns = {}
  local function add_column(headings, text_of)
    table.insert(columns, { headings = headings, width = CELLS[#columns + 1],
      cell = function(figure) return text_of(figure) .. figure.unit end })
  end
  add_column({ "this run" }, function(figure)
    return (figure.remark and page.signs.INVALID .. " " or "") .. figure.text
  end)
  add_column({ "limit" }, function(figure) return figure.limit end)
  add_column({ "Hearsay's", "solution" }, function(figure) return ours[figure.key] end)
  add_column({ "best public", "solution" }, function(figure) return figure.published end)
  key_figures.add_table(page, lists.filter(figures, function(figure) return figure.limit end), {
    title = #result.attempts > 1 and ("seed %d"):format(result.shown.seed) or "",
    name = function(figure) return figure.name end, name_width = NAME, columns = columns })
  page:paragraph(CREDIT:format(challenges.links[author]))
end

---@param page sim.ScreenPage
---@param result sim.Grade
local function add_figures(page, result)
  local shown = assert(result.shown)
  if not result.ours or result.cannot_judge or shown.figures.is_empty or shown.is_cut_short
    or shown == result.faulty then
    return
  elseif result.task.limits then
    add_limits(page, result)
  elseif result.ours.servers > 0 then
    page:paragraph(("seed %d: %s messages per operation; Hearsay's solution sends %s"):format(
      shown.seed, format.ratio(shown.figures.servers), format.ratio(result.ours.servers)))
  end
end

-- Adds what is known about all seeds together.
---@param page sim.ScreenPage
---@param result sim.Grade
local function add_totals(page, result)
  if result.opts.program.caveat then
    page:paragraph("Note: " .. result.opts.program.caveat)
  end
  if not result.cannot_judge then
    page:phrases(summary(result))
  end
  if result.is_passed and result.skipped then
    page:paragraph(("Time ran out with %s left; --for SECONDS allows more time."):format(
      format.count(result.skipped, "seed")))
  end
end

-- Returns the items of a pass: what was tried, the hints, and the warnings with their commands.
---@param result sim.Grade
---@param is_alone boolean? true if the closing summary suggests the command of the first warning
---@return sim.AccountItem[]
local function items_of_pass(result, is_alone)
  local hinted = lists.find(result.attempts, function(attempt)
    return reasons.hints(attempt.account)[1]
  end)
  local items = hinted and reasons.hints(hinted.account) or {}
  lists.append(items, lists.filter(result.shown.account.items, function(item)
    return item.topic == "simulator limit"
  end))
  for i, doubt in ipairs(result.doubts) do
    local doubted, item = assert(result.doubted), items_of.new("doubt", "Warning", doubt.text)
    local is_next = is_alone and doubted.account.next_kind and doubt.command == doubted.command
    if not is_next and doubt.command ~= (result.doubts[i + 1] or {}).command then
      item.step = next_step.recorded(nil,
        doubt.kind == "data race" and races.with_variables(doubt.command) or doubt.command)
    end
    item.lines = i == 1 and reasons.quoted_lines(doubted.account) or nil
    table.insert(items, item)
  end
  return items
end

-- Returns the items of a grade that has not passed: those of the run that is shown.
---@param result sim.Grade
---@return sim.AccountItem[]
local function items_of_failure(result)
  local shown = assert(result.shown)
  local account = accounts.with_rerun(shown.account, shown.words)
  local items = account.items
  local has_cause = lists.find(items, function(item) return item.role == "cause" end)
  if shown.has_printed and not has_cause then
    table.insert(items,
      { topic = "output", rows = {}, step = next_step.show_output(shown.words) })
  end
  -- The next step is to shrink, which can take minutes for a program.
  if not result.opts.engine.is_script and account.next_kind ~= "report"
    and not accounts.find(account, "remedy") then
    table.insert(items, { topic = "condition", rows = {},
      step = next_step.recorded("Run it again", shown.command) })
  end
  return items
end

-- Returns the account of a grade: the reason and the evidence of the run that is shown.
---@param result sim.Grade
---@param is_alone boolean?
---@return sim.Account
local function account_of(result, is_alone)
  local account = accounts.new(result.verdict.mark, result.verdict.kind, result.verdict.headline)
  local items = result.is_passed and items_of_pass(result, is_alone) or items_of_failure(result)
  account.overlooked = not result.is_passed and result.verdict.kind ~= "over the limits"
    and result.shown.account.overlooked or nil
  if not result.is_passed and result.shown ~= result.faulty then
    local reason = reasons.failure(result.shown.account)
    local seed = #result.attempts > 1 and ("seed %d: "):format(result.shown.seed) or ""
    account.headline = seed .. reason.text
    account.short_headline = reason.short_text and seed .. reason.short_text
  end
  for _, advice in ipairs(account.mark ~= "VALID" and result.advice or {}) do
    table.insert(items,
      items_of.new("condition", "", advice.text, next_step.recorded(nil, advice.command)))
  end
  return accounts.with(account, items)
end

---@param page sim.ScreenPage
---@param result sim.Grade
---@param is_alone boolean?
local function add_details(page, result, is_alone)
  local figures = page:lines_of(function(part) add_figures(part, result) end)
  add_totals(page, result)
  lists.append(page.lines, figures)
  for _, line in ipairs(result.is_passed and tried.lines(result.tried) or {}) do
    page:paragraph(line)
  end
  results.add(page, account_of(result, is_alone), { is_one_of_several = true, reserved = FRAME,
    omits_verdict = result.is_passed, shows_limits = figures[1] ~= nil })
end

-- Returns a line that begins with the mark and the name of a challenge.
---@param style table see cli.terminal
---@param task table
---@param mark sim.Mark? nil for a result that is still provisional
---@param text string
---@param max_rows integer? the number of lines after which the text is cut
---@return string
local function marked(style, task, mark, text, max_rows)
  local page = pages.new(style, { margin = 0 })
  page:paragraph(text, { lead = (" %s %-2s "):format(mark and page.signs[mark] or ".", task.name),
    lead_color = mark or "dim", indent = INDENT, max_rows = max_rows })
  return page:text()
end

local function remark_of(result)
  return result.verdict.kind == "interrupted" and " (interrupted)"
    or result.problem and result.cannot_judge and " (could not run)" or REMARKS[result.verdict.mark]
end

--- Returns an early result: the mark and the reason of a failure or a warning. The full text is
--- printed later.
---@param result sim.Grade
---@param condition string a prefix for the reason, such as "seed 2: "
---@param style table see cli.terminal
---@param has_program boolean whether to name the program
---@return string
function show.brief(result, condition, style, has_program)
  local where = has_program and not result.problem and " in " .. result.bin or ""
  return marked(style, result.task, result.verdict.mark, ("%s%s%s: %s%s"):format(result.task.title,
    result.is_passed and "" or remark_of(result) or "", where, condition,
    format.cut(format.clean(result.verdict.headline), REASON)))
end

--- Returns the mark and the cause of a grade, for the closing summary.
---@param result sim.Grade
---@param style table
---@param is_one_line boolean whether to cut the cause to one line; a missed limit is never cut
---@return string
function show.row(result, style, is_one_line)
  local cause, kind = result.verdict.headline, result.verdict.kind
  if kind == "doubt" and not is_one_line then
    -- the whole warning is just above this row, but the line that says "passed" has scrolled away
    cause, is_one_line = "Passed, with warnings: " .. cause, true
  end
  return marked(style, result.task, result.verdict.mark, cause,
    is_one_line and kind ~= "over the limits" and 1 or nil)
end

--- Returns the line that announces a provisional pass, while further runs may still fail.
---@param entry sim.Entry
---@param text string
---@param style table
---@param has_program boolean
---@return string
function show.provisional(entry, text, style, has_program)
  return marked(style, entry.task, nil, ("%s%s: %s (provisional)"):format(entry.task.title,
    has_program and " in " .. entry.bin or "", text))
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
  local page = pages.new(style, { margin = INDENT })
  if has_program then
    page:paragraph("program:", { last_word = result.bin })
  end
  if result.problem then
    page:add(problem_lines(result.problem))
  else
    add_details(page, result, is_alone)
  end
  return marked(style, result.task, result.verdict.mark,
    result.task.title .. (remark_of(result) or "")) .. page:text() .. "\n"
end

---@param result sim.Grade a grade without a problem
---@return string
local function plain_details(result)
  local page = pages.new({ is_verbose = true }, { margin = 0 })
  add_details(page, result)
  return table.concat(page.lines, "\n")
end

--- Converts a grade to a test case for --junit and --markdown.
---@param result sim.Grade
---@return sim.Case
function show.case(result)
  local doubt, shown = result.doubts[1], result.shown
  return { name = result.task.name .. " " .. result.task.title, program = result.bin,
    verdict = result.verdict, caveat = result.opts and result.opts.program.caveat,
    seeds = shown and ("%d of %d"):format(result.passed_count, #result.attempts) or "",
    details = result.problem or plain_details(result),
    command = doubt and doubt.command or shown and shown.command }
end

--- Returns a grade as --json prints it.
---@param result sim.Grade
---@return table
function show.data(result)
  local runs = lists.map(result.attempts, function(attempt)
    return { seed = attempt.seed, passed = attempt.passes == true,
      ["valid?"] = attempt.account.checker_valid, verdict = verdicts.line(attempt.account),
      [verdicts.KEY] = verdicts.plain(verdicts.of_account(attempt.account)),
      figures = attempt.figures,
      ["operation-count"] = attempt.operations, ["ok-count"] = attempt.ok,
      ["nodes-agree"] = attempt.agree, notes = reasons.notes(attempt.account),
      command = attempt.command }
  end)
  return { name = result.task.name, title = result.task.title, program = result.bin,
    passed = result.is_passed, ["seed-count"] = #runs, ["passed-count"] = result.passed_count,
    limits = result.task.limits, doubts = json.array(result.doubts), runs = runs,
    ["cannot-judge"] = result.cannot_judge, engine = result.opts and result.opts.engine.name,
    ["reduced-load"] = result.is_reduced, [verdicts.KEY] = result.verdict,
    command = not result.is_passed and result.shown and result.shown.command or nil,
    tried = result.tried, ["skipped-count"] = result.skipped,
    caveat = result.opts and result.opts.program.caveat,
    problem = result.problem and format.clean(result.problem) }
end

return show
