// heading.js - the head of a page of many runs. A comparison has its winners there, what its runs
// have in common, and the table that the terminal shows (sim.compare.comparison_table).

/**
 * @typedef {object} ComparedLine
 * @property {string[]} labels
 * @property {string[]} cells
 * @property {boolean[]} isMissed for each cell, whether its figure misses the limit
 * @property {string} remark
 * @property {string} standing
 */

/**
 * @typedef {object} ComparedTable
 * @property {string[]} headings of the cells that name a line
 * @property {{name: string, limit?: string, isNeeded: boolean}[]} columns
 * @property {string} [limitLabel]
 * @property {{title: string, lines: ComparedLine[]}[]} sections
 */

(() => {
  const { h, themeButton } = /** @type {any} */ (hearsay);
  /** @type {Record<string, string>} */
  const TONES = { VALID: "good", INVALID: "bad", UNKNOWN: "unknown", DOUBT: "unknown" };

  /** Shows how a choice fares under its condition. @param {ComparedLine} line */
  const remark = ({ remark: text, standing }) => h("span", { class: `standing ${standing}` }, text);

  /** @param {ComparedTable} table */
  function tableOf({ headings, columns, limitLabel, sections }) {
    const labels = sections[0].lines[0].labels.length;
    // A narrow screen has only the cost and the figures with limits, and each remark below its name.
    const kind = (/** @type {number} */ i) =>
      ({ class: columns[i].isNeeded || i < 3 ? undefined : "extra" });
    const lineOf = (/** @type {ComparedLine} */ line) => h("tr", {},
      line.labels.map((text, i) => h("td", { class: "label" }, text, i === 0 && remark(line))),
      line.cells.map((text, i) => h("td", kind(i),
        line.isMissed[i] ? h("span", { class: "no", title: "misses the limit" }, `✘ ${text}`) : text)),
      h("td", { class: "extra text" }, remark(line)));
    return h("div", { class: "scroll" }, h("table", { class: "compared" },
      h("caption", { class: "unseen" }, "The figures of each choice, by condition"),
      h("thead", {},
        h("tr", {}, Array.from({ length: labels }, (_, i) =>
          h("th", { scope: "col", class: "text" }, headings[i] ?? "")),
        columns.map(({ name }, i) => h("th", { scope: "col", ...kind(i) }, name)),
        h("td", { class: "extra" })),
        limitLabel && h("tr", { class: "muted" }, h("td", { colspan: labels }, limitLabel),
          columns.map(({ limit }, i) => h("td", kind(i), limit ?? "")), h("td", { class: "extra" }))),
      sections.map(({ title, lines }) => h("tbody", {},
        title !== "" && h("tr", {}, h("th", { scope: "rowgroup", class: "text",
          colspan: labels + columns.length + 1 }, title)),
        lines.map(lineOf)))));
  }

  Object.assign(hearsay, { remark });
  hearsay.panel({
    name: "heading", title: "Top", bare: true,
    /** @param {HTMLElement} root @param {any[]} data */
    draw(root, [{ summary, study }]) {
      root.closest("main")?.classList.add("wide");
      root.append(h("div", { class: "top muted" }, h("h1", {}, document.title),
        h("div", { class: "controls no-print" }, themeButton())));
      if (!summary) return;
      /** @type {string[]} */
      const [first, ...others] = summary.sentences;
      root.append(
        h("div", { class: `verdict ${TONES[summary.mark]}` }, h("h2", {}, first),
          others.map((text) => h("p", {}, text))),
        h("ul", { class: "facts" },
          summary.facts.map((/** @type {string} */ fact) => h("li", {}, fact))),
        tableOf(summary.table),
        ...summary.notes.map((/** @type {string} */ text) => h("p", { class: "caution" }, text)),
        study ? h("p", { class: "muted" }, study.rows[0].sides[0].seeds === 1
          ? "With --seeds, the plots get error bars."
          : "The first plots show the worst seed, and the others means with 95% confidence intervals.")
          : "");
    },
  });
})();
