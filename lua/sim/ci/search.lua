--- Turns the results of `explore` into test cases for CI: one for each failure, or one for the
--- whole search if nothing failed.

local checklist = require "sim.show.checklist"
local layout = require "sim.show.story.layout"
local lists = require "sim.base.lists"
local pages = require "sim.show.page"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

local search = {}

---@param shrunk table see sim.shrink
---@return string
local function story(shrunk)
  local events = lists.filter(shrunk.story, function(event) return not event["is-folded"] end)
  return table.concat(layout.story(events, math.maxinteger, {}), "\n")
end

---@param totals table what `explore --json` prints
---@param program string?
---@param verdict sim.Verdict the verdict of the whole search
---@param caveat string? a note about the program
---@return sim.Suite
function search.suite(totals, program, verdict, caveat)
  local seeds = ("%d of %d"):format(totals["valid-count"], totals.seeds)
  local cases = lists.map(totals.failures, function(failed)
    return { name = ("explore, seed %d"):format(failed.seed), program = program, seeds = seeds,
      verdict = verdicts.new("INVALID", "failure", failed.verdict),
      details = failed.shrunk and story(failed.shrunk),
      command = (failed.shrunk or failed).command }
  end)
  if not cases[1] then
    local lines = lists.append({ seeds .. " seeds passed" }, tried.lines(totals.tried))
    lists.append(lines, { totals.doubts[1] and totals.doubts[1].command })
    cases[1] = { name = "explore", program = program, seeds = seeds, verdict = verdict,
      details = table.concat(lines, "\n") }
  end
  cases[1].caveat = caveat
  local page = pages.new({}, { margin = 0 })
  page:paragraph(caveat and "Note: " .. caveat or "")
  if totals.checklist[1] then
    checklist.add(page, totals.checklist)
  end
  if page.lines[1] then
    cases[1].details = table.concat(lists.append(page.lines, { cases[1].details }), "\n")
  end
  return { name = "hearsay explore", cases = cases }
end

return search
