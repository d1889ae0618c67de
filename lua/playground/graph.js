// graph.js - the tabs of the editor. The second one has a topology, which a run uses if its options
// have --topology graph.lua, or if the script or one of its arguments names that file.
import { createEditor } from "./editor.js";
import { withoutComments } from "./lua_text.js";

export const GRAPH_FILE = "graph.lua";

const STARTER = `-- Each node's neighbours: a ring with a few shortcuts. Nodes get them in the
-- topology message; challenges 3b and 3c use them.
return function(ids, random)
  local graph = {}
  for _, id in ipairs(ids) do graph[id] = {} end
  local function link(a, b)
    table.insert(graph[a], b)
    table.insert(graph[b], a)
  end
  for i, id in ipairs(ids) do
    link(id, ids[i % #ids + 1])
    if random() < 0.2 then link(id, ids[random(#ids)]) end
  end
  return graph
end
`;

/**
 * Makes the tabs and the second editor. Calls use(is) when the options are to have --topology
 * graph.lua or not: a checkbox says so, and typing turns it on, unless the run has the graph anyway.
 * @param {any} shared
 * @param {HTMLElement} scriptBox the first editor
 * @param {object} completions see editor.js
 * @param {(is: boolean, isTyped: boolean) => void} use
 */
export function createGraph({ h, choice }, scriptBox, completions, use) {
  const box = h("div", { class: "editor graph", hidden: true });
  const isUsed = h("input", { type: "checkbox", onchange: () => use(isUsed.checked, false) });
  const caption = h("span", {});
  const label = h("label", { class: "muted", hidden: true }, isUsed, caption);
  let isNamed = false; // whether the run reads the file without that option
  const tabs = choice("Which file", ["mine.lua", GRAPH_FILE], 0, (/** @type {number} */ i) => {
    scriptBox.hidden = i === 1;
    box.hidden = label.hidden = i === 0;
  });
  const unused = h("p", { class: "unused-graph", role: "status", hidden: true });
  tabs.classList.add("tabs");
  tabs.append(label);
  scriptBox.before(tabs, unused);
  scriptBox.after(box);
  const editor = createEditor(box, completions,
    (/** @type {string} */ _, /** @type {boolean} */ isTyped) =>
      isTyped && use(isUsed.checked || !isNamed, true),
    "Topology script");
  editor.open(STARTER);
  return {
    /** The text, if runs use it. @returns {string|undefined} */
    text: () => isUsed.checked || isNamed ? editor.text() : undefined,
    /** The text, whether or not runs use it. @returns {string} */
    typed: editor.text,
    /** @param {string} [text] of a link or a draft; without one the editor keeps its own */
    open(text) {
      if (text !== undefined) editor.open(text);
    },
    /**
     * @param {boolean} hasOption whether the options have --topology graph.lua
     * @param {string} script
     * @param {string} options
     */
    show(hasOption, script, options) {
      isUsed.checked = hasOption;
      isNamed = withoutComments(script).includes(GRAPH_FILE)
        || !hasOption && options.includes(GRAPH_FILE);
      isUsed.hidden = isNamed && !hasOption;
      caption.textContent = isUsed.hidden ? "this graph is in use" : " use this graph";
    },
    /**
     * @param {boolean} [is] whether the last run ignored the topology that its options name
     * @param {boolean} [hasOwnGraph] whether its script chose another one
     */
    showUnused(is, hasOwnGraph) {
      unused.textContent = `This run did not use ${GRAPH_FILE}, since the script ` + (hasOwnGraph
        ? 'chooses its own topology. Change that to "given" in mine.lua.'
        : "ignores the topology message. The examples 3b and 3c use it.");
      unused.hidden = !(is && isUsed.checked && !isNamed);
    },
    mark: editor.mark,
  };
}
