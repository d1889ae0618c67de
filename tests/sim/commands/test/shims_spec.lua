-- #slow
-- Interpreters behind the shim of a version manager, here a mock that counts its starts.

local caches = require "sim.base.caches"
local machine = require "hearsay.machine"
local shell = dofile("tests/helpers/shell.lua")
local shims = require "sim.program.shims"

local PYTHON = "/usr/bin/python3"

-- Like rbenv, the shim chooses the version by a file beside the script.
local SHIM = [[#!/bin/sh
root=${0%/shims/*}
echo start >>"$root/starts"
for word; do
  case $word in */*) [ -f "$word" ] && export MOCK_DIR="${word%/*}" && break; esac
done
exec "ROOT/manager" exec python3 "$@"
]]
local MANAGER = [[#!/bin/sh
path=${0%/*}/versions/$(cat "${MOCK_DIR:-.}/.version")/bin/python3
[ "$1" = which ] && exec echo "$path"
shift 2
export FROM_SHIM='two words'
unset NOT_FOR_NODES
exec "$path" "$@"
]]
local NODE = [[#!/usr/bin/env python3
import json, os, sys
print(sys.executable, sys.argv[1:], os.getenv("FROM_SHIM"), os.getenv("NOT_FOR_NODES"),
      sys.flags.optimize, file=sys.stderr)
for line in sys.stdin:
    m = json.loads(line)
    body = dict(m["body"], type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"])
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
]]

describe("a shim", function()
  local sh = shell.open(teardown)
  local path = sh:path("shims") .. ":" .. os.getenv("PATH")

  local function write_program(name, text)
    sh:write(name, text)
    assert(os.execute("chmod +x " .. shell.quote(sh:path(name))))
  end

  local function starts()
    return #shell.lines(shell.read(sh:path("starts")))
  end

  -- Runs three nodes, and returns the log of the last one.
  local function test(arguments, folder)
    local ran = sh:run(("env NOT_FOR_NODES=1 PATH=%s %s/sim test -w echo --node-count 3 --rate 50 "
      .. "--time-limit 0.1 --no-report %s"):format(shell.quote((folder or "") .. path), sh.root,
      arguments), { cwd = sh.folder })
    assert(ran.status == 0, ran.err .. ran.out)
    assert.not_matches("versions/", ran.out)
    return shell.read(sh:path("store/latest/node-logs/n2.log"))
  end

  setup(function()
    assert(os.execute(("cd %s && mkdir -p shims app own versions/a/bin versions/b/bin "
      .. "versions/wrapped/bin && ln -s %s versions/a/bin && ln -s %s versions/b/bin")
      :format(shell.quote(sh.folder), PYTHON, PYTHON)))
    write_program("shims/python3", (SHIM:gsub("ROOT", sh.folder)))
    write_program("manager", MANAGER)
    write_program("app/node.py", NODE)
    write_program("versions/wrapped/bin/python3", ('#!/bin/sh\nexec %s -O "$@"\n'):format(PYTHON))
    write_program("own/python3", ('#!/bin/sh\nexec %s -O "$@"\n'):format(sh:path("shims/python3")))
    sh:write(".version", "a")
  end)

  before_each(function()
    sh:write("starts", "")
    sh:write("app/.version", "b")
  end)

  for _, bin in ipairs({ "app/node.py", "'python3 app/node.py'" }) do
    it("runs once for " .. bin .. ", and nodes get its choice and environment", function()
      assert.matches("/versions/b/bin/python3 ['x'] two words None 0",
        test("--bin " .. bin .. " -- x"), 1, true)
      assert.equal(1, starts())
    end)
  end

  it("runs for each node if it leads to a wrapper script", function()
    sh:write("app/.version", "wrapped")
    assert.matches("two words None 1", test("app/node.py"))
    assert.equal(1 + 3, starts())
  end)

  it("is not asked for its interpreter if there are only two nodes", function()
    local ran = sh:run(("env PATH=%s %s/sim test -w echo --node-count 2 --rate 50 --time-limit 0.1 "
      .. "--no-report app/node.py"):format(shell.quote(path), sh.root), { cwd = sh.folder })
    assert.same({ 0, 2 }, { ran.status, starts() })
  end)

  it("runs for each node behind a wrapper script", function()
    assert.matches("two words None 1", test("app/node.py", sh:path("own") .. ":"))
    assert.equal(3, starts())
  end)

  if not dofile("tests/sim/supervisor/native/lab.lua").obstacle() then
    it("stays a part of the node in virtual time, where it affects the run", function()
      test("app/node.py --virtual-time")
      assert.matches(sh:path("shims/python3"), shell.read(sh:path("store/latest/run.json")), 1,
        true)
    end)
  end

  it("is asked again once watch has cleared the caches", function()
    local usual, command = os.getenv("PATH"), { sh:path("app/node.py") }
    finally(function() machine.setenv("PATH", usual) end)
    machine.setenv("PATH", path)
    local function version()
      return table.concat(shims.bypass(command, 64), " "):match("/versions/(%a)/")
    end
    assert.equal("b", version())
    sh:write("app/.version", "a")
    assert.same({ "b", 1 }, { version(), starts() })
    caches.clear()
    assert.same({ "a", 2 }, { version(), starts() })
    assert.equal(command, shims.bypass(command, 2))
  end)
end)
