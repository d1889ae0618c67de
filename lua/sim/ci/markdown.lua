--- Results as a table in GitHub's Markdown, for a README or the summary of a job.

local escape = require "sim.base.escape"
local lists = require "sim.base.lists"

local BY_MARK = { VALID = "✔ passed", DOUBT = "! passed, with warnings",
  DEFECT = "! passed, with warnings", INVALID = "✘ failed", UNKNOWN = "? cannot judge" }
local BY_KIND = { ["could not run"] = "– could not run", ["not run"] = "– not run" }

local markdown = {}

-- Escapes text so that Markdown does not read it as markup, HTML, a link or the end of a table
-- cell.
---@param text string
---@return string
local function plain(text)
  return (escape.terminal(text):gsub("%s+", " "):gsub("[\\`*_~|<>&%[%]$@#]", "\\%0")
    :gsub("://", "\\://"):gsub("www%.", "www\\."))
end

-- Wraps text in a code block, whose fence is longer than any run of backticks in the text.
---@param text string
---@return string
local function block(text)
  local fence = "```"
  while text:find(fence, 1, true) do
    fence = fence .. "`"
  end
  return ("%ssh\n%s\n%s\n"):format(fence, escape.terminal(text), fence)
end

---@param case sim.Case
---@return string
local function row(case)
  local verdict = case.verdict
  local why = lists.append({ verdict.mark ~= "VALID" and verdict.headline or nil }, { case.caveat })
  local cells = { case.name, case.program or "", BY_KIND[verdict.kind] or BY_MARK[verdict.mark],
    case.seeds, table.concat(why, ". ") }
  return "| " .. table.concat(lists.map(cells, plain), " | ") .. " |\n"
end

---@param suite sim.Suite
---@return string
function markdown.render(suite)
  local commands = lists.map(suite.cases, function(case)
    return case.verdict.mark ~= "VALID" and case.command
      and ("# %s\n%s"):format(case.name:gsub("%s+", " "), case.command) or nil
  end)
  return "| test | program | result | seeds passed | why |\n| --- | --- | --- | --- | --- |\n"
    .. table.concat(lists.map(suite.cases, row))
    .. (commands[1] and "\nTo repeat these runs:\n\n" .. block(table.concat(commands, "\n")) or "")
end

return markdown
