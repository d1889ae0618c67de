--- Prints the output of a search: each failure when it is found, and at the end the totals, the
--- verdict and a command to run next.

local challenges = require "sim.options.challenges"
local checklist_table = require "sim.show.checklist"
local closing = require "sim.show.closing"
local escape = require "sim.base.escape"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local next_step = require "sim.show.next_step"
local printer = require "sim.options.printer"
local repetition = require "sim.run.repetition"
local shrunk = require "sim.show.shrunk"
local terminal = require "cli.terminal"
local totals_of = require "sim.explore.totals"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

local screen = {}

local COLUMNS, NARROW = 100, 78
-- The suggested longer search takes LONGER times the user's --for, and at least LONG seconds.
local LONGER, LONG = 4, 600

---@param failed sim.Failure
---@param opts table the options of the command
---@param has_command boolean?
function screen.failure(failed, opts, has_command)
  if not opts.json then
    for _, notice in ipairs(failed["our-limits"] or {}) do
      io.stdout:write("A simulator limit may be the cause. ", format.clean(notice), "\n")
    end
    local line = ("seed %d%s: %s"):format(failed.seed,
      failed.style == "challenge" and " of the challenge" or "", format.clean(failed.verdict))
    local is_long = (failed[verdicts.KEY] or {}).kind == "late"
    io.stdout:write(is_long and table.concat(format.wrap(line, NARROW), "\n  ") or line, "\n",
      (has_command or not totals_of.can_shrink(failed))
        and ("  %s\n"):format(format.clean(failed.command)) or "")
    for _, remedy in ipairs(verdicts.remedies(failed[verdicts.KEY] or {})) do
      io.stdout:write(format.clean(remedy), "\n")
    end
    if failed.parting then
      io.stdout:write(table.concat(repetition.lines(failed.parting), "\n"), "\n")
    elseif failed["may-not-repeat"] then
      local is_real_time = not opts.merge and not opts.run.engine.is_virtual
      io.stdout:write("This seed ran only once", is_real_time and ", in real time" or "",
        ", so the failure may not repeat.\n")
    end
    io.stdout:flush()
  end
end

--- Warns on stderr about a mistake in a custom workload or a custom fault.
---@param mistake sim.Mistake
---@param seed integer the first seed that showed the mistake
function screen.mistake(mistake, seed)
  local text = ("hearsay: warning: %s, in seed %d: %s: %s"):format(mistake.kind, seed,
    mistake.source, mistake.text)
  io.stdout:flush()
  io.stderr:write(table.concat(format.wrap(format.clean(text), NARROW), "\n  "), "\n")
end

---@param text string
---@param look table see cli.terminal
---@return string
local function wrapped(text, look)
  return table.concat(format.wrap(text, math.min(COLUMNS, look.width or COLUMNS) - 2), "\n  ")
end

---@param text string
---@param look table
local function print_wrapped(text, look)
  io.stdout:write(wrapped(text, look), "\n")
end

---@param totals sim.Totals
---@param look table
local function print_checklist(totals, look)
  local lines = checklist_table.lines(totals.checklist, look)
  if lines[1] then
    io.stdout:write(table.concat(lines, "\n"), "\n\n")
  end
end

---@param totals sim.Totals
---@param verdict sim.Verdict
---@param look table
local function print_tried(totals, verdict, look)
  -- If the verdict is a doubt, its headline already shows the first doubt.
  for at = verdict.kind == "doubt" and 2 or 1, #totals.doubts do
    local of = totals.doubts[at]
    print_wrapped(("In %s, first in seed %d: %s."):format(format.count(of.seeds, "seed"), of.seed,
      format.clean(of.text)), look)
    io.stdout:write("  ", format.clean(of.command), "\n")
    if of.remedy then
      print_wrapped(format.clean(of.remedy), look)
    end
  end
  if (totals["longest-outage"] or 0) > 0 then
    print_wrapped(("The longest period of continuous faults lasted %d s."):format(
      totals["longest-outage"]), look)
  end
  if totals["challenge-seeds"] then
    print_wrapped(("The challenge's own test also ran for %s, with your options added."):format(
      format.count(totals["challenge-seeds"], "seed")), look)
  end
  for _, line in ipairs(totals["checker-error"] and {} or tried.lines(totals.tried)) do
    print_wrapped(line, look)
  end
  for _, of in ipairs(totals.tried.unknown) do
    if of["invalid-in-test"] then
      print_wrapped("The next command says INVALID, as Maelstrom would, but that run does not "
        .. "prove a bug in the nodes.", look)
    end
    if of.command then
      io.stdout:write(("To repeat seed %d:\n  %s\n"):format(of.seed, format.clean(of.command)))
    end
  end
end

---@param totals sim.Totals the totals of a search that has judged runs, and found no failure
---@param opts table
local function print_rest(totals, opts)
  if totals["seconds-needed"] then
    io.stdout:write(("Time ran out. Rare bugs need more seeds: for %d, use about --for %d.\n")
      :format(totals_of.THOROUGH, totals["seconds-needed"]))
  elseif totals["out-of-time"] and (opts.seeds or not opts.duration) then
    io.stdout:write("Time ran out. To search longer, use --for SECONDS.\n")
  end
  for i, name in ipairs(totals_of.unreached(totals)) do
    io.stdout:write(i == 1 and "No run reached these situations:\n" or "", "  ",
      format.clean(name), "\n")
  end
end

-- Suggests the user's own command again, with more time.
---@param opts table
---@return sim.NextStep
local function longer_search(opts)
  local seconds = math.max(LONG, LONGER * (opts.duration or 0))
  local words = { "explore", "--for", ("%.0f"):format(seconds) }
  for _, name in ipairs({ "also", "without" }) do
    if opts.given[name] then
      lists.append(words, { "--" .. name, opts.given[name] })
    end
  end
  local asked = setmetatable({ given = opts.asked }, { __index = opts.run })
  return { heading = "To search longer", command = printer.command(asked, {
    command = escape.command(words), any_seed = true, challenge = opts.challenge,
    presets = opts.challenge and challenges.search_presets(opts.challenge, opts.asked) }) }
end

---@param totals sim.Totals the totals of a search that found no failure
---@param verdict sim.Verdict
---@param opts table
---@return string[] lines
local function closing_of_search(totals, verdict, opts)
  local look, unjudged = terminal.style(opts), totals_of.why_unjudged(totals)
  local cause, doubt = verdict.headline:gsub("^%l", string.upper) .. ".", totals.doubts[1]
  local step, evidence = {}, {}
  if totals.interrupted then
    cause = "Interrupted."
  elseif totals["checker-error"] then
    step = { "Fix the checker, and search again." }
  elseif unjudged then
    cause = "No run could be judged: " .. unjudged
  elseif doubt and verdict.kind == "doubt" then
    evidence = { { doubt.remedy and wrapped(format.clean(doubt.remedy), look) } }
    step = { ("That happened in %s. To repeat the first:"):format(
      format.count(doubt.seeds, "seed")), "  " .. format.clean(doubt.command) }
  elseif not opts.merge then
    step = next_step.lines(longer_search(opts), look.width or COLUMNS)
  end
  local mark = wrapped(terminal.signs(look)[verdict.mark] .. " " .. format.clean(cause), look)
  return closing.lines({ mark = { terminal.paint(look, verdict.mark, mark) }, evidence = evidence,
    step = step, width = look.width })
end

---@param failed sim.Failure a failure that was not shrunk
---@return string[] lines
local function step_after(failed)
  local heading, command = "To find the smallest run that still fails:", " shrink"
  if failed.style == "challenge" then
    heading, command = "The challenge's own test fails. To see the report:", " test --open"
  elseif not totals_of.can_shrink(failed) then
    heading, command = "This run may not repeat exactly, so it cannot be shrunk. Rerun it:", " test"
  end
  return { heading, "  " .. format.clean((failed.command:gsub(" test", command, 1))) }
end

---@param totals sim.Totals
---@param verdict sim.Verdict
---@param opts table the options of the command
---@param caveat string? a note about the program, to print with the totals
function screen.totals(totals, verdict, opts, caveat)
  local failed, look = totals.failures[1], terminal.style(opts)
  if totals["cannot-judge"] then
    io.stdout:write("Cannot judge, because of a simulator limit: ",
      format.clean(totals["cannot-judge"]), "\n")
  end
  io.stdout:write(("%s: %d valid, %d invalid, %d unknown; %d operations, %d messages; "
    .. "fingerprint %s\n"):format(format.count(totals.seeds, "seed"), totals["valid-count"],
    totals["invalid-count"], totals["unknown-count"], totals.operations, totals.messages,
    totals.fingerprint))
  if totals["slow-seeds"] then
    io.stdout:write("Stopped for taking too long: ",
      totals["slow-seeds"][2] and "seeds " or "seed ", format.list(totals["slow-seeds"], 8), ".\n")
  end
  if totals.seeds > 0 and not (failed and failed.style == "survey") then
    print_checklist(totals, look)
  end
  if verdict.mark ~= "INVALID" and totals.seeds > 0 then
    print_tried(totals, verdict, look)
  end
  if caveat then
    io.stdout:write("Note: ", format.clean(caveat), "\n")
  end
  if failed and failed.shrunk then
    io.stdout:write("\n", shrunk.render(failed.shrunk, look, opts.all_messages))
  elseif failed then
    io.stdout:write(table.concat(shrunk.closing(failed, look, step_after(failed)), "\n"), "\n")
  else
    if not (totals.interrupted or totals["checker-error"] or totals_of.why_unjudged(totals)) then
      print_rest(totals, opts)
    end
    io.stdout:write(table.concat(closing_of_search(totals, verdict, opts), "\n"), "\n")
  end
end

return screen
