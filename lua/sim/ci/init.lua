--- Writes the results of a command for a user's CI: as JUnit XML, and as a table in Markdown.

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local junit = require "sim.ci.junit"
local markdown = require "sim.ci.markdown"
local system = require "sim.base.system"
local verdicts = require "sim.show.verdict"

--- One row of the table, and one test case of the XML.
---@class sim.Case
---@field name string
---@field program string?
---@field caveat string? a note about the program, see sim.program.find.age
---@field verdict sim.Verdict its kind may be "could not run" or "not run"
---@field seeds string such as "9 of 10"; may be empty
---@field details string? any number of lines
---@field command string? a command that repeats the case

---@class sim.Suite
---@field name string such as "hearsay challenge"
---@field cases sim.Case[]

local ci = {}

-- Parses the path of an output file (see sim.base.kinds). It checks the folder now, so that a wrong
-- path is not reported only after all the runs.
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

--- The options --junit and --markdown, for the commands that write these files. See
--- sim.options.table.
ci.junit = { name = "junit", takes = "FILE", parse = file_to_write, shown = "none",
  is_neutral = true, help = "Also write the results as JUnit XML" }
ci.markdown = { name = "markdown", takes = "FILE", parse = file_to_write, shown = "none",
  is_neutral = true, help = "Also write the results as a table in Markdown" }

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
