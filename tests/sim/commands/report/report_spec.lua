-- #full
-- ./sim report and ./sim check: the page and the verdict of a run that is stored.

local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

describe("a stored run", function()
  local sh = shell.open(teardown)
  local folder, ran = sh:path("latest"), nil

  setup(function()
    ran = sh:run("./sim test challenges/broadcast_3b.lua --node-count 5 --rate 20 --time-limit 8 "
      .. "--latency 20 --nemesis partition --converge --verbose --store " .. sh.folder)
  end)

  it("gets the same page from ./sim report as from ./sim test", function()
    assert.matches("\n Report +" .. sh.folder:gsub("%p", "%%%0")
      .. "/broadcast/%d+T%d+/report.html\n", ran.out)
    local written = assert(sh:read("latest/report.html"))
    assert.matches("<title>INVALID: broadcast challenges/broadcast_3b.lua<", written, 1, true)
    os.remove(folder .. "/report.html")
    local which = ("The page shows the run %s of challenges/broadcast_3b.lua\n"):format(
      ran.out:match("broadcast/%d+T%d+"))
    assert.same({ out = folder .. "/report.html\n", err = which, status = 0 },
      sh:run("./sim report " .. folder .. "//"))
    assert.equal(written, sh:read("latest/report.html"))
  end)

  it("has the last lines of a node's log, whatever bytes the node printed", function()
    sh:write("loud.lua", 'local node = require "hearsay"\nfor i = 1, 999 do print("line", i) end\n'
      .. 'print("\\xff last </script>")\n'
      .. 'node.on("echo", function() return { type = "echo_ok" } end)')
    sh:run(("./sim test %s -w echo --node-count 1 --time-limit 1 --store %s"):format(
      sh:path("loud.lua"), sh:path("loud")))
    local log = sh:read("loud/latest/report.html"):match('"logs":(%b[])')
    assert.matches("? last \\u003c/script>", log, 1, true)
    assert.matches('"text":"[^"\\]*line\\t9', log)
    assert(#log < 1500, #log)
  end)

  it("names the command that writes the page, with --no-report", function()
    local plain = sh:run("./sim test challenges/echo_1.lua --time-limit 1 --no-report --verbose "
      .. "--store " .. sh:path("plain"))
    assert.is_nil(sh:read("plain/latest/report.html"))
    assert.equal(0, sh:run(shell.flat(plain.out):match(" Report (./sim report %S+)")).status)
    assert.matches("^<!doctype html>", sh:read("plain/latest/report.html"))
  end)

  it("is the last one in ./store, when no folder is given", function()
    os.execute(("mkdir %s && ln -s .. %s"):format(quote(sh:path("x")), quote(sh:path("x/store"))))
    local options = { cwd = sh:path("x") }
    assert.equal("store/latest/report.html\n", sh:run(sh.root .. "/sim report", options).out)
    assert.matches("INVALID .*\n results.json has the same results\n$",
      sh:run(sh.root .. "/sim check", options).out)
  end)

  it("is shown by a browser that Ctrl-C in the terminal does not reach", function()
    os.execute("mkdir " .. sh:path("browser"))
    local group = "cut -d ' ' -f 5 /proc/$$/stat 2>/dev/null || ps -o pgid= -p $$"
    os.execute("chmod +x " .. sh:write("browser/xdg-open",
      ("#!/bin/sh\n(%s) >%s\n"):format(group, sh:path("group"))))
    local ours = sh:run(("PATH=%s:$PATH ./sim report --open %s >/dev/null; %s")
      :format(sh:path("browser"), folder, group))
    assert.not_equal(assert(tonumber(ours.out)), assert(tonumber(sh:read("group"))))
  end)

  it("is shown by the system's program for pages, with --open", function()
    os.execute("mkdir " .. sh:path("bin"))
    sh:write("bin/xdg-open", '#!/bin/sh\necho "$1" >"' .. sh.folder .. '/opened"\n')
    os.execute("chmod +x " .. sh:path("bin/xdg-open"))
    local path = ("PATH=%s:$PATH "):format(sh:path("bin"))
    sh:run(path .. "./sim report --open " .. folder)
    assert.equal(folder .. "/report.html\n", sh:read("opened"))
    local tested = sh:run(path .. "./sim test challenges/echo_1.lua --time-limit 1 --open --store "
      .. sh:path("shown"))
    assert.equal(tested.out:match("report %-%-open (%S+)\n") .. "/report.html\n", sh:read("opened"))
    local none = sh:run(("PATH=/nowhere %s/sim report %s --open"):format(sh.root, folder))
    assert.same({ 0, folder .. "/report.html\n" }, { none.status, none.out })
    assert.matches("^hearsay: no program that shows a page was found; open it in a browser: ",
      none.err)
  end)

  it("is judged by its files, as they are now", function()
    sh:run("./sim test challenges/echo_1.lua --rate 20 --time-limit 2 --store " .. sh:path("echo"))
    local check = "./sim check " .. sh:path("echo/latest")
    local same = sh:run(check)
    assert.same({ "", 0 }, { same.err, same.status })
    assert.matches("VALID +every echo came back as it was sent\n results.json has the same "
      .. "results\n$", same.out)
    local text = sh:read("echo/latest/history.jsonl")
    sh:write("echo/latest/history.jsonl", (text:gsub('"result":"Please', '"result":"please', 1)))
    local edited = sh:run(check)
    assert.same({ "", 1 }, { edited.err, edited.status })
    assert.matches('INVALID +1 echo wrong\n\n Wrong: n%d got "Please .*\n '
      .. "results.json differs: it has VALID\n$", edited.out)
    sh:run("./sim report " .. sh:path("echo/latest"))
    assert.matches("<title>INVALID: echo", sh:read("echo/latest/report.html"), 1, true)
    text = sh:read("echo/latest/messages.jsonl")
    sh:write("echo/latest/messages.jsonl", (text:gsub('"body":{', '"body":{,', 1)))
    assert.matches("^hearsay: .*/latest: messages.jsonl, line 1: not JSON: [^\n]+\n$",
      sh:run(check).err)
    sh:write("echo/latest/history.jsonl", "{}\n")
    assert.same({ out = "", err = "hearsay: " .. sh:path("echo/latest")
      .. ': history.jsonl, line 1: the field "f" is missing\n', status = 255 }, sh:run(check))
  end)
end)
