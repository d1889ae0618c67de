// curves.js - a comparison, with a small plot for each figure: curves against the parameter that is
// swept, or else a line for each row. The cost and the figures with limits come first, with the worst
// seed, since that decides. In the other plots, points are the means of the seeds, and bars their
// confidence intervals. sim.compare.page makes the `study`, and sim.compare.statistics its estimates.

/**
 * @typedef {{seeds: number, mean: number, ci95?: number, min: number, max: number}} Estimate
 * @typedef {{name: string, about: string, unit?: string, key: string, measure?: string,
 *   is_true?: boolean, isWorst?: boolean}} Figure
 * @typedef {object} Mark one estimate in a plot
 * @property {any} row
 * @property {number} side 0 without faults, 1 under faults
 * @property {string} series what its curve has in common
 * @property {Estimate} estimate
 * @property {any} sample the statistics that it is from
 * @typedef {{marks: Mark[], figure: Figure, axis?: string, study: any, series: string[]}} Plot
 */

(() => {
  const { h, s, frame, fitted, tip, say, onKeys, inUnit, withInterval, errorBar, tick, figure: captioned } =
    /** @type {any} */ (hearsay);
  const COLOURS = 7;
  const SHAPES = ["M-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0", "M-3.6-3.6h7.2v7.2h-7.2z",
    "M0-5L5 0L0 5L-5 0z", "M0-4.8L4.8 3.8H-4.8z", "M0 4.8L4.8-3.8H-4.8z"];

  /** @param {string} axis */
  const isPercent = (axis) => axis === "--loss" || axis.startsWith("share of ");

  /** @param {string} name @param {number|string} value */
  const settingText = (name, value) => name.startsWith("share of ")
    ? `${value}% ${name.slice("share of ".length)}`
    : `${name}${name.startsWith("--") ? " " : "="}${value}${isPercent(name) ? "%" : ""}`;

  /**
   * What a row has apart from its place on an axis.
   * @param {any} row @param {string} axis
   */
  const seriesOf = (row, axis) => [row.series, ...Object.entries(row.setting).sort()
    .filter(([name]) => name !== axis).map(([name, value]) => settingText(name, value))]
    .filter(Boolean).join(", ");

  /**
   * The settings that are numbers, and along which some rows form a curve; the longest first.
   * @param {any[]} rows @returns {string[]}
   */
  function axesOf(rows) {
    const valuesOf = (/** @type {string} */ name) =>
      new Set(rows.map((row) => row.setting[name]).filter((value) => value !== undefined));
    return [...new Set(rows.flatMap((row) => Object.keys(row.setting)))].filter((name) => {
      const placed = rows.filter((row) => name in row.setting);
      return [...valuesOf(name)].every((value) => typeof value === "number")
        && valuesOf(name).size > 1
        && new Set(placed.map((row) => seriesOf(row, name))).size < placed.length;
    }).sort((a, b) => valuesOf(b).size - valuesOf(a).size);
  }

  /**
   * A run that began and never recorded a measure has a count and a sum of 0.
   * @param {any} sample @param {Figure} figure @returns {Estimate|undefined}
   */
  function estimateOf(sample, { name, measure, key }) {
    if (measure === undefined) return sample.figures[name];
    if (Object.hasOwn(sample.measures, measure)) return sample.measures[measure][key];
    const seeds = sample.seeds - (sample.not_started ?? 0);
    return ["count", "sum"].includes(key) && seeds > 0
      ? { seeds, mean: 0, min: 0, max: 0, ci95: seeds > 1 ? 0 : undefined } : undefined;
  }

  /**
   * Returns the worst seed's value in place of the mean.
   * @param {any} row @param {number} side @param {Figure} figure @returns {Estimate|undefined}
   */
  function worstOf(row, side, figure) {
    const worst = row.worst[side][figure.name];
    return worst === undefined ? undefined : { seeds: 1, min: worst, max: worst,
      ...estimateOf(row.sides[side], figure), mean: worst, ci95: undefined };
  }

  /** @param {number} place of the series @param {number} side */
  const look = (place, side) => `series s${place % COLOURS + 1}${side ? " faulty" : ""}`;

  /** @param {number} place @param {number} side @param {number} x @param {number} y */
  const symbol = (place, side, x, y) => s("path", { class: `symbol ${look(place, side)}`,
    d: SHAPES[place % SHAPES.length], transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` });

  /** @param {Mark} mark @param {Plot} plot @returns {string[]} */
  function describe({ row, side, estimate, sample }, { figure, study }) {
    const failure = row.sides[side].failure, text = inUnit(figure.unit);
    return [[row.name, sample.name, side && `under ${study.faults}`].filter(Boolean).join(", "),
      `${figure.about}: ${withInterval(estimate.mean, estimate.ci95, figure.unit)}`,
      estimate.seeds > 1 && `${estimate.seeds} seeds, from ${text(estimate.min)} to `
        + text(estimate.max),
      failure && `INVALID with seed ${failure.seed}: ${failure.text}`].filter(Boolean);
  }

  /**
   * Lets the pointer and the arrow keys choose among the marks of a plot.
   * @param {SVGSVGElement} svg @param {Map<Mark, number[]>} places @param {Plot} plot
   */
  function makeLive(svg, places, plot) {
    const marks = [...places.keys()];
    let at = -1;
    const show = (/** @type {number} */ place) => {
      at = Math.max(0, Math.min(marks.length - 1, place));
      const box = svg.getBoundingClientRect(), [x, y] = places.get(marks[at]) ?? [0, 0];
      const lines = describe(marks[at], plot);
      tip.show(box.left + x, box.top + y,
        lines.map((text, i) => h("div", {}, i ? text : h("b", {}, text))));
      return lines;
    };
    svg.setAttribute("tabindex", "0");
    svg.onpointerdown = svg.onpointermove = (e) => {
      const box = svg.getBoundingClientRect();
      const gaps = [...places.values()].map(([x, y]) =>
        Math.hypot(box.left + x - e.clientX, box.top + y - e.clientY));
      show(gaps.indexOf(Math.min(...gaps)));
    };
    svg.onpointerleave = (e) => { if (e.pointerType !== "touch") tip.hide(); };
    svg.onblur = tip.hide;
    const go = (/** @type {() => number} */ next) => () => say(show(next()).join(", "));
    onKeys(svg, { ArrowRight: go(() => at + 1), ArrowLeft: go(() => at - 1), Home: go(() => 0),
      End: go(() => marks.length) });
  }

  /** @param {Plot} plot @returns {[any, number[]]} the axis of its figure, and its limits */
  function figureAxis({ marks, figure, study }) {
    const bounds = study.bounds.filter((/** @type {any} */ b) => b.name === figure.name
      && figure.isWorst).map((/** @type {any} */ b) => b.number);
    const top = figure.unit === "share" ? 1 : Infinity;
    const bottom = marks.some((mark) => mark.estimate.min < 0) ? -Infinity : 0;
    const ends = marks.flatMap(({ estimate: { mean, ci95 = 0 } }) => [mean - ci95, mean + ci95]);
    return [fitted([...ends, ...bounds], { unit: figure.unit, within: [bottom, top] }), bounds];
  }

  /** @param {Plot} plot */
  const summary = (plot) => `${plot.figure.about}. `
    + plot.marks.slice(0, 40).map((mark) => describe(mark, plot).slice(0, 2).join(": ")).join("; ");

  /** @param {Mark} mark */
  const isInvalid = ({ row, side }) => row.sides[side].invalid > 0;

  /**
   * Draws the marks and what sets some apart: an invalid run, and a winner.
   * @param {any} f @param {Map<Mark, number[]>} places @param {Plot} plot
   */
  function drawMarks(f, places, plot) {
    places.forEach(([x, y], { row, side, series }) => {
      f.area.append(symbol(plot.series.indexOf(series), side, x, y));
      if (row.isBest[side] && plot.figure.isWorst) {
        f.area.append(s("circle", { class: "best", cx: x, cy: y, r: 9 }));
      }
      if (row.sides[side].invalid && !plot.marks.every(isInvalid)) {
        f.area.append(s("path", { class: "invalid", d: `M${x + 6} ${y - 12}l5 5m0-5l-5 5` }));
      }
    });
    makeLive(f.svg, places, plot);
    return f.svg;
  }

  /** A curve for each series. A row without a place on the axis is a level to compare with.
   * @param {Plot} plot @param {number} width */
  function drawCurves(plot, width) {
    const { marks, axis = "" } = plot, [y, bounds] = figureAxis(plot);
    const xs = [...new Set(plot.study.rows.map((/** @type {any} */ row) => row.setting[axis]))]
      .filter((x) => x !== undefined).sort((a, b) => a - b);
    // Values with equal ratios get a logarithmic axis. Each has a tick, if there is room.
    const gaps = xs.slice(1).map((value, i) => value - xs[i]);
    const isLog = xs[0] > 0 && gaps[0] < gaps[gaps.length - 1] / 2.5;
    const x = fitted(xs, { logFrom: isLog ? 1 : Infinity });
    const along = xs.map((value) => isLog ? Math.log(value) : value);
    const hasRoom = along.slice(1).every((value, i) =>
      (value - along[i]) / (along[along.length - 1] - along[0]) * (width - 100) > 30);
    const pad = (xs[xs.length - 1] - xs[0]) * 0.06;
    const f = frame({ width, height: 220, margin: [12, 12, 42, 56], y: { ...y, ticks: 6 },
      label: summary(plot),
      x: { ...x, ...!x.kind && { domain: [xs[0] - pad, xs[xs.length - 1] + pad] },
        ...hasRoom && { values: xs },
        format: (/** @type {number} */ v) => tick(v) + (isPercent(axis) ? "%" : "") } });
    f.back.append(s("text", { x: (f.left + f.right) / 2, y: 216, "text-anchor": "middle" },
      hearsay.cut(axis.replace(/^--/, ""), Math.floor(width / 8))),
    ...bounds.map((v) => s("path", { class: "limit", d: `M${f.left} ${f.y(v)}H${f.right}` })));
    const places = new Map();
    const curves = Map.groupBy(marks, (mark) => `${mark.side} ${mark.series}`);
    [...curves.values()].forEach((curve, i) => {
      const kind = look(plot.series.indexOf(curve[0].series), curve[0].side);
      const shift = (i - (curves.size - 1) / 2) * Math.min(4, 12 / curves.size); // so bars show
      curve.sort((a, b) => a.row.setting[axis] - b.row.setting[axis]);
      for (const mark of curve) {
        const { mean, ci95 } = mark.estimate, at = mark.row.setting[axis];
        const px = at === undefined ? f.left + 6 : f.x(at) + shift;
        places.set(mark, [px, f.y(mean)]);
        f.area.append(errorBar(f, [px, f.y(mean)], "y", mean, ci95, kind));
      }
      f.area.append(s("path", { class: `trend ${kind}`,
        d: `M${curve.map((mark) => places.get(mark).join(" ")).join("L")}`
          + (axis in curve[0].row.setting ? "" : `H${f.right}`) }));
    });
    return drawMarks(f, places, plot);
  }

  /** A line for each row. @param {Plot} plot @param {number} width */
  function drawRows(plot, width) {
    const [x, bounds] = figureAxis(plot), rows = [...Map.groupBy(plot.marks, (mark) => mark.row)];
    const tall = 22 + 13 * Math.max(...rows.map(([, marks]) => marks.length));
    const f = frame({ width, height: rows.length * tall + 34, margin: [6, 12, 24, 8],
      x: { ...x, grid: true, ticks: width / 75 }, label: summary(plot) });
    f.back.append(...bounds.map((v) =>
      s("path", { class: "limit", d: `M${f.x(v)} ${f.top}V${f.bottom}` })));
    const places = new Map();
    rows.forEach(([row, marks], r) => {
      f.area.append(s("text", { class: "name row", x: f.left, y: f.top + r * tall + 12 },
        hearsay.cut(row.name, Math.floor(width / 7))));
      marks.forEach((mark, i) => {
        const { mean, ci95 } = mark.estimate, place = [f.x(mean), f.top + r * tall + 24 + 13 * i];
        places.set(mark, place);
        f.back.append(s("path", { class: "guide", d: `M${f.left} ${place[1]}H${place[0]}` }));
        f.area.append(errorBar(f, place, "x", mean, ci95,
          look(plot.series.indexOf(mark.series), mark.side)));
      });
    });
    return drawMarks(f, places, plot);
  }

  /** @param {Plot} plot */
  function legendOf(plot) {
    const { marks, series, study, figure } = plot;
    const key = (/** @type {any[]} */ parts, /** @type {string} */ text) =>
      h("span", {}, s("svg", { width: 24, height: 12 }, parts), text);
    const curves = [...Map.groupBy(marks, (mark) => `${mark.side} ${mark.series}`).values()];
    const hasFaults = marks.some((mark) => mark.side);
    return [...curves.filter(([mark]) => mark.series || hasFaults).map(([mark]) => {
      const place = series.indexOf(mark.series);
      return key([s("path", { class: `trend ${look(place, mark.side)}`, d: "M0 6H24" }),
        symbol(place, mark.side, 12, 6)], [mark.series, hasFaults
          && (mark.side ? `under ${study.faults}` : "no faults")].filter(Boolean).join(", "));
    }),
    marks.every(isInvalid) ? h("span", {}, "every point has invalid runs") : marks.some(isInvalid)
      && key([s("path", { class: "invalid", d: "M14 3l6 6m0-6l-6 6" })], "has invalid runs"),
    study.bounds.some((/** @type {any} */ b) => b.name === figure.name) && figure.isWorst
      && key([s("path", { class: "limit", d: "M0 6H24" })], "limit"),
    marks.some(({ row, side }) => row.isBest[side]) && figure.isWorst
      && key([s("circle", { class: "best", cx: 16, cy: 6, r: 5 })], "cheapest")].filter(Boolean);
  }

  /**
   * @param {any} study @param {Figure} figure @param {{axis?: string, sides: number[]}} view
   * @param {boolean} isOfGroups @returns {Plot}
   */
  function plotOf(study, figure, { axis, sides }, isOfGroups) {
    const marks = [], series = new Set();
    const places = study.rows.filter((/** @type {any} */ row) => !isOfGroups || row.sides[0].groups)
      .map((/** @type {any} */ row) => row.setting[axis ?? ""]);
    if (new Set(places).size < 2) axis = undefined;
    for (const row of study.rows) {
      for (const side of [0, 1]) {
        const all = row.sides[side];
        for (const sample of isOfGroups ? all.groups ?? [] : [all]) {
          const group = sample.number === 0 ? "the other nodes" : sample.name;
          const name = [axis && seriesOf(row, axis), group].filter(Boolean).join(": ");
          const estimate = figure.isWorst ? worstOf(row, side, figure) : estimateOf(sample, figure);
          series.add(name);
          if (estimate && sides.includes(side)) {
            marks.push({ row, side, series: name, estimate, sample });
          }
        }
      }
    }
    return { marks, figure, axis, study, series: [...series] };
  }

  /**
   * Adds the box of one figure. A measure has a menu for its mean, its count and its quantiles.
   * @param {HTMLElement} parent @param {Figure} first @param {(figure: Figure) => Plot} plotFor
   */
  function addPlot(parent, first, plotFor) {
    const KEYS = ["mean", "median", "p95", "p99", "min", "max", "count", "sum"];
    let figure = first;
    const box = h("div", {});
    const menu = first.measure !== undefined && !first.isWorst && h("select", { class: "no-print",
      "aria-label": `Statistic of ${first.measure}`, onchange: () => {
        const key = menu.value;
        figure = { ...first, key, name: `${first.measure}:${key}`,
          about: `${first.measure}, ${key}` };
        redraw();
        menu.focus();
      } }, KEYS.map((key) => h("option", { selected: key === first.key }, key)));
    parent.append(box);
    const redraw = hearsay.responsive(box, (/** @type {number} */ width) => {
      const plot = plotFor(figure);
      const svg = !plot.marks.length ? s("svg", { class: "plot", viewBox: "0 0 300 30" })
        : (plot.axis ? drawCurves : drawRows)(plot, width);
      box.replaceChildren(captioned([h("b", {}, figure.about)], svg,
        { controls: menu, keys: plot.marks.length ? legendOf(plot) : [] }));
    });
  }

  /** @param {any} study @param {Figure[]} figures @param {number[]} sides */
  function tableOf(study, figures, sides) {
    return hearsay.table(["", ...figures.map((figure) => figure.about)],
      study.rows.flatMap((/** @type {any} */ row) => sides.map((side) => [
        row.name + (side ? `, under ${study.faults}` : ""), ...figures.map((figure) => {
          const estimate = estimateOf(row.sides[side], figure);
          return estimate ? withInterval(estimate.mean, estimate.ci95, figure.unit) : "";
        })])), "The figures of each row");
  }

  hearsay.panel({
    name: "curves", title: "Figures",
    /** @param {HTMLElement} root @param {any[]} data */
    draw(root, [{ study }]) {
      const VIEWS = [[0], [1], [0, 1]], axes = axesOf(study.rows);
      const view = { axis: axes[0], sides: VIEWS[study.showsFaults ? 2 : 0] };
      const body = h("div", {}), hasSeeds = study.rows[0].sides[0].seeds > 1;
      /** @type {Figure[]} */
      const ours = study.figures;
      function fill() {
        body.replaceChildren();
        const shown = [], deciding = h("div", { class: "plots deciding" });
        body.append(h("h3", {}, "What decides: the worst seed"), deciding);
        for (const figure of study.deciding) {
          addPlot(deciding, figure, (one) => plotOf(study, one, view, false));
        }
        /** @type {[string, Figure[], boolean][]} */
        const parts = [["Your metrics", study.measures, false],
          ["Delivery figures", ours.filter((figure) => figure.is_true), false],
          ["By group", [...study.ofGroup, ...study.measures], true],
          ["Maelstrom's figures", ours.filter((figure) => !figure.is_true), false]];
        for (const [title, all, isOfGroups] of parts) {
          const plotFor = (/** @type {Figure} */ figure) => plotOf(study, figure, view, isOfGroups);
          const figures = all.filter((figure) => plotFor(figure).marks.some(({ estimate }) =>
            estimate.min || estimate.max || figure.measure !== undefined && !isOfGroups));
          if (!figures.length) continue;
          const grid = h("div", { class: "plots" });
          body.append(h("h3", {}, title + (hasSeeds ? ": means" : "")), grid);
          const isAll = (/** @type {Figure} */ figure) => figure.unit === "share"
            && plotFor(figure).marks.every(({ estimate }) => estimate.min === 1);
          figures.filter((figure) => !isAll(figure))
            .forEach((figure) => addPlot(grid, figure, plotFor));
          if (!isOfGroups) shown.push(...figures);
        }
        body.append(h("details", {}, h("summary", {}, "As a table"),
          tableOf(study, shown, view.sides)));
      }
      root.append(h("div", { class: "choices" },
        hearsay.choice("Runs to show", ["no faults", `under ${study.faults}`, "both"],
          VIEWS.indexOf(view.sides), (/** @type {number} */ i) => { view.sides = VIEWS[i]; fill(); }),
        axes.length > 1 && hearsay.choice("Horizontal axis", axes.map((axis) => `by ${axis}`), 0,
          (/** @type {number} */ i) => { view.axis = axes[i]; fill(); })), body);
      fill();
    },
  });
})();
