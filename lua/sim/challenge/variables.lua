--- Expands the simple variables of a Makefile, a justfile or a shell script. Nothing runs, so a
--- variable stays as it is if only a command or the environment could give its value.

local variables = {}

-- These bound the nesting of variables, and the length of an expanded line.
local MAX_DEPTH, MAX_BYTES = 8, 4096
local USES = { "%$%(([%w_]+)%)", "%${([%w_]+)}", "%$([%a_][%w_]*)", "%$(<)",
  "{{%s*([%w_]+)%s*}}" }
-- Shell and make expressions whose results we know without running them, such as $(pwd). Each entry
-- is a pattern and its replacement.
local CALLS = {
  { "%$%(shell pwd%)", "." }, { "%$%(pwd%)", "." }, { "`pwd`", "." },
  { '%$%(dirname "?%$0"?%)', "." },
  { "%$%(abspath ([^$()]*)%)", "%1" }, { "%$%(realpath ([^$()]*)%)", "%1" },
}

---@alias sim.Variables table<string, string> values by name

--- Returns the variables that every file starts with. We assume that a file's commands run in the
--- file's own folder.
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
    for _, call in ipairs(CALLS) do
      text = text:gsub(call[1], call[2])
    end
    text = text:gsub("%${([%w_]+):?%-([^${}]*)}", function(name, default)
      return known[name] and "${" .. name .. "}" or default
    end)
    if text == before then
      break
    end
  end
  return text
end

--- Records the variable that a line assigns, if the line is an assignment.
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

--- Returns the variables that are visible on each line of a Makefile. A recipe also sees the
--- assignments further down, the variables of its target, and `$<`.
---@param lines string[]
---@return sim.Variables[] # the variables of each line
function variables.of_makefile(lines)
  local known, by_target, by_line = variables.new(), {}, {}
  local current = known
  for i, line in ipairs(lines) do
    local targets, rest = line:match("^([^%s#:=][^#:=]*)::?([^:=].*)")
    targets = targets or line:match("^([^%s#:=][^#:=]*)::?$")
    if targets then
      for target in targets:gmatch("%S+") do
        current = by_target[target] or setmetatable({}, { __index = known })
        by_target[target] = current
        variables.assign(current, rest or "")
        current["<"] = (rest or ""):match("^%s*([^%s=;|]+)[^=]*$") or current["<"]
      end
    elseif not line:find("^\t") then
      variables.assign(known, line)
    end
    by_line[i] = line:find("^\t") and current or known
  end
  return by_line
end

return variables
