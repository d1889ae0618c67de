#include "sim/observers/wakes.h"

#include "base/hash.h"
#include "node/tasks/task_data.h"
#include "node/tasks/timer_data.h"
#include "script/frames.h"

#include <stdlib.h>
#include <string.h>

/* The wake of a task, or the wake that a timer gives to its tasks. When a new task or timer gets
 * the address of an earlier one, it overwrites that entry. */
struct kept_wake {
  struct wake wake;   /* must be first */
  struct wake before; /* the task's series of waits that preceded the series of `wake` */
  struct kept_wake *next;
};

/* The messages from `first_id` up to, but not including, `end_id` have the same wake. */
struct sent_wake {
  uint64_t first_id, end_id;
  struct wake wake;
};

void wakes_free(struct wakes *w)
{
  for (struct kept_wake *kept = w->kept, *next; kept != nullptr; kept = next) {
    next = kept->next;
    free(kept);
  }
  bytes_free(&w->sent);
  bytes_free(&w->names);
  map_free(&w->by_address);
  map_free(&w->by_name);
}

/* --- the wakes of tasks and timers ---------------------------------------- */

/* Finds or adds the wake of a task or a timer. Returns NULL once the recording has stopped. */
static struct wake *wake_at(struct wakes *w, const void *address)
{
  if (w->has_stopped)
    return nullptr;
  struct kept_wake *kept = map_get(&w->by_address, (uintptr_t)address);
  if (kept != nullptr)
    return &kept->wake;
  kept = calloc(1, sizeof *kept);
  if (kept == nullptr || map_set(&w->by_address, (uintptr_t)address, kept) != 0) {
    free(kept);
    w->has_stopped = true;
    return nullptr;
  }
  kept->next = w->kept;
  w->kept = kept;
  return &kept->wake;
}

static void set_wake(struct wakes *w, const void *address, const struct wake *wake)
{
  struct wake *kept = wake_at(w, address);
  if (kept == nullptr)
    return;
  *kept = wake != nullptr ? *wake : (struct wake){};
  ((struct kept_wake *)kept)->before.kind = WAKE_UNKNOWN;
}

/* Adds a text to `names` unless it is there already. Returns the number that identifies the text in
 * a wake's `name`. */
static uint32_t add_name(struct wakes *w, const char *text, size_t length)
{
  const uint64_t key = hash_bytes(text, length, 0);
  const uintptr_t known = (uintptr_t)map_get(&w->by_name, key), added = w->names.length + 1;
  if (known != 0)
    return (uint32_t)known;
  if (added > WAKES_MAX_BYTES || bytes_append(&w->names, text, length + 1) != 0 ||
      map_set(&w->by_name, key, (void *)added) != 0)
    w->has_stopped = true;
  return (uint32_t)added;
}

/* Like wake_at, but adds the type of a handler's message, which is unknown when the task begins. */
static const struct wake *wake_of_task(struct wakes *w, const struct task *t)
{
  struct wake *wake = wake_at(w, t);
  if (wake != nullptr && wake->kind == WAKE_MESSAGE && wake->name == 0 && t->figure != nullptr)
    wake->name = add_name(w, t->figure->name, t->figure->length);
  return w->has_stopped ? nullptr : wake;
}

static bool is_in_script(const struct wake_watch *watch, const lua_Debug *at)
{
  return at->source[0] == '@' && strcmp(at->source + 1, watch->script) == 0;
}

/* Returns the innermost line of the call stack that is in the user's files, or a placeholder for
 * the library if there is none. This function runs for every RPC, so it fetches less debug
 * information than frames_find_script, and looks only at the innermost calls. */
static lua_Debug waiting_line(const struct wake_watch *watch, lua_State *L)
{
  enum { MAX_LEVELS = 32 };
  lua_Debug at;
  for (int level = 1; level < MAX_LEVELS && lua_getstack(L, level, &at); level++)
    if (lua_getinfo(L, "S", &at) && (is_in_script(watch, &at) || frames_is_scripts(&at)) &&
        lua_getinfo(L, "l", &at))
      return at;
  return (lua_Debug){.source = "=library"};
}

/* Returns the wake of a wait that begins now, at the line `at`. */
static struct wake begin_wait(const struct wake_watch *watch, enum wake_kind kind,
                              const lua_Debug *at, int64_t duration_us)
{
  struct wake wake = {kind, 0, 0, 1, duration_us, *watch->now_us, *watch->now_us, 0, 0};
  if (at->currentline < 0)
    return (struct wake){};
  if (is_in_script(watch, at)) {
    wake.line = at->currentline;
  } else if (frames_is_scripts(at)) {
    wake.line = at->currentline;
    wake.name = add_name(watch->wakes, at->source + 1, strlen(at->source + 1));
  }
  return wake;
}

/* --- the observer of a node ----------------------------------------------- */

/* Lets a task or a timer inherit the wake of the node's running task. */
static void inherit(struct wakes *w, const void *heir, const struct node *n)
{
  set_wake(w, heir, n->current != nullptr ? wake_of_task(w, n->current) : nullptr);
}

/* Returns whether the wait `next` is of the same kind as `earlier`, and at the same line. */
static bool is_same_place(const struct wake *earlier, const struct wake *next)
{
  const enum wake_kind kind = earlier->kind == WAKE_RPC_TIME_OUT ? WAKE_REPLY : earlier->kind;
  return kind == next->kind && earlier->line == next->line && earlier->name == next->name;
}

static void task_waits(const struct wake_watch *watch, const struct task *t, enum wait_kind kind,
                       int64_t duration_us)
{
  /* How each kind of wait is assumed to end. A notification later replaces the wake of a condition,
   * and rpc_expires changes the wake of an RPC. */
  static const enum wake_kind endings[] = {
    [WAIT_SLEEP] = WAKE_SLEEP, [WAIT_RPC] = WAKE_REPLY, [WAIT_CONDITION] = WAKE_CONDITION_TIME_OUT};
  struct wake *last = wake_at(watch->wakes, t);
  if (last == nullptr || duration_us == 0)
    return;
  const lua_Debug at = waiting_line(watch, t->co);
  struct wake wake = begin_wait(watch, endings[kind], &at, duration_us);
  struct wake *before = &((struct kept_wake *)last)->before;
  if (is_same_place(last, &wake)) {
    wake.count = last->count + 1;
    wake.first_us = last->first_us;
    wake.previous_from_us = last->previous_from_us;
    wake.previous_to_us = last->previous_to_us;
  } else {
    if (is_same_place(before, &wake)) {
      wake.previous_from_us = before->first_us;
      wake.previous_to_us = last->first_us;
    }
    *before = *last;
  }
  *last = wake;
}

static void rpc_expires(struct wakes *w, const struct task *t)
{
  struct wake *wake = wake_at(w, t);
  if (wake != nullptr && wake->kind == WAKE_REPLY)
    wake->kind = WAKE_RPC_TIME_OUT;
}

static void timer_is_set(const struct wake_watch *watch, const struct timer *timer, lua_State *L,
                         int64_t delay_us)
{
  struct wakes *w = watch->wakes;
  /* the timer does not wait, so it acts like a spawn */
  if (timer->period_us == 0 && delay_us == 0) {
    inherit(w, timer, timer->node);
    return;
  }
  const lua_Debug at = frames_line(L);
  const struct wake wake = timer->period_us != 0
                             ? begin_wait(watch, WAKE_PERIODIC_TIMER, &at, timer->period_us)
                             : begin_wait(watch, WAKE_TIMER, &at, delay_us);
  set_wake(w, timer, &wake);
}

void wakes_note(const struct wake_watch *watch, const struct node_event *event)
{
  static const struct wake message = {.kind = WAKE_MESSAGE};
  struct wakes *w = watch->wakes;
  switch (event->kind) {
  case NODE_LINE_COMES:
    set_wake(w, event->task, &message);
    break;
  case NODE_TASK_FOLLOWS:
    inherit(w, event->task, event->task->node);
    break;
  case NODE_TASK_WAITS:
    task_waits(watch, event->task, event->wait, event->duration_us);
    break;
  case NODE_WAIT_EXPIRES:
    if (event->wait == WAIT_RPC)
      rpc_expires(w, event->task);
    break;
  case NODE_TIMER_IS_SET:
    timer_is_set(watch, event->timer, event->L, event->duration_us);
    break;
  case NODE_TIMER_FIRES:
    set_wake(w, event->task, wake_at(w, event->timer));
    break;
  default:
    break;
  }
}

/* --- the wakes of messages ------------------------------------------------ */

void wakes_note_send(struct wakes *w, const struct task *t, uint64_t id)
{
  const struct wake *wake = wake_of_task(w, t);
  if (wake == nullptr || wake->kind == WAKE_UNKNOWN)
    return;
  if (w->sent.length > 0) {
    struct sent_wake *last = (struct sent_wake *)(void *)(w->sent.data + w->sent.length) - 1;
    if (last->end_id == id && memcmp(&last->wake, wake, sizeof *wake) == 0) {
      last->end_id++;
      return;
    }
  }
  const struct sent_wake sent = {id, id + 1, *wake};
  if (w->sent.length + sizeof sent > WAKES_MAX_BYTES ||
      bytes_append(&w->sent, &sent, sizeof sent) != 0)
    w->has_stopped = true;
}

const struct wake *wakes_find(const struct wakes *w, uint64_t id)
{
  const struct sent_wake *sent = (const void *)w->sent.data;
  size_t low = 0, high = w->sent.length / sizeof *sent;
  while (low < high) {
    const size_t middle = low + (high - low) / 2;
    if (id < sent[middle].first_id)
      high = middle;
    else if (id >= sent[middle].end_id)
      low = middle + 1;
    else
      return &sent[middle].wake;
  }
  return nullptr;
}

const char *wakes_name(const struct wakes *w, const struct wake *wake)
{
  return wake->name != 0 ? w->names.data + wake->name - 1 : nullptr;
}
