--- The width, colours and characters of the terminal.
-- @module cli.terminal

local screen = require "hearsay.terminal"

local terminal = {
  --- The columns of a descriptor (1 is standard output, 2 standard error); nil if it is not a
  -- terminal or has no width.
  columns = screen.columns,
  --- Whether a descriptor is a pipe.
  is_pipe = screen.is_pipe,
}

-- A variable of the environment. Empty ones count as not set, as POSIX says for locales.
local function set(name)
  local value = os.getenv(name)
  return value ~= "" and value or nil
end

--- Whether a descriptor is a terminal on which a line can be drawn again.
function terminal.is_live(descriptor)
  return screen.is_terminal(descriptor) and os.getenv("TERM") ~= "dumb"
end

--- Whether to use colours on a descriptor: always, never, or by default on a terminal, unless
-- NO_COLOR is set (https://no-color.org).
function terminal.has_color(descriptor, when)
  if when == "always" or when == "never" then
    return when == "always"
  end
  return not set("NO_COLOR") and set("TERM") ~= nil and terminal.is_live(descriptor)
end

--- How to print on standard output.
-- @tparam table opts `color`, see terminal.has_color; `json`, for which there are no colours;
--   `verbose`
-- @treturn table `color`; `ascii`, whether the locale has no UTF-8; `width` in columns, or nil;
--   `is_verbose`, whether to print all details
function terminal.style(opts)
  local locale = set("LC_ALL") or set("LC_CTYPE") or set("LANG") or ""
  return {
    color = not opts.json and terminal.has_color(1, opts.color),
    ascii = not locale:upper():find("UTF%-?8"),
    width = terminal.columns(1),
    is_verbose = opts.verbose,
  }
end

local COLORS = { bold = "1", dim = "2", red = "31", green = "32", yellow = "33", cyan = "36",
  VALID = "1;32", INVALID = "1;31", UNKNOWN = "1;33", DEFECT = "1;33", DOUBT = "1;33" }

--- Whether the code of an escape sequence is one that terminal.paint writes.
function terminal.is_color(code)
  for _, ours in pairs(COLORS) do
    if code == ours then
      return true
    end
  end
  return code == "0"
end

--- Gives a text a colour, or that of a verdict, if the style has colours. The colour may be nil.
function terminal.paint(style, color, text)
  return style.color and color and ("\27[%sm%s\27[0m"):format(COLORS[color], text) or text
end

local UNICODE = {
  VALID = "✔", INVALID = "✘", UNKNOWN = "?", DEFECT = "!", DOUBT = "!",
  rule = "─", dot = " · ", to = "–", more = "▲ ",
  less = "▼ ", blocks = { "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█" }, calm = "·", fault = "█",
}
local ASCII = {
  VALID = "*", INVALID = "X", UNKNOWN = "?", DEFECT = "!", DOUBT = "!",
  rule = "-", dot = ", ", to = "-", more = "+",
  less = "-", blocks = { ".", ":", "#" }, calm = ".", fault = "#",
}

--- Returns the signs that a style can print.
function terminal.signs(style)
  return style.ascii and ASCII or UNICODE
end

return terminal
