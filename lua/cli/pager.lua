--- Shows a long text through the user's pager: $PAGER, or else less.

local screen = require "hearsay.terminal"
local terminal = require "cli.terminal"

local pager = {}

-- With R, less shows colours. It keeps the user's other options; FX are git's defaults too.
local FOR_LESS = 'LESS="-R ${LESS-FX}" LESSCHARSET="${LESSCHARSET-utf-8}" '
-- If the pager is missing or ends early, the shell reads the rest of the text. Otherwise SIGPIPE
-- would end our process while it writes.
local READ_TO_END = "(%s\n); status=$?; cat >/dev/null; exit $status"
local CANNOT_RUN = { [126] = true, [127] = true } -- exit statuses of the shell

---@param text string
---@return boolean
local function is_long(text)
  local rows = terminal.is_live(1) and screen.is_terminal(0) and screen.rows(1)
  return rows and select(2, text:gsub("\n", "")) >= rows or false
end

--- Pages a text that does not fit the terminal, and returns when the reader has left the pager.
---@param text string safe for a terminal; it may have colours
---@return boolean is_shown if not, the caller prints it
function pager.show(text)
  local command = os.getenv("PAGER") or "less 2>/dev/null"
  if not command:find("%S") or not is_long(text) then
    return false
  end
  if command:match("%S+"):match("[^/]*$") == "less" then
    command = FOR_LESS .. command
  else -- another pager may show colours as text
    text = text:gsub("\27%[[%d;]*m", "")
  end
  local pipe = io.popen(READ_TO_END:format(command), "w")
  if not pipe then
    return false
  end
  pipe:write(text)
  local _, how, status = pipe:close()
  return not (how == "exit" and CANNOT_RUN[status])
end

return pager
