"""The playground says which texts a result belongs to, and what it means."""
from playground_case import GRAPH, SCRIPT, PlaygroundCase


class ResultsTest(PlaygroundCase):
    def assert_old(self):
        self.assertEqual("Old result", self.text(".scores p"))
        self.assertIn("Old result", self.all(".result", "getComputedStyle(e, '::after').content")[0])
        self.assertEqual(["0.35"] * 2, self.all(".scores table, .result iframe:first-child",
                                                "getComputedStyle(e).opacity"))

    def hold_runs(self):
        """From now on no run ends, however quick this machine is."""
        self.browser.run("Worker.prototype.postMessage = () => {}")

    def stop(self):
        self.browser.wait("document.querySelector('.run').innerText === 'Stop'")
        self.browser.click(".run")

    def test_a_result_is_old_after_an_edit_whose_run_was_stopped(self):
        b = self.open("#3e")
        self.assertEqual("✔ Passes challenge 3e", self.text(".scores p"))
        self.hold_runs()
        self.replace("star", "ring", "topology = ")
        self.assert_old()
        self.stop()
        self.assertIn('topology = "ring"', self.typed(SCRIPT))
        self.assert_old()
        for _ in range(4):  # the first script again
            b.chord("z")
        self.assertEqual("✔ Passes challenge 3e", self.text(".scores p"))
        self.assertEqual(0, self.count(".scores.old, .trace.old, .result.old"))

    def test_every_kind_of_change_makes_the_result_old(self):
        b = self.browser
        changes = {
            "options": lambda: (b.click(".options"), b.keys("end", "0")),
            "seed": lambda: (b.click(".seed"), b.keys("7")),
            "fault": lambda: b.click(".faults button"),
            "graph": lambda: self.append(GRAPH, "-"),
            "slider": lambda: self.set(".slider input", 1, "input"),
            "example": lambda: self.choose("3a"),
        }
        for name, change in changes.items():
            with self.subTest(name):
                self.open("#3e" if name == "slider" else "#3b")  # 3b is quicker, but has none
                self.hold_runs()
                change()
                self.assert_old()

    def test_a_script_that_does_not_load_leaves_an_old_result(self):
        b = self.open("#step-1")
        self.append(SCRIPT, "x==")
        b.wait("!document.querySelector('.happened .problem').hidden")
        self.assert_old()
        self.hold_runs()
        b.keys("backspace")
        self.assertEqual(1, self.count(".happened .problem.old"))
        self.assertEqual(0, self.count(".cm-lintRange-error"))

    def test_a_killed_node_says_that_the_limits_do_not_apply(self):
        self.open()
        self.assertIn("too slow", self.in_result("return page.querySelector('h1').innerText"))
        self.assertEqual(["point this"], self.all(".point.this", "e.getAttribute('class')"))
        self.drag("n7")
        self.in_result("page.querySelector('.strike button').click()")
        self.wait_for_run(2)
        exemption = "3e's limits do not apply to a run with faults"
        self.assertIn(exemption, self.text(".scores"))
        self.assertIn(exemption, self.in_result("return page.querySelector('.verdict').innerText"))

    def test_other_options_say_that_the_challenge_does_not_apply(self):
        self.open("#3b")
        self.set_options("-w broadcast --node-count 2 --time-limit 2")
        self.wait_for_current()
        self.assertIn("Challenge 3b does not apply to these options", self.text(".scores"))
        self.set_options("--challenge 3c")
        self.wait_for_current()
        self.assertRegex(self.text(".scores p"), "challenge 3c")
        self.assertNotIn("does not apply", self.text(".scores"))

    def test_an_error_in_a_handler_leaves_no_undefined_limit(self):
        self.open("#3e")
        self.replace("spread", "spraed", "spread:add")
        self.wait_for_current()
        self.assertRegex(self.text(".happened .problem"), r"^mine\.lua:\d+: .*spraed")
        self.assertNotIn("undefined", self.text(".toy"))
        self.assertEqual("no", self.all(".scores p", "e.className")[0])

    def test_help_and_an_unknown_option_get_a_sentence(self):
        b = self.open("#step-1")
        for options, sentence in (("--help", r"^The playground has no --help[^\n]*$"),
                                  ("--rat 5", r"^unknown option --rat; did you mean --rate\?$"),
                                  ("--zzzzzz", r"; hearsay help test lists them all$")):
            self.set_options(options)
            b.wait("document.querySelector('.happened .problem:not(.old, [hidden])')")
            self.assertRegex(self.text(".happened .problem"), sentence)

    def test_no_report_leaves_no_old_result(self):
        self.open("#step-1")
        self.set_options("--time-limit 3 --no-report")
        self.wait_for_run(2)
        self.wait_for_current()

    def test_the_playback_says_which_value_it_shows(self):
        self.open()
        self.assertEqual("Slowest", self.in_result(
            "return page.querySelector('.choose [aria-pressed=true]').textContent"))

    def test_a_script_runs_without_any_options(self):
        self.open("#step-1")
        self.set_options("")
        self.wait_for_run(2)
        self.assertEqual("✔ Valid", self.text(".scores p"))

    def test_a_run_that_loses_values_is_invalid(self):
        self.open("#step-3")
        self.assertEqual("✘ Invalid", self.text(".scores p"))
        self.assertEqual("✘ Invalid", self.in_result("return page.querySelector('h1').innerText"))

    def test_the_seed_can_be_emptied_and_typed_anew(self):
        b = self.open("#step-1")
        b.run("document.querySelector('.seed').focus()")
        b.keys("end", "backspace")
        self.assertEqual([""], self.all(".seed", "e.value"))
        b.keys("7")
        self.assertEqual("--time-limit 10 --seed 7", self.options())
        b.keys("backspace", "tab")
        self.assertEqual(["1"], self.all(".seed", "e.value"))

    def test_a_laptop_shows_the_buttons_of_all_faults(self):
        self.open(width=1366, height=768)
        for number, y in ((2, 0.45), (3, 0.55)):
            self.drag((0.1, y), (0.9, y + 0.01))
            self.wait_for_run(number)
        self.assertEqual(2, self.count(".by-hand button"))
        for _, _, right, bottom in self.boxes(".bar button, .command button"):
            self.assertLessEqual(right, 1366)
            self.assertLessEqual(bottom, 768)

    def test_the_opening_script_has_a_topology_to_edit(self):
        self.open()
        total = self.shown_fingerprint()
        self.replace("total", "grid", "topology = ")
        self.wait_for_current()
        self.assertNotEqual(total, self.shown_fingerprint())
        self.assertIn("grid", self.in_result("return page.querySelector('.facts').innerText"))
        self.append(GRAPH, "-- mine")
        self.wait_for_current()
        self.assertIn('Change that to "given"', self.text(".unused-graph"))
        self.focus(SCRIPT)
        self.replace("grid", "given", "topology = ")
        self.wait_for_current()
        self.assertEqual([True], self.all(".unused-graph", "e.hidden"))
