// result.js - shows the page of a run in a frame. It is the page that ./sim report writes. A style of
// its own puts the playback first, and hides the parts that the playground has, too.
import style from "./result.css";
import { createStrike } from "./strike.js";

// Calls strike(fault) for a fault by hand, see strike.js.
export function createResult(shared, root, strike) {
  const { h } = shared;
  let shown; // the film that is shown
  let faultTimes; // of a fault that was added in that film

  // On a phone the frame is as high as the page, and scrolls with the rest.
  function fit(frame) {
    const { body } = frame.contentDocument;
    new ResizeObserver(() => {
      frame.style.setProperty("--height", `${body.scrollHeight}px`);
    }).observe(body);
  }

  function swap(frame, done) {
    const { contentDocument: page, contentWindow: view } = frame;
    if (frame !== root.lastChild) return; // another run was quicker
    if (page.documentElement.dataset.ready !== "true") {
      requestAnimationFrame(() => swap(frame, done));
      return;
    }
    page.querySelector("main").classList.remove("two-halves"); // the playback fills the frame
    fit(frame);
    const { film, data } = view.eval("hearsay");
    if (root.firstChild !== frame) view.scrollTo(0, root.firstChild.contentWindow.scrollY);
    while (root.firstChild !== frame) root.firstChild.remove(); // a frame that moves loads again
    root.dataset.runs = Number(root.dataset.runs || 0) + 1;
    if (film) {
      film.show(shown?.moment().value, faultTimes);
      createStrike(shared, frame, { film, data }, (fault, during) => {
        faultTimes = during;
        strike(fault);
      });
    }
    shown = film;
    faultTimes = undefined;
    done();
  }

  const setTheme = (frame) => {
    frame.contentDocument.documentElement.dataset.theme =
      document.documentElement.dataset.theme || "auto";
  };
  new MutationObserver(() => root.childNodes.forEach(setTheme))
    .observe(document.documentElement, { attributeFilter: ["data-theme"] });

  // Shows another page, in place of the last one as soon as it is drawn. Then calls done().
  return function show(page, done) {
    const frame = h("iframe", { title: "What happened", onload: () => {
      setTheme(frame);
      swap(frame, done);
    } });
    frame.srcdoc = page.replace("</style>", () => `${style}</style>`);
    root.append(frame);
  };
}
