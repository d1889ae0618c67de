// Takes durable broadcast (3e) and Raft through random reboots, stops, cuts, replaced machines and
// restarts of NATS, under load. Nothing that a node has acknowledged may be lost: make test-reboots.
//
//     node tests/live/reboots.mjs [SECONDS [SEED]]
//
// The seed fixes the faults, but not the timing of the real processes.
import fs from "node:fs";
import os from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "./client.mjs";
import { Machine, Server, killAll } from "./processes.mjs";

const IDS = ["n0", "n1", "n2"];
const PAUSE_MS = 40; // between two requests to a cluster
const PATIENCE_MS = 120_000; // only a hang takes so long

const seconds = Number(process.argv[2] ?? 60);
const seed = Number(process.argv[3] ?? 1);
const folder = fs.mkdtempSync(`${os.tmpdir()}/hearsay-reboots-`);
const server = new Server(folder);
const client = new Client(server);

// Returns a function that draws integers below a bound (Park and Miller's generator).
function stream(number) {
  let state = ((seed * 7919 + number * 104729) % 2147483646) + 1;
  return (bound) => {
    state = (state * 48271) % 2147483647;
    return state % bound;
  };
}

async function until(what, look) {
  const deadline = Date.now() + PATIENCE_MS;
  while (!(await look())) {
    if (Date.now() > deadline) throw new Error(`${what} did not happen`);
    await sleep(100);
  }
}

class Cluster {
  acknowledged = [];
  machines = [];
  built = 0;

  constructor(name, script) {
    Object.assign(this, { name, script });
  }

  ask(id, body) {
    return client.ask(`hearsay.${this.name}.${id}`, body);
  }

  async build(id, options) {
    const machine = await Machine.build(`${folder}/${this.name}-${this.built++}`, this, server);
    machine.boot(options);
    this.machines[IDS.indexOf(id)] = machine;
    return machine;
  }

  // Waits until each id is served by the machine that had it before.
  async settle() {
    for (const [i, id] of IDS.entries()) {
      await until(`the return of ${this.name} ${id}`, async () => {
        const status = await this.ask(id, { type: "live_status" });
        return status.is_ready && status.pid === this.machines[i].host.pid;
      });
    }
  }

  async load(draw) {
    for (let value = 1; !this.isDone; value++) {
      this.ask(IDS[draw(3)], this.request(value)).then((reply) => {
        if (reply.type.endsWith("_ok")) this.acknowledged.push(value);
      });
      await sleep(PAUSE_MS);
    }
  }

  async check() {
    let lost;
    await until(`a full read of ${this.name}`, async () => {
      lost = await this.lacking(IDS, [...this.acknowledged]);
      return lost.length === 0;
    }).catch(() => {
      throw new Error(`${this.name} has lost ${lost.length} values: ${lost.slice(0, 20)}`);
    });
    if (this.acknowledged.length === 0) throw new Error(`${this.name} acknowledged nothing`);
    console.log(`ok   ${this.name}: has all ${this.acknowledged.length} acknowledged values`);
  }
}

class Broadcast extends Cluster {
  request(value) {
    return { type: "broadcast", message: value };
  }

  async lacking(ids, values) {
    const lost = new Set();
    for (const id of ids) {
      const has = new Set((await this.ask(id, { type: "read" })).messages);
      for (const value of values) if (!has.has(value)) lost.add(value);
    }
    return [...lost];
  }

  // A node acknowledges what is on its own disk, so its values must spread before that goes.
  async beforeReplacing(id) {
    const machine = this.machines[IDS.indexOf(id)];
    this.spared = id;
    await sleep(200);
    const values = (await this.ask(id, { type: "read" })).messages ?? [...this.acknowledged];
    const others = IDS.filter((other) => other !== id);
    await until("the spread", async () => (await this.lacking(others, values)).length === 0);
    return machine;
  }

  ask(id, body) {
    const isSpared = id === this.spared && body.type === "broadcast";
    return isSpared ? Promise.resolve({ type: "error" }) : super.ask(id, body);
  }

  async afterReplacing() {
    this.spared = undefined;
  }
}

class Raft extends Cluster {
  request(value) {
    return { type: "write", key: value, value };
  }

  async lacking(ids, values) {
    const lost = [];
    for (let from = 0; from < values.length; from += 100) {
      const reads = values.slice(from, from + 100).map(async (key) => {
        const reply = await this.ask(ids[key % ids.length], { type: "read", key });
        if (reply.value !== key) lost.push(key);
      });
      await Promise.all(reads);
    }
    return lost;
  }

  async beforeReplacing(id) {
    await until("a write", async () => (await this.ask(id, this.request(0))).type === "write_ok");
    return this.machines[IDS.indexOf(id)];
  }

  // As the manual says: the next disk may go once this node has joined and answers a read.
  async afterReplacing(id) {
    await until(`the joining of ${id}`, () => this.machines[IDS.indexOf(id)].said("joins the"));
    await until("a read", async () => (await this.ask(id, { type: "read", key: 0 })).value === 0);
  }
}

// Each gets a cluster, the index of a node, and milliseconds. No boot but a new machine's has --id.
const FAULTS = {
  async reboot(cluster, i, ms) {
    await cluster.machines[i].stop("SIGKILL");
    await sleep(ms);
    cluster.machines[i].boot();
  },
  async "reboot all"(cluster, i, ms) {
    await Promise.all(cluster.machines.map((machine) => machine.stop("SIGKILL")));
    for (const step of [0, 2, 1]) {
      await sleep(ms / 3);
      cluster.machines[(i + step) % 3].boot();
    }
  },
  async stop(cluster, i) {
    await cluster.machines[i].stop("SIGTERM");
    cluster.machines[i].boot();
  },
  async cut(cluster, i, ms) {
    cluster.machines[i].proxy.cut();
    await sleep(ms);
    cluster.machines[i].proxy.heal();
  },
  async freeze(cluster, i, ms) {
    cluster.machines[i].proxy.freeze();
    await sleep(ms + 1500);
    cluster.machines[i].proxy.heal();
  },
  async replace(cluster, i, ms) {
    const old = await cluster.beforeReplacing(IDS[i]);
    old.proxy[ms % 2 === 0 ? "cut" : "freeze"]();
    await sleep(500); // until the server has noticed a cut
    await cluster.build(IDS[i], ["--id", IDS[i]]);
    await cluster.settle();
    old.proxy.heal();
    await until("the end of a replaced host", () => old.said("was replaced"));
    await cluster.afterReplacing(IDS[i]);
  },
};

async function run(clusters) {
  await server.start();
  for (const [number, cluster] of clusters.entries()) {
    for (const id of IDS) {
      const machine = await cluster.build(id);
      await until(`the start of ${id}`, () => machine.said(` ${id} `));
    }
    await cluster.settle();
    cluster.load(stream(number));
  }
  const draw = stream(clusters.length);
  const deadline = Date.now() + seconds * 1000;
  let deck = []; // each fault comes once before any comes again
  while (Date.now() < deadline) {
    if (deck.length === 0) deck = [...Object.keys(FAULTS), "restart NATS"];
    const [name] = deck.splice(draw(deck.length), 1);
    const [i, ms] = [draw(3), 200 + draw(2500)];
    console.log(`     ${name}, ${IDS[i]}, ${ms} ms`);
    if (name === "restart NATS") {
      await server.stop();
      await sleep(ms);
      await server.start();
    } else {
      await Promise.all(clusters.map((cluster) => FAULTS[name](cluster, i, ms)));
    }
    await Promise.all(clusters.map((cluster) => cluster.settle()));
    await sleep(draw(1500));
  }
  for (const cluster of clusters) cluster.isDone = true;
  await Promise.all(clusters.map((cluster) => cluster.check()));
}

let status = 0;
try {
  await run([new Broadcast("broadcast", "broadcast_3e.lua"), new Raft("raft", "lin_kv.lua")]);
  console.log("2 passed, 0 failed");
} catch (error) {
  console.log(`FAIL ${error.message}; the logs are in ${folder}`);
  console.log(`     make test-reboots SECONDS=${seconds} SEED=${seed}`);
  status = 1;
}
await killAll();
if (status === 0) fs.rmSync(folder, { recursive: true });
process.exit(status);
