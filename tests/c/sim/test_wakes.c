#include "unit.h"

#include "node/tasks/task_data.h"
#include "sim/observers/wakes.h"

static const int64_t now_us = 100;

TEST(only_the_messages_that_a_known_task_has_sent_have_a_wake)
{
  struct wakes w = {0};
  struct wake_watch watch = {&w, "mine.lua", &now_us};
  const struct task handler = {0}, unknown = {0};
  wakes_note(&watch, &(struct node_event){.kind = NODE_LINE_COMES, .task = &handler});
  wakes_note_send(&w, &handler, 3);
  wakes_note_send(&w, &handler, 4);
  wakes_note_send(&w, &unknown, 5);
  wakes_note_send(&w, &handler, 7);
  for (uint64_t id = 0; id < 10; id++)
    assert_int_equal(wakes_find(&w, id) != NULL, id == 3 || id == 4 || id == 7);
  wakes_free(&w);
}

TEST(a_task_takes_over_the_wake_of_the_running_task_or_loses_its_own)
{
  struct wakes w = {0};
  struct wake_watch watch = {&w, "mine.lua", &now_us};
  struct figures types = {0};
  struct task handler = {.figure = figures_find(&types, SLICE("pull"))};
  struct node n = {.current = &handler};
  const struct task spawned = {.node = &n};
  wakes_note(&watch, &(struct node_event){.kind = NODE_LINE_COMES, .task = &handler});
  wakes_note(&watch, &(struct node_event){.kind = NODE_TASK_FOLLOWS, .task = &spawned});
  wakes_note_send(&w, &spawned, 0);
  n.current = NULL;
  wakes_note(&watch, &(struct node_event){.kind = NODE_TASK_FOLLOWS, .task = &spawned});
  wakes_note_send(&w, &spawned, 1);
  figures_free(&types);
  assert_string_equal(wakes_name(&w, wakes_find(&w, 0)), "pull");
  assert_null(wakes_find(&w, 1));
  wakes_free(&w);
}

TEST(a_full_record_keeps_the_first_messages_and_knows_nothing_of_later_ones)
{
  const uint64_t last_id = 2 * (WAKES_MAX_BYTES / sizeof(struct wake));
  struct wakes w = {0};
  struct wake_watch watch = {&w, "mine.lua", &now_us};
  const struct task handler = {0};
  wakes_note(&watch, &(struct node_event){.kind = NODE_LINE_COMES, .task = &handler});
  for (uint64_t id = 0; id <= last_id; id += 2)
    wakes_note_send(&w, &handler, id);
  assert_non_null(wakes_find(&w, 0));
  assert_null(wakes_find(&w, last_id));
  wakes_free(&w);
}
