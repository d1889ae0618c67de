// time.js - faults, leaders, latency, throughput and messages over time, with one cursor for all.
hearsay.panel({
  name: "time", title: "Over time",
  when: (data) => data.operations.length > 0,
  draw(root, data, shared) {
    const { h, s, frame, dots, steps, bars, shade, cursor, roundUp, responsive, milliseconds,
      whole, ratio, seconds } = shared;
    const { operations: ops, faults, waits } = data;
    const largest = (column) => column.reduce((most, v) => Math.max(most, v), 0);
    // The last operations come after a quiet time. After a short load the plots leave them
    // out, or they would be mostly empty.
    const ended = (op) => op.complete_us ?? op.invoke_us;
    const load = data.run.load_us, whole_us = Math.max(load, largest(ops.map(ended)), 1);
    const isCut = load < whole_us * 0.6;
    const end = isCut
      ? Math.max(load, largest(ops.filter((op) => op.invoke_us <= load).map(ended)))
      : whole_us;
    const span = [0, Math.ceil(end / 1e6) * 1e6];
    const bucket = [0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60].map((n) => n * 1e6)
      .find((n) => span[1] / n <= 80) || span[1] / 80;
    const buckets = Math.ceil(span[1] / bucket);
    const zeros = () => new Array(buckets).fill(0);
    const place = (us) => Math.min(buckets - 1, Math.floor(us / bucket));

    // Operations by when they ended, or when they began if they did not.
    const ok = zeros(), failed = zeros(), unknown = zeros(), begun = zeros();
    const shown = ops.filter((op) => op.invoke_us <= span[1]);
    for (const op of shown) {
      begun[place(op.invoke_us)]++;
      if (op.outcome === "planned") continue; // such as the restart of a client, which is no failure
      ({ ok, fail: failed }[op.outcome] || unknown)[place(ended(op))]++;
    }
    // Messages between nodes, by when they were sent.
    const sent = zeros(), hasJournal = !data.isLarge && !data.run.isOfMaelstrom;
    for (const m of data.between) {
      if (m.sent >= 0 && m.sent <= span[1]) sent[place(m.sent)]++;
    }
    const perOperation = sent.map((n, i) => begun[i] && hasJournal ? n / begun[i] : null);

    // Stable latencies or lags if the workload has them; otherwise the latencies of replies.
    const points = waits
      ? waits.latency.map((ms, i) => [waits.known[i], ms]).filter((p) => p[0] <= span[1])
      : shown.filter((op) => op.outcome === "ok")
        .map((op) => [op.invoke_us, (op.complete_us - op.invoke_us) / 1000]);
    const slowest = largest(points.map((p) => p[1]));
    const perSecond = 1e6 / bucket;
    const all = ok.map((n, i) => n + failed[i] + unknown[i]);
    const leaders = shared.leaders(data, shared);
    const describe = (us) => {
      const i = place(us);
      const near = points.filter((p) => place(p[0]) === i).map((p) => p[1]).sort((a, b) => a - b);
      return [seconds(us, 1),
        ...faults.filter((fault) => us >= fault.from_us && us <= fault.to_us)
          .map(shared.faultText),
        leaders?.describe(us),
        near.length && `median latency ${milliseconds(near[near.length >> 1])} ms`,
        `${whole(all[i] * perSecond)} operations/s`
          + (failed[i] ? `, ${whole(failed[i])} failed` : "")
          + (unknown[i] ? `, ${whole(unknown[i])} with an unknown outcome` : ""),
        perOperation[i] !== null && `${ratio(perOperation[i])} messages per operation`,
      ].filter(Boolean);
    };

    if (isCut) {
      root.append(h("p", { class: "muted" }, "The plots stop where the load ends. The last "
        + `operations ended at ${seconds(whole_us, 1)}.`));
    }
    const box = h("div", {});
    root.append(box);
    const kinds = [...new Set(faults.map((fault) => fault.fault))];
    responsive(box, (width) => {
      const margin = [8, 8, 8, 52];
      const add = cursor({ step: bucket, range: span, describe });
      const x = { domain: span };
      const plot = (title, note, options, paint, summary) => {
        const f = frame({ width, margin, x, label: `${title}. ${summary}`, ...options });
        shade(f, faults);
        if (data.run.load_us < span[1] * 0.97) {
          const px = Math.round(f.x(data.run.load_us)) + 0.5;
          f.back.append(s("line", { class: "load", x1: px, x2: px, y1: f.top, y2: f.bottom }),
            options.hasNote && f.right - px > 90
              ? s("text", { x: px + 6, y: f.top + 11 }, "the load ends") : "");
        }
        paint(f);
        add(f);
        return shared.figure([h("b", {}, title), " ", note], f.svg);
      };
      const list = [];
      if (faults.length) {
        const height = 20 * kinds.length + 6;
        const f = frame({ width, height, margin: [2, 8, 2, 52], x,
          label: `Faults: ${faults.map(shared.faultText).join("; ")}.` });
        kinds.forEach((kind, row) => {
          for (const w of faults.filter((fault) => fault.fault === kind)) {
            const a = f.x(w.from_us), b = Math.max(a + 1, f.x(w.to_us)), y = 2 + 20 * row;
            f.area.append(s("rect", { class: "window", x: a, width: b - a, y, height: 17, rx: 3 },
              s("title", {}, shared.faultText(w))));
            const room = Math.floor((b - a - 10) / 6.2);
            if (room > 3) {
              f.area.append(s("text", { class: "window-text", x: a + 5, y: y + 12.5 },
                shared.cut(kinds.length > 1 ? `${kind}: ${w.text}` : w.text, room)));
            }
          }
        });
        list.push(h("figure", {}, h("figcaption", {}, h("b", {}, "Faults"), " ", kinds.join(", ")),
          add(f).svg));
      }
      if (leaders) {
        const key = (role, text) => h("span", { class: "entry" },
          h("i", { class: `stroke ${role}` }), text);
        list.push(h("figure", { class: "leaders" }, h("figcaption", {}, h("b", {}, "Leaders"),
          key("leads", "leader"), key("follows", "follower"), key("seeks", "knows no leader")),
        add(leaders.draw(width, span)).svg));
      }
      // Without a latency all answers may take 0 ms, which needs no plot.
      if (slowest > 0) list.push(plot({ "stable everywhere": "Stable latency",
        "lag of polls": "Lag of polls",
        answer: "Reply time" }[data.figures.unit], "ms", {
        height: 190, y: { domain: [0, roundUp(slowest * 1.03)], format: milliseconds },
      }, (f) => f.area.append(dots(points.map(([us, ms]) => [f.x(us), f.y(ms)]),
        points.length > 4000 ? 2 : points.length > 500 ? 3 : 4.5)),
      `Up to ${milliseconds(slowest)} ms.`));
      list.push(plot("Operations per second", [h("i", { class: "key" }), "ok",
        h("i", { class: "key third" }), "failed", h("i", { class: "key second" }), "unknown"], {
        height: 110, hasNote: true,
        ...!hasJournal && { margin: [8, 8, 24, 52], x: { domain: span, format: shared.onAxis } },
        y: { domain: [0, roundUp(Math.max(...all) * perSecond * 1.03)], ticks: 3, format: whole },
      }, (f) => {
        const a = ok.map((n) => n * perSecond), b = ok.map((n, i) => (n + failed[i]) * perSecond);
        f.area.append(bars(f, a, bucket), bars(f, b, bucket, "third", a),
          bars(f, all.map((n) => n * perSecond), bucket, "second", b));
      }, `${whole(Math.max(...all) * perSecond)} at most.`));
      if (hasJournal) list.push(plot("Messages per operation", "between nodes", {
        height: 134, margin: [8, 8, 24, 52],
        x: { domain: span, format: shared.onAxis },
        y: { domain: [0, roundUp(Math.max(...perOperation) * 1.05)], ticks: 3, format: String },
      }, (f) => f.area.append(steps(f, perOperation, bucket)),
      `${ratio(data.figures.servers)} overall.`));
      box.replaceChildren(...list);
    });

    // The bars have no room for the times. A long list starts folded.
    const UNFOLDED = 12;
    if (faults.length) {
      root.append(h("details", { class: "fault-times", open: faults.length <= UNFOLDED },
        h("summary", {}, `${shared.count(faults.length, "fault")}, with times`),
        shared.table(["when", "fault", "effect"],
          faults.map((fault) => [shared.faultTimes(fault), fault.fault, fault.text]),
          "Faults and their times", [0, 1, 2])));
    }

    const rows = all.map((n, i) => [seconds(i * bucket, 1), whole(n), whole(failed[i]),
      whole(unknown[i]), hasJournal ? whole(sent[i]) : "",
      perOperation[i] === null ? "" : ratio(perOperation[i])]);
    root.append(h("details", { class: "no-print" }, h("summary", {}, "As a table"),
      shared.table(["from", "operations", "failed", "unknown", "messages", "per operation"], rows,
        "Operations and messages over time")));
  },
});
