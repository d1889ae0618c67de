// Three real nodes. pipes.mjs and hosts.mjs add `open`, `start`, `stop`, `ask` and `close`, and
// `expectRest`, which checks the cluster while all nodes run and nobody writes.
import fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

export const IDS = ["n0", "n1", "n2"];

const PATIENCE_MS = 1000 * (process.env.PATIENCE || 120); // only a hang takes so long

// In a log: a script error, differing replicas, a malformed message, a greeting without a release.
const ALARM = /^.*(\n.*stack traceback|differ|expected .*, got |0\.8\.0 or earlier).*/m;

export class Cluster {
  failure; // the first error that happened in the background

  constructor(folder) {
    this.folder = folder;
  }

  fail(why) {
    this.failure ??= new Error(why);
  }

  checkHealth() {
    for (const id of IDS) {
      const path = `${this.folder}/${id}/log`;
      const alarm = fs.existsSync(path) && fs.readFileSync(path, "utf8").match(ALARM);
      if (alarm) this.fail(`${id} logs: ${alarm[0].slice(0, 300)}`);
    }
    if (this.failure) throw this.failure;
  }

  // Waits until `complain` returns nothing. Its last complaint is the error.
  async until(complain) {
    const deadline = Date.now() + PATIENCE_MS;
    for (;;) {
      const complaint = await complain();
      this.checkHealth();
      if (!complaint) return;
      if (Date.now() > deadline) throw new Error(complaint);
      await sleep(100);
    }
  }

  // Repeats a request until it succeeds, and returns the reply.
  async insist(id, body) {
    let reply;
    await this.until(async () => {
      reply = await this.ask(id, body);
      return reply.type === "error" && `${id} answers ${body.type} with ${JSON.stringify(reply)}`;
    });
    return reply;
  }
}
