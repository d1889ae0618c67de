// measures.js - the user's own figures (sim.run.measures): a table, and of each one its distribution
// and its course over time. Then the figures of each group of a mixed cluster.

/**
 * @typedef {{histogram: {from: number, width: number, counts: number[]}, dots?: number[][],
 *   means?: number[][]}} MeasurePicture
 */

/**
 * @param {string} name @param {any} measure @param {MeasurePicture} picture @param {any} shared
 * @param {number} width
 */
function drawHistogram(name, measure, { histogram }, shared, width) {
  const { h, s, frame, bars, roundUp, number, whole, figure } = shared;
  const { from, width: bar, counts } = histogram;
  const total = counts.reduce((a, b) => a + b), end = from + counts.length * bar;
  const isFew = bar === 1 && counts.length <= 8 && from % 1 !== 0;
  const f = frame({ width, height: 190, margin: [24, 8, 24, 52],
    x: { domain: [from, end], format: shared.tick,
      values: isFew && counts.map((_, i) => from + i + 0.5) },
    y: { domain: [0, roundUp(Math.max(...counts) / total * 100)], ticks: 4,
      format: (/** @type {number} */ share) => `${share}%` },
    label: `${name}: ${whole(measure.count)} samples from ${number(measure.min)} to `
      + `${number(measure.max)}, median ${number(measure.median)}.` });
  const px = Math.round(f.x(measure.median)) + 0.5;
  f.area.append(bars(f, counts.map((n) => n / total * 100), bar));
  f.front.append(s("line", { class: "limit", x1: px, x2: px, y1: f.top - 6, y2: f.bottom }),
    s("text", { class: "strong", x: Math.min(px, width - 50), y: f.top - 11,
      "text-anchor": "middle" }, `median ${number(measure.median)}`));
  return figure([h("b", {}, name), " distribution"], f.svg);
}

/**
 * @param {string} name @param {any} measure @param {MeasurePicture} picture @param {any} data
 * @param {any} shared @param {number} width
 */
function drawCourse(name, measure, { dots = [], means = [] }, data, shared, width) {
  const { h, s, frame, fitted, shade, cursor, number, seconds, figure } = shared;
  const times = [...dots, ...means].map(([us]) => us), values = [...dots, ...means].map((p) => p[1]);
  const span = [Math.min(0, ...times), Math.max(data.run.duration_us, ...times)];
  const f = frame({ width, height: 190, margin: [24, 8, 24, 52],
    x: { domain: span, format: shared.onAxis }, y: fitted(values, {}),
    label: `${name} over time, from ${number(measure.min)} to ${number(measure.max)}.` });
  shade(f, data.faults);
  const place = (/** @type {number[]} */ [us, value]) => [f.x(us), f.y(value)];
  const cloud = shared.dots(dots.map(place), dots.length > 200 ? 3 : 4.5);
  cloud.classList.add("cloud");
  // The line has a gap where nothing was recorded for a tenth of the time.
  const d = means.map((p, i) => (i && p[0] - means[i - 1][0] < (span[1] - span[0]) / 10 ? "L" : "M")
    + place(p).map((px) => px.toFixed(1)).join(" "));
  f.area.append(cloud, s("path", { class: "curve", d: d.join("") }));
  cursor({ step: (span[1] - span[0]) / 60, range: span, describe: (/** @type {number} */ us) => {
    const [at, mean] = means.reduce((a, b) => Math.abs(b[0] - us) < Math.abs(a[0] - us) ? b : a);
    return [seconds(at, 1), `mean ${number(mean)}`];
  } })(f);
  return figure([h("b", {}, name), " over time", h("i", { class: "stroke" }), "mean",
    data.faults.length > 0 && [h("i", { class: "key shaded" }), "faults"]], f.svg);
}

/**
 * How often an event was recorded, up to each moment.
 * @param {string} name @param {any} measure @param {MeasurePicture} picture @param {any} data
 * @param {any} shared @param {number} width
 */
function drawEvents(name, measure, { dots = [] }, data, shared, width) {
  const { h, s, frame, shade, roundUp, whole, figure } = shared;
  const times = dots.map(([us]) => us).sort((a, b) => a - b);
  const f = frame({ width, height: 190, margin: [24, 8, 24, 52],
    x: { domain: [Math.min(0, ...times), Math.max(data.run.duration_us, ...times)],
      format: shared.onAxis },
    y: { domain: [0, roundUp(measure.count)], ticks: Math.min(4, measure.count), format: whole },
    label: `${name}: ${whole(measure.count)} in all.` });
  shade(f, data.faults);
  const steps = times.map((us, i) =>
    `H${f.x(us).toFixed(1)}V${f.y((i + 1) / times.length * measure.count).toFixed(1)}`);
  f.area.append(s("path", { class: "curve", d: `M${f.left} ${f.bottom}${steps.join("")}H${f.right}` }));
  return figure([h("b", {}, name), " running count"], f.svg);
}

const MEASURE_KEYS = ["count", "mean", "min", "median", "p95", "p99", "max"];

/** Whether a measure only counts. @param {{min: number, max: number}} measure */
const isEvent = ({ min, max }) => min === 1 && max === 1;

hearsay.panel({
  name: "measures", title: "Metrics",
  when: (/** @type {any} */ data) => data.measures.length > 0,
  /** @param {HTMLElement} root @param {any} data @param {any} shared */
  draw(root, data, shared) {
    const { h, table, number, responsive } = shared;
    /** @type {{name: string, measure: any, picture: any}[]} */
    const measures = data.measures;
    root.append(table(["metric", ...MEASURE_KEYS], measures.map(({ name, measure }) =>
      [name, ...MEASURE_KEYS.map((key) => key !== "count" && isEvent(measure) ? ""
        : number(measure[key]))]), "Metrics"));
    const grid = root.appendChild(h("div", { class: "plots two" }));
    for (const { name, measure, picture } of measures) {
      if (!picture || measure.count < 2 && !picture.dots) continue;
      const plots = [measure.min < measure.max
        && ((/** @type {number} */ width) => drawHistogram(name, measure, picture, shared, width)),
      picture.dots?.length > 0 && ((/** @type {number} */ width) =>
        (isEvent(measure) ? drawEvents : drawCourse)(name, measure, picture, data, shared, width)),
      ].filter((plot) => typeof plot === "function");
      const boxes = plots.map(() => h("div", {}));
      if (boxes.length > 1) boxes[0].classList.add("first");
      grid.append(...boxes);
      plots.forEach((plot, i) => responsive(boxes[i],
        (/** @type {number} */ width) => boxes[i].replaceChildren(plot(width))));
    }
  },
});

hearsay.panel({
  name: "groups", title: "Groups",
  when: (/** @type {any} */ data) => data.groups,
  /** @param {HTMLElement} root @param {any} data @param {any} shared */
  draw(root, { groups, measures }, { h, table, number, percent, sizeText, whole }) {
    const NAMED = 30;
    /** @type {[string, (group: any) => number|undefined, (x: number) => string][]} */
    const rows = [["nodes", (g) => g.nodes.length, whole],
      ["successful operations", (g) => g["ok-fraction"], percent],
      ["mean reply time (ms)", (g) => g["answer-ms"], number],
      ["nodes reached", (g) => g["reached-fraction"], percent],
      ["mean delivery time (ms)", (g) => g["mean-ms"], number],
      ["messages sent per node", (g) => g["messages-sent"], number],
      ["messages received per node", (g) => g["messages-received"], number],
      ["bytes sent per node", (g) => g["bytes-sent"], sizeText],
      ["bytes received per node", (g) => g["bytes-received"], sizeText]];
    for (const { name } of measures) {
      rows.push([`${name}, mean`, (g) => g.measures?.[name]?.mean, number],
        [`${name}, count`, (g) => g.measures?.[name]?.count, whole]);
    }
    root.append(table(["", ...groups.map((/** @type {any} */ g) => g.name)],
      rows.filter(([, of]) => groups.some((/** @type {any} */ g) => of(g) !== undefined))
        .map(([name, of, text]) => [name, ...groups.map(of).map(
          (/** @type {number|undefined} */ x) => x === undefined ? "" : text(x))]),
      "The figures of each group"));
    for (const { name, nodes, number: place } of groups) {
      if (place === 0) continue;
      root.append(h("p", { class: "again" }, h("code", {}, name),
        ` runs on ${nodes.slice(0, NAMED).join(", ")}${nodes.length > NAMED ? ", …" : "."}`));
    }
  },
});
