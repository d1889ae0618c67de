"""No sequence of tabs, menus and reloads loses a script that was typed into the playground."""
import hashlib
import os
import random
from dataclasses import dataclass

from playground_case import PAGE, SCRIPT, PlaygroundCase
from runs import ROOT

EXTENSION = os.path.join(ROOT, "tests", "sim", "pages", "extension")
# Chromium derives the id of an unpacked extension from its path.
EXTENSION_ID = hashlib.sha256(EXTENSION.encode()).hexdigest()[:32].translate(
    str.maketrans("0123456789abcdef", "abcdefghijklmnop"))
SEEDS = [int(seed) for seed in os.environ.get("SEEDS", "1 2 3").split()]
STEPS, MAX_TABS = 25, 3


@dataclass
class Script:
    """A typed text. Only the tab that typed it may replace it, until another tab shows it."""
    text: str
    writer: str | None


class TabsTest(PlaygroundCase):
    BROWSER_ARGUMENTS = ("--load-extension=" + EXTENSION,)

    def setUp(self):
        self.home = self.browser.ask("GET", "/window")
        self.browser.ask("POST", "/url", {"url": "chrome-extension://%s/page.html" % EXTENSION_ID})
        self.browser.complaints()  # those of the browser's start page

    def tearDown(self):
        self.close_all()

    def close_all(self):
        """Closes the playground's tabs, and clears their storage."""
        self.new_tab("#step-1")
        super().tearDown()
        for tab in self.tabs():
            self.close(tab)

    def tabs(self):
        return [tab for tab in self.browser.ask("GET", "/window/handles") if tab != self.home]

    def switch(self, tab):
        self.browser.ask("POST", "/window", {"handle": tab})

    def close(self, tab):
        self.switch(tab)
        self.browser.ask("DELETE", "/window")
        self.switch(self.home)

    def wait_for_script(self):
        self.browser.wait("document.querySelector('.options')?.value")

    def visit(self, fragment=""):
        self.browser.ask("POST", "/url", {"url": "about:blank"})
        self.browser.ask("POST", "/url", {"url": "file://" + PAGE + fragment})
        self.wait_for_script()

    def prepare(self, tab):
        """Goes to a new tab. Its pages make no runs, which would take most of the time here."""
        self.switch(tab)
        self.browser.resize(1280, 900)
        self.browser.ask("POST", "/goog/cdp/execute", {
            "cmd": "Page.addScriptToEvaluateOnNewDocument",
            "params": {"source": "Worker.prototype.postMessage = () => {}"}})

    def new_tab(self, fragment=""):
        tab = self.browser.ask("POST", "/window/new", {"type": "tab"})["handle"]
        self.prepare(tab)
        self.visit(fragment)
        return tab

    def duplicate(self, tab):
        """Does what "Duplicate" in the menu of a tab does, and goes to the new tab."""
        before = self.tabs()
        self.switch(self.home)
        self.browser.run("""
            return chrome.debugger.getTargets().then((targets) =>
              chrome.tabs.duplicate(targets.find((target) => target.id === arguments[0]).tabId))""", tab)
        [copy] = set(self.tabs()) - set(before)
        self.prepare(copy)
        self.wait_for_script()
        return copy

    def shown(self):
        return self.text(SCRIPT)

    def listed(self):
        """The scripts that a new tab finds under "Your scripts"."""
        tab, texts = self.new_tab(), []
        for draft in self.drafts():
            self.choose(draft)
            texts.append(self.shown())
        self.close(tab)
        return sorted(texts)

    def test_two_tabs_that_edit_one_draft_keep_both_versions(self):
        first = self.new_tab("#step-1")
        self.overwrite(SCRIPT, "-- both")
        self.new_tab()
        self.append(SCRIPT, " second")
        self.switch(first)
        self.append(SCRIPT, " first")
        self.assertEqual(["-- both", "-- both first", "-- both second"], self.listed())

    def test_a_second_tab_does_not_replace_the_script_that_it_chooses(self):
        first = self.new_tab("#step-1")
        self.overwrite(SCRIPT, "-- first")
        self.new_tab("#step-1")
        self.choose(self.drafts()[0])
        self.overwrite(SCRIPT, "-- second")
        self.switch(first)
        self.reload()
        self.assertEqual("-- first", self.shown())
        self.assertEqual(["-- first", "-- second"], self.listed())

    def test_a_duplicated_tab_and_its_original_do_not_replace_each_other_s_script(self):
        for edited, kept in ((0, 1), (1, 0)):
            with self.subTest(edited=edited):
                original = self.new_tab("#step-1")
                self.overwrite(SCRIPT, "-- first")
                self.reload()
                tabs = [original, self.duplicate(original)]
                self.assertEqual("-- first", self.shown())
                self.switch(tabs[edited])
                self.reload()
                self.overwrite(SCRIPT, "-- second")
                self.switch(tabs[kept])
                self.reload()
                self.assertEqual("-- first", self.shown())
                self.assertEqual(["-- first", "-- second"], self.listed())
            self.close_all()

    def test_one_tab_keeps_one_draft_across_reloads_and_menus(self):
        self.new_tab("#step-1")
        self.overwrite(SCRIPT, "-- a")
        self.reload()
        self.append(SCRIPT, "b")
        self.choose("1")
        self.choose(self.drafts()[0])
        self.append(SCRIPT, "c")
        self.assertEqual(["-- abc"], self.listed())

    def walk(self, rng, log):
        """Takes random steps, and returns the texts that must have been kept."""
        scripts, tabs = [], [self.new_tab("#step-1")]
        tab = tabs[0]
        for step in range(STEPS):
            actions = ["type"] * 4 + ["reload", "example", "address"] + ["draft"] * 2 * bool(scripts)
            actions += ["new tab", "duplicate"] * (len(tabs) < MAX_TABS)
            actions += ["close", "switch", "switch", "switch"] * (len(tabs) > 1)
            action, before = rng.choice(actions), self.shown()
            log.append("%s in tab %d" % (action, tabs.index(tab)))
            if action == "type":
                scripts = [s for s in scripts if (s.text, s.writer) != (before, tab)]
                scripts.append(Script("-- step %d" % step, tab))
                self.overwrite(SCRIPT, scripts[-1].text)
            elif action == "reload":
                self.reload()
                self.assertEqual(before, self.shown(), log)
            elif action == "example":
                self.choose(rng.choice(["1", "step-1"]))
                self.browser.wait("location.hash === '#' + document.querySelector('.example').value")
            elif action == "draft":
                self.choose(rng.choice(self.drafts()))
            elif action == "address":
                self.visit()
            elif action in ("new tab", "duplicate"):
                tab = self.duplicate(tab) if action == "duplicate" else self.new_tab("#step-1")
                tabs.append(tab)
            else:
                others = [other for other in tabs if other != tab]
                if action == "close":
                    self.close(tab)
                    tabs = others
                tab = rng.choice(others)
                self.switch(tab)
            now = self.shown()
            for script in scripts:
                if script.text == now and script.writer != tab:
                    script.writer = None
        return {script.text for script in scripts}

    def test_no_random_sequence_loses_a_script(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                log = []
                typed = self.walk(random.Random(seed), log)
                self.assertTrue(typed)
                self.assertEqual(set(), typed - set(self.listed()), log)
            self.close_all()
