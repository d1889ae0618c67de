// A cluster on standard input and output, as under Maelstrom.
import { spawn } from "node:child_process";
import fs from "node:fs";
import readline from "node:readline";
import { Cluster, IDS } from "./cluster.mjs";
import { Fields } from "./fields.mjs";

const MALFORMED = 12;
const TIMEOUT_MS = 10_000;
const QUIET_MS = 1200;
const FAULT_MS = 1200; // how long a node is cut off or paused

export class Pipes extends Cluster {
  nodes = new Map(); // by id, those that run
  waiting = new Map(); // by msg_id
  fields = new Fields();
  count = 0;
  lastMessageAt = 0;

  async open() {}

  async start(id, { tree, words }) {
    const cwd = `${this.folder}/${id}`;
    fs.mkdirSync(cwd, { recursive: true });
    const log = fs.openSync(`${cwd}/log`, "a");
    fs.writeSync(log, `--- ${tree}/node ${words.join(" ")}\n`);
    const stdio = ["pipe", "pipe", log];
    const child = spawn(`${tree}/node`, ["--data", "data", ...words], { cwd, stdio });
    fs.closeSync(log);
    const ended = new Promise((resolve) => child.on("close", resolve));
    ended.then((status) => this.nodes.has(id) && this.fail(`${id} exits with status ${status}`));
    child.stdin.on("error", () => {}); // its exit is reported
    readline.createInterface({ input: child.stdout }).on("line", (line) => this.route(id, line));
    this.nodes.set(id, { child, ended, tree });
    await this.insist(id, { type: "init", node_id: id, node_ids: IDS, all_started_in: 0 });
  }

  async stop(id) {
    const { child, ended } = this.nodes.get(id);
    this.nodes.delete(id);
    child.kill("SIGKILL");
    await ended;
    for (const request of this.waiting.values()) {
      if (request.id === id) request.end({ type: "error" });
    }
  }

  close() {
    return Promise.all([...this.nodes.keys()].map((id) => this.stop(id)));
  }

  async expectRest({ goesQuiet }) {
    await this.until(
      () => goesQuiet && Date.now() - this.lastMessageAt < QUIET_MS && "idle nodes keep sending",
    );
  }

  route(src, line) {
    if (!this.nodes.has(src)) return; // a kill may have cut the line
    const { dest, body } = JSON.parse(line);
    if (!IDS.includes(dest)) {
      this.waiting.get(body.in_reply_to)?.end(body);
    } else if (body.type === "error" && body.code === MALFORMED) {
      this.fail(`${src} refuses a message of ${dest}: ${body.text}`);
    } else {
      this.lastMessageAt = Date.now();
      this.fields.record(this.nodes.get(src).tree, body);
      this.carry(src, dest, line);
    }
  }

  // Passes on the line itself, since JavaScript would round large integers.
  carry(_src, dest, line) {
    this.deliver(dest, line);
  }

  deliver(dest, line) {
    this.nodes.get(dest)?.child.stdin.write(`${line}\n`);
  }

  // Resolves to the reply, or to an error without a code.
  ask(id, body) {
    const number = ++this.count;
    this.deliver(id, JSON.stringify({ src: "c1", dest: id, body: { ...body, msg_id: number } }));
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.waiting.get(number).end({ type: "error" }), TIMEOUT_MS);
      const end = (reply) => {
        clearTimeout(timer);
        this.waiting.delete(number);
        resolve(reply);
      };
      this.waiting.set(number, { id, end });
    });
  }
}

// Loses, duplicates and reorders messages, and cuts off or pauses each node in turn.
export class FaultyPipes extends Pipes {
  async open() {
    let turn = 0;
    this.timer = setInterval(() => {
      const id = IDS[++turn % IDS.length];
      const child = this.nodes.get(id)?.child;
      if (turn % 2 === 0) child?.kill("SIGSTOP");
      else this.cutOff = id;
      setTimeout(() => {
        child?.kill("SIGCONT");
        this.cutOff = undefined;
      }, FAULT_MS);
    }, 3 * FAULT_MS);
  }

  close() {
    clearInterval(this.timer);
    return super.close();
  }

  carry(src, dest, line) {
    if (src === this.cutOff || dest === this.cutOff || Math.random() < 0.05) return;
    const send = () => setTimeout(() => this.deliver(dest, line), 30 * Math.random());
    send();
    if (Math.random() < 0.05) send();
  }
}
