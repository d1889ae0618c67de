--- The kinds of values that options take.
--
-- A kind is a function from the text on the command line to the value. For a wrong text it returns
-- nil and a hint: what it expected, or what was probably meant.
-- @module sim.base.kinds

local command_line = require "hearsay.command_line"
local escape = require "sim.base.escape"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local kinds = { MAX_NODES = 100000 } -- the maximum number of nodes in a simulated cluster

--- A hint for a word that is not in a list: "did you mean X?", or "expected one of A, B, C".
function kinds.suggest(word, list)
  local meant = command_line.nearest(word, list)
  return meant and ("did you mean %s?"):format(meant)
    or (#list > 1 and "expected one of " or "expected ") .. table.concat(list, ", ")
end

--- A number in a range, or with `whole` an integer.
function kinds.number(low, high, whole)
  return function(text)
    local value = text:find("^[%d.eE+-]+$") and tonumber(text)
    value = value and whole and math.tointeger(value) or not whole and value
    if value and low <= value and value <= high then
      return value
    end
    return nil, ("expected a %s from %s to %s"):format(whole and "whole number" or "number", low,
      high)
  end
end

--- The shortest text from which kinds.number gets a number.
function kinds.number_text(number)
  if math.type(number) == "integer" then
    return ("%d"):format(number)
  end
  local short = ("%.14g"):format(number)
  return tonumber(short) == number and short or ("%.17g"):format(number)
end

--- A whole number in a range.
function kinds.integer(low, high)
  return kinds.number(low, high, true)
end

--- A number above 0, up to ten million.
function kinds.above_zero(text)
  local value = kinds.number(0, 10000000)(text)
  if not value or value == 0 then
    return nil, "expected a number above 0, up to 10000000"
  end
  return value
end

--- Seconds, from a millisecond to more than three months.
function kinds.seconds(text)
  local value = kinds.number(0.001, 10000000)(text)
  return value, not value and "expected seconds, from 0.001 to 10000000" or nil
end

--- Operations per second: 0, or from one in eleven days to a million.
function kinds.rate(text)
  local value = kinds.number(0, 0)(text) or kinds.number(0.000001, 1000000)(text)
  return value, not value and "expected 0, or a number from 0.000001 to 1000000" or nil
end

--- A share from 0 to 1, written as 0.05 or as 5%.
function kinds.share(text)
  local percent = text:match("^(.-) ?%%$")
  local value = kinds.number(0, percent and 100 or 1)(percent or text)
  if not value then
    return nil, "expected a share from 0 to 100%, such as 5% or 0.05"
  end
  return percent and tonumber(("%.14g"):format(value / 100)) or value
end

--- A word from a list. With `load` it also accepts the path of a Lua file; load(path) returns nil
-- and a message if the file is unusable.
function kinds.one_of(list, load)
  return function(text)
    if lists.contains(list, text) then
      return text
    elseif load and text:find("%.lua$") then
      local found, message = load(text)
      return found and text, message
    end
    return nil, kinds.suggest(text, list)
  end
end

--- The words between the commas of a text.
function kinds.split(text)
  return lists.matches(text .. ",", "%s*(.-)%s*,")
end

--- Words from a list, separated by commas. See kinds.one_of.
function kinds.list_of(allowed, load)
  local pick = kinds.one_of(allowed, load)
  return function(text)
    local words = kinds.split(text)
    for _, word in ipairs(words) do
      local found, hint = pick(word)
      if not found then
        return nil, (hint:gsub("^expected one of", "expected a comma-separated list of"))
      end
    end
    return words
  end
end

--- Whole numbers separated by commas, as a set.
function kinds.number_set(text)
  local set = {}
  for _, word in ipairs(kinds.split(text)) do
    local n = math.tointeger(tonumber(word))
    if not n or n < 0 then
      return nil, "expected whole numbers with commas between them; 0 for none"
    end
    set[n] = true
  end
  return set
end

--- The reverse of kinds.number_set.
function kinds.number_set_text(set)
  return next(set) and table.concat(sorted.keys(set), ",") or "0"
end

--- A number of clients, in all or for each node: {count, per_node}.
function kinds.concurrency(text)
  local digits, per_node = text:match("^(%d+)(n?)$")
  local count = digits and kinds.integer(1, 100000)(digits)
  if not count then
    return nil, "expected a whole number from 1 to 100000, or that many for each node, as in 2n"
  end
  return { count = count, per_node = per_node == "n" }
end

--- The reverse of kinds.concurrency.
function kinds.concurrency_text(clients)
  return clients.count .. (clients.per_node and "n" or "")
end

--- "total", or a fraction from 0 to 1.
function kinds.availability(text)
  local value = text == "total" and text or kinds.number(0, 1)(text)
  return value, not value and "expected total or a number from 0 to 1" or nil
end

--- Any text but an empty one.
function kinds.any_text(text)
  if text == "" then
    return nil, "expected a name"
  end
  return text
end

--- A command, split at spaces as a shell does; understands 'single' and "double" quotes, but no
-- backslashes. A list of words.
function kinds.command_words(text)
  local words, at = {}, text:find("%S")
  while at do
    local word = ""
    while text:find("^%S", at) do
      local quote = text:match("^['\"]", at)
      local part = text:match(quote and "^" .. quote .. "([^" .. quote .. "]*)" .. quote
        or "^[^%s'\"]+", at)
      if not part then
        return nil, "expected a command whose quotes are closed"
      end
      word, at = word .. part, at + #part + (quote and 2 or 0)
    end
    words[#words + 1] = word
    at = text:find("%S", at)
  end
  if #words == 0 then
    return nil, "expected a program to run"
  end
  return words
end

--- The reverse of kinds.command_words.
function kinds.command_text(words)
  return table.concat(lists.map(words, escape.shell), " ")
end

--- Quotes a word for a shell if necessary.
kinds.quote = escape.shell

return kinds
