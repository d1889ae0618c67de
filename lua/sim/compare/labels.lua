--- Names the choices, the conditions and the rows of compare for people. A name shows only what
--- differs, since the header has the rest.

local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"

---@class (exact) sim.compare.ChoiceLabels
---@field shared string the words that all choices have, such as the script
---@field headings string[] the headings of the columns that tell the choices apart
---@field cells table<sim.compare.Row, string[]> each row's cells in those columns
---@field names table<sim.compare.Row, string> the name of each row's choice, for a sentence
---@field has_own_graphs boolean true if the scripts chose different graphs, which `names` leave out

local labels = {}

-- How a title words each condition, and its absence.
local CONDITIONS = {
  { option = "--node-count", form = "%s nodes", special = { [1] = "1 node" } },
  { option = "--rate", form = "%s operations/s", absent = { [0] = "load" } },
  { option = "--latency", form = "%s ms latency", absent = { [0] = "latency" } },
  { option = "--loss", form = "%s%% loss", absent = { [0] = "loss" } },
  { option = "--mix", form = "--mix %s", absent = { none = "--mix" } },
}

-- Splits a command into words, and joins each --name to the word after it. So `--rate 10` is one
-- word. A flag without a value is joined to the next word too. A leading ./node is left out.
---@param command string
---@return string[]
local function words_of(command)
  local words, script = {}, command:match("^%S*node (.+)") or command
  for _, word in ipairs(kinds.command_words(script) or { script }) do
    if (words[#words] or ""):find("^%-%-[%l-]+$") then
      words[#words] = words[#words] .. " " .. format.clean(word)
    else
      table.insert(words, format.clean(word))
    end
  end
  return words
end

---@param word string a path or a parameter
---@return string # a path without its folder, or else the word itself
local function file_name(word)
  return word:match("^[^%s=]*/([^/%s=]+)$") or word
end

-- Returns the words that distinguish each command, without the scripts' folders if the file names
-- are enough.
---@param commands string[]
---@return string[][] own
---@return string[] shared # the words that all commands have
local function differences(commands)
  local all = lists.map(commands, words_of)
  local shared = lists.filter(all[1], function(word)
    return not lists.find(all, function(words) return not lists.contains(words, word) end)
  end)
  local own = lists.map(all, function(words)
    return lists.filter(words, function(word) return not lists.contains(shared, word) end)
  end)
  local paths = lists.distinct(lists.map(own, function(words) return words[1] end))
  if #lists.distinct(lists.map(paths, file_name)) == #paths then
    for _, words in ipairs(own) do
      words[1] = words[1] and file_name(words[1])
    end
  end
  return own, shared
end

---@param items any[]
---@param value_of fun(item: any): any
---@return boolean
local function differ(items, value_of)
  return lists.distinct(lists.map(items, value_of))[2] ~= nil
end

-- Returns a name for each row, from the words of its command that other rows lack.
---@param rows sim.compare.Row[]
---@param command_of fun(row: sim.compare.Row): string
---@return table<sim.compare.Row, string>
local function names_by(rows, command_of)
  local has_graphs, names = differ(rows, function(row) return row.topology end), {}
  local do_commands_differ = differ(rows, command_of)
  for i, words in ipairs((differences(lists.map(rows, command_of)))) do
    if not words[1] and do_commands_differ then
      words[1] = command_of(rows[i]) == rows[i].unmixed and "without --mix" or "default"
    end
    lists.append(words, { has_graphs and "--topology " .. rows[i].topology or nil })
    names[rows[i]] = format.clean(words[1] and table.concat(words, " ") or command_of(rows[i]))
  end
  return names
end

--- Returns a name for each row, with its choice and its condition.
---@param rows sim.compare.Row[]
---@return table<sim.compare.Row, string>
function labels.of_rows(rows)
  return names_by(rows, function(row) return row.script end)
end

-- Removes a parameter from each list of words, and returns its values. Returns nil, and removes
-- nothing, unless every list has the parameter.
---@param own string[][]
---@param name string
---@return string[]?
local function take_parameter(own, name)
  local found = lists.map(own, function(words)
    return lists.find(words, function(word) return word:sub(1, #name + 1) == name .. "=" end)
  end)
  if #found < #own then
    return nil
  end
  for i, words in ipairs(own) do
    own[i] = lists.filter(words, function(word) return word ~= found[i] end)
  end
  return lists.map(found, function(word) return word:sub(#name + 2) end)
end

-- Returns the graph of each row's choice, as its first row has it. A condition such as heavy loss
-- can drive the messages off that graph.
---@param rows sim.compare.Row[]
---@return string[]
local function graphs_of(rows)
  local by_choice = {}
  return lists.map(rows, function(row)
    local id = rows_of.choice_id(row)
    by_choice[id] = by_choice[id] or format.clean(rows_of.topology(row))
    return by_choice[id]
  end)
end

-- Returns a column for each parameter that differs, before them a column for all other words, and
-- after them a column for the graph, if --topology or the scripts make the graphs differ.
---@param rows sim.compare.Row[]
---@param own string[][] the words that distinguish each row's choice
---@return {heading: string, cells: string[]}[]
---@return boolean has_own_graphs # whether only the last column says that the graphs differ
local function choice_columns(rows, own)
  local columns, graphs = {}, graphs_of(rows)
  for _, word in ipairs(own[1]) do
    local name = word:match("^([%w_]+)=")
    local cells = name and take_parameter(own, name)
    lists.append(columns, { cells and { heading = name, cells = cells } or nil })
  end
  local has_topology = lists.find(columns, function(column) return column.heading == "topology" end)
  local has_scripts = lists.find(own, function(words) return words[1] end)
  if has_scripts then
    table.insert(columns, 1, { heading = "", cells = lists.map(own, function(words)
      return words[1] and table.concat(words, " ") or "default"
    end) })
  end
  local are_given = differ(rows, function(row) return row.topology end)
  local are_own = not (are_given or has_topology) and has_scripts ~= nil
    and lists.distinct(graphs)[2] ~= nil
  if are_given or are_own then
    table.insert(columns, { heading = has_topology and "graph" or "topology", cells = graphs })
  end
  return columns, are_own
end

--- Returns the labels of the rows' choices.
---@param rows sim.compare.Row[]
---@return sim.compare.ChoiceLabels
function labels.of_choices(rows)
  local function choice_of(row)
    return row.choice
  end
  local own, shared = differences(lists.map(rows, choice_of))
  local columns, has_own_graphs = choice_columns(rows, own)
  local names, cells = names_by(rows, choice_of), {}
  for i, row in ipairs(rows) do
    cells[row] = lists.map(columns, function(column) return column.cells[i] end)
    cells[row][1] = cells[row][1] or names[row]
    names[row] = names[row]:match("^topology=(%S+)$") or names[row]:match("^%-%-topology (%S+)$")
      or names[row]
  end
  return { shared = table.concat(shared, " "), cells = cells, names = names,
    has_own_graphs = has_own_graphs,
    headings = lists.map(columns, function(column) return column.heading end) }
end

--- Returns the title of a condition, such as "with 25 nodes, without loss". It is empty if no
--- condition is swept.
---@param condition sim.compare.Condition
---@param faults string|false|nil the faults that the user has named, or false for the runs without
---   them
---@return string
function labels.of_condition(condition, faults)
  local present, absent = {}, {}
  for _, known in ipairs(CONDITIONS) do
    local value = condition[known.option]
    if known.absent and known.absent[value] then
      table.insert(absent, known.absent[value])
    elseif value then
      local text = type(value) == "string" and value
        or value % 1 == 0 and format.whole(value) or ("%g"):format(value)
      table.insert(present, known.special and known.special[value] or known.form:format(text))
    end
  end
  if faults ~= nil then
    table.insert(faults and present or absent, faults or "faults")
  end
  return format.clean(table.concat(lists.append(
    { present[1] and "with " .. format.join(present, " and ") },
    { absent[1] and "without " .. format.join(absent, " or ") }), ", "))
end

return labels
