// problem.js - stands in for a run that could not be made, such as of a script that does not load.
hearsay.panel({
  name: "verdict", title: "Verdict", bare: true,
  /**
   * @param {HTMLElement} root
   * @param {{problem: {title: string, text: string}, notes: string[]}} data
   * @param {typeof hearsay} shared
   */
  draw(root, { problem, notes }, { h }) {
    root.append(h("div", { class: "verdict bad" }, h("h1", {}, problem.title)),
      h("pre", { class: "problem" }, problem.text),
      ...notes.map((note) => h("p", {}, h("b", {}, "Note: "), note)));
  },
});
