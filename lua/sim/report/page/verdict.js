// verdict.js - the head of the page: what ran, the verdict, and the main figures beside the limits
// of the challenge and published figures.
hearsay.panel({
  name: "verdict", title: "Verdict", bare: true, isOnFirstScreen: () => true,
  draw(root, data, { h, themeButton, MARKS }) {
    const { run } = data;
    const { mark, title, detail } = data.verdict;
    const [kind, sign] = MARKS[mark];
    root.append(
      h("div", { class: "top muted" },
        h("p", {}, h("b", {}, run.workload), "  ", h("code", {}, run.script)),
        h("div", { class: "controls no-print" }, themeButton())),
      h("div", { class: `verdict ${kind}` },
        h("h1", {}, h("span", { "aria-hidden": "true" }, `${sign} `), title),
        h("p", {}, detail),
        data.spread && data.hasFailed && data.anomalies.length > 0
          && h("a", { href: "#anomalies", class: "no-print" }, "What went wrong ↓")),
      h("ul", { class: "facts" }, run.facts.map((fact) => h("li", {}, fact)),
        run.seed !== undefined && h("li", {}, `seed ${run.seed}`), run.date && h("li", {}, run.date)));
    if (!data.spread) root.append(...hearsay.cautions(data));
  },
});

// The limits of the simulator that a run has met, and other notes. A broadcast has them beside its
// graph, so that they do not move the graph.
hearsay.cautions = ({ limits, notes = [] }) => [
  ...limits.map((text) => ["Simulator limit: ", text]), ...notes.map((text) => ["Note: ", text]),
].map(([label, text]) => hearsay.h("p", { class: "caution" }, hearsay.h("b", {}, label), text));

hearsay.panel({
  name: "figures", title: "Figures", bare: true, when: (data) => !data.figures.is_empty,
  draw(root, data, { h, s, whole, ratio, milliseconds, linear, roundUp, responsive, tip }) {
    const { figures } = data, { limits: all = [], published = [] } = data.challenge || {};
    const limits = all.filter((l) => !data.run.challenge || l.name === data.run.challenge);

    const { spread } = data, hasTrue = spread?.hops && spread["node-messages"].busiest > 0;
    const figure = (title, of, value, unit) => h("div", { class: "measure" },
      h("p", {}, h("b", {}, title), " ", h("span", { class: "muted" }, of)),
      h("p", { class: "value" }, value, h("small", {}, unit)));
    function trueFigures() {
      const time = (title, ms) => figure(title, "to reach every node",
        ms === undefined ? "never" : milliseconds(ms), ms === undefined ? "" : " ms");
      const perValue = spread["messages-per-value"], { number, percent } = hearsay;
      const { 0.5: median, 1: max } = spread["all-ms"] ?? {};
      return h("div", { class: "measures plain true" },
        perValue !== undefined && figure("Messages", "per value", number(perValue), ""),
        median === undefined && spread["mean-ms"] !== undefined
          ? figure("Mean delivery time", "", milliseconds(spread["mean-ms"]), " ms")
          : time("A typical value", median),
        spread["incomplete-count"] > 0
          ? figure("Nodes reached", "", percent(spread["reached-fraction"]), "")
          : time("The slowest value", max));
    }

    const titles = {
      servers: ["Messages per operation", "between nodes", ratio, ""],
      median: ["Median", data.latencyName, milliseconds, " ms"],
      most: ["Maximum", data.latencyName, milliseconds, " ms"],
    };
    const names = Object.keys(titles).filter((name) => figures[name] !== undefined);
    const within = limits.filter((l) => names.every((name) => figures[name] < l[name]));
    const shaded = within.length ? within : limits;

    // One figure: a line from 0 on, a full dot for this run, open ones for others' runs, and a
    // mark for each limit. The range within the limits that the legend names is shaded.
    function measure(name) {
      const [title, of, format, unit] = titles[name], value = figures[name];
      const others = published.filter((p) => p[name] !== undefined);
      const box = figure(title, of, format(value), unit);
      if (!limits.length && !others.length) return box;
      const words = [`${title} ${of}: ${format(value)}${unit}`,
        limits.map((l) => `${l.name} allows ${whole(l[name])}`).join(", "),
        others.length && `Best of ${hearsay.count(others.length, "public solution")}: `
          + format(Math.min(...others.map((p) => p[name])))].filter(Boolean);
      const line = h("div", {});
      box.append(line);
      responsive(line, (width) => {
        const end = roundUp(1.04 * Math.max(value, ...[...others, ...limits].map((p) => p[name])));
        const x = linear([0, end], [7, width - 7]);
        const svg = s("svg", { viewBox: `0 0 ${width} 44`, role: "img",
          "aria-label": `${words.join(". ")}.` });
        if (limits.length) {
          svg.append(s("rect", { class: "allowed", x: x(0), y: 16, height: 8, rx: 4,
            width: x(Math.min(...shaded.map((l) => l[name]))) - x(0) }));
        }
        svg.append(s("line", { class: "axis", x1: x(0), x2: x(end), y1: 20.5, y2: 20.5 }),
          ...others.map((p) => s("circle", { class: "other", cx: x(p[name]), cy: 20, r: 4,
            onpointerleave: tip.hide, onpointermove: (e) => tip.show(e.clientX, e.clientY,
              `${p.name} (${p.who}): ${format(p[name])}${unit}`) })));
        let free = 0; // where there is room for the next label
        for (const l of [...limits].sort((a, b) => a[name] - b[name])) {
          const label = `${l.name} < ${whole(l[name])}`, long = label.length * 6.3;
          const at = Math.min(width - long, Math.max(free, x(l[name]) - long / 2));
          free = at + long + 8;
          svg.append(s("line", { class: "mark", x1: x(l[name]), x2: x(l[name]), y1: 11, y2: 29 }),
            s("text", { x: at, y: 41 }, label));
        }
        const isOver = shaded.some((l) => value >= l[name]);
        svg.append(s("circle", { class: `this ${isOver ? "over" : ""}`, cx: x(value), cy: 20,
          r: 7 }));
        line.replaceChildren(svg);
      });
      return box;
    }
    const isPlain = !limits.length && !published.length;
    const list = (some) => some.map((l) => l.name).join(" and ");
    const sampled = h("div", { class: `measures${isPlain ? " plain" : ""}` }, names.map(measure));
    const legend = isPlain ? "" : h("p", { class: "legend muted" },
      h("span", { class: "dot this" }), "this run",
      published.length > 0 && [h("span", { class: "dot other" }), "public solutions"],
      limits.length > 0 && [h("span", { class: "dot allowed" }),
        `within the limits of ${list(shaded)}`,
        !within.length && ", which this run exceeds"]);
    const caption = (title, text) => h("p", { class: "muted sampled" }, h("b", {}, title), text);

    // Maelstrom's figures come from reads, which may miss all values under way. So the true figures
    // lead, unless a challenge judges the run.
    if (!hasTrue) {
      root.append(sampled, legend);
    } else if (data.run.challenge) {
      const delivery = trueFigures();
      delivery.classList.add("minor");
      root.append(sampled, legend,
        caption(`Delivery times, which ${data.run.challenge} does not limit. `,
          "The figures above are Maelstrom's. It sees a delay only when a read misses a value."),
        delivery);
    } else {
      sampled.classList.add("minor");
      root.append(trueFigures(), caption("Maelstrom's figures, which the challenges' limits use. ",
        "Maelstrom counts reads as operations, and sees a delay only when a read misses a value."),
      sampled, legend);
    }
  },
});
