--- The end of a command's output: the mark with its cause, the evidence, and one next command. They
--- fit a terminal of 24 rows, with the prompt. Evidence that does not fit comes before the mark.

local clone = require "sim.program.clone"
local format = require "sim.base.format"
local lists = require "sim.base.lists"

---@class sim.Closing
---@field mark string[] lines, with the cause
---@field evidence string[][]? blocks of lines, the most important first
---@field step string[] lines of the next command
---@field width integer? columns of the terminal
---@field spare integer? rows that the caller adds

local closing = {}

local ROWS, COLUMNS = 23, 80

--- The rows of a terminal that some lines take.
---@param lines string[] they may have colours, and wrap
---@param width integer?
---@return integer
function closing.rows(lines, width)
  local rows = 0
  for _, text in ipairs(lines) do
    for line in (text:gsub("\27%[[%d;]*m", "") .. "\n"):gmatch("(.-)\n") do
      rows = rows + math.max(1, math.ceil(format.columns(line) / (width or COLUMNS)))
    end
  end
  return rows
end

--- The rows that are left on the last screen after some lines; negative if they do not fit.
---@param lines string[] they may have colours, and wrap
---@param width integer?
---@return integer
function closing.room(lines, width)
  return ROWS - closing.rows(lines, width)
end

---@param parts sim.Closing
---@return string[] lines
function closing.lines(parts)
  local above, below, step = {}, lists.append({}, parts.mark), parts.step
  for _, line in ipairs(clone.lines(parts.width)) do
    table.insert(below, parts.mark[1]:match("^ *") .. line)
  end
  local function fits(block)
    local all = lists.append(lists.append(lists.append({}, below), block), step)
    return closing.room(all, parts.width) >= (parts.spare or 0)
  end
  if not fits({}) then -- the command lists a large load
    above, step = lists.append({}, step), {}
  end
  for _, block in ipairs(parts.evidence or {}) do
    lists.append(fits(block) and below or above, block)
  end
  if above[1] then
    table.insert(above, "")
  end
  return lists.append(lists.append(above, below), step)
end

return closing
