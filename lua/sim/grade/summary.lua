--- The closing summary of `challenge`: a row for each result, and the next command to try.

local clone = require "sim.program.clone"
local closing = require "sim.show.closing"
local description = require "sim.options.description"
local grade = require "sim.grade"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local parser = require "sim.options.parser"
local printer = require "sim.options.printer"
local program = require "cli.program"
local show = require "sim.grade.show"

---@class sim.Graded
---@field graded sim.Grade[]
---@field missing string[]? the challenges for which the user's repository has no program
---@field not_run sim.Entry[]? the entries without a grade; nil unless Ctrl-C ended the command
---@field light sim.Grade[] the warnings that those entries got in their trial runs, at a tenth of
---   the challenge's rate

local WIDTH = 80

-- Returns the next command to suggest. After a failure or a warning, that command explains it.
-- After a clean pass, it looks for more bugs, for example with `explore`.
---@param result sim.Grade
---@return sim.NextStep?
local function step_of(result)
  local attempt = result.is_passed and result.doubted or result.shown
  if result.is_passed and not result.doubted then
    local bare = description.only(assert(result.opts), { "bin", "native", "wasm", "real-time" })
    return next_step.race_detector(bare,
      { command = "challenge " .. result.task.name .. " --seeds 1", any_seed = true })
      or { heading = "Other seeds or faults may still break it. To search for a failure",
        command = printer.command(bare,
          { command = "explore --challenge " .. result.task.name, any_seed = true }) }
  elseif not attempt then
    return nil
  end
  local opts = description.vary(assert(parser.parse_run(attempt.arguments)),
    { engine = result.opts.engine })
  return next_step.of(attempt.step, opts, { challenge = result.task.name })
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
  local lines = lists.append(clone.lines(style.width), { graded[2] and count(graded) })
  if all.missing and all.missing[1] then
    table.insert(lines, ("Found no program for %s."):format(table.concat(all.missing, ", ")))
  end
  if urgent and urgent.verdict.kind == "over the limits" and urgent.shown.verdict.valid == true then
    table.insert(lines, "For ways to cut messages and latency:  " .. program.sim
      .. " help variants")
  end
  lists.append(lines, next_step.lines(urgent and step_of(urgent), style.width or WIDTH))
  if all.not_run then
    table.insert(lines, interruption(all.not_run))
  end
  local is_in_view = #graded == 1 and #known == 1 and closing.room(
    { show.text(graded[1], style, all.missing ~= nil, true), table.unpack(lines) },
    style.width) >= 0
  local rows = lists.map(is_in_view and {} or known, function(result)
    return show.row(result, style, known[2] ~= nil)
  end)
  return table.concat(lists.map(lists.append(rows, lines), function(line) return line .. "\n" end))
end
