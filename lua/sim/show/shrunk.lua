--- Prints the result of shrinking a failure: the size of the smallest run, its story, its cause,
--- and the command that repeats it.

local accounts = require "sim.show.account"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local header = require "sim.show.header"
local items_of = require "sim.show.account.items"
local layout = require "sim.show.story.layout"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local reach = require "sim.diagnosis.reach"
local repetition = require "sim.run.repetition"
local result = require "sim.show.result"
local verdicts = require "sim.show.verdict"

local shrunk = {
  --- The option --all-messages, which the commands that print a story share.
  option = { name = "all-messages", is_neutral = true,
    help = "When explaining a failure, also show the messages and claims of library protocols such "
      .. "as Raft" },
}

local NARROWEST = 40

local function cause_of(found)
  local challenge = found["in-challenge"]
  if found.swallowed then
    return ("Check the client first: it reported an operation as ok after an error (%s).")
      :format(found.swallowed)
  elseif found.faults == 0 then
    return "This failure needs no faults."
  elseif challenge and not challenge["has-faults"] then
    return ("The load of challenge %s gives such a failure even without faults.")
      :format(challenge.name)
  elseif not found.causes[1] then
    return "No single kind of fault was shown to be the cause."
  end
  local seeds, failing = found["cause-seeds"], found["failing-seeds"] or 1
  if failing == 1 then
    return ("Only 1 of %d seeds fails, and none fails without the %s fault."):format(seeds,
      format.join(found.causes, " or "))
  elseif found.causes[2] then
    return ("The %s faults cause this failure together: %d of %d seeds fail with them, and none "
      .. "if one is left out."):format(format.join(found.causes, " and "), failing, seeds)
  end
  return ("The %s fault causes this failure: %d of %d seeds fail with it, and none without.")
    :format(found.causes[1], failing, seeds)
end

local function reach_of(found)
  local challenge = found["in-challenge"]
  if found.maelstrom and not reach.needs_main_branch(found.causes) then
    return " This can also happen under Maelstrom."
  elseif challenge then
    return challenge["has-faults"]
      and (" The run of challenge %s fails in the same way."):format(challenge.name) or ""
  elseif found.maelstrom then
    return " This can also happen under Maelstrom's main branch."
  end
  return (" Maelstrom cannot produce this exact run: it has no %s."):format(
    format.join(found.needs, " or "))
end

-- Says in a sentence or two what a deployment has to do with a failure.
---@param role sim.DeploymentRole
---@return string
local function describe_role(role)
  local change = ("%s over %s"):format(role.new, role.old)
  if role.cause == "script" then
    return format.clean(("%s fails like this by itself, so deploying %s is not the cause.")
      :format(role.culprit, change))
  end
  local cause = ("This happens when %s is deployed over %s."):format(role.new, role.old)
  if role.cause == "change" then
    cause = ("Deploying %s causes this, since the run passes with either alone."):format(change)
  elseif role.cause == "restart" then
    cause = ("Restarting the nodes of %s causes this, with or without deploying %s.")
      :format(role.culprit, change)
  end
  local rollback = "The run has a rollback, which it may not need."
  if role["needs-rollback"] ~= nil then
    rollback = role["needs-rollback"] and "It needs the rollback." or "It needs no rollback."
  end
  return format.clean(cause .. " " .. rollback)
end

-- Says which faults cause a failure, and whether Maelstrom can produce it.
---@param found sim.Shrunk
---@return string
local function reason_of(found)
  if found.deployment then
    local has_others = found.deployment.cause == "script" or found["failing-seeds"] == 1
      or lists.find(found.causes, function(name) return not faults.traits(name).is_step end)
    return describe_role(found.deployment) .. (has_others and " " .. cause_of(found) or "")
  elseif found.account.policy == "hearsay" then -- Maelstrom does not have these rules
    return cause_of(found)
  elseif found.faults == 0 and found.maelstrom and not found.swallowed then
    return "This needs no faults, and can also happen under Maelstrom."
  end
  return cause_of(found) .. reach_of(found)
end

--- Returns the items that say why a failure may not repeat, or may not be the program's fault.
---@param found sim.Shrunk|sim.Failure
---@return sim.AccountItem[]
function shrunk.caveats(found)
  local items = {}
  if not found[verdicts.KEY] then -- a record has the simulator's limits among its rows
    for _, notice in ipairs(found["our-limits"] or {}) do
      table.insert(items, items_of.new("simulator limit", "Simulator limit", notice))
    end
  end
  if found.parting then
    table.insert(items, { topic = "condition", rows = {}, lines = repetition.lines(found.parting) })
  end
  return items
end

-- Says why the run may not be the smallest that fails. Returns nil if it is.
---@param found sim.Shrunk
---@return string?
local function why_unfinished(found)
  if found["out-of-time"] then
    return "The time for shrinking ran out, so a smaller run may fail too."
  elseif found.unfinished then
    return "Shrinking was interrupted, so a smaller run may fail too."
  elseif found["go-on"] then
    return "Shrinking stopped at its limit of work, so a smaller run may fail too."
  elseif found.minimal == false then
    return "Parts of this run are still random, and some of them may be unnecessary."
  end
  return nil
end

-- Adds a header like that of `test`, with the size of the smallest run.
---@param page sim.ScreenPage
---@param found sim.Shrunk
---@param title sim.Title?
local function add_header(page, found, title)
  if title then
    header.add_title(page, title)
  end
  if found["from-seed"] then
    page:paragraph(("Seed %d fails in the same way, and shrinks further."):format(
      found["from-seed"]))
  end
  page:paragraph(("Smallest failing run: %s, %s, %s"):format(format.count(found.nodes, "node"),
    found.faults == 0 and "no faults" or format.count(found.faults, "fault"),
    found.operations == 0 and "no load" or format.count(found.operations, "operation")),
    { color = "dim" })
  page:rule()
end

--- Returns the text for a shrunk finding.
---@param found sim.Shrunk
---@param style table see cli.terminal
---@param how {shows_all: boolean?, title: sim.Title?, items: sim.AccountItem[]?}? `shows_all` is
---   true to show the library's events too. `items` are added to the evidence
---@return string
function shrunk.render(found, style, how)
  how = how or {}
  local page = pages.new(style)
  local events = lists.filter(found.story, function(event)
    return how.shows_all or not event["is-folded"]
  end)
  local shows_lines = lists.find(events, function(event) return event.lines end) ~= nil
  local width = math.max(style.width or layout.COLUMNS, NARROWEST)
  add_header(page, found, how.title)
  lists.append(page.lines, layout.story(events, width, style))
  if #events < #found.story then
    page:paragraph(("Hidden: %s inside the library. --all-messages shows them."):format(
      format.count(#found.story - #events, "event")), { lead = "  ", indent = 4, color = "dim" })
  end
  local step, others = next_step.after_shrinking(found, shows_lines)
  local items = lists.append(shrunk.caveats(found), how.items or {})
  table.insert(items, items_of.new("reason", "", reason_of(found)))
  for _, off in ipairs(found.account["checks-off"] or {}) do
    table.insert(items, items_of.new("condition", "Checks off", off.name .. ": " .. off.why))
  end
  local unfinished = why_unfinished(found)
  if unfinished then
    table.insert(items, items_of.new("condition", "", unfinished))
  end
  for _, other in ipairs(others) do
    table.insert(items, { topic = "condition", rows = {}, step = other })
  end
  result.add(page, accounts.with(accounts.after_story(found.account), items), { step = step })
  return page:text()
end

return shrunk
