--- Shows the groups of a mixed cluster (--mix) on the screen; see sim.run.groups.

local format = require "sim.base.format"
local gauges = require "sim.base.gauges"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local spread = require "sim.show.spread"

local shown = {}

local NAMED = 8 -- the maximum number of nodes of a group that are named

local COLUMNS = {
  { "nodes", "nodes", function(ids) return format.whole(#ids) end },
  { "ops ok", "ok-fraction", format.percent }, { "reached", "reached-fraction", format.percent },
  { "mean ms", "mean-ms", format.number }, { "sent", "messages-sent", format.number },
  { "bytes", "bytes-sent", spread.bytes }, { "received", "messages-received", format.number },
  { "answer ms", "answer-ms", format.number },
}

--- Returns a sentence for each program that --mix adds, such as "n1, n4 run slow.lua".
---@param groups {number: integer, name: string, nodes: string[]}[]?
---@return string[]
function shown.sentences(groups)
  return lists.map(groups or {}, function(group)
    return group.number ~= 0 and format.clean(("%s %s %s"):format(
      format.list(group.nodes, NAMED, tostring), group.nodes[2] and "run" or "runs", group.name))
      or nil
  end)
end

--- Adds the figures of each group to a page of the screen.
---@param page table the page (sim.show.page)
---@param groups table[]?
function shown.add(page, groups)
  if not groups then
    return
  end
  local columns = lists.filter(COLUMNS, function(column)
    return lists.filter(groups, function(group) return group[column[2]] end)[1]
  end)
  local rows = { { "Groups, per node" } }
  lists.append(rows[1], lists.map(columns, function(column) return column[1] end))
  for i, group in ipairs(groups) do
    rows[i + 1] = lists.append({ format.clean(group.name) }, lists.map(columns, function(column)
      return group[column[2]] and column[3](group[column[2]]) or ""
    end))
  end
  page:cells(rows)
  for i, sentence in ipairs(shown.sentences(groups)) do
    page:row(i == 1 and "Mixed in" or "", sentence)
  end
  for _, group in ipairs(groups) do
    for i, name in ipairs(gauges.without(sorted.keys(group.measures or {}))) do
      local measure = group.measures[name]
      local mean = measure.min == 1 and measure.max == 1 and ""
        or ", mean " .. format.number(measure.mean)
      page:row(i == 1 and format.cut(format.clean(group.name), 18) or "",
        ("%s: count %s%s"):format(name, format.whole(measure.count), mean))
    end
  end
  page:line()
end

return shown
