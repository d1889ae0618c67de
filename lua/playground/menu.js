// menu.js - the menu of scripts: the examples, and the user's drafts (drafts.js).
import * as drafts from "./drafts.js";

/** @typedef {{name: string, title: string, group: string}} Example */

const DRAFT = "draft:"; // the start of a draft's value in the menu

/** @param {drafts.Draft} draft */
function labelOf({ example, savedAt }) {
  const time = new Date(savedAt).toLocaleString(undefined,
    { month: "short", day: "numeric", hour: "numeric", minute: "2-digit", second: "2-digit" });
  return `Your ${example ?? "script"}, ${time}`;
}

/**
 * @param {any} shared
 * @param {Example[]} examples
 * @param {(name: string) => void} openExample
 * @param {(draft: drafts.Draft) => void} openDraft
 */
export function createMenu({ h, button }, examples, openExample, openDraft) {
  /** The draft in the editor, if it has one. @type {drafts.Draft|undefined} */
  let current;

  /** @param {string} group */
  const groupOf = (group) => h("optgroup", { label: group },
    examples.filter((e) => e.group === group).map((e) =>
      h("option", { value: e.name }, group === "Challenges" ? `${e.name}. ${e.title}` : e.title)));
  const own = h("optgroup", { label: "Your scripts", class: "drafts" });
  const select = h("select", { class: "example", "aria-label": "Script", onchange: choose },
    own, [...new Set(examples.map((e) => e.group))].map(groupOf),
    h("option", { value: "", hidden: true }, "A shared script"));
  const remover = button("Delete", remove, { class: "delete", hidden: true });

  function choose() {
    if (!select.value.startsWith(DRAFT)) {
      openExample(select.value);
      return;
    }
    const draft = drafts.find(select.value.slice(DRAFT.length));
    if (draft) openDraft(draft);
    else openExample(examples[0].name); // another tab has deleted it
  }

  function remove() {
    if (!current || !confirm(`Delete "${labelOf(current)}" from this browser?`)) return;
    const { example } = current;
    drafts.remove(current);
    openExample((examples.find((e) => e.name === example) ?? examples[0]).name);
  }

  /**
   * Lists the drafts, and selects the script that is in the editor.
   * @param {drafts.Draft|undefined} draft
   * @param {string} [name] the example to select if there is no draft; default: a shared script
   */
  function show(draft, name = "") {
    const all = drafts.list();
    current = draft;
    own.replaceChildren(...all.map((one) => h("option", { value: DRAFT + one.id }, labelOf(one))));
    own.hidden = all.length === 0;
    select.value = draft ? DRAFT + draft.id : name;
    remover.hidden = !draft;
  }

  addEventListener("storage", () => show(current, select.value)); // another tab has saved a draft
  return { elements: [select, remover], show };
}
