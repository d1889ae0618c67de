--- Names the rows of compare in a terminal: only by what differs between them.

local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local rows_of = require "sim.compare.rows"

local labels = {}

-- The words of a row's command. An option and its value count as one.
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

-- The part of the first text that a pattern matches, if all texts begin with it and go on.
---@param texts string[]
---@param pattern string
---@return string # or nothing
local function shared_start(texts, pattern)
  local start = texts[1]:match(pattern) or ""
  local other = lists.find(texts, function(text)
    return text:sub(1, #start) ~= start or text == start
  end)
  return other and "" or start
end

-- Each command without the words and the folder that all have; empty texts if they are the same.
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

--- A name for each row, for sentences.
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

--- The columns that name the rows. If only one parameter differs, its name is the heading. The
--- graph that was used has a column where it says something new.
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
