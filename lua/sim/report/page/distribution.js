// distribution.js - latencies: a histogram with the median and the 99th percentile marked, and a
// table with the figures of each kind.
hearsay.panel({
  name: "distribution", title: "Latency",
  when: (data) => data.operations.some((op) => op.outcome === "ok"),
  draw(root, data, { h, s, frame, bars, roundUp, responsive, milliseconds, whole, table, count,
    choice }) {
    const { operations, waits } = data, answers = {};
    for (const op of operations) {
      if (op.outcome !== "ok") continue;
      (answers[`${op.f} reply time`] ||= []).push((op.complete_us - op.invoke_us) / 1000);
    }
    const sets = Object.keys(answers).sort().map((name) => ({ name, list: answers[name] }));
    if (waits?.latency.length) sets.unshift({ name: data.latencyName, list: [...waits.latency] });
    sets.forEach((set) => set.list.sort((a, b) => a - b));
    let chosen = sets[0];
    const box = h("div", {});
    const quantile = (list, q) => list[Math.min(list.length - 1, Math.floor(list.length * q))];

    function draw(width) {
      const { list, name } = chosen, most = list[list.length - 1];
      if (most === 0) {
        return box.replaceChildren(h("p", { class: "muted" }, "Every sample is 0 ms. Use --latency "
          + "to delay the messages between nodes."));
      }
      const unit = [0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 1e4]
        .find((n) => most / n <= Math.min(60, width / 9)) || most / 50;
      const counts = new Array(Math.floor(most / unit) + 1).fill(0);
      list.forEach((ms) => counts[Math.floor(ms / unit)]++);
      const end = counts.length * unit;
      const q = { median: quantile(list, 0.5), p99: quantile(list, 0.99) };
      const f = frame({ width, height: 190, margin: [26, 8, 24, 52],
        x: { domain: [0, end], format: (v) => `${whole(v)}` },
        y: { domain: [0, roundUp(Math.max(...counts) * 1.03)], ticks: 4, format: whole },
        label: `${name}: ${count(list.length, "sample")}, median ${milliseconds(q.median)} ms, `
          + `99 percent within ${milliseconds(q.p99)} ms, max ${milliseconds(most)} ms.` });
      f.area.append(bars(f, counts, unit));
      let free = width - 2; // from the right: up to where there is room for a label
      for (const [label, ms] of Object.entries(q).reverse()) {
        const px = Math.round(f.x(ms)) + 0.5;
        const text = `${label} ${milliseconds(ms)} ms`, long = text.length * 7.4;
        const left = Math.max(0, Math.min(px - long / 2, free - long));
        f.front.append(
          s("line", { class: "limit", x1: px, x2: px, y1: f.top - 6, y2: f.bottom }),
          s("text", { class: "strong", x: left + long / 2, y: f.top - 11, "text-anchor": "middle" },
            text));
        free = left - 16;
      }
      box.replaceChildren(hearsay.figure([h("b", {}, name), " histogram, in milliseconds"],
        f.svg));
    }
    if (sets.length > 1) {
      root.append(choice("Which latency", sets.map((set) => set.name), 0, (i) => {
        chosen = sets[i];
        redraw();
      }));
    }
    root.append(box, table(["milliseconds", "min", "median", "p95", "p99", "max", "mean"],
      sets.map(({ name, list }) => [name, ...[0, 0.5, 0.95, 0.99, 1].map((q) => quantile(list, q)),
        list.reduce((sum, ms) => sum + ms, 0) / list.length].map((cell) =>
        typeof cell === "number" ? milliseconds(cell) : cell)), "Latencies in milliseconds"));
    const redraw = responsive(box, draw);
  },
});
