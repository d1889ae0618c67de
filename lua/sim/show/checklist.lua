--- Shows the checklist of a search: a table with the result of trying each fault on each role. It
--- also names the combinations that have neither passed nor failed.

local cells_of = require "sim.verdict.cells"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local terminal = require "cli.terminal"

local checklist = {}

local NAMED = 4 -- the maximum number of cells that a sentence names

---@type table<sim.CellMark, sim.Mark>
local PAINTS = { passed = "VALID", doubt = "DOUBT", failed = "INVALID", unknown = "UNKNOWN" }

---@type {mark: sim.CellMark, meaning: string, legend: string?}[]
local OPEN = {
  { mark = "untried", meaning = "not tried", legend = "not tried, or not in all variants" },
  { mark = "unknown", meaning = "too few operations to judge",
    legend = "too few operations to judge, or it also fails without the fault" },
  { mark = "idle", meaning = "no effect" },
}

---@param mark sim.CellMark
---@param look table see cli.terminal
---@return string
local function sign_of(mark, look)
  local signs = terminal.signs(look)
  if mark == "partial" then
    return "(" .. signs.VALID .. ")"
  end
  local sign = PAINTS[mark] and signs[PAINTS[mark]] or mark == "idle" and "0" or signs.calm
  return sign --[[@as string]]
end

-- Returns the distinct values of a field, in the order of their first occurrence.
---@param cells sim.Cell[]
---@param field "role"|"column"
---@return string[]
local function values_of(cells, field)
  local values = {}
  for _, cell in ipairs(cells) do
    if not lists.contains(values, cell[field]) then
      table.insert(values, cell[field])
    end
  end
  return values
end

-- Returns the sign of a cell, centred in its column.
---@param cell sim.Cell?
---@param width integer
---@param look table
---@return string
local function cell_text(cell, width, look)
  if not cell then
    return (" "):rep(width)
  end
  local sign, paint = sign_of(cell.mark, look), PAINTS[cell.mark]
  local room = width - format.columns(sign)
  return (" "):rep(room // 2) .. (paint and terminal.paint(look, paint, sign) or sign)
    .. (" "):rep(room - room // 2)
end

--- Returns the lines of the "Faults tried" table, with a row for each role and a column for each
--- fault. A combination that does not apply is blank. The list is empty if `cells` is empty.
---@param cells sim.Cell[]
---@param look table see cli.terminal
---@return string[]
function checklist.lines(cells, look)
  if not cells[1] then
    return {}
  end
  local roles, columns, margin = values_of(cells, "role"), values_of(cells, "column"), 0
  local names, headings = lists.map(roles, format.clean), lists.map(columns, format.clean)
  for _, name in ipairs(names) do
    margin = math.max(margin, format.columns(name))
  end
  local lines = { "Faults tried:", (" "):rep(margin + 3) .. table.concat(headings, "  ") }
  for row, role in ipairs(roles) do
    local texts = { " " .. names[row] .. (" "):rep(margin - format.columns(names[row])) }
    for i, column in ipairs(columns) do
      texts[i + 1] = cell_text(lists.find(cells, function(cell)
        return cell.role == role and cell.column == column
      end), format.columns(headings[i]), look)
    end
    table.insert(lines, (table.concat(texts, "  "):gsub(" +$", "")))
  end
  local legend = lists.map(OPEN, function(open)
    return cells_of.with(cells, open.mark)[1]
      and sign_of(open.mark, look) .. " " .. (open.legend or open.meaning)
  end)
  if cells_of.with(cells, "partial")[1] then
    table.insert(legend, sign_of("partial", look) .. " only some of its runs had an effect")
  end
  return lists.append(lines, { legend[1] and (" "):rep(margin + 3) .. table.concat(legend, "   ") })
end

-- Returns a name for a combination of fault and role, such as "long pause of db".
---@param cell sim.Cell
---@param has_roles boolean
---@return string
local function name_of(cell, has_roles)
  local open = lists.find(cell.runs, function(run) return run.mark == cell.mark end)
  local file, variation = open and open.file, open and open.variation
  local is_half = not (file or variation) and cell.runs[2] and cell.runs[1].mark == "passed"
  if variation and cell.mark == "untried" then
    variation = cell.runs[1].mark ~= "untried" and "some variants" or nil
  end
  return format.clean((is_half and "long " or "") .. cell.column .. (file and " of " .. file or "")
    .. (has_roles and " of " .. cell.role or "") .. (variation and " (" .. variation .. ")" or ""))
end

--- Names the combinations of fault and role that are still untested, as in "not tried: power of
--- db". Returns nil if there is nothing to report.
---@param cells sim.Cell[]
---@return string?
function checklist.open(cells)
  local has_roles, needed = values_of(cells, "role")[2] ~= nil, 0
  local parts = lists.map(OPEN, function(open)
    local found = cells_of.with(cells_of.open(cells), open.mark)
    return found[1] and ("%s: %s"):format(open.meaning,
      format.list(found, NAMED, function(cell) return name_of(cell, has_roles) end))
  end)
  for _, cell in ipairs(cells) do
    for _, run in ipairs(cell.runs) do
      needed = math.max(needed, run["needs-time-limit"] or 0)
    end
  end
  if needed > 0 then
    table.insert(parts, ("long faults need --time-limit %d"):format(needed))
  end
  return parts[1] and table.concat(parts, "; ")
end

return checklist
