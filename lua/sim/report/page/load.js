// load.js - what each node sent to other servers and received from them, the busiest first. The
// nodes of a region stand together. If there are more nodes than pixels, a bar is the busiest of
// several.
hearsay.panel({
  name: "load", title: "Load per node",
  when: (/** @type {any} */ data) => data.picture?.loads && data.spread?.["node-messages"].busiest,
  /** @param {HTMLElement} root @param {any} data @param {any} shared */
  draw(root, data, shared) {
    const { h, s, frame, roundUp, responsive, whole, table, choice, cursor, sizeText } = shared;
    const LISTED = 10;
    const KINDS = [{ name: "bytes", column: 2, text: sizeText },
      { name: "messages", column: 0, text: whole }];
    /** @type {{loads: number[][], regions?: string[], region_of?: number[]}} */
    const { loads, regions = [], region_of: regionOf = [] } = data.picture;
    let kind = KINDS[0];
    /** @param {number} node */
    const total = (node) => loads[node][kind.column] + loads[node][kind.column + 1];
    const busiestFirst = () => [...loads.keys()].sort((a, b) => total(b) - total(a) || a - b);
    const box = h("div", {}), tableBox = h("div", {});

    /** @param {number} width */
    function draw(width) {
      const ranked = busiestFirst(), median = total(ranked[(ranked.length - 1) >> 1]);
      const order = [...ranked].sort((a, b) => (regionOf[a] ?? 0) - (regionOf[b] ?? 0));
      const summary = `${data.nameAt(ranked[0])} is the busiest node, with `
        + `${kind.text(total(ranked[0]))}; the median node has ${kind.text(median)}`;
      const f = frame({ width, height: 190, margin: [10, 8, regions.length ? 24 : 8, 64],
        x: { domain: [0, order.length] }, label: `Load per node in ${kind.name}. ${summary}.`,
        y: { domain: [0, roundUp(total(ranked[0]) * 1.03)], ticks: 4, format: kind.text } });
      const together = Math.ceil(order.length * 3 / (f.right - f.left)), sent = [], all = [];
      for (let i = 0; i < order.length; i += together) {
        const node = order.slice(i, i + together).reduce((a, b) => total(b) > total(a) ? b : a);
        sent.push(loads[node][kind.column]);
        all.push(total(node));
      }
      f.area.append(shared.bars(f, sent, together), shared.bars(f, all, together, "third", sent));
      f.front.append(s("line", { class: "limit", x1: f.left, x2: f.right, y1: f.y(median),
        y2: f.y(median) }));
      regions.forEach((name, i) => {
        const a = f.x(regionOf.filter((region) => region <= i).length);
        const b = f.x(regionOf.filter((region) => region <= i + 1).length);
        f.back.append(s("rect", { class: "region", x: a + 1, y: f.top, rx: 4,
          width: Math.max(0, b - a - 2), height: f.bottom - f.top + 22 }));
        if (b - a < 24) return;
        f.back.append(s("text", { x: (a + b) / 2, y: f.bottom + 15, "text-anchor": "middle" },
          shared.cut(name, Math.floor((b - a) / 7))));
      });
      cursor({ step: together, range: [0.5, order.length - 0.5],
        describe: (/** @type {number} */ at) => {
          const node = order[Math.floor(at)], [out, into] = loads[node].slice(kind.column);
          return [data.nameAt(node), `sent ${kind.text(out)}`, `received ${kind.text(into)}`];
        } })(f);
      box.replaceChildren(shared.figure([h("b", {}, summary),
        h("i", { class: "key" }), "sent", h("i", { class: "key third" }), "received",
        h("span", { class: "dash limits" }), "median"], f.svg));
      tableBox.replaceChildren(table(
        ["node", "messages sent", "received", "bytes sent", "received"],
        ranked.slice(0, LISTED).map((node) => [
          data.nameAt(node) + (regions.length ? `, ${regions[regionOf[node] - 1]}` : ""),
          ...loads[node].map((n, i) => i < 2 ? whole(n) : sizeText(n))]), "The busiest nodes"));
    }

    root.append(choice("Unit of load", KINDS.map((k) => k.name), 0, (/** @type {number} */ i) => {
      kind = KINDS[i];
      redraw();
    }), box, h("details", {}, h("summary", {}, "The busiest nodes"), tableBox));
    const redraw = responsive(box, draw);
  },
});
