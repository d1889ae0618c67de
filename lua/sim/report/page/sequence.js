// sequence.js - the messages of a story as a small sequence diagram. Time runs downwards, in steps
// of events, so that a millisecond and a minute are equally easy to read.

/**
 * @typedef {{src: string, dest: string, kind: string, sent: number, received?: number,
 *   drop?: string}} Arrow
 * @typedef {{text: string, line?: number, file?: string, "is-source"?: boolean,
 *   values?: string}} ScriptLine
 * @typedef {{time: number, kind: string, text: string, node?: string, arrows?: Arrow[],
 *   lines?: ScriptLine[], ran?: Place[], files?: StoryFile[]}} Told
 */

/**
 * @param {Told[]} events
 * @param {string} title
 * @param {any} data see sim.report.data
 * @param {any} shared see base.js
 * @returns {HTMLElement}
 */
function sequenceFigure(events, title, data, shared) {
  const { h, s, seconds, cut } = shared;
  const ROW = 22, TOP = 46, LEFT = 104, RIGHT = 34, WIDEST = 720, RADIUS = 8, UNDELIVERED = 0.7;

  const arrows = events.flatMap((event) => event.arrows ?? []);
  const names = new Set([...arrows.flatMap((a) => [a.src, a.dest]),
    ...events.flatMap((event) => event.node ?? [])]);
  const lanes = [...new Set([...data.nodes, ...names])].filter((name) => names.has(name));

  // An instant has a row for the messages that arrive, and then one for each of its events.
  const instants = [...new Set([...events.map((event) => event.time),
    ...arrows.flatMap((a) => [a.sent, a.received ?? a.sent])])].sort((a, b) => a - b);
  /** @type {Map<number, number>} */
  const firstRow = new Map();
  /** @type {number[]} */
  const eventRows = [];
  let rows = 0;
  for (const time of instants) {
    firstRow.set(time, rows);
    const first = rows;
    if (arrows.some((a) => a.received === time)) rows++;
    events.forEach((event, i) => { if (event.time === time) eventRows[i] = rows++; });
    rows = Math.max(rows, first + 1);
  }
  const y = (/** @type {number} */ row) => TOP + row * ROW;
  const rowAt = (/** @type {number} */ time) => firstRow.get(time) ?? 0;

  /**
   * @param {Arrow} arrow
   * @param {number} row in which it begins
   * @param {(name: string) => number} x
   * @param {string} kind of its event
   */
  function drawArrow(arrow, row, x, kind) {
    const hasArrived = arrow.received !== undefined, isLost = arrow.drop !== undefined;
    const part = hasArrived ? 1 : UNDELIVERED;
    const fate = isLost ? shared.lossText(arrow.drop) : "had not arrived by the end";
    const x1 = x(arrow.src), x2 = x1 + (x(arrow.dest) - x1) * part, y1 = y(row);
    const y2 = hasArrived ? Math.max(y(rowAt(arrow.received ?? 0)), y1) : y1 + ROW / 2;
    const angle = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;
    const way = Math.sign(x2 - x1) || (arrow.src === lanes[0] ? 1 : -1);
    const end = isLost ? "M-4,-4L4,4M-4,4L4,-4" : "M-9,-3.5L-1,0L-9,3.5Z";
    return s("g", { class: `flight is-${kind}${isLost ? " is-lost" : ""}` },
      s("title", {}, `${arrow.kind} from ${arrow.src} to ${arrow.dest}`
        + (hasArrived ? "" : `: ${fate}`)),
      s("line", { x1, y1, x2, y2 }),
      (hasArrived || isLost)
        && s("path", { d: end, transform: `translate(${x2},${y2}) rotate(${angle})` }),
      s("text", { x: x1 + way * (RADIUS + 6), y: y1 - 4,
        "text-anchor": way < 0 ? "end" : "start" }, cut(arrow.kind, 20)));
  }

  /** @param {number} room pixels */
  function drawAll(room) {
    const width = Math.min(room, WIDEST), height = y(rows);
    const step = (width - LEFT - RIGHT) / Math.max(lanes.length - 1, 1);
    const x = (/** @type {string} */ name) => LEFT + lanes.indexOf(name) * step;
    const heads = lanes.map((name) => [
      s("line", { class: "lane", x1: x(name), x2: x(name), y1: TOP - 20, y2: height - 8 }),
      s("text", { class: "name", x: x(name), y: 16, "text-anchor": "middle" },
        cut(data.nameOf(name), 10))]);
    const times = instants.map((time) => seconds(time / 1000)).map((text, i, all) =>
      text !== all[i - 1] && s("text", { x: 0, y: y(rowAt(instants[i])) + 4 }, text));
    const flights = events.map((event, i) => (event.arrows ?? []).map((arrow) => drawArrow(arrow,
      arrow.sent === event.time ? eventRows[i] : rowAt(arrow.sent), x, event.kind)));
    const marks = events.map(({ kind, text, node }, i) => {
      const cx = node ? x(node) : LEFT - 3 * RADIUS, cy = y(eventRows[i]);
      return s("g", { class: `story-mark is-${kind}` }, s("title", {}, text),
        s("circle", { cx, cy, r: RADIUS }),
        s("text", { x: cx, y: cy + 3.5, "text-anchor": "middle" }, String(i + 1)));
    });
    figure.replaceChildren(s("svg", { class: "sequence", width, height, role: "img",
      "aria-label": `${title}, as arrows between the nodes` },
    heads, times, flights, marks));
  }

  const figure = h("figure", {});
  shared.responsive(figure, drawAll);
  return figure;
}

/** The variables and the note at the end of a story are no events. @param {Told} event */
const isTimed = (event) => event.kind !== "state" && event.kind !== "note";

Object.assign(hearsay, { sequenceFigure, isTimed });

hearsay.panel({
  name: "sequence", title: "Sequence diagram",
  isFirst: () => true,
  when: (/** @type {any} */ data) => data.story?.some((/** @type {Told} */ e) => e.arrows),
  /** @param {HTMLElement} root @param {any} data @param {any} shared */
  draw(root, data, shared) {
    const events = data.story.filter(isTimed);
    root.append(sequenceFigure(events, "Sequence diagram", data, shared));
  },
});
