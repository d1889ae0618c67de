-- #full
-- Mistakes of programs that Maelstrom shows only sometimes, or that would make a run endless.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

describe("a program", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  it("is warned if it writes to a peer that has had no init", function()
    sh:write("hasty.py", [[
import json, sys
def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    m = json.loads(line)
    if "msg_id" in m["body"]:
        send(m["dest"], m["src"], type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"])
    if m["body"]["type"] == sys.argv[1]:
        for peer in ["n1", "n2", "n3"]:
            send(m["dest"], peer, type="hello")
]])
    local function screen(when)
      return (sh.sim(("test -w echo --node-count 4 --rate 5 --time-limit 1 --virtual-time "
        .. "--bin '%s hasty.py %s'"):format(lab.python, when)).out:gsub("%s+", " "))
    end
    assert.matches("Before init: .* before that node got its init", screen("init"))
    assert.not_matches("had its init", screen("echo"))
  end)

  it("that answers itself for ever ends the run", function()
    local results = sh.test("-w echo --node-count 1 --bin cat")
    assert.matches("storm: .* messages are 100%% init", results.exceptions.exceptions[1].text)
  end)

  describe("that passes each broadcast on", function()
    local function test(mode, options)
      sh:write("flood.py", [[
import json, sys
seen = set()
def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    m = json.loads(line)
    me, body = m["dest"], m["body"]
    if body["type"] == "init":
        peers = [id for id in body["node_ids"] if id != me]
    elif body["type"] == "broadcast" and sys.argv[1] == "hops":
        seen.add(body["message"])
        hops = body.get("hops", 0) + 1
        for peer in peers if hops <= 14 else []:
            send(peer, type="broadcast", message=body["message"], hops=hops)
    elif body["type"] == "broadcast" and (sys.argv[1] == "always" or body["message"] not in seen):
        seen.add(body["message"])
        for peer in peers:
            send(peer, type="broadcast", message=body["message"])
    if "msg_id" in body:
        more = {"messages": sorted(seen)} if body["type"] == "read" else {}
        send(m["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)
]])
      return (sh.test(("-w broadcast --time-limit 1 --no-report %s --bin '%s flood.py %s'"):format(
        options, lab.python, mode)))
    end

    it("is a storm after a few thousand messages, if it also passes on duplicates", function()
      local results = test("always", "--node-count 3 --rate 10")
      assert.matches("storm: messages keep multiplying.* 100%% broadcast",
        results.exceptions.exceptions[1].text)
      assert.is_true(results.net.servers["send-count"] < 20000)
    end)

    it("is no storm if it passes on duplicates up to a hop limit", function()
      local results = test("hops", "--node-count 3 --rate 3 --seed 1")
      assert.is_true(results["valid?"])
      assert.is_true(results.net.servers["send-count"] > 30000)
    end)

    it("is no storm if it drops duplicates, however many messages wait", function()
      assert.is_true(test("once", "--node-count 12 --rate 300 --latency 500")["valid?"])
    end)
  end)

  it("cannot be judged when the machine has too few descriptors", function()
    sh:write("files.py", [[
import os
try:
    for i in range(64):
        os.close(os.open("f%d" % i, os.O_CREAT | os.O_WRONLY))
        os.close(os.open("/proc/self/stat", os.O_RDONLY))
finally:
    os._exit(1)
]])
    local results = sh.test(("-w echo --node-count 1 --bin '%s files.py'"):format(lab.python),
      "ulimit -n 64;")
    assert.equal("unknown", results["valid?"])
    assert.equal("engine", results.exceptions.exceptions[1].code)
    assert.matches("more than this machine allows of open files", results["cannot-judge"])
  end)

  it("cannot be judged when it cannot be started", function()
    sh:write("orphan", "#!./interpreter\n")
    sh:write("interpreter", "#!/no/such/shell\n")
    sh:run("chmod +x orphan interpreter", { cwd = sh.folder })
    local results = sh.test("-w echo --node-count 1 --bin ./orphan")
    assert.equal("unknown", results["valid?"])
    assert.matches("^n0: it could not be started: .*No such file", results["cannot-judge"])
  end)

  it("gets real time in a challenge if virtual time cannot judge it", function()
    sh:write("ends.py", 'import socket\nsocket.socket().bind(("127.0.0.1", 0))\n')
    local ran = sh.sim(("challenge 1 '%s ends.py'"):format(lab.python))
    assert.matches("runs again in real time", ran.err)
    assert.matches("1 seed passed in real time", ran.out)
  end)
end)
