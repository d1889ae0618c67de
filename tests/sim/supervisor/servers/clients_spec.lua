-- #servers
-- Lua clients against real servers and libraries: the protocols, and the mistakes of a server file.

local json = require "hearsay.json"
local msgpack = require "sim.server.protocols.msgpack"
local shell = dofile("tests/helpers/shell.lua")
local streams = require "sim.server.protocols.stream"

describe("a client", function()
  local sh = shell.open(teardown)
  local REDIS = "redis-server --protected-mode no --appendonly yes --appendfsync always"
  local ADD = 'node:resp(6379, "INCRBY", "sum", request.delta)'

  local function sim(arguments)
    local ran = sh:run(("%s/sim %s"):format(sh.root, arguments), { cwd = sh.folder })
    return (ran.out .. ran.err):gsub("%s+", " "), ran.status
  end

  -- Line 2 has the program, line 3 ready, and line 4 the body of add.
  local function write(program, add, more)
    sh:write("mine.lua", ([[require "sim.server" return { workload = "g-counter",
      programs = { %q },
      ready = function(node) return node:resp(6379, "PING") end,
      operations = { add = function(node, request) %s end,
        read = function(node) return { value = node:resp(6379, "INCRBY", "sum", 0) } end }, %s }]])
      :format(program, add, more or ""))
  end

  for expected, case in pairs({
    [":2: .*left the foreground"] = { REDIS .. " --daemonize yes", ADD },
    [":2: before it was ready, n0 exited.*Bad directive"] = { REDIS .. " --apendonly yes", ADD },
    [':3: .*the last reply of n0:6379 was "%-DENIED'] = { "redis-server", ADD },
    [":3: .*listens only on 127.0.0.1"] = { REDIS .. " --bind 127.0.0.1", ADD },
    [':4: the client loops.*"%+OK"'] = { REDIS,
      'repeat until node:resp(6379, "SET", "a", 1) == "ok"' },
    [':4: add reports success.*"%-ERR unknown command'] = { REDIS, (ADD:gsub("INCRBY", "INC")) },
  }) do
    it("gets no verdict for the mistake " .. expected, function()
      write(table.unpack(case))
      local text, status = sim("test mine.lua --time-limit 3")
      assert.equal(255, status, text)
      assert.matches("mine.lua" .. expected, text)
    end)
  end

  it("that swallows an error is named by the story, and the fault is not", function()
    write(REDIS, ("pcall(function() %s end)"):format(ADD))
    local text = sim("shrink mine.lua --time-limit 3 --faults kill@1-2 "
      .. [[--load '[ [1.5,0,"add",3] ]']])
    assert.matches("swallows an error, and reports the add as ok: n0:6379: connection refused",
      text)
    assert.not_matches("causes? this failure", text)
  end)

  it("gets power failures from explore if only the last node has a disk", function()
    sh:write("last.lua", [[local server = require "sim.server"
      local function generate(_, _, nodes)
        return { id = nodes[2]:resp(6379, "INCR", "n") or server.fail("crash") }
      end
      return { workload = "unique-ids", nodes = { 2 }, operations = { generate = generate },
        programs = function(node)
          return { node.index == 1 and "sleep 1d"
            or "redis-server --protected-mode no --appendonly yes --appendfsync no" }
        end }]])
    assert.matches("INVALID.*power", (sim("explore last.lua --seeds 40 --no-shrink")))
  end)

  it("speaks RESP 3 with Redis, and sends it exact numbers", function()
    write(REDIS .. " --enable-debug-command yes", ADD, [[setup = function(nodes)
      local function ask(...) return (nodes[1]:resp(6379, ...)) end
      local function of(kind) return ask("DEBUG", "PROTOCOL", kind) end
      assert(ask("INCRBY", "a", 10 / 2) == 5)
      assert(ask("HELLO", 3).proto == 3)
      assert(ask("ZINCRBY", "z", 1767225600.123456, "m") == 1767225600.123456)
      assert(of("true") == true and of("false") == false and of("null") == false)
      assert(of("map")[1] == true and #of("set") == 3 and of("bignum"):find("^%d+$"))
      assert(of("verbatim"):find("^This") and of("attrib"):find("^Some"))
      assert(of("push"):find("^Some") and ask("PING") == "PONG")
    end]])
    assert.matches("✔ VALID", (sim("test mine.lua --time-limit 1")))
  end)

  it("speaks HTTP with nginx", function()
    sh:write("web.lua", [[require "sim.server"
      return { workload = "echo", programs = { "nginx -e stderr -p /node -c nginx.conf" },
        files = { ["nginx.conf"] = [=[daemon off; pid pid; events {} http { access_log off;
          client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t;
          scgi_temp_path t; keepalive_requests 3; default_type application/JSON;
          server { listen 80; location /no { return 200 false; } location /none { return 204; }
            location /chunks { ssi on; ssi_types *; return 200 "[1,2]"; } } }]=] },
        operations = { echo = function(node, request)
          assert(node:http(80, "POST", "/no", "0\r\n\r\n", { ["Transfer-Encoding"] = "chunked" })
            == false)
          assert(node:http(80, "HEAD", "/no") == "" and node:http(80, "GET", "/none") == "")
          local body, _, headers = node:http(80, "GET", "/chunks")
          assert(body[2] == 2 and headers["transfer-encoding"] == "chunked")
          return { echo = request.echo }
        end } }]])
    assert.matches("✔ VALID", (sim("test web.lua --time-limit 1")))
  end)

  it("reads MessagePack of Python's library, and writes the same bytes", function()
    local ran = sh:run("/usr/bin/python3 " .. sh:write("pack.py", [[
import json, msgpack
sizes = [1, 2, 3, 15, 16, 31, 32, 255, 256, 65535, 65536]
values = [s * 2 ** b + d for s in (1, -1) for b in range(63) for d in (-1, 0)]
values += [2 ** 63, 2 ** 64 - 1, -2 ** 63, 0.1, None, False, [], {}, ""]
for n in sizes:
    values += ["a" * n, b"\xff" * n, [1] * n, msgpack.ExtType(5, b"x" * n)]
    values.append({i + 1: i for i in range(n)})
print(json.dumps([msgpack.packb(value).hex() for value in values]))
]]))
    local all = assert(json.decode(ran.out), ran.err)
    assert.is_true(#all > 300)
    for _, hex in ipairs(all) do
      local bytes = hex:gsub("..", function(digits) return string.char(tonumber(digits, 16)) end)
      local value = msgpack.read(streams.new(function() return bytes end))
      assert.is_true(bytes == msgpack.encode(value), hex:sub(1, 40))
    end
  end)

  it("of PostgreSQL finds it serializable, unless the file asks for less", function()
    assert.equal(0, select(2, sim("new postgres")))
    local test = "test postgres.lua --time-limit 1 --rate 300 --concurrency 8 --key-count 3 "
      .. "--sync-time 5 --faults power@0.6-0.7 "
    assert.matches("✔ VALID", (sim(test)))
    assert.matches("INVALID", (sim(test .. "isolation=read-committed")))
  end)
end)
