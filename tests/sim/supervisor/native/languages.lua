-- A broadcast node in each language, for the specs and the benchmarks. The files are in programs/.
--
-- `has` succeeds if the language is installed. `build` and `command` are for a shell in a copy of
-- that folder. Those that are `quick` run in make test. `max_stops` is the aim for an operation.

local lab = dofile("tests/sim/supervisor/native/lab.lua")

local CRATES = "/usr/share/cargo/registry" -- Debian's
local HAS_CRATES = ("cargo --version && ls -d %s/tokio-1* %s/serde_json-1*"):format(CRATES, CRATES)
local CARGO = "(cd rust && cargo build --quiet --offline "
  .. "--config 'source.crates-io.replace-with=\"debian\"' "
  .. ("--config 'source.debian.directory=\"%s\"' "):format(CRATES)
  .. "--target-dir \"$root/build/native-crates\") && cp \"$root\"/build/native-crates/debug/"

return {
  { name = "Python threads", command = lab.python .. " threads.py", has = lab.python .. " -V",
    max_stops = 45, is_quick = true },
  { name = "Python asyncio", command = lab.python .. " tasks.py", has = lab.python .. " -V",
    max_stops = 151 },
  { name = "Node.js", command = "node events.js", has = "node --version | grep '^v'",
    max_stops = 26 },
  { name = "Ruby", command = "ruby threads.rb", has = "ruby --version", max_stops = 31 },
  { name = "Java", command = "java Broadcast", has = "javac -version",
    build = "javac Broadcast.java", max_stops = 73 },
  { name = "Go", command = "./broadcast", has = "go version",
    build = "cd go && go build -o ../broadcast", max_stops = 29, is_quick = true },
  { name = "Rust threads", command = "./threads", has = HAS_CRATES, build = CARGO .. "threads .",
    max_stops = 14 },
  { name = "Rust tokio", command = "./tasks", has = HAS_CRATES, build = CARGO .. "tasks .",
    max_stops = 56 },
  { name = "shell wrapper", command = "./wrapper.sh " .. lab.python, has = "bash --version",
    max_stops = 49, is_quick = true },
}
