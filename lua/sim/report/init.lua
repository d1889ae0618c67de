--- The page of a run.
--
-- Its panels are the scripts in the folder `page`, and page/base.js describes their interface. To
-- add one, put its name into the lists below. Each script's header says what it draws.
--
-- Every panel must work without a mouse, and on a touch screen. So a plot has an `aria-label` with
-- its main figures, a cursor for the arrow keys, and a table where figures matter. A hint for one
-- kind of input has the class `mouse` or `touch`. Colours are the variables of page.css, and none
-- carries a meaning alone.
-- @module sim.report

local clone = require "sim.program.clone"
local data = require "sim.report.data"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local page = require "sim.report.page"
local system = require "sim.base.system"

-- The order of the page. The panels of the first screen move to the front, in the same order.
local PANELS = {
  "run", "verdict", "anomalies", "story_source", "story", "sequence", "operations", "views",
  "measures", "reach", "time", "gauges", "distribution", "load", "mesh", "layout", "values",
  "spread", "overview", "lamport", "details",
}

-- A large cluster has too many messages to show.
local LARGE_PANELS = {
  "run", "verdict", "anomalies", "operations", "overview", "views", "measures", "reach", "load",
  "time", "gauges", "distribution", "details",
}

local HISTORY_PANELS = {
  "run", "verdict", "anomalies", "operations", "gauges", "time", "distribution", "details",
}

---@class sim.PageExtras
---@field notes string[]? stand beside the mark
---@field follow {script: string, version: string, time: string}? see sim.report.live
---@field saves sim.PageSave[]? the last saves under `watch`, the newest first

---@class sim.PageProblem
---@field title string
---@field text string

local NO_BROWSER = "hearsay: no program that shows a page was found; open it in a browser: "

local report = {}

local function render(title, panels, built, extras, messages)
  extras = extras or {}
  built.notes, built.follow = lists.map(extras.notes or {}, escape.terminal), extras.follow
  built.saves = extras.saves
  return page.render(title, lists.append({ extras.follow and "follow" }, panels), built, messages)
end

local function title_of(built)
  return ("%s: %s %s"):format(built.verdict.word, built.run.workload, built.run.script)
end

--- Returns the HTML of a run's page. The run needs `store`, see sim.store, or `logs`. Raises
-- a failure if its journal is malformed. `extras` is a sim.PageExtras, or nil.
function report.render(run, extras)
  local journal = data.is_large(run) and "" or run.journal
  local messages, why = data.messages(journal, run.results["start-us"], run.drops)
  failure.need(messages, ("%s: %s"):format(run.store, why))
  local built = data.build(run, extras ~= nil and extras.saves ~= nil)
  return render(title_of(built), built.isLarge and LARGE_PANELS or PANELS, built, extras, messages)
end

--- Returns the HTML of a page that says why there is no run: a sim.PageProblem.
function report.render_problem(problem, extras)
  return render(problem.title, { "problem", "overview" },
    { problem = { title = problem.title, text = escape.terminal(problem.text) } }, extras)
end

-- The command that opens a file in the browser, with the first of the usual programs that works.
local function opener(path)
  return ([[
for program in xdg-open open sensible-browser; do
  command -v $program && $program %s && exit
done >/dev/null 2>&1
printf '%%s\n' %s >&2]]):format(escape.path(path),
    escape.shell(NO_BROWSER .. escape.terminal(path)))
end

-- The command that starts the opener in the background, outside our process group, so that Ctrl-C
-- does not close a browser that it has started. macOS lacks setsid, but its shell has job control.
local function detached_opener(path)
  return ([[
if command -v setsid >/dev/null; then detach=setsid; else detach=; set -m 2>/dev/null; fi
$detach /bin/sh -c %s </dev/null >/dev/null &]]):format(escape.shell(opener(path)))
end

--- Opens a page without waiting: a browser that was not running may return only when it is closed.
function report.open_in_background(path)
  os.execute(detached_opener(path))
end

--- Writes a page, and opens it in the browser if `is_shown`. Returns its path, or raises a failure.
function report.write(path, html, is_shown)
  local ok, why = system.write(path .. ".new", html)
  if ok then -- so that a full disk leaves no half page
    ok, why = os.rename(path .. ".new", path)
  end
  os.remove(path .. ".new")
  failure.need(ok, why and ("cannot write %s: %s"):format(path, why:match("[^:%s][^:]*$")))
  if is_shown then
    os.execute(detached_opener(path) .. " wait")
  end
  return path
end

--- Writes report.html into the folder of a run, see report.write.
function report.make(run, is_shown, notes)
  notes = notes or { run.world and clone.note() }
  return report.write(run.store .. "/report.html", report.render(run, { notes = notes }), is_shown)
end

--- Writes report.html into the folder of a run of Maelstrom. Returns its path and its data.
function report.make_for_maelstrom(folder, is_shown)
  local built = require("sim.report.maelstrom")(folder)
  local html = page.render(title_of(built), HISTORY_PANELS, built)
  return report.write(folder .. "/report.html", html, is_shown), built
end

return report
