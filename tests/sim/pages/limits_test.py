"""The green band behind a run's figures ends at the limits of its challenge."""
from page_case import RunCase


class LimitsTest(RunCase):
    def band_ends(self):
        return self.all("#figures rect.allowed", "e.x.baseVal.value + e.width.baseVal.value")

    def test_a_run_over_the_chosen_limits_lies_outside(self):
        self.open("over")
        dots = self.all("#figures circle.this", "e.cx.baseVal.value")
        self.assertEqual([False, True, True], [dot > end for dot, end in zip(dots, self.band_ends())])
        self.assertEqual(2, self.count("#figures circle.over"))
        self.assertNotIn("3e", self.text("#figures"))

    def test_the_band_of_3e_ends_at_its_messages(self):
        self.open("calm")
        self.assertAlmostEqual(self.all("#figures line.mark", "e.x1.baseVal.value")[0],
                               self.band_ends()[0], places=2)
