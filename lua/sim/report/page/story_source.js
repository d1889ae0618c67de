// story_source.js - the user's files beside a story. The lines that never ran are dimmed.

/** @typedef {{line: number, file?: string}} Place */
/** @typedef {{title: string, file?: string, text: string[], unrun?: number[]}} StoryFile */

/**
 * @param {StoryFile[]} files
 * @param {any} shared see base.js
 * @returns {{element: HTMLElement, mark: (places: Place[]) => void}}
 */
function storySource(files, shared) {
  const { h } = shared;
  /** @type {Map<string | undefined, HTMLElement[]>} */
  const rowsOf = new Map();
  const element = h("div", { class: "story-source", tabindex: 0, role: "region",
    "aria-label": "Source code" }, files.map(({ title, file, text, unrun }) => {
    const isUnrun = new Set(unrun);
    const rows = text.map((code, i) => h("div", { class: isUnrun.has(i + 1) ? "is-unrun" : "" },
      h("span", { class: "place" }, i + 1), h("span", {}, code)));
    rowsOf.set(file, rows);
    return [h("p", {}, h("b", {}, title), isUnrun.size ? " · dimmed lines never ran" : ""), ...rows];
  }));

  /** @param {Place[]} places */
  function mark(places) {
    for (const row of element.querySelectorAll(".is-marked")) row.classList.remove("is-marked");
    const rows = places.flatMap(({ file, line }) => rowsOf.get(file)?.[line - 1] ?? []);
    for (const row of rows) row.classList.add("is-marked");
    if (rows.length) element.scrollTop = rows[0].offsetTop - element.clientHeight / 3;
  }
  return { element, mark };
}

Object.assign(hearsay, { storySource });
