--- Finds mistakes in a server file that show only at run time, such as a command that exits at
--- once. A run with such a mistake has no verdict.

local crashes = require "sim.program.crashes"
local engine_notes = require "sim.run.engine_notes"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local timeline = require "sim.record.timeline"

local mistakes = {}

local LOG_BYTES, LOG_LINES, COLUMNS = 8000, 8, 160

--- Returns the last lines of a log, indented, to append to an error message; "" if the log is
--- empty.
---@param log string
---@param whose string? the words before "log ends:"; default "Its"
---@return string
function mistakes.log_end(log, whose)
  local lines, text = lists.matches(log:sub(-LOG_BYTES), "[^\r\n]*%S"), ""
  for i = math.max(1, #lines - LOG_LINES + 1), #lines do
    text = text .. "\n  " .. format.cut(format.clean(lines[i]), COLUMNS)
  end
  return lines[1] and ("\n%s log ends:%s"):format(whose or "Its", text) or ""
end

-- Says how a program has ended, with the line of its crash if its log has one.
---@param reason string
---@param log string
---@return string
local function exit_text(reason, log)
  local _, crash = crashes.find(log:sub(-LOG_BYTES))
  return reason .. (crash and ": " .. format.clean(crash) or "") .. mistakes.log_end(log)
end

---@param self sim.Servers
---@param id string
---@param kind string
---@return string? # the texts of the node's first few notes of this kind, joined by commas
local function notes_of(self, id, kind)
  local notes = self.world:notes(id, kind)
  return notes[1] and format.list(notes, 4, function(note) return format.clean(note.text) end)
end

-- Describes the ports, restarts and refused calls that the supervisor saw on a host that did not
-- become ready.
---@param self sim.Servers
---@param id string
---@return string
local function observations(self, id)
  local text, hidden = "", notes_of(self, id, "listens locally")
  local ports, refusals = notes_of(self, id, "listens"), notes_of(self, id, "refusal")
  if ports then
    text = ("\nIt listens on port %s."):format(ports)
  elseif hidden then
    text = ("\nIt listens only on 127.0.0.1 (port %s), which clients cannot reach; use {ip} or "
      .. "0.0.0.0."):format(hidden)
  end
  local restarts = lists.map(self.world:notes(id, "exit"), function(note)
    local exit = engine_notes.exit(id, note)
    return exit.is_restarted and exit or nil
  end)
  if restarts[1] then
    text = ("%s\nIt was restarted %s. The last time, it %s."):format(text,
      format.count(#restarts, "time"), restarts[1].how)
  end
  if refusals then
    text = ("%s\nA simulator limit may be the cause: it %s."):format(text, refusals)
  end
  return text
end

--- Describes a node that has not become ready.
---@param self sim.Servers
---@param index integer
---@param how string such as "within 60 s: connection refused"
---@return string
function mistakes.not_ready(self, index, how)
  local id, role, host = self.ids[index], roles.at(self.file, index), self.client_host
  local text = ("%s was not ready %s%s%s"):format(roles.label(self.roles, id), format.clean(how),
    observations(self, id), mistakes.log_end(self.world:log(id)))
  if host and not role.ready then
    text = text .. mistakes.log_end(self.world:log(host), "The client program's")
      .. "\nThe client program must answer ready with one line, and flush its stdout."
  end
  return self.file:about(role.ready and "ready" or "programs", text, role)
end

---@param self sim.Servers
---@return string?
local function of_client_program(self)
  local world, host = self.world, self.client_host
  local culprit, _, ending = world:ending()
  if not host then
    return nil
  elseif culprit == host then
    return self.file:about("client", "the client program "
      .. exit_text(ending.reason, world:log(host)) .. observations(self, host))
  end
  local warning, _, is_muted = world:warning(host)
  if is_muted then
    return self.file:about("client", "the client program may write only replies to stdout, but "
      .. warning)
  end
end

-- Reports a program that became a daemon, or that exited before its node was ever ready. Both mean
-- that its command or configuration is wrong.
---@param self sim.Servers
---@return string?
local function of_programs(self)
  local culprit, _, ending = self.world:ending()
  for index, id in ipairs(ending.code == "exited" and self.ids or {}) do
    local role, label = roles.at(self.file, index), roles.label(self.roles, id)
    if id == culprit and self.world:notes(id, "daemon")[1] then
      return self.file:about("programs", ("a program of %s left the foreground, as a daemon does; "
        .. "turn that off, and end no command with &"):format(label), role)
    elseif id == culprit and not self.is_ready[id] and not self.world:notes(id, "refusal")[1] then
      return self.file:about("programs", ("before it was ready, %s %s"):format(label,
        exit_text(ending.reason, self.world:log(id))), role)
    end
  end
end

-- Reports a type of request that the server always rejected, while the client reported success.
---@param self sim.Servers
---@return string?
local function of_operations(self)
  for _, swallowed in ipairs(self.swallowed) do
    if swallowed.reply and not self.is_accepted[swallowed.type] then
      return self.file:about(swallowed.type, ("%s reports success, but the server rejected it "
        .. "every time%s"):format(swallowed.type, swallowed.reply))
    end
  end
end

--- Returns the mistake in the server file that a run has revealed, if any.
---@param self sim.Servers
---@param run sim.Run a run that has been judged
---@return string?
function mistakes.find(self, run)
  local certain = of_client_program(self) or self.mistake or of_programs(self)
  if certain or timeline.effective(run)[1] or run.decision.mark == "VALID" then
    return certain
  end
  -- These checks are only for runs without faults, since faults can trip them in a correct client.
  return self.loop or of_operations(self)
end

return mistakes
