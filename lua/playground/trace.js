// trace.js - messages against latency: the current and earlier runs, published results, and the
// limits of the challenge.
const HEIGHT = 218, MARGIN = [22, 14, 40, 44], KEPT = 300; // points
const NARROW = 300; // pixels; a narrower plot has a shorter legend and fewer ticks

export function createTrace({ s, frame, powers, responsive, tip, latencyName }, root) {
  let example = {}, trail = [], way = [], unit = "", width = 0, hasLimits = true;

  function draw() {
    const now = trail.at(-1);
    root.hidden = !now;
    if (!now || !width) return;
    const published = (example.published || []).filter((p) => p.median > 0);
    const limits = hasLimits && example.limits ? [example.limits] : [];
    const all = [...trail, ...way, ...published, ...limits];
    const x = { ...powers(all.map((p) => p.median)), grid: true };
    if (width < NARROW) x.values = x.values.filter((_, i) => i % 2 === 0);
    const f = frame({ width, height: HEIGHT, margin: MARGIN, x,
      y: powers(all.map((p) => p.servers)),
      label: "Messages per operation against median latency" });
    const atRight = { x: f.right, "text-anchor": "end" };
    f.back.append(s("text", { x: 0, y: 12 }, "messages per operation"),
      s("text", { ...atRight, y: 12 },
        !published.length ? "" : width < NARROW ? "○ public" : "○ public solutions"),
      s("text", { ...atRight, y: HEIGHT - 6 }, `median ${latencyName(unit)} (ms)`));
    for (const l of limits) {
      f.back.append(s("rect", { class: "allowed", x: f.left, y: f.y(l.servers),
        width: f.x(l.median) - f.left, height: f.bottom - f.y(l.servers) }),
      s("text", { x: f.left + 6, y: f.bottom - 8 }, `within the limits of ${l.name}`));
    }
    const dot = (p, r, attributes) =>
      s("circle", { cx: f.x(p.median), cy: f.y(p.servers), r, ...attributes });
    const line = way.map((p) => `${f.x(p.median).toFixed(1)} ${f.y(p.servers).toFixed(1)}`);
    const x0 = f.x(now.median), isAtEnd = x0 > f.right - 90;
    f.area.append(
      ...published.map((p) => dot(p, 4, { class: "point other", onpointerleave: tip.hide,
        onpointermove: (e) => tip.show(e.clientX, e.clientY, `${p.name} (${p.who})`) })),
      s("path", { class: "trail", d: line.length ? `M${line.join("L")}` : "" }),
      ...trail.slice(0, -1).map((p) => dot(p, 2.5, { class: "been" })),
      dot(now, 7, { class: `point this${now.isGood ? "" : " bad"}` }),
      s("text", { class: "strong name", x: isAtEnd ? f.right : x0 + 12,
        y: f.y(now.servers) - (isAtEnd ? 13 : 8), "text-anchor": isAtEnd ? "end" : "start" },
      now.name));
    root.replaceChildren(f.svg);
  }

  responsive(root, (w) => { width = w; draw(); });

  return {
    // Begins a new trace, for a script that was chosen.
    clear(chosen) {
      example = chosen;
      trail = [];
      way = [];
      draw();
    },
    // Draws the curve through the results for all values of the slider.
    lead(results) {
      way = results.map((r) => r.figures).filter((f) => f?.servers > 0 && f.median > 0);
      draw();
    },
    // Adds the results of a run (init.lua); `name` says what it was, such as "window 1.5".
    // The limits apply only to a run with the challenge's own options.
    add({ figures: { servers, median, unit: of }, isCorrect }, name, isChallenge) {
      unit = of;
      hasLimits = isChallenge;
      if (!(servers > 0 && median > 0)) { // echo, say, has no messages between nodes
        trail = [];
      } else {
        trail = [...trail, { servers, median, name, isGood: isCorrect }].slice(-KEPT);
      }
      root.hidden = false;
      width = width || Math.round(root.clientWidth);
      draw();
    },
  };
}
