--- Lines of text for a terminal: their width, padding, wrapping and cutting.
-- @module cli.layout

local layout = {}

-- The columns of each character that is not ASCII, by its code point. Nodes use this module too,
-- but have no hearsay.terminal and measure no text.
local widths = setmetatable({}, { __index = function(self, code)
  self[code] = require("hearsay.terminal").character_width(code)
  return self[code]
end })

--- Returns the number of columns that a text in UTF-8 takes. A Chinese character takes two, and a
-- combining accent none.
function layout.columns(text)
  local count = utf8.len(text) or #text
  if count < #text then
    for _, code in utf8.codes(text) do
      count = code < 0x80 and count or count + widths[code] - 1
    end
  end
  return count
end

--- Returns the longest start of a text that fits into a width in columns.
function layout.start(text, width)
  if not utf8.len(text) then
    return text:sub(1, math.max(width, 0))
  end
  for at, code in utf8.codes(text) do
    width = width - (code < 0x80 and 1 or widths[code])
    if width < 0 then
      return text:sub(1, at - 1)
    end
  end
  return text
end

--- Pads a text with spaces on the right, to a width in columns.
function layout.pad(text, width)
  return text .. (" "):rep(width - layout.columns(text))
end

--- Pads a text with spaces on the left.
function layout.pad_left(text, width)
  return (" "):rep(width - layout.columns(text)) .. text
end

--- Breaks a text at spaces and returns the lines. A word that is too long gets its own line.
function layout.wrap(text, width)
  local lines, line = {}, nil
  for word in text:gmatch("%S+") do
    if line and layout.columns(line) + 1 + layout.columns(word) > width then
      lines[#lines + 1] = line
      line = word
    else
      line = line and line .. " " .. word or word
    end
  end
  lines[#lines + 1] = line
  return lines
end

--- Breaks a shell command before its options and returns the lines. They end with backslashes, so
-- the command can still be copied.
function layout.shell_lines(command, width)
  local quote
  local text = command:gsub("[ '\"]", function(sign) -- hides the spaces where no line may break
    if sign == " " then
      return quote and "\0" or nil
    end
    quote = not quote and sign or quote ~= sign and quote or nil
  end):gsub(" ([^-])", "\0%1")
  local lines = {}
  for part in text:gmatch("[^ ]+") do
    part = part:gsub("%z", " ")
    local last = lines[#lines]
    if last and layout.columns(last) + 1 + layout.columns(part) <= width - 2 then
      lines[#lines] = last .. " " .. part
    else
      lines[#lines] = last and last .. " \\"
      lines[#lines + 1] = (last and "  " or "") .. part
    end
  end
  return lines
end

--- Makes untrusted text safe for a terminal: replaces control characters and invalid UTF-8 by "?".
function layout.clean(text)
  if text:find("^[ -~]*$") then -- most texts are printable ASCII, and one pass shows that
    return text
  end
  text = text:gsub("%c", "?"):gsub("\xc2[\x80-\x9f]", "?")
  text = text:gsub("\xe2\x80[\xaa-\xae]", "?"):gsub("\xe2\x81[\xa6-\xa9]", "?") -- bidi controls
  return utf8.len(text) and text or (text:gsub("[\x80-\xff]", "?"))
end

--- Cuts a text to a width in columns, and marks the cut with two dots.
function layout.cut(text, width)
  if layout.columns(text) <= width then
    return text
  end
  return layout.start(text, width - 2) .. ".."
end

--- Rounds a number and adds commas: 1,700.
function layout.whole(n)
  local text = math.type(n) == "integer" and tostring(n) or ("%.0f"):format(math.floor(n + 0.5))
  local changed
  repeat
    text, changed = text:gsub("^(-?%d+)(%d%d%d)", "%1,%2")
  until changed == 0
  return text
end

return layout
