--- Shows the checklist of a search: a table with the result of trying each fault on each role. It
--- also names the combinations that have neither passed nor failed.

local cells_of = require "sim.verdict.cells"
local format = require "sim.base.format"
local lists = require "sim.base.lists"

local checklist = {}

local NAMED = 4 -- the maximum number of cells that a sentence names

---@type table<sim.CellMark, sim.Mark>
local PAINTS = { passed = "VALID", doubt = "DOUBT", failed = "INVALID", unknown = "UNKNOWN" }

-- The marks of cells that have neither passed nor failed. `sentence` has places for the number of
-- seeds and for the names of the cells.
---@type {mark: sim.CellMark, meaning: string, sentence: string, legend: string?}[]
local OPEN = {
  { mark = "untried", meaning = "not tried", sentence = "$seeds could not try $cells",
    legend = "not tried, or not in all variants" },
  { mark = "unknown", meaning = "not judged",
    sentence = "the nodes could not be judged after $cells",
    legend = "no verdict, too few operations, or it also fails without the fault" },
  { mark = "idle", meaning = "no effect", sentence = "$cells had no effect" },
}

-- JSON keeps the names of the columns. A screen has the name that a fault has everywhere else.
local SCREEN_NAMES = { ["cut off"] = "partition", clock = "wrong clock" }

---@param mark sim.CellMark
---@param page sim.ScreenPage
---@return string
local function sign_of(mark, page)
  local signs = page.signs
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
  return lists.distinct(lists.map(cells, function(cell) return cell[field] end))
end

-- Returns the sign of a cell, centred in its column.
---@param cell sim.Cell?
---@param width integer
---@param page sim.ScreenPage
---@return string
local function cell_text(cell, width, page)
  if not cell then
    return (" "):rep(width)
  end
  local sign, paint = sign_of(cell.mark, page), PAINTS[cell.mark]
  local room = width - format.columns(sign)
  return (" "):rep(room // 2) .. (paint and page:paint(paint, sign) or sign)
    .. (" "):rep(room - room // 2)
end

--- Returns whether the table says more than a list of faults does. It does if it has several roles,
--- or if a search without a failure has a cell with a warning or without a verdict.
---@param cells sim.Cell[]
---@param has_failed boolean
---@return boolean
function checklist.is_informative(cells, has_failed)
  local needs_attention = cells_of.with(cells, "doubt")[1] or cells_of.with(cells, "unknown")[1]
  return values_of(cells, "role")[2] ~= nil or not has_failed and needs_attention ~= nil
end

-- Returns the roles that have a cell in any of the given columns.
---@param cells sim.Cell[]
---@param columns {name: string}[]
---@return string[]
local function roles_in(cells, columns)
  return lists.filter(values_of(cells, "role"), function(role)
    return lists.find(cells, function(cell)
      return cell.role == role
        and lists.find(columns, function(column) return column.name == cell.column end)
    end)
  end)
end

-- Returns the lines of a table with the given columns, and a row for each role that has any.
---@param page sim.ScreenPage
---@param cells sim.Cell[]
---@param columns {name: string, heading: string}[]
---@param margin integer the width of the roles' names
---@return string[]
local function table_lines(page, cells, columns, margin)
  local lines = { (" "):rep(margin + 3)
    .. table.concat(lists.map(columns, function(column) return column.heading end), "  ") }
  for _, role in ipairs(roles_in(cells, columns)) do
    local texts = { " " .. format.pad(format.clean(role), margin) }
    for i, column in ipairs(columns) do
      texts[i + 1] = cell_text(lists.find(cells, function(cell)
        return cell.role == role and cell.column == column.name
      end), format.columns(column.heading), page)
    end
    table.insert(lines, (table.concat(texts, "  "):gsub(" +$", "")))
  end
  return lines
end

--- Adds the "Faults tried" table, with a row for each role and a column for each fault. A
--- combination that does not apply is blank. Columns that do not fit continue in a table below, and
--- so do columns for other rows, such as those of declared services.
---@param page sim.ScreenPage
---@param cells sim.Cell[] at least one cell
function checklist.add(page, cells)
  local names, margin = lists.map(values_of(cells, "role"), format.clean), 0
  for _, name in ipairs(names) do
    margin = math.max(margin, format.columns(name))
  end
  local parts, used = { {} }, margin + 1
  for _, name in ipairs(values_of(cells, "column")) do
    local heading = format.clean(SCREEN_NAMES[name] or name)
    local column, earlier = { name = name, heading = heading }, roles_in(cells, parts[#parts])
    local shares_a_role = lists.find(roles_in(cells, { column }), function(role)
      return lists.contains(earlier, role)
    end)
    if earlier[1] and (not shares_a_role or used + 2 + format.columns(heading) > page.room) then
      parts[#parts + 1], used = {}, margin + 1
    end
    table.insert(parts[#parts], column)
    used = used + 2 + format.columns(heading)
  end
  page:line("Faults tried:")
  for _, columns in ipairs(parts) do
    page:add(table_lines(page, cells, columns, margin))
  end
  local legend = lists.map(OPEN, function(open)
    return cells_of.with(cells, open.mark)[1]
      and sign_of(open.mark, page) .. " " .. (open.legend or open.meaning)
  end)
  if cells_of.with(cells, "partial")[1] then
    table.insert(legend, sign_of("partial", page) .. " only some of its runs had an effect")
  end
  for _, text in ipairs(legend) do
    page:paragraph(text, { lead = " ", indent = 3 })
  end
end

-- Returns a name for a combination of fault and role, such as "long pause of db".
---@param cell sim.Cell
---@param has_roles boolean
---@param is_plain boolean true for the words of a screen
---@return string
local function name_of(cell, has_roles, is_plain)
  local open = lists.find(cell.runs, function(run) return run.mark == cell.mark end)
  local file, variation = open and open.file, open and open.variation
  local is_half = not (file or variation) and cell.runs[2] and cell.runs[1].mark == "passed"
  local fault = is_plain and SCREEN_NAMES[cell.column] or cell.column
  local name = (is_half and "long " or "") .. fault .. (file and " of " .. file or "")
    .. (has_roles and " of " .. cell.role or "")
  if not variation or cell.mark == "untried" and cell.runs[1].mark == "untried" then
    return format.clean(name)
  elseif cell.mark == "untried" then
    return format.clean(is_plain and "every kind of " .. name or name .. " (some variants)")
  end
  return format.clean(("%s (%s)"):format(name, variation))
end

--- Names the combinations of fault and role that are still untested, as in "not tried: power of
--- db". Returns nil if there is nothing to report.
---@param cells sim.Cell[]
---@param seeds string? such as "10 seeds"; if given, the result is a sentence for a screen
---@return string?
function checklist.open(cells, seeds)
  local has_roles, needed = values_of(cells, "role")[2] ~= nil, 0
  local parts = lists.map(OPEN, function(open)
    local found = cells_of.with(cells_of.open(cells), open.mark)
    local function name(cell) return name_of(cell, has_roles, seeds ~= nil) end
    if found[1] and seeds then
      local names = lists.append(lists.map(found, name, NAMED), { found[NAMED + 1] and "more" })
      return (open.sentence:gsub("%$(%l+)", { seeds = seeds, cells = format.join(names, " and ") }))
    end
    return found[1] and ("%s: %s"):format(open.meaning, format.list(found, NAMED, name))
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
