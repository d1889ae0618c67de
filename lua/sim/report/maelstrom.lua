--- Builds the page data for a run that Maelstrom stored. Our own checkers judge the history, as in
--- the `check` command.

local accounts = require "sim.show.account"
local data = require "sim.report.data"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local lone_history = require "sim.store.lone_history"
local maelstrom_mistake = require "sim.store.maelstrom_mistake"
local maelstrom_run = require "sim.store.maelstrom_run"
local overview = require "sim.report.overview"
local results = require "sim.run.results"
local system = require "sim.base.system"

-- Returns the verdict as the page shows it.
---@param mark sim.Mark
---@param word string
---@param headline string
---@return table
local function page_verdict(mark, word, headline)
  local account = accounts.new(mark, "maelstrom", headline)
  account.is_qualified = word == "VALID" and mark ~= "VALID"
  local title, detail = overview.verdict(account)
  return { mark = mark, word = word, headline = headline, title = title, detail = detail }
end

-- Combines our verdict on the history with Maelstrom's verdict. They can differ, since Maelstrom
-- also fails a run for reasons that are not in the history, such as a crash.
---@param ours {mark: string, word: string, headline: string}
---@param theirs string?
---@return {mark: string, word: string, headline: string}
local function joint_verdict(ours, theirs)
  if ours.word == theirs then
    return ours
  end
  local word = ours.word
  if word == "VALID" or theirs == "INVALID" then
    word = theirs or "UNKNOWN"
  end
  return page_verdict(word, word, ("%s. The history alone is %s: %s"):format(
    theirs and ("Maelstrom's verdict is %s; see results.edn"):format(theirs:lower())
      or "Maelstrom left no verdict; see jepsen.log", ours.word:lower(), ours.headline))
end

-- Puts the problems from the logs in front of the findings from the history.
---@param built table
---@param problems sim.LoggedProblem[]
local function add_problems(built, problems)
  local verdict = built.verdict
  built.verdict = page_verdict(verdict.mark == "VALID" and "DEFECT" or verdict.mark, verdict.word,
    ("%s. %s"):format(problems[1].text, verdict.headline))
  built.anomalies = lists.append(lists.map(problems, function(problem)
    return { label = problem.label, texts = lists.append({ problem.text }, problem.excerpt),
      proofs = json.array() }
  end), built.anomalies)
end

--- Raises a failure if the history is missing, or cannot be judged.
---@param folder string
---@return table # the page data, in the form that sim.report.data builds
return function(folder)
  local path, stored = folder .. "/history.edn", maelstrom_run.read(folder)
  local mistake = maelstrom_mistake.find(folder)
  local problems = lists.append({ mistake }, maelstrom_run.logged_problems(folder))
  local cause = mistake and maelstrom_mistake.message(mistake)
  failure.need(system.exists(path), cause or folder .. ": Maelstrom has stored no history for this "
    .. "run; " .. (problems[1] and problems[1].text or "see its jepsen.log and node-logs"))
  local run, why, status = failure.catch(lone_history.open, path, {})
  run = failure.need(run, cause or why, status)
  run.store, run.counts = folder, stored.counts or run.counts
  run.results, run.details = results.build(run)
  local built = data.of_history(run)
  built.run = { workload = run.workload, script = stored.script or "", isOfMaelstrom = true,
    facts = { "a run of Maelstrom", format.count(#run.history, "operation"), stored.arguments },
    load_us = math.min(run.duration_us, (stored.time_limit or math.huge) * 1e6),
    duration_us = run.duration_us }
  built.verdict = joint_verdict(built.verdict, stored.verdict)
  if problems[1] then
    add_problems(built, problems)
  end
  built.faults = json.array(maelstrom_run.faults(folder, run.duration_us))
  if not stored.counts then
    built.net, built.figures.servers = nil, stored.figures.servers
  end
  return built
end
