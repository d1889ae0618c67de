-- #full
-- make install: one program, hearsay, that finds the library and the challenges from anywhere. And
-- make uninstall.

local built = dofile("tests/helpers/built.lua")
local json = require "hearsay.json"
local preamble = dofile("tests/helpers/preamble.lua")
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

describe("make install", function()
  local sh = shell.open(teardown)
  local talk = dofile("tests/helpers/talk.lua")(sh)
  local prefix = sh:path("a root/usr") -- with a space
  local home, hearsay = prefix .. "/lib/hearsay", quote(prefix .. "/bin/hearsay")
  local others = { "bin/node", "lib/hearsay/challenges/mine.lua", "share/man/man1/node.1" }

  -- With -o, make installs without rebuilding the programs that other specs are running.
  local function make(target)
    return sh:run(("unset MAKEFLAGS MFLAGS MAKELEVEL; make -s -o all -o %s -o %s-live BUILD=%s %s "
      .. "DESTDIR=%s PREFIX=/usr"):format(built.executable, built.executable, built.folder, target,
      quote(sh:path("a root"))))
  end

  local function files()
    return shell.lines(sh:run(("cd %s && find . -type f | sort"):format(quote(prefix))).out)
  end

  setup(function()
    for _, name in ipairs(others) do
      sh:run(("mkdir -p %s && touch %s"):format(quote(prefix .. "/" .. name:match("(.*)/")),
        quote(prefix .. "/" .. name)))
    end
    local ran = make("install")
    assert.same({ "", 0 }, { ran.err, ran.status })
    assert.matches("^Installed [^\n]*/bin/hearsay %(hearsay ", ran.out)
  end)

  it("puts one program in bin", function()
    assert.equal("hearsay\nnode\n", sh:run("ls " .. quote(prefix .. "/bin")).out)
    assert.equal("", sh:run("cat " .. quote(prefix .. "/bin/node")).out)
  end)

  it("replaces what it installed before", function()
    local before = files()
    sh:run(("echo lib/hearsay/old >>%s && touch %s"):format(quote(home .. "/files"),
      quote(home .. "/old")))
    assert.equal(0, make("install").status)
    assert.same(before, files())
  end)

  it("calls the program by its name in all texts", function()
    local texts = { sh:run("cat " .. quote(prefix .. "/share/man/man1/hearsay.1")).out,
      sh:run(hearsay .. " tset; " .. hearsay .. " challenges/echo_1.lua; " .. hearsay
        .. " test 2>&1").out }
    for _, arguments in ipairs { "help", "help node", "help format", "help test", "challenge" } do
      local ran = sh:run(hearsay .. " " .. arguments, { cwd = sh.folder })
      assert.same({ 0, "" }, { ran.status, ran.err })
      assert.matches("hearsay %l+", ran.out)
      texts[#texts + 1] = ran.out
    end
    texts = table.concat(texts)
    assert.not_matches("%./sim", texts)
    assert.not_matches("%./node", texts)
  end)

  it("has a manual page with the help of each command", function()
    if sh:run("command -v groff").status ~= 0 then
      pending("needs groff")
    end
    local page = quote(prefix .. "/share/man/man1/hearsay.1")
    local shown = sh:run("groff -ww -man -Tutf8 -P-cbou " .. page)
    assert.equal("", shown.err)
    -- Without the backslash some systems show another character, which nobody can copy.
    assert.not_matches("[^\\]%-%-", sh:run("cat " .. page).out)
    for _, pattern in ipairs { "HEARSAY TEST", "%-w, %-%-workload NAME", "HEARSAY NODE",
      "%-%-trace%[=full%]", "history.jsonl" } do
      assert.matches(pattern, shown.out)
    end
  end)

  it("has completion where the shells look for it, for this program only", function()
    for name, file in pairs { bash = "bash-completion/completions/hearsay",
      zsh = "zsh/site-functions/_hearsay", fish = "fish/vendor_completions.d/hearsay.fish" } do
      assert.equal(sh:run(hearsay .. " completion " .. name).out,
        sh:run("cat " .. quote(prefix .. "/share/" .. file)).out)
    end
    local script = quote(prefix .. "/share/bash-completion/completions/hearsay")
    assert.equal("complete -o default -F _hearsay hearsay\n",
      sh:run(("bash -c '. \"$0\"; complete -p' %s"):format(script)).out)
  end)

  for name, command in pairs {
    ["a node"] = hearsay .. " node challenges/echo_1.lua",
    ["a node by PATH"] = "PATH=" .. quote(prefix .. "/bin") .. ":$PATH; "
      .. "hearsay node challenges/echo_1.lua",
    ["a node by a link"] = ("ln -sf %s %s && %s node challenges/echo_1.lua"):format(hearsay,
      quote(sh:path("link")), quote(sh:path("link"))),
    ["a challenge, executed"] = quote(home .. "/challenges/echo_1.lua"),
  } do
    it("runs " .. name .. " from anywhere", function()
      local ran = sh:run(command, { cwd = "/",
        input = talk.init() .. "\n" .. talk.message({ type = "echo", msg_id = 2, echo = "hi" }) })
      assert.same({ 0, "" }, { ran.status, ran.err })
      assert.matches('"echo":"hi"', ran.out, 1, true)
    end)
  end

  it("has solutions that start under both ways of splitting a #! line", function()
    local paths = shell.lines(shell.output("find " .. quote(home) .. " -name '*.lua' -perm -100"))
    assert.is_true(#paths >= 48)
    for _, path in ipairs(paths) do
      preamble.check_node(sh, path, nil, path:find("durable") and "--data " .. sh:path("data"))
    end
  end)

  it("runs the bench from anywhere, and prints a command that runs it again", function()
    local ran = sh:run(hearsay .. " test --json --time-limit 2 --seed 3 --bin hearsay -- node "
      .. "challenges/broadcast_3c.lua", { cwd = sh.folder })
    assert.same({ 0, "" }, { ran.status, ran.err })
    local results = json.decode(ran.out)
    local again = results.command:gsub("^hearsay test ", "%0--json ")
    local rerun = sh:run(("PATH=%s:$PATH; %s"):format(quote(prefix .. "/bin"), again),
      { cwd = sh.folder })
    assert.equal(assert(results.fingerprint), json.decode(rerun.out).fingerprint)
    local here = sh:run("./sim test --json --time-limit 2 --seed 3 --store "
      .. quote(sh:path("here")) .. " challenges/broadcast_3c.lua")
    assert.equal(results.fingerprint, json.decode(here.out).fingerprint)
  end)

  it("uses the library inside it, not that of the repository", function()
    local ran = sh:run(hearsay .. " node --lua " .. sh:write("where.lua",
      'print((select(2, require "hearsay.topology")))'))
    assert.equal("<hearsay>/lua/hearsay/topology.lua\n", ran.out)
  end)

  it("changes no source", function()
    for _, folder in ipairs { "lua", "challenges" } do
      assert.equal("", sh:run(("diff -r %s %s | grep -v mine.lua"):format(folder,
        quote(home .. "/" .. folder))).out)
    end
  end)

  it("is undone by make uninstall, which leaves other files", function()
    assert.same({ out = "", err = "", status = 0 }, make("uninstall"))
    assert.same({ "./bin/node", "./lib/hearsay/challenges/mine.lua", "./share/man/man1/node.1" },
      files())
    assert.equal("challenges\n", sh:run("ls " .. quote(home)).out)
    assert.same({ out = "", err = "", status = 0 }, make("uninstall"))
  end)
end)
