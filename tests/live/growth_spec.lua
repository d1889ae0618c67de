-- #slow
-- A cluster of real hosts grows from three nodes to five, with a full stop.

local shell = dofile("tests/helpers/shell.lua")

-- Each service stores numbers. `has` says whether the reply to `get(n)` shows the number.
local SERVICES = {
  { name = "raft", script = "lin_kv.lua durable=true",
    put = function(n) return { type = "write", key = n, value = n } end,
    get = function(n) return { type = "read", key = n } end,
    has = function(reply, n) return reply.value == n end },
  { name = "cart", script = "examples/cart.lua",
    put = function(n) return { type = "add", cart = "c" .. n, item = n } end,
    get = function(n) return { type = "read", cart = "c" .. n } end,
    has = function(reply, n) return reply.items[1] == n end },
  { name = "kafka", script = "variants/kafka_5c_durable.lua",
    put = function(n) return { type = "send", key = "k", msg = n } end,
    get = function() return { type = "poll", offsets = { k = 0 } } end,
    has = function(reply, n)
      for _, pair in ipairs(reply.msgs.k or {}) do
        if pair[2] == n then
          return true
        end
      end
    end },
}

describe("a cluster that grows from three nodes to five", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  for _, service in ipairs(SERVICES) do
    it("keeps the data of " .. service.name .. ", and takes writes at every node", function()
      local cluster = machines.cluster(service.name, { program =
        ("%s --data {data} %s/challenges/%s"):format(machines.NODE, sh.root, service.script) })
      local written = 0
      for _, names in ipairs({ { "a", "b", "c" }, { "a", "b", "c", "d", "e" } }) do
        cluster.nodes = #names
        local hosts = cluster:boot_all(names)
        for i = 0, #names - 1 do
          written = written + 1
          cluster:insist("n" .. i, service.put(written))
        end
        for i = 0, #names - 1 do
          for n = 1, written do
            lab.await(("%d at n%d"):format(n, i), function()
              return service.has(cluster:insist("n" .. i, service.get(n)), n)
            end)
          end
        end
        lab.await("health", function() return cluster:live("status").out:find("\nhealthy\n") end)
        machines.stop(hosts, "INT")
      end
    end)
  end
end)
