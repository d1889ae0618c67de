-- #full
-- The sockets of a server: that they behave as Linux's do, also under faults, and are never real.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("the sockets of a server", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function command(words)
    return shell.quote(("command=%s %s/sockets/%s"):format(lab.python, sh.folder, words))
  end

  local function play(scene, options)
    return sh.test(("sockets/peers.lua %s %s"):format(command("peers.py " .. scene), options))
  end

  -- On a busy machine Linux may deliver a segment late, so the real run has three tries.
  local function compare(words)
    local results, virtual = sh.test(("sockets/once.lua python=%s %s --time-limit 1"):format(
      lab.python, command(words)))
    local real
    for _ = 1, 3 do
      real = real == virtual and real or sh:run(("%s %s/sockets/%s"):format(lab.python, sh.folder,
        words)).out
    end
    assert.same(shell.lines(real), shell.lines(virtual))
    assert.same({}, results.warnings)
    return virtual
  end

  it("give the answers that they give on 127.0.0.1", function()
    assert.matches("^refused ECONNREFUSED\n.*\ninterfaces %(%(1, 'lo'%)", compare("corners.py"))
  end)

  it("also with options, control messages, batches and edge-triggered epoll", function()
    assert.matches("^presets .*\nlisted_by_ss [^\n]*\n$", compare("options.py"))
  end)

  it("as do Unix datagrams, SIGIO, FIFOs, inotify and asynchronous I/O", function()
    assert.matches("^unix_datagrams .*\nasync_waits [^\n]*\n$", compare("local.py"))
  end)

  it("also in random sequences of calls", function()
    local last = os.getenv("SEEDS") or 30
    assert.matches(("\n%d 59 [^\n]*\n$"):format(last), compare("sequences.py 1 " .. last))
  end)

  it("have the addresses and names of the nodes", function()
    assert.equal("127.1.0.1 ('127.1.0.2', 7) n1 [(1, 'lo'), (2, 'eth0')] ECONNREFUSED "
      .. "EADDRNOTAVAIL\n", select(2, play("names", "--rate 0 --time-limit 1")))
  end)

  it("are never real, and reach no other address", function()
    local ran = sh:run(("%s watch_sockets.py %s/sim %s"):format(lab.python, shell.quote(sh.root),
      lab.python), { cwd = sh:path("sockets") })
    assert.matches("held: ['UNIX'] True here: ['TCP', 'UDP']\nreached: 0\n", ran.out, 1, true)
    assert.matches("✔ VALID", ran.out)
    assert.matches("n0: it tried to reach 127%.9%.9%.9:%d+, which is outside",
      (ran.out:gsub("%s+", " ")))
    assert.matches("^127.0.0.1 ECONNREFUSED 1\n127.9.9.9 ENETUNREACH ENETUNREACH\n"
      .. "EAFNOSUPPORT None\n", sh:read("sockets/store/latest/node-logs/n0.log"))
  end)

  it("name an option that they refuse", function()
    local results, log = play("unsupported", "--time-limit 1")
    assert.same({ true, "ENOPROTOOPT" }, { results["valid?"], log:match("%u+") })
    assert.matches("called getsockopt for TCP_SAVED_SYN", results.warnings[1].text)
  end)

  describe("tell a peer", function()
    local function seen(fault)
      return shell.lines(select(2, play("outage", ("--rate 0 --time-limit 45 --faults %s:n1@1-20")
        :format(fault))))
    end

    it("of a kill at once", function()
      assert.same({ "at once: True", "connect: ECONNREFUSED", "unacknowledged: 0", "write: EPIPE",
        "read: b''", "afterwards: b'' b'z'" }, seen("kill"))
    end)

    it("of a power failure only by time-outs, and by a reset after the restart", function()
      assert.same({ "at once: False", "connect: time-out", "unacknowledged: 1", "write: ETIMEDOUT",
        "read: ETIMEDOUT", "afterwards: ECONNRESET b'z'" }, seen("power"))
    end)

    it("nothing of a pause", function()
      assert.same({ "at once: False", "connect: True", "unacknowledged: 0", "write: 1",
        "read: time-out", "afterwards: b'y' b'z'" }, seen("pause"))
    end)
  end)

  it("hold a writer back while its peer does not read", function()
    assert.equal("held back: True whole: True\n",
      select(2, play("flood", "--rate 0 --time-limit 30 --faults pause:n1@1-20")))
  end)

  for i, options in ipairs({
    "--nemesis loss,duplicate,reorder --latency 5 --latency-dist exponential",
    "--nemesis partition,one-way,spike,pause,stall,skew",
    "--nemesis kill,power --network datacenter",
    "--adversary delay,drop,replay,hold,cut --latency 2",
  }) do
    it("keep streams whole and in order with " .. options, function()
      local words = "--rate 4 --time-limit 8 --nemesis-interval 1 " .. options
      local results, log = play("none", words)
      assert.is_true(results["valid?"])
      assert.matches("same %d%d%d%d%d", log)
      assert.not_matches(options:find("kill") and "DIFFERENT" or "[Dc][Iu]", log)
      if i % 2 == 1 then
        local again, log_again = play("none", words)
        assert.same({ results.fingerprint, log }, { assert(again.fingerprint), log_again })
      end
    end)
  end

  it("let a fault aim at the kind that the file gives a message", function()
    local results = play("none", "--rate 10 --time-limit 3 --faults drop=byte_back:n1/n0@0-3")
    assert.is_true(results["valid?"])
    local sent, received = {}, 0
    for line in sh:read("store/latest/messages.jsonl"):gmatch("[^\n]+") do
      if line:find('"src":"n1"') and line:find('"kind":"byte_back"') then
        sent[#sent + 1] = line:find('"event":"send"')
        received = received + (line:find('"event":"recv"') and 1 or 0)
      end
    end
    assert.same({ true, #sent - 1 }, { #sent > 1, received })
  end)

  it("leave only the beginnings of long segments in the journal", function()
    play("none", "--time-limit 1")
    local cut = 0
    for line in sh:read("store/latest/messages.jsonl"):gmatch("[^\n]+") do
      assert.is_true(#line < 2200)
      cut = cut + (assert(json.decode(line)).message.body.is_cut and 1 or 0)
    end
    assert.is_true(cut > 20)
  end)

  it("leave valid JSON in the journal, wherever a segment ends", function()
    sh:write("sizes.py", [[if True:
      import socket
      link = socket.create_server(("0.0.0.0", 7)).accept()[0]
      for size in link.makefile():
        link.sendall(b"a" * int(size))]])
    sh:write("sizes.lua", ([[require "sim.server"
      return { workload = "echo", programs = { "%s -S {dir}/sizes.py" },
        operations = { echo = function(node, request)
          for size = 1800, 1900 do
            node:connect(7):send(size .. "\n")
            node:connect(7):read(size)
          end
          return { echo = request.echo }
        end } }]]):format(lab.python))
    sh.test([=[sizes.lua --no-report --time-limit 1 --load '[[0,0,"echo","a"]]']=])
    local journal, was_cut = sh:read("store/latest/messages.jsonl"), {}
    for line in journal:gmatch("[^\n]+") do
      was_cut[#line > 2000 and assert(json.decode(line)).message.body.is_cut == true] = true
    end
    assert.same({ [true] = true, [false] = true }, was_cut)

    local as_in_0_8_0 = journal:gsub('a"}}}\n', 'a"","is_cut":true}}}\n', 1)
      :gsub('a"}}}\n', 'a"}","is_cut":true}}}\n', 1)
    assert.not_equal(journal, as_in_0_8_0)
    sh:write("store/latest/messages.jsonl", as_in_0_8_0)
    assert.matches("✔ VALID", sh.sim("check").out)
  end)
end)
