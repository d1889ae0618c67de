--- Adds the end of a story: the rule that was broken, and the evidence that explains it.

local accounts = require "sim.show.account"
local facts = require "sim.diagnosis.facts"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local loss_timeline = require "sim.diagnosis.loss_timeline"
local proofs = require "sim.show.story.proofs"
local replicas = require "sim.diagnosis.replicas"
local roles = require "sim.server.roles"
local verdicts = require "sim.show.verdict"

local conclusion = {}

local MAX_EXPLANATIONS = 4

-- Returns a problem's text with the node's name and role in front. If the text begins with the
-- node's id, the name replaces that id. Later ids stay as they are, since the text may quote the
-- node's log.
---@param problem sim.Problem
---@param list sim.RoleNodes[]?
---@return string
local function describe_problem(problem, list)
  local name, start = roles.name(list, problem.node), problem.node .. " "
  if problem.text:sub(1, #start) == start then
    return name .. problem.text:sub(#start)
  end
  return name .. (problem.rule == "stuck" and " " or ": ") .. problem.text
end

-- Returns the text of a row. The story has already shown how a value was lost, so the row of a lost
-- value only says what became of the value.
---@param run sim.Run
---@param row sim.Row
---@return string
local function text_of(run, row)
  if not loss_timeline.is_lost_value(row.case) then
    return row.text
  end
  local known = row.case.known
  local is_late = finding.with(run.decision.findings, "delay") ~= nil
  return ("%s, although %s %s it at %s."):format(loss_timeline.of(run, row.case, is_late).outcome,
    known.node, known.f == "read" and "showed" or "acknowledged", format.seconds(known.time))
end

-- Returns the verdict's rows that explain the failure, apart from the checker's individual cases,
-- the row that the story already shows, and the items that follow the story.
---@param run sim.Run
---@param listed sim.Row?
---@return sim.Row[]
local function explanations(run, listed)
  return lists.map(accounts.rows(accounts.in_story(accounts.of(run))), function(row)
    local is_of_nodes = row.about == "nodes" and row.severity ~= "remark"
      and not lists.contains({ "no success", "journal", "node warnings" }, row.kind)
    local is_of_history = row.about == "history" and row.severity == "error"
      and (type(row.case) ~= "table" or row.case.stale)
    return row ~= listed and row.label ~= "" and (is_of_nodes or is_of_history) and row or nil
  end)
end

---@param run sim.Run
---@param rows sim.Row[]
---@param end_us integer
---@param add sim.Add
---@param raised_us integer? the time of the script error that the rows are about
function conclusion.add_events(run, rows, end_us, add, raised_us)
  local broken, problem = run.broken, proofs.problem(run)
  end_us = raised_us or end_us
  if problem and problem.code == "broken fact" and broken.first then
    for _, statement in ipairs(lists.append({ broken.earlier }, { broken.first })) do
      add(statement.time_us - run.start_us, "broken",
        roles.name(run.opts.roles, statement.node) .. " " .. facts.describe(statement,
          statement == broken.first and broken.earlier or broken.earlier and broken.first),
        statement.node)
    end
    if broken.first.kind == "replica" then
      add(broken.first.time_us - run.start_us, "broken",
        replicas.cause(broken.first, broken.earlier))
    end
  elseif problem then
    add(problem.time // 1000, "broken", describe_problem(problem, run.opts.roles), problem.node)
  else
    local cause = run.decision.cause
    if cause and cause.time and cause.time // 1000 > run.duration_us then -- found by a later check
      end_us = cause.time // 1000
    end
    add(end_us, "broken", roles.in_text(rows[1] and rows[1].label .. ": " .. text_of(run, rows[1])
      or verdicts.line(verdicts.of(run)), run.opts.roles))
    for i = 2, #rows do -- add the rows that continue the first row
      if rows[i].label ~= "" or i > 2 and (not rows[i].case or rows[i].case ~= rows[1].case) then
        break
      end
      add(end_us, "broken", roles.in_text(text_of(run, rows[i]), run.opts.roles))
    end
    for _, row in ipairs({ table.unpack(explanations(run, rows[1]), 1, MAX_EXPLANATIONS) }) do
      add(end_us, "broken", roles.in_text(row.label .. ": " .. row.text, run.opts.roles))
    end
  end
  for _, line in ipairs(verdicts.excerpts(verdicts.of(run))) do
    add(problem and problem.time // 1000 or end_us, "broken", line)
  end
end

return conclusion
