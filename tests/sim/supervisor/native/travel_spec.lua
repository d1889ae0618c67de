-- #full
-- That a server's run does not depend on the rest of the machine, and says what it does depend on.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("the run of a server", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  it("lists only its own temporary files, and opens the user's", function()
    local real = os.tmpname()
    finally(function() os.remove(real) end)
    local command = ("touch /tmp/own; find /tmp /var/tmp /dev/shm /run -mindepth 1; wc -c <%s; "
      .. "ls %s/race"):format(real, sh.folder)
    local _, log = sh.test(("sockets/once.lua python=%s command=%s --time-limit 1"):format(
      lab.python, shell.quote(command)))
    assert.equal("/tmp/own\n0\ngo.mod\nmain.go\n", log)
  end)

  it("hides the processor's vendor from std::random_device, in any register", function()
    if lab.is_arm64 then
      return pending("skipped: it asks for the vendor only on x86-64")
    end
    sh:write("vendor.c", 'int is_intel(int name) { return name == 0x756e6547; } /* "Genu" */')
    sh:write("ask.c", "int is_intel(int); int main(void) { return is_intel(0x756e6547); }")
    assert.equal("1\n", sh:run("cc -O2 -shared -o libstdc++.so.6 vendor.c && "
      .. "cc -o ask ask.c $PWD/libstdc++.so.6 && { ./ask; echo $?; }", { cwd = sh.folder }).out)
    local _, log = sh.test(("sockets/once.lua python=%s 'command=%s; echo $?' --time-limit 1")
      :format(lab.python, sh:path("ask")))
    assert.equal("0\n", log)
  end)

  describe("is replayed", function()
    local function write_server(id)
      sh:write("ids.py", ([[
import socket
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as c:
        c.recv(1)
        c.send(b"%s")
]]):format(id))
    end
    sh:write("ids.lua", ([[
require "sim.server"
return { workload = "unique-ids", nodes = { 1 }, programs = { "%s -S {dir}/ids.py" },
  operations = { generate = function(node)
    local c = node:connect(7000)
    c:send("?")
    return { id = c:rest() }
  end } }]]):format(lab.python))

    local function ending(recorded, before)
      local ran = sh.sim("replay " .. recorded, before)
      assert.equal(0, ran.status, ran.err)
      return ran.out:match("This run.*")
    end

    for recorded, command in pairs({ ["store/latest"] = "test ids.lua --time-limit 1",
      ["found.json"] = "explore ids.lua --seeds 1 --time-limit 1 --json" }) do
      it("from " .. recorded .. ", and names what has changed", function()
        write_server("one")
        sh:write("found.json", sh.sim(command).out)
        assert.equal("This run repeats the recorded one.\n", ending(recorded))
        write_server("two")
        assert.matches("^This run differs[^\n]*\n  PATH has changed; it was [^\n]*\n"
          .. "  %S*/ids.py has changed\n$", ending(recorded, "PATH=$PATH:/more"))
      end)
    end

    it("with the hashes of its interpreter and libraries", function()
      write_server("one")
      sh.sim("test ids.lua --time-limit 1")
      local stored = sh:read("store/latest/run.json")
      local hash, path = shell.output(("cksum $(realpath $(command -v %s))"):format(lab.python))
        :match("(%d+ %d+) (%S+)")
      assert.equal(hash, json.decode(stored).provenance.programs[path])
      assert.matches('/libc%.so%.6": ?"%d+ %d+"', stored)
    end)

    it("unless its record is damaged", function()
      for text, why in pairs({ ['{"failures":7}'] = "expected a finding", ["{"] = "%a",
        ['{"provenance":{"arguments":[1]}}'] = "provenance" }) do
        sh:write("bad.json", text)
        local ran = sh.sim("replay bad.json")
        assert.equal(254, ran.status)
        assert.matches("^hearsay: bad.json: " .. why, ran.err)
      end
    end)
  end)
end)
