// values.js - how the values of clients (broadcast, g-set) reached the nodes.
//
// A node learned a value between its last read without the value and its first read with it. The
// first message with that number to arrive in between taught it. If there is none, since nodes may
// send ranges or compress, the page shows the time of the read.
//
// The typical value and the slowest one come from the simulator's own trace instead, so that their
// times are those of the terminal, also if the journal was cut short.
(() => {
  const ENVELOPE = ["type", "msg_id", "in_reply_to"];

  // Calls visit(number) for the numbers in a body that may be values: those in its lists, or all
  // where it has no list.
  function eachNumber(body, visit) {
    let hasList = false;
    for (const key in body) hasList ||= Array.isArray(body[key]);
    const walk = (v) => {
      if (typeof v === "number") visit(v);
      else if (Array.isArray(v)) v.forEach(walk);
      else if (v && typeof v === "object") for (const key in v) walk(v[key]);
    };
    for (const key in body) {
      if (!ENVELOPE.includes(key) && (!hasList || Array.isArray(body[key]))) walk(body[key]);
    }
  }

  // The values by number: `start`, when a client sent it; for each server `lacked`, when the last
  // read without it began, and `shown`, when the first read with it ended (Infinity: none).
  function valuesOf(data) {
    const values = new Map(), n = data.servers, lastRead = new Array(n).fill(-Infinity);
    for (const { gives, invoke_us } of data.operations) {
      if (typeof gives === "number") {
        values.set(gives, { value: gives, start: invoke_us, carriers: [],
          lacked: new Array(n).fill(null), shown: new Array(n).fill(Infinity),
          learned: Array.from({ length: n }, () => ({ at: Infinity, by: null, from: null })) });
      }
    }
    for (const op of data.operations.filter((o) => o.shows)) {
      const node = data.nodes.indexOf(op.node);
      for (const value of op.shows) {
        const entry = values.get(value);
        if (!entry) continue; // nobody sent it
        entry.lacked[node] = lastRead[node];
        entry.shown[node] = op.complete_us;
      }
      lastRead[node] = op.invoke_us;
    }
    for (const { lacked } of values.values()) {
      lastRead.forEach((us, node) => { lacked[node] ??= us; });
    }
    return values;
  }

  // Finds the messages to servers that may carry each value.
  function findCarriers(data, values) {
    const { messages, servers, drawn } = data;
    for (const m of messages) {
      if (m.to >= servers || m.from >= servers && m.from < drawn) continue;
      eachNumber(m.body, (number) => {
        const entry = values.get(number);
        // A sender that lacks the value later did not send it: the number is something else.
        if (entry && m.sent >= Math.max(entry.start, entry.lacked[m.from] ?? 0)) {
          entry.carriers.push(m);
        }
      });
    }
  }

  // Replaces what the journal suggests about a value with a journey of sim.spread.delays.
  function adopt(entry, { origin, start_us: start, times, senders }) {
    entry.learned = times.map((us, node) => {
      if (us === false) return { at: Infinity, by: null, from: null };
      const at = start + us, from = node === origin - 1 ? null : senders[node] - 1;
      const by = entry.carriers.find((m) => m.to === node && m.received === at
        && (from === null || m.from === from));
      return { at, by: by ?? { type: "" }, from };
    });
  }

  // Returns `values`, the slowest first, and the `types` of the messages that carried them between
  // servers. Values that some node never learned come first, and those that no node learned last.
  // Each has `value`, `start` (when the first node had it), `took`, `missing` (nodes), `carriers`
  // (messages), and for each server `learned`:
  // {at, by (the message; null if only a read shows it), from (the node; null for
  // a client)}. `isTraced` is the simulator's finding. In a run without journeys it says that
  // messages explain at least half of what nodes told each other.
  hearsay.spreads = (data) => data.spreads ??= spreads(data);
  function spreads(data) {
    const { servers } = data, values = valuesOf(data);
    const journeys = Object.values(data.picture?.journeys ?? {});
    findCarriers(data, values);
    // Some types of messages only announce values. A type counts as one of these if a tenth of its
    // messages are followed by a read that lacks the value.
    const credit = new Map(), types = new Set();
    for (const { carriers, lacked, shown } of values.values()) {
      for (const { received: at, to, type } of carriers) {
        if (at === Infinity || at > shown[to]) continue;
        credit.set(type, (credit.get(type) || 0) + (at < lacked[to] ? -9 : 1));
      }
    }
    for (const entry of values.values()) {
      entry.carriers = entry.carriers.filter((m) => credit.get(m.type) > 0);
      for (const m of entry.carriers) {
        const to = m.to, at = m.received, known = entry.learned[to];
        if (at < entry.lacked[to] || at > entry.shown[to] || at >= known.at) continue;
        Object.assign(known, { at, by: m, from: m.from < servers ? m.from : null });
        if (known.from !== null) types.add(m.type);
      }
      entry.learned.forEach((known, node) => { known.at = Math.min(known.at, entry.shown[node]); });
      const journey = journeys.find(({ value }) => value === entry.value);
      if (journey) adopt(entry, journey);
      const times = entry.learned.map((known) => known.at).filter((at) => at < Infinity);
      entry.start = entry.learned.find((known) => known.by && known.from === null)?.at ?? entry.start;
      entry.took = Math.max(0, ...times.map((at) => at - entry.start));
      entry.missing = servers - times.length;
    }
    const learned = [...values.values()].flatMap((entry) => entry.learned);
    const isTraced = journeys.length > 0 || !data.spread?.untraced
      && learned.filter((known) => known.from !== null).length
        >= learned.filter((known) => !known.by && known.at < Infinity).length;
    return { isTraced, types: [...types].sort(), values: [...values.values()].sort((x, y) =>
      (x.missing === servers) - (y.missing === servers) || y.missing - x.missing
        || y.took - x.took) };
  }
})();
