// overview.js - the right half of the first screen: the main figures, or under `watch` the last
// saves, and then where the time and the messages of a broadcast go. sim.report.overview has
// formatted all numbers, so that they are those of the terminal.

/**
 * @typedef {{name: string, value: string, limit?: string, isOver?: boolean}} MainFigure
 * @typedef {{number: number, mark: string, outcome: string, topology?: string,
 *   figures: MainFigure[]}} Save
 * @typedef {{key: string, heading: string, short: string, meaning?: string}} BreakdownColumn
 * @typedef {{label: string, cells: string[], remark?: string,
 *   details?: string[]}} BreakdownRow
 * @typedef {{title: string, columns: BreakdownColumn[], rows: BreakdownRow[],
 *   notes: string[]}} Breakdown
 * @typedef {{from: number, to: number, waiting_us: number, dropped_us: number,
 *   network_us: number}} Hop
 */
(() => {
  const shared = /** @type {any} */ (hearsay); // panels add their own fields
  const { h } = shared;

  /** @param {any} list Lua writes an empty list as an object @returns {any[]} */
  const listOf = (list) => Array.isArray(list) ? list : [];

  /** @param {string} id @param {string} title @param {any[]} children */
  const part = (id, title, ...children) => h("div", { id }, h("h2", {}, title), children);

  /** @param {any[]} headings @param {any[]} rows */
  const table = (headings, rows) => h("div", { class: "scroll" }, h("table", {},
    h("thead", {}, h("tr", {}, headings)), h("tbody", {}, rows)));

  /** @param {any} text @param {object} [attributes] */
  const heading = (text, attributes) => h("th", { scope: "col", ...attributes }, text);

  /** @param {MainFigure} figure */
  const figureCell = ({ value, isOver }) => h("td", { class: isOver && "no" }, value);

  /** @param {MainFigure[]} figures @param {string} [challenge] */
  function drawFigures(figures, challenge) {
    const hasLimits = figures.some((figure) => figure.limit);
    return part("main-figures", hasLimits ? `Challenge ${challenge}` : "Maelstrom's figures",
      table([heading(""), heading("this run"), hasLimits && [heading("limit"), heading("")]],
        figures.map((figure, i) => h("tr", {}, h("td", {}, figure.name), figureCell(figure),
          hasLimits && [h("td", { class: "muted" }, figure.limit),
            h("td", { class: `outcome ${figure.isOver ? "bad" : "good"}` },
              !figure.isOver ? "✔ met" : i === 0 ? "too many" : "too slow")]))));
  }

  /** @param {Save[]} saves the newest first */
  function drawSaves(saves) {
    const columns = saves.map((save) => listOf(save.figures)).find((list) => list.length) ?? [];
    const hasTopology = saves.some((save) => save.topology);
    /** @param {Save} save @param {number} i */
    const row = ({ number, topology, figures, mark, outcome }, i) => {
      const [tone, sign] = shared.MARKS[mark];
      return h("tr", { "aria-current": i === 0 && "true" }, h("td", {}, number),
        hasTopology && h("td", { class: "word", title: topology }, topology),
        columns.map((_, k) => figures[k] ? figureCell(figures[k]) : h("td", {})),
        h("td", { class: `outcome word ${tone}`, title: outcome }, `${sign} ${outcome}`));
    };
    const limits = columns[0]?.limit && h("tr", { class: "muted" },
      h("td", { colspan: hasTopology ? 2 : 1 }, "limit"),
      columns.map((figure) => h("td", {}, figure.limit)), h("td", {}));
    return part("saves", "Your saves", table([heading("#"),
      hasTopology && heading("topology", { class: "word" }),
      columns.map((figure) => heading(figure.name, { class: "wraps" })), heading("")],
    [saves.map(row), limits]));
  }

  /** @param {BreakdownRow} row @param {number} columns */
  const breakdownRow = ({ label, cells, remark }, columns) => h("tr", {}, h("td", {}, label),
    cells.map((cell) => h("td", {}, cell)), (remark || cells.length < columns)
      && h("td", { class: "remark muted", colspan: Math.max(1, columns - cells.length) }, remark));

  /** @param {string[]} notes */
  const drawNotes = (notes) => listOf(notes).map((note) => h("p", { class: "muted note" }, note));

  /** @type {Record<string, string>} */
  const TIME_CLASSES = { "network-ms": "network", "waiting-ms": "waiting",
    "dropped-ms": "dropped" };

  /** @param {Hop[]} hops */
  const durationOf = (hops) => hops.reduce((sum, hop) =>
    sum + hop.waiting_us + hop.dropped_us + hop.network_us, 0);

  /**
   * A value's path as a bar, with a piece for each wait and each message.
   * @param {Hop[]} hops @param {number} fullUs the time that fills the width @param {any} data
   */
  function drawPath(hops, fullUs, data) {
    /** @param {string} kind @param {number} us @param {string} where */
    const piece = (kind, us, where) => us > 0 && h("i", { class: kind,
      style: `width: ${100 * us / fullUs}%`,
      title: `${shared.milliseconds(us / 1000)} ms ${where}` });
    return h("div", { class: "path", "aria-hidden": "true" }, hops.map((hop) => {
      const from = data.nameAt(hop.from - 1), to = data.nameAt(hop.to - 1);
      return [piece("waiting", hop.waiting_us, `waiting in ${from}`),
        piece("dropped", hop.dropped_us, `waiting in ${from} after drops`),
        piece("network", hop.network_us, `in the network from ${from} to ${to}`)];
    }));
  }

  /** @param {Breakdown} time @param {any} data */
  function drawTime({ title, columns, rows, notes }, data) {
    const paths = listOf(rows).map((row, i) => row.remark ? [] : listOf(data.overview.hops?.[i]));
    const fullUs = Math.max(...paths.map(durationOf));
    return part("where-time", "Where the time goes", paths.length > 0 && table(
      [heading(title), columns.map(({ key, heading: text, short }) => heading(
        [TIME_CLASSES[key] && h("i", { class: `swatch ${TIME_CLASSES[key]}` }),
          columns.length > 4 ? short : text]))],
      rows.map((row, i) => [breakdownRow(row, columns.length), paths[i].length > 0
        && h("tr", { class: "path-row" },
          h("td", { colspan: columns.length + 1 }, drawPath(paths[i], fullUs, data),
            listOf(row.details).map((/** @type {string} */ text) =>
              h("p", { class: "note wait" }, text))))])),
    drawNotes(notes));
  }

  /** @param {Breakdown} messages @param {boolean} hasNotes */
  function drawMessages({ title, columns, rows, notes }, hasNotes) {
    const isWide = columns.length > 4;
    return part("where-messages", "Where the messages go",
      table([heading(isWide ? "Type" : title), columns.map(({ heading: text, short, meaning }) =>
        heading(isWide ? short : text, { title: meaning }))],
      rows.map((row) => breakdownRow(row, columns.length))), hasNotes && drawNotes(notes));
  }

  /** Says why a broadcast has no breakdowns, if it has none. @param {any} spread */
  function drawAbsence(spread) {
    const why = !spread["message-types"]
      ? "This run was stored without a breakdown. Run it again to see where its time goes."
      : spread["value-count"] === 0 && "No node got a value, so there is no time to break down.";
    return why && h("p", { class: "muted" }, why);
  }

  /**
   * Whether the first screen shows the graph and the figures. A shrunk run has too few operations
   * for them to say much, so its page opens with the cause and the story, except under `watch`.
   * @param {any} data
   */
  shared.opensWithGraph = (data) => data.spread && (data.saves || !(data.story?.length > 0));

  shared.panel({
    name: "overview", bare: true,
    title: (/** @type {any} */ data) => data.saves ? "Your saves" : "Time and messages",
    when: (/** @type {any} */ data) => data.saves || data.spread,
    isOnFirstScreen: (/** @type {any} */ data) => data.problem || shared.opensWithGraph(data),
    /** @param {HTMLElement} root @param {any} data */
    draw(root, data) {
      const { figures, time, messages } = data.overview ?? {};
      root.append(...[
        ...data.spread ? shared.cautions(data) : [],
        data.saves ? drawSaves(data.saves)
          : listOf(figures).length > 0 && drawFigures(figures, data.run.challenge),
        time ? drawTime(time, data) : data.spread && drawAbsence(data.spread),
        messages && drawMessages(messages, !data.spread.untraced), // the time has said why
      ].filter(Boolean));
    },
  });
})();
