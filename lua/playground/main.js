// main.js - the playground: a panel that fills its page. Three texts decide a run: the script, the
// graph and the options of ./sim test. Each control changes one of them, and then calls `changed`.
import * as drafts from "./drafts.js";
import { createEditor } from "./editor.js";
import { GRAPH_FILE, createGraph } from "./graph.js";
import { command, decode, encode } from "./link.js";
import { createMenu } from "./menu.js";
import { createSliders, findParameters } from "./parameters.js";
import { createQuick } from "./quick.js";
import { createResult } from "./result.js";
import { createRunner } from "./runner.js";
import { createScores } from "./scores.js";
import style from "./playground.css";
import { createTrace } from "./trace.js";

const VIEWS = ["Cluster", "Figures", "Script"]; // a phone shows one at a time
const TYPING_MS = 500, DRAGGING_MS = 250; // idle time before a full run starts
const QUICK_MS = 1000; // quicker runs follow the slider while it moves

// The value of an option, such as "partition,kill"; and the text with another value, or without it.
const optionOf = (text, name) => new RegExp(`--${name}[= ](\\S+)`).exec(text)?.[1];
const withOption = (text, name, value) => [
  text.replace(new RegExp(`\\s*--${name}[= ]\\S+`), "").trim(), value && `--${name} ${value}`,
].filter(Boolean).join(" ");

const wordsOf = (text) => text.match(/\S+/g) ?? [];

function draw(root, data, shared) {
  const { h, button } = shared, { examples } = data;
  const full = createRunner(data, (part) => { // makes the page, too
    progress.value = part;
    if (part === 0) began = performance.now();
  });
  let example = {}, parameters = [], turned = "", timer = 0;
  let draft; // the saved form of the three texts, once the user has typed in one of them
  let quick, isQuick = false, began = 0;

  /* --- the parts ----------------------------------------------------------------------------- */

  const menu = createMenu(shared, examples, openExample, openDraft);
  const seed = h("input", { type: "number", min: 0, class: "seed", "aria-label": "Seed",
    placeholder: 1, oninput: () => setOption("seed", seed.value, true), onblur: showSeed });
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
    "aria-label": "Options of hearsay test", oninput: () => {
      showOptions();
      changed(true);
    } });
  shared.onKeys(options, { Enter: () => runAll() });
  const sliderBox = h("div", { class: "sliders" }), traceBox = h("div", { class: "trace" });
  const scoreBox = h("div", { class: "scores" });
  const editorBox = h("div", { class: "editor" }), resultBox = h("div", { class: "result" });
  const progress = h("progress", { "aria-label": "Progress of the run" });
  const problem = h("p", { class: "problem", role: "alert", hidden: true });
  const badLink = h("p", { class: "problem bad-link", role: "alert", hidden: true });
  const notSaved = h("p", { class: "problem not-saved", role: "alert", hidden: true },
    "This browser cannot store your script, because its storage is full or turned off. "
    + "Copy the link to keep it.");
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
    h("header", { class: "bar" }, h("h1", {}, "Hearsay"), menu.elements,
      h("label", { class: "muted" }, "seed ", seed), runButton,
      h("p", { class: "about muted" }, "Write a node, and watch a cluster run it."),
      copyButton("Copy link", () => writeAddress().then(() => location.href)),
      shared.themeButton()),
    h("div", { class: "bar faults", role: "group", "aria-label": "Faults" },
      h("span", { class: "muted" }, "Faults"), faults, byHand),
    badLink, notSaved, panes);

  const trace = createTrace(shared, traceBox), scores = createScores(shared, scoreBox);
  const showResult = createResult(shared, resultBox, (fault) =>
    setOption("faults", [...new Set([...listOf("faults"), fault])]));
  const sliders = createSliders(shared, sliderBox, turn);
  const editor = createEditor(editorBox, data.completions, (text, isTyped) => {
    parameters = findParameters(text);
    sliders.show(parameters);
    if (!isTyped) return;
    showGraph();
    changed(true);
  });
  const graph = createGraph(shared, editorBox, data.completions, (isUsed, isTyped) => {
    if (isUsed === hasGraphOption()) changed(isTyped);
    else setOption("topology", isUsed ? GRAPH_FILE : "", isTyped);
  });

  /* --- running ------------------------------------------------------------------------------- */

  // The example's challenge, if the run has its options. The seed and the graph are the user's
  // choice. So are the faults if the challenge has limits: the result then says that those do not
  // apply.
  function task() {
    const free = ["seed", "topology", ...example.limits ? ["nemesis", "faults"] : []];
    const fixed = (text) =>
      wordsOf(free.reduce((rest, name) => withOption(rest, name), text)).join(" ");
    return example.task && fixed(options.value) === fixed(example.options) ? example.task : "";
  }

  // The test that the texts describe, see bench.js.
  const test = () => ({ script: editor.text(), words: wordsOf(options.value), graph: graph.text(),
    task: task() });
  const isCurrent = (some) => JSON.stringify(some) === JSON.stringify(test());

  // The tests that produced the parts of the result. A part is old unless the texts describe its
  // test, whether or not another run is under way.
  const sources = { figures: undefined, problem: undefined, page: undefined };

  function showAges() {
    const areFiguresOld = !isCurrent(sources.figures);
    scores.showAge(areFiguresOld);
    traceBox.classList.toggle("old", areFiguresOld);
    problem.classList.toggle("old", !isCurrent(sources.problem));
    resultBox.classList.toggle("old", !isCurrent(sources.page));
  }

  // Follows a change of one of the texts. Typing starts a draft, which then gets every change.
  function keepChange(isTyped) {
    if (isTyped || draft) {
      const saved = drafts.save({ script: editor.text(), options: options.value,
        graph: graph.typed(), example: example.name }, draft);
      setDraft(saved);
    }
    showAges();
  }
  // The same, and runs the new texts.
  function changed(isTyped) {
    keepChange(isTyped);
    editor.mark();
    graph.mark();
    forgetLead();
    later(isTyped ? TYPING_MS : 0);
  }

  function showBusy() {
    const isBusy = full.isBusy();
    runButton.textContent = isBusy ? "Stop" : "Run";
    if (!isBusy) progress.value = 0;
  }

  // Shows what a test found, except for its page.
  function show(results, source) {
    const said = results.problem || results.complaint || "";
    const [, line, what] = /mine\.lua:(\d+): ([^\n]*)/.exec(said) || [];
    editor.mark(Number(line), what);
    const [, graphLine, graphWhat] = /graph\.lua:(\d+): ([^\n]*)/.exec(said) || [];
    graph.mark(Number(graphLine), graphWhat);
    graph.showUnused(results.ignoresGraph, results.hasOwnGraph);
    problem.textContent = said;
    problem.hidden = !said;
    sources.problem = source;
    if (!results.problem) {
      const { name, value } = parameter(findParameters(source.script)) || {};
      trace.add(results, name ? `${name} ${value}` : "this script",
        results.passes !== undefined && results.task === example.task);
      scores.show(results, example.task);
      sources.figures = source;
    }
    showAges();
  }

  // A link that cannot be read stays in the address until the visitor does something.
  function runAll(linkProblem) {
    clearTimeout(timer);
    const source = test();
    let took = 0;
    badLink.textContent = linkProblem
      ? `This link cannot be read: ${linkProblem}. The first example is shown instead.` : "";
    badLink.hidden = !linkProblem;
    if (!linkProblem) writeAddress();
    const words = source.words.filter((word) => word !== "--no-report"); // this page is the report
    full.run({ ...source, words }, ({ page, ...results }) => {
      showBusy();
      if (!isCurrent(source)) return; // a newer one follows
      if (page) {
        showResult(page, () => {
          sources.page = source;
          showAges();
          if (isCurrent(source)) lead(took < QUICK_MS);
        });
      } else {
        took = performance.now() - began;
        show(results, source);
      }
    });
    showBusy();
  }
  function later(ms) {
    clearTimeout(timer);
    timer = setTimeout(() => runAll(), ms);
  }
  function stop() {
    clearTimeout(timer);
    writeAddress();
    full.stop();
    showBusy();
  }

  const parameter = (among) => among.find((p) => p.name === turned) || among[0];

  // Runs the other values of the slider ahead. Its worker starts after the first page, so as not to
  // delay that.
  function lead(is) {
    isQuick = is;
    quick ??= createQuick(data, trace.lead);
    const script = editor.text(), { name, value: now, from, to } = parameter(parameters) || {};
    const values = name && isQuick ? sliders.values(name) : [];
    quick.lead(values.map((value) => ({ ...test(),
      script: script.slice(0, from) + value + script.slice(to) })), values.indexOf(now));
  }

  // Removes the curve through the slider's values, which belongs to the texts before a change.
  const forgetLead = () => quick?.lead([], 0);

  // A slider was moved: the figures of a quick run come at once, the page when the slider rests.
  function turn({ name, from, to }, value) {
    turned = name;
    editor.replace(String(value), from, to);
    keepChange(false);
    if (!isQuick) {
      later(DRAGGING_MS);
      return;
    }
    clearTimeout(timer);
    const before = example, source = test();
    quick.run(source, (results) => {
      if (example !== before) return; // another script was chosen
      show(results, source);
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
      (click) => {
        // The second click of a double click hits the fault that has moved up into this place.
        if (click.detail <= 1) setOption("faults", list.filter((other) => other !== fault));
      },
      { "aria-pressed": "true", title: "Remove this fault" })));
    if (document.activeElement !== seed) showSeed(); // the user may be emptying the field
    showGraph();
  }
  const hasGraphOption = () => optionOf(options.value, "topology") === GRAPH_FILE;
  const showGraph = () => graph.show(hasGraphOption(), editor.text(), options.value);
  function showSeed() {
    seed.value = optionOf(options.value, "seed") || 1;
  }
  function setOption(name, value, isTyped = false) {
    options.value = withOption(options.value, name, String(value));
    showOptions();
    changed(isTyped);
  }

  /* --- opening and keeping ------------------------------------------------------------------- */

  // The browser's history remembers the draft of this tab, so that a reload opens it. The address
  // would not do: it is written later, and lacks a graph that is not in use.
  function setDraft(next) {
    draft = next;
    const isStored = draft && drafts.isStored(draft), id = isStored ? draft.id : undefined;
    if (history.state?.draft !== id) history.replaceState({ draft: id }, "");
    notSaved.hidden = !draft || isStored;
    menu.show(draft, editor.text() === example.script ? example.name : "");
  }

  // Writes the texts into the address, which makes it a link to this run.
  async function writeAddress() {
    const source = test();
    const fragment = await encode(source.script, options.value, example, examples, source.graph);
    if (isCurrent(source)) history.replaceState(history.state, "", `#${fragment}`);
  }

  // Puts a run into the editors, see decode in link.js, and starts it.
  function open(run, ownDraft, linkProblem) {
    example = run.example;
    options.value = run.options;
    trace.clear(example);
    forgetLead();
    [turned, isQuick] = ["", false];
    sliders.show([], true);
    editor.open(run.script);
    editor.foldHeader();
    graph.open(run.graph);
    graph.showUnused(false);
    showOptions();
    showSeed();
    setDraft(ownDraft);
    showAges();
    runAll(linkProblem);
  }
  const exampleNamed = (name) => examples.find((e) => e.name === name);

  function openDraft(chosen) {
    drafts.markOpened(chosen);
    open({ ...chosen, example: exampleNamed(chosen.example) || {} }, chosen);
  }
  // A graph that is in use stays in use, if the example's nodes get one and it names no other.
  function openExample(name) {
    const chosen = exampleNamed(name);
    const keepsGraph = graph.text() !== undefined && chosen.hasTopology
      && !optionOf(chosen.options, "topology");
    open({ script: chosen.script, example: chosen,
      options: keepsGraph ? withOption(chosen.options, "topology", GRAPH_FILE) : chosen.options });
  }
  // Opens this tab's draft, or else the link in the address, or else the newest draft.
  async function openAddress() {
    const fragment = location.hash.slice(1);
    const own = drafts.find(history.state?.draft) ?? (fragment ? undefined : drafts.list()[0]);
    if (own) {
      openDraft(own);
      return;
    }
    const found = await decode(fragment || examples[0].name, examples);
    const run = found.problem ? await decode(examples[0].name, examples) : found;
    open(run, undefined, found.problem);
  }

  addEventListener("hashchange", openAddress);
  drafts.migrate(examples).then(() => {
    graph.open(drafts.list()[0]?.graph);
    return openAddress();
  });
}

hearsay.panel({ name: "playground", title: "Playground", bare: true, draw });
