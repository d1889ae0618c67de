/* The recorder on one node. tests/sim/runs/recording_spec.lua has it in whole runs. */
#include "unit.h"

#include "failing_alloc.h"
#include "node_fixture.h"
#include "sim/recorder/profile.h"
#include "sim/recorder/steps.h"
#include "sim/recorder/task_dump.h"
#include "sim/recorder/variables.h"

struct fixture {
  struct node_fixture node;
  struct steps_record record;
  struct steps *steps;
  struct bytes text;
};

static const char script[] = "local state = {n = 0}\n"
                             "node.on('work', function(msg)\n"
                             "  local alias = state\n"
                             "  alias.n = 1\n"
                             "  for _ = 1, msg.body.rounds do end\n"
                             "  node.sleep(1)\n"
                             "end)";

static void begin(struct fixture *f)
{
  static const int64_t now_us = 5;
  static const uint64_t id = 1;
  *f = (struct fixture){
    .record = {
      .now_us = &now_us, .next_id = &id, .delivered_id = &id, .has_lines = 1, .effort = 1}};
  fixture_start(&f->node, script);
}

static void end(struct fixture *f)
{
  steps_stop(f->steps);
  bytes_free(&f->record.text);
  code_lines_free(&f->record.code);
  bytes_free(&f->text);
  fixture_drop(&f->node);
}

static void note(void *steps, const struct node_event *event)
{
  if (steps != NULL)
    steps_note(steps, event);
}

static void record(struct fixture *f)
{
  f->steps = steps_start(f->node.node, "n1", &f->record);
  f->node.node->observer = (struct node_observer){note, f->steps};
  steps_note_loaded(f->steps);
}

static void work(struct fixture *f, int rounds)
{
  struct error fields;
  error_set(&fields, "\"type\":\"work\",\"rounds\":%d", rounds);
  fixture_ask(&f->node, 2, fields.text);
}

static int has(const struct fixture *f, const char *text)
{
  return slice_contains(bytes_slice(&f->record.text), text);
}

TEST_WITH(it_has_lines_and_locals_and_a_change_under_one_name, struct fixture *f)
{
  record(f);
  work(f, 0);
  assert_true(has(f, "{\"kind\":\"line\",\"line\":5,"));
  assert_true(has(f, "\"name\":\"alias\",\"path\":\"\",\"value\":\"{n = 0}\"}"));
  assert_true(has(f, "\"name\":\"state\",\"path\":\".n\",\"value\":\"1\",\"is_state\":true"));
  assert_false(has(f, "\"name\":\"alias\",\"path\":\".n\""));
}

TEST_WITH(it_does_no_more_work_for_lines_beyond_its_bound, struct fixture *f)
{
  record(f);
  work(f, 5000000);
  assert_true(f->record.coarse_us != 0 && has(f, "\"kind\":\"cut\""));
  const uint64_t spent = f->record.work;
  work(f, 10000);
  assert_true(f->record.work - spent < 100);
}

TEST(a_lack_of_memory_ends_the_record)
{
  for (long n = 0, is_whole = 0; !is_whole; n++) {
    struct fixture f;
    begin(&f);
    failing_alloc_after(n);
    record(&f);
    failing_alloc_off();
    work(&f, 1);
    is_whole = f.record.full_us == 0;
    assert_int_equal(f.record.text.length > 0, is_whole);
    end(&f);
  }
}

TEST_WITH(a_dump_has_the_variables_and_the_locals_of_waiting_tasks, struct fixture *f)
{
  work(f, 0);
  assert_int_equal(variables_describe(f->node.node, &f->text), 0);
  assert_slice(bytes_slice(&f->text), "variables:\n  state = {n = 1}\n");
  assert_int_equal(task_dump_waiting(f->node.node, &f->text), 0);
  assert_true(slice_contains(bytes_slice(&f->text), "local alias = {n = 1}\n"));
}

TEST_WITH(a_profile_names_the_handler, struct fixture *f)
{
  struct tally stacks = {0};
  profile_start(f->node.node, &stacks);
  work(f, 10000);
  assert_string_equal(stacks.first->name, "on work");
  tally_free(&stacks);
}
