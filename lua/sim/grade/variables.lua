--- Expands the simple variables of a Makefile, a justfile or a shell script. Nothing runs, so a
--- variable stays as it is if only a command, a function or the environment could give its value.

local variables = {}

local MAX_DEPTH, MAX_BYTES = 8, 4096 -- of variables within variables, and of an expanded line
local USES = { "%$%(([%w_]+)%)", "%${([%w_]+)}", "%$([%a_][%w_]*)", "{{%s*([%w_]+)%s*}}" }

---@alias sim.Variables table<string, string> values by name

--- The variables that every file has. Its commands run in its own folder.
---@return sim.Variables
function variables.new()
  return { PWD = ".", CURDIR = "." }
end

---@param known sim.Variables
---@param text string
---@return string
function variables.expand(known, text)
  for _ = 1, MAX_DEPTH do
    local before = text
    for _, use in ipairs(USES) do
      text = text:gsub(use, known)
      if #text > MAX_BYTES then
        return before
      end
    end
    if text == before then
      break
    end
  end
  return text
end

--- Takes a line's assignment, if it has one.
---@param known sim.Variables
---@param line string
function variables.assign(known, line)
  local name, operator, value = line:gsub("^%s*export%s+", "")
    :match("^%s*([%a_][%w_]*)%s*([:?+]*)=%s*(.*)")
  if not name or operator == "?" and known[name] then
    return
  end
  value = value:gsub("%s+#.*", ""):gsub("[\"']", ""):match("^(.*%S)") or ""
  known[name] = operator == "+" and known[name] and known[name] .. " " .. value or value
end

return variables
