"""The playground keeps what the user has typed."""
from playground_case import GRAPH, SCRIPT, PlaygroundCase

# As release 0.17.0 stored it: a script with the comment "old é", and its options.
OLD_FRAGMENT = ("~2.eJwli1EKwjAQBa_y2K8WkkAP0JO4IrVZabDZaEyQIB7Ic3gxqf2bgZkDZbnXkAVMi0z5MTUml7Rjk"
                "nlJTAaXqnMJSbvYw1qk1eP7YQWylJoVL5R2E4zYl1O6bteGGBHdOfnm_vZmFfU9Kxmyz72wtoQodg0xFAxkaKDjD4RpMGc")


class DraftsTest(PlaygroundCase):
    def test_a_reload_leaves_nothing_to_undo(self):
        b = self.open("#step-1")
        self.append(GRAPH, "-- my graph")
        self.append(SCRIPT, "-- my script")
        self.reload()
        for editor in (SCRIPT, GRAPH):
            self.focus(editor)
            b.chord("z")
        self.reload()
        self.assertIn("-- my script", self.typed(SCRIPT))
        self.assertIn("-- my graph", self.typed(GRAPH))

    def test_undo_takes_back_typing_and_never_brings_another_script(self):
        b = self.open("#step-1")
        self.choose("3a")
        example = self.typed(SCRIPT)
        self.append(SCRIPT, "-- mine")
        self.assertNotEqual(example, self.typed(SCRIPT))
        for _ in range(9):
            b.chord("z")
        self.assertEqual(example, self.typed(SCRIPT))

    def test_a_reload_right_after_a_keystroke_keeps_it(self):
        b = self.open("#step-1")
        b.run("window.setTimeout = () => {}")  # nothing that waits for a pause will happen
        self.append(SCRIPT, "-- mine")
        b.click(".options")
        b.keys("end", *" --rate 7")
        self.reload()
        self.assertIn("-- mine", self.typed(SCRIPT))
        self.assertEqual("--time-limit 10 --rate 7", self.options())

    def test_typing_in_another_example_keeps_the_earlier_work(self):
        self.open("#3b")
        self.append(SCRIPT, "-- first")
        self.choose("3a")
        self.assertNotIn("-- first", self.typed(SCRIPT))
        self.append(SCRIPT, " ")
        self.choose("3b")
        self.append(SCRIPT, "-- second")
        self.reload()
        self.assertEqual(["Your 3b", "Your 3a", "Your 3b"],
                         self.all(".drafts option", "e.text.split(',')[0]"))
        self.assertIn("-- second", self.typed(SCRIPT))
        self.choose(self.drafts()[2])
        self.assertIn("-- first", self.typed(SCRIPT))
        self.assertIn("--node-count 5", self.options())

    def test_a_link_replaces_no_draft_and_the_bare_address_opens_the_newest(self):
        self.open("#step-1")
        self.append(SCRIPT, "-- mine")
        self.open("#3a")
        self.assertNotIn("-- mine", self.typed(SCRIPT))
        self.open()
        self.assertIn("-- mine", self.typed(SCRIPT))
        self.assertRegex(self.all(".example :checked", "e.text")[0], "^Your step-1, ")
        self.browser.run("location.hash = '3a'")
        self.browser.wait("document.querySelector('.example').value === '3a'")
        self.browser.ask("POST", "/back", {})
        self.browser.wait("document.querySelector('.example').value !== '3a'")
        self.assertIn("-- mine", self.typed(SCRIPT))

    def test_a_graph_stays_in_use_in_another_example_and_after_a_reload(self):
        b = self.open("#3c")
        grid = self.shown_fingerprint()
        self.choose("3b")
        self.append(GRAPH, "-- my graph")
        self.choose("3c")
        self.wait_for_current()
        own = self.shown_fingerprint()
        self.assertNotEqual(grid, own)
        self.reload()
        self.wait_for_current()
        self.assertEqual(own, self.shown_fingerprint())
        self.assertIn("-- my graph", self.typed(GRAPH))
        self.choose("1")  # echo has no use for a graph
        b.wait("location.hash === '#1'")
        self.reload()
        self.assertIn("-- my graph", self.typed(GRAPH))

    def test_a_full_storage_is_reported_and_the_page_keeps_the_draft(self):
        b = self.open("#step-1")
        self.append(SCRIPT, "-- stored")
        b.run("Storage.prototype.setItem = () => { throw new DOMException('', 'QuotaExceededError') }")
        self.append(SCRIPT, " and more")
        self.assertEqual([False], self.all(".not-saved", "e.hidden"))
        self.assertFalse(b.run("return dispatchEvent(new Event('beforeunload', {cancelable: true}))"))
        self.choose("3a")
        self.choose(self.drafts()[0])
        self.assertIn("-- stored and more", self.typed(SCRIPT))
        self.wait_for_current()
        self.reload()  # the address has the newer text
        self.assertIn("-- stored and more", self.typed(SCRIPT))

    def test_a_draft_is_deleted_only_after_a_question(self):
        b = self.open("#step-1")
        self.append(SCRIPT, "-- mine")
        for answer, left in (("dismiss", 1), ("accept", 0)):
            b.click(".delete")
            b.ask("POST", "/alert/" + answer, {})
            self.assertEqual(left, len(self.drafts()))
        self.assertEqual(0, b.run("return localStorage.length"))
        self.assertNotIn("-- mine", self.typed(SCRIPT))

    def test_the_script_that_an_earlier_release_stored_becomes_a_draft(self):
        self.open("#step-1").run("localStorage.hearsay = arguments[0]", OLD_FRAGMENT)
        for _ in range(2):
            self.open()
            self.assertIn("-- old é", self.typed(SCRIPT))
            self.assertEqual("-w echo --time-limit 1", self.options())
            self.assertEqual(1, len(self.drafts()))
