"""What the tests of the playground share."""
import os
import unittest

from page_case import PageCase
from runs import ROOT

PAGE = os.path.join(ROOT, "build", "playground.html")
EMSCRIPTEN = os.path.join(ROOT, "vendor", "local", "emscripten")
SCRIPT, GRAPH = ".editor:not(.graph) .cm-content", ".graph .cm-content"


@unittest.skipUnless(os.path.isdir(EMSCRIPTEN), "emscripten is missing; make playground installs it")
class PlaygroundCase(PageCase):
    def open(self, fragment="", width=1280, height=900):
        self.browser.ask("POST", "/url", {"url": "about:blank"})  # another fragment loads nothing
        super().open(PAGE + fragment, width, height)
        return self.wait_for_run(1)

    def tearDown(self):
        self.assertEqual([], self.browser.complaints())
        self.browser.run("localStorage.clear()")

    def wait_for_run(self, number):
        self.browser.wait("document.querySelector('.result').dataset.runs >= %d" % number)
        return self.browser

    def wait_for_current(self):
        """Waits until the figures and the page belong to the texts."""
        self.browser.wait("document.querySelector('.result iframe') && !document.querySelector("
                          "'.scores.old, .result.old')")

    def reload(self):
        self.browser.ask("POST", "/refresh", {})
        self.browser.wait("document.querySelector('.options')?.value")

    def set_options(self, text):
        """Fills in the options, and presses Enter."""
        self.set(".options", text, "input")
        self.browser.run("document.querySelector('.options').dispatchEvent("
                         "new KeyboardEvent('keydown', {key: 'Enter'}))")

    def choose(self, name):
        """Chooses an example."""
        self.browser.click('.example option[value="%s"]' % name)

    def drafts(self):
        """The values that `choose` takes for the entries of "Your scripts", the newest first."""
        return self.all(".drafts option", "e.value")

    def overwrite(self, editor, text):
        """Replaces the whole text of SCRIPT or GRAPH, as a paste does."""
        self.focus(editor)
        self.browser.chord("a")
        self.browser.ask("POST", "/goog/cdp/execute",
                         {"cmd": "Input.insertText", "params": {"text": text}})

    def focus(self, editor):
        """Shows the tab of SCRIPT or GRAPH, and puts the cursor into it."""
        self.browser.click(".tabs button:nth-child(%d)" % (2 if editor == GRAPH else 1))
        self.browser.run("document.querySelector(arguments[0]).focus()", editor)

    def append(self, editor, text):
        self.focus(editor)
        self.browser.chord("end")
        self.browser.keys(*text)

    def typed(self, editor):
        self.focus(editor)
        return self.text(editor)

    def replace(self, word, text, after):
        """Types over a word of the script: the first one in the line that contains `after`."""
        self.focus(SCRIPT)
        self.browser.run("""
            const [editor, word, after] = arguments;
            const line = [...document.querySelectorAll(editor + ' .cm-line')]
              .find(e => e.textContent.includes(after));
            const texts = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
            while (!texts.nextNode().data.includes(word));
            const node = texts.currentNode, at = node.data.indexOf(word);
            getSelection().setBaseAndExtent(node, at, node, at + word.length);
            return new Promise(done => setTimeout(done, 50)); // the editor reads the selection
            """, SCRIPT, word, after)
        self.browser.keys(*text)

    def in_result(self, script, *arguments):
        return self.browser.run("const page = document.querySelector('.result iframe').contentDocument;"
                                + script, *arguments)

    def options(self):
        return self.browser.run("return document.querySelector('.options').value")

    def shown_fingerprint(self):
        return self.in_result(
            "return JSON.parse(page.getElementById('data').textContent).run.fingerprint")

    def drag(self, *points):
        """Presses the mouse at the first point of the drawing, and moves it to the others. Points are
        nodes, or parts of the drawing's width and height."""
        places = [self.in_result("""
            const at = arguments[0], frame = document.querySelector('.result iframe');
            const drawing = page.querySelector('.cluster'), o = frame.getBoundingClientRect();
            const node = [...drawing.querySelectorAll('.node')].find(n =>
              n.querySelector('title').textContent === at);
            const b = (node?.querySelector('.disc') || drawing).getBoundingClientRect();
            const [x, y] = node ? [0.5, 0.5] : at;
            return [o.x + b.x + x * b.width, o.y + b.y + y * b.height];""", point) for point in points]
        moves = [{"type": "pointerMove", "duration": 20, "x": int(x), "y": int(y)} for x, y in places]
        self.browser.ask("POST", "/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions":
            moves[:1] + [{"type": "pointerDown", "button": 0}] + moves[1:]
            + [{"type": "pointerUp", "button": 0}]}]})
