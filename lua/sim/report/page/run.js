// run.js - prepares the data of a run (sim.report.data) for the panels. Node ids become places in
// data.nodes, and times are microseconds since the load began.
(() => {
  const LOSSES = { partition: "dropped by a partition", "network-loss": "lost at random",
    "loss-fault": "lost at random during a fault", targeted: "dropped by a fault",
    "receiver-down": "lost, because its receiver was down",
    "sender-killed": "lost, because its sender was killed before it had left",
    "client-gone": "lost, because the client had stopped waiting" };

  // The words for the reason of a drop, see sim.record.drops.
  hearsay.lossText = (reason) => LOSSES[reason] ?? "lost";

  // Sets data.messages, in the order of sending; data.between, those without a client at either
  // end; and data.end_us, the time of the last event. If a message never arrived, `received` is
  // Infinity, and `until` only says how far to draw its arrow. It is lost if the network recorded
  // that it dropped it, and `drop` then says why.
  function readMessages(data, list, place) {
    const usual = new Map(); // the latency of the first message over each route
    const route = (m) => m.from * 65536 + m.to;
    let longest = 0;
    data.end_us = 0;
    data.messages = list.map(([sent, src, dest, body, fate, again], index) => {
      const isLost = typeof fate === "string", received = isLost ? undefined : fate;
      const m = { index, sent, received: received ?? Infinity, from: place(src), to: place(dest),
        type: String(body.type), body, isTwice: again !== undefined, isLost,
        drop: isLost ? hearsay.lossText(fate) : undefined };
      data.end_us = Math.max(data.end_us, again ?? received ?? sent);
      if (received === undefined) return m;
      longest = Math.max(longest, received - sent);
      if (!usual.has(route(m))) usual.set(route(m), received - sent);
      return m;
    });
    for (const m of data.messages) {
      const hasArrived = m.received < Infinity;
      m.until = hasArrived ? m.received : m.sent + (usual.get(route(m)) || longest / 2 || 1);
      m.isBetweenNodes = m.from < data.drawn && m.to < data.drawn;
    }
    data.between = data.messages.filter((m) => m.isBetweenNodes);
  }

  // data.nodes begins with the servers, up to data.servers. The services that were used follow, up
  // to data.drawn. The rest are clients, which the pictures leave out.
  hearsay.prepare = (data, text) => {
    const list = JSON.parse(text), servers = [...data.nodes];
    const places = new Map(servers.map((id, i) => [id, i]));
    const place = (id) => {
      if (!places.has(id)) places.set(id, data.nodes.push(id) - 1);
      return places.get(id);
    };
    list.forEach(([, , dest]) => data.services.includes(dest) && place(dest));
    data.servers = servers.length;
    data.drawn = data.nodes.length;
    // What the panels call a node, by its place or its id.
    data.nameAt = (node) => data.roleNames?.[node] ?? data.nodes[node];
    data.nameOf = (id) => data.nameAt(places.get(id)) ?? id;
    const lists = (byId) => byId && servers.map((id) => (byId[id] || []).map(place));
    data.topology = lists(data.neighbours);
    for (const fault of data.faults) {
      fault.silenced = (fault.silenced || []).map(place);
      fault.cut = lists(fault.cut) || [];
    }
    readMessages(data, list, place);
    return data;
  };

  // When a fault was active, such as "from 3.3 to 6 s".
  hearsay.faultTimes = ({ from_us: from, to_us: to, isPermanent }) => {
    const second = (us) => Number((us / 1e6).toFixed(3));
    if (isPermanent) return `from ${second(from)} s on`;
    return to > from ? `from ${second(from)} to ${second(to)} s` : `at ${second(from)} s`;
  };
  // A fault with its nodes and its times.
  hearsay.faultText = (fault) => `${fault.fault}: ${fault.text}, ${hearsay.faultTimes(fault)}`;

  // The effect of all faults at a moment: `faults` that are active; `silent`, a map of nodes that
  // cannot reply to a word for that; isCut(a, b), whether a or b does not hear the other; and
  // isApart(node), whether it does not hear most of the others.
  hearsay.struck = (data, t) => {
    const faults = data.faults.filter((f) => f.from_us <= t && (t < f.to_us || f.isPermanent));
    const states = faults.flatMap((f) => f.silenced.map((node) => [node, f.state]));
    return { faults, // a node that is paused and down is down
      silent: new Map([...states, ...states.filter(([, state]) => state === "down")]),
      isCut: (a, b) => faults.some(({ cut }) => cut[a]?.includes(b) || cut[b]?.includes(a)),
      isApart: (node) => faults.some(({ cut }) => cut[node]?.length > data.servers / 2) };
  };

  // The body of a message as a short text, without its type. In a table it has room for longer
  // values, and needs no ids.
  const { cut } = hearsay;
  let lines;
  hearsay.bodyText = (m, isInTable) => {
    const hidden = isInTable ? ["type", "msg_id", "in_reply_to"] : ["type"];
    const room = isInTable ? 120 : 28;
    // Integers of 64 bits keep their digits if the browser supports that.
    const exact = (_, v, context) => typeof v === "number" && JSON.rawJSON && context
      ? JSON.rawJSON(context.source) : v;
    lines ??= document.getElementById("journal").textContent.slice(1, -1).split(",\n");
    const body = JSON.parse(lines[m.index], exact)[3];
    return cut(Object.keys(body).filter((name) => !hidden.includes(name)).sort()
      .map((name) => `${name} ${cut(JSON.stringify(body[name]), room)}`).join(", "), 160)
      .replace(/\p{Bidi_Control}/gu, (c) => "\\u" + c.charCodeAt(0).toString(16).padStart(4, "0"));
  };
})();
