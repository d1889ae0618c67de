--- Writes the results of a command for a user's CI: as JUnit XML, and as a table in Markdown.

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local junit = require "sim.ci.junit"
local markdown = require "sim.ci.markdown"
local system = require "sim.base.system"
local verdicts = require "sim.show.verdict"

--- One test result: a row of the Markdown table, or a test case of the JUnit XML.
---@class sim.Case
---@field name string
---@field program string?
---@field caveat string? a note about the program, to show with the result
---@field verdict sim.Verdict the result; its kind may also be "could not run" or "not run"
---@field seeds string how many seeds passed, such as "9 of 10"; may be empty
---@field details string? further text, which may have several lines
---@field command string? a command that repeats the case

---@class sim.Suite
---@field name string the name of the suite, such as "hearsay challenge"
---@field cases sim.Case[]

local ci = {}

-- Parses the value of --junit or --markdown. It checks that the folder exists, so that a wrong path
-- is reported before the runs rather than after them.
---@param path string
---@return string?
---@return string? hint
local function file_to_write(path)
  local folder = path:match("^(.*/)") or "."
  if path == "" or system.is_folder(path) then
    return nil, "expected the name of a file"
  elseif not system.is_folder(folder) then
    return nil, "there is no folder " .. folder
  end
  return path
end

--- The definitions of --junit and --markdown, which commands add to their option tables.
ci.junit = { name = "junit", takes = "FILE", parse = file_to_write, shown = "none",
  is_neutral = true, help = "Also write the results as JUnit XML" }
ci.markdown = { name = "markdown", takes = "FILE", parse = file_to_write, shown = "none",
  is_neutral = true, help = "Also write the results as Markdown" }

--- Writes the files that the options ask for. Raises a failure if it cannot.
---@param opts {junit: string?, markdown: string?}
---@param suite sim.Suite
function ci.write(opts, suite)
  if opts.junit then
    failure.need(system.write(opts.junit, junit.render(suite)))
  end
  if opts.markdown then
    failure.need(system.write(opts.markdown, markdown.render(suite)))
  end
end

--- Writes the files for a command that could not run, so that no older result stays in them.
---@param opts {junit: string?, markdown: string?}
---@param command string the name of the command
---@param problem string
function ci.write_problem(opts, command, problem)
  local verdict = verdicts.new("UNKNOWN", "could not run", problem:match("[^\n]*"))
  ci.write(opts, { name = "hearsay " .. command,
    cases = { { name = command, verdict = verdict, seeds = "", details = problem } } })
end

--- Overwrites older results in the files with an error, before a command starts. Otherwise, if the
--- command were killed, CI would take the old results for new ones. A pipe or a device is left
--- alone, since it must get only one result.
---@param opts {junit: string?, markdown: string?}
---@param command string the name of the command
function ci.write_unfinished(opts, command)
  local function if_filled(path)
    local quoted = path and escape.shell(path)
    return path and system.run(("test -f %s && test -s %s"):format(quoted, quoted)) and path or nil
  end
  ci.write_problem({ junit = if_filled(opts.junit), markdown = if_filled(opts.markdown) }, command,
    "the command did not finish")
end

return ci
