-- The examples on the replicated map. Each write adds an element to one of a few sets.

local lists = require "hearsay.internal.lists"

local SETS = 4
local SHORT_TTL, LONG_TTL = 3, 1e6 -- seconds

local function set_of(write)
  return "set " .. write.serial % SETS
end

-- The serials of the writes that a node shows.
local function shown(cluster, id, request, key, field)
  local serials = {}
  for set = 0, SETS - 1 do
    local reply = assert(cluster.nodes:ask(id, { type = request, [key] = "set " .. set }))
    for _, text in ipairs(reply[field]) do
      serials[tonumber(text:match("^%d+"))] = true
    end
  end
  return serials
end

local function is_short(serial)
  return serial % 3 == 0
end

local cart = {
  name = "cart", script = "challenges/examples/cart.lua", grows = true,
  survives = { loss = true, restart = true, disk = true, new_disk = true, old_disk = true,
    low_memory = true },
  write = function(write, text) return { type = "add", cart = set_of(write), item = text } end,
  lacks = function(cluster, id, acknowledged)
    local has = shown(cluster, id, "read", "cart", "items")
    return lists.filter(acknowledged, function(write) return not has[write.serial] end)
  end,
}

local registry = {
  name = "registry", script = "challenges/examples/registry.lua", grows = true,
  survives = { loss = true, restart = true, low_memory = true },
  write = function(write, text)
    return { type = "register", service = set_of(write), address = text,
      ttl = is_short(write.serial) and SHORT_TTL or LONG_TTL }
  end,
  lacks = function(cluster, id, acknowledged)
    local has = shown(cluster, id, "lookup", "service", "addresses")
    return lists.filter(acknowledged,
      function(write) return not has[write.serial] and not is_short(write.serial) end)
  end,
  check = function(cluster)
    for _, id in ipairs(cluster.ids) do
      for serial in pairs(shown(cluster, id, "lookup", "service", "addresses")) do
        if is_short(serial) then
          return ("the address %d has not expired at %s"):format(serial, id)
        end
      end
    end
  end,
}

return { cart, registry }
