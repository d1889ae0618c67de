-- #slow
-- The README's node keeps its values on real nodes, with the line and the commands that it shows.

local isolation = dofile("tests/helpers/isolation.lua")
local json = require "hearsay.json"
local reader = dofile("tests/project/docs/reader.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("the README's real nodes", function()
  if isolation.obstacle() then
    return pending(isolation.obstacle())
  end
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    return pending("skipped: there is no ./live or no nats-server")
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  after_each(lab.close)

  local function typed(line)
    return "sh -c " .. shell.quote(("cd %s && exec env %s"):format(sh.folder, line))
  end

  it("have a value after all have restarted", function()
    local readme = shell.read("README.md")
    local section = readme:match("\n## Real nodes\n(.-)\n## ")
    local script, count = readme:match("```lua mine%.lua\n(.-)```")
      :gsub("local values = [^\n]*\n", section:match("```lua\n(.-)```"))
    assert.equal(1, count)
    sh:write("mine.lua", script)
    reader.move_in("README.md", sh.folder)
    sh:run(("ln -s %s/live %s"):format(sh.root, sh.folder))

    local server, start, broadcast, read =
      table.unpack(shell.lines(section:match("```text\n(.-)```")))
    lab.spawn(typed(server .. " -p -1 --ports_file_dir ."), "nats.out")
    local url = "NATS_URL=" .. lab.await("the start of NATS", function()
      local ports = json.decode(sh:run("cat *.ports", { cwd = sh.folder }).out)
      return ports and ports.nats[1]
    end) .. " "

    local function start_nodes(file)
      local pids = {}
      for i = 1, 3 do
        pids[i] = lab.spawn(typed(url .. start), file)
      end
      lab.await("the start of all nodes", function()
        return select(2, (sh:read(file) or ""):gsub(" runs\n", "")) == 3
      end)
      return table.concat(pids, ",")
    end

    local function await_reply(command, text)
      lab.await(text, function() return sh:run(typed(url .. command)).out:find(text, 1, true) end)
    end

    local pids = start_nodes("first.out")
    await_reply(broadcast, "broadcast_ok")
    await_reply(read, '"messages":[7]')
    sh:run("kill -INT " .. pids:gsub(",", " "))
    lab.await("the end of all nodes", function()
      return not sh:run("ps -o stat= -p " .. pids).out:find("%f[%S][^Z%s]")
    end)
    start_nodes("second.out")
    await_reply(read, '"messages":[7]')
  end)
end)
