// scores.js - the verdict and the figures of a run. A challenge adds its limits, and what the best
// published solution needs. The texts are those of ./sim challenge.
const VERDICTS = { true: "✔ Valid", false: "✘ Invalid", unknown: "? Unknown" };

export function createScores({ h }, root) {
  const said = h("p", { role: "status" }), table = h("table", {});
  root.append(said, table);
  const cell = (text, kind) => h("td", { class: kind }, text);

  return function show({ passes, rows, figures: { valid, defect, is_empty: isEmpty } }, task) {
    said.className = defect ? "" : passes ?? valid === true ? "yes" : valid === false ? "no" : "";
    if (defect && (passes ?? valid === true)) {
      said.textContent = `! Warning: ${passes ? `passes challenge ${task}` : "valid"}, `
        + `but ${defect}`;
    } else {
      said.textContent = passes === undefined ? VERDICTS[valid]
        : passes ? `✔ Passes challenge ${task}` : `Does not pass challenge ${task} yet`;
    }
    if (isEmpty) return table.replaceChildren();
    const hasLimits = rows[0].limit !== undefined;
    table.replaceChildren(
      hasLimits ? h("tr", {}, ["", "this run", "limit", "best public"].map((text) =>
        h("th", { scope: "col" }, text))) : "",
      ...rows.map((row) => h("tr", {},
        h("th", { scope: "row" }, row.name, row.unit && ` (${row.unit.trim()})`),
        cell(hasLimits ? `${row.is_met ? "✔" : "✘"} ${row.value}` : row.value,
          hasLimits && (row.is_met ? "yes" : "no")),
        hasLimits && [cell(`< ${row.limit}`), cell(row.published)])));
  };
}
