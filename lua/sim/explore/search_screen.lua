--- Prints the output of a search: each failure when it is found, and at the end what was tried, the
--- verdict and a command to run next.

local accounts = require "sim.show.account"
local challenges = require "sim.options.challenges"
local description = require "sim.options.description"
local format = require "sim.base.format"
local item_lines = require "sim.show.item_lines"
local items_of = require "sim.show.account.items"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local pages = require "sim.show.page"
local result = require "sim.show.result"
local shrunk = require "sim.show.shrunk"
local summary = require "sim.explore.summary"
local terminal = require "cli.terminal"
local totals_of = require "sim.explore.totals"
local workloads = require "sim.workloads"

local screen = {}

--- Prints a sentence while the search runs, unless the output is JSON.
---@param text string
---@param opts table the options of the command
function screen.say(text, opts)
  local page = pages.new(terminal.style(opts))
  page:paragraph(text, { indent = 2 })
  io.stdout:write(opts.json and "" or page:text()):flush()
end

-- Returns the items that the story of a shrunk run may lack: why the failure may not repeat or may
-- be intended.
---@param failed sim.Failure
---@param opts table
---@return sim.AccountItem[]
local function caveats_of(failed, opts)
  local items = shrunk.caveats(failed)
  if failed["may-not-repeat"] and not failed.parting then
    local is_real_time = not opts.merge and not opts.run.engine.is_virtual
    table.insert(items, items_of.new("condition", "", ("This seed ran only once%s, so the failure "
      .. "may not repeat."):format(is_real_time and ", in real time" or "")))
  end
  return items
end

--- Prints a failure as soon as it is found. If the search lists its failures, each also gets its
--- caveats, since the screen ends with the first failure alone.
---@param failed sim.Failure
---@param opts table the options of the command
---@param has_command boolean?
function screen.failure(failed, opts, has_command)
  if opts.json then
    return
  end
  local page, account = pages.new(terminal.style(opts)), failed.account
  for _, notice in ipairs(failed["our-limits"] or {}) do
    page:paragraph("A simulator limit may be the cause. " .. notice, { indent = 2 })
  end
  local origin = failed.style == "challenge" and " of the challenge" or ""
  page:paragraph(("Seed %d%s fails: %s"):format(failed.seed, origin, account.headline),
    { indent = 2 })
  if has_command or not totals_of.can_shrink(failed) then
    page:command(next_step.recorded(nil, failed.command))
  end
  if opts.collect or opts.merge then
    local items = lists.append(lists.append({}, account.items), caveats_of(failed, opts))
    for _, item in ipairs(lists.filter(items, function(item)
      return item.topic == "remedy" or item.topic == "condition"
    end)) do
      item_lines.add(page, item, { indent = 0 })
    end
  end
  io.stdout:write(page:text()):flush()
end

--- Warns on stderr about a mistake in a custom workload or a custom fault.
---@param mistake sim.Mistake
---@param seed integer the first seed that showed the mistake
function screen.mistake(mistake, seed)
  pages.complain(("hearsay: warning: %s, in seed %d: %s: %s"):format(mistake.kind, seed,
    mistake.source, mistake.text))
end

-- Returns an item for each kind of warning, and for each kind of run that could not be judged.
---@param totals sim.Totals
---@param verdict sim.Verdict
---@return sim.AccountItem[]
local function open_questions(totals, verdict)
  local items = {}
  for at, doubt in ipairs(totals.doubts) do
    if at > 1 or verdict.kind ~= "doubt" then -- otherwise the headline shows this warning
      table.insert(items, items_of.new("doubt", "", ("In %s, first in seed %d: %s."):format(
        format.count(doubt.seeds, "seed"), doubt.seed, doubt.text),
        next_step.recorded(nil, doubt.command)))
    end
    lists.append(items, { doubt.remedy and items_of.new("remedy", "", doubt.remedy) })
  end
  for _, unknown in ipairs(totals.tried.unknown) do
    local title = unknown.kind == "too slow" and "To see why seed %d took too long"
      or "To repeat seed %d"
    local is_shown = lists.find(totals.doubts, function(one) return one.seed == unknown.seed end)
    local step = unknown.command and not is_shown
      and next_step.recorded(title:format(unknown.seed), unknown.command) or nil
    table.insert(items, items_of.new("condition", "", unknown["invalid-in-test"]
      and "The next command says INVALID, as Maelstrom would, but that run does not prove a bug in "
        .. "the nodes." or "", step))
  end
  return items
end

-- Says that time ran out, if the user did not expect that. Otherwise returns nil.
---@param totals sim.Totals
---@param opts table
---@return string?
local function lack_of_time(totals, opts)
  if totals["seconds-needed"] then
    return ("Time ran out, and rare bugs need more seeds. For %d seeds, search for about %d s: "
      .. "--for %d"):format(totals_of.THOROUGH, totals["seconds-needed"], totals["seconds-needed"])
  elseif totals["out-of-time"] and (opts.seeds or not opts.duration) then
    return "Time ran out. To search longer, use --for SECONDS."
  end
  return nil
end

-- Returns the account of a search that found no failure, and the command to try next.
---@param totals sim.Totals
---@param verdict sim.Verdict
---@param opts table
---@return sim.Account
---@return sim.NextStep?
local function without_failure(totals, verdict, opts)
  local headline = totals_of.short_headline(totals, verdict)
  local items, unjudged = open_questions(totals, verdict), totals_of.why_unjudged(totals)
  local doubt, step = totals.doubts[1], nil
  if totals.interrupted then
    headline = "interrupted"
  elseif totals["checker-error"] then
    table.insert(items, items_of.new("remedy", "", "Fix the workload, and search again."))
  elseif unjudged then
    headline = "no run could be judged: " .. unjudged
  else
    local hurry = lack_of_time(totals, opts)
    lists.append(items, { hurry and items_of.new("condition", "", hurry) })
    if doubt and verdict.kind == "doubt" then
      step = next_step.recorded(("That happened in %s. To repeat the first"):format(
        format.count(doubt.seeds, "seed")), doubt.command)
    elseif not opts.merge then
      step = next_step.longer_search(opts)
    end
  end
  local account = accounts.new(verdict.mark, verdict.kind, (headline:gsub("^%l", string.upper)))
  return accounts.with(account, items), step
end

---@param totals sim.Totals
---@param opts table
---@param workload string?
---@return sim.Title
local function title_of(totals, opts, workload)
  local failed = totals.failures[1]
  return { workload = workload or "explore",
    program = opts.merge and "merged searches" or description.title(opts.run),
    remark = failed and ("failed at seed %d"):format(failed.seed)
      or format.count(totals.seeds, "seed") }
end

-- Returns a hint if a failure needs several nodes, but those never sent a message. The program may
-- have been written for the first challenge of its workload, which has a single node.
---@param found sim.Shrunk
---@param workload string?
---@return sim.AccountItem?
local function one_node_hint(found, workload)
  local task = found.nodes > 1 and found["server-messages"] == 0
    and lists.find(challenges.tasks, function(task)
      local asked = challenges.describe(task)
      return asked.workload == workload and asked.node_count == 1
    end)
  return task and items_of.new("remedy", "", ("The nodes never sent each other a message. If the "
    .. "program is meant for one node, add --challenge %s."):format(task.name)) or nil
end

-- A generated workload may send what no client would, until the user has edited it. A model shows
-- that the user has.
---@param workload string?
---@return sim.AccountItem?
local function random_requests_hint(workload)
  local rules = workload and workloads.get(workload)
  if not (rules and rules.is_generated) or rules.has_model then
    return nil
  end
  return items_of.new("condition", "Note", ("%s sends random requests. If no client would send "
    .. "such a request, remove it there, or list its fields and their values."):format(workload))
end

--- Prints the end of a search.
---@param totals sim.Totals
---@param verdict sim.Verdict
---@param opts table the options of the command
---@param about {workload: string?, caveat: string?} `caveat` is a note about the program
function screen.totals(totals, verdict, opts, about)
  local style, failed = terminal.style(opts), totals.failures[1]
  local page, title = pages.new(style), title_of(totals, opts, about.workload)
  local items = failed and caveats_of(failed, opts) or {}
  lists.append(items, { about.caveat and items_of.new("condition", "Note", about.caveat) })
  lists.append(items, { verdict.valid ~= true and random_requests_hint(about.workload) or nil })
  if failed and failed.shrunk then
    summary.add(page, totals)
    if not accounts.find(failed.shrunk.account, "remedy") then
      lists.append(items, { accounts.find(failed.account, "remedy")
        or not opts.challenge and one_node_hint(failed.shrunk, about.workload) or nil })
    end
    io.stdout:write(page:text(), "\n", shrunk.render(failed.shrunk, style,
      { shows_all = opts.all_messages, title = title, items = items }))
    return
  end
  local account, step
  if failed then
    page:line() -- ends the list of failures
    account, step = failed.account, next_step.after_failure(failed, totals_of.can_shrink(failed))
  else
    account, step = without_failure(totals, verdict, opts)
  end
  summary.add_header(page, totals, title)
  summary.add(page, totals)
  result.add(page, accounts.with(account, items), { step = step })
  io.stdout:write(page:text())
end

return screen
