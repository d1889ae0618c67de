// export.js - figures with a button that saves their plot as an SVG file. The file needs no style
// sheet: it has the light colours, and the caption with its legend.
(() => {
  const { h, s, button } = hearsay;
  const STYLES = ["fill", "fill-opacity", "stroke", "stroke-width", "stroke-opacity", "opacity",
    "stroke-dasharray", "stroke-linecap", "stroke-linejoin", "font-size", "font-weight",
    "paint-order", "text-anchor"];
  const MARGIN = 12, LINE = 20, LETTER = 6.6; // pixels

  /**
   * A copy of a part of a plot, with its styles as attributes.
   * @param {Element} original @returns {Element}
   */
  function styledCopy(original) {
    const copy = /** @type {Element} */ (original.cloneNode(true));
    const from = [original, ...original.querySelectorAll("*")];
    [copy, ...copy.querySelectorAll("*")].forEach((element, i) => {
      const style = getComputedStyle(from[i]),
        above = getComputedStyle(from[i].parentElement ?? from[i]);
      for (const name of STYLES) {
        const value = style.getPropertyValue(name);
        if (i === 0 || name === "opacity" ? i === 0 || value !== "1"
          : value !== above.getPropertyValue(name)) {
          element.setAttribute(name, value.replaceAll("px", ""));
        }
      }
      for (const name of ["class", "tabindex"]) element.removeAttribute(name);
      if (style.visibility === "hidden") element.remove();
    });
    return copy;
  }

  /**
   * Draws the key of a legend, which CSS has made a dot or a line, with its left end at x.
   * @param {Element} key @param {number} x @param {number} y of the text beside it
   */
  function drawKey(key, x, y) {
    const style = getComputedStyle(key), width = key.getBoundingClientRect().width;
    if (key instanceof SVGElement) {
      return s("g", { transform: `translate(${x} ${y - 10})` }, [...key.children].map(styledCopy));
    }
    return width > 14
      ? s("path", { d: `M${x} ${y - 4}h${width}`, stroke: style.borderTopColor, "stroke-width": 2,
        "stroke-dasharray": { dashed: "5 3", dotted: "2 3" }[style.borderTopStyle] })
      : s("circle", { cx: x + 5, cy: y - 4, r: 5, fill: style.backgroundColor,
        stroke: parseFloat(style.borderTopWidth) > 0 && style.borderTopColor });
  }

  /**
   * Draws a caption in as many lines as it needs.
   * @param {Node[]} nodes @param {number} width @returns {[Element, number]} it and its height
   */
  function drawCaption(nodes, width) {
    const group = s("g", { "font-size": 12, fill: "#1c2024" });
    let x = 0, y = 12, key = /** @type {Element|null} */ (null);
    /** @type {(node: any) => any[]} */
    const leaves = (node) => node.matches?.("span:not(:empty)")
      ? [...node.childNodes].flatMap(leaves) : [node];
    for (const node of nodes.flatMap(leaves)) {
      const text = node.textContent.trim();
      if (!text) { key = node instanceof Element ? node : key; continue; }
      /** @type {number} */
      const keyWidth = key ? key.getBoundingClientRect().width + 6 : 0;
      const isBold = node.nodeName === "B", long = text.length * LETTER * (isBold ? 1.12 : 1);
      if (x > 0 && x + keyWidth + long > width) [x, y] = [0, y + LINE];
      if (key) group.append(drawKey(key, x, y));
      group.append(s("text", { x: x + keyWidth, y, "font-weight": isBold && 600 }, text));
      [x, key] = [x + keyWidth + long + 14, null];
    }
    return [group, y + 10];
  }

  /** @param {HTMLElement} figure @returns {string} the text of the file */
  function fileOf(figure) {
    const root = document.documentElement, theme = root.dataset.theme;
    root.dataset.theme = "light";
    const plot = /** @type {SVGSVGElement} */ (figure.querySelector("svg.plot"));
    const { width, height } = plot.viewBox.baseVal;
    const [caption, top] = drawCaption([...figure.querySelectorAll(".caption, .keys-below")], width);
    const marks = s("g", { transform: `translate(0 ${top})` }, [...plot.children].map(styledCopy));
    const size = { width: width + 2 * MARGIN, height: height + top + 2 * MARGIN };
    const file = s("svg", { ...size, viewBox: `0 0 ${size.width} ${size.height}`,
      "font-family": "Helvetica, Arial, sans-serif" },
    s("title", {}, plot.ariaLabel), s("rect", { ...size, fill: "#fff" }),
    s("g", { transform: `translate(${MARGIN} ${MARGIN})` }, caption, marks));
    root.dataset.theme = theme ?? "auto";
    return new XMLSerializer().serializeToString(file);
  }

  /** @param {HTMLElement} figure */
  function save(figure) {
    const title = figure.querySelector(".caption b, .caption")?.textContent ?? "";
    const name = title.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, "-").slice(0, 60) || "plot";
    const href = URL.createObjectURL(new Blob([fileOf(figure)], { type: "image/svg+xml" }));
    h("a", { href, download: `${name.replace(/^-|-$/g, "")}.svg` }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60000);
  }

  /**
   * Joins each key of a legend with its text, so that no line breaks between the two.
   * @param {any[]} caption @returns {any[]}
   */
  function withEntries(caption) {
    const parts = [caption].flat(Infinity), isKey = (/** @type {any} */ part) => part?.nodeName === "I";
    return parts.flatMap((part, i) => {
      if (isKey(part)) return h("span", { class: "entry" }, part, parts[i + 1]);
      return isKey(parts[i - 1]) ? [] : part;
    });
  }

  /**
   * A plot with its caption.
   * @param {any[]} caption texts, a <b> for the title, and the keys of a legend before their texts
   * @param {SVGElement} svg
   * @param {{class?: string, controls?: HTMLElement, keys?: any[]}} more `keys` is a legend that
   *   stands below the plot
   */
  function captioned(caption, svg, more = {}) {
    const figure = h("figure", { class: more.class }, h("figcaption", {},
      h("span", { class: "caption" }, withEntries(caption)), more.controls,
      button("SVG", () => save(figure), { class: "save no-print", title: "Save the plot as SVG",
        "aria-label": "Save the plot as SVG" })),
    svg, Boolean(more.keys?.length) && h("span", { class: "keys-below" }, more.keys));
    return figure;
  }

  Object.assign(hearsay, { figure: captioned });
})();
