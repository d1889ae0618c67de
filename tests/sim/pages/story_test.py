"""The story of a small run, and its messages as a sequence diagram."""
import os
import unittest

import runs
from page_case import PageCase


class Story(PageCase):
    def test_draws_each_event_and_its_messages(self):
        browser = self.open(runs.page("story"))
        self.assertEqual(self.count(".story li"), self.count(".sequence .story-mark"))
        self.assertEqual(["prepare", "accept", "prepare"],
                         self.all(".sequence .flight.is-fault.is-lost text"))
        self.assertIn("promise", self.all(".sequence .flight text"))
        self.assertEqual([], browser.complaints())

    def test_comes_before_the_graph_of_a_shrunk_broadcast(self):
        self.open(runs.page("shrunk"))
        self.assertEqual(1, self.count("#story ~ #spread"))
        self.assertNotIn("0 messages", self.text("#spread"))

    def test_shows_the_lines_and_variables_of_a_script(self):
        self.open(runs.page("story"))
        self.assertRegex(" ".join(self.all(".story .lines .place")), r"\d+")
        self.assertRegex(self.all(".story-state")[-1], r"^At [\d.]+ s, n\d has \w+ = ")

    def test_marks_the_lines_of_the_selected_step_in_the_source(self):
        browser = self.open(runs.page("story"))
        first = self.all(".story-source .is-marked .place")
        browser.click(".story li.is-operation[tabindex] .lines")
        marked = self.all(".story-source .is-marked .place")
        self.assertNotEqual(first, marked)
        self.assertLessEqual(set(self.all(".story [aria-current] .place")), set(marked))
        unrun = self.all(".story-source .is-unrun .place")
        self.assertTrue(unrun)
        self.assertFalse(set(unrun) & set(self.all(".story .place")))
        self.assertNotIn('require "hearsay"', " ".join(self.all(".story-source .is-unrun")))

    @unittest.skipUnless(os.path.exists(runs.ROOT + "/build/native/supervisor"), "no supervisor")
    def test_calls_nodes_by_their_roles(self):
        browser = self.open(runs.page("roles"))
        self.assertEqual(["api", "worker"], self.all(".stage text.id"))
        self.assertIn("api", self.all('[aria-label="Log of node"] button'))
        self.assertNotRegex(" ".join(self.all("svg text")), r"\bn[01]\b")
        self.assertEqual([], browser.complaints())

    def test_fits_a_phone(self):
        self.open(runs.page("story"), width=375)
        for left, _, right, _ in self.boxes(".sequence .story-mark, .sequence .flight"):
            self.assertTrue(0 <= left and right <= 375, (left, right))
