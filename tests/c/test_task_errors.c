#include "unit.h"

#include "node_fixture.h"

static void assert_task_logs(const char *script, const char *text)
{
  struct node_fixture f;
  fixture_start(&f, script);
  fixture_pass(&f, 2 * SECOND);
  assert_logged(&f, text);
  fixture_stop(&f);
}

TEST(an_error_names_the_line_that_has_spawned_its_task)
{
  assert_task_logs("node.after(1, function() node.spawn(error, 'no way') end)",
                   "The task was spawned at ");
}

TEST(an_error_that_no_reply_can_carry_is_logged_with_its_line)
{
  assert_task_logs("node.after(1, function() error(errors.new('timeout', 'late')) end)",
                   "error with nobody to reply to: late; the task ends at ");
}
