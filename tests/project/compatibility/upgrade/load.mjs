// One client for each node. It waits for each reply, so a slow machine gets less load.
import { setTimeout as sleep } from "node:timers/promises";

const PAUSE_MS = 40;
const WRITES = 12; // that show that a node serves; enough for several of Raft's snapshots

export class Load {
  acknowledged = []; // each {id, value, reply}
  attempted = 0; // the values are 1, 2, ..
  clients = new Map(); // by id

  constructor(cluster, workload) {
    Object.assign(this, { cluster, workload });
  }

  async write(id, client) {
    while (!client.isStopped) {
      const value = ++this.attempted;
      const reply = await this.cluster.ask(id, this.workload.write(value));
      if (reply.type === "error") {
        client.error = reply;
      } else {
        this.acknowledged.push({ id, value, reply });
        client.served++;
      }
      await sleep(PAUSE_MS);
    }
  }

  start(ids) {
    for (const id of ids.filter((each) => !this.clients.has(each))) {
      const client = { served: 0 };
      client.done = this.write(id, client);
      this.clients.set(id, client);
    }
  }

  async stop(ids) {
    const clients = ids.map((id) => this.clients.get(id)).filter(Boolean);
    for (const id of ids) this.clients.delete(id);
    for (const client of clients) client.isStopped = true;
    await Promise.all(clients.map((client) => client.done));
  }

  // Waits until each node that has a client has acknowledged further writes.
  async expectService() {
    for (const client of this.clients.values()) client.served = 0;
    for (const [id, client] of this.clients) {
      await this.cluster.until(
        () => client.served < WRITES && `${id} does not serve: ${JSON.stringify(client.error)}`,
      );
    }
  }
}
