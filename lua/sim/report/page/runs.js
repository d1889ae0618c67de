// runs.js - the page of `serve`: a table of the stored runs, the newest first.

/**
 * A run as sim.store.list describes it.
 * @typedef {object} ListedRun
 * @property {string} place
 * @property {string} workload
 * @property {"VALID" | "INVALID" | "UNKNOWN" | "DEFECT" | "DOUBT"} [verdict]
 * @property {string} text
 * @property {string} [script]
 * @property {string} [arguments]
 * @property {{servers?: number, median?: number, most?: number, ok?: number, unit: string,
 *   spread?: any}} [figures]
 * @property {boolean} has_report
 */

hearsay.panel({
  name: "runs", title: "Stored runs", bare: true,
  /**
   * @param {HTMLElement} root
   * @param {{runs: ListedRun[]}} data
   */
  draw(root, { runs }) {
    const { h, table, choice, count, ratio, milliseconds, themeButton } = hearsay;
    const VERDICTS = { VALID: ["good", "✔ Valid"], INVALID: ["bad", "✘ Invalid"],
      UNKNOWN: ["unknown", "? Unknown"], DEFECT: ["unknown", "! Defect"],
      DOUBT: ["unknown", "! Warning"] };

    /** @param {ListedRun} run */
    function cells(run) {
      const folder = "./" + run.place.split("/").map(encodeURIComponent).join("/") + "/";
      const [kind, word] = run.verdict ? VERDICTS[run.verdict] : ["third", "No verdict"];
      const time = run.place.replace(/.*\/(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d).*/,
        "$1-$2-$3 $4:$5:$6");
      const { figures } = run;
      /** @param {number} ms one of Maelstrom's figures, as in compare and challenge */
      const latency = (ms) => h("span", { title: figures && hearsay.latencyName(figures.unit) },
        milliseconds(ms));
      /** @param {number | undefined} value @param {(value: number) => any} format */
      const cell = (value, format) => value === undefined ? "" : format(value);
      return [
        [h("a", { class: `outcome ${kind}`, href: folder + (run.has_report ? "report.html" : "") },
          word), h("small", {}, time)],
        [h("b", {}, run.workload), " ", h("code", {}, run.script), h("div", {}, run.text),
          h("small", {}, run.arguments)],
        cell(figures?.servers, ratio), cell(figures?.median, latency), cell(figures?.most, latency),
        cell(figures?.ok, (ok) => `${Math.floor(ok * 1000) / 10}%`),
        h("a", { href: folder }, "files"),
      ];
    }

    const list = h("div", { class: "runs" });
    const workloads = [...new Set(runs.map((run) => run.workload))].sort();
    /** @param {number} at 0 for all runs, or the place of a workload from 1 */
    function show(at) {
      const shown = runs.filter((run) => at === 0 || run.workload === workloads[at - 1]);
      list.replaceChildren(table(["Verdict", "Run", "Messages per op", "Median ms", "Max ms",
        "Success", ""], shown.map(cells), "Stored runs", [1]));
    }
    const invalid = runs.filter((run) => run.verdict === "INVALID").length;
    const flawed = runs.filter((run) => run.verdict === "DEFECT").length;
    root.append(
      h("div", { class: "top" }, h("h1", {}, "Stored runs"),
        h("div", { class: "controls no-print" }, themeButton())),
      h("p", { class: "muted" }, `${count(runs.length, "run")}, ${invalid} invalid`
        + (flawed ? `, ${flawed} with a defect. ` : ". ") + "Click a verdict to open its report."),
      h("div", { class: "runs" },
        workloads.length > 1 && choice("Workload", ["all", ...workloads], 0, show)),
      list);
    show(0);
  },
});
