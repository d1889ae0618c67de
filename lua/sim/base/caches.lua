--- Lists the caches that depend on the user's files. A module registers its cache when it is
--- loaded. `watch` clears all of them before each run, so that the run sees the saved files.

local caches = {}

---@type fun()[]
local clearers = {}

--- Registers a cache that a saved file could make stale.
---@param clear fun() empties the cache
function caches.register(clear)
  table.insert(clearers, clear)
end

--- Empties every registered cache.
function caches.clear()
  for _, clear in ipairs(clearers) do
    clear()
  end
end

return caches
