--- Gives the rows of a comparison their nodes, if the user has not chosen any.
---
--- A graph file names its nodes, and the other rows get the same ones, so that all are comparable.
--- If the files differ in size, that size is a condition, as with a list in --node-count. A row
--- whose graph fits any size then runs at each.

local description = require "sim.options.description"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local options = require "sim.options"
local sorted = require "hearsay.sorted"

---@class (exact) sim.compare.Planned
---@field row table see sim.compare.Row
---@field run sim.Description its run, whose program is not located yet

local row_nodes = {}

---@param nodes sim.Changes
---@return integer
local function count_of(nodes)
  return nodes["node-count"] or #nodes.nodes
end

---@param from table?
---@param changes table
---@return table # a copy with the changes
local function with(from, changes)
  local new = {}
  for _, fields in ipairs({ from or {}, changes }) do
    for key, value in pairs(fields) do
      new[key] = value
    end
  end
  return new
end

-- Returns a row with its number of nodes as a further condition.
---@param row table
---@param count integer
---@return table
local function at_size(row, count)
  local size, words = { ["--node-count"] = count }, (" --node-count %d"):format(count)
  return with(row, { script = row.script .. words, unmixed = row.unmixed and row.unmixed .. words,
    condition = with(row.condition, size), setting = with(row.setting, size) })
end

--- Returns the nodes of the first row whose graph names any.
---@param planned sim.compare.Planned[]
---@return sim.Changes?
function row_nodes.first(planned)
  for _, one in ipairs(planned) do
    local nodes = options.own_nodes(one.run)
    if nodes then
      return nodes
    end
  end
  return nil
end

--- Returns the rows with their nodes.
---@param planned sim.compare.Planned[]
---@return sim.compare.Planned[]
function row_nodes.assign(planned)
  local own, by_count = {}, {}
  for i, one in ipairs(planned) do
    interrupts.raise_if_pending()
    own[i] = options.own_nodes(one.run)
    if own[i] then
      by_count[count_of(own[i])] = by_count[count_of(own[i])] or own[i]
    end
  end
  local shared = lists.map(sorted.keys(by_count), function(count) return by_count[count] end)
  local assigned = {}
  for i, one in ipairs(planned) do
    if own[i] == false or not shared[1] then
      table.insert(assigned, one)
    else
      for _, nodes in ipairs(own[i] and { own[i] } or shared) do
        table.insert(assigned, { run = description.vary(one.run, nodes),
          row = shared[2] and at_size(one.row, count_of(nodes)) or one.row })
      end
    end
  end
  return assigned
end

return row_nodes
