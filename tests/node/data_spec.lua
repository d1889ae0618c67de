-- Real nodes with logs in real files.

local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote
local SCRIPT = "tests/lua/fixtures/durable.lua"

describe("./node --data", function()
  local sh, count = shell.open(teardown), 0
  local talk = dofile("tests/helpers/talk.lua")(sh)

  -- A folder that is not there yet.
  local function new_folder()
    count = count + 1
    return sh:path("data" .. count)
  end

  local function node(folder, limits)
    return ("%s./node --data %s %s"):format(limits or "", quote(folder), SCRIPT)
  end

  -- The bodies that a node answers to init and these requests, in the order in which they came.
  local function ask(command, ...)
    local lines = { talk.init() }
    for i, body in ipairs({ ... }) do
      body.msg_id = i + 1
      lines[i + 1] = talk.message(body)
    end
    local said = talk.raw(command, lines)
    assert.equal(said.replies[1].body.type == "init_ok" and 0 or 1, said.status)
    local bodies = {}
    for i, reply in ipairs(said.replies) do
      bodies[i] = reply.body
    end
    return bodies, table.concat(said.errors, "\n")
  end

  local function append(value)
    return { type = "append", key = "k", value = value, sync = true }
  end

  -- How many entries the key k has.
  local function entries(folder)
    return #(ask(node(folder), { type = "read" })[2].keys.k or {})
  end

  it("keeps what is in the logs from one run to the next", function()
    local folder = new_folder()
    local first = ask(node(folder), { type = "open" }, append("one"), append("two"),
      { type = "insert", key = "k", offset = 9, value = 9 },
      { type = "commit", key = "j", offset = 4 })
    assert.same({ "init_ok", "open_ok" }, { first[1].type, first[2].type })
    assert.equal(6, #first)
    local second, errors = ask(node(folder), { type = "read" })
    assert.same({ j = {}, k = { { 0, "one" }, { 1, "two" }, { 9, 9 } } }, second[2].keys)
    assert.same({ j = 4 }, second[2].committed)
    assert.equal("", errors)
  end)

  it("makes replies durable by the thousand", function()
    local folder, lines = new_folder(), {}
    for i = 1, 3000 do
      lines[i] = append(i)
    end
    local bodies = ask(node(folder), table.unpack(lines))
    local offsets = {}
    for i = 2, #bodies do
      assert.equal("append_ok", bodies[i].type)
      offsets[bodies[i].offset] = true
    end
    assert.equal(3001, #bodies)
    assert.is_true(offsets[0] and offsets[2999])
    assert.equal(3000, entries(folder))
  end)

  -- Commands for the shell: starts a node that reads a fifo, and waits until it has said so much.
  local function background(folder, name, lines)
    sh:write("lines", table.concat(lines, "\n") .. "\n")
    return ([[
      cd %s; rm -f fifo; mkfifo fifo; : >%s
      (cd %s; exec %s) <fifo >%s &
      pid=$!
      exec 9>fifo
      cat lines >&9
      while [ "$(wc -l <%s)" -lt %d ]; do sleep 0.01; done
    ]]):format(quote(sh.folder), name, quote(sh.root), node(folder), quote(sh:path(name)), name,
      #lines)
  end

  it("keeps what was acknowledged over kill -9", function()
    local folder = new_folder()
    local lines = { talk.init() }
    for i = 1, 500 do
      local body = append(i)
      body.msg_id = i + 1
      lines[#lines + 1] = talk.message(body)
    end
    -- Everything is acknowledged; or the kill comes in the middle of it.
    for _, wanted in ipairs({ 501, 50 }) do
      local script = background(folder, "said", lines):gsub("%-lt %d+", "-lt " .. wanted)
      local before = entries(folder)
      sh:run(script .. "kill -9 $pid; wait $pid")
      local said = sh:read("said")
      local _, acknowledged = said:gsub('"append_ok"', "")
      assert.is_true(acknowledged >= wanted - 1)
      local added = entries(folder) - before
      assert.is_true(added >= acknowledged and added <= 500)
    end
  end)

  it("locks a file against another process", function()
    local folder = new_folder()
    local first = { talk.init(), talk.message({ type = "open", msg_id = 2 }) }
    sh:write("second", table.concat(first, "\n") .. "\n")
    local ran = sh:run(background(folder, "said", first)
      .. ("cd %s; %s <%s; exec 9>&-; wait $pid"):format(quote(sh.root), node(folder),
        quote(sh:path("second"))))
    assert.truthy(ran.out:find(("cannot lock %s/n1/test.log: it is in use, by this node or another "
      .. "process"):format(folder), 1, true), ran.out .. ran.err)
    assert.is_nil(ask(node(folder), { type = "open" })[2].error)
  end)

  it("says that the disk is full, and lives on", function()
    local folder = new_folder()
    local bodies, errors = ask(node(folder, "ulimit -f 8; "), append("small"),
      append(("large"):rep(10000)), { type = "read" })
    local by_reply = {}
    for _, body in ipairs(bodies) do
      by_reply[body.in_reply_to] = body
    end
    assert.equal(0, by_reply[2].offset)
    assert.truthy(by_reply[3].text:find("/n1/test.log: File too large", 1, true))
    assert.equal(2, #by_reply[4].keys.k)
    assert.truthy(errors:find("cannot write to " .. folder, 1, true))
    assert.same({ { 0, "small" } }, ask(node(folder), { type = "read" })[2].keys.k)
  end)

  it("refuses what it cannot use, and leaves it as it is #simulator", function()
    local testing = require "hearsay.testing"
    local folder = new_folder()
    ask(node(folder), { type = "open" })
    local name = folder:match("[^/]+$") .. "/n1/test.log"
    local simulated = testing.start(SCRIPT) -- where the second comes when the first is synced
    assert(simulated:ask("n0", append(1)))
    assert(simulated:ask("n0", append(2)))
    local bytes = simulated:file("n0", "test.log")
    sh:write(name, bytes:sub(1, 48) .. "X" .. bytes:sub(50))
    local message = ask(node(folder), { type = "open" })[2].error
    assert.matches("^cannot use test.log: the record at byte 40 is damaged, although", message)
    assert.equal(bytes:sub(1, 48) .. "X" .. bytes:sub(50), sh:read(name))
    sh:write("file", "")
    assert.truthy(ask(node(sh:path("file")), { type = "open" })[2].error:find("Not a directory"))
  end)

  local function log_in(folder)
    return folder:match("[^/]+$") .. "/n1/test.log"
  end

  it("refuses a copy that is cut or damaged, and prints a remedy that works", function()
    local original, folder = new_folder(), new_folder() .. " it's"
    ask(node(original), append(1), append(2), append(3))
    ask(node(folder), { type = "open" })
    local whole = sh:read(log_in(original))
    for i, case in ipairs({
      { whole:sub(1, 92), "it ends at byte 92, although 118 bytes were on the disk", 2 },
      { "h" .. whole:sub(2), "its header is damaged at byte 0", 3 },
      { ("x"):rep(50) .. whole:sub(51), "it is not a log", 2 },
      { whole:sub(1, 80) .. "X" .. whole:sub(82), "the record at byte 66 is damaged", 2 },
    }) do
      local bytes, why, kept = table.unpack(case)
      sh:write(log_in(folder), bytes)
      local refusal = ask(node(folder), { type = "open" })[2].error
      assert.matches(why .. ".* keep the " .. kept .. " intact changes, lose any others", refusal)
      assert.equal(0, sh:run(refusal:match(", run: (.*)")).status)
      assert.equal(kept, entries(folder))
      assert.equal(bytes, sh:read(log_in(folder) .. "+damaged" .. i))
    end
  end)

  it("advises neither a backup nor salvage for the log of Raft", function()
    local folder = new_folder()
    local raft = ("./node --data %s challenges/lin_kv.lua durable=true"):format(quote(folder))
    ask(raft)
    local path = folder .. "/n1/raft.log"
    shell.write(path, "h" .. shell.read(path):sub(2))
    local bodies, errors = ask(raft)
    assert.matches("raft.log: its header is damaged at byte 0%. Do not restore or salvage it",
      bodies[1].text)
    assert.not_matches("Restore a backup", errors)
    assert.not_matches("+salvage", errors, 1, true)
  end)

  it("opens a shorter log that was copied over its own", function()
    local long, short = new_folder(), new_folder()
    ask(node(long), append(1), append(2))
    ask(node(short), append(3))
    sh:write(log_in(long), sh:read(log_in(short)))
    assert.equal(1, entries(long))
  end)

  -- Runs code in a handler, with the open `logs` and their `path`. Returns its result.
  local function run(folder, code)
    sh:write("script.lua", ([[
      require("hearsay").on("go", function()
        local logs, path = assert(require("hearsay.log").open("test.log")), %q
        return { type = "go_ok", result = (function() %s end)() }
      end)
    ]]):format(folder .. "/n1/test.log", code))
    local reply = ask(("./node --max-memory 1000000 --data %s %s"):format(quote(folder),
      sh:path("script.lua")), { type = "go" })[2]
    return reply.result or reply.text
  end

  it("opens a copy whose length was taken before the last syncs, as by tar", function()
    local folder = new_folder()
    assert.is_true(run(folder, [[
      local file, copy <close> = io.open(path), io.open(path .. ".copy", "w")
      local length = file:seek("end")
      for i = 1, 5 do logs:append("k", i) assert(logs:sync()) end
      return copy:write(io.open(path):read(length)) ~= nil
    ]]))
    sh:write(log_in(folder), sh:read(log_in(folder) .. ".copy"))
    assert.equal(5, entries(folder))
  end)

  -- The bytes of a log without entries.
  local function empty_log()
    local folder = new_folder()
    assert.is_true(run(folder, "return true"))
    return shell.read(folder .. "/n1/test.log")
  end

  it("keeps the mode, the owner and a symbolic link in a compaction and a conversion", function()
    local format_4 = "HEARSAY\n\4\0\0\0\xa2\x69\xbb\x14"
    for _, content in ipairs({ empty_log(), format_4 }) do
      local folder = new_folder()
      local link, target = folder .. "/n1/test.log", folder .. "/elsewhere/real"
      sh:run(("mkdir -p %s/n1 %s/elsewhere"):format(folder, folder))
      sh:write(folder:match("[^/]+$") .. "/elsewhere/real", content)
      local describe_file = ("ls -ln %s | awk '{ print $1, $3, $4 }'"):format(target)
      local before = sh:run(("ln -s ../elsewhere/real %s; chmod 640 %s; chown 12:34 %s; %s")
        :format(link, target, target, describe_file)).out
      assert.matches("^%-rw%-r%-%-%-%-%-", before)
      assert.is_true(run(folder, 'logs:append("k", 1) return logs:compact()'))
      sh:run(("echo half >%s+new"):format(target)) -- as a kill leaves it
      assert.equal(1, entries(folder))
      assert.equal(before, sh:run(describe_file).out)
      assert.equal("../elsewhere/real\nreal\ntest.log\n",
        sh:run(("readlink %s; ls %s/elsewhere; ls %s/n1"):format(link, folder, folder)).out)
    end
  end)

  it("fails each sync of a file that was moved, replaced or overwritten #slow", function()
    for command, why in pairs({ ["mv $f.old $f"] = "replaced",
      ["mv $f $f.away"] = "deleted or moved",
      ["cp $f.old $f"] = "cut or overwritten", [": >$f"] = "cut or overwritten" }) do
      for _, next_step in ipairs({ "", 'logs:append("k", 3)', "assert(not logs:compact())" }) do
        assert.matches("cannot sync .*test.log: it was " .. why, run(new_folder(), ([[
          logs:append("k", 1) assert(logs:sync())
          os.execute("f=" .. path .. "; cp $f $f.old")
          logs:append("k", 2) assert(logs:sync())
          os.execute("f=" .. path .. "; %s")
          %s
          return select(2, logs:sync())
        ]]):format(command, next_step)))
      end
    end
  end)

  it("writes a deleted file again, at the next sync or at the end #slow", function()
    for _, command in ipairs({ "rm $f", "rm -r ${f%/*}" }) do
      for next_step, kept in pairs({ [""] = 1, ["assert(logs:sync())"] = 1,
        ['logs:append("k", 2) assert(logs:sync())'] = 2 }) do
        local folder = new_folder()
        assert.is_true(run(folder, ([[
          logs:append("k", 1) assert(logs:sync())
          os.execute("f=" .. path .. "; %s")
          %s
          return true
        ]]):format(command, next_step)))
        assert.equal(kept, entries(folder), command .. " " .. next_step)
      end
    end
  end)

  it("syncs the changes that no message follows when its input ends", function()
    local folder, script = new_folder(), sh:write("quiet.lua", [[
      local node = require "hearsay"
      local values = require("hearsay.durable").keep("values", require("hearsay.seen").new())
      node.on("add", function() values:add(7) end)
      node.on("read", function() return { type = "read_ok", values = values } end)]])
    local command = ("./node --data %s %s"):format(quote(folder), script)
    ask(command, { type = "add" })
    assert.same({ 7 }, ask(command, { type = "read" })[2].values)
  end)

  it("syncs while its folder has another name, and compacts once that is back", function()
    local folder = new_folder()
    assert.matches("cannot reach .*test.log: its folder was moved", run(folder, ([[
      local folder = %q
      logs:append("k", 1) assert(logs:sync())
      assert(os.rename(folder, folder .. ".moved"))
      assert(logs:sync())
      logs:append("k", 2) assert(logs:sync())
      local _, why = logs:compact()
      assert(os.rename(folder .. ".moved", folder)) -- fails if the node has made it again
      logs:append("k", 3) assert(logs:compact())
      return why
    ]]):format(folder)))
    assert.equal(3, entries(folder))
  end)

  it("syncs a linked log that was compacted, while its folder has another name", function()
    local folder = new_folder()
    sh:run(("mkdir -p %s/n1; ln -s %s.real %s/n1/test.log"):format(folder, folder, folder))
    shell.write(folder .. ".real", empty_log())
    assert.is_true(run(folder, ([[
      assert(logs:compact())
      assert(os.rename(%q, %q))
      logs:append("k", 1)
      return logs:sync()
    ]]):format(folder, folder .. ".moved")))
  end)

  it("fails the sync of a file that was cut, also if a large entry makes it long again", function()
    assert.matches("it was cut", run(new_folder(), [[
      logs:append("k", ("x"):rep(1000)) assert(logs:sync())
      os.execute(("dd if=/dev/null of=%s bs=1 seek=500 2>/dev/null"):format(path))
      logs:append("k", ("x"):rep(200000))
      return select(2, logs:sync())
    ]]))
  end)

  it("keeps a log that exceeds its memory, and names bytes that are damaged later", function()
    local folder = new_folder()
    assert.is_true(run(folder, [[
      for i = 0, 7999 do logs:append("k", ("%04d"):format(i):rep(250)) end
      local early = logs:read("k", 0, 1)
      logs:retain("k", 2000)
      return logs:compact() and early[1][2] == ("0000"):rep(250)
    ]]))
    assert.same({ { 4321, ("4321"):rep(250) } }, run(folder, 'return logs:read("k", 4321, 1)'))
    assert.matches("over 2000000 bytes of memory.*read fewer", run(folder, 'logs:read("k")'))
    assert.matches("test.log: the record at byte 40 is damaged", run(folder, [[
      local file = io.open(path, "r+")
      file:seek("set", 500) file:write("X") file:close()
      return logs:read("k", 0, 1)
    ]]))
  end)

  it("counts commits and start offsets towards --max-memory", function()
    for _, call in ipairs({ "commit", "retain" }) do
      sh:write("script.lua", ([[
        local logs = require("hearsay.log").new()
        for i = 1, 1e6 do logs:%s("k" .. i, 1) end
      ]]):format(call))
      local ran = sh:run("./node --max-memory 2000000 --check " .. sh:path("script.lua"))
      assert.equal(1, ran.status)
      assert.matches("over 4000000 bytes of memory", ran.err)
    end
  end)

  it("lets a log at the limit of memory drop entries, and use that memory again", function()
    sh:write("script.lua", [[
      local logs, value = require("hearsay.log").new(), ("x"):rep(1000)
      assert(not pcall(function() while true do logs:append("k", value) end end))
      logs:retain("k", logs:last("k"))
      logs:append("k", value)
      for _ = 1, 2000 do logs:append("k", value) end
      logs:retain("k", logs:last("k"))
      assert(#("y"):rep(1300000) > 0)
    ]])
    local ran = sh:run("./node --max-memory 2000000 --check " .. sh:path("script.lua"))
    assert.equal(0, ran.status, ran.err)
  end)

  it("is needed for files", function()
    local bodies = ask("./node " .. SCRIPT, { type = "open" })
    assert.equal("this node has no folder for its files; start it with --data DIR", bodies[2].error)
    for _, command in ipairs({ "./node --data", "./node --data '' " .. SCRIPT }) do
      local ran = sh:run(command)
      assert.equal(2, ran.status)
      assert.equal("hearsay: --data: expected a folder\n", ran.err)
    end
  end)
end)
