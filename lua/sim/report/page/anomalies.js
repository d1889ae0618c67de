// anomalies.js - what went wrong. Each case has a timeline of the operations that prove it, and
// their messages.
hearsay.panel({
  name: "anomalies",
  title: (data) => !data.hasFailed ? "Notes" : "What went wrong",
  isFirst: (data) => data.hasFailed,
  when: (data) => data.anomalies.length > 0,
  draw(root, data, shared) {
    const { h, s, frame, shade, responsive, seconds } = shared;
    const OUTCOMES = { fail: ["failed", "third"], info: ["outcome unknown", "second"],
      undefined: ["no reply", "second"], planned: ["as planned"] };
    const ROW = 36;
    const ENDS = 6; // a long witness shows this many of its first and last operations
    const endsOf = (proofs) => proofs.filter((_, i) => i < ENDS || i >= proofs.length - ENDS);

    const of = ({ op: place, given, answered, role, wrong }) => {
      const op = data.operations[place], [word, kind] = OUTCOMES[op.outcome] || [];
      return { role, wrong, kind, node: data.nameOf(op.node), process: op.process,
        from: op.invoke_us, to: op.complete_us ?? data.run.duration_us,
        what: op.f + (given ? " " + given : ""),
        came: [word, answered].filter(Boolean).join(", ") };
    };
    const sentence = (p) => `${p.role ? p.role + ": " : ""}${p.node}, process ${p.process}, `
      + `${seconds(p.from)}${p.to - p.from < 500 ? "" : " to " + seconds(p.to)}: ${p.what}`
      + (p.came ? `, result: ${p.came}` : "");

    function spanOf(list) {
      const from = Math.min(...list.map((p) => p.from)), to = Math.max(...list.map((p) => p.to));
      const room = Math.max(1000, (to - from) * 0.04);
      return [Math.max(0, from - room), to + room];
    }

    // The message that best explains a lost value: the first on its way that was dropped, or else
    // the last one.
    function culpritOf({ way = [] }) {
      const arrows = way.flatMap((event) => event.arrows);
      const arrow = arrows.find((one) => one.drop) ?? arrows.at(-1);
      const alike = data.between.filter((m) => m.sent * 1000 === arrow?.sent
        && data.nodes[m.from] === arrow.src && data.nodes[m.to] === arrow.dest);
      return alike.find((m) => m.isLost && m.type === arrow.kind) ?? alike[0];
    }
    function showMessages(item, value) {
      const culprit = culpritOf(item);
      if (culprit) shared.showMessage(culprit, value);
      else shared.showMessages(...spanOf(item.proofs.map(of)), value);
    }

    // Only the first case shows its messages at once. A lost value has its way instead.
    const leading = data.anomalies.find((item) => item.proofs.length > 0);
    function messages(item) {
      const operations = endsOf(item.proofs).map((p) => data.operations[p.op]);
      // The value that the case is about, if a client gave it to the whole cluster.
      const value = operations.map((op) => op.gives).find((v) => v !== undefined);
      return [shared.button("Show messages at this time",
        () => showMessages(item, value), { class: "no-print" }),
      h("details", { open: item === leading && !item.way && !data.story?.length },
        h("summary", {}, "Requests and replies, and the node's other messages meanwhile"),
        shared.messageTable(operations, data, shared))];
    }

    // Cuts requests and replies until each label fits, and moves it to its bar. Each round measures
    // all labels before it changes any, so that the browser lays them out once.
    function fit(labels, width) {
      const MARGIN = 4, SHORTEST = 8, room = width - 2 * MARGIN;
      for (let most = 160, long = labels; long.length > 0 && most >= SHORTEST; most *= 0.9) {
        const cut = (text) => shared.cut(text, Math.floor(most));
        for (const { p, words } of long) {
          words.textContent = `${cut(p.node)} ${cut(p.what)}${p.came ? ` → ${cut(p.came)}` : ""}`;
        }
        for (const label of long) label.length = label.text.getComputedTextLength();
        long = long.filter((label) => label.length > room);
      }
      for (const { text, x, length } of labels) {
        text.setAttribute("x", Math.max(MARGIN, Math.min(x, width - MARGIN - length)));
      }
    }

    function timeline(proofs, texts) {
      const list = proofs.map(of);
      if (list.length === 1) { // needs no picture, and no sentence if the text covers it
        return list[0].came && texts.join(" ").includes(list[0].came) ? null
          : h("p", { class: "muted" }, sentence(list[0]));
      }
      const box = h("div", { class: "proofs" });
      const [from, to] = spanOf(list);
      responsive(box, (width) => {
        const height = list.length * ROW + 30;
        const f = frame({ width, height, margin: [4, 24, 24, 12],
          x: { domain: [from, to], grid: true, ticks: Math.max(2, width / 110),
            format: shared.onAxis },
          label: list.map(sentence).join(". ") + "." });
        shade(f, data.faults);
        const labels = list.map((p, i) => {
          const y = 6 + i * ROW, a = f.x(p.from), b = f.x(p.to);
          const words = s("tspan", {});
          const text = s("text", { class: "strong", y: y + 11 },
            p.role && s("tspan", { class: p.wrong ? "role wrong" : "role" }, `${p.role}  `), words);
          f.area.append(text,
            s("line", { class: "axis", x1: f.left, x2: f.right, y1: y + 21.5, y2: y + 21.5 }),
            s("rect", { class: `bar ${p.wrong ? "bad" : p.kind || ""}`, x: a - 3, y: y + 17,
              rx: 4.5, width: Math.max(6, b - a + 6), height: 9 }, s("title", {}, sentence(p))));
          return { p, text, words, x: a - 4 };
        });
        box.replaceChildren(f.svg);
        fit(labels, width);
      });
      return box;
    }

    // The whole of a long witness is drawn only when it is unfolded.
    function folded({ proofs, texts }) {
      const details = h("details", { class: "whole" }, h("summary", {},
        `These are the first and last ${ENDS}. Show all ${shared.count(proofs.length, "operation")}`));
      details.addEventListener("toggle", () => details.append(timeline(proofs, texts)), { once: true });
      return details;
    }

    const caseOf = (item) => h("div", { class: "case" }, item.texts.map((text, i) =>
      h("p", {}, i === 0 && item.texts.length > 1 ? h("b", {}, text) : text)),
      item.proofs.length ? timeline(endsOf(item.proofs), item.texts) : null,
      item.proofs.length > 2 * ENDS ? folded(item) : null,
      item.way && shared.sequenceFigure ? [h("p", { class: "muted" }, "Messages with this value:"),
        shared.sequenceFigure(item.way, "Messages with this value", data, shared)] : null,
      item.proofs.length > 0 && data.messages.length > 0 ? messages(item) : null,
      item.stale && data.messages.length > 0 ? shared.button("Show this reply",
        () => shared.showMessages(item.stale.time_us - 500, item.stale.time_us + 1000),
        { class: "no-print" }) : null);

    // Cases of one label are equal if they differ only in their numbers.
    const groups = new Map();
    let label = "";
    for (const item of data.anomalies) {
      label = item.label || label;
      const form = [label, ...item.texts].join("\n").replace(/\d[\d,.]*/g, "0");
      if (!groups.has(form)) groups.set(form, { label, items: [] });
      groups.get(form).items.push(item);
    }
    let shown = "";
    for (const { label: own, items: [first, ...others] } of groups.values()) {
      if (own !== shown) root.append(h("h3", { class: "kind" }, shown = own));
      root.append(caseOf(first));
      if (others.length > 0) {
        root.append(h("details", {},
          h("summary", {}, `${shared.count(others.length, "more case")} like this`),
          others.map(caseOf)));
      }
    }
  },
});
