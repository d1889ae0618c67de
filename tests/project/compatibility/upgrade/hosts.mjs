// A cluster of `live node` on its own server of NATS. A host is upgraded together with its node.
import { execFile } from "node:child_process";
import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../../../live/client.mjs";
import { Server, start, stop } from "../../../live/processes.mjs";
import { Cluster } from "./cluster.mjs";

const LISTEN_MS = 300;

export class Hosts extends Cluster {
  hosts = new Map(); // by id, those that run
  named = new Set(); // the ids that have a folder, in which a later host must find them

  async open() {
    this.server = new Server(this.folder);
    this.client = new Client(this.server);
    await this.server.start();
    this.url = `nats://127.0.0.1:${this.server.port}`;
  }

  async start(id, { tree, words }) {
    const options = ["--nats", this.url, "--drain", "1", "--allow-unsynced"]; // a plain server
    if (!this.named.has(id)) options.push("--id", id);
    this.named.add(id);
    const node = [`${tree}/node`, "--data", "{data}", ...words];
    const host = start(`${tree}/live`, ["node", ...options, "--", ...node], `${this.folder}/${id}`);
    host.ended.then((status) => this.hosts.has(id) && this.fail(`${id}'s host exits: ${status}`));
    this.hosts.set(id, host);
    await this.until(async () => {
      const status = await this.ask(id, { type: "live_status" });
      return !status.is_ready && `${id} is not ready: ${JSON.stringify(status)}`;
    });
  }

  stop(id, signal = "SIGTERM") {
    const host = this.hosts.get(id);
    this.hosts.delete(id);
    return stop(host, signal);
  }

  async close() {
    await Promise.all([...this.hosts.keys()].map((id) => this.stop(id, "SIGKILL")));
    await this.server.stop();
  }

  // Only while all run: with a listener, NATS no longer says that a stopped host is absent.
  async overhear() {
    let heard = "";
    const socket = net.connect(this.server.port, "127.0.0.1");
    socket.on("data", (data) => (heard += data)).on("error", (error) => this.fail(error.message));
    socket.write('CONNECT {"verbose":false}\r\nSUB *.demo.* 1\r\n');
    await sleep(LISTEN_MS);
    socket.destroy();
    return heard;
  }

  complainOfStatus() {
    return new Promise((resolve) => {
      const words = ["status", "--nats", this.url];
      execFile("./live", words, (error, out) => resolve(error && error.message + out));
    });
  }

  async expectRest() {
    await this.until(() => this.complainOfStatus());
    await this.until(
      async () => (await this.overhear()).includes("live_here") && "the hosts keep greeting",
    );
  }

  ask(id, body) {
    return this.client.ask(`hearsay.demo.${id}`, body);
  }
}
