--- The reference of commands and options, from the tables that parse them.

local commands = require "sim.commands"
local lists = require "sim.base.lists"
local option_table = require "sim.options.table"

local OF_RUN = "options-of-a-run" -- the anchor of that section

local options = {}

---@class docs.Command
---@field title string its heading, such as "live ask"
---@field typed string the words that start it, such as "./live ask"
---@field command table see sim.commands

-- Returns the commands of all three programs.
---@return docs.Command[]
local function all_commands()
  local all = lists.map(commands.names, function(name)
    return { title = name, typed = "./sim " .. name, command = commands.find(name) }
  end)
  table.insert(all, { title = "node", typed = "./node", command = require "cli.node" })
  -- Only ./live has this C module, and it may not be built. While its commands load, they read just
  -- this constant, for an error message.
  package.loaded["live.core"] = { SUBJECT_BYTES = 0 }
  for _, name in ipairs(require "live.command_names") do
    table.insert(all, { title = "live " .. name, typed = "./live " .. name,
      command = require("live." .. name:gsub("%-", "_")) })
  end
  return all
end

---@param title string
---@return string
local function anchor_of(title)
  return (title:gsub(" ", "-"))
end

-- A text of the help as Markdown.
---@param text string
---@return string
local function escaped(text)
  return (text:gsub("[|*<%[]", "\\%0"):gsub("%f[%w-](%-%-%l[%l-]*)", "`%1`"))
end

---@param option table
---@return string
local function row(option)
  local default = option.shown or option.takes and option.default
  return ("| %s`--%s%s` | %s%s |"):format(
    option.short and ("`-%s`, "):format(option.short) or "", option.name,
    option.takes and (option.optional and "[=%s]" or " %s"):format(option.takes) or "",
    escaped(option.help),
    default and default ~= "none" and (". Default: %s"):format(escaped(tostring(default))) or "")
end

---@param lines string[]
---@param list table[] options, and titles of sections
local function add_options(lines, list)
  for i, option in ipairs(list) do
    if option.title then
      lines[#lines + 1] = ("\n### %s"):format(option.title)
    else
      if i == 1 or list[i - 1].title then
        lines[#lines + 1] = "\n| option | meaning |\n| --- | --- |"
      end
      lines[#lines + 1] = row(option)
    end
  end
end

-- Adds the options of a command, and its exit status. An option that the page has explained
-- elsewhere in the same words gets only a link.
---@param lines string[]
---@param command table
---@param title string
---@param anchors table<string, string> where each row is; it gets the new ones
local function add_own_options(lines, command, title, anchors)
  local own, links = {}, {}
  local named = lists.filter(command.options or {}, function(option) return option.name end)
  for _, option in ipairs(named) do
    local anchor = anchors[row(option)]
    if anchor then
      table.insert(links, ("[`--%s`](#%s)"):format(option.name, anchor))
    else
      anchors[row(option)] = anchor_of(title)
      table.insert(own, option)
    end
  end
  if command.takes_run then
    table.insert(links, ("[the options of a run](#%s)"):format(OF_RUN))
  end
  add_options(lines, own)
  lines[#lines + 1] = ("\n%sExit status: %s."):format(
    links[1] and ("It also takes %s. "):format(table.concat(links, ", ")) or "",
    escaped((command.status:gsub(", 254 bad options", ""))))
end

--- A link to each command.
---@return string
function options.overview()
  return table.concat(lists.map(all_commands(), function(one)
    return ("[`%s`](#%s)"):format(one.title, anchor_of(one.title))
  end), ", ")
end

--- A section for each command, and one for the options of a run.
---@return string
function options.reference()
  local lines, anchors = {}, {}
  local all = option_table.of({ takes_run = true, name = "" })
  local of_run = table.move(all, 1, #all - 2, 1, {}) -- without a command's own
  for _, option in ipairs(of_run) do
    if option.name then
      anchors[row(option)] = OF_RUN
    end
  end
  for _, one in ipairs(all_commands()) do
    local command = one.command
    lines[#lines + 1] = ("\n## %s\n\n```text"):format(one.title)
    for _, form in ipairs(command.usage) do
      lines[#lines + 1] = ("%s %s"):format(one.typed, form)
    end
    lines[#lines + 1] = "```"
    lines[#lines + 1] = ("\n%s."):format(escaped((command.summary:gsub("^%l", string.upper))))
    add_own_options(lines, command, one.title, anchors)
  end
  lines[#lines + 1] = "\n## Options of a run"
  add_options(lines, of_run)
  return table.concat(lines, "\n")
end

return options
