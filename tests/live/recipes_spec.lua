-- #slow
-- The manual's recipes for NATS, as a user would paste them.

local shell = dofile("tests/helpers/shell.lua")

describe("the manual's NATS", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local PAGE = shell.read("lua/docs/clusters.md")
  after_each(lab.close)

  -- Runs a command in a folder, and returns the folder in which that server keeps its data.
  local function store_of(command, folder, name)
    lab.spawn("sh -c " .. shell.quote(("mkdir -p %s && cd %s && exec %s -p -1")
      :format(folder, folder, command)), name)
    return lab.await("the start", function()
      return (sh:read(name) or ""):match('Store Directory: *"(.-)".*Server is ready')
    end)
  end

  it("keeps its store when the mark is appended to a configuration", function()
    local text = lab.configure("marked"):gsub("\nmappings[^\n]*", "")
    local mark = assert(PAGE:match("\n## The services\n.-```yaml\n(.-)```"))
    local command = "nats-server -c " .. sh:write("marked.conf", text .. mark)
    assert.matches("nats%-data", store_of(command, sh:path("marked"), "marked.out"))
  end)

  it("has a unit that starts it in a folder which it may write to", function()
    local unit = assert(PAGE:match("```ini\n(%[Unit%]\nDescription=NATS.-)```"))
    local folder = unit:match("\nWorkingDirectory=(%S+)")
    assert.equal("/var/lib/" .. unit:match("\nStateDirectory=(%S+)"), folder)
    sh:write(unit:match("\nLoadCredential=(.-):"), (lab.configure("unit")))
    store_of(unit:match("\nExecStart=([^\n]*)"):gsub("%%d", sh.folder), sh.folder .. folder,
      "unit.out")
    assert.equal(0, sh:run("test -d " .. sh.folder .. folder .. "/nats-data").status)
    if os.execute("command -v systemd-analyze >/dev/null && [ -x /usr/sbin/nats-server ]") then
      local ran = sh:run("systemd-analyze verify " .. sh:write("nats-server.service", unit))
      assert.equal(0, ran.status, ran.err)
    end
  end)

  it("fits an installation that puts `hearsay` where systemd looks", function()
    local recipe = shell.read("lua/docs/install.md"):match("| tarball | `(.-)`")
    assert.matches("ln %-sf /opt/%S+ /usr/local/bin$", recipe)
  end)
end)
