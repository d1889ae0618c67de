"""The playground: the bench in a browser, and in Node.js."""
import json
import os
import subprocess
import tempfile

from playground_case import GRAPH, PAGE, PlaygroundCase
from runs import ROOT

RUNS = [("challenges/%s.lua" % script, ["--seed", str(seed)] + options.split())
        for seed, script, options in (
            (1, "broadcast_3e", "--node-count 25 --rate 100 --time-limit 20 --latency 100"),
            (2, "broadcast_3d", "--rate 20 --time-limit 10 --nemesis partition,kill"),
            (3, "kafka_5c", "--rate 100 --time-limit 10 --nemesis partition"),
            (4, "txn_6c", "-w txn-rw-register --rate 100 --time-limit 10 --nemesis pause"),
            (5, "lin_kv", "--rate 50 --time-limit 10 --nemesis partition"))]


def fingerprint(script, options):
    """That of ./sim."""
    with tempfile.TemporaryDirectory() as store:
        done = subprocess.run(["./sim", "test", script, "--json", "--no-report", "--store", store]
                              + options, cwd=ROOT, stdout=subprocess.PIPE, check=False)
    return json.loads(done.stdout)["fingerprint"]


class PlaygroundTest(PlaygroundCase):
    def test_a_run_with_faults_has_no_allowed_area(self):
        self.open()
        self.browser.wait("document.querySelector('rect.allowed')")
        self.browser.click(".faults button")
        self.wait_for_run(2)
        self.assertEqual(0, self.count("rect.allowed"))

    def test_the_allowed_area_reaches_to_the_limits(self):
        self.open()
        self.browser.wait("document.querySelector('rect.allowed')")
        left, top, right, bottom = self.boxes("rect.allowed")[0]
        asked = self.all("rect.allowed", "Number(e.getAttribute('width'))")[0]
        self.assertGreater(asked, 50)
        self.assertAlmostEqual(asked, right - left, delta=0.1 * asked)

    def test_the_figures_of_the_challenge_lead_and_a_caption_parts_the_rows(self):
        self.open()
        sampled, caption, true = self.in_result(
            "return ['.measures:not(.true)', '.sampled', '.measures.true']"
            ".map(selector => page.querySelector(selector).getBoundingClientRect().top)")
        self.assertLess(sampled, caption)
        self.assertLess(caption, true)

    def tab_to(self, selector):
        """Presses Tab until an element has the focus, here or in the result."""
        for _ in range(60):
            self.browser.keys("escape", "tab")  # the editor keeps a Tab that follows no Escape
            if self.browser.run("""
                    const here = document.activeElement;
                    const element = here.tagName === 'IFRAME' ? here.contentDocument.activeElement : here;
                    return element.matches(arguments[0])""", selector):
                return
        self.fail("no Tab comes to " + selector)

    def test_runs_are_the_same_as_those_of_sim(self):
        done = subprocess.run(["node", "tests/sim/pages/bench.js", json.dumps(RUNS)], cwd=ROOT,
                              stdout=subprocess.PIPE, check=True, timeout=600)
        self.assertEqual([fingerprint(*run) for run in RUNS], json.loads(done.stdout))

    def test_it_runs_by_itself_and_asks_for_nothing(self):
        b = self.open()
        self.assertEqual(fingerprint("challenges/variants/broadcast_push_pull.lua", RUNS[0][1]),
                         self.shown_fingerprint())
        self.assertIn("Correct, but too slow for 3e",
                      self.in_result("return page.querySelector('h1').innerText"))
        self.assertEqual([], [u for u in b.requests()
                              if not u.startswith(("file://" + PAGE, "data:", "blob:", "about:"))])

    def test_a_slider_changes_the_script_until_it_passes_the_challenge(self):
        b = self.open(width=1366)
        self.assertRegex(self.text(".scores"), r"^Does not pass challenge 3e yet\n")
        b.run("document.querySelector('.slider input').focus()")
        b.keys(*["left"] * 8)
        b.wait("document.querySelector('.scores .yes').innerText === '✔ Passes challenge 3e'")
        self.assertRegex(self.text(".scores"),
                         r"maximum stable latency \(ms\)\s+✔ 1,\d+\s+< 2,000\s+1,078$")
        self.wait_for_run(2)
        value = self.text(".slider output")
        self.assertLess(float(value), 0.4)
        self.assertIn("window = %s," % value, self.text(".cm-content"))
        self.assertGreater(self.count(".been"), 0)

    def test_a_node_that_one_types_is_run(self):
        b = self.open("#step-1")
        b.run("const own = document.createRange(); own.selectNodeContents(document.querySelector("
              "'.cm-content')); getSelection().removeAllRanges(); getSelection().addRange(own)")
        b.keys(*'require "hearsay".on("generate", function()', "enter",
               *'return { type = "generate_ok", id = require "hearsay.ids".flake() }', "enter",
               "e", "n", "d")  # the editor has closed the bracket
        self.wait_for_run(2)
        b.wait("document.querySelector('.result iframe').contentDocument.body.innerText"
               ".includes('ids, all different')")
        self.assertEqual("✔ Valid", self.text(".scores p"))

    def test_an_error_is_marked_at_its_line(self):
        b = self.open("#step-1")
        b.click(".cm-line:nth-child(2)")
        b.keys("x", "=", "=")
        b.wait("document.querySelector('.cm-lintRange-error')")
        self.assertRegex(self.text(".happened .problem"), r"^mine\.lua:2: ")

    def test_what_does_not_end_is_ended_with_its_reason(self):
        b = self.open("#step-1")
        b.click(".cm-line:nth-child(4)")
        b.keys("home", *"while true do end ")
        b.wait("document.querySelector('.cm-lintRange-error')")
        self.assertRegex(self.text(".happened .problem"), r"mine\.lua:\d: over 100000000 instructions without")

    def test_an_endless_loop_in_the_graph_is_marked_at_its_line(self):
        b = self.open("#3b")
        for line, loop in ((1, "while true do end"), (2, "local s = ''\nwhile true do s = s .. 'x' end")):
            self.overwrite(GRAPH, loop)
            b.wait("document.querySelector('.graph .cm-lintRange-error')")
            self.assertRegex(self.text(".happened .problem"), r"graph\.lua:%d: over 3 seconds" % line)

    def test_a_new_run_ends_a_long_one(self):
        b = self.open("#step-1")
        self.set_options("--time-limit 50000 --rate 1000")
        b.wait("document.querySelector('progress').value > 0")
        self.set_options("--time-limit 5")
        self.wait_for_current()

    def test_a_double_click_is_one_fault(self):
        self.open("#3e")
        self.drag("n7")
        self.browser.wait("document.querySelector('.result iframe').contentDocument"
                          ".querySelector('.strike:not([hidden])')")
        self.in_result("const kill = page.querySelector('.strike button'); kill.click(); kill.click()")
        self.assertEqual(1, self.options().count("kill:n7"))

    def test_a_click_on_a_node_and_a_line_are_faults(self):
        self.open("#3e")
        self.drag("n7")
        self.browser.wait("document.querySelector('.result iframe').contentDocument"
                          ".querySelector('.strike:not([hidden])')")
        self.in_result("page.querySelector('.strike button').click()")
        self.wait_for_run(2)
        self.drag((0.1, 0.3), (0.9, 0.31))
        self.wait_for_run(3)
        self.assertRegex(self.options(), r" --faults kill:n7@[\d.]+-[\d.]+,partition:n1\+[n\d+]+@")
        self.assertEqual(fingerprint("challenges/broadcast_3e.lua", self.options().split()),
                         self.shown_fingerprint())
        self.browser.click(".by-hand button")
        self.wait_for_run(4)
        self.assertRegex(self.options(), r" --faults partition:")

    def test_keys_do_all_of_it(self):
        b = self.open()
        self.tab_to(".example")
        b.keys("down")
        self.wait_for_run(2)
        self.assertEqual("#1", b.run("return location.hash"))
        b.keys("up")
        self.wait_for_run(3)
        self.tab_to(".faults button")
        b.keys("enter")
        self.wait_for_run(4)
        self.tab_to(".slider input")
        b.keys("left")
        self.wait_for_run(5)
        self.tab_to(".transport button:last-of-type")
        b.keys("enter", "down", "tab", "tab", "enter")
        self.wait_for_run(6)
        self.assertRegex(self.options(), r"--nemesis partition --faults pause:n1@[\d.]+-[\d.]+$")

    def test_a_run_is_copied_as_a_command(self):
        b = self.open("#3c")
        copy = "Object.defineProperty(navigator, 'clipboard', {value: {writeText: t => window.said = t}})"
        b.run(copy)
        b.click(".command button")
        self.assertEqual("hearsay test challenges/broadcast_3c.lua -w broadcast --node-count 5 --rate 10 "
                         "--time-limit 20 --nemesis partition\n", b.run("return window.said"))
        b = self.open("#step-1")
        b.run(copy)
        b.click(".command button")
        with tempfile.TemporaryDirectory() as folder:
            for name in ("sim", "lua"):
                os.symlink(os.path.join(ROOT, name), os.path.join(folder, name))
            command = 'hearsay() { c=$1; shift; ./sim "$c" --json "$@"; }; ' + b.run("return window.said")
            done = subprocess.run(["sh", "-c", command], cwd=folder, check=True,
                                  stdout=subprocess.PIPE, text=True)
        self.assertEqual(self.shown_fingerprint(), json.loads(done.stdout)["fingerprint"])

    def test_names_are_completed_from_the_doc_comments(self):
        b = self.open("#step-1")
        b.click(".cm-line:nth-child(2)")
        b.keys(*"node.sle")
        b.wait("document.querySelector('.cm-completionInfo')")
        self.assertIn("sleep(seconds)", self.text(".cm-tooltip-autocomplete"))
        self.assertIn("Waits", self.text(".cm-completionInfo"))

    def test_a_link_has_the_script_and_its_options(self):
        b = self.open("#step-1")
        b.click(".cm-line:first-child")
        b.keys("end", " ", "-", "-", "é")
        b.click(".faults button")
        b.wait("document.querySelector('.result').dataset.runs >= 2 && location.hash[1] === '~'")
        b = self.open(b.run("return location.hash"))
        self.assertIn('require "hearsay" --é\n', self.text(".cm-content"))
        self.assertIn("--nemesis partition", self.options())

    def test_the_second_tab_has_a_graph_that_runs_and_links_use(self):
        b = self.open("#3b")
        grid = self.shown_fingerprint()
        b.click(".tabs button:nth-child(2)")
        b.click(".graph .cm-content")
        b.keys("end", "-", "-", "x")
        self.wait_for_run(2)
        self.assertIn("--topology graph.lua", self.options())
        own = self.shown_fingerprint()
        self.assertNotEqual(grid, own)
        self.assertEqual([True], self.all(".unused-graph", "e.hidden"))
        b = self.open(b.run("return location.hash"))
        self.assertEqual(own, self.shown_fingerprint())
        b.click(".tabs button:nth-child(2)")
        self.assertIn("--x", self.text(".graph .cm-content"))
        b.click(".tabs input")
        self.wait_for_run(2)
        self.assertEqual(grid, self.shown_fingerprint())

    def test_a_graph_that_the_script_ignores_is_called_unused_and_keeps_the_verdict(self):
        b = self.open()
        scores = self.text(".scores")
        b.click(".tabs button:nth-child(2)")
        b.click(".graph .cm-content")
        b.keys("end", "-", "-", "x")
        self.wait_for_run(2)
        self.assertIn("--topology graph.lua", self.options())
        self.assertEqual([False], self.all(".unused-graph", "e.hidden"))
        self.assertEqual(scores, self.text(".scores"))
        self.assertIn("too slow for 3e", self.in_result("return page.querySelector('h1').innerText"))
        b.click(".tabs input")
        self.wait_for_run(3)
        self.assertEqual([True], self.all(".unused-graph", "e.hidden"))

    def test_a_laptop_shows_the_figures_and_gives_the_editor_half_of_its_height(self):
        self.open(width=1366, height=768)
        _, top, _, bottom = self.boxes(".editor")[0]
        self.assertGreaterEqual(bottom - top, 768 / 2)
        self.assertLessEqual(bottom, 768)
        [toy] = self.boxes(".toy")
        for box in self.boxes(".slider, .scores table, .trace svg"):
            self.assertLessEqual(box[3], toy[3])

    def test_a_link_of_format_1_opens(self):
        self.open("#~JcxRCsIwEIThqwz71EJT6AF6EiNSk5UGk92apkgRD-Q5vJjEvs0PH3OiqG6KEPWMEZkfW8gMSzNPeZ1"
                  "2SzAGGj2-HytV9SqNJXazWupw28SVoNKkFpnLlgUvlH2pZ4e66L3COjEi9Vf1e_-vN1h8a4U6Ms8DGFNCYhNDCgUDdbQWXsxA5x8")
        self.assertIn("-- old é", self.text(".cm-content"))
        self.assertEqual("-w echo --time-limit 1", self.options())
        self.assertTrue(self.browser.run("return document.querySelector('.bad-link').hidden"))
        self.browser.wait("location.hash.startsWith('#~2.')")

    def test_a_link_that_cannot_be_read_says_so(self):
        b = self.open("#step-1")
        self.set_options("-w echo --time-limit 1")
        b.wait("location.hash.startsWith('#~2.')")
        link = b.run("return location.hash")
        changed = link[:-5] + ("A" if link[-5] != "A" else "B") + link[-4:]
        for fragment, why in ((link[:-9], "cut off or damaged"), (changed, "cut off or damaged"),
                              (link.replace("~2.", "~3."), "it has format 3"),
                              ("#nothing", 'there is no example "nothing"')):
            b = self.open(fragment)
            self.assertIn(why, self.text(".bad-link"))
            self.assertEqual(fragment, b.run("return location.hash"))
        self.set_options("--time-limit 1")
        b.wait("document.querySelector('.bad-link').hidden")

    def test_a_run_can_be_stopped(self):
        b = self.open("#step-1")
        for options in ("--time-limit 6", "--time-limit 5000 --rate 1000"):
            self.set_options(options)
        b.wait("(p => p > 0 && p < 0.1)(document.querySelector('progress').value)")  # the second one
        self.assertEqual("Stop", self.text(".run"))
        b.click(".run")
        self.assertEqual("Run", self.text(".run"))
        self.set_options("--time-limit 5")
        self.wait_for_run(2)

    def test_nothing_is_wider_than_a_telephone(self):
        b = self.open(width=390, height=800)
        self.assertLessEqual(b.run("return document.scrollingElement.scrollWidth"), 390)
        b.click(".views button:last-child")
        b.click(".cm-line:last-child")
        b.keys("x", "=", "=")
        b.wait("document.querySelector('.happened .problem').clientHeight > 0")
        self.assertLessEqual(b.run("return document.scrollingElement.scrollWidth"), 390)
