--- Expands the parameters of compare: `window=0.1..3` is a range, and `fanout=2,3,4` a list.
-- @module sim.compare.sweep

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"

local sweep = {}

local MAX_SETTINGS = 10000
-- If the ends of a range differ by at least this factor, its values are spaced geometrically.
local WIDE = 5
local MAX_NUMBER = 1e15

---@param word string
---@param hint string
local function refuse(word, hint)
  failure.raise(("%s: %s"):format(format.clean(word), hint), failure.BAD_OPTIONS)
end

-- Rounds a value of a range to few digits, such as 0.31 for 0.3107. The rounding error is at most a
-- sixth of the distance to the next value.
---@param x number
---@param gap number the distance to the next value of the range
---@return string
local function rounded(x, gap)
  local unit = 10.0 ^ math.floor(math.log(gap / 3, 10))
  return ("%.12g"):format(math.floor(x / unit + 0.5) * unit)
end

---@param low number
---@param high number
---@param steps integer
---@return string[]
local function range(low, high, steps)
  local is_whole = math.type(low) == "integer" and math.type(high) == "integer"
  local is_geometric = low > 0 and high / low >= WIDE and not (is_whole and high - low < steps)
  local function at(i)
    local part = i / (steps - 1)
    return is_geometric and low * (high / low) ^ part or low + (high - low) * part
  end
  local texts = {}
  for i = 0, steps - 1 do
    local text = is_whole and ("%d"):format(math.floor(at(i) + 0.5))
      or (i == 0 or i == steps - 1) and ("%.12g"):format(i == 0 and low or high)
      or rounded(at(i), at(i + 1) - at(i))
    if text ~= texts[#texts] then
      texts[#texts + 1] = text
    end
  end
  return texts
end

-- Splits a graph's name before its last number or range, as in "./hubs.lua:" and "1..3". A number
-- by itself belongs to the name before it in the list, so "random:3,4" lists two graphs.
---@param item string
---@param last_stem string
---@return string stem # empty for a name without parameters
---@return string rest
local function split_graph(item, last_stem)
  local stem, rest = item:match("^(.*:)([%d.]+)$")
  if stem then
    return stem, rest
  end
  return item:find("^%d[%d.]*$") and last_stem or "", item
end

-- Expands a parameter's list or range into its values. Returns nil if it has a single value.
---@param word string a parameter, such as fanout=2,3,4
---@param steps integer
---@return string[]?
local function values_of(word, steps)
  local text, values, is_swept = word:match("=(.*)$"), {}, false
  local stem = ""
  for listed in (text .. ","):gmatch("(.-),") do
    local item = listed
    if word:find("^%-?%-?topology=") then
      stem, item = split_graph(listed, stem)
    end
    local first, last = item:match("^([%d.eE+-]-)%.%.([%d.eE+-]*)$")
    if first and (first .. last):find("%d") then
      local low, high = tonumber(first), tonumber(last)
      if not low or not high or last:find("^%.") or math.max(high, -low) > MAX_NUMBER
        or low >= high then
        refuse(word, "expected a range from a lower number to a higher one, as in window=0.1..3")
      end
      is_swept = true
      for _, value in ipairs(range(low --[[@as number]], high --[[@as number]], steps)) do
        values[#values + 1] = stem .. value
      end
    elseif item == "" and text ~= "" then
      refuse(word, "expected values with commas between them, as in fanout=2,3,4")
    else
      values[#values + 1] = stem .. item
    end
  end
  local is_there = {}
  return (is_swept or values[2]) and lists.filter(values, function(value)
    local is_new = not is_there[value]
    is_there[value] = true
    return is_new
  end) or nil
end

--- Expands an option's list or range, as in --loss 0..10% or --node-count 16,64. Returns nil for a
--- single value.
---@param flag string
---@param text string
---@param steps integer
---@return string[]?
function sweep.option_values(flag, text, steps)
  local values = values_of(flag .. "=" .. text:gsub("%%", ""), steps)
  return values and lists.map(values, function(value)
    return text:find("%%") and value .. "%" or value
  end)
end

--- Expands the value of --topology into the graphs that it lists.
---@param text string
---@param steps integer
---@return string[]
function sweep.graphs(text, steps)
  return values_of("--topology=" .. text, steps) or { text }
end

--- Expands the parameters that have a list or a range into all combinations of their values.
---@param args string[] the arguments of the script
---@param count integer how many leading arguments may be swept; those after -- may not
---@param steps integer the number of values in a range
---@return string[][] settings # the words of each combination, such as window=0.5
---@return string[] rest # the arguments that are not swept
function sweep.expand(args, count, steps)
  local settings, rest = { {} }, {}
  for i, word in ipairs(args) do
    local values = i <= count and values_of(word, steps)
    if not values then
      rest[#rest + 1] = word
    elseif #settings * #values > MAX_SETTINGS then
      refuse(word, "that makes over " .. format.whole(MAX_SETTINGS) .. " settings; lower --steps")
    else
      local longer = {}
      for _, setting in ipairs(settings) do
        for _, value in ipairs(values) do
          longer[#longer + 1] = lists.append(lists.append({}, setting),
            { word:match("^[^=]*=") .. value })
        end
      end
      settings = longer
    end
  end
  return settings, rest
end

--- Returns the parameters in a program's command that may be lists or ranges. One in quotes is a
--- single value.
---@param text string a command such as "mine.lua hubs=1,2"
---@return string[]
function sweep.parameters_in(text)
  local bare = lists.matches((text:gsub("%b''", "_'"):gsub('%b""', '_"')), "%S+")
  return lists.filter({ table.unpack(kinds.command_words(text) or {}, 2) }, function(word)
    return word:find("^[%a_][%w_]*=") and lists.contains(bare, word)
  end)
end

--- Expands the lists and ranges in a program's command.
---@param text string
---@param steps integer
---@return {command: string, swept: string[]}[] # each combination, with its words such as hubs=2
function sweep.program(text, steps)
  local own = sweep.parameters_in(text)
  local settings, rest = sweep.expand(own, #own, steps)
  local listed = lists.filter(own, function(word) return not lists.contains(rest, word) end)
  return lists.map(settings, function(setting)
    local value_of = {}
    for i, word in ipairs(listed) do
      value_of[word] = setting[i]
    end
    return { swept = setting, command = not listed[1] and text
      or kinds.command_text(lists.map(assert(kinds.command_words(text)), function(word)
        return value_of[word] or word
      end)) }
  end)
end

--- Returns a note for each parameter that is swept as a list, although the user may have meant one
--- string with commas.
---@param args string[]
---@param count integer how many leading arguments may be swept
---@param source string the script's source, which shows whether a parameter's default is a string
---@param is_in_bin boolean? true if the arguments stand inside --bin
---@return string[] notes
function sweep.notes(args, count, source, is_in_bin)
  return lists.map(args, function(word)
    local name, text = word:match("^([%w_]+)=(.*)$")
    local values = text and text:find(",") and values_of(word, 2) or {}
    local words = lists.filter(values, function(value)
      return not tonumber(value) and value ~= "true" and value ~= "false"
    end)
    if name == "topology" or name == "policy" then -- their values never contain commas
      return nil
    elseif words[1] or values[1] and source:find("%f[%w_]" .. name .. "%s*=%s*[\"']") then
      local remedy = is_in_bin and "put it in quotes of its own inside --bin"
        or "end the command with: -- " .. kinds.quote(word)
      return format.clean(("%s is read as a list, with a row for each value. To pass it as one "
        .. "string, %s"):format(word, remedy))
    end
  end, count)
end

return sweep
