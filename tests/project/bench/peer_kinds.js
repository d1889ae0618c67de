// peer_kinds.js - the handlers of peer.js for each solution and each kind of object. The replicated
// ones keep the stamps that a merge would need, but have no peers. "kv" and "txn" have no Raft.

/** @typedef {Record<string, any>} Body */
/** @typedef {Record<string, (body: Body) => Body>} Handlers */
/** @typedef {{ handlers: Handlers, begin?: () => void, commit?: () => void }} Kind */

const REPLICA = "n0";
let time = 0;

/** @returns {[number, string]} */
function stamp() {
  time = Math.max(time + 1, Date.now() * 100);
  return [time, REPLICA];
}

/**
 * @param {(key: string, value: unknown) => unknown} set
 * @param {(key: string) => unknown} get
 * @returns {Kind}
 */
function records(set, get) {
  return {
    handlers: {
      set(body) {
        set(body.key, body.value);
        return { type: "set_ok" };
      },
      get: (body) => ({ type: "get_ok", value: get(body.key) }),
    },
  };
}

/** @param {(body: Body) => unknown} add @returns {Kind} */
function adds(add) {
  return {
    handlers: {
      add(body) {
        add(body);
        return { type: "add_ok" };
      },
    },
  };
}

/** @type {Record<string, ((folder: string) => Kind) | undefined>} */
module.exports = {
  counter() {
    const totals = new Map();
    return adds((body) => totals.set(REPLICA, (totals.get(REPLICA) ?? 0) + body.delta));
  },

  g_set() {
    const elements = new Set();
    return adds((body) => elements.add(body.element));
  },

  or_set() {
    const dots = new Map();
    let count = 0;
    return adds((body) => dots.set(JSON.stringify(body.element), { [REPLICA]: ++count }));
  },

  dict() {
    const values = new Map();
    return records(values.set.bind(values), values.get.bind(values));
  },

  map() {
    const entries = new Map();
    return records(
      (key, value) => entries.set(key, { value, stamp: stamp() }),
      (key) => entries.get(key)?.value,
    );
  },

  lww_register() {
    /** @type {{ value?: unknown, stamp?: [number, string] }} */
    let latest = {};
    return records(
      (_, value) => (latest = { value, stamp: stamp() }),
      () => latest.value,
    );
  },

  // One transaction for each chunk of input, which is synced before its replies leave.
  sqlite(folder) {
    require("node:fs").mkdirSync(folder);
    const db = new (require("node:sqlite").DatabaseSync)(`${folder}/records.db`);
    db.exec(`pragma journal_mode = WAL; pragma synchronous = FULL;
      create table records (key text primary key, value text) without rowid`);
    const put = db.prepare("insert or replace into records values (?, ?)");
    const get = db.prepare("select value from records where key = ?");
    return {
      ...records(
        (key, value) => put.run(key, JSON.stringify(value)),
        (key) => JSON.parse(String(get.get(key)?.value ?? null)),
      ),
      begin: () => db.exec("begin"),
      commit: () => db.exec("commit"),
    };
  },

  kv() {
    const values = new Map();
    return {
      handlers: {
        write(body) {
          values.set(JSON.stringify(body.key), body.value);
          return { type: "write_ok" };
        },
      },
    };
  },

  txn() {
    const values = new Map();
    return {
      handlers: {
        txn(body) {
          for (const operation of body.txn) {
            const [kind, key, value] = operation;
            if (kind === "r") operation[2] = values.get(key) ?? null;
            else if (kind === "w") values.set(key, value);
            else values.set(key, [...(values.get(key) ?? []), value]);
          }
          return { type: "txn_ok", txn: body.txn };
        },
      },
    };
  },

  stamped_txn() {
    const latest = new Map();
    return {
      handlers: {
        txn(body) {
          const now = stamp();
          for (const operation of body.txn) {
            const [kind, key, value] = operation;
            if (kind === "r") operation[2] = latest.get(key)?.[1] ?? null;
            else latest.set(key, [key, value, now]);
          }
          return { type: "txn_ok", txn: body.txn };
        },
      },
    };
  },
};
