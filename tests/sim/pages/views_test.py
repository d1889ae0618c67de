"""Who considers whom dead, and the way of a lost value, in a browser."""
from page_case import DiagramCase


class ViewsTest(DiagramCase):
    def test_each_node_has_a_row_and_only_the_crashed_one_reaches_the_end(self):
        self.open("members")
        self.assertEqual("Who considers whom dead. In the end n2 is dead according to n0, n1, n3, n4.",
                         self.label("#views svg.plot"))
        rows = self.boxes("#views path.held-dead")
        self.assertEqual(5, len(rows))
        self.assertEqual(2, max(range(5), key=lambda i: rows[i][2]))
        for above, below in zip(rows, rows[1:]):
            self.assertLess(above[3], below[1])

    def test_no_line_breaks_between_a_key_and_its_text(self):
        for width in range(320, 440, 20):
            self.open("members", width)
            apart = self.all("#views figcaption i", """(range => {
                range.selectNode(e.nextSibling);
                return range.getClientRects()[0].left < e.getBoundingClientRect().left;
              })(document.createRange())""")
            self.assertEqual([False] * 3, apart, width)

    def test_a_lost_value_has_its_messages(self):
        self.open("lossy")
        self.assertGreater(self.count("#anomalies svg.sequence .flight.is-lost"), 0)

    def test_other_workloads_have_no_views(self):
        self.open("echo")
        self.assertEqual(0, self.count("#views"))
