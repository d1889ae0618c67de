// engine.js - runs the nodes of a simulated cluster that are a program in WebAssembly.
//
// core/sim/members/engine.c starts it: node engine.js PROGRAM.wasm ARGUMENTS. It compiles the
// program once. Each line on its stdin names the two pipes of one more worker, see worker.js. The
// first line that it writes to stderr says why it had to end.
"use strict";
const fs = require("node:fs");
const { Worker } = require("node:worker_threads");

require("node:v8").setFlagsFromString("--no-concurrent-marking"); // saves a tenth of the time

const path = process.argv[2];
const MOST_S = 5; // seconds of processor time that a turn may take

let endlessLoop = ""; // the code of that ending

function fail(why, code = "") {
  fs.writeSync(2, `${code}${path} ${why}\n`);
  process.exit(1);
}

function compile() {
  let program;
  try {
    program = new WebAssembly.Module(fs.readFileSync(path));
  } catch (error) {
    return fail(`is not a WebAssembly program: ${error.message}`);
  }
  for (const { module, name } of WebAssembly.Module.imports(program))
    if (module !== "wasi_snapshot_preview1")
      fail(`needs ${module}.${name}, which WASI preview 1 does not have`);
  if (!WebAssembly.Module.exports(program).some(({ name }) => name === "_start"))
    fail("has no _start: it is a library, not a program");
  return program;
}

const program = compile();

const workers = [];

// Starts a worker. It waits for the names of its pipes, and is ready by the time they come.
function startWorker() {
  const turns = new Int32Array(new SharedArrayBuffer(4)); // begun and ended
  workers.push({ turns, seen: 0, since: 0 });
  const worker = new Worker(`${__dirname}/worker.js`, {
    workerData: { program, turns, words: process.argv.slice(2) },
    resourceLimits: { maxYoungGenerationSizeMb: 2 }, // there are many of them
  });
  worker.on("error", (error) => fail(`could not go on: ${error.message}`));
  return worker;
}

let next = startWorker();
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const [from, to, layout] = line.split(" ");
  const described = JSON.parse(layout), { codes } = described;
  endlessLoop = String.fromCharCode(codes.TURN_CODE_FOLLOWS, codes.ENDING_ENDLESS_LOOP);
  next.postMessage({ pipes: [from, to], described });
  next = startWorker();
}).on("close", () => process.exit()); // the simulator has ended

setInterval(() => {
  const now = process.cpuUsage().user / 1e6;
  for (const worker of workers) {
    const count = Atomics.load(worker.turns, 0);
    if (count !== worker.seen || count % 2 === 0) [worker.seen, worker.since] = [count, now];
    else if (now - worker.since > MOST_S)
      fail(`ran for ${MOST_S} s without waiting, as in an endless loop`, endlessLoop);
  }
}, 500);
