// views.js - who held whom suspect or dead, over time (sim.Views). Each node has a row, and in it a
// lane for each node that had a belief about it.

/**
 * @typedef {{observer: string, subject: string, state: string, from_us: number, to_us?: number}}
 *   Belief
 */

/**
 * Says what the others believed of each node at a moment.
 * @param {Map<string, Belief[]>} rows @param {number} us @returns {string[]}
 */
function describeViews(rows, us) {
  const NAMED = 6;
  const lines = [...rows].flatMap(([subject, beliefs]) => ["dead", "suspect"].flatMap((state) => {
    const ids = beliefs.filter((b) => b.state === state && b.from_us <= us
      && us < (b.to_us ?? Infinity)).map((b) => b.observer)
      .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    const who = ids.length > NAMED ? `${ids.length} nodes` : ids.join(", ");
    return ids.length ? [`${subject} is ${state} according to ${who}`] : [];
  }));
  return lines.length ? lines : ["nobody is suspect or dead"];
}

/** @param {Map<string, Belief[]>} rows @param {any} data @param {any} shared @param {number} width */
function drawViews(rows, data, shared, width) {
  const { h, s, frame, shade, cursor, seconds, figure } = shared;
  const ids = data.nodes.slice(0, data.servers), end = data.views.end_us;
  const places = new Map(ids.map((/** @type {string} */ id, /** @type {number} */ i) => [id, i]));
  const lane = Math.min(6, 48 / ids.length), row = Math.max(18, lane * ids.length) + 8;
  const f = frame({ width, height: rows.size * row + 32, margin: [8, 12, 24, 48],
    x: { domain: [0, end], format: shared.onAxis },
    label: `Who considers whom dead. In the end ${describeViews(rows, end).join("; ")}.` });
  shade(f, data.faults);
  [...rows].forEach(([subject, beliefs], i) => {
    const top = f.top + i * row, first = top + (row - lane * ids.length) / 2;
    f.back.append(s("line", { class: "axis", x1: f.left, x2: f.right, y1: top + 0.5, y2: top + 0.5 }),
      s("text", { x: f.left - 8, y: top + row / 2 + 4, "text-anchor": "end" }, shared.cut(subject, 6)));
    for (const state of ["suspect", "dead"]) {
      const d = beliefs.filter((b) => b.state === state).map((b) => {
        const from = f.x(b.from_us), y = first + (Number(places.get(b.observer)) + 0.5) * lane;
        return `M${from.toFixed(1)} ${y.toFixed(2)}H${Math.max(from + 2, f.x(b.to_us ?? end))}`;
      });
      f.area.append(s("path", { class: `held-${state}`, d: d.join(""),
        "stroke-width": lane * (state === "dead" ? 0.8 : 0.35) }));
    }
  });
  cursor({ step: end / 100, range: [0, end],
    describe: (/** @type {number} */ us) => [seconds(us, 1), ...describeViews(rows, us)] })(f);
  return figure([h("b", {}, "Who considers whom dead"), h("i", { class: "stroke held-dead" }), "dead",
    h("i", { class: "stroke held-suspect" }), "suspect",
    data.faults.length > 0 && [h("i", { class: "key shaded" }), "faults"]], f.svg);
}

hearsay.panel({
  name: "views", title: "Membership",
  when: (/** @type {any} */ data) => data.views?.beliefs.length > 0,
  /** @param {HTMLElement} root @param {any} data @param {any} shared */
  draw(root, data, shared) {
    const { h, responsive, whole } = shared;
    /** @type {Map<string, Belief[]>} */
    const rows = new Map(data.views.subjects.map((/** @type {string} */ id) => [id, []]));
    for (const belief of data.views.beliefs) rows.get(belief.subject)?.push(belief);
    const box = root.appendChild(h("div", {}));
    responsive(box, (/** @type {number} */ width) =>
      box.replaceChildren(drawViews(rows, data, shared, width)));
    root.append(h("p", { class: "muted" }, "Each row shows what the other nodes believe about one "
      + "node. It has one line per observer, in the order of their ids.",
    data.views.more > 0 && ` ${whole(data.views.more)} more rows are left out.`));
  },
});
