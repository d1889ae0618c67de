--- Finds a project's own command that configures its program while building it. Hearsay builds
--- source code without such flags, so the program may then handle no request at all.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local test_lines = require "sim.challenge.test_lines"

local build_flags = {}

local QUOTED = 100 -- the maximum width of the quoted command

-- Each has patterns for a command, for its flag, and for a text that the file must also have. The
-- linker's -X sets a variable of a Go program, and is often kept in a variable of the Makefile.
local FLAGS = {
  { command = "%f[%w]go%s+[bi]%l+%s", flag = "%-ldflags", in_file = "%-X[ =]" },
  { command = "%f[%w]go%s+[bi]%l+%s", flag = "%-tags", in_file = "" },
  { command = "%f[%w]cargo%s+build%s", flag = "%-%-features", in_file = "" },
}

---@param text string the contents of a file
---@return string? # the first command that has one of the flags
local function command_in(text)
  return lists.find(lists.matches(text:gsub("\\\r?\n%s*", " "), "[^\r\n]+"), function(line)
    return not line:find("^[%s@]*#") and lists.find(FLAGS, function(of)
      return line:find(of.command) and line:find(of.flag) and text:find(of.in_file)
    end)
  end)
end

---@class sim.FlaggedBuild
---@field text string says what Hearsay has left out, and ends with a colon before a command
---@field output string the path of the program that the project's command builds, or a placeholder

--- Returns the first such command in the Makefiles, scripts and documents of a folder.
---@param folder string
---@return sim.FlaggedBuild?
function build_flags.find(folder)
  local root = folder:gsub("/+$", "")
  for _, file in ipairs(test_lines.files(root)) do
    local command = command_in(system.is_file(file) and system.read(file) or "")
    if command then
      local name = command:match("%s%-o%s+([%w_.][%w_./-]*)%f[%s\0]")
      local output = name and file:match("^(.*/)") .. name:gsub("^%./", "")
      return { output = output or "PROGRAM", text = format.clean(("Hearsay builds source code "
        .. "without the flags of `%s` in %s. Build each variant with that command, and give the "
        .. "built program:"):format(format.cut(command:match("^[%s@]*(.-)%s*$"), QUOTED),
        file:sub(#root + 2))) }
    end
  end
  return nil
end

return build_flags
