// reach.js - the true figures of a run (sim.spread): how fast values reached the nodes, and what
// that cost. A large run has no playback, so it also gets a sample of the nodes for one value.

/**
 * @typedef {{name: string, value: number, steps: number, points: number[]}} Curve
 * @typedef {{value: number, origin: number, times: (number|false)[],
 *   senders: (number|false)[]}} Way
 */

/**
 * The share of the nodes that have a value, over time.
 * @param {Curve[]} curves @param {any} shared @param {number} width
 */
function drawCurves(curves, { h, s, frame, roundUp, milliseconds, cursor, figure }, width) {
  const end = roundUp(Math.max(1e-3, ...curves.flatMap((c) => c.points)) * 1.02);
  /** @param {Curve} curve @param {number} ms */
  const share = ({ points, steps }, ms) => points.filter((at) => at <= ms).length / steps;
  /** @param {number} part */
  const percent = (part) => `${Math.round(part * 100)}%`;
  const f = frame({ width, height: 220, margin: [10, 8, 24, 52],
    x: { domain: [0, end], format: (/** @type {number} */ ms) => `${milliseconds(ms)} ms` },
    y: { domain: [0, 1], values: [0, 0.25, 0.5, 0.75, 1], format: percent },
    label: `Nodes reached over time. ${curves.map((c) => `The ${c.name} value reaches `
      + `${percent(share(c, end))} after ${milliseconds(c.points.at(-1) ?? 0)} ms`)
      .join(". ")}.` });
  for (const { name, points, steps } of curves) {
    const d = points.map((ms, i) => `H${f.x(ms).toFixed(1)}V${f.y((i + 1) / steps).toFixed(1)}`);
    f.area.append(s("path", { class: `curve ${name}`,
      d: `M${f.left} ${f.bottom}${d.join("")}H${f.right}` }));
  }
  cursor({ step: end / 50, range: [0, end], describe: (/** @type {number} */ ms) => [
    `after ${milliseconds(ms)} ms`,
    ...curves.map((c) => `${c.name}: ${percent(share(c, ms))}`)] })(f);
  return figure([h("b", {}, "Nodes reached over time"),
    curves.map((c) => [h("i", { class: `stroke ${c.name}` }), `the ${c.name} value`])], f.svg);
}

/**
 * When some nodes got one value, with a row for each region, and its way to the last node.
 * @param {any} data @param {any} shared @param {number} width
 */
function drawSample(data, shared, width) {
  const { h, s, frame, roundUp, milliseconds, dots, whole, count, figure } = shared;
  const SAMPLE = 400, NAMED_ROWS = 24;
  /** @type {Way} */
  const { value, origin, times, senders } = data.picture.way;
  const hasRows = data.picture.regions?.length <= NAMED_ROWS;
  /** @type {string[]} */
  const rows = hasRows ? data.picture.regions : ["nodes"];
  const rowHeight = rows.length > 1 ? 30 : 130;
  const reached = [...times.keys()].filter((node) => times[node] !== false);
  const last = reached.reduce((a, b) => Number(times[b]) > Number(times[a]) ? b : a);
  const f = frame({ width, height: rows.length * rowHeight + 34, margin: [8, 8, 24, 92],
    x: { domain: [0, roundUp(Number(times[last]) / 1000 * 1.02)], grid: true,
      format: (/** @type {number} */ ms) => `${milliseconds(ms)} ms` },
    label: `When a sample of the nodes got value ${value}. The last was ${data.nodes[last]}.` });
  /** @param {number} node */
  const spot = (node) => { // the golden ratio spreads the nodes evenly over their row
    const row = hasRows ? data.picture.region_of[node] - 1 : 0;
    return [f.x(Number(times[node]) / 1000),
      f.top + (row + 0.15 + 0.7 * (node * 0.618034 % 1)) * rowHeight];
  };
  rows.forEach((name, row) => f.back.append(
    s("rect", { class: "region", x: f.left, y: f.top + row * rowHeight + 1, rx: 4,
      width: f.right - f.left, height: rowHeight - 2 }),
    s("text", { x: f.left - 8, y: f.top + (row + 0.5) * rowHeight + 4, "text-anchor": "end" },
      name.slice(0, 13))));
  const sample = reached.filter((node) => node * 0.754878 % 1 < SAMPLE / reached.length);
  const way = [last];
  while (way[0] !== origin - 1 && way.length <= times.length) {
    way.unshift(Number(senders[way[0]]) - 1);
  }
  const marks = dots(way.map(spot), 8);
  marks.classList.add("hops");
  f.area.append(dots(sample.map(spot), 4),
    s("path", { class: "route", d: `M${way.map((node) => spot(node).join(" ")).join("L")}` }),
    marks);
  return figure([h("b", {}, "The median value"),
    h("i", { class: "key" }),
    `when ${whole(sample.length)} of ${whole(reached.length)} nodes got it`,
    h("i", { class: "key second" }), `its path from ${data.nodes[origin - 1]} to the last node, `
      + `${data.nodes[last]}: ${count(way.length - 1, "hop")}`], f.svg, { class: "sample" });
}

hearsay.panel({
  name: "reach", title: "Delivery latency",
  when: (/** @type {any} */ data) => data.spread?.hops && data.picture?.curves
    && data.spread["node-messages"].busiest > 0,
  /** @param {HTMLElement} root @param {any} data @param {any} shared */
  draw(root, data, shared) {
    const { h, table, milliseconds, responsive, count, whole, sizeText } = shared;
    const { spread, picture } = data;
    /** @param {string} figure @param {string} name */
    const measure = (figure, name) => h("div", { class: "measure" },
      h("div", { class: "value" }, figure), h("div", { class: "muted" }, name));
    root.append(h("div", { class: "measures plain" },
      spread["mean-ms"] !== undefined
        && measure(`${milliseconds(spread["mean-ms"])} ms`, "mean delivery time"),
      measure(whole(spread.hops["1"]), "maximum hops to the last node"),
      spread.redundancy
        && measure(spread.redundancy.toFixed(2), "redundancy (1.00: no duplicates)"),
      measure(sizeText(spread["bytes-per-value"]), "sent per value")));
    const box = h("div", {});
    const rows = [["half of the nodes", "half-ms"], ["99% of the nodes", "p99-ms"],
      ["all nodes", "all-ms"]].map(([name, key]) => [name, ...["0", "0.5", "0.95", "0.99", "1"]
      .map((point) => spread[key]?.[point])
      .map((ms) => ms === undefined ? "never" : milliseconds(ms))]);
    root.append(box, table(["milliseconds to reach", "min", "median", "p95", "p99", "max"], rows,
      "Delivery times in milliseconds"));
    if (spread["incomplete-count"] > 0) {
      root.append(h("p", { class: "muted" }, `${whole(spread["incomplete-count"])} of `
        + `${count(spread["value-count"], "value")} never reached some running nodes. The checker `
        + "may count fewer as lost, because it counts only those that the very last read lacks."));
    }
    responsive(box, (/** @type {number} */ width) => box.replaceChildren(
      drawCurves(picture.curves, shared, width),
      data.isLarge && picture.way ? drawSample(data, shared, width) : ""));
  },
});
