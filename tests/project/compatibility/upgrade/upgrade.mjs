// Takes one cluster from the old release to the new one. No step has to be fast: each waits for
// its result, and the next node stops only after that.
import { IDS } from "./cluster.mjs";
import { Load } from "./load.mjs";

// n0 is the hub, so it meets leaves of the other release before and after its upgrade. The restarts
// of n2 make an old node catch up from new ones. They also force an election between two releases,
// and then a new leader with an old follower.
const RESTARTS = [
  ["n1", "new"],
  ["n2", "old"],
  ["n0", "new"],
  ["n2", "old"],
  ["n2", "new"],
];

export class Upgrade {
  step = "at the start";
  probes = 0;

  // `programs` has the `tree` and the `words` for "old" and "new".
  constructor(cluster, subject, programs) {
    Object.assign(this, { cluster, subject, programs, workload: subject.workload });
    this.load = new Load(cluster, subject.workload);
  }

  async expectAt(ids, check, argument) {
    for (const id of ids) {
      await this.cluster.until(async () => {
        const complaint = await check((body) => this.cluster.insist(id, body), argument);
        return complaint && `${id} ${complaint}`;
      });
    }
  }

  // All nodes serve, and then all have every acknowledged write.
  async verify() {
    this.load.start(IDS);
    await this.load.expectService();
    await this.load.stop(IDS);
    await this.expectAt(IDS, this.workload.check, this.load);
    for (const id of IDS) await this.workload.probe?.(this.cluster, id, `probe ${this.probes++}`);
    await this.cluster.expectRest(this.subject);
  }

  async restart(id, side) {
    const others = IDS.filter((other) => other !== id);
    this.step = `before ${id} restarts as ${side}`;
    this.load.start(this.subject.isDurable ? IDS : others);
    await this.load.expectService();
    await Promise.all([this.load.stop([id]), this.cluster.stop(id)]);
    this.step = `while ${id} is down, to restart as ${side}`;
    await this.load.expectService();
    if (this.workload.whileDown) await this.expectAt(others, this.workload.whileDown, id);
    this.step = `after ${id} has restarted as ${side}`;
    await this.cluster.start(id, this.programs[side]);
    await this.verify();
  }

  // Returns the number of acknowledged writes.
  async run() {
    const { cluster, programs } = this;
    const { cannotRestart } = this.subject;
    const first = (id) => (cannotRestart && id === "n1" ? programs.new : programs.old);
    try {
      await cluster.open();
      await Promise.all(IDS.map((id) => cluster.start(id, first(id))));
      await this.verify();
      if (!cannotRestart) {
        for (const [id, side] of RESTARTS) await this.restart(id, side);
      }
      const dropped = cluster.fields?.dropped(programs.old.tree, programs.new.tree) ?? [];
      if (dropped.length > 0) throw new Error(`only old nodes know these fields: ${dropped}`);
      return this.load.acknowledged.length;
    } catch (error) {
      throw new Error(`${this.step}: ${error.message}`, { cause: error });
    } finally {
      await Promise.all([this.load.stop(IDS), cluster.close()]);
    }
  }
}
