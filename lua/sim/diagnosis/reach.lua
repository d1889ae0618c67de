--- Says whether Maelstrom could produce a run.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"

local reach = {}

--- Returns the kinds of faults that a run had, in the order of their first occurrence.
---@param run sim.Run
---@return string[]
function reach.kinds(run)
  local names = {}
  for _, window in ipairs(run.faults) do
    if not lists.contains(names, window.fault) then
      names[#names + 1] = window.fault
    end
  end
  return names
end

---@param run sim.Run
---@param name string
---@return boolean
local function overlaps_itself(run, name)
  local windows = lists.filter(run.faults, function(window) return window.fault == name end)
  for i = 2, #windows do
    if windows[i].from_us < windows[i - 1].to_us then
      return true
    end
  end
  return false
end

--- Whether any of these faults is one that only Maelstrom's main branch has, and no release.
---@param names string[]
---@return boolean
function reach.needs_main_branch(names)
  return lists.find(names, function(name) return faults.get(name).maelstrom == "main branch" end)
    ~= nil
end

--- Lists the faults and conditions of a run that Maelstrom cannot produce.
---@param run sim.Run
---@return string[]
function reach.beyond_maelstrom(run)
  local beyond = lists.filter(reach.kinds(run), function(name)
    return not faults.get(name).maelstrom
  end)
  for _, name in ipairs(reach.kinds(run)) do
    local how = faults.get(name).maelstrom
    if how and how ~= "by chance" and overlaps_itself(run, name) then
      beyond[#beyond + 1] = name .. "s that overlap"
    end
  end
  if run.opts.engine and run.opts.engine.server then
    beyond[#beyond + 1] = "servers with sockets"
  end
  if run.opts.mix then
    beyond[#beyond + 1] = "nodes that differ (--mix)"
  end
  if (run.opts.loss or 0) > 0 then
    beyond[#beyond + 1] = "messages that are lost at random (--loss)"
  end
  if not run.opts.head_of_line then
    beyond[#beyond + 1] = "messages that overtake others (--no-head-of-line)"
  elseif run.layout.has_uneven_links then
    beyond[#beyond + 1] = "links that differ (--network, or latencies in --topology)"
  end
  -- A kill turns the disk on by itself, and Maelstrom's nodes get one with --data.
  if run.opts.disk and not beyond[1] and not lists.contains(reach.kinds(run), "kill") then
    table.insert(beyond, "disk by default")
  end
  return beyond
end

return reach
