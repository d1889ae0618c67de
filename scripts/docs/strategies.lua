--- The table of the styles of `explore`.

local lists = require "sim.base.lists"
local strategies = require "sim.explore.strategies"

---@type sim.Cost[]
local COSTS = { "cheap", "moderate", "costly" }

---@param style sim.Strategy
---@return string
local function weights(style)
  local borrows = style.borrows
  if borrows then
    return ("%s seeds of swarm"):format(borrows.count or ("1 in " .. borrows.step))
  elseif not next(style.weight) then
    return "first"
  end
  local each = table.concat(lists.map(COSTS, function(cost) return style.weight[cost] or 0 end),
    ", ")
  return (style.opening and "first, then " or style.is_late and "after seed 100: " or "") .. each
end

---@return string
return function()
  local lines = { "| strategy | what happens | needs | weights |", "| --- | --- | --- | --- |" }
  for _, style in ipairs(strategies) do
    table.insert(lines, ("| %s | %s | %s | %s |"):format(style.name, style.help, style.needs or "",
      weights(style)))
  end
  -- Styles link to the pages of lua/docs by their names alone.
  return (table.concat(lines, "\n"):gsub("%]%((%l)", "](../../docs/%1"))
end
