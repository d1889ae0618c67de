--- Hides the passwords in a program's arguments. A backup and the status get only the result, so
--- they reveal no password, and a backup still fits a cluster whose passwords have changed.

local lists = require "sim.base.lists"

local HIDDEN = "***"

-- The ends of the names whose values are secret, as in `db_password` and `--api-key`.
local ENDINGS = { "password", "passwd", "passphrase", "_pass", "_pwd", "secret", "token",
  "credentials", "apikey", "api_key", "access_key", "secret_key", "private_key" }

local secrets = {}

---@param name string
---@return boolean
local function is_secret(name)
  local plain = "_" .. name:lower():gsub("%-", "_")
  return lists.find(ENDINGS, function(ending) return plain:sub(-#ending) == ending end) ~= nil
end

-- The name may be inside the word, as in a connection string. We cannot know where its value ends.
---@param word string
---@return string
local function hide_in(word)
  word = word:gsub("://[^/%s]*@", "://")
  for name, value_at in word:gmatch("([%w_-]+)=()") do
    if is_secret(name) then
      return word:sub(1, value_at - 1) .. HIDDEN
    end
  end
  return word
end

--- Returns the words without the logins of URLs, and with `***` for each value whose name says that
--- it is secret.
---@param words string[]
---@return string[]
function secrets.hide(words)
  local shown = {}
  for i, word in ipairs(words) do
    local option = (words[i - 1] or ""):match("^%-%-?([%w_-]+)$")
    shown[i] = option and is_secret(option) and HIDDEN or hide_in(word)
  end
  return shown
end

return secrets
