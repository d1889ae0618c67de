// frontier.js - many runs: messages against latency as a plot and as a table. The frontier joins
// the runs that no other run beats in both.
//
// The data is a list of groups, each with a picture: {title, unit (what the latencies are), options
// (the conditions, for a person), points, limits, published}. The last two are as in
// sim.options.challenges. A point is {kind ("ours" or "variant"), name, servers, median, most}. It may
// have `all`, the true time to all nodes. If the group has a `cost`, {name, about, unit, isGain},
// `servers` is that figure. `axis` is the first latency shown.
//
// A point of the table of variants also has its `verdict`, `faults`: {servers, verdict} under faults,
// and `broken`: the faults that break it, as text.
//
// In a comparison, each condition is a group. A point has its `standing` there, as in
// sim.compare.standings, its `remark`, `why` it has failed, and the names of the figures that have
// `missed` their limits, which need not be on the axes. With `isWorst`, each figure is the worst of
// several seeds. `other` describes a further figure as `cost` does; the points and the limits then have
// it under that name. If `hasChoices` is false, the points are the conditions of a single choice, so
// they have no frontier.
hearsay.panel({
  name: "frontier", title: "Messages against latency", bare: true,
  draw(root, data, { h, s, frame, powers, responsive, ratio, milliseconds, tip, say, choice, table,
    onKeys, fitted, inUnit, withInterval, placeLabel, figure }) {
    const AXES = { median: "median", most: "max", all: "delivery" };
    const MARKS = { published: "other", variant: "variant", ours: "this" }; // the last is on top
    const order = Object.keys(MARKS);
    for (const { points, published = [] } of data) {
      points.push(...published.map((p) => ({ ...p, kind: "published" })));
    }
    const WIDE = 12; // figures that differ by this factor get a logarithmic axis
    const RING = 11; // the radius of the ring around the best point

    data.forEach(({ title, unit, options, points, limits = [], axis: first, hasChoices = true, isWorst, other,
      cost = { name: "messages", about: "messages per operation" } }, number) => {
      const costText = (p) => cost.name === "messages" ? ratio(p.servers)
        : withInterval(p.servers, undefined, cost.unit);
      const axisName = (name) => name === "other" ? other.about : `${AXES[name]} latency`;
      const rank = (p) => p[axis] * (axis === "other" && other.isGain ? -1 : 1);
      const cheaper = (a, b) => (a.servers - b.servers) * (cost.isGain ? -1 : 1);
      const telling = (name) => points.filter((p) => p[name] > 0).length;
      let axis = telling("median") >= telling("most") ? "median" : "most";
      if (telling(first) || first === "other" && points.some((p) => p.other !== undefined)) axis = first;
      let chosen = null, marks = new Map(); // of the points in the picture
      const isOwn = (p) => p.kind !== "published";
      const isAtlas = points.some((p) => p.broken !== undefined);
      const isGood = (p) => !isOwn(p) || (isAtlas ? p.verdict === "valid" : p.standing !== "failed");
      const isOver = (p) => p.standing === "missed";
      const missText = (p) => `misses the limit on ${p.missed.join(" and ")}`;
      const isBest = (p) => p.standing === "cheapest";
      const ms = (p, name) => p[name] === undefined ? ""
        : name === "other" ? withInterval(p.other, undefined, other.unit) : milliseconds(p[name]);

      const sentence = (p) => [p.name + (p.who ? ` (${p.who})` : ""),
        `${costText(p)} ${cost.about.replace(/^bytes /, "")}`,
        p.other !== undefined && `${other.about}: ${ms(p, "other")}`,
        p.median !== undefined && `median ${ms(p, "median")} ms`,
        p.most !== undefined && `max ${ms(p, "most")} ms`,
        p.all !== undefined && `all nodes within ${ms(p, "all")} ms`,
        p.verdict, p.remark, isOver(p) && missText(p), p.why,
        p.faults && `under faults: ${ratio(p.faults.servers)} messages, ${p.faults.verdict}`,
        p.broken !== undefined && `broken by ${p.broken || "none of the faults tried"}`,
      ].filter(Boolean);

      const lines = (p) => sentence(p).map((text, i) => h("div", {}, i ? text : h("b", {}, text)));

      // The points that no other beats in both figures, the quickest first.
      function frontierOf(list) {
        let best = null;
        return list.filter(isGood).sort((a, b) => rank(a) - rank(b) || cheaper(a, b))
          .filter((p) => (!best || cheaper(p, best) < 0) && ((best = p), true));
      }

      /* --- the table -------------------------------------------------------------------------- */

      const verdictCell = (p) => {
        if (!isOwn(p)) return "";
        if (!isAtlas) return hearsay.remark(p);
        return p.verdict === "valid" ? p.broken || "nothing"
          : [h("span", { class: "no" }, p.verdict), " without faults"];
      };
      const cheapest = [...points].sort((a, b) => isOwn(b) - isOwn(a) || cheaper(a, b));
      const columns = { all: { all: "delivery ms", most: "stable ms" },
        other: { other: other?.name, most: "max ms" } }[axis] ?? { median: "median ms", most: "max ms" };
      const figures = table(["solution", cost.name, ...Object.values(columns),
        isAtlas ? "broken by" : "remark"], cheapest.map((p, i) => [
        [h("span", { class: `dot ${isOver(p) ? "over" : isGood(p) ? MARKS[p.kind] : "invalid"}`,
          "aria-hidden": "true" }),
          h("span", { class: "rank", hidden: true }, `${i + 1} `), p.name,
          p.who && h("span", { class: "muted" }, ` (${p.who})`)],
        costText(p),
        ...Object.keys(columns).map((name) => ms(p, name)),
        verdictCell(p)]),
      `${title}: the runs and then the public solutions, cheapest first`, [0, 4]);
      const rows = new Map([...figures.querySelectorAll("tbody tr")].map((row, i) =>
        [cheapest[i], row]));
      const reasons = cheapest.filter((p) => p.why);
      const published = cheapest.filter((p) => !isOwn(p)).map((p) => rows.get(p));
      if (published.length) { // in a comparison, the user's own rows come first
        const body = h("tbody", { class: "published", hidden: !isAtlas }, published);
        const name = `List ${published.length} public solutions`;
        const toggle = hearsay.button(name, () => {
          body.hidden = !body.hidden;
          toggle.setAttribute("aria-expanded", String(!body.hidden));
          if (redraw) redraw();
        }, { "aria-expanded": "false" });
        figures.querySelector("table").append(h("tbody", { class: "published" },
          h("tr", {}, h("th", { scope: "rowgroup", colspan: 5, class: "text" },
            isAtlas ? "Public solutions" : toggle))), body);
      }
      const isListed = (p) => !rows.get(p).parentNode.hidden;
      rows.forEach((row, p) => {
        row.addEventListener("pointerenter", () => choose(p));
        row.addEventListener("pointerleave", () => choose(null));
      });

      function choose(p) {
        for (const part of [rows, marks]) {
          part.get(chosen)?.classList.remove("chosen");
          part.get(p)?.classList.add("chosen");
        }
        marks.get(p)?.parentNode.append(marks.get(p)); // in front of the others
        chosen = p;
      }

      /* --- the picture ------------------------------------------------------------------------ */

      const picture = h("div", { class: "picture" });

      function draw(width) {
        const shown = points.filter((p) => p[axis] !== undefined);
        const own = hasChoices ? frontierOf(shown.filter(isOwn)) : [];
        const others = frontierOf(shown.filter((p) => !isOwn(p) && isListed(p)));
        const height = Math.max(320, Math.min(460, width * 0.72));
        const axisOf = (name, unit) => {
          const known = [...shown, ...limits].map((p) => p[name]).filter((v) => v !== undefined);
          const above = known.filter((v) => v > 0);
          if (Math.max(...above) / Math.min(...above) >= WIDE && Math.min(...known) >= 0) {
            return { ...powers(known), ...unit && { format: inUnit(unit) } };
          }
          return fitted(known, { unit,
            within: [Math.min(...known) < 0 ? -Infinity : 0, unit === "share" ? 1 : Infinity] });
        };
        const f = frame({ width, height, margin: [26, 16, 44, cost.unit ? 64 : 48],
          x: { ...axisOf(axis, axis === "other" ? other.unit : undefined), grid: true,
            ticks: Math.max(5, width / 90) },
          y: axisOf("servers", cost.unit),
          label: `${title}: ${cost.about} against ${axisName(axis)}. `
            + `Best trade-offs: ${frontierOf(shown).map((p) => sentence(p).slice(0, 4).join(", "))
              .join("; ")}.` });
        const px = (p) => f.x(p[axis]), py = (p) => f.y(p.servers);
        f.back.append(
          s("text", { x: 0, y: 12 }, cost.about),
          s("text", { x: f.right, y: height - 6, "text-anchor": "end" },
            axis === "other" ? other.about : axis === "all" ? "maximum time to reach every node (ms)"
              : `${AXES[axis]} ${hearsay.latencyName(unit)} (ms)`));
        const names = [], edges = []; // boxes around the names of limits, and around lines
        for (const l of limits) {
          if (l[axis] === undefined && l.servers === undefined) continue;
          const a = l[axis] === undefined ? f.right : f.x(l[axis]);
          const b = l.servers === undefined ? f.top : f.y(l.servers);
          // No point is so near to the axis. At the top, that place has the name of the axis.
          const left = l.servers === undefined ? Math.max(f.left, a - 36) : f.left;
          f.back.append(s("path", { class: "limit", fill: "none",
            d: `M${f.left} ${b.toFixed(1)}H${a.toFixed(1)}V${f.bottom}` }),
          s("text", { x: left + 3, y: b - 4 }, l.name));
          names.push([left, b - 15, left + 20, b]);
          edges.push([f.left, b, a, b], [a, b, a, f.bottom]);
        }
        for (const [list, kind] of [[others, "other"], [own, ""]]) {
          if (list.length < 2) continue;
          const d = list.map((p, i) => i ? `H${px(p).toFixed(1)}V${py(p).toFixed(1)}`
            : `M${px(p).toFixed(1)} ${py(p).toFixed(1)}`).join("");
          f.area.append(s("path", { class: `frontier ${kind}`, d }));
          list.slice(1).forEach((p, i) => edges.push([px(list[i]), py(list[i]), px(p), py(list[i])],
            [px(p), Math.min(py(p), py(list[i])), px(p), Math.max(py(p), py(list[i]))]));
        }

        const byKind = (a, b) => order.indexOf(a.kind) - order.indexOf(b.kind);
        marks = new Map([...shown].sort(byKind).map((p) => {
          const x = px(p), y = py(p), attributes = {
            class: `point ${MARKS[p.kind]}${isGood(p) ? "" : " bad"}${isListed(p) ? "" : " faint"}`
              + (isOver(p) ? " over" : ""),
            onpointermove: (e) => {
              choose(p);
              tip.show(e.clientX, e.clientY, lines(p));
            },
            onpointerleave: leave,
          };
          if (isOver(p)) { // a triangle, so that colour is not the only sign
            return [p, s("path", { d: `M${x} ${y - 6}L${x + 6} ${y + 5}H${x - 6}Z`, ...attributes })];
          }
          return [p, p.kind === "variant"
            ? s("path", { d: `M${x} ${y - 6}L${x + 6} ${y}L${x} ${y + 6}L${x - 6} ${y}Z`,
              ...attributes })
            : s("circle", { cx: x, cy: y, r: p.kind === "ours" ? 6 : 4.5, ...attributes })];
        }));
        // Each point has its name. Where there is no room for that, it has its number in the table.
        const taken = [...names, ...shown.map((p) => { // boxes where no label may be
          const r = isBest(p) ? RING + 1 : 6;
          return [px(p) - r, py(p) - r, px(p) + r, py(p) + r];
        })];
        const bounds = [f.left + 1, f.top - 8, width, f.bottom + 1], labels = [];
        const label = (p, text, reach, lines, uncrossed = taken) => {
          const found = placeLabel([px(p), py(p)], text, { bounds, reach, isStrong: isOwn(p),
            taken: [...taken, ...lines], marks: uncrossed });
          if (!found) return false;
          const [left, top, right, bottom] = found.box;
          taken.push([left - 4, top - 2, right + 4, bottom + 2]);
          f.area.append(found.line ? s("path", { class: "leader", d: found.line }) : "");
          labels.push(s("text", { class: isOwn(p) ? "strong name" : "name", x: found.box[0],
            y: found.box[3] - 3 }, text));
          return true;
        };
        const isFirst = (p) => isBest(p) * 4 + isOwn(p) * 2
          + [...own, ...others].includes(p);
        let hasNumbers = false;
        const named = shown.filter(isListed);
        for (const p of named.sort((a, b) => isFirst(b) - isFirst(a) || byKind(b, a))) {
          const text = p.who || p.name.replace(/^topology=(\.\/)?/, "");
          const reach = (isOwn(p) ? shown.filter(isOwn) : shown).length > 14 ? 20 : 64;
          // A name may cross a line if there is no other place for it.
          if (label(p, text, 20, edges) || label(p, text, reach, [])) continue;
          hasNumbers = label(p, String(cheapest.indexOf(p) + 1), 200, [], []) || hasNumbers;
        }
        figures.querySelectorAll(".rank").forEach((rank) => { rank.hidden = !hasNumbers; });
        f.area.append(...shown.filter(isBest).map((p) =>
          s("circle", { class: "best", cx: px(p), cy: py(p), r: RING })),
        ...labels, ...marks.values());

        f.svg.setAttribute("tabindex", "0");
        const along = [...shown].sort((a, b) => a[axis] - b[axis] || a.servers - b.servers);
        const go = (next) => () => {
          const p = along[Math.max(0, Math.min(along.length - 1, next(along.indexOf(chosen))))];
          choose(p);
          const box = f.svg.getBoundingClientRect(), zoom = box.width / width;
          tip.show(box.left + px(p) * zoom, box.top + py(p) * zoom, lines(p));
          say(sentence(p).join(", "));
        };
        onKeys(f.svg, { ArrowRight: go((at) => at + 1), ArrowLeft: go((at) => at - 1),
          Home: go(() => 0), End: go(() => along.length - 1) });
        f.svg.addEventListener("blur", leave);
        const has = (kind) => shown.some((p) => p.kind === kind);
        const never = points.filter((p) => isOwn(p) && p[axis] === undefined);
        const key = (kind, text) => h("span", {}, h("span", { class: kind }), text);
        picture.replaceChildren(figure([h("b", { class: "unseen" }, title)], f.svg, { keys: [
          shown.some((p) => isOwn(p) && isGood(p) && !isOver(p))
            && key("dot this", isAtlas ? "Hearsay's solution" : "your runs"),
          shown.some(isOver) && key("dot over", "misses the limit on "
            + [...new Set(shown.filter(isOver).flatMap((p) => p.missed))].join(" or ")),
          has("variant") && key("dot variant", "Hearsay's other variants"),
          has("published") && key("dot other", "public solutions"),
          !shown.every(isGood) && key("dot invalid",
            isAtlas ? "not valid, even without faults" : "has a failure or a warning"),
          own.length > 1 && key("dash", "best trade-offs (Pareto frontier)"),
          limits.length > 0 && key("dash limits", "limits"),
          isWorst && h("span", {}, "each figure is the worst of the seeds"),
          never.length > 0 && h("span", {}, "not drawn, because "
            + (axis === "other" ? "that figure is missing: " : "values missed some nodes: ")
            + never.map((p) => p.name).join("; "))] }));
      }
      function leave() {
        choose(null);
        tip.hide();
      }

      const drawable = ["other", ...Object.keys(AXES)].filter((name) =>
        points.some((p) => p[name] > 0 || p[name] === 0 && p.servers > 0));
      const hasPicture = drawable.length > 0;
      root.append(h("section", { id: `group-${number}`, "aria-label": title },
        h("header", {}, h("h2", {}, title), options && h("p", {}, h("code", {}, options))),
        drawable.length > 1 && choice("Which latency",
          drawable.map(axisName), drawable.indexOf(axis),
          (i) => { axis = drawable[i]; redraw(); }),
        h("div", { class: `beside ${hasPicture ? "" : "flat"}` }, hasPicture && picture, figures),
        reasons.length > 0 && h("details", { open: reasons.length <= 4 },
          h("summary", {}, "Why some runs are not valid"), h("dl", { class: "remarks" },
            reasons.map((p) => [h("dt", { class: "muted" }, p.name),
              h("dd", {}, p.why)])))));
      const redraw = hasPicture && responsive(picture, draw);
    });
  },
});
