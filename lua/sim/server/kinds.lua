--- Lets a server file classify the messages between nodes, so that faults can target a kind of
--- message.

local json = require "hearsay.json"
local schedule = require "sim.nemesis.schedule"
local segments = require "sim.server.segments"

local kinds = {}

local MAX_BYTES = 24

--- Starts labelling each message that carries data. The label is the word that the server file's
--- function `kind` returns for that data.
---@param context sim.ServerContext
function kinds.start(context)
  local file = context.file
  context.world:label(function(text)
    local body = json.decode(text)
    if not body.data or context.mistake then
      return nil
    end
    local ok, kind = file.sandbox:call(file.fields.kind, segments.unescape(body.data), body.port,
      body.is_reply ~= nil)
    if ok and (not kind or type(kind) == "string" and #kind <= MAX_BYTES and schedule.is_kind(kind))
    then
      return kind or nil
    end
    context:blame(not ok and kind or ("%s:%d: kind: expected nil or a word of up to %d "
      .. "letters, digits and underscores, got %s"):format(file.path,
      debug.getinfo(file.fields.kind, "S").linedefined, MAX_BYTES, tostring(kind)))
  end)
end

return kinds
