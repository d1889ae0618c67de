// The server and the machines of reboots.mjs. All of them listen on 127.0.0.1 only.
import { spawn } from "node:child_process";
import fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { startProxy } from "./proxy.mjs";

const ROOT = process.cwd();
const DRAIN = "3"; // seconds; Raft is never quiet, and would take the whole default
const running = new Set();

export function start(command, words, folder) {
  fs.mkdirSync(folder, { recursive: true });
  const log = fs.openSync(`${folder}/log`, "a");
  const child = spawn(command, words, { cwd: folder, stdio: ["ignore", log, log] });
  fs.closeSync(log);
  running.add(child);
  child.ended = new Promise((resolve) => child.on("exit", resolve));
  child.ended.then(() => running.delete(child));
  return child;
}

export function stop(child, signal) {
  child.kill(signal);
  return child.ended;
}

export function killAll() {
  return Promise.all([...running].map((child) => stop(child, "SIGKILL")));
}

process.on("exit", killAll);
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(2));

export class Server {
  port = -1; // a free one

  constructor(folder) {
    this.folder = `${folder}/nats`;
  }

  async start() {
    const words = `-a 127.0.0.1 -p ${this.port} -js -sd values --ports_file_dir .`.split(" ");
    this.child = start("nats-server", words, this.folder);
    const file = `${this.folder}/nats-server_${this.child.pid}.ports`;
    while (!fs.existsSync(file) || fs.statSync(file).size === 0) {
      if (!running.has(this.child)) throw new Error("nats-server has ended");
      await sleep(20);
    }
    this.port = Number(JSON.parse(fs.readFileSync(file, "utf8")).nats[0].match(/\d+$/)[0]);
  }

  stop() {
    return stop(this.child, "SIGKILL");
  }
}

// A folder, a link to the server, and a host.
export class Machine {
  static async build(folder, cluster, server) {
    return Object.assign(new Machine(), { folder, cluster, proxy: await startProxy(server.port) });
  }

  boot(options = []) {
    const { name, script } = this.cluster;
    const host = ["node", "--nats", `nats://127.0.0.1:${this.proxy.port}`, "--cluster", name];
    const node = [`${ROOT}/node`, "--data", "{data}", `${ROOT}/challenges/${script}`];
    const words = [...host, "--restart", "--drain", DRAIN, ...options, "--", ...node];
    this.host = start(`${ROOT}/live`, [...words, "durable=true"], this.folder);
  }

  stop(signal) {
    return stop(this.host, signal);
  }

  said(text) {
    return fs.readFileSync(`${this.folder}/log`, "utf8").includes(text);
  }
}
