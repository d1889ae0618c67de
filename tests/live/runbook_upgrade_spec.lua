-- #full
-- The commands of lua/docs/releases.md upgrade a cluster of the last release. This builds that
-- release, unless OLD names its built tree.

local isolation = dofile("tests/helpers/isolation.lua")
local shell = dofile("tests/helpers/shell.lua")
local start = dofile("tests/live/operator.lua")

describe("an operator who types the manual's commands", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  if not os.execute("[ -x live ] && [ $(uname) = Linux ] && command -v nats-server >/dev/null") then
    pending("skipped: it needs Linux, ./live and nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  after_each(lab.close)

  it("upgrades node by node, and keeps every acknowledged write", function()
    local tree = os.getenv("OLD")
    if not tree then
      local pipe = assert(io.popen("./node --lua tests/project/compatibility/upgrade/old_tree.lua"))
      tree = pipe:read("l")
      assert(pipe:close())
    end
    if not tree then
      return pending("skipped: there is no git history")
    end
    sh:run(("ln -s %s %s"):format(shell.quote(tree), sh:path("old"))) -- a path without spaces
    if sh:run("[ -x old/live ]", { cwd = sh.folder }).status ~= 0 then
      return pending("skipped: the last release was built without ./live")
    end
    local is_newer = sh:run(sh:path("old/sim --version")).out ~= sh:run("./sim --version").out
    local operator = start(sh, lab, "upgrade", { is_rolling = true, tree = sh:path("old") })
    for _, id in ipairs({ "n0", "n1", "n2" }) do
      operator:follow("releases.md", "Upgrade a cluster", id)
      local status = operator.cluster:live("status").out
      assert.equal(is_newer and id ~= "n2", status:find("an upgrade is under way") ~= nil)
      operator:check(assert, 1)
    end
  end)
end)
