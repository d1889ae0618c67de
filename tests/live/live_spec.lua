-- #slow
-- ./live with a server of its own. It needs nats-server, and ./live needs the library of NATS.

local json = require "hearsay.json"
local machine = require "hearsay.machine"
local shell = dofile("tests/helpers/shell.lua")

describe("./live", function()
  local sh = shell.open()
  local lab = dofile("tests/live/lab.lua")(sh)
  local url

  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  -- Starts a server on a free port and returns its URL.
  local function serve(name, options)
    return lab.serve(name, options).url
  end

  -- Runs a cluster of three nodes in the background. Their output is in the files h0, h1 and h2.
  local function start(cluster, program, options)
    for i = 0, 2 do
      lab.spawn(("sh -c 'cd %s && exec %s/live node --nats %s --cluster %s %s -- %s/%s'"):format(
        sh.folder, sh.root, url, cluster, options or "", sh.root,
        (program:gsub(" challenges", function() return " " .. sh.root .. "/challenges" end))),
        cluster .. i)
    end
  end

  local function ask(cluster, id, body)
    return sh:run(("./live ask --nats %s --cluster %s %s '%s'"):format(url, cluster, id, body))
  end

  local function wait_for(cluster)
    for _ = 1, 3000 do
      if ask(cluster, "n0", '{"type": "live_status"}').out:find('"is_ready":true') then
        return
      end
      machine.wait(0.1)
    end
    error("it does not run: " .. sh:read(cluster .. 0) .. sh:read("server/log"))
  end

  setup(function()
    url = serve("server", "-js -sd " .. sh:path("values"))
  end)

  teardown(function()
    lab.close()
    sh:close()
  end)

  -- Returns the last line and the exit status of the first of three nodes.
  local function ending(options, program)
    local ran = sh:run(("./live node %s -- %s"):format(options, program))
    return ran.err:match("hearsay: ([^\n]*)\n$"), ran.status
  end

  it("carries messages between programs, and requests of clients", function()
    start("one", "./node challenges/broadcast_3d.lua")
    wait_for("one")
    assert.equal('{"type":"broadcast_ok","in_reply_to":1}\n',
      ask("one", "n1", '{"type": "broadcast", "message": 7}').out)
    assert.same({ 7 }, lab.await("the arrival of the value", function()
      local values = json.decode(ask("one", "n2", '{"type": "read"}').out).messages
      return values[1] and values
    end))
    local refused = ask("one", "n2", '{"type": "live_kill"}')
    assert.same({ 1, "n2 runs without --allow-faults" },
      { refused.status, json.decode(refused.out).text })
    assert.equal("the cluster one has its 3 nodes",
      (ending("--cluster one --nats " .. url, "./node challenges/echo_1.lua")))
    assert.matches("^n1 is taken, by ", (ending("--id n1 --cluster one --nats " .. url, "cat")))
  end)

  it("is judged by the bench, with its services, twice", function()
    start("two", "./node challenges/variants/lin_kv_service.lua",
      "--allow-faults --allow-unsynced")
    wait_for("two")
    local command = ("./sim test --live %s/two -w lin-kv --rate 50 --time-limit 3 --json "
      .. "--store %s --concurrency 2n "
      .. "--nemesis kill,pause,partition --nemesis-interval 1"):format(url,
      sh:path("store"))
    for _ = 1, 2 do
      -- Each run must be valid, but a busy machine may send few messages in three seconds.
      lab.await("a run with over 100 messages", function()
        local results = json.decode(sh:run(command).out)
        assert.is_true(results["valid?"], results["verdict-record"].headline)
        return results.net.servers["send-count"] > 100
      end)
    end
    assert.equal(12, json.decode(ask("two", "n0", '{"type": "live_cut"}').out).code)
    assert.equal(0, ask("two", "lin-kv", '{"type": "write", "key": "k", "value": 5}').status)
    assert.equal(5, json.decode(ask("two", "lin-kv", '{"type": "read", "key": "k"}').out).value)
  end)

  it("is judged by a workload's model", function()
    start("model", "./node challenges/unique_ids_2.lua", "--allow-faults")
    wait_for("model")
    local function verdict(fits)
      local workload = sh:write("ids.lua", ([[
        local workload = require("sim.workloads").from_fields { generate = {} }
        workload.model = { init = function() return {} end,
          key = function(op) return op.result and tostring(op.result.id) or "unknown" end,
          step = function(state, op)
            state.count = (state.count or 0) + 1
            return not op.result or state.count == %d
          end }
        return workload]]):format(fits))
      local ran = sh:run(("./sim test --live %s/model -w %s --rate 20 --time-limit 1 --json "
        .. "--store %s"):format(url, workload, sh:path("store")))
      return assert(json.decode(ran.out), ran.err).workload["valid?"]
    end
    assert.same({ true, false }, { verdict(1), verdict(2) })
  end)

  it("is judged by what it does after a late reply, too", function()
    local script = sh:write("late.lua", [[
      local node = require "hearsay"
      local is_late = true
      node.on("echo", function(msg)
        if is_late then
          is_late = false
          node.sleep(5.2) -- the client has left after 5 s
        end
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    start("late", "./node " .. script, "--allow-faults")
    wait_for("late")
    local results = json.decode(sh:run(("./sim test --live %s/late -w echo --rate 10 "
      .. "--time-limit 7 --json --store %s"):format(url, sh:path("store"))).out)
    assert.same({ 3, {} }, { results.stats["info-count"], results.warnings })
  end)

  it("says in one line what is wrong", function()
    local alone = "--nodes 1 --cluster wrong --nats " .. url
    local locked = serve("locked", "--user me --pass secret")
    assert.same({ locked .. ": Authorization Violation", 255 },
      { ending("--nats " .. locked, "cat") })
    assert.same({ "n0 nothing could not be started: No such file or directory", 1 },
      { ending(alone, "nothing") })
    assert.matches("To run a script, write: %-%- .*node mine.lua$", (ending(alone, "mine.lua")))
    assert.same({ "n0 exited with status 3", 1 }, { ending(alone, "sh -c 'exit 3'") })
    assert.matches("^n0 wrote a line that is not a message %(it is not JSON: .*%): hi$",
      (ending(alone, "echo hi")))
  end)

  -- A get crashes nats-server 2.9 while another node is still creating the bucket.
  it("reads from a new bucket only after a put", function()
    ending("--nodes 1 --nats " .. serve("traced", "-V -js -sd " .. sh:path("traced")), "true")
    local trace = sh:read("traced/log")
    assert.is_true(trace:find("PUB $KV.", 1, true) < trace:find("STREAM.MSG.GET", 1, true))
  end)

  it("starts a program again that ended, when it is told to", function()
    local pid = lab.spawn(("./live node --restart --nodes 1 --cluster again --nats %s -- false")
      :format(url), "again")
    lab.await("the second end", function() return (sh:read("again") or ""):find("in 2 s\n") end)
    sh:run("kill " .. pid)
    assert.matches("n0 exited with status 1; it starts again in 1 s\n.*it starts again in 2 s\n",
      sh:read("again"))
  end)

  it("takes passwords and certificates", function()
    sh:run(("cd %s && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost "
      .. "-addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem"):format(sh.folder))
    local port = serve("safe", ("--user bob --pass secret --tls --tlscert %s --tlskey %s"):format(
      sh:path("cert.pem"), sh:path("key.pem"))):match("%d+$")
    local function reply(place, options)
      return sh:run(("NATS_URL=tls://%s:%s ./live ask n0 '{}' %s"):format(place, port, options)).err
    end
    local ca = "--ca " .. sh:path("cert.pem")
    assert.equal("hearsay: n0 is not running in the cluster demo\n",
      reply("bob:secret@localhost", ca))
    assert.matches("Authorization Violation", reply("localhost", ca))
    assert.matches("SSL", reply("bob:secret@localhost", ""))
  end)
end)
