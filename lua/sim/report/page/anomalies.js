// anomalies.js - what went wrong. Each case has a timeline of the operations that prove it, and
// their messages.
hearsay.panel({
  name: "anomalies",
  title: (data) => data.verdict.mark === "VALID" ? "Notes" : "What went wrong",
  isFirst: (data) => data.verdict.mark !== "VALID",
  when: (data) => data.anomalies.length > 0,
  draw(root, data, shared) {
    const { h, s, frame, shade, responsive, seconds } = shared;
    const OUTCOMES = { fail: ["failed", "third"], info: ["of unknown outcome", "second"],
      undefined: ["without an end", "second"] };
    const ROW = 36;

    const of = ({ op: place, given, answered, role, wrong }) => {
      const op = data.operations[place], [word, kind] = OUTCOMES[op.outcome] || [];
      return { role, wrong, kind, node: data.nameOf(op.node), process: op.process,
        from: op.invoke_us, to: op.complete_us ?? data.run.duration_us,
        what: op.f + (given ? " " + given : ""),
        came: [word, answered].filter(Boolean).join(", ") };
    };
    const sentence = (p) => `${p.role ? p.role + ": " : ""}${p.node}, process ${p.process}, `
      + `${seconds(p.from)}${p.to - p.from < 500 ? "" : " to " + seconds(p.to)}: ${p.what}`
      + (p.came ? `, answered ${p.came}` : "");

    function spanOf(list) {
      const from = Math.min(...list.map((p) => p.from)), to = Math.max(...list.map((p) => p.to));
      const room = Math.max(1000, (to - from) * 0.04);
      return [Math.max(0, from - room), to + room];
    }

    // Only the first case shows its messages at once. A lost value has its way instead.
    const leading = data.anomalies.find((item) => item.proofs.length > 0);
    function messages(item) {
      const operations = item.proofs.map((p) => data.operations[p.op]);
      // The value that the case is about, if a client gave it to the whole cluster.
      const value = operations.map((op) => op.gives).find((v) => v !== undefined);
      return [shared.button("Messages of that time",
        () => shared.showMessages(...spanOf(item.proofs.map(of)), value), { class: "no-print" }),
      h("details", { open: item === leading && !item.way && !data.story?.length },
        h("summary", {}, "Each request and reply, and the node's messages between them"),
        shared.messageTable(operations, data, shared))];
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
        list.forEach((p, i) => {
          const y = 6 + i * ROW, a = f.x(p.from), b = f.x(p.to);
          const words = `${p.node} ${p.what}${p.came ? ` → ${p.came}` : ""}`;
          const end = a > width / 2; // the text goes to the side that has more room
          const chars = Math.floor((end ? b : width - a) / 6.4);
          const role = p.role && chars > words.length + p.role.length + 2 ? p.role : "";
          const text = shared.cut(words, chars);
          f.area.append(
            s("text", { class: "strong", y: y + 11,
              x: end ? Math.min(b + 4, f.right + 16) : Math.max(a - 4, 4),
              "text-anchor": end ? "end" : "start" },
              role && !end && s("tspan", { class: p.wrong ? "role wrong" : "role" }, `${role}  `),
              text,
              role && end && s("tspan", { class: p.wrong ? "role wrong" : "role" }, `  ${role}`)),
            s("line", { class: "axis", x1: f.left, x2: f.right, y1: y + 21.5, y2: y + 21.5 }),
            s("rect", { class: `bar ${p.wrong ? "bad" : p.kind || ""}`, x: a - 3, y: y + 17,
              rx: 4.5, width: Math.max(6, b - a + 6), height: 9 }, s("title", {}, sentence(p))));
        });
        box.replaceChildren(f.svg);
      });
      return box;
    }

    const caseOf = (item) => h("div", { class: "case" }, item.texts.map((text, i) =>
      h("p", {}, i === 0 && item.texts.length > 1 ? h("b", {}, text) : text)),
      item.proofs.length ? timeline(item.proofs, item.texts) : null,
      item.way && shared.sequenceFigure ? [h("p", { class: "muted" }, "The messages that carried it:"),
        shared.sequenceFigure(item.way, "The messages that carried it", data, shared)] : null,
      item.proofs.length > 0 && data.messages.length > 0 ? messages(item) : null,
      item.stale && data.messages.length > 0 ? shared.button("Show this answer",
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
