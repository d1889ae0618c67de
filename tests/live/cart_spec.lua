-- The commands with which lua/docs/cart.md runs its script over NATS. Its blocks are marked as
-- text, so that tests/docs does not run them without a server of its own.

local json = require "hearsay.json"
local page = dofile("tests/docs/page.lua")
local reader = dofile("tests/docs/reader.lua")
local shell = dofile("tests/cli/shell.lua")

local PAGE = "lua/docs/cart.md"

describe("the manual's cart", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  after_each(lab.close)

  it("answers as the page shows, also after all nodes have stopped", function()
    local blocks, text = page.blocks(shell.read(PAGE)), shell.read(PAGE)
    sh:write(blocks[1].name, blocks[1].text)
    local server = lab.serve("nats", "-js -sd " .. sh:path("nats-data"))
    local prefix = reader.move_in(PAGE, sh.folder) .. "export NATS_URL=" .. server.url .. " && "
    local commands = {}
    for words in text:gmatch("\nhearsay live ([^\n]*)") do
      table.insert(commands, ("%sexec %s/live %s"):format(prefix, sh.root, words))
    end
    local start, add, read = table.unpack(commands)
    local added, items = text:match("```text\n({.-\n)(.-\n)```")

    local function start_nodes(file)
      local pids = {}
      for i = 1, 3 do
        pids[i] = lab.spawn("sh -c " .. shell.quote(start), file)
      end
      lab.await("the start of all nodes", function()
        return select(2, (sh:read(file) or ""):gsub(" runs\n", "")) == 3
      end)
      return table.concat(pids, " ")
    end

    -- The order of a reply's fields differs from process to process.
    local function await_reply(command, reply)
      lab.await(reply, function()
        local got = json.decode(sh:run("sh -c " .. shell.quote(command)).out)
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
