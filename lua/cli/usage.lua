--- Lays out the help of a command.
-- @module cli.usage

local layout = require "cli.layout"

local WIDTH = 80 -- columns of a line

local usage = {}

--- Adds a name, and a text that is wrapped and indented to a column.
function usage.row(out, name, text, column)
  for i, line in ipairs(layout.wrap(text, WIDTH - column)) do
    out[#out + 1] = layout.pad(i == 1 and name or "", column) .. line
  end
end

--- Adds example commands with comments. Lines break before options, so that they can be copied.
function usage.examples(out, program, list)
  for _, example in ipairs(list) do
    out[#out + 1] = "  # " .. example[1]
    for _, line in ipairs(layout.shell_lines(program .. " " .. example[2], WIDTH - 2)) do
      out[#out + 1] = "  " .. line
    end
  end
end

--- Returns an option as it is typed, and its help with the default.
function usage.option(option)
  local default = option.shown or option.takes and option.default
  local dashes = option.short and "-" .. option.short .. ", --" or "--"
  local value = option.takes and (option.optional and "[=%s]" or " %s"):format(option.takes) or ""
  return dashes .. option.name .. value,
    option.help .. (default and (" (default: %s)"):format(default) or "")
end

--- Builds a help text. `command` is empty or begins with a space, `about` is a table as in
-- sim.commands, and `list` has the options. A text without `about.status` ends after them.
function usage.page(program, command, about, list)
  local out = {}
  for i, form in ipairs(about.usage) do
    out[i] = (i == 1 and "Usage: " or "       ") .. program .. command .. " " .. form
  end
  for _, text in ipairs(about.about) do
    out[#out + 1] = ""
    usage.row(out, "", text, 0)
  end
  out[#out + 1] = "\nExamples:"
  usage.examples(out, program, about.examples)
  local column = 0
  for _, option in ipairs(list) do
    column = math.max(column, option.name and #option.name + #(option.takes or "") + 11 or 0)
  end
  for _, option in ipairs(list) do
    if option.title then
      out[#out + 1] = "\n" .. option.title .. ":"
    else
      local form, text = usage.option(option)
      usage.row(out, (option.short and "  " or "      ") .. form, text, column)
    end
  end
  if about.status then
    out[#out + 1] = ""
    usage.row(out, "", "Exit status: " .. about.status .. ".", 0)
  end
  return table.concat(out, "\n") .. "\n"
end

return usage
