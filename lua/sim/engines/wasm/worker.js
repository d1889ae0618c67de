// worker.js - runs the program of one node, one turn at a time.
//
// Turns come over one pipe, and answers go over another. core/wire/turn.h describes them.
"use strict";
const fs = require("node:fs");
const { parentPort, workerData } = require("node:worker_threads");
const { Disk } = require("./disk.js");
const wasi = require("./wasi.js");

const ABORTED = 134; // the status of a program that traps
const { program, words, turns } = workerData;
const START = 0n, KILL = 2n, POWER_OFF = 4n; // enum turn_todo
const LOST_WRITES = "W", LOST_NAME = "N", SYNC = "Y"; // enum turn_note
const HEAD = 48; // bytes
const QUOTED = 400; // bytes of an unfinished line
const frame = Buffer.alloc(1 << 16), head = new BigUint64Array(frame.buffer, frame.byteOffset, 6);
const isGo = WebAssembly.Module.customSections(program, "go:buildid").length > 0;

class Killed extends Error {}

const answer = new BigInt64Array(5);
const output = [[], []]; // what stdout and stderr got, in pieces
let from, to; // the pipes
let todo = START, now = 0n, wall = 0n, seed = 0n, syncTime = 0n; // of this turn
let notes = "", lostWrites = 0; // for its answer

const isEnd = () => todo === KILL || todo === POWER_OFF;
const halves = (bits) => [Number(bits & 0xffffffffn), Number(bits >> 32n)];

const node = { // see wasi.js
  words, isPolled: isGo,
  now: () => now,
  wall: () => wall,
  beginSync() {
    node.note(SYNC, "");
    return syncTime;
  },
  wait(until) {
    end(until, -1);
    begin();
    if (isEnd()) throw new Killed();
  },
  write: (fd, data) => output[fd - 1].push(Buffer.from(data)),
  note(kind, text) {
    notes += `${kind}${text.replace(/[\n\0]/g, "?")}\0`;
  },
};

// Reads the available bytes and returns their number.
function read() {
  const length = fs.readSync(from, frame, 0, frame.length, null);
  if (length === 0) process.exit(); // the bench has ended
  return length;
}

// Waits for the next turn.
function begin() {
  let length = read();
  [todo, now, wall, seed, , syncTime] = head;
  if (length > HEAD + 1) node.input = Buffer.concat([node.input, frame.subarray(HEAD, length)]);
  while (frame[length - 1] !== 10) {
    length = read();
    node.input = Buffer.concat([node.input, frame.subarray(0, length)]);
  }
  Atomics.add(turns, 0, 1);
}

function end(wake, status) {
  const [out, err] = output.map((pieces, i) => { // whole lines; the rest stays
    const data = Buffer.concat(pieces), length = data.lastIndexOf(10) + 1;
    output[i] = length < data.length ? [data.subarray(length)] : [];
    return data.subarray(0, i === 0 ? length + QUOTED : length);
  });
  const rest = notes === "" ? err : Buffer.concat([err, Buffer.from(notes)]);
  answer.set([wake, BigInt(status), BigInt(out.length), BigInt(rest.length), BigInt(lostWrites)]);
  [notes, lostWrites] = ["", 0];
  Atomics.add(turns, 0, 1);
  fs.writevSync(to, [answer, out, rest]);
}

function losePower() {
  const { names, writes, count } = node.disk.losePower(wasi.randomNumbers(halves(~seed)));
  lostWrites = count;
  for (const path of names) node.note(LOST_NAME, path);
  for (const path of writes) node.note(LOST_WRITES, path);
}

// Runs the program until it ends. Returns its status, or -1 when it was killed.
function run() {
  node.seed = halves(seed);
  try {
    wasi.run(program, node);
    return 0;
  } catch (error) {
    if (error instanceof Killed) return -1;
    if (error instanceof wasi.Exit) return error.status;
    node.write(2, Buffer.from(`${error}`));
    return ABORTED;
  }
}

parentPort.once("message", (pipes) => {
  [from, to] = [fs.openSync(pipes[0], "r"), fs.openSync(pipes[1], "w")];
  fs.writeSync(to, new Uint8Array(1));
  for (;;) {
    node.input = Buffer.alloc(0);
    [output[0], output[1]] = [[], []];
    begin();
    if (todo === START) node.disk = new Disk(node.wall); // a new node; a restart keeps the files
    const status = isEnd() ? -1 : run(); // killed after its end
    if (todo === POWER_OFF) losePower();
    for (const fd of status < 0 ? [] : [1, 2]) // a last line may lack its end
      if ((output[fd - 1].at(-1)?.at(-1) ?? 10) !== 10) node.write(fd, Buffer.from("\n"));
    end(wasi.NEVER, status);
  }
});
