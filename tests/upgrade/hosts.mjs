// A cluster of `live node` on its own server of NATS. A host is upgraded together with its node.
import { Client } from "../live/client.mjs";
import { Server, start, stop } from "../live/processes.mjs";
import { Cluster, IDS } from "./cluster.mjs";

export class Hosts extends Cluster {
  hosts = new Map(); // by id, those that run
  named = new Set(); // the ids that have a folder, in which a later host must find them

  async open() {
    this.server = new Server(this.folder);
    this.client = new Client(this.server);
    await this.server.start();
  }

  async start(id, { tree, words }) {
    const options = ["--nats", `nats://127.0.0.1:${this.server.port}`, "--drain", "1"];
    if (!this.named.has(id)) options.push("--id", id);
    this.named.add(id);
    const node = [`${tree}/node`, "--data", "{data}", ...words];
    const host = start(`${tree}/live`, ["node", ...options, "--", ...node], `${this.folder}/${id}`);
    host.ended.then((status) => this.hosts.has(id) && this.fail(`${id}'s host exits: ${status}`));
    this.hosts.set(id, host);
    await this.until(async () => {
      const status = await this.ask(id, { type: "live_status" });
      const isReady = status.is_ready && status.node_ids?.length === IDS.length;
      return !isReady && `${id} is not ready: ${JSON.stringify(status)}`;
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

  ask(id, body) {
    return this.client.ask(`hearsay.demo.${id}`, body);
  }
}
