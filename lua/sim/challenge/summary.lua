--- The closing summary of `challenge`: a row for each result, and the next command to try.

local clone = require "sim.program.clone"
local description = require "sim.options.description"
local grade = require "sim.challenge"
local item_lines = require "sim.show.item_lines"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local parser = require "sim.options.parser"
local show = require "sim.challenge.show"

---@class sim.Graded
---@field graded sim.Grade[]
---@field missing string[]? the challenges for which the user's repository has no program
---@field no_nodes string[]? a sentence for each guessed file that turned out to be no node
---@field not_run sim.Entry[]? the entries without a grade; nil unless Ctrl-C ended the command
---@field light sim.Grade[] the warnings that those entries got in their trial runs, at a tenth of
---   the challenge's rate

-- Returns the next command to suggest. After a failure or a warning, that command explains it.
-- After a clean pass, it looks for more bugs, for example with `explore`.
---@param result sim.Grade
---@return sim.NextStep?
local function step_of(result)
  local attempt = result.is_passed and result.doubted or result.shown
  if result.is_passed and not result.doubted then
    return next_step.after_pass(assert(result.opts), result.task.name)
  elseif not attempt then
    return nil
  end
  local opts = description.vary(assert(parser.parse_run(attempt.arguments)),
    { engine = result.opts.engine })
  return next_step.of(attempt.account.next_kind, opts, { challenge = result.task.name })
end

---@param graded sim.Grade[]
---@return string
local function count(graded)
  local passed = lists.filter(graded, function(result) return result.verdict.valid == true end)
  local doubted = #lists.filter(passed, function(result) return result.doubts[1] end)
  local unjudged = #lists.filter(graded, function(result)
    return result.verdict.valid == "unknown"
  end)
  return ("%d of %d passed%s%s."):format(#passed, #graded,
    doubted > 0 and (", %d with warnings"):format(doubted) or "",
    unjudged > 0 and ("; %d could not be judged"):format(unjudged) or "")
end

---@param not_run sim.Entry[]
---@return string
local function interruption(not_run)
  local left = {}
  for _, entry in ipairs(not_run) do
    if left[#left] ~= entry.task.name then
      table.insert(left, entry.task.name)
    end
  end
  return "Interrupted" .. (left[1] and " before a verdict for " .. table.concat(left, ", ") or "")
    .. "."
end

---@param all sim.Graded
---@param style table see cli.terminal
---@return string
return function(all, style)
  local graded, known = all.graded, lists.append(lists.append({}, all.graded), all.light)
  local urgent = grade.most_urgent(known)
  local page, note = pages.new(style, { margin = 0 }), clone.note()
  page:paragraph(note and "Note: " .. note or "")
  page:paragraph(graded[2] and count(graded) or "")
  for _, sentence in ipairs(all.no_nodes or {}) do
    page:paragraph(sentence .. ".")
  end
  if all.missing and all.missing[1] then
    page:paragraph(("Found no program for %s."):format(table.concat(all.missing, ", ")))
  end
  local step = urgent and step_of(urgent)
  if step then
    item_lines.step(page, step)
  end
  page:paragraph(all.not_run and interruption(all.not_run) or "")
  local is_in_view = #graded == 1 and #known == 1 and pages.ROWS >= page:rows(lists.matches(
    show.text(graded[1], style, all.missing ~= nil, true) .. page:text(), "([^\n]*)\n"))
  return table.concat(lists.map(is_in_view and {} or known, function(result)
    return show.row(result, style, known[2] ~= nil)
  end)) .. page:text()
end
