// drafts.js - keeps what the user has typed in the browser's storage.
//
// Each draft has a key of its own, so that no example, link or other tab can replace it. A draft is
// written at once and in full, because a reload may follow any keystroke.
//
// Only the tab that began a draft, its writer, may change it, and only until another tab opens it.
// From then on the draft stays as it is, and each tab saves its changes as a new draft. So no tab
// can replace a text that another tab shows, or has left behind.
import { decode } from "./link.js";

/**
 * @typedef {object} Work
 * @property {string} script
 * @property {string} options
 * @property {string} [graph] the text of graph.lua, whether or not the options use it
 * @property {string} [example] the name of the example that the script was made from
 */
/** @typedef {Work & {id: string, savedAt: number}} Draft */

const PREFIX = "hearsay.draft.";
const WRITER_PREFIX = "hearsay.writer."; // with a draft's id, the key of its writer's id
const TAB_KEY = "hearsay.tab"; // in the session storage
const FORMAT = 2;
const KEY_OF_FORMAT_1 = "hearsay"; // it held a single script, as the fragment of a link

/** The drafts that the browser refused to store, by id. @type {Map<string, Draft>} */
const unsaved = new Map();

addEventListener("beforeunload", (event) => {
  if (unsaved.size > 0) event.preventDefault(); // the browser asks before it leaves the page
});

/**
 * Returns undefined if `use` throws. The storage throws if it is full, or if the user has turned it
 * off.
 * @template T
 * @param {(storage: Storage) => T} use
 */
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}

const newId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");

// A tab keeps its id across a reload. "Duplicate tab" copies the session storage, so the id is there
// only while the page is not shown.
const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (
  performance.getEntriesByType("navigation"));
const tabId = navigation?.type === "reload" && withStorage(() => sessionStorage.getItem(TAB_KEY))
  || newId();
addEventListener("pageshow", () => withStorage(() => sessionStorage.removeItem(TAB_KEY)));
addEventListener("pagehide", () => withStorage(() => sessionStorage.setItem(TAB_KEY, tabId)));

/** Returns whether this tab may change a draft. @param {Draft} draft */
const isWriter = ({ id }) =>
  unsaved.has(id) || withStorage((storage) => storage.getItem(WRITER_PREFIX + id)) === tabId;

/**
 * Returns a draft, unless it is missing, damaged or of a newer format.
 * @param {string} id
 * @returns {Draft|undefined}
 */
export function find(id) {
  if (unsaved.has(id)) return unsaved.get(id);
  const stored = withStorage((storage) => JSON.parse(storage.getItem(PREFIX + id) ?? "null"));
  const isReadable = stored?.format === FORMAT && typeof stored.script === "string"
    && typeof stored.options === "string";
  return isReadable ? { ...stored, id } : undefined;
}

/** Returns all drafts, the newest first. @returns {Draft[]} */
export function list() {
  const stored = (withStorage(Object.keys) ?? []).filter((key) => key.startsWith(PREFIX))
    .map((key) => key.slice(PREFIX.length));
  return [...new Set([...stored, ...unsaved.keys()])].flatMap((id) => find(id) ?? [])
    .sort((a, b) => b.savedAt - a.savedAt);
}

/** Returns whether a draft will outlive the page. @param {Draft} draft */
export const isStored = (draft) => !unsaved.has(draft.id);

/** Records that this tab shows a draft, so that no other tab changes it. @param {Draft} draft */
export function markOpened(draft) {
  if (!isWriter(draft)) withStorage((storage) => storage.removeItem(WRITER_PREFIX + draft.id));
}

/**
 * Saves work as the next version of a draft if this tab is its writer, and otherwise as a new draft.
 * @param {Work} work
 * @param {Draft} [before] the version that this tab last opened or saved
 * @returns {Draft}
 */
export function save(work, before) {
  const savedAt = Math.max(Date.now(), (before?.savedAt ?? 0) + 1);
  const id = before && isWriter(before) ? before.id : newId();
  const draft = { ...work, savedAt, id };
  unsaved.set(id, draft);
  withStorage((storage) => {
    storage.setItem(PREFIX + id, JSON.stringify({ format: FORMAT, ...work, savedAt }));
    storage.setItem(WRITER_PREFIX + id, tabId);
    unsaved.delete(id);
  });
  return draft;
}

/** @param {Draft} draft */
export function remove({ id }) {
  unsaved.delete(id);
  withStorage((storage) => {
    storage.removeItem(PREFIX + id);
    storage.removeItem(WRITER_PREFIX + id);
  });
}

/**
 * Turns the script that was stored in format 1 into a draft.
 * @param {object[]} examples
 */
export async function migrate(examples) {
  const fragment = withStorage((storage) => storage.getItem(KEY_OF_FORMAT_1));
  if (!fragment) return;
  const { script, options, graph, example, problem } = await decode(fragment, examples);
  if (!problem && isStored(save({ script, options, graph, example: example.name }))) {
    localStorage.removeItem(KEY_OF_FORMAT_1);
  }
}
