--- Shows where scripts have spent their Lua instructions.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

---@alias sim.Profile table<string, integer> the instruction count of each stack; \0 separates
---   frames

local profile = {}

local VIEWS = { { title = "handler or task", part = "^[^\0]*" },
  { title = "line", part = "[^\0]*$" } }

---@param stacks sim.Profile
---@param view {title: string, part: string}
---@param max_rows integer?
---@return string
local function table_of(stacks, view, max_rows)
  local counts, total = {}, 0
  for stack, count in pairs(stacks) do
    local name = stack:match(view.part)
    counts[name], total = (counts[name] or 0) + count, total + count
  end
  local names = sorted.keys(counts, function(a, b)
    return counts[a] > counts[b] or counts[a] == counts[b] and a < b
  end)
  return (" Instructions    share  %s\n"):format(view.title)
    .. table.concat(lists.map(names, function(name)
      return ("%13s  %5.1f %%  %s\n"):format(format.whole(counts[name]),
        100 * counts[name] / total, format.clean(name))
    end, max_rows))
end

--- Returns two tables of instruction counts, one by handler and one by line, each with the
--- costliest entry first.
---@param stacks sim.Profile
---@param max_rows integer? the maximum number of rows in each table
---@return string
function profile.tables(stacks, max_rows)
  if not next(stacks) then
    return " The nodes ran too few instructions for a profile; raise --rate or --time-limit.\n"
  end
  return table.concat(lists.map(VIEWS, function(view)
    return table_of(stacks, view, max_rows)
  end), "\n")
end

--- Returns the profile in the folded format that flame graph tools read: a line for each stack,
--- with semicolons between its frames.
---@param stacks sim.Profile
---@return string
function profile.folded(stacks)
  return table.concat(lists.map(sorted.keys(stacks), function(stack)
    return ("%s %d\n"):format(format.clean((stack:gsub(";", ","):gsub("\0", ";"))), stacks[stack])
  end))
end

return profile
