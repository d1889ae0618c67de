-- The counters, to which each write adds 1, and unique ids.

local json = require "hearsay.json"

local subjects = {}

local function read(cluster, id)
  return assert(cluster.nodes:ask(id, { type = "read" })).value
end

for _, name in ipairs({ "g_counter_4", "pn_counter" }) do
  for _, is_durable in ipairs({ false, true }) do
    table.insert(subjects, {
      name = name .. (is_durable and " durable" or ""), script = "challenges/" .. name .. ".lua",
      args = { "durable=" .. tostring(is_durable) }, max_bytes = 20,
      survives = { loss = true, restart = true, disk = is_durable, new_disk = is_durable,
        old_disk = is_durable },
      write = function() return { type = "add", delta = 1 } end,
      lacks = function(cluster, id, acknowledged) -- a sum does not say which, so the newest
        return table.move(acknowledged, read(cluster, id) + 1, #acknowledged, 1, {})
      end,
      check = function(cluster)
        local first = read(cluster, "n0")
        for _, id in ipairs(cluster.ids) do
          local value = read(cluster, id)
          if value ~= first or value > #cluster.writes then
            return ("n0 counts %d and %s %d, of %d adds"):format(first, id, value, #cluster.writes)
          end
        end
      end,
    })
  end
end

table.insert(subjects, {
  name = "unique_ids_2", script = "challenges/unique_ids_2.lua", args = { "counter" },
  max_bytes = 20, survives = { loss = true, restart = true },
  write = function() return { type = "generate" } end,
  lacks = function() return {} end,
  check = function(cluster)
    local is_given = {}
    for _, write in ipairs(cluster.acknowledged) do
      local id = json.encode(write.reply.id)
      if is_given[id] then
        return "the id " .. id .. " was given out twice"
      end
      is_given[id] = true
    end
  end,
})

return subjects
