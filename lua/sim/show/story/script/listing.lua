--- All steps of the scripts of a run, for `replay --steps`.

local ending = require "sim.show.story.script.ending"
local format = require "sim.base.format"
local journal = require "sim.diagnosis.journal"
local layout = require "sim.show.story.layout"
local lists = require "sim.base.lists"
local proofs = require "sim.show.story.proofs"
local rows_of = require "sim.show.story.script.rows"
local script_errors = require "sim.diagnosis.script_errors"
local sources = require "sim.show.story.script.source"
local steps = require "sim.diagnosis.steps"
local words_of = require "sim.show.story.script.words"

---@class sim.ListedStep
---@field time_us integer
---@field lines string[] the step's heading, and then its source lines

local VALUE_COLUMNS = 2000

---@param run sim.Run a run from sim.run.recording
---@param until_us number
---@param width integer? the column at which lines wrap
---@return sim.ListedStep[]
---@return string[] gaps # sentences that say what was not recorded
return function(run, until_us, width)
  local record = steps.read(run, journal.read(run))
  -- The list ends with the history, unless a script error or a problem that ended the run came
  -- later, such as during the checks of --recovery.
  local problem, raised = proofs.problem(run), script_errors.moment(run)
  until_us = math.min(until_us, math.max(run.duration_us, problem and problem.time // 1000 or 0,
    raised and raised.time_us or 0))
  local source = sources.new(run, record)
  local words = words_of.new(run, record, source, VALUE_COLUMNS)
  return lists.map(record.list, function(step)
    if step.time_us > until_us or not (step.is_scripts or step.message or step.events[2]) then
      return nil
    end
    local lines = { format.clean(words:heading(step)) }
    for _, row in ipairs(rows_of(step, source)) do
      local line = words:line(row, row.actions, step, true)
      line.brief = nil -- the source stays, also if that takes two rows
      lists.append(lines, layout.line(line, line.file, width or math.maxinteger, {}))
    end
    return { time_us = step.time_us, lines = lines }
  end), ending.gaps(record, until_us)
end
