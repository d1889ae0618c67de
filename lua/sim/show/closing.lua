--- Lays out the end of a command's output: the verdict with its cause, the evidence, and the
--- suggested next command. These lines and the prompt should fit a terminal of 24 rows. Evidence
--- that does not fit is printed above the verdict, so that the verdict stays visible.

local clone = require "sim.program.clone"
local format = require "sim.base.format"
local lists = require "sim.base.lists"

---@class sim.Closing
---@field mark string[] the lines with the verdict and its cause
---@field evidence string[][]? blocks of lines, the most important first
---@field step string[] the lines of the suggested next command
---@field width integer? the number of columns of the terminal
---@field spare integer? the number of rows to keep free for lines that the caller adds

local closing = {}

local ROWS, COLUMNS = 23, 80

--- Returns the number of terminal rows that the lines take.
---@param lines string[] the lines, which may have colour codes and be wider than the terminal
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

--- Returns how many rows of one screen are left after the lines; negative if the lines do not fit.
---@param lines string[] the lines, which may have colour codes and be wider than the terminal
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
  if not fits({}) then -- the command is too long, as when it lists a large load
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
