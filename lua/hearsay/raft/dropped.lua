-- Finds the data that a snapshot has, and that the script no longer saves after it has loaded it.
--
-- Each value has a path, such as users.alice.tags[]. All items of a list share one path, so their
-- order does not count. A value is dropped if the saved state has fewer values at its path, and
-- also fewer equal values anywhere. So a field that was only renamed, or only converted, is not.
-- All tables count as equal here, and empty ones are never reported.
--
-- A migration, such as from a list of tags to a set, also has new data at new paths. A script that
-- was rolled back has at most a default there, such as 0. A migration that has failed has far too
-- little there, such as only a version number.

local digest = require "hearsay.digest"
local dispatch = require "hearsay.dispatch"
local hashes = require "hearsay.raft.hashes"
local json = require "hearsay.json"
local sorted = require "hearsay.sorted"
local text_parts = require "hearsay.internal.text_parts"

local MAX_NAMES, MAX_KEY = 3, 24 -- paths in a report, and bytes of each key in them
local MAX_MERGED = 10 -- dropped values that one new value may replace
local ROOT, ITEM = 1, 2 -- hashes of the steps of a path that have no key
local IS_DEFAULT = { [0] = true, [""] = true, [false] = true, [json.null] = true }

---@alias raft.Lines fun(): (fun(): string?) Returns a new iterator over a state's lines of JSON.

local dropped = {}

-- Returns the table that a string of JSON stands for, or else the value itself.
---@param value any
---@return any
local function unpacked(value)
  return type(value) == "string" and value:find("^[[{]") and json.decode(value) or value
end

---@param path integer
---@param key string|integer
---@return integer
local function path_to(path, key)
  return hashes.pair(path, type(key) == "string" and digest.bytes(key) or ITEM)
end

-- Adds `step` to the counts of a value and of all that it contains. Two states may be split into
-- different parts, so for a table the count of its path only shows that the saved state has one.
---@param paths table<integer, integer> counts by hash
---@param values table<integer, integer> counts by hash
---@param step integer 1 for the saved state, and -1 for the snapshot
---@param path integer
---@param value any
local function count(paths, values, step, path, value)
  dispatch.next_slice()
  value = unpacked(value)
  local hash, is_table = hashes.stored(value), type(value) == "table"
  values[hash] = (values[hash] or 0) + step
  if step > 0 or not (is_table and paths[path]) then
    paths[path] = (paths[path] or 0) + step
  end
  if is_table then
    for key, member in pairs(value) do
      count(paths, values, step, path_to(path, key), member)
    end
  end
end

-- Counts the values that only one of the two states has, except for defaults.
---@param paths table<integer, integer> counts by hash
---@param values table<integer, integer> counts by hash
---@param step integer with which that state was counted
---@param lines raft.Lines of that state
---@return integer
local function count_unique(paths, values, step, lines)
  local found = 0
  local function visit(path, value)
    dispatch.next_slice()
    value = unpacked(value)
    if type(value) == "table" then
      for key, member in pairs(value) do
        visit(path_to(path, key), member)
      end
    elseif not IS_DEFAULT[value] and step * (paths[path] or 0) > 0
      and step * (values[hashes.stored(value)] or 0) > 0 then
      found = found + 1
    end
  end
  for line in lines() do
    visit(ROOT, (json.decode(line)))
  end
  return found
end

--- Compares a snapshot with the state that the script saves. It needs memory for each value.
---@param snapshot raft.Lines
---@param saved raft.Lines
---@return string? paths the first few that were dropped; nil if none was
---@return boolean? is_migration
function dropped.find(snapshot, saved)
  local paths, values, names, room = {}, {}, {}, MAX_NAMES
  for line in saved() do
    count(paths, values, 1, ROOT, (json.decode(line)))
  end
  for line in snapshot() do
    count(paths, values, -1, ROOT, (json.decode(line)))
  end

  local function search(path, name, value)
    dispatch.next_slice()
    value = unpacked(value)
    if room == 0 or names[name] or type(value) == "table" and next(value) == nil then
      return
    elseif paths[path] < 0 and values[hashes.stored(value)] < 0 then
      names[name], room = true, room - 1
    elseif json.is_array(value) then
      for _, item in ipairs(value) do
        search(hashes.pair(path, ITEM), name .. "[]", item)
      end
    elseif type(value) == "table" then
      dispatch.next_slice(true)
      for _, key in ipairs(sorted.keys(value)) do
        local shown = #key > MAX_KEY and text_parts.at(key, 0, MAX_KEY) or key
        search(hashes.pair(path, digest.bytes(key)), name .. "." .. shown:gsub("%c", "?"),
          value[key])
      end
    end
  end
  for line in snapshot() do
    search(ROOT, "state", (json.decode(line)))
  end
  if not next(names) then
    return nil
  end
  local added = count_unique(paths, values, 1, saved)
  local is_migration = added > 0 and count_unique(paths, values, -1, snapshot) <= MAX_MERGED * added
  return table.concat(sorted.keys(names), ", "), is_migration
end

return dropped
