--- Finds the peers that run another service than this node does.
--
-- A *stranger* is a peer whose messages the script keeps refusing for lack of a handler, while it
-- understands none. A peer that only has a newer script is no stranger, since the script still
-- understands some of its messages, or gets answers from it.
-- @module live.strangers

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local LASTING = 5 -- seconds for which the refusals must have gone on
local QUIET = 12 -- seconds without a refusal, after which we forget a peer
local MAX_TYPES = 100 -- unknown types that we remember, since a script may generate them

---@class live.Suspect
---@field first_at number when the script first refused a message of this peer
---@field last_at number when it last did so

---@class live.Strangers
---@field suspects table<string, live.Suspect> by id
---@field is_unknown table<string, true> the refused types, as JSON
---@field type_count integer
local Strangers = {}
Strangers.__index = Strangers

local strangers = {}

---@return live.Strangers
function strangers.new()
  return setmetatable({ suspects = {}, is_unknown = {}, type_count = 0 }, Strangers)
end

--- Notes that the script has no handler for a peer's message.
---@param now number
---@param peer string
---@param type_text string the message's type, as JSON
function Strangers:note_refusal(now, peer, type_text)
  if not self.is_unknown[type_text] and self.type_count < MAX_TYPES then
    self.is_unknown[type_text], self.type_count = true, self.type_count + 1
  end
  local suspect = self.suspects[peer]
  local goes_on = suspect and now < suspect.last_at + QUIET
  self.suspects[peer] = { first_at = goes_on and suspect.first_at or now, last_at = now }
end

--- Looks at a peer's message, before the script gets it. Decodes only those of suspects.
---@param peer string
---@param text string the message's body
function Strangers:note_message(peer, text)
  local body = self.suspects[peer] and json.decode(text, false, true)
  if body and body.type ~= "error" and not self.is_unknown[json.encode(body.type or "")] then
    self.suspects[peer] = nil
  end
end

--- Whether `note_message` needs to see the peers' messages.
---@return boolean
function Strangers:has_suspects()
  return next(self.suspects) ~= nil
end

---@param now number
---@return string[] ids
function Strangers:list(now)
  local ids = json.array()
  for _, peer in ipairs(sorted.keys(self.suspects)) do
    local suspect = self.suspects[peer]
    if suspect.last_at >= suspect.first_at + LASTING and now < suspect.last_at + QUIET then
      table.insert(ids, peer)
    end
  end
  return ids
end

return strangers
