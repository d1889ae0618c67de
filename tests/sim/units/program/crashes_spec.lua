-- Finding errors in the logs of programs.

local crashes = require "sim.program.crashes"

-- How often a program failed, by what it wrote, and how it says so first.
describe("a program that failed says why, in", function()
  for language, case in pairs {
    Lua = { [[
 0.001 node loaded
 0.100 n1 gossip.lua:55: attempt to index a nil value (local 'x')
stack traceback:
	gossip.lua:55: in function <gossip.lua:50>
 0.200 n1 gossip.lua:55: again
stack traceback:
]], 2, "gossip.lua:55: attempt to index a nil value (local 'x')" },
    Python = { [[
Traceback (most recent call last):
  File "/x/echo.py", line 7, in <module>
    print(body["oops"])
          ~~~~^^^^^^^^
KeyError: 'oops'
]], 1, "echo.py:7: KeyError: 'oops'" },
    ["Python, in a library"] = { [[
Traceback (most recent call last):
  File "/x/echo.py", line 9, in <module>
    main()
  File "/x/echo.py", line 5, in main
    json.loads("")
  File "/usr/lib/python3.11/json/__init__.py", line 346, in loads
    return _default_decoder.decode(s)
json.decoder.JSONDecodeError: Expecting value
]], 1, "echo.py:5: json.decoder.JSONDecodeError: Expecting value" },
    ["Python, before it runs"] = { [[
  File "/x/echo.py", line 4
    for line in sys.stdin
                         ^
SyntaxError: expected ':'
]], 1, "echo.py:4: SyntaxError: expected ':'" },
    ["Go, below the runtime and a library"] = { [[
fatal error: sync: unlock of unlocked mutex

goroutine 6 [running]:
sync.fatal({0x4e1, 0x0})
	/usr/lib/go-1.21/src/runtime/panic.go:1061 +0x18
sync.(*Mutex).Unlock(...)
	/usr/lib/go-1.21/src/sync/mutex.go:223
github.com/some/lib.(*Node).Reply(0xc0)
	/go/pkg/mod/github.com/some/lib@v0.1.0/node.go:12 +0x2
main.main.func1()
	/x/cmd/main.go:65 +0x1d
main.main()
	/x/cmd/main.go:80 +0x1d
]], 1, "main.go:65: fatal error: sync: unlock of unlocked mutex" },
    ["Rust before 1.73"] = { "thread 'main' panicked at 'no body', src/main.rs:4:5\n", 1,
      "src/main.rs:4: no body" },
    ["Java, with a cause"] = { [[
Exception in thread "main" java.lang.RuntimeException: wrapped
	at Main.main(Main.java:7)
Caused by: java.lang.NumberFormatException: For input string: "x"
	at java.base/java.lang.Integer.parseInt(Integer.java:668)
	at Node.handle(Node.java:21)
]], 1, 'Node.java:21: NumberFormatException: For input string: "x"' },
    Go = { [[
2024/05/01 10:00:00 Received {n1 c1}
panic: runtime error: index out of range [1] with length 1

goroutine 1 [running]:
]], 1, "panic: runtime error: index out of range [1] with length 1" },
    Rust = { [[
thread 'main' panicked at src/main.rs:4:5:
called `Option::unwrap()` on a `None` value
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
]], 1, "src/main.rs:4: called `Option::unwrap()` on a `None` value" },
    Java = { [[
Exception in thread "main" java.lang.NullPointerException: no body
	at Main.main(Main.java:7)
]], 1, "Main.java:7: NullPointerException: no body" },
    Ruby = { [[
echo.rb:7:in `fetch': key not found: "oops" (KeyError)
	from echo.rb:7:in `<main>'
]], 1, [[echo.rb:7: key not found: "oops" (KeyError)]] },
    JavaScript = { [[
/x/echo.js:7
  body.oops.a
            ^

TypeError: Cannot read properties of undefined (reading 'a')
    at handle (/x/echo.js:7:13)
    at Object.<anonymous> (/x/echo.js:9:1)

Node.js v20.1.0
]], 1, "echo.js:7: TypeError: Cannot read properties of undefined (reading 'a')" },
    ["no language"] = { "Received a message\nno Error here\n", 0 },
  } do
    it(language, function()
      local log, count, first = table.unpack(case)
      assert.same({ count, first }, { crashes.find(log) })
      assert.equal(first or "no Error here", crashes.last_words(log))
    end)
  end

  it("a server that has survived earlier errors", function()
    local survived = "error: connection lost\nTypeError: bad input\n    at f (/x/app.js:3:1)\n"
    local fatal = "error: db is starting up\n    at g (/x/app.js:9:1) {\n a\n b\n}\nNode.js v20\n"
    assert.equal("app.js:9: error: db is starting up | .. | Node.js v20",
      crashes.tail(survived .. fatal))
    assert.equal("Error: giving up", crashes.last_error(survived .. "Error: giving up\nbye\n"))
    assert.equal("a.py:7: KeyError: 1", crashes.tail(survived
      .. 'Traceback (most recent call last):\n  File "a.py", line 7, in f\nKeyError: 1\n'))
    assert.equal("bye", crashes.last_error("hello\nbye\n"))
    assert.is_nil(crashes.last_error(""))
  end)

  it("colours, above a stack trace", function()
    assert.equal("error: Module not found", crashes.last_words(
      "\27[0m\27[1m\27[31merror\27[0m: Module not found\n   8: main\n   9: <unknown>\n"))
  end)

  it("no words", function()
    assert.is_nil(crashes.last_words(""))
  end)
end)
