-- #slow
-- scripts/isolated, and the tests that depend on it. Nothing here sends a packet to another address
-- than those of the hosts that tests/live/hosts makes.

local isolation = dofile("tests/helpers/isolation.lua")
local page = dofile("tests/project/docs/page.lua")
local shell = dofile("tests/helpers/shell.lua")

local INTERFACES = [[sed -n 's/^ *\([^ :]*\):.*/\1/p' /proc/self/net/dev | ]]
  .. "grep -vxE '(tunl|sit|gre|gretap|erspan|ip_vti|ip6_vti|ip6tnl|ip6gre)0'"

describe("a job of a workflow on Linux", function()
  it("sets HEARSAY_CI if it runs tests, so that it fails without isolation", function()
    local count = 0
    for _, path in ipairs(shell.lines(shell.output("ls .github/workflows/*.yml"))) do
      local jobs = shell.read(path):match("\njobs:(.*)"):gsub("\n  (%w)", "\0%1")
      for job in jobs:gmatch("[^\0]+") do
        if job:find("run: make test") and not job:find("runs%-on: macos") then
          assert.matches("\n      HEARSAY_CI: 1", job, 1, true)
          count = count + 1
        end
      end
    end
    assert.is_true(count >= 3)
  end)
end)

describe("in the namespace of the tests,", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  elseif not os.execute("command -v ip >/dev/null && unshare -rn true") then
    return pending("skipped: it needs ip, and namespaces inside this one")
  end
  local sh = shell.open(teardown)

  -- Runs a command on a pretended machine, which has a network card that leads nowhere.
  local function on_machine(command, user)
    return sh:run(("unshare -rn sh -c 'ip link add card type veth peer name cable && exec \"$@\"' "
      .. "sh unshare --map-user=%d --map-group=%d env -u HEARSAY_CI sh -c %s")
      :format(user or 0, user or 0, shell.quote(command)))
  end

  -- Returns the words that put a stand-in for a program first in the PATH.
  local function with_program(name, script)
    sh:run(("rm -rf bin && mkdir bin && echo %s >bin/%s && chmod +x bin/*")
      :format(shell.quote("#!/bin/sh\n" .. script), name), { cwd = sh.folder })
    return ('PATH=%s:"$PATH" '):format(sh:path("bin"))
  end

  local FORBIDDEN = "echo 'unshare failed: Operation not permitted' >&2; exit 1"

  it("a command of a page sees only loopback", function()
    local path = sh:write("page.md", ("```sh\necho has $(%s).\n```\n```\nhas lo.\n```\n")
      :format(INTERFACES))
    assert.equal(1, page.run(path, nil, false))
  end)

  describe("scripts/isolated", function()
    for _, user in ipairs({ 0, 1234 }) do
      it(("gives user %d only loopback, the same ids, and no NATS_URL"):format(user), function()
        assert.matches("card", on_machine(INTERFACES, user).out)
        local ran = on_machine("NATS_URL=x scripts/isolated sh -c " .. shell.quote(INTERFACES
          .. "; ip -o link show up | cut -d ' ' -f 2; id -u; id -g; echo ${NATS_URL-unset}")
          .. " && scripts/isolated sh -c 'exit 7'", user)
        assert.same({ out = ("lo\nlo:\n%d\n%d\nunset\n"):format(user, user), err = "", status = 7 },
          ran)
      end)
    end

    it("makes no second namespace inside the first", function()
      local name = "readlink /proc/self/ns/net"
      assert.equal(sh:run(name).out, sh:run("scripts/isolated " .. name).out)
    end)

    it("says why it cannot isolate, and runs the command only outside CI", function()
      local command = with_program("unshare", FORBIDDEN) .. "scripts/isolated echo ran"
      local ran = on_machine(command)
      assert.same({ "ran\n", 0 }, { ran.out, ran.status })
      assert.matches("Operation not permitted.*skipped", ran.err)
      ran = on_machine("HEARSAY_CI=1 " .. command)
      assert.same({ "", 1 }, { ran.out, ran.status })
    end)

    it("does not take a missing tool for isolation", function()
      assert.equal(1, on_machine("PATH=/nowhere scripts/isolated --check").status)
    end)
  end)

  it("the manual's examples are skipped on a machine with a network, and fail in CI", function()
    local command = "./node --lua scripts/busted.lua -o plainTerminal "
      .. "tests/project/docs/tutorial_spec.lua"
    assert.matches("0 successes / 0 failures / 0 errors / 2 pending.*scripts/isolated",
      on_machine(command).out)
    assert.equal(1, on_machine("HEARSAY_CI=1 " .. command).status)
    local unguarded = sh:write("unguarded.lua",
      'dofile("tests/project/docs/page.lua").run("README.md")')
    assert.matches("needs the network namespace", on_machine("./node --lua " .. unguarded).err)
  end)

  describe("make test-multi-host", function()
    local ROWS = "./node --lua tests/live/main.lua echo_1"

    it("stops at the first command of its set-up that fails", function()
      local path = with_program("ip", ('echo "$*" >>%s; [ "$1" != netns ]'):format(sh:path("ip")))
      local ran = sh:run(path .. "tests/live/hosts run " .. ROWS)
      assert.matches("could not set up the hosts", ran.err)
      assert.same({ "", 1 }, { ran.out, ran.status })
      assert.matches("\nnetns add h1\n$", sh:read("ip"))
    end)

    it("stops if a server does not start", function()
      local ran = sh:run(with_program("nats-server", "echo no licence; exit 1")
        .. "tests/live/hosts run " .. ROWS)
      assert.matches("no licence.*could not set up the hosts", ran.err)
      assert.same({ "", 1 }, { ran.out, ran.status })
    end)

    it("runs nothing without its hosts", function()
      for _, command in ipairs({ ROWS, "tests/live/hosts kill 1",
        "tests/live/hosts entered ls" }) do
        local ran = sh:run(command)
        assert.same({ "", 1 }, { ran.out, ran.status })
      end
    end)

    it("leaves no interface, name or process behind", function()
      local path = with_program("nats-server", "echo new metadata leader; exec sleep 600")
      local look = INTERFACES .. "; ls /run/netns"
      local before = sh:run(look).out
      -- The pipe of its output stays open until the sleeping process is gone.
      local ran = sh:run(path .. "tests/live/hosts run sh -c 'sleep 600 & ls /run/netns'")
      assert.same({ "h1\nh2\nh3\nh4\nh5\n", 0 }, { ran.out, ran.status })
      assert.equal(before, sh:run(look).out)
    end)
  end)
end)

it("each target of make that runs tests does so in scripts/isolated", function()
  -- These only build, write or install, or only call another target.
  local OTHERS = " all deps demo lint format check install uninstall clean help hearsay docs "
    .. "figures playground site dist tarball rockspec test-checked test-debian "
  local rules = shell.read("Makefile") .. shell.read("scripts/tasks.mk")
  local count = 0
  for paragraph in (rules .. "\n"):gmatch("(.-)\n\n") do
    local target, recipe = ("\n" .. paragraph):match("\n([%w-]+):[^\n]*## (.*)")
    if target and not OTHERS:find(" " .. target .. " ", 1, true) then
      assert.matches("scripts/isolated ", recipe, 1, true, target)
      count = count + 1
    end
  end
  assert.equal(#shell.lines(shell.output("scripts/help --all | grep '^  make '")),
    count + select(2, OTHERS:gsub("%S+", "")))
end)
