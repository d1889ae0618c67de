--- Prints the result of shrinking a failure: the size of the smallest run, its story, its cause,
--- and the command that repeats it.

local closing = require "sim.show.closing"
local format = require "sim.base.format"
local layout = require "sim.show.story.layout"
local lists = require "sim.base.lists"
local look_inside = require "sim.show.look_inside"
local repetition = require "sim.run.repetition"
local terminal = require "cli.terminal"
local verdicts = require "sim.show.verdict"

local shrunk = {
  --- The option --all-messages, which the commands that print a story share.
  option = { name = "all-messages", is_neutral = true,
    help = "When explaining a failure, also show the messages and claims of library protocols such "
      .. "as Raft" },
}

local COLUMNS = 100 -- the width of the output when it is not a terminal

local function cause_of(found)
  local challenge = found["in-challenge"]
  if found.swallowed then
    return ("Check the client first: it reported an operation as ok after an error (%s).")
      :format(format.clean(found.swallowed))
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
  local record, challenge = found[verdicts.KEY], found["in-challenge"]
  if type(record) == "table" and record.policy == "hearsay" then
    return ""
  elseif found.maelstrom then
    return " This can also happen under Maelstrom."
  elseif challenge then
    return challenge["has-faults"]
      and (" The run of challenge %s fails in the same way."):format(challenge.name) or ""
  end
  return (" Maelstrom cannot produce this exact run: it has no %s."):format(
    format.join(found.needs, " or "))
end

--- Returns the lines that end the output for a failure: the timers and tasks that were still
--- waiting, the verdict with its cause, and the command in `step`.
---@param found sim.Shrunk|sim.Failure
---@param style table see cli.terminal
---@param step string[] the lines of the command
---@return string[]
function shrunk.closing(found, style, step)
  local function wrapped(text)
    return table.concat(format.wrap(format.clean(text), (style.width or math.huge) - 2), "\n  ")
  end
  local record = type(found[verdicts.KEY]) == "table" and found[verdicts.KEY] or {}
  -- the mark can be DEFECT, if an interrupt came before --strict was added to the command
  local mark = record.mark or "INVALID"
  local sign = terminal.paint(style, mark, terminal.signs(style)[mark])
  return lists.append(lists.map(verdicts.pending(record), wrapped), closing.lines({
    mark = { sign .. " " .. wrapped(found.verdict) }, step = step, width = style.width }))
end

--- Returns the text for a shrunk finding.
---@param found sim.Shrunk
---@param style table see cli.terminal
---@param shows_all boolean? true to show the library's events too, which are hidden by default
---@return string
function shrunk.render(found, style, shows_all)
  local width = math.max(style.width or COLUMNS, 40)
  local lines = { ("Smallest failing run found: %s, %s, %s."):format(
    format.count(found.nodes, "node"),
    format.count(found.faults, "fault"), format.count(found.operations, "operation")), "" }
  if found["from-seed"] then
    table.insert(lines, 1, ("Seed %d fails in the same way, and shrinks further."):format(
      found["from-seed"]))
  end
  if found.unfinished then
    local why = found["out-of-time"] and "The time for shrinking is up" or "Interrupted"
    table.insert(lines, 1, why .. "; a smaller run may fail, too.")
  end
  for i, notice in ipairs(found["our-limits"] or {}) do
    table.insert(lines, i, "A simulator limit may be the cause. " .. format.clean(notice))
  end
  local events = lists.filter(found.story, function(event)
    return shows_all or not event["is-folded"]
  end)
  local has_steps = lists.find(events, function(event) return event.lines end)
  lists.append(lines,
    layout.story(events, has_steps and not style.width and layout.COLUMNS or width, style))
  lines[#lines + 1] = ""
  if #events < #found.story then
    table.insert(lines, ("Hidden: %s inside the library. --all-messages shows them."):format(
      format.count(#found.story - #events, "event")))
  end
  lists.append(lines, format.wrap(cause_of(found) .. reach_of(found), width))
  if found["go-on"] then
    lists.append(lines, { "Shrinking stopped before it was finished. To resume it:",
      "  " .. format.clean(found["go-on"]) })
  elseif found.minimal == false then
    table.insert(lines, "Parts of this run are still random, and some of them may be unnecessary.")
  end
  lists.append(lines, found.parting and repetition.lines(found.parting) or {})
  if found["look-inside"] and not (found.parting or has_steps) then
    lists.append(lines, { look_inside.HEADING .. ":", "  " .. format.clean(found["look-inside"]) })
  end
  -- in a terminal the cause may wrap, so a heading separates it from the command
  local step = { style.width and "Run it again after a fix:" }
  table.insert(step, "  " .. format.clean(found.command))
  lists.append(lines, shrunk.closing(found, style, step))
  return table.concat(lines, "\n") .. "\n"
end

return shrunk
