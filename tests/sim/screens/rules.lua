-- Checks the rules that hold for every screen in a terminal, whatever its text and its width.
-- Each function returns a list of the violations.

local shell = dofile("tests/helpers/shell.lua")

local rules = {}

local ROWS = 23 -- a terminal has 24 rows, and the prompt takes the last
local HINT = "^ *Add %-%-.* to see "

local function without_colors(screen)
  return (screen:gsub("\27%[[%d;]*m", ""))
end

local function lines_of(screen)
  return shell.lines(without_colors(screen) .. "\n")
end

local function is_verdict(line)
  local sign = line:match("^ ?(%S+) ")
  return sign == "✔" or sign == "✘" or sign == "!" or sign == "?"
end

-- Whether a line has nothing that could move to the next line: a single word such as a path, or a
-- single option of a command with its value. The beginning of a command, and the source line that
-- Lua's error quotes, count too.
local function is_unbreakable(line)
  local text = line:gsub(" \\$", ""):gsub("'[^']*'", "quoted")
  return text:find("^ *%S+$") or text:find("^ *%-%-%S+ %S+$") or text:find("^\t> ")
    or text:find("^ *%./sim %l+ %S+$")
end

--- No line is wider than the terminal, unless it cannot be broken.
function rules.too_wide(screen, columns)
  local found = {}
  for _, line in ipairs(lines_of(screen)) do
    if utf8.len(line) > columns and not is_unbreakable(line) then
      table.insert(found, "too wide: " .. line)
    end
  end
  return found
end

--- The lines from the last verdict on fit the terminal, unless --verbose asks for more.
function rules.too_long(command, screen, columns)
  if command:find("--verbose", 1, true) then
    return {}
  end
  local rows = 0
  for _, line in ipairs(lines_of(screen)) do
    rows = (is_verdict(line) and 0 or rows) + math.max(1, math.ceil(utf8.len(line) / columns))
  end
  return { rows > ROWS and ("the closing part takes %d rows"):format(rows) or nil }
end

--- The whole screen of `test` fits a terminal of 80 columns, unless it would not fit without its
--- figures either, or its figures explain a missed limit.
function rules.test_too_long(command, screen, columns)
  local applies = columns == 80 and command:find("^%./sim test [^;|]*$")
    and not command:find("--verbose", 1, true) and not screen:find("  too %l+\n")
  local without_figures = without_colors(screen):gsub("─\n.*─\n", "─\n")
  applies = applies and #lines_of(without_figures) + 1 <= ROWS -- with the hint
  local rows = #lines_of(screen)
  return { applies and rows > ROWS and ("the screen takes %d rows"):format(rows) or nil }
end

--- Every path into the folder of stored runs names a file, so none was split or cut.
-- @param folder the folder in which the command ran
function rules.broken_paths(screen, folder)
  local found = {}
  for word in without_colors(screen):gmatch("[^%s()]+") do
    local pattern = word:find("^store[^/]*/") and word:gsub("YYYYMMDDTHHMMSS", "*")
    if pattern and not os.execute(("cd %s && ls -d %s >/dev/null 2>&1"):format(shell.quote(folder),
      pattern)) then
      table.insert(found, "no such path: " .. word)
    end
  end
  return found
end

-- Returns the suggested commands of a screen as a set, with their continued lines joined.
local function commands_of(screen)
  local commands = {}
  for command in without_colors(screen):gsub(" \\\n +", " "):gmatch("  (%./sim [^\n]*)") do
    commands[command] = true
  end
  return commands
end

--- A screen suggests the same commands as at another width, so none was split or cut.
function rules.broken_commands(screen, other)
  local found, commands = {}, commands_of(screen)
  for command in pairs(commands_of(other)) do
    found[#found + 1] = not commands[command] and "lacks the command " .. command or nil
  end
  return found
end

--- A screen has every label of evidence that it has at another width, or says how to see more.
function rules.silent_omissions(screen, other)
  local found, text = {}, without_colors(screen):gsub("%s+", " ")
  for _, line in ipairs(lines_of(screen)) do
    if line:find(HINT) then
      return found
    end
  end
  for _, line in ipairs(lines_of(other)) do
    local label = line:match("^ *(%u[%l ]+): ")
    found[#found + 1] = label and not text:find(label, 1, true) and "omits " .. label or nil
  end
  return found
end

return rules
