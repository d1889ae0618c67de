-- #slow
-- The folder that a host offers its program, and what the status says about it.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("the disk of a node of ./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local function solution(words)
    return ("%s %s/challenges/%s"):format(machines.NODE, sh.root, words)
  end

  local function await_status(cluster, pattern)
    return lab.await(pattern, function()
      local ran = cluster:live("status")
      return ran.out:find(pattern) and ran
    end)
  end

  it("keeps the data of Raft by default, in private files, and is never ignored", function()
    local cluster = machines.cluster("raft", { program = solution("lin_kv.lua") })
    local hosts = cluster:boot_all({ "a", "b", "c" }, "--drain 0.3")
    cluster:insist("any", { type = "write", key = "k", value = 1 })
    assert.not_matches("in memory", await_status(cluster, "\nhealthy").out)
    machines.stop(hosts, "TERM")
    local function find(words)
      return sh:run("find store " .. words, { cwd = sh:path("raft/a") }).out
    end
    assert.matches("raft.log", find("-type f -perm 600"))
    assert.equal("", find("! -perm 600 ! -perm 700"))

    machines.stop({ cluster:boot("new"):said("waits for its data") }, "KILL")
    cluster.program = solution("lin_kv.lua durable=false")
    assert.matches("raft.log", (select(2, cluster:boot("a"):ended())))
    cluster.program = solution("lin_kv.lua")
    cluster:boot_all({ "c", "b", "a" })
    assert.equal(1, cluster:insist("any", { type = "read", key = "k" }).value)
  end)

  it("keeps the values of 3e through a stop of all nodes", function()
    local cluster = machines.cluster("gossip", { program = solution("broadcast_3e.lua") })
    local hosts = cluster:boot_all({ "a", "b", "c" })
    cluster:insist("n0", { type = "broadcast", message = 7 })
    machines.stop(hosts, "KILL")
    cluster:boot_all({ "a", "b", "c" })
    assert.same({ 7 }, lab.await("the value", function()
      local values = cluster:insist("n2", { type = "read" }).messages
      return values[1] and values
    end))
  end)

  it("is offered however the command names the script", function()
    local script = sh.root .. "/challenges/lin_kv.lua"
    local cluster = machines.cluster("ways", { nodes = 1 })
    for i, program in ipairs({ machines.NODE .. " --max-memory 2000000000 " .. script, script,
      ("sh -c 'cd / && exec %s %s'"):format(machines.NODE, script) }) do
      cluster.program = program
      cluster:boot("a", "--cluster c" .. i):said(" runs\n")
      assert.truthy(sh:read(("ways/a/store/live/c%d/n0/n0/raft.log"):format(i)), program)
    end
  end)

  it("is refused by 5c, which would give out an offset twice after a restart", function()
    local cluster = machines.cluster("kafka", { nodes = 1, program = solution("kafka_5c.lua") })
    local host = cluster:boot("a")
    assert.equal(1, (host:ended()))
    assert.matches("kafka_5c_durable", host:log())
  end)

  for _, words in ipairs({ "echo_1.lua", "broadcast_3d.lua durable=false" }) do
    it("need not be writable for " .. words .. ", which needs no --id either", function()
      local name = words:match("^%l+")
      local cluster = machines.cluster(name, { nodes = 1, program = solution(words) })
      machines.stop(cluster:boot_all({ "a" }), "KILL")
      sh:run("mkdir b; touch b/store", { cwd = sh:path(name) }) -- no folder can be made there
      assert.equal("n0", cluster:boot("b"):id())
      assert.matches("\nn0 has opened no file, and keeps its data in memory, except what it "
        .. "writes to a service\n",
        await_status(cluster, "\nhealthy").out)
      assert.is_true(json.decode(cluster:live("status", "--json").out).nodes[1].is_in_memory)
    end)
  end

  it("says why it cannot be written, if the script needs it", function()
    local cluster = machines.cluster("needed", { nodes = 1, program = solution("lin_kv.lua") })
    sh:run("mkdir -p needed/a; touch needed/a/store", { cwd = sh.folder })
    cluster:boot("a"):said("A node that keeps data needs a writable working directory"):ended()
  end)

  it("has synced parents, and a claim file that only a rename changes", function()
    if not os.execute("strace -o /dev/null true 2>/dev/null") then
      return pending("skipped: there is no strace")
    end
    local cluster = machines.cluster("traced", { nodes = 1, program = "true",
      prefix = "strace -y -o trace -e trace=fsync,fdatasync,ftruncate,/^rename" })
    cluster:boot("a"):ended()
    local calls = {}
    for name, path in sh:read("traced/a/trace"):gmatch('(%l+)%d?%([^\n]*[<"]([^\n<>"]*)[>"]%)') do
      local call = name:find("sync") and "sync" or name:gsub("at$", "")
      if not path:find("/%.$") then -- system.is_folder tries to rename FOLDER/.
        table.insert(calls, call .. " " .. path:match("[^/]*$"))
      end
    end
    assert.same({ "sync a", "sync store", "sync live", "sync n0.claim+new", "rename n0.claim",
      "sync demo", "sync demo" }, calls)
  end)

  local WRITER = machines.NODE .. " " .. sh:write("writer.lua", [[
    local log = require "hearsay.log"
    local node = require "hearsay"
    local file
    node.on_init(function() file = assert(log.open("mine.log")) end)
    node.on("broadcast", function(msg)
      file:append("k", msg.body.message)
      return { type = "broadcast_ok" }
    end)]])

  for name, program in pairs({ library = solution("broadcast_3d.lua"), script = WRITER }) do
    it("is not healthy while the writes of the " .. name .. " fail, and then recovers", function()
      if not os.execute("command -v prlimit >/dev/null") then
        return pending("skipped: there is no prlimit")
      end
      local cluster = machines.cluster(name, { nodes = 1, program = program })
      local host = cluster:boot("a"):said(" runs\n")
      await_status(cluster, "\nhealthy")
      sh:run("prlimit --fsize=1: --pid " .. host:program_pid())
      local reply = cluster:ask("n0", { type = "broadcast", message = 1 })
      assert.equal(13, reply.code)
      assert.not_matches("store/live", reply.text)
      assert.equal(1, await_status(cluster, "n0 reports: its writes fail: .*too large.*make room")
        .status)
      assert.matches('\nhearsay_healthy{cluster="demo"} 0',
        cluster:live("status", "--prometheus").out)
      sh:run("prlimit --fsize=unlimited: --pid " .. host:program_pid())
      assert.equal(0, await_status(cluster, "\nhealthy").status) -- without another request
      cluster:insist("n0", { type = "broadcast", message = 2 })
    end)
  end

  it("is not healthy after a log has failed to open, until a log works", function()
    local cluster = machines.cluster("opening", { nodes = 1,
      program = machines.NODE .. " " .. sh:write("opener.lua", [[
        require("hearsay").on("save", function()
          local file <close> = assert(require("hearsay.log").open("mine.log"))
          file:append("k", 1)
          return { type = "save_ok" }
        end)]]) })
    cluster:boot("a"):said(" runs\n")
    sh:run("mkdir -p " .. sh:path("opening/a/store/live/demo/n0/n0/mine.log")) -- a folder
    assert.equal(13, cluster:ask("n0", { type = "save" }).code)
    await_status(cluster, "n0 reports: its writes fail")
    os.remove(sh:path("opening/a/store/live/demo/n0/n0/mine.log"))
    cluster:insist("n0", { type = "save" })
    assert.equal(0, await_status(cluster, "\nhealthy").status)
  end)
end)
