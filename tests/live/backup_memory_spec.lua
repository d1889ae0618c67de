-- #full
-- No process needs more memory for a larger backup. MB=200 sets the larger size, and the spec then
-- prints its figures.

local shell = dofile("tests/helpers/shell.lua")

local LARGE = tonumber(os.getenv("MB")) or 100
local SLACK_MIB = 16

-- Each request stores a megabyte: nine tenths in a log, and one in lin-kv.
local SCRIPT = [[
local kv, node = require "hearsay.kv", require "hearsay"
local log
node.on_init(function() log = assert(require("hearsay.log").open("large.log")) end)
node.on("fill", function(msg)
  for _ = 1, msg.body.megabytes do
    for _ = 1, 9 do log:append("k", ("x"):rep(100000)) end
    assert(kv.lin:write(#log, ("x"):rep(100000)))
  end
  return { type = "fill_ok" }
end)]]

-- Prints the peak memory of a command, in KiB.
local PEAK = "python3 -c 'import resource, subprocess, sys; "
  .. "subprocess.run(sys.argv[1:], check=True, stdout=sys.stderr); "
  .. "print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)' "

describe("a large backup", function()
  if not os.execute("[ -x live ] && [ $(uname) = Linux ] && command -v nats-server >/dev/null") then
    pending("skipped: it needs Linux, ./live and nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  it("needs no more memory than one of a quarter of its size", function()
    local cluster = machines.cluster("large", { nodes = 1,
      program = machines.NODE .. " " .. sh:write("large.lua", SCRIPT) })
    local host = cluster:boot("a"):said(" runs")

    -- Runs a command. Returns its peak memory and that of other processes meanwhile, in MiB.
    local function measure(words, pids)
      for _, pid in pairs(pids) do
        shell.write(("/proc/%s/clear_refs"):format(pid), "5")
      end
      local ran = sh:run(("NATS_URL=%s %s%s/live %s"):format(cluster.server.url, PEAK, sh.root,
        words), { cwd = sh.folder })
      local peaks = { command = assert(tonumber(ran.out), ran.err) / 1024 }
      for name, pid in pairs(pids) do
        peaks[name] = shell.read(("/proc/%s/status"):format(pid)):match("VmHWM:%s*(%d+)") / 1024
      end
      return peaks
    end

    local function peaks_after(megabytes, file)
      assert.equal(0, cluster:live("ask", ([[--timeout 300 n0 '{"type":"fill","megabytes":%d}']])
        :format(megabytes)).status)
      local all = {
        backup = measure("backup " .. file, { host = host.pid, node = host:program_pid(),
          nats = cluster.server.pid }),
        restore = measure("restore --yes " .. file, { host = host.pid, nats = cluster.server.pid }),
      }
      cluster:insist("n0", { type = "fill", megabytes = 0 })
      for step, peaks in pairs(os.getenv("MB") and all or {}) do
        for name, mib in pairs(peaks) do
          print(("%s, %s: %s has %.1f MiB"):format(file, step, name, mib))
        end
      end
      return all
    end

    local small = peaks_after(LARGE // 4, "small.backup")
    local large = peaks_after(LARGE - LARGE // 4, "large.backup")
    assert.is_true(tonumber(sh:run("wc -c <" .. sh:path("large.backup")).out) > LARGE * 1000000)
    for step, peaks in pairs(large) do
      peaks.nats = nil -- it caches the bucket
      for name, mib in pairs(peaks) do
        assert(mib < small[step][name] + SLACK_MIB, ("%s: %s has %.1f MiB, and had %.1f MiB")
          :format(step, name, mib, small[step][name]))
      end
    end
  end)
end)
