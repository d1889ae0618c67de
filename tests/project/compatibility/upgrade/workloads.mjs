// How to write to each kind of script, and how to check it. A workload has these functions:
//
//     write(value)             the request
//     check(ask, load)         reads one node while nobody writes, and returns a complaint if any
//     probe(cluster, id, tag)  optional: checks a change other than an insert, made at one node
//     whileDown(ask, id)       optional: like `check`, while the node `id` is stopped
import { IDS } from "./cluster.mjs";

const LONG_TEXT = "x".repeat(70_000); // travels in parts

function lacking(load, has) {
  const lost = load.acknowledged.filter((write) => !has(write)).map((write) => write.value);
  return lost.length > 0 && `lacks ${lost.length} acknowledged writes: ${lost.slice(0, 10)}`;
}

async function everywhere(cluster, request, isRight, what) {
  for (const id of IDS) {
    await cluster.until(
      async () => !isRight(await cluster.insist(id, request)) && `${id} misses ${what}`,
    );
  }
}

function collection(write, read, valuesOf) {
  return {
    write,
    async check(ask, load) {
      const values = valuesOf(await ask(read)) ?? [];
      const has = new Set(values);
      if (has.size < values.length) return "has a value twice";
      if (!values.every((value) => value <= load.attempted)) return "has a value of no client";
      return lacking(load, ({ value }) => has.has(value));
    },
  };
}

export const broadcast = collection(
  (message) => ({ type: "broadcast", message }),
  { type: "read" },
  (reply) => reply.messages,
);

export const set = collection(
  (element) => ({ type: "add", element }),
  { type: "read" },
  (reply) => reply.value,
);

export const list = collection(
  (value) => ({ type: "txn", txn: [["append", 1, value]] }),
  { type: "txn", txn: [["r", 1, null]] },
  (reply) => reply.txn[0][2],
);

export const cart = {
  ...collection(
    (item) => ({ type: "add", cart: "all", item }),
    { type: "read", cart: "all" },
    (reply) => reply.items,
  ),
  async probe(cluster, id, tag) {
    const read = { type: "read", cart: tag };
    await cluster.insist(id, { type: "add", cart: tag, item: LONG_TEXT });
    await everywhere(cluster, read, (reply) => reply.items[0] === LONG_TEXT, "a long item");
    await cluster.insist(id, { type: "checkout", cart: tag, order: tag });
    await everywhere(cluster, read, (reply) => reply.items.length === 0, "a removal");
  },
};

export const registry = {
  ...collection(
    (value) => ({ type: "register", service: "all", address: `${value}`, ttl: 86400 }),
    { type: "lookup", service: "all" },
    (reply) => reply.addresses.map(Number),
  ),
  async probe(cluster, id, service) {
    const read = { type: "lookup", service };
    await cluster.insist(id, { type: "register", service, address: "short", ttl: 0.5 });
    await cluster.insist(id, { type: "register", service, address: "long", ttl: 86400 });
    await everywhere(cluster, read, (reply) => reply.addresses.join() === "long", "an expiry");
  },
};

export function counter(delta) {
  return {
    write: () => ({ type: "add", delta }),
    async check(ask, { acknowledged, attempted }) {
      const adds = (await ask({ type: "read" })).value / delta;
      const isRight = adds >= acknowledged.length && adds <= attempted;
      return !isRight && `counts ${adds} adds, and not ${acknowledged.length} to ${attempted}`;
    },
  };
}

export const registers = {
  write: (value) => ({ type: "txn", txn: [["w", value, value]] }),
  async check(ask, load) {
    const txn = load.acknowledged.map(({ value }) => ["r", value, null]);
    const values = new Map((await ask({ type: "txn", txn })).txn.map((read) => read.slice(1)));
    return lacking(load, ({ value }) => values.get(value) === value);
  },
  async probe(cluster, id, tag) {
    const read = { type: "txn", txn: [["r", 0, null]] };
    const value = tag + LONG_TEXT;
    await cluster.insist(id, { type: "txn", txn: [["w", 0, value]] });
    await everywhere(cluster, read, (reply) => reply.txn[0][2] === value, `${id}'s overwrite`);
  },
};

export const kafka = {
  write: (msg) => ({ type: "send", key: "all", msg }),
  async check(ask, load) {
    const messages = new Map();
    for (let from = 0; ; ) {
      const pairs = (await ask({ type: "poll", offsets: { all: from } })).msgs.all ?? [];
      if (pairs.length === 0) break;
      for (const [offset, message] of pairs) messages.set(offset, message);
      from = pairs.at(-1)[0] + 1;
    }
    return lacking(load, ({ value, reply }) => messages.get(reply.offset) === value);
  },
  async probe(cluster, id, key) {
    const read = { type: "list_committed_offsets", keys: [key] };
    const { offset } = await cluster.insist(id, { type: "send", key, msg: 0 });
    await cluster.insist(id, { type: "commit_offsets", offsets: { [key]: offset } });
    await everywhere(cluster, read, (reply) => reply.offsets[key] === offset, `${id}'s commit`);
  },
};

export const kv = {
  write: (value) => ({ type: "write", key: value, value }),
  async check(ask, load) {
    const values = new Map();
    const read = async (key) => values.set(key, (await ask({ type: "read", key })).value);
    for (let from = 0; from < load.acknowledged.length; from += 100) {
      await Promise.all(load.acknowledged.slice(from, from + 100).map(({ value }) => read(value)));
    }
    return lacking(load, ({ value }) => values.get(value) === value);
  },
};

// A write replaces the metadata of its node.
export const members = {
  write: (value) => ({ type: "write", value }),
  async check(ask, load) {
    const known = (await ask({ type: "read" })).members;
    const doubted = IDS.find((id) => known[id].state !== "alive");
    if (doubted) return `says that ${doubted} is ${known[doubted].state}`;
    return lacking(load, ({ id, value }) => known[id].value >= value);
  },
  async whileDown(ask, id) {
    const { state } = (await ask({ type: "read" })).members[id];
    return state !== "dead" && `says that ${id} is ${state}`;
  },
};
