#include "sim/observers/ignored_cas.h"

#include <stdio.h>
#include <string.h>

/* A task maps to the line of its failed cas. While it waits for the answer to a cas, it maps to
 * this other address. */
static void *open_state(struct ignored_cas *c)
{
  return &c->tasks;
}

/* A task that has read from a store, and has no open or failed cas, maps to this address. */
static void *read_state(struct ignored_cas *c)
{
  return &c->count;
}

static void *state_of(const struct ignored_cas *c, const void *task)
{
  return c->tasks.count > 0 ? map_get(&c->tasks, (uintptr_t)task) : nullptr;
}

void ignored_cas_free(struct ignored_cas *c)
{
  map_free(&c->tasks);
}

void ignored_cas_forget(struct ignored_cas *c, const void *task)
{
  if (c->tasks.count > 0)
    (void)map_remove(&c->tasks, (uintptr_t)task);
}

/* Scripts and services write their messages without blanks, so a search finds a field. */
static bool has_text(struct slice line, const char *text)
{
  return slice_find(line, slice_of(text)) < line.length;
}

static bool is_store(struct slice name)
{
  return name.length > 3 && memcmp(name.data + name.length - 3, "-kv", 3) == 0;
}

static bool is_acknowledgement(struct slice line, const char *request_type)
{
  char field[IGNORED_CAS_TYPE_BYTES + 16];
  (void)snprintf(field, sizeof field, "\"type\":\"%s_ok\"", request_type);
  return has_text(line, field);
}

void ignored_cas_note_sent(struct ignored_cas *c, const void *task, struct slice dest,
                           struct slice line)
{
  void *state = state_of(c, task);
  if (is_store(dest)) {
    if (state == nullptr) {
      if (has_text(line, "\"type\":\"read\""))
        (void)map_set(&c->tasks, (uintptr_t)task, read_state(c));
    } else if (has_text(line, "\"type\":\"cas\"") && has_text(line, "\"msg_id\":")) {
      (void)map_set(&c->tasks, (uintptr_t)task, open_state(c));
    } else if (has_text(line, "\"type\":\"write\"")) {
      (void)map_set(&c->tasks, (uintptr_t)task, read_state(c));
    }
    return;
  }
  if (state == nullptr || state == open_state(c) || state == read_state(c))
    return;
  struct failed_cas *failed = state;
  if (is_acknowledgement(line, failed->type)) {
    failed->acknowledged++;
    ignored_cas_forget(c, task);
  }
}

bool ignored_cas_has_failed(struct ignored_cas *c, const void *task, struct slice reply)
{
  if (state_of(c, task) != open_state(c))
    return false;
  (void)map_set(&c->tasks, (uintptr_t)task, read_state(c));
  return has_text(reply, "\"type\":\"error\"");
}

void ignored_cas_note_failure(struct ignored_cas *c, const void *task, struct slice type,
                              const char *place)
{
  struct failed_cas *line = c->lines;
  const struct failed_cas *end = c->lines + c->count;
  while (line < end &&
         !(strcmp(line->place.text, place) == 0 && slice_equal(slice_of(line->type), type)))
    line++;
  if (line == end) {
    if (c->count == IGNORED_CAS_LINES || type.length >= sizeof line->type)
      return;
    c->count++;
    (void)error_set(&line->place, "%s", place);
    memcpy(line->type, type.data, type.length);
  }
  (void)map_set(&c->tasks, (uintptr_t)task, line);
}
