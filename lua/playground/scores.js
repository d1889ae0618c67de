// scores.js - the verdict and the figures of a run. A challenge adds its limits, and what the best
// published solution needs. The texts are those of ./sim challenge.
const VERDICTS = { true: "✔ Valid", false: "✘ Invalid", unknown: "? Unknown" };
const OLD = { text: "Old result", tone: "muted" };

// The line above the figures. `results` are those of init.lua.
function verdictOf({ task, passes, isEstimate, figures: { valid, defect } }) {
  const isGood = passes ?? valid === true;
  if (isEstimate) return { text: "Estimate from half a run", tone: "muted" };
  if (defect && isGood) {
    return { text: `! Warning: ${passes ? `passes challenge ${task}` : "valid"}, but ${defect}` };
  }
  const tone = isGood ? "yes" : valid === false ? "no" : "";
  if (passes === undefined) return { text: VERDICTS[valid], tone };
  const text = passes ? `✔ Passes challenge ${task}` : `Does not pass challenge ${task} yet`;
  return { text, tone };
}

// Says why a run is not judged by the challenge of its example, if it is not.
function exemptionOf({ task, exemption }, exampleTask) {
  if (exemption) return `${exemption}.`;
  return exampleTask && !task ? `Challenge ${exampleTask} does not apply to these options.` : "";
}

export function createScores({ h }, root) {
  const said = h("p", { role: "status" }), note = h("p", { class: "exemption" });
  const table = h("table", {});
  let verdict;
  root.append(said, note, table);
  const cell = (text, kind) => h("td", { class: kind }, text);

  // A row has no limit if the run lacks the limited figure, and shows the reply time in its place.
  function cellsOf({ value, limit, published, is_met: isMet }, hasLimits) {
    if (limit === undefined) return [cell(value), hasLimits && [cell(""), cell("")]];
    return [cell(`${isMet ? "✔" : "✘"} ${value}`, isMet ? "yes" : "no"), cell(`< ${limit}`),
      cell(published)];
  }

  function show(results, exampleTask) {
    verdict = verdictOf(results);
    note.textContent = exemptionOf(results, exampleTask);
    note.hidden = !note.textContent;
    const rows = results.figures.is_empty ? [] : results.rows;
    const hasLimits = rows.some((row) => row.limit !== undefined);
    table.replaceChildren(
      hasLimits ? h("tr", {}, ["", "this run", "limit", "best public"].map((text) =>
        h("th", { scope: "col" }, text))) : "",
      ...rows.map((row) => h("tr", {},
        h("th", { scope: "row" }, row.name, row.unit && ` (${row.unit.trim()})`),
        cellsOf(row, hasLimits))));
  }

  // Shows the verdict, or in its place that the figures belong to other texts.
  function showAge(isOld) {
    if (!verdict) return;
    const { text, tone = "" } = isOld ? OLD : verdict;
    if (said.textContent !== text) said.textContent = text; // a screen reader repeats each change
    said.className = tone;
    root.classList.toggle("old", isOld);
  }

  return { show, showAge };
}
