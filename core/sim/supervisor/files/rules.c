#include "sim/supervisor/files/rules.h"

#include "sim/supervisor/files/open_files.h"
#include "sim/supervisor/tracee/notes.h"

#include <limits.h>
#include <stdio.h>

static struct bytes all;

void rules_begin_turn(struct slice rules)
{
  all.length = 0;
  tree_need(bytes_append_slice(&all, rules));
  if (disk_is_full(rules) && !tree_volume.is_full)
    open_files_free_removed(); /* before the disk fills, so that their blocks are not freed later */
  volume_set_full(&tree_volume, disk_is_full(rules));
}

int rules_exist(void)
{
  return all.length > 0;
}

const char *rules_path_of(const struct content *c)
{
  const char *path = c != nullptr ? tree_path_of(c) : nullptr;
  return path != nullptr ? path : "";
}

enum disk_outcome rules_look_up(const char *path, enum disk_call call)
{
  return tree_is_in_memory(path) ? DISK_WORKS : disk_look_up(bytes_slice(&all), call, path);
}

void rules_report(const char *path, enum disk_call call, enum disk_outcome outcome)
{
  char text[2 + PATH_MAX];
  (void)snprintf(text, sizeof text, "%d%d%s", (int)call, (int)outcome, path);
  notes_add(TURN_NOTE_DISK, text);
  node.must_end_turn |= outcome == DISK_WATCHED;
}

enum disk_outcome rules_begin_call_at(const char *path, enum disk_call call)
{
  const enum disk_outcome outcome = rules_look_up(path, call);
  if (outcome != DISK_WORKS)
    rules_report(path, call, outcome);
  return outcome;
}

/* Finding the path is slow, so it is skipped if there are no rules. */
enum disk_outcome rules_begin_call(const struct content *c, enum disk_call call)
{
  return rules_exist() ? rules_begin_call_at(rules_path_of(c), call) : DISK_WORKS;
}

void rules_trace(const struct content *c, struct disk_step step)
{
  static struct bytes text;
  if (!node.is_inspected)
    return;
  if (step.path == nullptr)
    step.path = rules_path_of(c);
  text.length = 0;
  tree_need(disk_trace_format(&text, &step));
  notes_add(TURN_NOTE_DISK_STEP, text.data);
}
