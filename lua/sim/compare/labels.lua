--- Makes short names for the rows of compare on a terminal. A name shows only what differs between
--- the rows.

local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"

local labels = {}

-- Splits a row's command into words, and joins each --name to the word after it. So `--rate 10` is
-- one word. A flag without a value is joined to the next word too.
---@param row sim.compare.Row
---@return string[]
local function words_of(row)
  local words = {}
  for _, word in ipairs(kinds.command_words(row.script) or { row.script }) do
    if (words[#words] or ""):find("^%-%-[%l-]+$") then
      words[#words] = words[#words] .. " " .. word
    else
      table.insert(words, word)
    end
  end
  return words
end

-- Returns a prefix that all texts share, such as their folder. The candidate is the match of
-- `pattern` in the first text. Every text must begin with it and be longer than it.
---@param texts string[]
---@param pattern string
---@return string # empty if the texts share no such prefix
local function shared_start(texts, pattern)
  local start = texts[1]:match(pattern) or ""
  local other = lists.find(texts, function(text)
    return text:sub(1, #start) ~= start or text == start
  end)
  return other and "" or start
end

-- Returns what distinguishes each row: its command without the words and the folder that all rows
-- share, such as "window=2". If all commands are equal, the texts are empty.
---@param rows sim.compare.Row[]
---@return string[]
local function differences(rows)
  local commands = lists.map(rows, words_of)
  local shared = lists.filter(commands[1], function(word)
    return not lists.find(commands, function(words) return not lists.contains(words, word) end)
  end)
  local texts = lists.map(commands, function(words)
    return format.clean(table.concat(lists.filter(words, function(word)
      return not lists.contains(shared, word)
    end), " "))
  end)
  local folder, do_differ = shared_start(texts, "^[^%s=]*/"), table.concat(texts) ~= ""
  for i, text in ipairs(texts) do
    if text == "" and do_differ then
      texts[i] = rows[i].unmixed and "without --mix" or "default"
    else
      texts[i] = text:sub(#folder + 1)
    end
  end
  return texts
end

--- Returns a name for each row, for use in sentences.
---@param rows sim.compare.Row[]
---@return table<sim.compare.Row, string>
function labels.names(rows)
  local has_graphs = lists.find(rows, function(row) return row.topology ~= rows[1].topology end)
  local names = {}
  for i, text in ipairs(differences(rows)) do
    if has_graphs then
      text = (text == "" and "" or text .. " ") .. "--topology " .. rows[i].topology
    end
    names[rows[i]] = format.clean(text == "" and rows[i].script or text)
  end
  return names
end

--- Returns the table columns that identify the rows. If the rows differ in a single parameter, such
--- as `window`, that name is the heading and the cells hold its values. The topology gets a column
--- if it differs between rows, unless the first column already shows it.
---@param rows sim.compare.Row[]
---@return sim.compare.Column[]
function labels.columns(rows)
  local texts, cells, list = differences(rows), {}, {}
  local parameter = table.concat(texts):find(" ") and "" or shared_start(texts, "^[%w_]+=")
  local do_graphs_differ, are_graphs_named = false, true
  for i, row in ipairs(rows) do
    local graph = rows_of.topology(row)
    cells[row] = texts[i] == "" and format.clean(row.script) or texts[i]:sub(#parameter + 1)
    do_graphs_differ = do_graphs_differ or graph ~= rows_of.topology(rows[1])
      or row.topology ~= rows[1].topology
    are_graphs_named = are_graphs_named
      and (texts[i] .. " "):lower():find("=" .. graph:lower() .. " ", 1, true) ~= nil
  end
  if texts[1] ~= "" or not do_graphs_differ then
    table.insert(list, { heading = parameter:match("^(.*)=") or "", prefix = parameter,
      text = function(row) return cells[row] end })
  end
  if do_graphs_differ and not are_graphs_named then
    table.insert(list, { heading = "graph",
      text = function(row) return format.clean(rows_of.topology(row)) end })
  end
  return list
end

return labels
