-- The values that the release's services stored in NATS are there for today's, and can be changed.
-- The check starts a server of its own.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local VALUES = { 1, 1.0, "1", "é", false, json.null, json.array(), { a = { 1, 2 } } }

-- Starts a program in the background. It ends when the result is closed.
local function start(release, side, command)
  local pid = release:output(side, command .. " >>log 2>&1 & echo $!"):match("%d+")
  return setmetatable({}, { __close = function()
    release:run(side, ("kill %s; for i in $(seq 100); do kill -0 %s || break; sleep 0.02; done")
      :format(pid, pid))
  end })
end

-- Runs a server on the old folder's values and a side's services. Calls `use` with a function that
-- asks them.
local function with_services(release, side, use)
  release:output("old", "rm -f *.ports")
  local _ <close> = start(release, "old",
    "nats-server -a 127.0.0.1 -p -1 --ports_file_dir . -js -sd values")
  local url = json.decode(release:output("old",
    "until grep -qs nats *.ports; do sleep 0.02; done; cat *.ports")).nats[1]
  local _ <close> = start(release, side, "./live services --nats " .. url
    .. (side == "new" and " --allow-unsynced" or ""))
  local function try(service, body)
    local ran = release:run(side, ("./live ask --nats %s %s %s"):format(url, service,
      shell.quote(json.encode(body))))
    return ran.status == 0 and json.decode(ran.out), ran.err .. ran.out
  end
  for _ = 1, 50 do
    if try("lin-tso", { type = "ts" }) then
      break
    end
    release:run(side, "sleep 0.1")
  end
  return use(function(service, body) return assert(try(service, body)) end)
end

local function each_key(visit)
  local found = json.array()
  for _, service in ipairs({ "lin-kv", "seq-kv", "lww-kv" }) do
    for i, value in ipairs(VALUES) do
      found[#found + 1] = visit(service, i % 2 == 0 and i or { "key", i }, value)
    end
  end
  return found
end

local buckets = {}

function buckets.lacks(release)
  return release:lacks_live()
end

function buckets.write(release)
  with_services(release, "old", function(ask)
    release:note("values", each_key(function(service, key, value)
      ask(service, { type = "write", key = key, value = value })
      return { value }
    end))
    release:note("ts", ask("lin-tso", { type = "ts" }).ts)
  end)
end

local function read_all(ask)
  return each_key(function(service, key)
    return { ask(service, { type = "read", key = key }).value }
  end)
end

function buckets.read(release)
  local written, ts = release:noted("values"), release:noted("ts")
  local function check(ask, expected, when)
    release:same(expected, read_all(ask), when)
    local next_ts = ask("lin-tso", { type = "ts" }).ts
    release:expect(next_ts > ts, "lin-tso went back")
    ts = next_ts
  end
  local changed = with_services(release, "new", function(ask)
    check(ask, written, "values")
    return each_key(function(service, key, value)
      if type(key) == "table" then
        return { value }
      end
      ask(service, { type = "cas", key = key, from = value, to = { later = value } })
      return { { later = value } }
    end)
  end)
  with_services(release, "new", function(ask) check(ask, changed, "values after a restart") end)
  return ("%d values of the services, and lin-tso's counter"):format(#written)
end

return buckets
