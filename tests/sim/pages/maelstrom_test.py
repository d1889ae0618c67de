"""The page of a run that Maelstrom stored, in a browser."""
import runs
from page_case import PageCase


class MaelstromTest(PageCase):
    def test_it_shows_only_what_the_files_have(self):
        self.assertEqual([], self.open(runs.of_maelstrom()).complaints())
        self.assertIn("partition", self.text("#time"))
        self.assertNotIn("Messages per operation", self.text("#time"))
        self.assertNotRegex(self.text("main"), "undefined|NaN|seed|Run it again|repeats the run")
