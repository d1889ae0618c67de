// problem.js - stands in for a run that could not be made, such as of a script that does not load.
hearsay.panel({
  name: "verdict", title: "Verdict", bare: true,
  draw(root, { problem, notes = [] }, { h }) {
    root.append(h("div", { class: "verdict bad" }, h("h1", {}, problem.title)),
      h("pre", { class: "problem" }, problem.text),
      ...notes.map((/** @type {string} */ note) => h("p", {}, h("b", {}, "Note: "), note)));
  },
});
