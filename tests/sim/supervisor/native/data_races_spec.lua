-- #full
-- Go's race detector in virtual time.

local shell = dofile("tests/helpers/shell.lua")

local ECHO = [[package main
import ("encoding/json"; "os"; "time")
var count, seen int
func main() {
  go func() { for range time.Tick(time.Second) { seen = count } }()
  for in := json.NewDecoder(os.Stdin); ; {
    var m struct{ Src, Dest string; Body map[string]any }
    if in.Decode(&m) != nil { return }
    count++
    m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
    delete(m.Body, "node_id"); delete(m.Body, "node_ids")
    json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
  }
}
]]

describe("Go source that has passed", function()
  if not os.execute("command -v go >/dev/null") then
    return pending("go is not installed")
  end
  local sh = shell.open(teardown)
  os.execute(("ln -s %s/sim %s"):format(sh.root, sh.folder))
  sh:write("echo.go", ECHO)

  for _, command in ipairs({ "test echo.go --challenge 1", "challenge 1 echo.go --seeds 1" }) do
    it("gets a command that finds its race: " .. command, function()
      local out = sh:run("./sim " .. command, { cwd = sh.folder }).out
      local ran = sh:run(assert(out:match("✔.*data races:%s(.*GOFLAGS=%-race .*)"), out),
        { cwd = sh.folder })
      assert.equal(0, ran.status, ran.err)
      assert.matches(" ! .*echo.go:9 | count%+%+", ran.out)
      assert.matches("echo.go:5 | go func", ran.out)
      assert.matches("GOFLAGS=%-race", ran.out)
      assert.not_matches("Warning.*Warning", ran.out)
    end)
  end
end)
