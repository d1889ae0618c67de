local shell = dofile("tests/helpers/shell.lua")

describe("a script in real time", function()
  local sh = shell.open(teardown)

  it("has a disk, which is gone after the run", function()
    sh:write("disk.lua", [[local node = require "hearsay"
      local disk
      node.on_init(function() disk = assert(require("hearsay.log").open("echoes")) end)
      node.on("echo", function(msg)
        disk:append("all", msg.body.echo)
        assert(disk:sync())
        return { type = "echo_ok", echo = msg.body.echo }
      end)]])
    local ran = sh:run(("mkdir tmp && TMPDIR=$PWD/tmp %s/sim test disk.lua --real-time --strict "
      .. "-w echo --node-count 1 --rate 20 --time-limit 0.5 --no-report && rmdir tmp")
      :format(shell.quote(sh.root)), { cwd = sh.folder })
    assert(ran.status == 0, ran.out .. ran.err)
  end)
end)
