--- Numbers, times and lines of text for people.
-- @module sim.base.format

local layout = require "cli.layout"
local lists = require "sim.base.lists"
local value = require "sim.base.value"

local ABRIDGED = { above = 2000, head = 120, tail = 240 } -- bytes

--- Also has the functions of cli.layout.
local format = {
  clean = layout.clean, columns = layout.columns, cut = layout.cut, pad = layout.pad,
  pad_left = layout.pad_left, shell_lines = layout.shell_lines, start = layout.start,
  wrap = layout.wrap, whole = layout.whole,
}

--- A time in milliseconds, with as many digits as matter.
function format.milliseconds(ms)
  if ms >= 100 or ms == math.floor(ms) then
    return format.whole(ms)
  end
  return string.format(ms >= 1 and "%.1f" or "%.2f", ms)
end

--- A number per operation, with as many digits as matter.
function format.ratio(x)
  if x == 0 or x >= 10 then
    return string.format("%.1f", x)
  end
  return string.format(x >= 0.1 and "%.2f" or "%.4f", x)
end

--- Any number in at least three digits, and at most nine columns: 0.0123, 12.3, 1,234, 1.23e+07.
function format.number(x)
  local size = math.abs(x * 1.0)
  if size < 9999999.5 and x > -999999.5 and (size >= 99.95 or x % 1 == 0) then
    return format.whole(x)
  elseif size >= 0.001 and size < 99.95 then
    return (("%#.3g"):format(x))
  end
  return (("%.2e"):format(x))
end

--- A share from 0 to 1. It is rounded down, so only all is "100%".
function format.percent(share)
  return share % 1 == 0 and ("%.0f%%"):format(share * 100)
    or ("%.1f%%"):format(math.floor(share * 1000 + 1e-9) / 10)
end

--- A number with its noun: "1 value", "2,000 values". The default plural adds an s.
function format.count(n, singular, plural)
  return format.whole(n) .. " " .. (n == 1 and singular or plural or singular .. "s")
end

--- Formats a time in nanoseconds, the unit of results: "1.250 s".
function format.seconds(ns)
  return string.format("%.3f s", ns / 1e9)
end

--- Formats microseconds as seconds for a command line, without zeros at the end.
function format.exact_seconds(time_us)
  return (("%d.%06d"):format(time_us // 1000000, time_us % 1000000):gsub("%.?0*$", ""))
end

--- Joins words as in "a, b and c". `last` goes before the last one.
function format.join(words, last)
  return #words > 1 and table.concat(words, ", ", 1, #words - 1) .. last .. words[#words]
    or words[1]
end

--- The JSON text of a value, cut to 40 columns.
function format.short(v)
  return format.cut(value.text(v), 40)
end

--- Joins the first `most` items of a list, and adds ".." if there are more. By default it describes
-- items with format.short and separates them by commas.
function format.list(items, most, describe, separator)
  local texts = lists.map(items, describe or format.short, most)
  texts[#texts + 1] = #items > #texts and ".." or nil
  return table.concat(texts, separator or ", ")
end

local BEFORE = 20 -- bytes of two long texts that are shown before they differ

--- The part of a text that shows how it differs from another, which may be nil.
function format.excerpt(text, other, columns)
  local at = 1
  while other and at <= #text and text:byte(at) == other:byte(at) do
    at = at + 1
  end
  local from = at > columns - BEFORE and at - BEFORE or 1
  from = text:find("[^\x80-\xBF]", from) or from -- the beginning of a character
  return format.cut((from > 1 and ".." or "") .. format.clean(text:sub(from)), columns)
end

--- Names a few nodes, or counts many: "n1 and n2", "7 nodes".
function format.nodes(ids)
  return #ids > 4 and format.count(#ids, "node") or format.join(ids, " and ")
end

--- Shortens a text of over 2,000 bytes to its beginning and its end. An error that quotes a huge
--- input thus still shows what was wrong with it.
---@param text string
---@return string
function format.abridge(text)
  if #text <= ABRIDGED.above then
    return text
  end
  -- The patterns drop the parts of a character that was cut in two.
  local head = text:sub(1, ABRIDGED.head):gsub("[\xC0-\xFF][\x80-\xBF]*$", "")
  local tail = text:sub(-ABRIDGED.tail):gsub("^[\x80-\xBF]+", "")
  return ("%s .. (%s bytes left out) .. %s"):format(head, format.whole(#text - #head - #tail), tail)
end

return format
