// operations.js - the operations of a failed run as a list with filters, and the messages of some
// operations as a table.

/**
 * @typedef {{process: number, node: string, f: string, invoke_us: number, complete_us?: number,
 *   outcome?: string, given?: string, answered?: string, is_shortened?: true}} Operation
 * @typedef {{index: number, sent: number, received: number, from: number, to: number, type: string,
 *   body: any, isLost: boolean, isBetweenNodes: boolean}} Message
 */

/**
 * The `requests` and `replies` of an operation, and the messages to and from its node `meanwhile`.
 * @param {Operation} op @param {any} data see run.js
 * @returns {{requests: Message[], meanwhile: Message[], replies: Message[]}}
 */
function messagesOf(op, data) {
  /** @type {{messages: Message[], operations: Operation[]}} */
  const { messages, operations } = data, node = data.nodes.indexOf(op.node);
  const isDuring = (/** @type {number} */ us) => op.invoke_us <= us
    && us <= (op.complete_us ?? data.end_us);
  const during = messages.filter((m) => (m.from === node || m.to === node) && isDuring(m.sent));
  // Operations that begin at one instant send their requests in the same order.
  const asked = during.filter((m) => m.from >= data.drawn);
  const openers = asked.filter((m) => m.sent === asked[0].sent);
  const clients = [...new Set(openers.map((m) => m.from))];
  const twins = operations.filter((o) => o.node === op.node && o.invoke_us === op.invoke_us);
  const opener = openers.length === twins.length && openers[twins.indexOf(op)];
  const own = opener ? [opener.from]
    : clients.length === twins.length ? [clients[twins.indexOf(op)]] : clients;
  const next = operations.slice(operations.indexOf(op) + 1).find((o) => o.process === op.process);
  const requests = asked.filter((m) => own.includes(m.from)
    && (!opener || m === opener || m.sent > opener.sent)
    && (m.sent === op.invoke_us || m.sent !== next?.invoke_us));
  return { requests,
    meanwhile: during.filter((m) => m.isBetweenNodes && m.index > (requests[0]?.index ?? -1)),
    replies: during.filter((m) => requests.some((request) => m.to === request.from
      && m.body.in_reply_to === request.body.msg_id)) };
}

/**
 * A table of the messages of some operations, one operation after the other.
 * @param {Operation[]} operations @param {any} data @param {any} shared
 * @returns {HTMLElement}
 */
function messageTable(operations, data, shared) {
  const { h, seconds, count } = shared;
  const ENDS = 2; // messages between nodes that are listed after a request, and before its reply
  const row = (/** @type {Message} */ m) => h("tr", { class: m.isBetweenNodes && "muted" },
    h("td", {}, seconds(m.sent)), h("td", {}, `${data.nameAt(m.from)} → ${data.nameAt(m.to)}`),
    h("td", { class: "text" }, m.isLost && h("span", { class: "no" }, "lost "), h("b", {}, m.type),
      " ", shared.bodyText(m, true)));
  const note = (/** @type {string} */ text) => h("tr", { class: "muted" },
    h("td", { colspan: 2 }), h("td", { class: "text" }, text));
  return h("table", { class: "exchange" },
    h("caption", { class: "unseen" }, "Messages: when sent, between whom, and their bodies"),
    operations.map((op) => {
      const { requests, meanwhile, replies } = messagesOf(op, data);
      const excess = meanwhile.length - 2 * ENDS;
      const hidden = excess > 1 ? meanwhile.splice(ENDS, excess) : [];
      const listed = [...requests, ...meanwhile, ...hidden.slice(0, 1), ...replies];
      return h("tbody", {}, listed.sort((a, b) => a.index - b.index).map((m) =>
        m === hidden[0] ? note(`… ${count(hidden.length, "more message")}`) : row(m)),
        requests.length === 0 && note(`no request of this ${op.f} was recorded`),
        requests.length > 0 && replies.length === 0 && note("no reply in time"));
    }));
}

Object.assign(hearsay, { messageTable });

/**
 * Makes the test of a filter. A text must have all words of one of the parts between "or".
 * @param {string} query
 * @returns {(text: string) => boolean}
 */
function filterOf(query) {
  /** 2 does not match 24 or n2. @param {string} word */
  const pattern = (word) => new RegExp((/^\w/.test(word) ? "(?<![a-z\\d])" : "")
    + word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&") + (/\d$/.test(word) ? "(?!\\d)" : ""), "i");
  const parts = query.split(/\sor\s+(?=\S)/).map((part) => (part.match(/\S+/g) ?? []).map(pattern));
  return (text) => parts.some((words) => words.every((word) => word.test(text)));
}

hearsay.panel({
  name: "operations", title: "Operations",
  when: (/** @type {any} */ data) => data.operations[0]?.given !== undefined,
  isFirst: () => true,
  /** @param {HTMLElement} root @param {any} data @param {any} shared */
  draw(root, data, shared) {
    const { h, button, seconds, whole, count } = shared;
    const PAGE = 12, AROUND = 1000; // rows; microseconds beside an operation in the diagram
    /** @type {Record<string, string>} */
    const WORDS = { ok: "ok", fail: "failed", info: "unknown", planned: "planned" };
    /** @type {Operation[]} */
    const all = data.operations;
    const outcomeOf = (/** @type {Operation} */ op) => WORDS[op.outcome ?? "info"];
    const endOf = (/** @type {Operation} */ op) => op.complete_us ?? data.run.duration_us;
    let passing = all, start = 0;

    /** Shows or hides the messages below a row. @param {Operation} op @param {HTMLElement} opener */
    function toggle(op, opener) {
      const row = opener.closest("tr"), wasOpen = opener.ariaExpanded === "true";
      opener.ariaExpanded = String(!wasOpen);
      if (wasOpen) return row?.nextSibling?.remove();
      row?.after(h("tr", {}, h("td", { colspan: 5 }, messageTable([op], data, shared),
        button("Show messages at this time",
          () => shared.showMessages(op.invoke_us - AROUND, endOf(op) + AROUND)))));
    }

    /** @param {Operation} op */
    function cells(op) {
      const began = seconds(op.invoke_us);
      const opener = button(began, () => toggle(op, opener),
        { "aria-expanded": "false", title: "Show its messages" });
      return [data.messages.length > 0 && op.outcome !== "planned" ? opener : began,
        op.complete_us === undefined ? "never" : seconds(op.complete_us),
        h("span", { title: `process ${op.process}` }, data.nameOf(op.node)),
        [h("b", {}, op.f), " ", op.given],
        [h("span", { class: `is-${outcomeOf(op)}` }, outcomeOf(op)), " ", op.answered]];
    }

    /** @param {number} from the place of the first row */
    function show(from) {
      const rows = passing.slice(from, from + PAGE);
      start = from;
      list.replaceChildren(shared.table(["began", "ended", "node", "request", "reply"],
        rows.map(cells), "Operations", [3, 4]));
      status.textContent = rows.length === 0 ? "No operation matches."
        : `${whole(from + 1)} to ${whole(from + rows.length)} of ${count(passing.length, "operation")}`;
      earlier.disabled = from === 0;
      later.disabled = from + PAGE >= passing.length;
    }

    /** The length of a list is not one of its values. @param {Operation} op */
    function searched(op) {
      const text = [data.nameOf(op.node), op.f, op.given, outcomeOf(op), op.answered].join(" ");
      return op.is_shortened ? text.replace(/[\d,]+ (?=values)/g, "") : text;
    }

    function refilter() {
      const matches = filterOf(words.value);
      const chosen = all.filter((op) => [outcomeOf(op), ""].includes(outcome.value));
      passing = chosen.filter((op) => matches(searched(op)));
      const unsure = chosen.filter((op) => op.is_shortened && !matches(searched(op))).length;
      caveat.textContent = unsure === 0 ? "" : "The filter does not search the long values of "
        + `${count(unsure, "operation")}. `
        + `They are in history.${data.run.isOfMaelstrom ? "edn" : "jsonl"}.`;
      const before = passing.filter((op) => op.invoke_us < moment.value * 1e6).length;
      show(Math.max(0, Math.min(before - PAGE / 2, passing.length - PAGE)));
    }

    const words = h("input", { type: "search", oninput: refilter, "aria-label": "Filter",
      placeholder: `Filter, such as: ${data.nameOf(all[0].node)} ${all[0].f} or 7` });
    const hasPlanned = all.some((op) => op.outcome === "planned");
    const choices = Object.values(WORDS).filter((word) => word !== "planned" || hasPlanned);
    const outcome = h("select", { "aria-label": "Outcome", onchange: refilter },
      h("option", { value: "" }, "any outcome"), choices.map((word) =>
        h("option", { value: word },
          `${word} (${whole(all.filter((op) => outcomeOf(op) === word).length)})`)));
    const moment = h("input", { type: "number", step: "any", min: 0, oninput: refilter });
    const earlier = button("Earlier", () => show(Math.max(0, start - PAGE)));
    const later = button("Later", () => show(start + PAGE));
    const list = h("div", { class: "list" }), status = h("span", { class: "muted", role: "status" });
    const caveat = h("div", { class: "muted caveat", "aria-live": "polite" });
    root.append(h("div", { class: "controls" }, words, outcome,
      h("label", { class: "muted" }, "around ", moment, " s")),
    caveat, list, h("div", { class: "controls" }, earlier, later, status));
    show(0);
  },
});
