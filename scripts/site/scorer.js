// The weights of Sphinx's search. A function or an option with exactly the name that was typed comes
// first.
/* exported Scorer */
// eslint-disable-next-line no-unused-vars
var Scorer = {
  /** @param {[string, string, string, string | null, number, string]} result */
  score([, title, , description, score]) {
    const bare = (/** @type {string} */ name) => name.trim().replace(/^-+|\(.*$| \(.*$/g, "");
    const typed = new URLSearchParams(location.search).get("q") ?? "";
    return description && bare(title) === bare(typed) ? score + 1000 : score;
  },
  objNameMatch: 11, objPartialMatch: 6, objPrio: { 0: 15, 1: 5, 2: -5 }, objPrioDefault: 0,
  title: 15, partialTitle: 7, term: 5, partialTerm: 2,
};
