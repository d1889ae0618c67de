// story.js - the few events that matter in a shrunk run, as a numbered list. The space-time diagram
// marks them with the same numbers.
hearsay.panel({
  name: "story", title: "The story", isFirst: () => true,
  when: (/** @type {any} */ data) => data.story?.length > 0,
  /**
   * @param {HTMLElement} root
   * @param {any} data see sim.report.data
   * @param {any} shared see base.js
   */
  draw(root, data, shared) {
    const { h, s, seconds } = shared;
    const AROUND = 250000; // microseconds of messages that a click shows on either side
    const RADIUS = 8;

    /** @type {Told[]} */
    const all = data.story;
    const events = all.filter(shared.isTimed);
    // The diagram then reaches to the last event, even if no message does.
    data.end_us = Math.max(data.end_us, events[events.length - 1].time / 1000);

    /** @param {number} us */
    const showAround = (us) => shared.showMessages?.(us - AROUND, us + AROUND);

    /** @param {ScriptLine[]} lines */
    const listLines = (lines) => h("span", { class: "lines" }, lines.map((one) => [
      h("span", { class: "place" }, `${one.file ? `${one.file}:` : ""}${one.line ?? ""}`),
      h("span", { class: `${one["is-source"] ? "is-source" : ""} ${one.values ? "" : "is-wide"}` },
        one.text),
      one.values && h("span", { class: "line-values" }, one.values)]));

    /** @type {HTMLElement[]} */
    const items = events.map(({ time, kind, text, lines }, i) =>
      h("li", { class: `is-${kind}` }, h("span", { class: "number", "aria-hidden": "true" }, i + 1),
        shared.button(seconds(time / 1000), () => showAround(time / 1000),
          { title: "Show messages at this time" }),
        h("span", {}, kind === "broken" ? h("b", {}, text) : text), lines && listLines(lines)));
    const list = h("ol", { class: "story" }, items);

    /** @param {StoryFile[]} files */
    function drawBesideSource(files) {
      const source = shared.storySource(files, shared);
      /** @param {number} at */
      function select(at) {
        list.querySelector("[aria-current]")?.removeAttribute("aria-current");
        items[at].setAttribute("aria-current", "step");
        source.mark(events[at].ran ?? []);
      }
      events.forEach(({ ran }, at) => {
        if (!ran) return;
        items[at].tabIndex = 0;
        for (const type of ["click", "focusin"]) items[at].addEventListener(type, () => select(at));
      });
      root.append(h("p", { class: "story-note" }, "Select a step to highlight its source lines."),
        h("div", { class: "story-beside" }, list, source.element));
      select(events.findIndex(({ ran }) => ran));
    }

    const files = all.find((event) => event.files)?.files;
    if (files && events.some(({ ran }) => ran)) drawBesideSource(files);
    else root.append(list);
    root.append(...all.filter((event) => !shared.isTimed(event))
      .map(({ kind, text }) => h("p", { class: `story-${kind}` }, text)));

    /**
     * Draws the numbers of the events on the lanes of their nodes, and the others above the lanes.
     * @param {any} f a frame whose y is the place of a node, see plot.js
     */
    shared.markStory = (f) => {
      const free = new Map(); // by lane, where there is room for the next mark
      events.forEach(({ time, kind, text, node }, i) => {
        const lane = data.nodes.indexOf(node), at = f.x(time / 1000);
        if (at < f.left - 1 || at > f.right + 1) return;
        const inside = Math.min(Math.max(at, f.left + RADIUS), f.right - RADIUS);
        const x = Math.max(inside, free.get(lane) ?? 0);
        const y = lane < 0 ? (f.y(0) + f.y(1)) / 2 : f.y(lane);
        free.set(lane, x + 2 * RADIUS + 1);
        f.svg.append(s("g", { class: `story-mark is-${kind}` }, s("title", {}, text),
          s("circle", { cx: x, cy: y, r: RADIUS }),
          s("text", { x, y: y + 3.5, "text-anchor": "middle" }, String(i + 1))));
      });
    };
  },
});
