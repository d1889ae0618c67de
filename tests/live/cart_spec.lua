-- #slow
-- The commands with which lua/docs/nodes.md runs its cart over NATS. Their blocks are marked as
-- text, so that tests/project/docs does not run them without a server of its own.
--
-- If HEARSAY names an installed executable, this runs the whole section with it, and never as root.

local isolation = dofile("tests/helpers/isolation.lua")
local json = require "hearsay.json"
local page = dofile("tests/project/docs/page.lua")
local reader = dofile("tests/project/docs/reader.lua")
local shell = dofile("tests/helpers/shell.lua")

local PAGE = "lua/docs/nodes.md"
local INSTALLED = os.getenv("HEARSAY")

describe("the manual's cart", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  if not INSTALLED and not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  after_each(lab.close)

  -- The command that runs a line of the page in the reader's folder.
  local function typed(line)
    local user, path = "", os.getenv("PATH")
    if INSTALLED then
      path = "/usr/local/bin:/usr/bin:/bin"
      if shell.output("id -u") == "0" then
        user = "setpriv --reuid 65534 --regid 65534 --clear-groups "
      end
      user = user .. "env -i HOME=" .. sh.folder
    end
    return ("%s env PATH=%s sh -c %s"):format(user, shell.quote(sh:path(".bin:") .. path),
      shell.quote(("cd %s && %s"):format(sh.folder, line)))
  end

  -- Starts the page's server, but on a free port. Returns its URL.
  local function serve(text)
    lab.spawn(typed(("exec env %s -p -1 --ports_file_dir ."):format(
      text:match("\n([^\n]*nats%-server %-a 127%.0%.0%.1 [^\n]*)"))), "nats.out")
    return lab.await("the start of NATS", function()
      local ports = json.decode(sh:run("cat *.ports", { cwd = sh.folder }).out)
      return ports and ports.nats[1]
    end)
  end

  it("answers as the page shows, also after all nodes have stopped", function()
    local text = shell.read(PAGE):match("\n## A replicated cart\n(.-)\n## ")
    local blocks = page.blocks(text)
    sh:write(blocks[1].name, blocks[1].text)
    reader.move_in(PAGE, sh.folder)
    if INSTALLED then
      sh:run("[ $(id -u) != 0 ] || chown -hR 65534 " .. sh.folder)
      local ran = sh:run(typed(text:match("```sh\n(.-)```")))
      assert.equal(0, ran.status, ran.out .. ran.err)
    end
    local url = serve(text)
    local commands = {}
    for words in text:gmatch("\nhearsay live ([^\n]*)") do
      table.insert(commands, typed(("exec env NATS_URL=%s hearsay live %s"):format(url, words)))
    end
    local start, add, read = table.unpack(commands)
    local added, items = text:match("```text\n({.-\n)(.-\n)```")

    local function start_nodes(file)
      local pids = {}
      for i = 1, 3 do
        pids[i] = lab.spawn(start, file)
      end
      lab.await("the start of all nodes", function()
        return select(2, (sh:read(file) or ""):gsub(" runs\n", "")) == 3
      end)
      return table.concat(pids, " ")
    end

    -- The order of a reply's fields differs from process to process.
    local function await_reply(command, reply)
      lab.await(reply, function()
        local got = json.decode(sh:run(command).out)
        return got and json.encode(got, true) == json.encode(json.decode(reply), true)
      end)
    end

    local pids = start_nodes("first.out")
    await_reply(add, added)
    await_reply(read, items)
    sh:run("kill -INT " .. pids)
    lab.await("the end of all nodes", function()
      return not sh:run("ps -o stat= -p " .. pids:gsub(" ", ",")).out:find("%f[%S][^Z%s]")
    end)
    start_nodes("second.out")
    await_reply(read, items)
  end)
end)
