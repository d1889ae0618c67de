// gauges.js - the library's measures, which are states of a node (sim.base.gauges): who leads, as a
// strip for time.js, and the others as steps for each node in a folded panel.

/**
 * @typedef {[from: number, to: number, value: number]} Step
 * @typedef {{name: string, last: string, min: number, max: number,
 *   steps: Record<string, Step[]>}} Gauge
 */

const ROLE_GAUGE = "raft role", RAFT_ROLES = ["seeks", "follows", "leads"];

/**
 * The steps of each node that has any, without the times in which a fault had stopped it.
 * @param {Gauge|undefined} gauge @param {any} data
 * @returns {{name: string, place: number, steps: Step[]}[]}
 */
function stepsByNode(gauge, data) {
  return Object.entries(gauge?.steps ?? {}).map(([id, steps]) => {
    const place = data.nodes.indexOf(id);
    for (const { silenced, state, from_us, to_us } of data.faults) {
      if (!silenced.includes(place) || !state) continue;
      steps = steps.flatMap(([from, to, value]) => {
        /** @type {Step[]} */
        const parts = [[from, Math.min(to, from_us), value], [Math.max(from, to_us), to, value]];
        return parts.filter(([a, b]) => a < b);
      });
    }
    return { name: data.nameOf(id), place, steps };
  }).sort((a, b) => a.place - b.place);
}

/** @param {Step[]} steps @param {number} us */
const valueAt = (steps, us) => steps.find(([from, to]) => from <= us && us < to)?.[2];

/**
 * Who leads, or null if the run does not say. `describe` puts a moment into words, and `draw`
 * makes a frame with a line for each node.
 * @param {any} data @param {any} shared
 */
function leaders(data, shared) {
  const { s, frame, shade, seconds } = shared;
  const LEADS = RAFT_ROLES.indexOf("leads"), ROW = 16;
  const ALL = 9; // of more nodes, only those that ever led get a line
  const all = stepsByNode(data.gauges.find((/** @type {Gauge} */ g) => g.name === ROLE_GAUGE), data);
  const led = (/** @type {Step[]} */ steps) => steps.filter((step) => step[2] === LEADS);
  const rows = all.filter(({ steps }) => all.length <= ALL || led(steps).length > 0);
  if (rows.length === 0) return null;

  /** @param {number} us */
  const describe = (us) => rows.filter(({ steps }) => valueAt(steps, us) === LEADS)
    .map(({ name }) => `${name} leads`).join(", ") || "no leader";

  /** @param {number} width @param {number[]} span */
  function draw(width, span) {
    const clamp = (/** @type {number} */ us) => Math.min(span[1], Math.max(span[0], us));
    const reigns = rows.flatMap(({ name, steps }) => led(steps)
      .filter(([from, to]) => clamp(from) < clamp(to)).map(([from, to]) =>
        `${name} from ${seconds(clamp(from), 1)} to ${seconds(clamp(to), 1)}`));
    const f = frame({ width, height: rows.length * ROW + 4, margin: [2, 8, 2, 52],
      x: { domain: span }, label: `Leaders: ${reigns.join("; ") || "nobody"}.` });
    shade(f, data.faults);
    rows.forEach(({ name, steps }, i) => {
      const y = f.top + (i + 0.5) * ROW;
      f.area.append(s("text", { x: f.left - 8, y: y + 4, "text-anchor": "end" }, shared.cut(name, 6)),
        ...RAFT_ROLES.map((role, value) => s("path", { class: role,
          d: steps.filter((step) => step[2] === value)
            .map(([from, to]) => `M${f.x(clamp(from))} ${y}H${f.x(clamp(to))}`).join("") })));
    });
    return f;
  }
  return { describe, draw };
}

Object.assign(hearsay, { leaders });

/** @param {Gauge} gauge @param {any} data @param {any} shared @param {number} width */
function drawGauge(gauge, data, shared, width) {
  const { h, s, frame, shade, cursor, number, seconds, roundUp } = shared;
  const COLORS = 7, end = data.run.duration_us, rows = stepsByNode(gauge, data);
  const top = roundUp(gauge.max), color = (/** @type {number} */ place) => `s${place % COLORS + 1}`;
  const f = frame({ width, height: 140, margin: [10, 8, 24, 52],
    x: { domain: [0, end], format: shared.onAxis },
    y: { domain: [0, top], ticks: Math.min(3, top), format: shared.tick },
    label: `${gauge.name} over time, from ${number(gauge.min)} to ${number(gauge.max)}.` });
  const x = (/** @type {number} */ us) => f.x(Math.min(end, Math.max(0, us)));
  shade(f, data.faults);
  rows.forEach(({ name, place, steps }, i) => {
    const shift = (i - (rows.length - 1) / 2) * Math.min(1.5, 8 / rows.length); // so that all show
    const d = steps.map(([from, to, value], k) =>
      `${steps[k - 1]?.[1] === from ? "L" : "M"}${x(from)} ${f.y(value) + shift}H${x(to)}`);
    f.area.append(s("path", { class: `trend ${color(place)}`, d: d.join("") }, s("title", {}, name)));
  });
  cursor({ step: end / 60, range: [0, end], describe: (/** @type {number} */ us) => [seconds(us, 1),
    rows.map(({ name, steps }) => `${name}: ${valueAt(steps, us) ?? "none"}`).join(", ")] })(f);
  return shared.figure([h("b", {}, gauge.name), ...rows.length > COLORS ? [" at each node"]
    : rows.flatMap(({ name, place }) => [h("i", { class: `key ${color(place)}` }), name])], f.svg);
}

hearsay.panel({
  name: "gauges", title: "Raft", bare: true,
  when: (/** @type {any} */ data) => data.gauges.length > 0,
  /** @param {HTMLElement} root @param {{gauges: Gauge[]}} data @param {any} shared */
  draw(root, data, shared) {
    const { h, table, responsive } = shared;
    const grid = h("div", { class: "plots two" });
    root.append(h("details", {}, h("summary", {}, "Raft's term, commit index and lags at each node"),
      h("p", { class: "muted" }, "Nodes take a sample each second. Until a follower replies to a "
        + "new leader, all committed entries count as that follower's lag."),
      table(["metric", "last sample"],
        data.gauges.map((gauge) => [gauge.name, gauge.last]), "Raft", [0, 1]),
      grid));
    for (const gauge of data.gauges.filter((g) => g.name !== ROLE_GAUGE)) {
      const box = grid.appendChild(h("div", {}));
      responsive(box, (/** @type {number} */ width) =>
        box.replaceChildren(drawGauge(gauge, data, shared, width)));
    }
  },
});
