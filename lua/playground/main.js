// main.js - the playground: a panel that fills its page. Two texts decide a run, the script and the
// options of ./sim test, and each control changes one of them.
import { createEditor } from "./editor.js";
import { GRAPH_FILE, createGraph } from "./graph.js";
import { command, decode, encode } from "./link.js";
import { createSliders, findParameters } from "./parameters.js";
import { createQuick } from "./quick.js";
import { createResult } from "./result.js";
import { createRunner } from "./runner.js";
import { createScores } from "./scores.js";
import style from "./playground.css";
import { createTrace } from "./trace.js";

const VIEWS = ["Cluster", "Figures", "Script"]; // a phone shows one at a time
const OWN = "own"; // the choice of the script that was typed last
const TYPING_MS = 500, DRAGGING_MS = 250; // idle time before a full run starts
const QUICK_MS = 1000; // quicker runs follow the slider while it moves

// The value of an option, such as "partition,kill"; and the text with another value, or without it.
const optionOf = (text, name) => new RegExp(`--${name}[= ](\\S+)`).exec(text)?.[1];
const withOption = (text, name, value) => [
  text.replace(new RegExp(`\\s*--${name}[= ]\\S+`), "").trim(), value && `--${name} ${value}`,
].filter(Boolean).join(" ");

// The browser stores your script, unless its settings forbid that.
const device = (() => {
  try {
    return localStorage;
  } catch {
    return {};
  }
})();

function draw(root, data, shared) {
  const { h, button } = shared, { examples } = data;
  const full = createRunner(data, (part) => { // makes the page, too
    progress.value = part;
    if (part === 0) began = performance.now();
  });
  let example = {}, parameters = [], turned = "", timer = 0, isOwn = false;
  let quick, isQuick = false, began = 0;

  /* --- the parts ----------------------------------------------------------------------------- */

  const groups = [...new Set(examples.map((e) => e.group))];
  const ownOption = h("option", { value: OWN, hidden: !device.hearsay }, "Your own script");
  const chosen = h("select", { class: "example", "aria-label": "Example",
    onchange: () => open(chosen.value === OWN ? device.hearsay : chosen.value) },
  groups.map((group) => h("optgroup", { label: group }, examples.filter((e) => e.group === group)
    .map((e) => h("option", { value: e.name },
      group === "Challenges" ? `${e.name}. ${e.title}` : e.title)))),
  ownOption,
  h("option", { value: "", hidden: true }, "A shared script"));
  const seed = h("input", { type: "number", min: 0, class: "seed", "aria-label": "Seed",
    oninput: () => setOption("seed", seed.value) });
  const runButton = button("Run", () => full.isBusy() ? stop() : runAll(), { class: "run" });
  const copyButton = (name, text) => button(name, async (e) => {
    const copied = await text();
    if (navigator.clipboard) await navigator.clipboard.writeText(copied);
    else prompt("Copy this:", copied); // a page without https may not do it
    e.target.textContent = "Copied";
    setTimeout(() => { e.target.textContent = name; }, 1500);
  });
  const faults = data.faults.map((fault) => button(fault.name, () => {
    const now = listOf("nemesis"), others = now.filter((name) => name !== fault.name);
    setOption("nemesis", now.length > others.length ? others : [...now, fault.name]);
  }, { title: fault.help }));
  const byHand = h("span", { class: "by-hand" }); // see strike.js
  const options = h("input", { type: "text", class: "options", spellcheck: "false",
    "aria-label": "Options of hearsay test", onchange: () => { showOptions(); runAll(); } });
  const sliderBox = h("div", { class: "sliders" }), traceBox = h("div", { class: "trace" });
  const scoreBox = h("div", { class: "scores" });
  const editorBox = h("div", { class: "editor" }), resultBox = h("div", { class: "result" });
  const progress = h("progress", { "aria-label": "Progress of the run" });
  const problem = h("p", { class: "problem", role: "alert", hidden: true });
  const badLink = h("p", { class: "problem bad-link", role: "alert", hidden: true });
  const panes = h("div", { class: "panes", "data-view": VIEWS[0] },
    h("div", { class: "toy" }, sliderBox,
      h("p", { class: "muted" }, "Drag a slider to run the cluster again."), scoreBox, traceBox),
    h("div", { class: "views" }, shared.choice("View", VIEWS, 0, (i) => {
      panes.dataset.view = VIEWS[i];
    })),
    h("div", { class: "script" }, editorBox,
      h("div", { class: "command" }, h("code", {}, "hearsay test mine.lua"), options,
        copyButton("Copy as command", () =>
          command(editor.text(), options.value, examples, graph.text())))),
    h("div", { class: "happened" }, progress, problem, resultBox));

  document.head.append(h("style", {}, style));
  root.append(
    h("header", { class: "bar" }, h("h1", {}, "Hearsay"), chosen,
      h("label", { class: "muted" }, "seed ", seed), runButton,
      h("p", { class: "about muted" }, "Write a node, and watch a cluster run it."),
      copyButton("Copy link", () => keep().then(() => location.href)),
      shared.themeButton()),
    h("div", { class: "bar faults", role: "group", "aria-label": "Faults" },
      h("span", { class: "muted" }, "Faults"), faults, byHand),
    badLink, panes);

  const trace = createTrace(shared, traceBox), showScores = createScores(shared, scoreBox);
  const showResult = createResult(shared, resultBox, (fault) =>
    setOption("faults", [...listOf("faults"), fault]));
  const sliders = createSliders(shared, sliderBox, turn);
  const editor = createEditor(editorBox, data.completions, (text, isTyped) => {
    parameters = findParameters(text);
    sliders.show(parameters);
    if (!isTyped) return;
    isOwn = true;
    ownOption.hidden = false;
    chosen.value = OWN;
    later(TYPING_MS);
  });
  const graph = createGraph(shared, editorBox, data.completions, (isUsed, isTyped) => {
    setOption("topology", isUsed ? GRAPH_FILE : "");
    if (isTyped) later(TYPING_MS);
  });

  /* --- running ------------------------------------------------------------------------------- */

  // The options without those that a challenge leaves to the user: the seed, and the graph.
  const fixedOptions = () => withOption(withOption(options.value, "seed"), "topology");

  // The test that the texts describe, see bench.js. A challenge counts only with its own options.
  const test = () => ({ script: editor.text(), words: options.value.trim().split(/\s+/),
    graph: graph.text(),
    task: fixedOptions() === withOption(example.options || "", "topology") ? example.task : "" });

  function showBusy() {
    const isBusy = full.isBusy();
    runButton.textContent = isBusy ? "Stop" : "Run";
    resultBox.classList.toggle("old", isBusy);
    if (!isBusy) progress.value = 0;
  }

  // Shows what a run found, except for its page.
  function show(results) {
    const said = results.problem || results.complaint || "";
    const [, line, what] = /mine\.lua:(\d+): ([^\n]*)/.exec(said) || [];
    editor.mark(Number(line), what);
    const [, graphLine, graphWhat] = /graph\.lua:(\d+): ([^\n]*)/.exec(said) || [];
    graph.mark(Number(graphLine), graphWhat);
    graph.showUnused(Boolean(results.ignoresGraph));
    problem.textContent = said;
    problem.hidden = !said;
    [scoreBox, resultBox].forEach((box) => box.classList.toggle("old", Boolean(results.problem)));
    if (results.problem) return;
    const { name, value } = parameter() || {};
    trace.add(results.figures, name ? `${name} ${value}` : "this script",
      results.passes !== undefined);
    showScores(results, example.task);
  }

  // A link that cannot be read stays in the address until the visitor does something.
  function runAll(linkProblem) {
    clearTimeout(timer);
    const script = editor.text(), given = options.value, drawn = graph.text();
    let took = 0;
    badLink.textContent = linkProblem
      ? `This link cannot be read: ${linkProblem}. The first example is shown instead.` : "";
    badLink.hidden = !linkProblem;
    if (!linkProblem) keep();
    full.run(test(), ({ page, ...results }) => {
      showBusy();
      if (script !== editor.text() || given !== options.value || drawn !== graph.text()) {
        return; // a newer one follows
      }
      if (page) {
        showResult(page, () => lead(took < QUICK_MS));
      } else {
        took = performance.now() - began;
        show(results);
      }
    });
    showBusy();
  }
  function later(ms) {
    clearTimeout(timer);
    timer = setTimeout(() => runAll(), ms);
  }
  function stop() {
    full.stop();
    showBusy();
  }

  const parameter = () => parameters.find((p) => p.name === turned) || parameters[0];

  // Runs the other values of the slider ahead. Its worker starts after the first page, so as not to
  // delay that.
  function lead(is) {
    isQuick = is;
    quick ??= createQuick(data, trace.lead);
    const script = editor.text(), { name, value: now, from, to } = parameter() || {};
    const values = name && isQuick ? sliders.values(name) : [];
    quick.lead(values.map((value) => ({ ...test(),
      script: script.slice(0, from) + value + script.slice(to) })), values.indexOf(now));
  }

  // A slider was moved: the figures of a quick run come at once, the page when the slider rests.
  function turn({ name, from, to }, value) {
    turned = name;
    editor.replace(String(value), from, to);
    if (!isQuick) {
      later(DRAGGING_MS);
      return;
    }
    clearTimeout(timer);
    const before = example;
    quick.run(test(), (results) => {
      if (example !== before) return; // another script was chosen
      show(results);
      later(DRAGGING_MS);
    });
  }

  /* --- choosing ------------------------------------------------------------------------------ */

  // The names in the value of an option.
  const listOf = (name) => optionOf(options.value, name)?.split(",") || [];

  function showOptions() {
    const struck = listOf("nemesis"), list = listOf("faults");
    faults.forEach((element) =>
      element.setAttribute("aria-pressed", String(struck.includes(element.textContent))));
    byHand.replaceChildren(...list.map((fault) => button(
      `${fault.replace(":", " ").replace(/\+/g, " ").replace("@", ", ").replace("-", "–")} s ×`,
      () => setOption("faults", list.filter((other) => other !== fault)),
      { "aria-pressed": "true", title: "Remove this fault" })));
    seed.value = optionOf(options.value, "seed") || 1;
    graph.show(optionOf(options.value, "topology") === GRAPH_FILE);
  }
  function setOption(name, value) {
    options.value = withOption(options.value, name, String(value));
    showOptions();
    later(0);
  }

  // Writes the script and the options into the address, so a reload keeps them.
  async function keep() {
    const fragment = await encode(editor.text(), options.value, example, examples, graph.text());
    history.replaceState(null, "", `#${fragment}`);
    if (isOwn) device.hearsay = fragment;
  }
  // Opens the fragment of an address.
  async function open(fragment) {
    const found = await decode(fragment || examples[0].name, examples);
    const run = found.problem ? await decode(examples[0].name, examples) : found;
    example = run.example;
    isOwn = !found.problem && fragment === device.hearsay;
    chosen.value = isOwn ? OWN : run.script === example.script ? example.name : "";
    options.value = run.options;
    trace.clear(example);
    [turned, isQuick] = ["", false];
    sliders.show([], true);
    editor.open(run.script);
    graph.open(run.graph);
    showOptions();
    runAll(found.problem);
  }
  addEventListener("hashchange", () => open(location.hash.slice(1)));
  open(location.hash.slice(1) || device.hearsay || "");
}

hearsay.panel({ name: "playground", title: "Playground", bare: true, draw });
