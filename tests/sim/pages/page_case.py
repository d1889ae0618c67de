"""What the tests of pages share: a browser for each class of tests, and how a page is asked."""
import re
import unittest

import runs
from browser import Browser


class PageCase(unittest.TestCase):
    BROWSER_ARGUMENTS = ()

    @classmethod
    def setUpClass(cls):
        cls.browser = Browser(*cls.BROWSER_ARGUMENTS)

    @classmethod
    def tearDownClass(cls):
        cls.browser.close()

    def open(self, path, width=1280, height=900):
        self.browser.resize(width, height)
        self.browser.emulate()
        self.browser.complaints(), self.browser.requests()
        self.browser.open(path)
        return self.browser

    def all(self, selector, what="e.textContent"):
        """Something of each element e, in JavaScript."""
        return self.browser.run(
            "return [...document.querySelectorAll(arguments[0])].map(e => %s)" % what, selector)

    def count(self, selector):
        return len(self.all(selector, "0"))

    def label(self, selector):
        return self.all(selector, "e.ariaLabel")[0]

    def boxes(self, selector):
        """Where elements are, as [left, top, right, bottom] in pixels."""
        return self.all(selector, "(b => [b.left, b.top, b.right, b.bottom])(e.getBoundingClientRect())")

    def set(self, selector, value, event="change"):
        """Gives a field another value, as a person would."""
        self.browser.run("""
            const [selector, value, event] = arguments, field = document.querySelector(selector);
            field.value = value;
            field.dispatchEvent(new Event(event));""", selector, value, event)

    def text(self, selector):
        return self.browser.run("return document.querySelector(arguments[0])?.innerText", selector)


class RunCase(PageCase):
    """Of the page of a run, by its name in runs.COMMANDS."""

    def open(self, name, width=1280, height=900):
        return super().open(runs.page(name), width, height)


class DiagramCase(RunCase):
    """Of a picture that moves. Nothing that is done with it may make the browser complain."""

    def tearDown(self):
        self.assertEqual([], self.browser.complaints())

    def state(self, selector):
        """What a picture says of itself, numbers as numbers."""
        found = self.browser.run("""
            return new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() =>
              done({...document.querySelector(arguments[0]).dataset}))))""", selector)
        return {k: float(v) if re.fullmatch(r"-?[\d.e+]+", v) else v for k, v in found.items()}

    def press(self, selector, *keys):
        self.browser.run("document.querySelector(arguments[0]).focus()", selector)
        self.browser.keys(*keys)
        return self.state(selector)

    def pointer(self, selector, *events):
        """Events of pointers over an element: type, x, y in pixels, perhaps which pointer and its
        type."""
        self.browser.run("""
            const element = document.querySelector(arguments[0]);
            const box = element.getBoundingClientRect();
            element.setPointerCapture = () => {};
            for (const [type, x, y, pointerId = 1, pointerType = "mouse"] of arguments[1]) {
              element.dispatchEvent(new PointerEvent(type, {pointerId, pointerType, bubbles: true,
                buttons: type === "pointerup" ? 0 : 1, clientX: box.x + x, clientY: box.y + y}));
            }""", selector, events)
