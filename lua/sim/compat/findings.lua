--- Replaces the former module sim.show.findings, which returned the verdict as sentences.

local lists = require "sim.base.lists"
local verdicts = require "sim.show.verdict"

local findings = {}

local COLORS = { warning = "yellow", remark = "yellow" }

---@param run sim.Run
---@param store string?
---@param is_wanted fun(row: sim.Row): boolean
---@return table[]
local function rows_of(run, store, is_wanted)
  return lists.map(lists.filter(verdicts.of(run).rows, is_wanted), function(row)
    return { label = row.label, text = verdicts.text(row, store), case = row.case,
      color = row.color or COLORS[row.severity], is_figure = row.severity == "figure" }
  end)
end

---@param run sim.Run
---@return string
function findings.verdict(run)
  return verdicts.line(verdicts.of(run))
end

---@param run sim.Run
---@return string[]
function findings.sentences(run)
  return verdicts.notes(verdicts.of(run))
end

---@param run sim.Run
---@param store string?
---@return table[]
function findings.of_nodes(run, store)
  return rows_of(run, store, function(row) return row.about == "nodes" end)
end

---@param run sim.Run
---@param store string?
---@return table[]
function findings.all(run, store)
  return rows_of(run, store, function(row) return row.about ~= "simulator" end)
end

return findings
