// editor.js - the script, in CodeMirror, in the colours of the page.
import { basicSetup } from "codemirror";
import { indentWithTab } from "@codemirror/commands";
import { HighlightStyle, StreamLanguage, foldEffect, indentUnit, syntaxHighlighting }
  from "@codemirror/language";
import { lua } from "@codemirror/legacy-modes/mode/lua";
import { setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const colours = HighlightStyle.define([
  { tag: tags.comment, color: "var(--muted)" },
  { tag: tags.keyword, color: "var(--type-4)" },
  { tag: tags.string, color: "var(--type-3)" },
  { tag: [tags.number, tags.bool, tags.atom], color: "var(--type-2)" },
  { tag: [tags.standard(tags.variableName), tags.typeName], color: "var(--type-1)" },
]);

const look = EditorView.theme({
  "&": { height: "100%", fontSize: "13px", backgroundColor: "var(--bg)", color: "var(--ink)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.5" },
  ".cm-gutters": { backgroundColor: "var(--bg)", color: "var(--faint)", border: "none" },
  ".cm-activeLine, .cm-activeLineGutter": { backgroundColor: "var(--panel)" },
  ".cm-cursor": { borderLeftColor: "var(--ink)" },
  "& > .cm-scroller > .cm-selectionLayer .cm-selectionBackground":
    { backgroundColor: "var(--accent-soft) !important" },
  ".cm-foldPlaceholder": { backgroundColor: "var(--panel)", color: "var(--muted)",
    borderColor: "var(--line)" },
  ".cm-tooltip, .cm-panels": { backgroundColor: "var(--panel)", color: "var(--ink)",
    borderColor: "var(--line)" },
});

// Completes module names in a require, and members after "." and ":". `modules` is made from the
// doc comments, by scripts/playground.lua.
const offer = (modules) => (context) => {
  const script = context.state.doc.toString();
  const required = (name) =>
    new RegExp(`\\blocal ${name}\\s*=\\s*require\\W+(hearsay[\\w.]*)`).exec(script)?.[1];
  const text = context.matchBefore(/require\W+[\w.]*/);
  if (text) {
    return { from: text.to - /[\w.]*$/.exec(text.text)[0].length, validFor: /^[\w.]*$/,
      options: Object.keys(modules).map((label) => ({ label, type: "namespace" })) };
  }
  const member = context.matchBefore(/\w+[.:]\w*/);
  if (!member) return null;
  const [, name, sign, begun] = /(\w+)([.:])(\w*)/.exec(member.text);
  const used = sign === "." ? [required(name)]
    : Object.keys(modules).filter((module) => script.includes(`"${module}"`));
  const items = used.flatMap((module) => modules[module] || []);
  return { from: context.pos - begun.length, validFor: /^\w*$/,
    options: items.filter((item) => item[0] === sign).map(([, label, detail, info]) =>
      ({ label, detail, info, type: detail ? "function" : "property" })) };
};

// Calls change(text, isTyped) after each change; `isTyped` is false for `replace` and `open`.
export function createEditor(parent, modules, change, label = "Node script") {
  let isTyped = true;
  const language = StreamLanguage.define(lua);
  const extensions = [
    basicSetup, keymap.of([indentWithTab]), indentUnit.of("  "), language,
    language.data.of({ autocomplete: offer(modules) }),
    syntaxHighlighting(colours), look, EditorView.lineWrapping,
    EditorView.contentAttributes.of({
      "aria-label": `${label}. Press Escape and then Tab to leave the editor` }),
    EditorView.updateListener.of((update) => {
      if (update.docChanged) change(update.state.doc.toString(), isTyped);
    }),
  ];
  const view = new EditorView({ parent, extensions });
  return {
    text: () => view.state.doc.toString(),
    // Replaces a part.
    replace(insert, from, to) {
      isTyped = false;
      view.dispatch({ changes: { from, to, insert } });
      isTyped = true;
    },
    // Begins another text. It gets a new undo history, since undoing this step would replace the
    // text by the one before it.
    open(text) {
      view.setState(EditorState.create({ doc: text, extensions }));
      change(this.text(), false);
    },
    // Folds the comment at the top to one line.
    foldHeader() {
      const [first, rest] = /^---?[^\n]*((?:\n--[^\n]*)*)/.exec(this.text()) || ["", ""];
      if (rest) {
        view.dispatch({ effects: foldEffect.of({ from: first.length - rest.length,
          to: first.length }) });
      }
    },
    // Marks a line with an error. Without a line number it clears the mark.
    mark(number, message) {
      const { doc } = view.state, line = number >= 1 && number <= doc.lines && doc.line(number);
      view.dispatch(setDiagnostics(view.state,
        line ? [{ from: line.from, to: line.to, severity: "error", message }] : []));
    },
  };
}
