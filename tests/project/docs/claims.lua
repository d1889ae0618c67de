-- Looks up what a page of the documentation names: commands and their options, make targets, files,
-- links and headings, Lua modules. claims.check(path, text) returns a list of what does not exist.

local page = dofile("tests/project/docs/page.lua")

local claims = {}

local function read(path)
  local file <close> = io.open(path)
  return file and file:read("a")
end

local function exists(path)
  return os.rename(path, path) ~= nil
end

local helps = {}

-- The help text of a program; nil if there is no such command.
local function help_of(command)
  if helps[command] == nil then
    local asking = command .. " --help"
    local name = command:match("^%./sim (%l+)$")
    if name then -- `help` has all options, but also takes words that are no command
      asking = asking .. " >/dev/null 2>&1 && ./sim help " .. name
    end
    local pipe = assert(io.popen(asking .. " 2>&1 </dev/null"))
    local text = pipe:read("a")
    helps[command] = pipe:close() and text or false
  end
  return helps[command] or nil
end

local function escape(text)
  return (text:gsub("%p", "%%%0"))
end

-- Calls back with each command of a page: those of its sh blocks, indented ones, and code in the
-- text.
local function each_command(text, visit)
  for _, block in ipairs(page.blocks(text)) do
    local commands = block.language == "sh" and block.text:gsub("\\\n%s*", "") or ""
    for line in commands:gmatch("[^\n]+") do
      visit((line:gsub("%s#.*$", "")))
    end
  end
  local prose = text:gsub("```.-\n *```", "")
  for line in prose:gmatch("%f[^\n%z]    (%S[^\n]*)") do
    visit(line)
  end
  for code in prose:gmatch("`([^`\n]+)`") do
    visit(code)
  end
end

-- Options that a program does not have. Those after -- are a script's own.
local function check_options(command, line, complain)
  local help = help_of(command)
  if not help then
    return complain("there is no " .. command)
  end
  for option in (line:gsub('"./node[^"]*"', ""):gsub(" %-%- .*", "")):gmatch(" (%-%-%l[%l-]*)") do
    if not help:find("%f[%w-]" .. escape(option) .. "%f[^%w-]") then
      complain(("%s has no option %s"):format(command, option))
    end
  end
end

local function check_make(line, complain)
  local makefile = read("Makefile") .. read("scripts/tasks.mk") .. read("scripts/deps")
  for word in line:gmatch(" (%S+)") do
    local variable = word:match("^([%u_]+)=")
    if variable and not makefile:find("%f[%w]" .. variable .. "%f[%W]") then
      complain("the Makefile knows no " .. variable)
    elseif word:find("^%l[%l-]*$")
      and not makefile:find("\n[%w -]*%f[%w]" .. escape(word) .. "[^\n]*:") then
      complain("there is no target " .. word)
    end
  end
end

local function check_commands(text, complain)
  each_command(text, function(line)
    line = line:gsub("^hearsay node", "./node"):gsub("^hearsay live", "./live")
    local command = line:match("^%./sim (%l+)") or line:match("^hearsay (%l+)")
    if command == "help" then
      return
    elseif command then
      check_options("./sim " .. command, line, complain)
    elseif line:find("^maelstrom test") then -- ours has the same options
      check_options("./sim test", line, complain)
    elseif line:find("^%./node ") then
      check_options("./node", line, complain)
    elseif line:find("^make ") then
      check_make(line, complain)
    end
  end)
end

-- Files by their path from the top, from the page, or below lua/ or lua/sim/.
local function check_paths(text, folder, made, complain)
  text = text:gsub("%]%b()", "") -- links have a check of their own
  for path in text:gmatch("%f[%w./]%l+/[%w_/%-]+%.%l+%f[%W]") do
    local top = path:match("^%l+")
    if (top == "challenges" or top == "core" or top == "tests" or top == "scripts")
      and not exists(path) and not exists(folder .. path) and not exists("lua/sim/" .. path) then
      complain("there is no file " .. path)
    end
  end
  for path in text:gmatch("`([%w_/%-]+%.lua)`") do
    if path:find("/", 1, true) and not exists(path) and not exists(folder .. path)
      and not exists("lua/" .. path) and not exists("lua/sim/" .. path) and not made[path] then
      complain("there is no file " .. path)
    end
  end
end

-- The anchor of a heading, as GitHub makes it.
local function has_anchor(text, anchor)
  for heading in ("\n" .. text:gsub("```.-\n *```", "")):gmatch("\n#+ ([^\n]+)") do
    if heading:lower():gsub("`", ""):gsub("[^%w%s_-]", ""):gsub("%s", "-") == anchor then
      return true
    end
  end
  return false
end

local function check_links(text, folder, complain)
  for target in text:gsub("```.-\n *```", ""):gmatch("%]%(([^)%s]+)%)") do
    local file, anchor = target:match("^([^#]*)#?(.*)$")
    local there = file == "" and text or exists(folder .. file) and read(folder .. file)
    if not target:find("^https?://") and (there == false
      or anchor ~= "" and not has_anchor(there or "", anchor)) then
      complain("there is no " .. target)
    end
  end
end

local function check_modules(text, complain)
  for name in text:gmatch("require[ (]*\"(%l+%.[%l_.]+)\"") do
    local path = "lua/" .. name:gsub("%.", "/")
    if not exists(path) and not exists(path .. ".lua")
      and not exists("lua/docs/api/" .. name .. ".md") then
      complain("there is no module " .. name)
    end
  end
end

--- Lists the names in a page that do not exist.
-- @tparam string path of the page, from the top of the repository
-- @tparam[opt] string text in place of the file's
-- @treturn {string,...}
function claims.check(path, text)
  text = text or read(path)
  local complaints, made = {}, {}
  local function complain(what)
    complaints[#complaints + 1] = path .. ": " .. what
  end
  for _, block in ipairs(page.blocks(text)) do
    made[block.name or ""] = true
  end
  local folder = path:match("^(.*/)") or ""
  check_commands(text, complain)
  check_paths(text, folder, made, complain)
  check_links(text, folder, complain)
  check_modules(text, complain)
  return complaints
end

return claims
