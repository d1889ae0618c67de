// heading.js - the head of a page of many runs: its title, the winner, and what the runs have in
// common.
hearsay.panel({
  name: "heading", title: "Top", bare: true,
  /** @param {HTMLElement} root @param {any[]} data @param {any} shared */
  draw(root, [{ facts, study, winner }], { h, themeButton, count }) {
    root.closest("main")?.classList.add("wide");
    root.append(h("div", { class: "top muted" }, h("h1", {}, document.title),
      h("div", { class: "controls no-print" }, themeButton())));
    if (!facts) return;
    root.append(h("div", { class: `verdict ${winner.name ? "good" : "bad"}` },
      h("h2", {}, winner.name ?? "No winner"), h("p", {}, winner.why)));
    const seeds = study.seeds === 1 ? "1 seed; --seeds gives error bars"
      : `means of ${count(study.seeds, "seed")} with 95% confidence intervals`;
    root.append(h("ul", { class: "facts" }, [...facts, seeds].map((fact) => h("li", {}, fact))));
  },
});
