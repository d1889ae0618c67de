--- Writes the page of `watch --open`. Each run replaces the same HTML file, and updates a small
--- script beside it. The open page polls that script, so it needs no server. See page/follow.js.

local data = require "sim.report.data"
local digest = require "hearsay.digest"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local last_run = require "sim.store.last_run"
local machine = require "hearsay.machine"
local overview = require "sim.report.overview"
local report = require "sim.report"
local system = require "sim.base.system"

---@class sim.LivePage
---@field path string
---@field private folder string
---@field private script string the name of the file that the page polls
---@field private version string? identifies the page on disk; nil until the first page is written
---@field private saves sim.PageSave[] the results of the latest runs, newest first; `watch` makes a
---   run each time the user saves a file
local Live = {}
Live.__index = Live

local live = {}

local SAVES = 10 -- the number of saves that the page lists

--- Chooses the names of the page's files, and removes the pages of `watch` that are at least two
--- days old. Raises a failure if there is no writable folder.
---@param command string the command line; different commands in one folder get different pages
---@return sim.LivePage
function live.new(command)
  local folder = last_run.folder() or failure.need(system.run("mktemp -d"))
  local name = ("watch-%06x"):format(digest.bytes(command) & 0xffffff)
  system.run(("find %s/watch-??????.html %s/watch-??????.js -mtime +1 -exec rm -f {} +")
    :format(escape.path(folder), escape.path(folder)))
  return setmetatable({ folder = folder, path = ("%s/%s.html"):format(folder, name),
    script = name .. ".js", saves = {} }, Live)
end

--- Tells the open page what `watch` is doing.
---@param state "running"|"waiting"|"ended"
function Live:announce(state)
  if self.version then
    failure.catch(report.write, self.folder .. "/" .. self.script,
      ("hearsay.follow(%s);\n"):format(json.encode({ version = self.version, state = state })))
  end
end

---@private
---@param shown sim.Run|sim.PageProblem
function Live:add_save(shown)
  local save = { mark = "INVALID", outcome = "does not run", figures = json.array() }
  if shown.opts then
    ---@cast shown sim.Run
    save = overview.save(shown, data.challenge_of(shown))
  end
  save.number = self.saves[1] and self.saves[1].number + 1 or 1
  table.insert(self.saves, 1, save)
  self.saves[SAVES + 1] = nil
end

--- Replaces the page, and opens it in the browser on the first call. Raises a failure if the page
--- cannot be written.
---@param shown sim.Run|sim.PageProblem a run, or the problem that prevented the run
---@param notes string[]
function Live:show(shown, notes)
  local is_first, version = not self.version, ("%.6f"):format(machine.now())
  self:add_save(shown)
  local extras = { notes = notes, saves = self.saves,
    follow = { script = self.script, version = version, time = os.date("%H:%M:%S") } }
  local render = shown.opts and report.render or report.render_problem
  last_run.folder() -- creates the folder again, in case the user has removed the store
  report.write(self.path, render(shown, extras))
  self.version = version
  self:announce("waiting")
  if is_first then
    report.open_in_background(self.path)
  end
end

function Live:__close()
  self:announce("ended")
end

return live
