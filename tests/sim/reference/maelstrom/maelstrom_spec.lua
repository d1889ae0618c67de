-- `make test-maelstrom`, with a mock in place of Maelstrom.

local cases = dofile("tests/sim/reference/maelstrom/cases.lua")
local challenges = require "sim.options.challenges"
local isolation = dofile("tests/helpers/isolation.lua")
local report = dofile("tests/sim/reference/maelstrom/report.lua")
local shell = dofile("tests/helpers/shell.lua")

-- Like the launcher of 0.2.3, it finds its files beside $0, and stores in the current folder.
local MOCK = [[
#!/bin/sh
here=$(dirname "$0")
[ "$2" = --help ] && exec cat "$here/help"
printf '%s|' "$@" >"$here/arguments"
while [ "$1" != --bin ]; do shift; done
[ -x "$2" ] || exit 255
mkdir -p store/run && ln -s run store/latest && cp "$here"/*.edn store/run
exit "$(cat "$here/status")"
]]
local RESULTS = [[
{:net {:servers {:msgs-per-op 1.25}},
 :workload {:stable-latencies {0 0, 0.5 77, 1 %d}},
 :valid? %s}]]
local HISTORY = [[
{:type :invoke, :f :broadcast, :value 1, :time 1000000, :process 0}
{:type :ok, :f :broadcast, :value 1, :time 2000000, :process 0}
{:type :invoke, :f :read, :value nil, :time 3000000, :process 1}
{:type :ok, :f :read, :value [%s], :time 4000000, :process 1, :final? true}]]
local INVALID = { status = 1, results = RESULTS:format(99, false), history = HISTORY:format("") }

describe("make test-maelstrom", function()
  local sh = shell.open(teardown)
  local launcher = sh:path("a release/maelstrom")

  setup(function()
    sh:run("mkdir 'a release' bin && ln -s '../a release/maelstrom' bin", { cwd = sh.folder })
    sh:run("chmod +x " .. shell.quote(shell.write(launcher, MOCK)))
  end)

  local function run(only, mock, variables)
    mock = mock or {}
    sh:write("a release/help", mock.help or "--nemesis FAULTS")
    sh:write("a release/status", tostring(mock.status or 0))
    sh:write("a release/results.edn", mock.results or RESULTS:format(99, true))
    sh:write("a release/history.edn", mock.history or HISTORY:format(1))
    return sh:run(("ONLY=%s %s ./node --lua tests/sim/reference/maelstrom/main.lua %s"):format(only,
      variables or "MAELSTROM=" .. shell.quote(launcher), shell.quote(sh:path("the runs"))))
  end

  local function expect(status, pattern, ran)
    assert.matches(pattern, ran.out .. ran.err)
    assert.equal(status, ran.status)
  end

  it("has a row for each solution and each plain form", function()
    local all = ""
    for _, case in ipairs(cases) do
      all = all .. case.arguments .. "\n"
    end
    for _, task in ipairs(challenges.all) do
      assert.matches(task.options .. " --bin challenges/" .. task.script, all, 1, true)
    end
    for _, path in ipairs(shell.lines(shell.output("ls challenges/variants/*_plain*"))) do
      assert.matches(path, all, 1, true)
    end
    assert.matches("plain_rounds.lua -- window=", all, 1, true)
  end)

  it("says how to get Maelstrom, and fails without it", function()
    expect(2, "no maelstrom in the PATH.*/releases", run("", {}, "MAELSTROM= PATH=/nowhere"))
    expect(2, "README.md is not an executable.*/releases", run("", {}, "MAELSTROM=./README.md"))
  end)

  it("lists the rows for an unknown name", function()
    expect(2, "ONLY=3z names no row.*readme readme%-mine 1 2 3a.*plain%-3e.*control", run("3z"))
  end)

  it("prints the figures of both sides, with spaces in the paths", function()
    expect(0, "✔ 3a +valid +1.25 +77 +99 +valid +[0.]+ +0 +0 +valid\n.*1 passed, 0 failed",
      run("3a"))
  end)

  it("runs a row with kills, on a disk, only if Maelstrom has kills #slow", function()
    expect(0, "no %-%-nemesis kill.*0 passed, 0 failed, 1 skipped", run("kills-1"))
    expect(0, "✔ kills%-1", run("kills-1", { help = "`partition`; `kill`, which kills" }))
    assert.matches("|kill,pause|.*|%-%-|%-%-data|/.*/kills%-1/data|challenges/echo_1.lua|",
      sh:read("a release/arguments"))
  end)

  it("finds Maelstrom by its folder, and by a link in the PATH #slow", function()
    expect(0, "✔ 3a", run("3a", {}, "MAELSTROM=" .. shell.quote(sh:path("a release"))))
    expect(0, "✔ 3a", run("3a", {}, "MAELSTROM= PATH=" .. shell.quote(sh:path("bin")) .. ":$PATH"))
  end)

  it("fails for an invalid or unknown run #slow", function()
    expect(1, "Maelstrom says invalid, expected valid.*0 passed, 1 failed", run("3a", INVALID))
    expect(1, "says unknown", run("3a", { status = 2, results = "{:valid? :unknown}" }))
  end)

  it("fails if Maelstrom crashes, whatever it has stored #slow", function()
    expect(1, "status 255\n +see .*3a/maelstrom.log", run("3a", { status = 255 }))
    expect(1, "contradicts its results.edn", run("3a", { status = 1 }))
  end)

  it("never reads the results of an earlier run #slow", function()
    local idle = shell.quote(sh:write("idle", "#!/bin/sh\n"))
    sh:run("chmod +x " .. idle)
    expect(0, "✔ 3a", run("3a"))
    expect(1, "no readable results.edn", run("3a", {}, "MAELSTROM=" .. idle))
  end)

  it("fails if hearsay check disagrees, or refuses the history #slow", function()
    expect(1, "hearsay check says invalid", run("3a", { history = INVALID.history }))
    expect(1, "hearsay check exited with status 255", run("3a", { history = "{:type" }))
  end)

  it("passes the control only if it is invalid #slow", function()
    expect(0, "✔ control +invalid .* invalid .* invalid\n", run("control", INVALID))
    expect(1, "Maelstrom says valid, expected invalid", run("control"))
    expect(1, "no readable results.edn", run("control", { status = 1, results = "{:valid? fa" }))
  end)

  it("holds the README's command to the limits of its challenge #slow", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    local ran = run("readme", { results = RESULTS:format(2000, true) })
    expect(1, "Maelstrom misses a limit: latency, max ms 2,000 %(limit 2,000%)", ran)
    assert.not_matches("The simulator", ran.out)
    assert.matches("|./node challenges/broadcast_3e.lua|", sh:read("a release/arguments"), 1, true)
  end)

  it("gives the README's own script to a node that finds it from any folder #slow", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    assert.equal(0, run("readme-mine").status)
    assert.matches("|--|mine.lua|", sh:read("a release/arguments"), 1, true)
    local ran = sh:run("'the runs/readme-mine/node' mine.lua </dev/null", { cwd = sh.folder })
    assert.same({ 0, "" }, { ran.status, ran.err })
  end)

  it("names missing figures and each missed limit in 80 columns", function()
    local is_passed, text = report.row(
      { name = "txn-list-append", task = challenges.tasks["3d"], valid = true }, {
        maelstrom = { log = "a", valid = true },
        simulator = { log = "b", valid = true, servers = 99.5, median = 10000, most = 20000 },
        check = { log = "c", valid = false },
      })
    assert.is_false(is_passed)
    assert.matches("Maelstrom lacks a figure.*limit 30.*limit 400.*limit 600", text)
    for _, line in ipairs(shell.lines(report.HEADER .. "\n" .. text)) do
      assert.is_true(utf8.len(line) <= 80, line)
    end
  end)
end)
