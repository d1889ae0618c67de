// wasi.js - the calls of WASI preview 1, for a program that runs in virtual time. It has a clock,
// random numbers, stdin, stdout and stderr, and files in memory.
//
// `node` stands for the rest of the world:
//   words           the program's name and its arguments
//   seed            two integers of 32 bits
//   isPolled        whether the program polls its input; others wait in a read
//   now(), wall()   ns since the start of the run, and since 1970, as BigInt
//   countReading(isWall)   the program reads a clock
//   wait(until)     comes back when there is input, or at that time
//   input           bytes that the program has not read yet
//   write(fd, data)
//   beginSync()     returns the ns that the disk takes for this sync
//   beginCall(name, inode, needsBlock)
//                   reports an enum disk_call; returns the name of its error, if it fails
//   trace(call, inode, {error, at, bytes, from})
//                   reports a call in a run that is inspected: see core/sim/disk/disk_trace.h
//   endCall()       ends the turn if that call was watched
//   syncHangs(inode)
//   disk            see disk.js
"use strict";
const { NONBLOCK } = require("./descriptors.js");
const { ERRORS, Refusal, refuse } = require("./disk.js");
const { files } = require("./files.js");
const { Memory } = require("./memory.js");

const CLOCK = 0, READ = 1; // what a program can poll for
const REALTIME = 0, CLOCKS = 4, ABSOLUTE = 1;
const NEVER = (1n << 63n) - 1n; // as a time, in ns

// A program that looks at the clock or its input this often without sleeping is busy-waiting.
const MOST_LOOKS = 10000, PAUSE_NS = 1000000n;

class Exit extends Error {
  constructor(status) {
    super(`exit ${status}`);
    this.status = status;
  }
}

// Random numbers of 32 bits: sfc32 by Chris Doty-Humphrey.
function randomNumbers([a, b]) {
  let c = 0, counter = 1;
  const next = () => {
    const result = (a + b + counter++) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + result) | 0;
    return result;
  };
  for (let i = 0; i < 12; i++) next();
  return next;
}

// The two calls by which a program gets a list of strings.
function strings(memory, list) {
  const parts = list.map((text) => Buffer.from(`${text}\0`));
  return {
    sizes(count, size) {
      memory.setSize(count, parts.length);
      memory.setSize(size, Buffer.concat(parts).length);
    },
    get(pointers, at) {
      for (const part of parts) {
        memory.part(at, part.length).set(part);
        memory.setSize(pointers, at);
        pointers += 4;
        at += part.length;
      }
    },
  };
}

// Makes a call return 0, or the number of its Refusal.
function withErrorNumber(call, node) {
  return (...args) => {
    try {
      call(...args);
      node.endCall();
      return 0;
    } catch (error) {
      if (error instanceof Refusal) return error.code;
      throw error;
    }
  };
}

// Runs a program until it ends; throws an Exit if it gives a status.
function run(program, node) {
  const random = randomNumbers(node.seed);
  const memory = new Memory();
  const { open, calls: disk } =
    files(memory, node.disk, { read: readInput, write: node.write }, awaitSync, node);
  open.get(0).flags = node.isPolled ? NONBLOCK : 0;
  const words = strings(memory, node.words), environment = strings(memory, ["HOME=/"]);
  let looks = 0, yields = 0; // since the last wait
  let lastNow = 0n, ticks = 0n;

  function wait(until) {
    looks = yields = 0;
    node.wait(until);
  }

  function awaitSync(inode) {
    const duration = node.beginSync(), hangs = node.syncHangs(inode);
    if (node.beginCall("DISK_SYNC", inode)) return false;
    node.endCall();
    while (hangs && node.syncHangs(inode)) wait(NEVER);
    for (const until = node.now() + duration; node.now() < until;) wait(until);
    return true;
  }

  // Lets time pass for a program that is busy-waiting.
  function look() {
    if (++looks === MOST_LOOKS) wait(node.now() + PAUSE_NS);
  }

  // Go has one thread here, so a read must not block it, whatever flags the program has set.
  function readInput(bytes, isBlocking) {
    if (bytes.length === 0) return 0;
    if (node.input.length === 0 && !node.isPolled && !isBlocking) look();
    while (node.input.length === 0) {
      if (node.isPolled || !isBlocking) refuse("AGAIN");
      wait(NEVER);
    }
    const data = node.input.subarray(0, bytes.length);
    bytes.set(data);
    node.input = node.input.subarray(data.length);
    return data.length;
  }

  // Never returns the same time twice, since programs use it for ids.
  function wallTime() {
    ticks = node.now() === lastNow ? ticks + 1n : 0n;
    lastNow = node.now();
    return node.wall() + ticks;
  }

  // When a subscription of a poll is due.
  function due(at, start) {
    const { view } = memory;
    if (view.getUint8(at + 8) !== CLOCK) {
      const isInput = view.getUint8(at + 8) === READ
        && open.get(view.getUint32(at + 16, true))?.stream === 0;
      return isInput && node.input.length === 0 ? NEVER : 0n;
    }
    const time = view.getBigUint64(at + 24, true);
    if (!(view.getUint16(at + 40, true) & ABSOLUTE)) return start + time;
    const isWall = view.getUint32(at + 16, true) === REALTIME;
    return isWall ? time + node.now() - node.wall() : time;
  }

  const calls = {
    ...disk,
    args_sizes_get: words.sizes,
    args_get: words.get,
    environ_sizes_get: environment.sizes,
    environ_get: environment.get,
    proc_exit(status) {
      throw new Exit(status);
    },
    // Go yields only while it waits for a signal, and then it never reads its input again.
    sched_yield() {
      if (++yields === MOST_LOOKS) {
        node.write(2, Buffer.from("signal.Notify keeps this program from reading its input. "
          + "Give the simulator the folder of its source, and it is built without signals"));
        throw new Exit(1);
      }
    },
    random_get(at, length) {
      const part = memory.part(at, length);
      for (let i = 0; i < length; i++) part[i] = random();
    },
    clock_res_get(clock, at) {
      if (clock >>> 0 >= CLOCKS) refuse("INVAL");
      memory.setLong(at, 1n);
    },
    clock_time_get(clock, precision, at) {
      if (clock >>> 0 >= CLOCKS) refuse("INVAL");
      look();
      node.countReading(clock === REALTIME);
      memory.view.setBigUint64(at, clock === REALTIME ? wallTime() : node.now(), true);
    },
    poll_oneoff(list, events, count, happened) {
      if (count === 0) refuse("INVAL");
      if (!node.isPolled) look();
      const start = node.now();
      for (;;) {
        let ready = 0, wake = NEVER;
        for (let at = list; at < list + 48 * count; at += 48) {
          const time = due(at, start);
          if (time > node.now()) {
            if (time < wake) wake = time;
            continue;
          }
          const event = events + 32 * ready++;
          memory.clear(event, 32);
          memory.setLong(event, memory.view.getBigUint64(at, true));
          const type = memory.view.getUint8(at + 8);
          if (type !== CLOCK && !open.has(memory.view.getUint32(at + 16, true)))
            memory.view.setUint16(event + 8, ERRORS.BADF, true);
          memory.view.setUint8(event + 10, type);
          memory.setLong(event + 16, node.input.length);
        }
        memory.setSize(happened, ready);
        if (ready > 0) return;
        wait(wake);
      }
    },
  };
  const imports = {};
  for (const { name } of WebAssembly.Module.imports(program))
    imports[name] = withErrorNumber(calls[name] ?? (() => refuse("NOSYS")), node);
  const { exports } = new WebAssembly.Instance(program, { wasi_snapshot_preview1: imports });
  memory.exported = exports.memory;
  exports._start();
}

module.exports = { Exit, NEVER, randomNumbers, run };
