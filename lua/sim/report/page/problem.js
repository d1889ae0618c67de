// problem.js - stands in for a run that could not be made, such as of a script that does not load.
// The error takes the place of the graph, so the list of saves stays where it was.

/** @typedef {{problem: {title: string, text: string}, notes: string[]}} ProblemData */

hearsay.panel({
  name: "verdict", title: "Verdict", bare: true, isOnFirstScreen: () => true,
  /** @param {HTMLElement} root @param {ProblemData} data @param {typeof hearsay} shared */
  draw(root, { problem }, { h, themeButton }) {
    root.append(
      h("div", { class: "top muted" }, h("p", {}),
        h("div", { class: "controls no-print" }, themeButton())),
      h("div", { class: "verdict bad" }, h("h1", {}, problem.title),
        h("p", {}, "Fix the error and save again.")),
      h("ul", { class: "facts" }));
  },
});

hearsay.panel({
  name: "problem", title: "Error", bare: true, isOnFirstScreen: () => true,
  /** @param {HTMLElement} root @param {ProblemData} data @param {typeof hearsay} shared */
  draw(root, { problem, notes }, { h }) {
    root.append(h("pre", { class: "problem" }, problem.text),
      ...notes.map((note) => h("p", {}, h("b", {}, "Note: "), note)));
  },
});
