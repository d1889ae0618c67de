// worker.js - runs the program of one node, one turn at a time.
//
// Turns come over one pipe, and answers go over another. core/sim/turn/turn.h describes them. Their
// layout and the constants come from there too, with the names of the pipes.
"use strict";
const fs = require("node:fs");
const { parentPort, workerData } = require("node:worker_threads");
const { Damage } = require("./damage.js");
const { Disk } = require("./disk.js");
const { dump } = require("./dump.js");
const { matches, parseRules } = require("./rules.js");
const wasi = require("./wasi.js");

const ABORTED = 134; // the status of a program that traps
const { program, words, turns } = workerData;
const frame = Buffer.alloc(1 << 16);
const isGo = WebAssembly.Module.customSections(program, "go:buildid").length > 0;

class Killed extends Error {}

const output = [[], []]; // what stdout and stderr got, in pieces
let from, to; // the pipes
let layout, codes; // see turn_describe
let answer; // the bytes of a struct turn_answer
let todo = 0, now = 0n, wall = 0n, seed = 0n, syncTime = 0n; // of this turn
let notes = "", lostWrites = 0, clockReadings = 0, wallReadings = 0; // for its answer
let ruleText = "", rules = []; // of its disk
let isWatched = false; // the call under way
let isInspected = false;
let damage;

const losesPower = () => todo === codes.TURN_POWER_OFF || todo === codes.TURN_ZERO_TAIL;
const isEnd = () => todo === codes.TURN_KILL || losesPower();
const concernsProgram = () => todo !== codes.TURN_DAMAGE && todo !== codes.TURN_DUMP;
const halves = (bits) => [Number(bits & 0xffffffffn), Number(bits >> 32n)];

function lookUp(call, path) {
  const found = rules.filter((rule) =>
    rule.call === call && rule.outcome !== codes.DISK_FULL && matches(rule.pattern, path));
  return Math.max(codes.DISK_WORKS, ...found.map((rule) => rule.outcome));
}

const node = { // see wasi.js
  words, isPolled: isGo,
  now: () => now,
  wall: () => wall,
  countReading(isWall) {
    clockReadings++;
    if (isWall) wallReadings++;
  },
  beginSync() {
    node.note(codes.TURN_NOTE_SYNC, "");
    return syncTime;
  },
  beginCall(name, inode, needsBlock) {
    if (rules.length === 0 && name !== "DISK_SYNC") return undefined;
    const path = node.disk.pathOf(inode);
    let outcome = lookUp(codes[name], path);
    if (name === "DISK_SYNC" && outcome === codes.DISK_FAILS && !node.disk.mustWrite(inode))
      outcome = codes.DISK_WORKS;
    const report = (what) => node.note(codes.TURN_NOTE_DISK, `${codes[name]}${what}${path}`);
    if (outcome !== codes.DISK_WORKS || name === "DISK_SYNC") report(outcome);
    isWatched ||= outcome === codes.DISK_WATCHED;
    if (outcome === codes.DISK_FAILS) return "IO";
    if (!needsBlock || !rules.some((rule) => rule.outcome === codes.DISK_FULL)) return undefined;
    report(codes.DISK_FULL);
    return "NOSPC";
  },
  trace(call, inode, { error, at = 0, bytes = 0, from } = {}) {
    if (!isInspected) return;
    const outcome = { IO: codes.DISK_FAILS, NOSPC: codes.DISK_FULL }[error] ?? codes.DISK_WORKS;
    const path = inode ? node.disk.pathOf(inode) : "";
    const paths = from === undefined ? `${path}\x1f` : `${from}\x1f${path}`;
    node.note(codes.TURN_NOTE_DISK_STEP, `${call} ${outcome} ${at} ${bytes} ${paths}`);
  },
  endCall() {
    if (isWatched) node.wait(now);
  },
  syncHangs: (inode) =>
    rules.length > 0 && lookUp(codes.DISK_SYNC, node.disk.pathOf(inode)) === codes.DISK_HANGS,
  wait(until) {
    end(until, codes.TURN_RUNS);
    begin();
    if (isEnd()) throw new Killed();
  },
  write: (fd, data) => output[fd - 1].push(Buffer.from(data)),
  note(kind, text) {
    notes += `${String.fromCharCode(kind)}${text.replace(/[\n\0]/g, "?")}\0`;
  },
};

// Reads the available bytes and returns their number.
function read() {
  const length = fs.readSync(from, frame, 0, frame.length, null);
  if (length === 0) process.exit(); // the simulator has ended
  return length;
}

function readTurn() {
  let length = read();
  const { head } = layout;
  todo = Number(frame.readBigInt64LE(head.todo));
  now = frame.readBigInt64LE(head.now_ns);
  wall = frame.readBigInt64LE(head.wall_ns);
  seed = frame.readBigUInt64LE(head.seed);
  syncTime = frame.readBigInt64LE(head.sync_ns);
  isInspected = frame[head.is_inspected] !== 0;
  const end = head.bytes + Number(frame.readBigInt64LE(head.rule_bytes));
  const pieces = [Buffer.from(frame.subarray(0, length))];
  for (let total = length; total <= end || frame[length - 1] !== 10; total += length) {
    length = read();
    pieces.push(Buffer.from(frame.subarray(0, length)));
  }
  const turn = pieces.length > 1 ? Buffer.concat(pieces) : pieces[0];
  ruleText = turn.toString("utf8", head.bytes, end);
  if (concernsProgram()) rules = parseRules(ruleText);
  isWatched = false;
  if (turn.length > end + 1) node.input = Buffer.concat([node.input, turn.subarray(end)]);
  Atomics.add(turns, 0, 1);
}

function applyDamage() {
  const { head } = layout, kind = frame[head["damage.kind"]];
  const mask = kind === codes.DISK_FLIP_BIT ? frame[head["damage.mask"]] : 0;
  const file = frame.readUInt16LE(head["damage.file"]);
  const place = frame.readUInt32LE(head["damage.place"]);
  const path = kind === codes.DISK_REPAIR ? damage.repair()
    : damage.spoil(file, place, mask, ruleText.slice(0, -1));
  if (path) node.note(codes.TURN_NOTE_DAMAGE, path);
}

function dumpFiles() {
  try {
    dump(node.disk.root, `${ruleText.slice(0, -1)}/files`);
  } catch (error) {
    node.note(codes.TURN_NOTE_DUMP_FAILED, `cannot write a file: ${error}`);
  }
}

// Waits for the next turn that concerns the program.
function begin() {
  for (readTurn(); !concernsProgram(); readTurn()) {
    if (todo === codes.TURN_DUMP) dumpFiles();
    else applyDamage();
    end(wasi.NEVER, codes.TURN_RUNS);
  }
}

function end(wake, status) {
  const [out, err] = output.map((pieces, i) => { // whole lines; the rest stays
    const data = Buffer.concat(pieces), length = data.lastIndexOf(10) + 1;
    output[i] = length < data.length ? [data.subarray(length)] : [];
    return data.subarray(0, i === 0 ? length + codes.TURN_UNFINISHED_BYTES : length);
  });
  const rest = notes === "" ? err : Buffer.concat([err, Buffer.from(notes)]);
  const put = (offset, value) => answer.setBigInt64(offset, BigInt(value), true);
  put(layout.answer.wake_ns, wake);
  put(layout.answer.status, status);
  put(layout.answer.out_bytes, out.length);
  put(layout.answer.err_bytes, rest.length);
  put(layout.answer.lost_writes, lostWrites);
  put(layout.answer.clock_readings, clockReadings);
  put(layout.answer.wall_readings, wallReadings);
  [notes, lostWrites, clockReadings, wallReadings] = ["", 0, 0, 0];
  Atomics.add(turns, 0, 1);
  fs.writevSync(to, [answer, out, rest]);
}

function losePower() {
  const { names, removals, writes, count, zeroTails } =
    node.disk.losePower(wasi.randomNumbers(halves(~seed)), todo === codes.TURN_ZERO_TAIL);
  for (let i = 0; i < zeroTails; i++) node.note(codes.TURN_NOTE_ZERO_TAIL, "");
  lostWrites = count;
  for (const path of names) node.note(codes.TURN_NOTE_LOST_NAME, path);
  for (const path of removals) node.note(codes.TURN_NOTE_LOST_REMOVAL, path);
  for (const path of writes) node.note(codes.TURN_NOTE_LOST_WRITES, path);
}

// Runs the program until it ends. Returns its status, or TURN_RUNS when it was killed.
function run() {
  node.seed = halves(seed);
  try {
    wasi.run(program, node);
    return 0;
  } catch (error) {
    if (error instanceof Killed) return codes.TURN_RUNS;
    if (error instanceof wasi.Exit) return error.status;
    node.write(2, Buffer.from(`${error}`));
    return ABORTED;
  }
}

parentPort.once("message", ({ pipes, described }) => {
  [layout, codes] = [described, described.codes];
  answer = new DataView(new ArrayBuffer(layout.answer.bytes));
  [from, to] = [fs.openSync(pipes[0], "r"), fs.openSync(pipes[1], "w")];
  fs.writeSync(to, new Uint8Array(1));
  for (;;) {
    node.input = Buffer.alloc(0);
    [output[0], output[1]] = [[], []];
    begin();
    if (todo === codes.TURN_START) { // a restart keeps the files
      node.disk = new Disk(node.wall);
      damage = new Damage(node.disk);
    }
    const status = isEnd() ? codes.TURN_RUNS : run(); // killed after its end
    if (losesPower()) losePower();
    for (const fd of status < 0 ? [] : [1, 2]) // a last line may lack its end
      if ((output[fd - 1].at(-1)?.at(-1) ?? 10) !== 10) node.write(fd, Buffer.from("\n"));
    end(wasi.NEVER, status);
  }
});
